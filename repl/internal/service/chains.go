package service

import (
	"fmt"
	"slices"

	"conclave/util/text/phrase"
)

// MostReactions limits the reactions that one client commit may cause among services that trigger
// each other. A long backlog of changes is not a cycle, and has no limit.
const MostReactions = 1000

// maxExcess limits the bytes that services write in a cycle, beyond what they wrote in their first
// reactions. It covers all chains together, since a backlog of changes starts many at once.
const maxExcess = 8 << 20

// Chains tracks which reactions caused which, to detect services that trigger each other endlessly.
// A reaction is the transaction that a service runs for one change. A chain is a client's commit
// and all reactions that follow from it. The zero value is empty.
type Chains struct {
	links  map[uint64]link // by transaction ID
	excess int             // bytes written by reactions in a cycle, less those of other reactions
}

type link struct {
	reactions *int     // caused by the commit that started the chain; shared by its links
	services  []string // on the path from that commit, each once, most recent last
}

// Add records that the named service reacted to a change by the transaction cause. The reaction may
// have committed as any of txns.
func (c *Chains) Add(name string, cause uint64, txns []uint64) {
	if c.links == nil {
		c.links = map[uint64]link{}
	}
	l, known := c.links[cause]
	if !known {
		l.reactions = new(int)
		c.links[cause] = l
	}
	*l.reactions++
	others := slices.DeleteFunc(slices.Clone(l.services), func(n string) bool { return n == name })
	l.services = append(others, name)
	for _, txn := range txns {
		c.links[txn] = l
	}
}

// AddWrites counts the bytes that a finished reaction wrote, or tried to write, once for each
// of the replicas that store them.
func (c *Chains) AddWrites(r *Reaction, replicas int) {
	if slices.Contains(c.links[r.Change.Txn].services, r.service.Name) {
		c.excess += r.size() * replicas
	} else {
		c.excess -= r.size() * replicas
	}
}

// Limit describes the limit that Loop has found exceeded, such as "1,000 reactions".
func (c *Chains) Limit() string {
	if c.excess >= maxExcess {
		return fmt.Sprintf("storing %d MiB in reaction", maxExcess>>20)
	}
	return phrase.Count(MostReactions, "reaction")
}

// Loop is called before the named service reacts to a change by the transaction cause. If that
// service is already in the chain, and MostReactions or maxExcess has been reached, Loop returns
// the services of the cycle. Otherwise it returns nil.
func (c *Chains) Loop(name string, cause uint64) []string {
	l := c.links[cause]
	if i := slices.Index(l.services, name); i >= 0 &&
		(*l.reactions >= MostReactions || c.excess >= maxExcess) {
		return slices.Sorted(slices.Values(l.services[i:]))
	}
	return nil
}

package participant

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
	"conclave/engine/protocol"
)

// Intents describes the prepared writes of one transaction within a span.
type Intents struct {
	Txn         base.TxnID
	Start       base.TS
	Coordinator base.NodeID
	Writes      []base.Write // in key order; never empty
	// Primary is the range that holds the transaction record under Percolator, and otherwise 0.
	Primary   base.RangeID
	IsExpired bool // the Percolator locks are older than lock-ttl
}

// IntentsIn returns the intents in span, for which a SCAN may have to wait (rule R2).
func (p *Participant) IntentsIn(span base.Span) (list []Intents) {
	for _, t := range p.preparedTxns() {
		in := Intents{Txn: t.id, Start: t.start, Coordinator: t.coordinator, IsExpired: t.age.expired}
		if t.protocol == protocol.Percolator {
			in.Primary = t.anchor()
		}
		for _, w := range t.prepare.Writes {
			if span.Contains(w.Key) {
				in.Writes = append(in.Writes, w)
			}
		}
		if len(in.Writes) > 0 {
			list = append(list, in)
		}
	}
	return list
}

// Decision returns the outcome of a transaction whose anchor or primary is this range. commitTS is
// 0 if it has aborted.
func (p *Participant) Decision(id base.TxnID, start base.TS) (commitTS base.TS, isDecided bool) {
	status, commitTS := p.anchorStatus(id, start)
	return commitTS, status != msg.Pending
}

// FirstVersions is like VersionsBetween, but visits only the first limit versions, by timestamp and
// key.
func (p *Participant) FirstVersions(span base.Span, after, upTo, last base.TS, limit int,
	fn func(key string, v base.Version, old base.Value)) {
	p.keys.First(span, after, upTo, last, limit, fn)
}

// NewestVersion returns the latest committed version of a key, which may be a tombstone.
func (p *Participant) NewestVersion(key string) (v base.Version, found bool) {
	if record := p.keys.Find(key); record != nil {
		return record.Newest()
	}
	return v, false
}

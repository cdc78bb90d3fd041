package engine

import (
	"slices"

	"conclave/engine/internal/effect"
	"conclave/engine/internal/participant"
	"conclave/engine/protocol/nodename"
	"conclave/engine/tooling"
)

// Tooling has the operations on a cluster that only conclave's own packages need. It is no part of
// the supported API: its methods may change in any release. Each is in the file of its subject,
// and package tooling has the types of their arguments and results.
type Tooling struct{ cluster *Cluster }

// Tooling returns the operations that are outside the supported API.
func (c *Cluster) Tooling() Tooling { return Tooling{c} }

// Names returns the table of the names of the nodes. Only AddNamedNode changes it.
func (t Tooling) Names() nodename.Table { return worldOf(t.cluster).Shared.Names }

// TraceEventNames returns the names of the trace's events, except for crash points and the given
// kinds.
func TraceEventNames(except ...effect.What) (names []string) {
	for kind := range effect.NumEventKinds {
		event := effect.Event{What: kind}
		if name := event.Name(); name != "" && !slices.Contains(except, kind) {
			names = append(names, name)
		}
	}
	return names
}

// Pointee returns nil pointers to the engine's one struct with an unsafe.Pointer, and to the type
// behind it. BACK and EXPLORE restore memory by reflection, which cannot see that type.
func Pointee() (owner, pointee any) { return participant.Pointee() }

// Leftovers describes the state that has outlived its transaction. World.Leftovers, in package
// node, lists the moments at which there must be none.
func (t Tooling) Leftovers() []string {
	defer lock(t.cluster).Unlock()
	return worldOf(t.cluster).Leftovers()
}

// Tune sets the options that users cannot set.
func (t Tooling) Tune(tuning tooling.Tuning) {
	defer lock(t.cluster).Unlock()
	worldOf(t.cluster).Tune(tuning)
}

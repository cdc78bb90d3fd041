package clock

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/mutant"
	"conclave/engine/protocol/timestamp"
)

// Source allocates timestamps from the nodes' clocks, in place of the oracle's counter.
type Source interface {
	// Allocate returns a new timestamp of node n.
	Allocate(n base.NodeID) base.TS
	// Now returns the latest timestamp that is not in the future of node n.
	Now(n base.NodeID) base.TS
	// Horizon returns a timestamp below all that any node may still allocate (rule K9).
	Horizon() base.TS

	// Send returns the reading that a message from node n carries, and Receive takes it (rule K4).
	Send(n base.NodeID) Reading
	Receive(n base.NodeID, r Reading)

	// UncertaintyLimit returns the timestamp from which on a version was certainly committed after
	// this call, or 0 if reads have no uncertainty interval (rule K5).
	UncertaintyLimit(n base.NodeID) base.TS
	// CommitWait returns how much longer node n must wait before it may reveal a commit at ts (rule
	// K7).
	CommitWait(n base.NodeID, ts base.TS) base.Time
}

// Source returns the source that the settings select, or nil for the oracle.
func (c *Clocks) Source() Source {
	switch c.Settings.Timestamps {
	case timestamp.Local:
		return local{c}
	case timestamp.HLC:
		return hybrid{local{c}}
	case timestamp.TrueTime:
		return trueTime{hybrid{local{c}}}
	}
	return nil
}

// local trusts each node's physical clock (rule K3). Under skew it is not serializable.
type local struct{ *Clocks }

func (l local) Allocate(n base.NodeID) base.TS { return l.allocate(n, l.Physical(n)) }
func (l local) Now(n base.NodeID) base.TS      { return upTo(l.Logical(n)) }
func (l local) Horizon() base.TS               { return below(l.at(MinOffset)) }

func (local) Send(base.NodeID) Reading                  { return 0 }
func (local) Receive(base.NodeID, Reading)              {}
func (local) UncertaintyLimit(base.NodeID) base.TS      { return 0 }
func (local) CommitWait(base.NodeID, base.TS) base.Time { return 0 }

// hybrid is the hybrid logical clock: a physical clock that messages advance like a Lamport clock
// (rule K4). A read treats the versions of the next max-offset as uncertain (rule K5).
type hybrid struct{ local }

func (h hybrid) Send(n base.NodeID) Reading { return h.Logical(n) }

func (h hybrid) Receive(n base.NodeID, r Reading) {
	state := h.edit(n)
	state.highest = max(state.highest, r)
}

func (h hybrid) UncertaintyLimit(n base.NodeID) base.TS {
	if mutant.Active(mutant.NoUncertainty) {
		return 0
	}
	return below(h.Physical(n) + micros(h.Settings.MaxOffset))
}

// trueTime knows that true time is within epsilon of each physical clock. It allocates the latest
// time that it may be, and a commit waits until that has passed everywhere (rule K7).
type trueTime struct{ hybrid }

func (t trueTime) epsilon() Reading { return (micros(t.Settings.MaxOffset) + 1) / 2 }

func (t trueTime) Allocate(n base.NodeID) base.TS {
	return t.allocate(n, t.Physical(n)+t.epsilon())
}

func (t trueTime) Now(n base.NodeID) base.TS {
	return upTo(max(t.Logical(n), t.Physical(n)+t.epsilon()))
}

func (trueTime) UncertaintyLimit(base.NodeID) base.TS { return 0 }

func (t trueTime) CommitWait(n base.NodeID, ts base.TS) base.Time {
	until := base.Time(timestamp.Reading(uint64(ts))) + (t.epsilon() + 1).Time()
	return max(0, until-t.Physical(n).Time())
}

package msg

import "conclave/engine/internal/base"

// Arena allocates the messages that every transaction sends. They are valid until Reset, which may
// be called only when no message is in flight or referenced. Code that keeps a request, such as a
// wait queue, must copy it with Retain; code that keeps all messages, such as the trace, must
// prevent Reset. Until Reset a message is never modified, so a delayed or duplicated one keeps its
// content. The zero value is ready to use.
type Arena struct {
	Reads           base.Slab[Read]
	ReadReplies     base.Slab[ReadReply]
	Scans           base.Slab[Scan]
	ScanReplies     base.Slab[ScanReply]
	Locks           base.Slab[Lock]
	LockReplies     base.Slab[LockReply]
	Prepares        base.Slab[Prepare]
	Votes           base.Slab[Vote]
	Commits         base.Slab[Commit]
	Acks            base.Slab[Ack]
	OnePhases       base.Slab[OnePhase]
	OnePhaseReplies base.Slab[OnePhaseReply]
	Decides         base.Slab[Decide]
	DecideReplies   base.Slab[DecideReply]
	Ends            base.Slab[End]
	PairPool        PairPool
}

// Reset frees all messages for reuse.
func (a *Arena) Reset() {
	a.Reads.Reset()
	a.ReadReplies.Reset()
	a.Scans.Reset()
	a.ScanReplies.Reset()
	a.Locks.Reset()
	a.LockReplies.Reset()
	a.Prepares.Reset()
	a.Votes.Reset()
	a.Commits.Reset()
	a.Acks.Reset()
	a.OnePhases.Reset()
	a.OnePhaseReplies.Reset()
	a.Decides.Reset()
	a.DecideReplies.Reset()
	a.Ends.Reset()
	a.PairPool.reset()
}

// Detach gives up the arena's memory, so that the messages allocated so far stay valid.
func (a *Arena) Detach() { *a = Arena{} }

// Retain returns a copy of a request that stays valid after the arena is reset. A participant calls
// it before it queues the request.
func Retain(m Message) Message {
	switch m := m.(type) {
	case *Read:
		return clone(m)
	case *Scan:
		return clone(m)
	case *Lock:
		return clone(m)
	case *Prepare:
		return clone(m)
	case *OnePhase:
		return clone(m)
	}
	return m // other messages are never queued
}

func clone[T any](m *T) *T {
	c := *m
	return &c
}

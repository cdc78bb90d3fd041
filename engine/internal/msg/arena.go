package msg

import "conclave/engine/internal/slab"

// Arena allocates the messages that every transaction sends. They are valid until Reset, which may
// be called only when no message is in flight or referenced. Code that keeps a request, such as a
// wait queue, must copy it with Retain; code that keeps all messages, such as the trace, must
// prevent Reset. Until Reset a message is never modified, so a delayed or duplicated one keeps its
// content. The zero value is ready to use.
type Arena struct {
	Reads           slab.Slab[Read]
	ReadReplies     slab.Slab[ReadReply]
	Scans           slab.Slab[Scan]
	ScanReplies     slab.Slab[ScanReply]
	Locks           slab.Slab[Lock]
	LockReplies     slab.Slab[LockReply]
	Prepares        slab.Slab[Prepare]
	Votes           slab.Slab[Vote]
	Commits         slab.Slab[Commit]
	Acks            slab.Slab[Ack]
	OnePhases       slab.Slab[OnePhase]
	OnePhaseReplies slab.Slab[OnePhaseReply]
	Decides         slab.Slab[Decide]
	DecideReplies   slab.Slab[DecideReply]
	Ends            slab.Slab[End]
	PairPool        PairPool
}

// Reset frees all messages for reuse.
func (a *Arena) Reset() {
	slab.Reset(&a.Reads)
	slab.Reset(&a.ReadReplies)
	slab.Reset(&a.Scans)
	slab.Reset(&a.ScanReplies)
	slab.Reset(&a.Locks)
	slab.Reset(&a.LockReplies)
	slab.Reset(&a.Prepares)
	slab.Reset(&a.Votes)
	slab.Reset(&a.Commits)
	slab.Reset(&a.Acks)
	slab.Reset(&a.OnePhases)
	slab.Reset(&a.OnePhaseReplies)
	slab.Reset(&a.Decides)
	slab.Reset(&a.DecideReplies)
	slab.Reset(&a.Ends)
	a.PairPool.reset()
}

// Detach gives up the arena's memory, so that the messages allocated so far stay valid.
func (a *Arena) Detach() { *a = Arena{} }

// Retain returns a copy of a request that stays valid after the arena is reset. A participant calls
// it before it queues the request.
func Retain(m Message) Message {
	switch m := m.(type) {
	case *Read:
		return new(*m)
	case *Scan:
		return new(*m)
	case *Lock:
		return new(*m)
	case *Prepare:
		return new(*m)
	case *OnePhase:
		return new(*m)
	}
	return m // other messages are never queued
}

package base

import (
	"math"

	"conclave/engine/protocol/timestamp"
	"conclave/engine/safety"
)

// Settings holds the options that a user may change while the cluster runs. Other packages read
// them when they need them and do not cache them.
type Settings struct {
	TwoPhaseAlways  bool // disable one-phase commit on a single range (C6)
	Protocol        Protocol
	OrderedPrepare  bool // send PREPAREs one at a time, in key order (P3)
	AbortRecord     bool // a prepared participant appends ABORTED (C5)
	NoPeerInquiry   bool // a participant in doubt asks only the coordinator (D4)
	CollectAllVotes bool // a coordinator waits for every vote, even after a no (C16)
	KeepVersions    bool // disable garbage collection of versions (G1)
	NoCheckpoint    bool // disable checkpoints of large logs (G3)
	Replicated      bool // ranges have several replicas; fixed when the cluster is created
	PaperRaft       bool // Raft has neither PreVote nor CheckQuorum (Q4)

	Sync                   Time
	LatencyMin, LatencyMax Time

	// The timeouts. ClampTimeouts keeps each longer than the slowest possible reply.
	VoteTimeout     Time // how long a coordinator waits for a reply
	Inquiry         Time // the interval of inquiries and retransmissions
	LockLease       Time // how long a lock outlives its unreachable coordinator
	ElectionTimeout Time // randomized: a follower waits between one and two times as long

	LockTimeout Time // limit of a statement's lock waits (L8); 0 for no limit
	Deadlock    DeadlockPolicy
	LockTTL     Time // the age from which a Percolator lock may be rolled back (E2)

	Timestamps  timestamp.Source
	MaxOffset   Time // the assumed bound on the difference of any two clocks
	LeaderLease Time // 0 if leaders have no leases (Q14)

	// Without is the rule that is left out (Z1). State machines ask Omits or OmitsUnder.
	Without safety.Rule
}

// Units and limits of virtual time.
const (
	Microsecond Time = 1_000
	Millisecond Time = 1_000_000
	Second      Time = 1_000_000_000
	// Forever is later than any event.
	Forever Time = math.MaxInt64
	// MaxBackoff caps the exponential backoff of inquiries and retransmissions.
	MaxBackoff = 10 * Second
)

// RoundTrip returns a time in which a reply arrives over a healthy link. It takes up to two
// latencies and four syncs: at each end a message may wait for the sync in progress and for the
// next one (rule W4 in protocol.md). The factors add a margin to that.
func (s *Settings) RoundTrip() Time { return 4*s.LatencyMax + 5*s.Sync }

// ClampTimeouts raises each timeout above the longest time that a reply can take, so that a slow
// reply is not mistaken for a failure (rule U2 in protocol.md).
func (s *Settings) ClampTimeouts() {
	roundTrip := s.RoundTrip()
	s.ElectionTimeout = max(s.ElectionTimeout, roundTrip)
	election := Time(0)
	if s.Replicated { // a reply also waits for a quorum, and may wait for an election
		roundTrip *= 2
		election = 6 * min(s.ElectionTimeout, Forever/16) // cannot overflow
	}
	s.Inquiry = max(s.Inquiry, roundTrip)
	s.VoteTimeout = max(s.VoteTimeout, 2*roundTrip, election)
	if wait := s.LeaseWait(); wait > 0 { // also after a MOVE without replication (Q15)
		wait += wait / 5 // the new leader's clock may be slow
		s.VoteTimeout = max(s.VoteTimeout, max(2*roundTrip, election, s.Inquiry)+wait)
	}
	s.LockLease = max(s.LockLease, 2*roundTrip)
}

// LeaseWait returns how long a new leader waits for its predecessor's lease to expire (Q15).
func (s *Settings) LeaseWait() Time {
	if s.LeaderLease == 0 || s.Timestamps == timestamp.Oracle {
		return s.LeaderLease
	}
	return s.LeaderLease + s.MaxOffset
}

// QueuedTimeout returns the timeout of a request that waits in a key's queue. Such a request is
// resent every Inquiry (P5), so the timeout must cover that interval and the reply.
func (s *Settings) QueuedTimeout() Time { return max(s.VoteTimeout, 2*s.Inquiry) }

// SlowerThan reports whether replies take longer than under the earlier settings, so that timers
// that are already running may fire too early.
func (s *Settings) SlowerThan(before *Settings) bool {
	isSlower := s.LatencyMax > before.LatencyMax || s.Sync > before.Sync ||
		s.LeaseWait() > before.LeaseWait()
	return isSlower && (s.Inquiry > before.Inquiry || s.VoteTimeout > before.VoteTimeout)
}

// Backoff returns the interval that follows d: twice d, capped at MaxBackoff, but never less than
// d.
func Backoff(d Time) Time { return max(d, min(2*d, MaxBackoff)) }

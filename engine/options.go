package engine

import (
	"cmp"
	"slices"
	"time"

	"conclave/engine/internal/base"
	"conclave/engine/internal/clienterr"
	"conclave/engine/internal/datadir"
	"conclave/engine/internal/ranges"
	"conclave/engine/protocol"
	"conclave/engine/protocol/defaults"
	"conclave/engine/protocol/nodename"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/safety"
)

// Isolation is the isolation level of a transaction (Berenson et al. 1995; Adya 1999):
// [Snapshot], [ReadCommitted] or [Serializable].
type Isolation = base.Isolation

// The isolation levels. The zero value is Snapshot.
const (
	Snapshot      = base.Snapshot
	ReadCommitted = base.ReadCommitted
	Serializable  = base.Serializable
)

// Protocol is the commit protocol of transactions that span several ranges. A transaction uses the
// protocol that is set when it begins.
type Protocol uint8

// The protocols. The zero value is TwoPhase.
const (
	TwoPhase   = Protocol(protocol.TwoPhase)
	NoProtocol = Protocol(protocol.None)       // each participant commits or rejects its part alone
	ThreePhase = Protocol(protocol.ThreePhase) // non-blocking, but unsafe under a partition
	Percolator = Protocol(protocol.Percolator) // the primary lock decides; readers resolve locks
	// BasicTwoPhase is two-phase commit without a presumption: aborts are logged and acknowledged.
	BasicTwoPhase = Protocol(protocol.Basic)
	// PresumedNothing is BasicTwoPhase without its first record, and an abort mirrors a commit.
	PresumedNothing = Protocol(protocol.PresumedNothing)
)

// String returns the protocol's name as used in settings.
func (p Protocol) String() string { return protocol.ID(p).String() }

// Options configures a new cluster. The zero value gives three nodes, even splits, seed 1, no
// latency, garbage collection of old versions, and no trace.
type Options struct {
	Nodes  int      // 1 to 99; 0 means 3, or one more than the number of Splits
	Seed   uint64   // 0 means 1
	Splits []string // the first key of each node but the first, ascending

	// OneRange puts all keys in a single range, which starts on n1. It excludes Splits.
	OneRange bool
	// Replicas is the size of each range's Raft group. It must be odd and at most Nodes; 0 means 1.
	Replicas int

	// Names gives nodes other names than n1, n2 and so on: "order store delivery". The cluster
	// returns those names, and accepts both. It excludes Dir.
	Names nodename.Table

	Settings Settings
	// Trace is the number of events kept for Cluster.Trace. 0 disables tracing, at no cost.
	Trace int
	// KeepOutcomes records each commit or abort that is reported to a client, for Cluster.Status. It
	// costs a few bytes per transaction.
	KeepOutcomes bool
	// History records what clients see and nodes install, for Cluster.Verify and Cluster.Check. It
	// costs nothing when off.
	History bool
	// KeepVersions disables garbage collection (SET gc off), so that any past timestamp can be
	// read.
	KeepVersions bool

	// Dir is a directory in which the cluster is kept, or "" for memory
	// (docs/reference/storage.md). If it is missing or empty, New creates a cluster there.
	// Otherwise New recovers the stored cluster, and Nodes, Splits, OneRange and Replicas must be
	// unset or agree with it. Call Cluster.Close to release the directory.
	Dir string
}

// Settings can be changed while a cluster runs. A zero field selects the default.
type Settings struct {
	TwoPhaseAlways bool // disables one-phase commit (SET one-phase off)
	Protocol       Protocol
	OrderedPrepare bool // prepares the participants one at a time, in key order
	NoCheckpoint   bool // disables automatic checkpoints (rule G3 in protocol.md)

	Sync time.Duration // virtual time that a log sync takes
	// LatencyMin and LatencyMax bound the virtual time that a message takes, which is uniformly
	// distributed. A maximum below the minimum is raised to it.
	LatencyMin, LatencyMax time.Duration

	// The timeouts are raised if a reply can take longer; see Effective.
	//
	// VoteTimeout is how long a coordinator waits for a participant's reply. Inquiry is how long a
	// prepared participant waits before it asks for the outcome. LockLease is how long a lock
	// outlives contact with its coordinator. Election is Raft's election timeout.
	VoteTimeout time.Duration // default 1s; at least 8 times LatencyMax and 10 times Sync
	Inquiry     time.Duration // default 100ms; at least 4 times LatencyMax and 5 times Sync
	LockLease   time.Duration // default 10s; at least 8 times LatencyMax and 10 times Sync
	Election    time.Duration // default 150ms; at least 4 times LatencyMax and 5 times Sync

	// LockTimeout is the virtual time that a write or a lock request waits before it returns
	// ErrLocked; 0 is unlimited. A blocked caller does not advance virtual time, so use
	// BeginContext for a real-time limit.
	LockTimeout time.Duration
	// Deadlock says whether deadlocks are detected or prevented.
	Deadlock DeadlockPolicy

	// LockTTL is the age from which another transaction may roll back an undecided Percolator lock.
	LockTTL time.Duration // default 3s

	// Timestamps is the source of timestamps. With clocks, MaxOffset is the assumed bound on the
	// difference of any two; see Cluster.SetClock.
	Timestamps TimestampSource
	MaxOffset  time.Duration // default 10ms

	// LeaderLease is how long a new Raft leader waits, so that its predecessor could serve reads
	// without a quorum for nine tenths of that time. 0 disables leases.
	LeaderLease time.Duration

	// AbortRecord makes a prepared participant append ABORTED, without forcing it, when it learns of
	// an abort (SET abort-record on).
	AbortRecord bool

	// NoPeerInquiry makes a participant in doubt ask only the coordinator (SET ask-peers off). With
	// CollectAllVotes, a coordinator waits for every vote even after a no (SET votes all). Both need
	// TwoPhase, BasicTwoPhase or PresumedNothing, and no replicas.
	NoPeerInquiry, CollectAllVotes bool

	// Without is a rule to leave out of its protocol, or 0. It can change only before the first
	// transaction, and excludes Options.Dir.
	Without Rule

	// PaperRaft turns Raft's PreVote and CheckQuorum off (SET raft paper).
	PaperRaft bool
}

// TxnOptions configures a transaction. The zero value is optimistic and read-write, with snapshot
// isolation.
type TxnOptions struct {
	Isolation   Isolation
	ReadOnly    bool
	Pessimistic bool
	// NoWait makes a blocking method return ErrWaiting when it would wait for another transaction.
	NoWait bool
	// Node is the name of the coordinator. The default is the first live node.
	Node string
	// AsOf makes the transaction read-only at a past timestamp. 0 is the present.
	AsOf uint64
	// Priority decides the order in lock queues, and which transaction a deadlock aborts.
	Priority Priority
	// Locking selects strict two-phase locking, in place of a snapshot. A read takes a shared lock
	// and returns the latest committed value, a write takes an exclusive lock, and all locks are
	// held until the end. A scan locks only the keys that it returns. Under Serializable, Commit
	// fails if a key has been inserted into a scanned span; the other levels allow such phantoms.
	Locking bool
	// RetryOf is the ID of the first attempt, if the transaction is a retry. It then has the age of
	// that attempt, so that no deadlock policy can abort it for a transaction that has begun since.
	RetryOf uint64
}

// EvenSplits returns the default split keys for a cluster with the given number of nodes.
func EvenSplits(nodes int) []string { return ranges.EvenSplits(nodes) }

// shape validates the options of a new cluster, and returns its shape.
func (o *Options) shape() (datadir.Shape, error) {
	splits, err := o.splits()
	shape := datadir.Shape{Nodes: len(splits) + 1, Replicas: max(o.Replicas, 1), Splits: splits}
	if o.OneRange {
		shape.Splits = nil
	}
	if err == nil {
		err = cmp.Or(o.checkNames(shape.Nodes), o.checkReplicas(shape.Nodes),
			o.Settings.check(o.Replicas))
	}
	return shape, err
}

// splits validates the node count and the split keys, and returns the split keys.
func (o *Options) splits() ([]string, error) {
	nodes := o.Nodes
	if nodes == 0 {
		nodes = 3
		if o.Splits != nil {
			nodes = len(o.Splits) + 1
		}
	}
	switch {
	case nodes < 1 || nodes > MaxNodes:
		return nil, clienterr.Limitf("a cluster has 1 to %d nodes, not %d.", MaxNodes, nodes)
	case o.OneRange && o.Splits != nil:
		return nil, clienterr.Limitf("a cluster with one range has no split keys.")
	case o.Splits == nil:
		return ranges.EvenSplits(nodes), nil
	case nodes <= 2 && len(o.Splits) != nodes-1:
		return nil, clienterr.Limitf("the number of split keys must be %d, not %d.",
			nodes-1, len(o.Splits))
	case !ranges.ValidSplits(o.Splits, nodes):
		return nil, clienterr.Limitf(
			"%d nodes need %d distinct split keys in ascending order.", nodes, nodes-1)
	}
	for _, key := range o.Splits {
		if err := clienterr.CheckKey(key); err != nil {
			return nil, err
		}
	}
	return o.Splits, nil
}

func (o *Options) checkNames(nodes int) error {
	if n := o.Names.Len(); n > nodes {
		return clienterr.Limitf("node %d has a name, but the cluster ends with node %d.", n, nodes)
	}
	for number := 1; number <= nodes; number++ {
		if name := o.Names.Name(number); o.Names.Number(name) != number {
			return clienterr.Limitf("two nodes are called %s.", name)
		}
	}
	return nil
}

func (o *Options) checkReplicas(nodes int) error {
	switch r := o.Replicas; {
	case r < 0 || r > 0 && r%2 == 0:
		return clienterr.Limitf("the number of replicas must be odd, such as 1, 3 or 5, not %d.", r)
	case r > nodes:
		return clienterr.Limitf("%d replicas need at least %d nodes, not %d.", r, r, nodes)
	}
	return nil
}

// Effective returns the settings that an unreplicated cluster uses: zero fields get their defaults,
// and the timeouts are raised so that a slow reply is not mistaken for a lost one.
func (s Settings) Effective() Settings { return s.EffectiveWith(1) }

// EffectiveWith is like Effective, for the given number of replicas. With several, replies take
// twice as long, and VoteTimeout is at least 6 times Election.
func (s Settings) EffectiveWith(replicas int) Settings {
	b := s.base(false, replicas)
	s.Election = time.Duration(b.ElectionTimeout)
	s.LatencyMax = time.Duration(b.LatencyMax)
	s.VoteTimeout, s.Inquiry = time.Duration(b.VoteTimeout), time.Duration(b.Inquiry)
	s.LockLease = time.Duration(b.LockLease)
	s.LockTTL, s.MaxOffset = time.Duration(b.LockTTL), time.Duration(b.MaxOffset)
	return s
}

// check validates the settings.
func (s *Settings) check(replicas int) error {
	shortest := min(s.Sync, s.LatencyMin, s.LatencyMax, s.VoteTimeout, s.Inquiry, s.LockLease)
	if min(shortest, s.LockTimeout, s.Election, s.LockTTL, s.MaxOffset, s.LeaderLease) < 0 {
		return clienterr.Limitf("a duration cannot be negative.")
	}
	if !slices.Contains(protocol.Selectable(), protocol.ID(s.Protocol)) {
		return clienterr.Limitf("protocol %d does not exist.", uint8(s.Protocol))
	}
	if s.Without != safety.Nothing && s.Without.Describe() == nil {
		return clienterr.Limitf("rule %d does not exist.", uint8(s.Without))
	}
	if s.Deadlock > WoundWait {
		return clienterr.Limitf("deadlock policy %d does not exist.", uint8(s.Deadlock))
	}
	if replicas > 1 && !protocol.ID(s.Protocol).Describe().AllowsReplicas {
		return clienterr.Limitf("protocol %v does not work with REPLICAS %d: only two-phase and "+
			"percolator do.", s.Protocol, replicas)
	}
	if err := s.checkVoting(replicas); err != nil {
		return err
	}
	return s.checkClocks()
}

// checkVoting validates the settings that only two-phase commit without replicas has.
func (s *Settings) checkVoting(replicas int) error {
	var setting, usual string
	switch {
	case s.NoPeerInquiry:
		setting, usual = "ask-peers off", "on"
	case s.CollectAllVotes:
		setting, usual = "votes all", "until-no"
	default:
		return nil
	}
	switch {
	case replicas > 1:
		return clienterr.Limitf("%s does not work with %d replicas: only its default, %s, does.",
			setting, replicas, usual)
	case !protocol.ID(s.Protocol).Describe().CoordinatorDecides:
		return clienterr.Limitf("%s does not work with protocol %v: only its default, %s, does. It "+
			"needs two-phase, basic or presumed-nothing.", setting, s.Protocol, usual)
	}
	return nil
}

// base converts the settings to the form that the internal packages use.
func (s *Settings) base(keepVersions bool, replicas int) base.Settings {
	b := base.Settings{
		TwoPhaseAlways:  s.TwoPhaseAlways || !timestamp.Source(s.Timestamps).AllowsOnePhase(),
		OrderedPrepare:  s.OrderedPrepare,
		NoCheckpoint:    s.NoCheckpoint,
		KeepVersions:    keepVersions,
		Protocol:        protocol.ID(s.Protocol),
		AbortRecord:     s.AbortRecord,
		NoPeerInquiry:   s.NoPeerInquiry,
		CollectAllVotes: s.CollectAllVotes,
		Sync:            base.Time(s.Sync),
		LatencyMin:      base.Time(s.LatencyMin),
		LatencyMax:      base.Time(max(s.LatencyMin, s.LatencyMax)),
		VoteTimeout:     base.Time(cmp.Or(s.VoteTimeout, defaults.VoteTimeout)),
		Inquiry:         base.Time(cmp.Or(s.Inquiry, defaults.Inquiry)),
		LockLease:       base.Time(cmp.Or(s.LockLease, defaults.LockLease)),
		LockTimeout:     base.Time(s.LockTimeout),
		Deadlock:        s.Deadlock,
		ElectionTimeout: base.Time(cmp.Or(s.Election, defaults.Election)),
		LockTTL:         base.Time(cmp.Or(s.LockTTL, defaults.LockTTL)),
		MaxOffset:       base.Time(cmp.Or(s.MaxOffset, defaults.MaxOffset)),
		LeaderLease:     base.Time(s.LeaderLease),
		Timestamps:      timestamp.Source(s.Timestamps),
		Without:         s.Without,
		PaperRaft:       s.PaperRaft,
	}
	b.Replicated = replicas > 1
	if b.Replicated && b.Protocol != protocol.Percolator {
		// Replicated ranges use a variant of two-phase commit that stores the decision in one of
		// the transaction's ranges (its anchor), so that it survives the coordinator.
		b.Protocol = protocol.Anchored
	}
	b.ClampTimeouts()
	return b
}

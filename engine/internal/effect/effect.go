package effect

import (
	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/clock"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/oracle"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/slab"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol/nodename"
)

// Coordinators, participants and Raft replicas are state machines without I/O. In a step, one of
// them handles one input and emits effects, such as log appends and messages, into a List. Package
// node performs them.

// Kind is the type of an Effect.
type Kind uint8

// The effect kinds, which the package comment describes.
const (
	Append Kind = iota + 1
	Send
	Answer
	ReportWait
	SetTimer
	StopTimer
	Trace
	Resume
	Forget
)

// Timer is a state machine's handle for a timer. The zero value is a stopped timer. A Timer must
// not be moved, because package node writes to it when it applies the effect.
type Timer struct {
	Running bool
	Handle  uint64 // assigned by package sim
}

// Timeout identifies the setting that determines a timer's duration. Together with a node and a
// transaction it names a timer in STEP and EXPLORE.
type Timeout uint8

// The timeout settings.
const (
	VoteTimeout Timeout = iota + 1
	Inquiry
	LockLease
	Election // a Raft timer, named by its range instead of a transaction
	LockTimeout
	LockTTL
	MaxOffset   // commit wait
	LeaderLease // a new leader's wait, named by its range like Election

	NumTimeouts
)

// String returns the name of the setting in the SET statement.
func (t Timeout) String() string {
	return [NumTimeouts]string{
		"", "vote-timeout", "inquiry", "lock-lease", "election", "lock-timeout", "lock-ttl",
		"max-offset", "leader-lease",
	}[t]
}

// Effect is one action for package node to perform. Kind determines which other fields are valid.
type Effect struct {
	Kind  Kind
	Point crashpoint.ID // Trace: a crash point, or crashpoint.None
	// Decision allows an Append to use the reserve of a full disk (rule W3 in protocol.md).
	Decision bool
	// Background means that no statement waits for the consequences of the effect. It is the step's
	// Priority at the time of emission, except for SetTimer, where it is an argument.
	Background bool
	TimerKind  uint8  // SetTimer: passed to HandleTimer
	Arg        uint64 // SetTimer: passed to HandleTimer; Trace of EntryCommitted: the entry's index
	Txn        base.TxnID
	Msg        msg.Message  // Send, Resume
	Record     wal.Record   // Append
	Repair     *base.Repair // Append: nil unless the record begins a repair of a Raft log
	Timer      *Timer       // SetTimer, StopTimer
	Delay      base.Time    // SetTimer
	What       What         // Trace without a Point: the event kind
	Range      base.RangeID // Trace of EntryCommitted
	Facts      *base.Facts  // Trace without a Point
}

// Shared is the cluster-wide state that a state machine may access directly: the timestamp oracle,
// the range directory, the settings, the nodes' clocks, the ages of retries and the armed no votes.
// Only the clocks depend on time.
type Shared struct {
	Oracle    *oracle.Oracle
	Directory *ranges.Directory
	Settings  *base.Settings
	Clocks    *clock.Clocks
	Ages      base.Ages
	NoVotes   *NoVotes // may be nil
	Names     nodename.Table
	// CommitStamps has the timestamps of SharedCommitTS.
	CommitStamps map[base.TxnID]oracle.Stamp
}

// NextStartTS allocates a transaction's start timestamp on node n (rule B1).
func (l *List) NextStartTS(txn base.TxnID, n base.NodeID) oracle.Stamp {
	if l.Oracle.Source != nil {
		return l.traceTimestamp(l.Oracle.BeginOn(n), txn, "start_ts")
	}
	return l.traceTimestamp(l.Oracle.Begin(), txn, "start_ts")
}

// NextSnapshotTS allocates the snapshot timestamp of a statement on node n.
func (l *List) NextSnapshotTS(txn base.TxnID, n base.NodeID) base.TS {
	return l.nextTS(txn, n, "snapshot").TS
}

// NextCommitTS allocates a commit timestamp on node n (rules C2 and C6).
func (l *List) NextCommitTS(txn base.TxnID, n base.NodeID) oracle.Stamp {
	return l.nextTS(txn, n, "commit_ts")
}

func (l *List) nextTS(txn base.TxnID, n base.NodeID, purpose string) oracle.Stamp {
	if l.Oracle.Source != nil {
		return l.traceTimestamp(l.Oracle.NextOn(n), txn, purpose)
	}
	return l.traceTimestamp(l.Oracle.Next(), txn, purpose)
}

// traceTimestamp traces the allocation of a timestamp (rule O1) and returns it. If all versions are
// kept, it clears the low watermark, which disables garbage collection (rule G1).
func (l *List) traceTimestamp(s oracle.Stamp, txn base.TxnID, purpose string) oracle.Stamp {
	if l.Settings.KeepVersions {
		s.LowWatermark = 0
	}
	if l.Tracing {
		l.Trace(TimestampIssued, txn, base.Facts{Status: purpose, TS: uint64(s.TS)})
	}
	return s
}

// Arena allocates the messages and records that steps emit. All nodes share one.
type Arena struct {
	msg.Arena
	Committeds slab.Slab[wal.Committed]
	Resets     uint64 // the number of calls to Reset

	// In a replicated cluster, the range that stores a transaction's decision (its anchor) keeps
	// these records as Raft entries, so these slabs are never reset.
	AnchorCommits slab.Slab[wal.AnchorCommit]
	AnchorEnds    slab.Slab[wal.AnchorEnd]
	Addrs         slab.Slab[base.Addr]
}

// Reset frees everything allocated so far. No reference to it may remain.
func (a *Arena) Reset() {
	a.Arena.Reset()
	slab.Reset(&a.Committeds)
	a.Resets++
}

// Priority says whether a statement waits for the consequences of the running step (see "Foreground
// and background" in package sim). A step starts with the priority of the event that caused it, and
// may change it. Each effect keeps the priority that was current when it was emitted.
type Priority struct{ Background bool }

// Sink receives the effects of a step as they are emitted.
type Sink interface {
	Append(rec wal.Record, decision bool)
	AppendRepair(rec wal.Record, repair *base.Repair)
	Send(m msg.Message)
	SetTimer(t *Timer, kind uint8, arg uint64, after base.Time, background bool)
	StopTimer(t *Timer)
	Answer(txn base.TxnID)
	ReportWait(txn base.TxnID)
	Forget(txn base.TxnID)
	ReachPoint(p crashpoint.ID, txn base.TxnID)
	ReachEntryCommit(txn base.TxnID, id base.RangeID, index uint64) // the point EntryCommitted
	Trace(what What, txn base.TxnID, f *base.Facts)                 // must not retain f
}

// List collects the effects of one step, in order.
//
// On the fast path (no crash point, breakpoint or sync latency), Sink applies effects as they are
// emitted and Effects stays empty. If an effect has to wait, it and all later effects of the step
// are buffered in Effects.
type List struct {
	Shared
	*Arena
	Priority *Priority // shared by all lists of a cluster
	Sink     Sink      // the list's own buffer, or the fast path
	Effects  []Effect
	// CachedRanges is the node's view of the range directory, or nil if it reads Directory itself.
	CachedRanges *ranges.Directory

	// Tracing is true if the trace is recorded. Otherwise trace events are not emitted.
	Tracing bool
	// EmitPoints is true if the trace is recorded, or if a crash or a breakpoint may be set by the
	// time a crash point is reached. Otherwise crash points, of which a transfer passes two dozen,
	// are not emitted.
	EmitPoints bool
	// HasBreakpoints is true if a breakpoint may pause the cluster at a crash point.
	HasBreakpoints bool
	// NothingPending is true if all effects of earlier steps have been applied.
	NothingPending bool
	// DiskFull is true if the node's disk accepts only decision records (rule W3).
	DiskFull bool

	scratchFacts base.Facts // lets Trace pass a pointer without allocating
}

// NewList returns an empty list with its own Arena and Priority.
func NewList(s Shared) *List {
	return (&List{Shared: s, Arena: new(Arena), Priority: new(Priority)}).StartBuffering()
}

// RoutingTable returns the ranges by which a coordinator divides its keys (rules X1 and X2).
func (l *List) RoutingTable() *ranges.Directory {
	if l.CachedRanges != nil {
		return l.CachedRanges
	}
	return l.Directory
}

// StartBuffering makes l buffer all further effects, and returns l.
func (l *List) StartBuffering() *List {
	l.Sink = (*buffer)(l)
	return l
}

// Append appends rec to the WAL. Later messages and answers are held until it is durable (rule W4).
func (l *List) Append(rec wal.Record) { l.Sink.Append(rec, false) }

// AppendDecision is like Append, for a record that even a full disk must accept (rule W3).
func (l *List) AppendDecision(rec wal.Record) { l.Sink.Append(rec, true) }

// AppendRepair is like AppendDecision, and adds repair to the record's trace event.
func (l *List) AppendRepair(rec wal.Record, repair *base.Repair) {
	l.Sink.AppendRepair(rec, repair)
}

// Send sends m to the recipient named in its header.
func (l *List) Send(m msg.Message) { l.Sink.Send(m) }

// SendInBackground sends m in the background, whatever the priority of the rest of the step.
func (l *List) SendInBackground(m msg.Message) {
	was := l.Priority.Background
	l.Priority.Background = true
	l.Send(m)
	l.Priority.Background = was
}

// Answer reports to the client that its operation has finished. The result is the coordinator's
// Reply, which may be filled in until the step ends.
func (l *List) Answer(txn base.TxnID) { l.Sink.Answer(txn) }

// Forget discards the coordinator of txn.
func (l *List) Forget(txn base.TxnID) { l.Sink.Forget(txn) }

// The values of SetTimer's argument background.
const (
	Foreground = false // a statement waits for the timer
	Background = true  // the timer drives retransmissions or inquiries that no statement waits for
)

// SetTimer starts or restarts t. When it fires, HandleTimer is called with kind and arg.
func (l *List) SetTimer(t *Timer, kind uint8, arg uint64, after base.Time, background bool) {
	t.Running = true
	l.Sink.SetTimer(t, kind, arg, after, background)
}

// StopTimer cancels t if it is running.
func (l *List) StopTimer(t *Timer) {
	if t.Running {
		t.Running = false
		l.Sink.StopTimer(t)
	}
}

// ReportWait reports to the client that its operation is waiting. The coordinator's Wait has the
// details.
func (l *List) ReportWait(txn base.TxnID) { l.Sink.ReportWait(txn) }

// Point emits crash point p for txn.
func (l *List) Point(p crashpoint.ID, txn base.TxnID) {
	if l.EmitPoints {
		l.point(p, txn)
	}
}

// point is kept out of line so that Point can be inlined and costs one test when points are off.
//
//go:noinline
func (l *List) point(p crashpoint.ID, txn base.TxnID) {
	l.Sink.ReachPoint(p, txn)
}

// MaybePause reports whether a breakpoint may pause the cluster at the crash point just emitted. If
// so, the caller must end its step, so that the state shown at the breakpoint is not ahead of that
// point. Its Resume method is called with m once the point has been passed.
func (l *List) MaybePause(m msg.Message) bool {
	if l.HasBreakpoints {
		l.addResume(m)
	}
	return l.HasBreakpoints
}

//go:noinline
func (l *List) addResume(m msg.Message) { l.add(Resume).Msg = m }

// Trace emits a trace event. If the facts are expensive to build, check Tracing first.
func (l *List) Trace(what What, txn base.TxnID, f base.Facts) {
	if l.Tracing {
		l.scratchFacts = f
		l.Sink.Trace(what, txn, &l.scratchFacts)
	}
}

// TraceTimeout emits a trace event saying that node n did not reply in time.
func (l *List) TraceTimeout(txn base.TxnID, n base.NodeID) {
	if l.Tracing {
		l.Trace(TimedOut, txn, base.Facts{Who: n.Name(l.Names)})
	}
}

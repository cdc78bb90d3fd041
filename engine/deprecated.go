package engine

import "conclave/engine/internal/node"

// This file keeps earlier names of the API working.

type (
	// Deprecated: use [ReplicaView].
	CopyView = ReplicaView
	// Deprecated: use [HistoryTxn].
	Story = HistoryTxn
	// Deprecated: use [HistoryOp].
	StoryOp = HistoryOp
	// Deprecated: use [HistoryRange].
	StoryRange = HistoryRange
	// Deprecated: use [HistoryItem].
	StoryItem = HistoryItem
	// Deprecated: use [HistoryVersion].
	StoryVersion = HistoryVersion
	// Deprecated: use [HistoryOutcome].
	Answer = HistoryOutcome
	// Deprecated: use [CheckCache].
	Verdicts = CheckCache
	// Deprecated: use [Transition].
	Move = Transition
	// Deprecated: use [TransitionKind].
	MoveKind = TransitionKind
	// Deprecated: use [PendingInput].
	Prospect = PendingInput
	// Deprecated: use [KeyAccess].
	Claim = KeyAccess
	// Deprecated: use [ClientState].
	Users = ClientState
	// Deprecated: use [Explorer].
	Chooser = Explorer
	// Deprecated: use [Fingerprinter].
	Fingerprints = Fingerprinter
	// Deprecated: use [NodeSummary].
	CardView = NodeSummary
	// Deprecated: use [SummaryLimits].
	Glance = SummaryLimits
	// Deprecated: use [TxnRoleView].
	PartView = TxnRoleView
	// Deprecated: use [CommitProgressView].
	CourseView = CommitProgressView
	// Deprecated: use [InDoubtView].
	DoubtView = InDoubtView
	// Deprecated: use [ArmedCrashPointView].
	ArmView = ArmedCrashPointView
	// Deprecated: use [ArmedCrashPointView].
	FailpointView = ArmedCrashPointView
	// Deprecated: use [BreakpointView].
	HeldView = BreakpointView
	// Deprecated: use [Counters].
	Tally = Counters
	// Deprecated: use [Completion].
	Ending = Completion
	// Deprecated: use [Continuation].
	Follower = Continuation
	// Deprecated: use [Multiplexer].
	Crowd = Multiplexer
	// Deprecated: use [VirtualClient].
	Member = VirtualClient
)

const (
	// Deprecated: use [HistoryRead].
	StoryRead = HistoryRead
	// Deprecated: use [HistoryWrite].
	StoryWrite = HistoryWrite
	// Deprecated: use [HistoryDelete].
	StoryDelete = HistoryDelete
	// Deprecated: use [HistoryScan].
	StoryScan = HistoryScan
	// Deprecated: use [HistoryOpen].
	AnswerOpen = HistoryOpen
	// Deprecated: use [HistoryCommitted].
	AnswerCommitted = HistoryCommitted
	// Deprecated: use [HistoryAborted].
	AnswerAborted = HistoryAborted
	// Deprecated: use [HistoryUnknown].
	AnswerUnknown = HistoryUnknown
	// Deprecated: use [TransitionDeliver].
	MoveDeliver = TransitionDeliver
	// Deprecated: use [TransitionDrop].
	MoveDrop = TransitionDrop
	// Deprecated: use [TransitionDup].
	MoveDup = TransitionDup
	// Deprecated: use [TransitionStep].
	MoveStep = TransitionStep
	// Deprecated: use [TransitionTimer].
	MoveTimer = TransitionTimer
	// Deprecated: use [TransitionKill].
	MoveKill = TransitionKill
	// Deprecated: use [TransitionRecover].
	MoveRecover = TransitionRecover
	// Deprecated: use [TraceOther].
	TraceNote = TraceOther
	// Deprecated: use [TraceReply].
	TraceAnswer = TraceReply
	// Deprecated: use [TraceTimestamp].
	TraceDraw = TraceTimestamp
	// Deprecated: use [TraceUnlock].
	TraceFree = TraceUnlock
	// Deprecated: use [TraceLeaseExpired].
	TraceLeaseOver = TraceLeaseExpired
	// Deprecated: use [TraceEffectCrash].
	TraceFuse = TraceEffectCrash
	// Deprecated: use [TraceCampaign].
	TraceStands = TraceCampaign
	// Deprecated: use [TraceLeaderReady].
	TraceLeads = TraceLeaderReady
)

// Deprecated: use [CheckHistory].
func Judge(h *History, level Level) []Anomaly { return CheckHistory(h, level) }

// Deprecated: use [Cluster.ReplicaViews].
func (c *Cluster) Copies(key string) []ReplicaView { return c.ReplicaViews(key) }

// Deprecated: use [Cluster.MoveReplica].
func (c *Cluster) MoveCopy(key, from, to string) error { return c.MoveReplica(key, from, to) }

// Deprecated: use [Cluster.CheckReplicas].
func (c *Cluster) CompareCopies() error { return c.CheckReplicas() }

// Deprecated: use [Cluster.NewLeaders].
func (c *Cluster) Elected() []GroupView { return c.NewLeaders() }

// Deprecated: use [Cluster.NodeSummary].
func (c *Cluster) Card(name string, g SummaryLimits) (NodeSummary, error) {
	return c.NodeSummary(name, g)
}

// Deprecated: use [Cluster.CommitProgress].
func (c *Cluster) Course(id uint64) (CommitProgressView, bool) { return c.CommitProgress(id) }

// Deprecated: use [Cluster.InDoubt].
func (c *Cluster) Doubts() []InDoubtView { return c.InDoubt() }

// Deprecated: use [Cluster.ArmedCrashPoints].
func (c *Cluster) Armed() []ArmedCrashPointView { return c.ArmedCrashPoints() }

// Deprecated: use [Cluster.ArmedCrashPoints].
func (c *Cluster) Failpoints() []ArmedCrashPointView { return c.ArmedCrashPoints() }

// Deprecated: use [Cluster.DisarmCrashPoint].
func (c *Cluster) RemoveFailpoint(number int) bool { return c.DisarmCrashPoint(number) }

// Deprecated: use [Cluster.PausedAt].
func (c *Cluster) Held() (BreakpointView, bool) { return c.PausedAt() }

// Deprecated: use [Cluster.Paused].
func (c *Cluster) Broken() bool { return c.Paused() }

// Deprecated: use [Cluster.IsCheckpointing].
func (c *Cluster) CheckpointUnderWay(name string) bool { return c.IsCheckpointing(name) }

// Deprecated: use [Cluster.Counters].
func (c *Cluster) Tally() Counters { return c.Counters() }

// Deprecated: use [Cluster.EventCount].
func (c *Cluster) Ran() uint64 { return c.EventCount() }

// Deprecated: use [Cluster.IsQuiescent].
func (c *Cluster) Quiet() bool { return c.IsQuiescent() }

// Deprecated: use [Cluster.FireAlarm].
func (c *Cluster) Ring() { c.FireAlarm() }

// Deprecated: use [Cluster.StepOrAdvance].
func (c *Cluster) StepOn() StepView { return c.StepOrAdvance() }

// Deprecated: use [Cluster.PreparedByID].
func (c *Cluster) PreparedAs(id uint64) (PreparedView, bool) { return c.PreparedByID(id) }

// Deprecated: use [Cluster.NewMultiplexer].
func (c *Cluster) Crowd() *Multiplexer { return c.NewMultiplexer() }

// Deprecated: use [Cluster.Explorer].
func (c *Cluster) Chooser() *Explorer { return c.Explorer() }

// Deprecated: use [Multiplexer.Client].
func (m *Multiplexer) Member(number int) *VirtualClient { return m.Client(number) }

// Deprecated: use [Ticket.DisableRetry].
func (k *Ticket) LastTry() { k.DisableRetry() }

// Deprecated: use [Settings.Effective].
func (s Settings) InForce() Settings { return s.Effective() }

// Deprecated: use [Settings.EffectiveWith].
func (s Settings) InForceWith(replicas int) Settings { return s.EffectiveWith(replicas) }

// Deprecated: use [Explorer.Transitions].
func (c *Explorer) Moves() []Transition { return c.Transitions() }

// Deprecated: use [Explorer.Apply].
func (c *Explorer) Make(t Transition) error { return c.Apply(t) }

// Deprecated: use [Explorer.RunImmediate].
func (c *Explorer) AtOnce(mayCrash func(node string) bool) []Transition {
	return c.RunImmediate(mayCrash)
}

// Deprecated: use [Explorer.OnPoint].
func (c *Explorer) Watch(fn func(node, point string, effects uint64)) { c.OnPoint(fn) }

// Deprecated: use [Explorer.ExternalEffects].
func (c *Explorer) Outward() uint64 { return c.ExternalEffects() }

// Deprecated: use [Explorer.ChooseTails].
func (c *Explorer) DecideTails(fn func(unsynced int) (kept int)) { c.ChooseTails(fn) }

// Deprecated: use [Explorer.HadUnsyncedTail].
func (c *Explorer) Tore() bool { return c.HadUnsyncedTail() }

// Deprecated: use [Explorer.Independent].
func (c *Explorer) Alone(p *PendingInput) []Transition { return c.Independent(p) }

// Deprecated: use [Explorer.FirstIndependent].
func (c *Explorer) FirstAlone(p *PendingInput) (Transition, bool) { return c.FirstIndependent(p) }

// Deprecated: use [Explorer.OpIndependent].
func (c *Explorer) SaysAlone(id uint64, op Op, p *PendingInput) bool {
	return c.OpIndependent(id, op, p)
}

// Deprecated: use [Explorer.TrackReadOnly].
func (c *Explorer) NoteReaders() { c.TrackReadOnly() }

// Deprecated: use [Explorer.Transitions].
func (c *Cluster) Moves() []Transition { return c.Explorer().Transitions() }

// Deprecated: use [Explorer.Apply].
func (c *Cluster) Make(t Transition) error { return c.Explorer().Apply(t) }

// Deprecated: use [Explorer.RunImmediate].
func (c *Cluster) AtOnce(mayCrash func(node string) bool) []Transition {
	return c.Explorer().RunImmediate(mayCrash)
}

// Deprecated: use [Explorer.OnPoint].
func (c *Cluster) Watch(fn func(node, point string, effects uint64)) { c.Explorer().OnPoint(fn) }

// Deprecated: use [Explorer.ExternalEffects].
func (c *Cluster) Outward() uint64 { return c.Explorer().ExternalEffects() }

// Deprecated: use [Explorer.ChooseTails].
func (c *Cluster) DecideTails(fn func(unsynced int) (kept int)) { c.Explorer().ChooseTails(fn) }

// Deprecated: use [Explorer.HadUnsyncedTail].
func (c *Cluster) Tore() bool { return c.Explorer().HadUnsyncedTail() }

// Deprecated: use [Explorer.SeedForTails].
func (c *Cluster) SeedForTails() (uint64, error) { return c.Explorer().SeedForTails() }

// Deprecated: use [Explorer.Independent].
func (c *Cluster) Alone(p *PendingInput) []Transition { return c.Explorer().Independent(p) }

// Deprecated: use [Explorer.OpIndependent].
func (c *Cluster) SaysAlone(id uint64, op Op, p *PendingInput) bool {
	return c.Explorer().OpIndependent(id, op, p)
}

// Deprecated: use [Explorer.TrackReadOnly].
func (c *Cluster) NoteReaders() { c.Explorer().TrackReadOnly() }

// The remaining names serve conclave's own packages, which reach them through package enginehook.

// Reductions is what a model checker guarantees about the rest of a run.
//
// Deprecated: only conclave itself needs it.
type Reductions = node.Reductions

// Reduce replaces the reductions.
//
// Deprecated: only conclave itself needs it.
func (e *Explorer) Reduce(r Reductions) { hooks{}.Reduce(e, r) }

// NeedsProbes reports whether a skipped deadlock probe might find a cycle.
//
// Deprecated: only conclave itself needs it.
func (e *Explorer) NeedsProbes() bool { return hooks{}.NeedsProbes(e) }

// HasFailed reports whether an open transaction has been aborted or has lost its coordinator.
//
// Deprecated: only conclave itself needs it.
func (e *Explorer) HasFailed(id uint64) bool { return hooks{}.HasFailed(e, id) }

// Omitted counts the parts of the history that the last fingerprint left out.
//
// Deprecated: only conclave itself needs it.
func (f *Fingerprinter) Omitted() int { return hooks{}.Omitted(f) }

// Establish ends the effect of Options.Provisional.
//
// Deprecated: only conclave itself needs it.
func (c *Cluster) Establish() error { return hooks{}.Establish(c) }

// Recreate closes c, which must hold no data, and returns a new cluster in the same data folder.
//
// Deprecated: only conclave itself needs it.
func (c *Cluster) Recreate(o Options) (*Cluster, error) { return hooks{}.Recreate(c, o) }

// SyncInBackground keeps Settle from blocking on a sync. Call Settle when the channel receives.
//
// Deprecated: only conclave itself needs it.
func (c *Cluster) SyncInBackground() <-chan struct{} { return hooks{}.SyncInBackground(c) }

// LimitHistoryBytes bounds the history to about n bytes, by dropping its oldest transactions.
//
// Deprecated: only conclave itself needs it.
func (c *Cluster) LimitHistoryBytes(n int) { hooks{}.LimitHistoryBytes(c, n) }

// OversizeTxns counts the transactions whose operations LimitHistoryBytes has dropped.
//
// Deprecated: only conclave itself needs it.
func (c *Cluster) OversizeTxns() int { return hooks{}.OversizeTxns(c) }

// PrepareCheck copies the history, and returns a function that checks the copy.
//
// Deprecated: only conclave itself needs it.
func (c *Cluster) PrepareCheck(level Level, filterLock interface {
	Lock()
	Unlock()
}) (run func() []Anomaly) {
	search := hooks{}.PrepareCheck(c, level, filterLock, nil)
	return func() []Anomaly { return search().Anomalies }
}

// InterruptWait fails an operation that waits for another transaction with ErrLocked.
//
// Deprecated: only conclave itself needs it.
func (tk *Ticket) InterruptWait() bool { return hooks{}.InterruptWait(tk) }

// RenewSnapshot moves the snapshot to the present, unless the transaction has read or written.
//
// Deprecated: only conclave itself needs it.
func (t *Txn) RenewSnapshot() bool {
	before := t.Snapshot()
	return hooks{}.RenewSnapshot(t) && t.Snapshot() != before
}

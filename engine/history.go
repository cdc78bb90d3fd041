package engine

import (
	"crypto/sha256"
	"strings"
	"sync"

	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/clienterr"
	"conclave/engine/internal/inspect"
	"conclave/engine/view"
)

// History is a run as its clients saw it, with the order in which each node installed (durably
// stored) the versions of its keys. It is plain data, so it can also be built by a program or read
// from a file. A timestamp may be 0 for unknown. Its fields are:
//
//	Txns      []HistoryTxn   // by ID
//	Installs  []Install      // of all nodes; those of each node are in order
//	Decisions []Decision     // the logged commit and abort decisions
//	State     []HistoryRange // the final state; nil skips the atomicity and durability checks
//	Partial   bool           // transactions ran before the first of Txns
type History = check.History

// Anomaly is a violation of an isolation level, of atomicity, of durability, or of one of Raft's
// properties, such as "Election Safety". Its fields are:
//
//	Name       string   // Adya's, such as "G2-item" (write skew), or one such as "atomicity"
//	Txns       []uint64 // in the order of the cycle
//	Cycle      []string // the shortest cycle that shows it, as edges such as "T1 -rw x-> T2"
//	Words      []string // one sentence for each edge
//	Edges      []Edge   // Cycle as data: From, To, Label, Kind, Key and Scan; empty without a cycle
//	CommonName string   // "stale read" or "causal reverse" for such a cycle of a strict level
//	Raft       *view.RaftViolation // the nodes, terms and index, if the property is Raft's
type Anomaly = check.Anomaly

// Level is the isolation level at which a history is checked: [CheckOwn] or another Check constant.
type Level = check.Level

// HistoryTxn is a transaction as its client saw it. Its fields are:
//
//	ID           uint64
//	Level        Level          // at which it ran
//	Start        uint64         // its snapshot; 0 under two-phase locking
//	Ops          []HistoryOp    // in order of completion
//	Answer       HistoryOutcome // as reported to the client
//	Commit       uint64         // the commit timestamp
//	Began, Ended uint64         // logical times, for the strict levels; 0 for unknown
//	AsOf         bool           // the client chose a past snapshot
type HistoryTxn = check.Txn

// HistoryOp is an operation of a transaction. Its fields are:
//
//	Kind       // HistoryRead, HistoryWrite, HistoryDelete or HistoryScan
//	Key, Value string
//	None       bool           // a read found no value
//	From       HistoryVersion // the version that a read returned
//	At         uint64         // the snapshot of a read, or of the read on which a write depends
//	Range      *HistoryRange  // of a scan
//	Found      []HistoryItem  // by a scan
//	Filter     RowFilter      // which versions would change a read's result; nil means all
type HistoryOp = check.Op

// HistoryRange is a span of keys. In History.State it also has their final state. Its fields are:
//
//	Lo, Hi   string // the span is [Lo, Hi); an empty Hi is unbounded
//	Node     string
//	Down     bool
//	InDoubt  []uint64      // transactions that are prepared here and undecided
//	Cut      uint64        // the GC threshold: versions overwritten up to it may be gone
//	Versions []HistoryItem // by key, oldest first
type HistoryRange = check.Range

// HistoryItem is a version of a key. Its fields are Key, Value, None for a tombstone, and Version,
// an embedded [HistoryVersion].
type HistoryItem = check.Item

// HistoryVersion identifies a version by its fields Txn, the writer, and TS, the commit timestamp.
type HistoryVersion = check.Version

// HistoryOutcome is the outcome reported to a client: [HistoryOpen] or another of those constants.
type HistoryOutcome = check.Outcome

// Install records that a node made a version durable. Its fields are Node, and Item, an embedded
// [HistoryItem].
type Install = check.Install

// Decision is a commit or abort decision in a node's log. Its fields are Node, Txn, Commit, and
// Guess, which marks the heuristic decision of [Cluster.Resolve].
type Decision = check.Decision

// Invariant states that the values of some keys add up to a sum. Its fields are:
//
//	Name  string
//	Range HistoryRange // the keys, unless Keys is set
//	Keys  []string
//	Sum   int64
//	Skips func(CommittedValue) bool // selects values to leave out of the sum; may be nil
type Invariant = check.Invariant

// CommittedValue is the value that a transaction has committed for a key. Its fields are Txn, TS,
// Key, Value, and IsRecovered, which marks a value of an earlier run on the data folder.
type CommittedValue = check.CommittedValue

// The levels of Verify and Check. CheckOwn checks each transaction at its own isolation level.
const (
	CheckOwn           = check.OwnLevel
	CheckReadCommitted = check.ReadCommitted
	CheckSnapshot      = check.Snapshot
	CheckSerializable  = check.Serializable
	// CheckRepeatableRead is the level of two-phase locking without Serializable. It allows
	// phantoms.
	CheckRepeatableRead = check.RepeatableRead

	// The strict levels also require that a transaction follows all that ended before it began.
	CheckStrictSnapshot     = check.StrictSnapshot
	CheckStrictSerializable = check.StrictSerializable
)

// The outcomes of a HistoryTxn.
const (
	HistoryOpen      = check.Open
	HistoryCommitted = check.Committed
	HistoryAborted   = check.Aborted
	HistoryUnknown   = check.Unknown
)

// The kinds of HistoryOp.
const (
	HistoryRead   = check.Read
	HistoryWrite  = check.Write
	HistoryDelete = check.Delete
	HistoryScan   = check.Scan
)

// CheckHistory returns the anomalies of a history, at most one of each name.
func CheckHistory(h *History, level Level) []Anomaly { return check.Anomalies(h, level) }

// UsedReads returns h without the keys that SQL statements have read but not used, because a LIMIT
// ended them. Those keys are in no dependency. h is not modified.
func UsedReads(h *History) *History { return check.UsedReads(h) }

// SetHistory turns the recording of the history on or off (SET history). Turning it off discards
// the history and the invariants, which depend on it. Turning it on again starts a partial history.
func (c *Cluster) SetHistory(on bool) {
	defer lock(c).Unlock()
	clients := clientsOf(c)
	if on {
		clients.History.Enable(clients.LastTxnID())
	} else {
		clients.History.Disable()
	}
}

// LimitHistory bounds the history to the last txns transactions, plus up to about a hundred; 0 is
// unlimited. Once older ones have been dropped, the History is Partial, no new invariant can be
// set, and Verify may miss a violation of an invariant that has since been repaired. The outcomes
// of Options.KeepOutcomes are dropped with their transactions.
func (c *Cluster) LimitHistory(txns int) {
	defer lock(c).Unlock()
	clientsOf(c).History.SetLimit(txns)
}

// LimitHistoryBytes bounds the history to about n bytes as well, by dropping its oldest
// transactions. The operations of a transaction that alone needs a sixteenth of n are not kept, so
// Check sees only the versions that it installed. n must be positive, and at most 1 GiB.
func (t Tooling) LimitHistoryBytes(n int) {
	defer lock(t.cluster).Unlock()
	clientsOf(t.cluster).History.SetMaxBytes(n)
}

// HasHistory reports whether the history is being recorded.
func (c *Cluster) HasHistory() bool {
	defer lock(c).Unlock()
	return clientsOf(c).History.IsEnabled()
}

// Verify checks the recorded history at an isolation level. It returns ErrAnomaly, with a
// description of each anomaly, if there are any. Otherwise it returns ErrInvariant if an invariant
// of [Cluster.SetInvariant] does not hold, or a commit has violated it since it was set.
// Otherwise it returns ErrNotChecked if a crash point of [Cluster.KillAt] has not fired, or if the
// check has missed a part of the run, such as the transactions from before [Cluster.SetHistory], or
// those that [Cluster.LimitHistory] has dropped.
//
// It returns ErrLimit if no history is recorded, so that a test cannot pass for lack of one: set
// Options.History. A cycle of dependencies counts only if its transactions have committed.
//
// Pass a Check constant, such as [CheckSerializable]. Do not convert an Isolation: the two types
// number their levels differently, so Level(Serializable) compiles, but equals [CheckSnapshot].
func (c *Cluster) Verify(level Level) error {
	if level > CheckStrictSerializable {
		return clienterr.Limitf("level %d does not exist. Use a Check constant.", level)
	}
	if !c.HasHistory() {
		return clienterr.Limitf("there is no history to verify. Set Options.History.")
	}
	search := c.Tooling().Search(level)
	var descriptions []string
	for _, a := range search.Anomalies {
		descriptions = append(descriptions, a.Name+": "+strings.Join(a.Words, "; ")+".")
	}
	if descriptions != nil {
		return view.Errorf(ErrAnomaly, "%s", strings.Join(descriptions, " "))
	}
	if err := c.Tooling().VerifyInvariants(); err != nil {
		return err
	}
	if gap := describeGap(c, search); gap != "" {
		return view.Errorf(ErrNotChecked, "no verdict: %s.", gap)
	}
	if armed := c.ArmedCrashPoints(); len(armed) > 0 {
		return view.Errorf(ErrNotChecked,
			"the crash of %s at %s never happened. If that is intended, call KillClear first.",
			armed[0].Node, armed[0].Point)
	}
	return nil
}

// Check returns the anomalies of the history so far, at most one of each name. If it finds none,
// but has missed a part of the run or has no history, it returns one Anomaly with the name
// "NOT_CHECKED". It ignores invariants, so a test should call [Cluster.Verify].
func (c *Cluster) Check(level Level) []Anomaly {
	search := c.Tooling().Search(level)
	if len(search.Anomalies) > 0 {
		return search.Anomalies
	}
	if gap := describeGap(c, search); gap != "" {
		return []Anomaly{{Name: "NOT_CHECKED", Words: []string{gap}}}
	}
	return nil
}

// AnomalySearch is the result of a check of a history, for [Tooling].
type AnomalySearch struct {
	Anomalies []Anomaly
	// HasUntestedVersions means that the check has spent its budget for testing the filters of
	// reads, and so may have missed a dependency.
	HasUntestedVersions bool
	// UnevaluatedStatements has the SQL statements that would be in a further anomaly, if they had
	// a dependency that their Evaluator could not decide.
	UnevaluatedStatements []string
}

// Search returns the anomalies that [Cluster.Check] finds, and the limits of its search.
func (t Tooling) Search(level Level) (search AnomalySearch) {
	if checker := newChecker(t.cluster); checker != nil {
		search = searchOf(checker, checker.Anomalies(level))
	}
	search.Anomalies = append(search.Anomalies, t.RaftAnomalies()...)
	return search
}

// RaftAnomalies returns the violations of Raft's properties. They need no history.
func (t Tooling) RaftAnomalies() []Anomaly {
	defer lock(t.cluster).Unlock()
	return inspect.RaftAnomalies(worldOf(t.cluster))
}

func searchOf(checker *check.Checker, found []Anomaly) AnomalySearch {
	return AnomalySearch{
		Anomalies: found, HasUntestedVersions: checker.HasUntestedVersions(),
		UnevaluatedStatements: checker.UnevaluatedStatements(),
	}
}

// ReadKey returns the key that the reader of an edge has read or scanned. That is e.Key, or an
// index entry that points to it.
func ReadKey(e check.Edge) string { return check.ReadKey(e) }

// PrepareCheck divides Search in two. It copies the history, which is quick, and returns a function
// that checks the copy. That may be called once, from any goroutine, while the cluster runs on. It
// holds filterLock whenever it uses a RowFilter. It polls cancelled, unless that is nil, and
// finds nothing once it is true.
func (t Tooling) PrepareCheck(
	level Level, filterLock sync.Locker, cancelled func() bool,
) func() AnomalySearch {
	defer lock(t.cluster).Unlock()
	snapshot := clientsOf(t.cluster).History.Snapshot()
	ofRaft := inspect.RaftAnomalies(worldOf(t.cluster))
	return func() (search AnomalySearch) {
		if snapshot != nil {
			checker := snapshot.NewChecker(filterLock, cancelled)
			search = searchOf(checker, checker.Anomalies(level))
		}
		search.Anomalies = append(search.Anomalies, ofRaft...)
		return search
	}
}

// HoldHistory makes the history exceed its limits until CutHistory is called, so that no
// transaction is dropped unchecked. It needs LimitHistoryBytes, and the history must stay on.
func (t Tooling) HoldHistory() {
	defer lock(t.cluster).Unlock()
	clientsOf(t.cluster).History.Hold()
}

// HistoryGrowth returns how much a held history has grown since the latest cut, in percent of its
// limit in transactions or in bytes, whichever is larger.
func (t Tooling) HistoryGrowth() (percent int64) {
	defer lock(t.cluster).Unlock()
	return clientsOf(t.cluster).History.Growth()
}

// CutHistory checks a held history, and drops the transactions that exceed its limits. spanning has
// the IDs of the unfinished transactions that could still close a cycle through a dropped one.
func (t Tooling) CutHistory(level Level) (search AnomalySearch, spanning []uint64) {
	mu := lock(t.cluster)
	checker, firstKept := clientsOf(t.cluster).History.Cut()
	mu.Unlock()
	found, spanning := checker.AnomaliesAtCut(level, firstKept)
	return searchOf(checker, found), spanning
}

// MayHaveOtherAnomalies reports whether the check that returned the anomalies has stopped at its
// budget for the dependencies of scans.
func MayHaveOtherAnomalies(anomalies []Anomaly) bool { return check.MayHaveOthers(anomalies) }

// CancelHistoryWhen makes Cluster.Check and Cluster.History poll cancelled, and return nil once
// that is true. The caller must then not take nil for the absence of anomalies. A nil function ends
// the polling.
func (t Tooling) CancelHistoryWhen(cancelled func() bool) {
	defer lock(t.cluster).Unlock()
	clientsOf(t.cluster).History.Cancelled = cancelled
}

func newChecker(c *Cluster) *check.Checker {
	defer lock(c).Unlock()
	return clientsOf(c).History.NewChecker()
}

// HistorySpan returns the number of transactions in the history, the ID of the first, and whether
// earlier ones are missing.
func (c *Cluster) HistorySpan() (txns int, first uint64, partial bool) {
	defer lock(c).Unlock()
	return clientsOf(c).History.Span()
}

// CheckCache speeds up checking many clusters with similar runs. It remembers the histories that
// had no anomaly, and does not check them again.
type CheckCache struct {
	correct map[[sha256.Size]byte]bool // hashes of the level and history of each passed check
	buf     []byte
}

// Check returns the anomalies of Tooling.Search.
func (cache *CheckCache) Check(c *Cluster, level Level) []Anomaly {
	if level.IsStrict() || c.Tooling().RaftAnomalies() != nil { // the cache ignores both
		return c.Tooling().Search(level).Anomalies
	}
	cache.buf = append(cache.buf[:0], byte(level))
	lock(c)
	cache.buf = clientsOf(c).History.AppendState(cache.buf)
	stateOf(c).mu.Unlock()
	sum := sha256.Sum256(cache.buf)
	if cache.correct[sum] {
		return nil
	}
	anomalies := c.Tooling().Search(level).Anomalies
	if len(anomalies) == 0 {
		if len(cache.correct) >= maxCachedHistories || cache.correct == nil {
			cache.correct = map[[sha256.Size]byte]bool{}
		}
		cache.correct[sum] = true
	}
	return anomalies
}

// maxCachedHistories bounds the size of a CheckCache.
const maxCachedHistories = 1 << 17

// History returns the history so far, or nil if none is recorded. The caller must not modify it,
// because it shares memory with the cluster.
func (c *Cluster) History() *History {
	defer lock(c).Unlock()
	return clientsOf(c).History.Export()
}

// SetInvariant sets inv, or replaces the invariant of the same name. From now on, a commit that
// writes one of its keys and leaves it violated returns ErrInvariant instead of nil. A commit that
// returns another error, such as ErrOutcomeUnknown, is checked only by [Cluster.Verify].
//
// ErrInvariant means that inv is set but does not hold now. ErrNotInteger means that a value is not
// an integer and inv is not set. The history must have been recorded since the cluster started.
func (c *Cluster) SetInvariant(inv Invariant) error {
	defer lock(c).Unlock()
	return clientsOf(c).History.SetInvariant(inv)
}

// Status returns the outcome of a transaction, as the logs, transaction tables and versions of the
// live nodes show it. So a committed transaction can be in doubt while its coordinator is down, and
// unknown once a checkpoint has dropped its records and its writes have been overwritten. Under
// Percolator, an abandoned transaction stays in doubt until a read resolves its locks.
//
// The outcome is partial if the protocol has let only some participants commit. Otherwise, with
// Options.KeepOutcomes, a commit or abort that was reported to the client takes precedence.
// Nothing is kept after ErrOutcomeUnknown, so call Status soon after the recovery.
func (c *Cluster) Status(number uint64) (StatusView, error) {
	defer lock(c).Unlock()
	return clientsOf(c).Status(number)
}

// Outcome is like the Outcome of Status, but cheap enough to be polled. On a cluster with much data
// it may report an unknown outcome while a node is down, although Status would find it in a log.
// The outcome of a transaction that does not exist is unknown.
func (c *Cluster) Outcome(number uint64) string {
	defer lock(c).Unlock()
	return clientsOf(c).Outcome(base.TxnID(number))
}

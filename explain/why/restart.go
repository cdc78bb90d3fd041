package why

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/safety"
	"conclave/engine/tooling"
	"conclave/engine/view"
	"conclave/explain/txnname"
	"conclave/explain/txntrace"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// This file words the restart of a node: as an account (WHY n1), and as the reply to RECOVER.

const (
	ruleRedo = "A node restarts from its checkpoint, and redoes the commits in its log. It undoes nothing, because " +
		"uncommitted writes never reach the data (redo logging)."
	ruleRaftRestart = "A replica restarts with the term, the vote and the entries on its disk. It undoes nothing, because " +
		"it applies only committed entries (Raft's persistent state)."
	// While SET without leaves out a rule, writes that are not committed can reach the data.
	ruleRedoOnly        = "A node restarts from its checkpoint, and redoes the commits in its log (redo logging)."
	ruleRaftRestartOnly = "A replica restarts with the term, the vote and the entries on its disk (Raft's persistent state)."
	ruleCorruption      = "A crash can tear only the end of a log, and recovery drops that. Any other damage may have " +
		"destroyed a commit, so the node refuses to start, and leaves its disk as it is."
)

// maxNamed is the length up to which a list of transactions or keys is spelled out.
const maxNamed = 3

// Restart words what a node has found in its log, or will find there.
type Restart struct {
	tooling.Restart
	cluster *engine.Cluster
	names   txnname.Namer
}

// RestartOf returns the restart after a node's latest crash, or nil if there is none. names may be nil.
func RestartOf(c *engine.Cluster, node string, names txnname.Namer) *Restart {
	found, exists := c.Tooling().Restart(node)
	if !exists {
		return nil
	}
	return &Restart{found, c, names}
}

// Txns returns the transactions that the crash has left unfinished on the node, by ID.
func (r *Restart) Txns() []uint64 {
	txns := slices.Concat(r.inDoubt(), r.Undecided, r.Aborting, r.Decided, r.Unfinished)
	return slices.Compact(slices.Sorted(slices.Values(txns)))
}

func (r *Restart) inDoubt() (txns []uint64) {
	for _, t := range r.InDoubt {
		txns = append(txns, t.Txn)
	}
	return txns
}

// Account returns the account of the restart. Only its Summary, the Text of its Steps, and its Rule are set.
func (r *Restart) Account() *Account {
	if r.IsCorrupt {
		return r.accountOfCorruption()
	}
	lostVote := r.describeLostVote()
	a := &Account{Rule: r.rule(lostVote != "")}
	a.Summary = fmt.Sprintf("%s crashed, and has restarted from its disk.", r.Node)
	if r.IsForecast {
		a.Summary = fmt.Sprintf("%s is down. RECOVER %[1]s restarts it from its disk.", r.Node)
	}
	steps := []string{
		r.describeLoss(), lostVote, r.describeCheckpoint(), r.describeRedo(), r.describeImpliedAborts(), r.describeReplicas(),
		r.describeInDoubt(), r.describeUndecided(), r.describeDecisions(view.RecordCommit, r.Decided),
		r.describeDecisions(view.RecordAbort, r.Aborting),
	}
	for _, text := range append(steps, r.describeUnlogged()...) {
		if text != "" {
			a.Steps = append(a.Steps, Step{Text: text})
		}
	}
	return a
}

func (r *Restart) accountOfCorruption() *Account {
	a := &Account{Summary: r.Node + " is down, and cannot start, because its disk is corrupt.", Rule: ruleCorruption}
	if r.CorruptLSN != 0 {
		a.Summary = fmt.Sprintf("%s is down, and cannot start, because its log is corrupt at LSN %d.", r.Node, r.CorruptLSN)
	}
	return a
}

func (r *Restart) rule(hasLostVote bool) string {
	isReplicated := r.NumReplicas > 0 && r.NumRedone == 0
	missing := r.cluster.Tooling().Without()
	isRuleMissing := missing != safety.Nothing
	switch {
	case hasLostVote && missing == safety.ForcedVote:
		return ruleOfOmission(missing)
	case isReplicated && isRuleMissing:
		return ruleRaftRestartOnly
	case isReplicated:
		return ruleRaftRestart
	case isRuleMissing:
		return ruleRedoOnly
	}
	return ruleRedo
}

// verb returns the past tense of a verb or, for a node that is down, its future.
func (r *Restart) verb(past, infinitive string) string {
	if r.IsForecast {
		return "will " + infinitive
	}
	return past
}

func (r *Restart) describeLoss() string {
	text := fmt.Sprintf("The crash lost %s's memory, with any locks and buffered writes", r.Node)
	switch {
	case r.NumLost > 0:
		text += ", and " + phrase.Count(r.NumLost, "unsynced log record")
	case r.TornLSN == 0:
		text += ", but no log record"
	}
	switch {
	case r.WasTornSynced:
		text += fmt.Sprintf(". The synced record at LSN %d is corrupt, but recovery %s it for a torn write, and %s it",
			r.TornLSN, r.verb("took", "take"), r.verb("dropped", "drop"))
	case r.TornLSN != 0:
		text += fmt.Sprintf(". The record at LSN %d is torn, so recovery %s it", r.TornLSN, r.verb("dropped", "drop"))
	}
	return text + "."
}

// describeLostVote tells of the latest Raft vote among the records that have not survived, or returns "".
func (r *Restart) describeLostVote() string {
	if r.NumLost == 0 && r.TornLSN == 0 {
		return ""
	}
	lastSurvivor := r.CheckpointLSN + uint64(r.NumReplayed)
	isBeforeCrash := false
	for _, v := range slices.Backward(r.cluster.Trace(0)) {
		switch {
		case v.Node != r.Node:
		case v.EventKind() == engine.TraceCrash:
			isBeforeCrash = true
		case v.EventKind() != engine.TraceAppend || !isBeforeCrash:
		case v.LSN <= lastSurvivor:
			return ""
		case v.RecordType() == view.RecordTerm && v.Payload.Node != "":
			return fmt.Sprintf("With that, %s lost its vote for %s in term %d of %s.", r.Node, v.Payload.Node, v.Term(), v.Range)
		// An earlier record has survived, or an earlier crash has lost it.
		case v.LSN == lastSurvivor+1:
			return ""
		}
	}
	return ""
}

func (r *Restart) describeCheckpoint() string {
	switch {
	case r.HasInitialValues:
		return fmt.Sprintf("%s %s its initial values, and %s its log from the start.", r.Node, r.verb("loaded", "load"),
			r.verb("read", "read"))
	// A checkpoint of an empty log is the same as none.
	case r.CheckpointLSN == 0:
		return fmt.Sprintf("%s %s its log from the start, because none of it is in a checkpoint.", r.Node, r.verb("read", "read"))
	}
	return fmt.Sprintf("%s %s its checkpoint, which covers the log up to LSN %d.",
		r.Node, r.verb("loaded", "load"), r.CheckpointLSN)
}

func (r *Restart) describeRedo() string {
	text := fmt.Sprintf("%s %s %s", r.Node, r.verb("replayed", "replay"), phrase.Count(r.NumReplayed, "log record"))
	if r.NumRedone > 0 {
		text += fmt.Sprintf(", and %s the writes of %s", r.verb("redid", "redo"), r.list(r.Redone, r.NumRedone))
	}
	return text + "."
}

// describeImpliedAborts tells of the PREPARED records that have no outcome, and yet leave no doubt, or returns "".
func (r *Restart) describeImpliedAborts() string {
	n := len(r.ImpliedAborts)
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("%s had prepared there without logging an outcome, but a later record conflicts with %s locks, "+
		"which implies an abort.", r.list(r.ImpliedAborts, n), phrase.Form(n, "its", "their"))
}

// describeReplicas tells of the node's Raft replicas, and of the transactions on their disk. It returns "" if there
// is no replica.
func (r *Restart) describeReplicas() string {
	n := r.NumReplicas
	if n == 0 {
		return ""
	}
	text := fmt.Sprintf("Its %s %s as %s.", phrase.Form(n, "Raft replica", phrase.Count(n, "Raft replica")),
		r.verb("restarted", "restart"), phrase.Form(n, "a follower", "followers"))
	has := "had"
	if r.IsForecast {
		has = "has"
	}
	owner := phrase.Form(n, "The replica's", "A replica's")
	if numTxns := len(r.InRaftLog); numTxns > 0 {
		text += fmt.Sprintf(" %s log %s an entry of %s", owner, has, phrase.Form(numTxns, "", "each of ")+r.list(r.InRaftLog, numTxns))
		if numTxns > maxNamed {
			examples := r.examplesInRaftLog()
			text += ", including " + r.list(examples, len(examples))
		}
		text += "."
	}
	if numTxns := len(r.InRaftSnapshot); numTxns > 0 {
		text += fmt.Sprintf(" %s snapshot %s the state of %s.", owner, has, r.list(r.InRaftSnapshot, numTxns))
	}
	return text
}

// examplesInRaftLog returns the last few of InRaftLog that the crash has left unfinished, or else its last transaction.
func (r *Restart) examplesInRaftLog() (txns []uint64) {
	for _, txn := range r.Unfinished {
		if _, hasEntry := slices.BinarySearch(r.InRaftLog, txn); hasEntry {
			txns = append(txns, txn)
		}
	}
	if txns == nil {
		return r.InRaftLog[len(r.InRaftLog)-1:]
	}
	return txns[max(len(txns)-maxNamed, 0):]
}

// describeUndecided tells of the commits that the node has logged as coordinator, but has not decided, or returns "".
func (r *Restart) describeUndecided() string {
	n := len(r.Undecided)
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("As coordinator, it %s PREPARING without a decision for %s, and %s ABORT.", r.verb("found", "find"),
		r.list(r.Undecided, n), r.verb("logged", "log"))
}

// describeDecisions tells of the transactions that the node has yet to finish as coordinator, or returns "". record is
// the type of their decision.
func (r *Restart) describeDecisions(record string, txns []uint64) string {
	n := len(txns)
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("As coordinator, it %s %s without END for %s, and %s %s.", r.verb("found", "find"), record,
		r.list(txns, n), r.verb("resent", "resend"), phrase.Form(n, "that decision", "those decisions"))
}

// describeInDoubt tells of the transactions that restart in doubt, and of their fate since, or returns "".
func (r *Restart) describeInDoubt() string {
	if len(r.InDoubt) == 0 {
		return ""
	}
	var checkpointed []uint64
	var keys []string
	numLocks := 0
	for _, t := range r.InDoubt {
		for _, key := range t.LockedKeys {
			keys = append(keys, phrase.Clip(kvtext.Quote(key)))
		}
		numLocks += t.NumLocks
		if t.IsFromCheckpoint {
			checkpointed = append(checkpointed, t.Txn)
		}
	}
	n := len(r.InDoubt)
	text := fmt.Sprintf("%s %s in doubt", r.list(r.inDoubt(), n), r.verb("restarted", "restart"))
	switch {
	case numLocks > maxNamed:
		text += ", with " + phrase.Count(numLocks, "lock")
	case numLocks > 0:
		text += fmt.Sprintf(", with %s on %s", phrase.Form(numLocks, "a lock", "locks"), phrase.And(keys))
	}
	if n := len(checkpointed); n > 0 {
		text += fmt.Sprintf(". %s %s from the checkpoint, which has replaced %s %s %s", r.list(checkpointed, n),
			r.verb("came", "come"), phrase.Form(n, "its", "their"), view.RecordPrepared, phrase.Form(n, "record"))
	}
	if r.IsForecast {
		return text + "."
	}
	var fates []string
	for _, group := range r.groupByOutcome() {
		fate := group.outcome
		if fate == "" {
			fate = phrase.Form(len(group.txns), "is", "are") + " still in doubt"
		}
		fates = append(fates, r.list(group.txns, len(group.txns))+" "+fate)
	}
	return text + ". " + strings.Join(fates, "; ") + "."
}

// describeUnlogged tells of the transactions of which the node finds no record. Those need not have aborted: a
// client may not have noticed its lost locks, and other nodes may have decided without this one. STATUS reads
// all logs, so it can know of an abort before any node does.
func (r *Restart) describeUnlogged() (sentences []string) {
	var aborted, loggedSince, forgotten []uint64
	isOnNode := func(record view.NodeRecord) bool { return record.Node == r.Node }
	for _, txn := range r.Unlogged {
		if _, wasOpen := slices.BinarySearch(r.Open, txn); wasOpen {
			aborted = append(aborted, txn)
			continue
		}
		status, _ := r.cluster.Status(txn)
		switch {
		case !r.IsForecast && slices.ContainsFunc(status.Records, isOnNode):
			loggedSince = append(loggedSince, txn)
		case status.Outcome == view.OutcomeAborted && r.isKnownToNodes(txn):
			aborted = append(aborted, txn)
		default:
			forgotten = append(forgotten, txn)
		}
	}
	if n := len(aborted); n > 0 {
		sentences = append(sentences, fmt.Sprintf("%s had no record there, and aborted.", r.list(aborted, n)))
	}
	if n := len(loggedSince); n > 0 {
		sentences = append(sentences, fmt.Sprintf("%s reached the log of %s only after the restart.", r.list(loggedSince, n), r.Node))
	}
	if n := len(forgotten); n > 0 {
		sentences = append(sentences, fmt.Sprintf("%s had no record there, so %s has forgotten %s.",
			r.list(forgotten, n), r.Node, phrase.Form(n, "it", "them")))
	}
	return sentences
}

// isKnownToNodes reports whether the account of a transaction gives its outcome too.
func (r *Restart) isKnownToNodes(txn uint64) bool {
	t := txntrace.Of(r.cluster, txn)
	return !t.HasBegun || t.Ending.State == txntrace.Aborted
}

// list names count transactions, of which txns has the first, or counts them if they are many.
func (r *Restart) list(txns []uint64, count int) string {
	if count > maxNamed {
		return phrase.Count(count, "transaction")
	}
	var names []string
	for _, txn := range txns {
		names = append(names, r.names.Short(txn))
	}
	return phrase.And(names)
}

// A heuristic decision is not the outcome of the transaction, which may be the opposite.
const (
	heuristicCommit = "committed there by a heuristic decision"
	heuristicAbort  = "aborted there by a heuristic decision"
)

// outcomeGroup has the transactions that have restarted in doubt, and now have the same outcome on the node.
type outcomeGroup struct {
	// outcome is a predicate such as "committed", or "" if they are still in doubt.
	outcome string
	txns    []uint64
}

func (r *Restart) groupByOutcome() []outcomeGroup {
	groups := []outcomeGroup{
		{outcome: view.OutcomeCommitted}, {outcome: view.OutcomeAborted}, {outcome: heuristicCommit}, {outcome: heuristicAbort}, {},
	}
	for _, txn := range r.inDoubt() {
		outcome := r.outcomeOf(txn)
		i := slices.IndexFunc(groups, func(g outcomeGroup) bool { return g.outcome == outcome })
		groups[i].txns = append(groups[i].txns, txn)
	}
	return slices.DeleteFunc(groups, func(g outcomeGroup) bool { return g.txns == nil })
}

func (r *Restart) outcomeOf(txn uint64) string {
	progress := tooling.NoProgress
	for _, inRange := range r.cluster.Tooling().Progress(txn)[r.Node] {
		progress = max(progress, inRange)
	}
	switch progress {
	case tooling.Prepared:
		return ""
	case tooling.HeuristicCommit:
		return heuristicCommit
	case tooling.HeuristicAbort:
		return heuristicAbort
	case tooling.Committed:
		return view.OutcomeCommitted
	case tooling.NoProgress: // the node has since forgotten the outcome
		if status, err := r.cluster.Status(txn); err == nil && status.Outcome == view.OutcomeCommitted {
			return view.OutcomeCommitted
		}
	}
	return view.OutcomeAborted
}

// DescribeReplay says what a node has read, as in "loaded a checkpoint, replayed 2 log records".
func DescribeReplay(r tooling.Restart) string {
	replayed := "replayed " + phrase.Count(r.NumReplayed, "log record")
	if r.CheckpointLSN > 0 {
		return "loaded a checkpoint, " + replayed
	}
	return replayed
}

// Details returns clauses on the end of the log that the node has dropped, on the transactions that have
// restarted in doubt, and on the decisions that it has found as their coordinator. isBrief selects shorter ones.
func (r *Restart) Details(isBrief bool) (clauses []string) {
	unsynced := phrase.Count(r.NumLost, "unsynced record")
	switch {
	case r.TornLSN != 0 && isBrief:
		clauses = append(clauses, "torn tail")
	case r.TornLSN != 0 && r.NumLost > 0:
		clauses = append(clauses, fmt.Sprintf("dropped a torn record (LSN %d), and lost %s", r.TornLSN, unsynced))
	case r.TornLSN != 0:
		clauses = append(clauses, fmt.Sprintf("dropped a torn record (LSN %d)", r.TornLSN))
	case r.NumLost > 0 && isBrief:
		clauses = append(clauses, "unsynced tail lost")
	case r.NumLost > 0:
		clauses = append(clauses, "lost "+unsynced)
	}
	for _, group := range r.groupByOutcome() {
		txns := r.list(group.txns, len(group.txns))
		switch {
		case group.outcome == "" && isBrief:
			clauses = append(clauses, txns+" in doubt")
		case group.outcome == "":
			clauses = append(clauses, txns+" restarted in doubt")
		case isBrief:
			clauses = append(clauses, txns+" in doubt, now "+group.outcome)
		default:
			clauses = append(clauses, txns+" restarted in doubt, and "+group.outcome)
		}
	}
	if n := len(r.Decided); n > 0 && !isBrief {
		clauses = append(clauses, "resent COMMIT for "+r.list(r.Decided, n))
	}
	return clauses
}

package why

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/engine/view"
	"conclave/explain/txnname"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// This file words the restart of a node: as an account (WHY n1), and as the reply to RECOVER.

const (
	ruleRedo = "A node restarts from its checkpoint, and redoes the commits in its log. It undoes nothing, because " +
		"uncommitted writes never reach the data (redo logging)."
	ruleRaftRestart = "A replica restarts with the term, the vote and the entries on its disk, and applies only committed " +
		"entries (Raft's persistent state)."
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
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.inDoubt(), r.Decided, r.Unlogged))))
}

func (r *Restart) inDoubt() (txns []uint64) {
	for _, t := range r.InDoubt {
		txns = append(txns, t.Txn)
	}
	return txns
}

// Account returns the account of the restart. Only its Summary, the Text of its Steps, and its Rule are set.
func (r *Restart) Account() *Account {
	a := &Account{Rule: ruleRedo}
	a.Summary = fmt.Sprintf("%s crashed, and has restarted from its disk.", r.Node)
	if r.IsForecast {
		a.Summary = fmt.Sprintf("%s is down. RECOVER %[1]s restarts it from its disk.", r.Node)
	}
	if r.NumReplicas > 0 && r.NumRedone == 0 {
		a.Rule = ruleRaftRestart
	}
	for _, text := range slices.Concat([]string{r.describeLoss(), r.describeCheckpoint()}, r.Findings()) {
		a.Steps = append(a.Steps, Step{Text: text})
	}
	return a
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
	if r.TornLSN != 0 {
		text += fmt.Sprintf(". The record at LSN %d is torn, so recovery %s it", r.TornLSN, r.verb("dropped", "drop"))
	}
	return text + "."
}

func (r *Restart) describeCheckpoint() string {
	if r.CheckpointLSN == 0 {
		return fmt.Sprintf("%s has taken no checkpoint, so it %s its log from the start.", r.Node, r.verb("read", "read"))
	}
	return fmt.Sprintf("%s %s its checkpoint, which covers the log up to LSN %d.",
		r.Node, r.verb("loaded", "load"), r.CheckpointLSN)
}

// Findings returns sentences on the records that the node replays, and on the fate of each transaction.
func (r *Restart) Findings() []string {
	replay := fmt.Sprintf("%s %s %s", r.Node, r.verb("replayed", "replay"), phrase.Count(r.NumReplayed, "log record"))
	if r.NumRedone > 0 {
		replay += fmt.Sprintf(", and %s the writes of %s", r.verb("redid", "redo"), r.list(r.Redone, r.NumRedone))
	}
	sentences := []string{replay + "."}
	if n := r.NumReplicas; n > 0 {
		sentences = append(sentences, fmt.Sprintf("Its %s %s as %s.", phrase.Count(n, "Raft replica"),
			r.verb("restarted", "restart"), phrase.Form(n, "a follower", "followers")))
	}
	if len(r.InDoubt) > 0 {
		sentences = append(sentences, r.describeInDoubt())
	}
	if n := len(r.Decided); n > 0 {
		sentences = append(sentences, fmt.Sprintf("As coordinator, it %s COMMIT without END for %s, and %s %s.",
			r.verb("found", "find"), r.list(r.Decided, n), r.verb("resent", "resend"),
			phrase.Form(n, "that decision", "those decisions")))
	}
	return append(sentences, r.describeUnlogged()...)
}

func (r *Restart) describeInDoubt() string {
	var keys []string
	numLocks := 0
	for _, t := range r.InDoubt {
		for _, key := range t.LockedKeys {
			keys = append(keys, phrase.Clip(kvtext.Quote(key)))
		}
		numLocks += t.NumLocks
	}
	n := len(r.InDoubt)
	text := fmt.Sprintf("%s %s in doubt", r.list(r.inDoubt(), n), r.verb("restarted", "restart"))
	switch {
	case numLocks > maxNamed:
		text += ", with " + phrase.Count(numLocks, "lock")
	case numLocks > 0:
		text += fmt.Sprintf(", with %s on %s", phrase.Form(numLocks, "a lock", "locks"), phrase.And(keys))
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

// describeUnlogged tells of the transactions of which the node has no record. Those need not have aborted: a
// client may not have noticed its lost locks, and other nodes may have decided without this one.
func (r *Restart) describeUnlogged() (sentences []string) {
	var aborted, others []uint64
	for _, txn := range r.Unlogged {
		if status, err := r.cluster.Status(txn); err == nil && status.Outcome == view.OutcomeAborted {
			aborted = append(aborted, txn)
		} else {
			others = append(others, txn)
		}
	}
	if n := len(aborted); n > 0 {
		sentences = append(sentences, fmt.Sprintf("%s had no record there, and aborted.", r.list(aborted, n)))
	}
	if n := len(others); n > 0 {
		sentences = append(sentences, fmt.Sprintf("%s had no record there, so %s has forgotten %s.",
			r.list(others, n), r.Node, phrase.Form(n, "it", "them")))
	}
	return sentences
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

// outcomeGroup has the transactions that have restarted in doubt, and now have the same outcome on the node.
type outcomeGroup struct {
	// outcome is OutcomeCommitted, OutcomeAborted, or "" if they are still in doubt.
	outcome string
	txns    []uint64
}

func (r *Restart) groupByOutcome() []outcomeGroup {
	groups := []outcomeGroup{{outcome: view.OutcomeCommitted}, {outcome: view.OutcomeAborted}, {}}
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
	case tooling.Committed, tooling.HeuristicCommit:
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

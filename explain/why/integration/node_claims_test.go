package integration

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/result"
	"conclave/util/text/phrase"
)

// This file reads the account of a restart as a user does, and checks each sentence against WAL, LOCKS and STATUS. The
// trace supplies the records that a checkpoint has replaced, or a crash has lost. Nothing here uses tooling.Restart.

// evidence is what is known of a restart without its report.
type evidence struct {
	*run
	node string
	// disk has the intact records of WAL while the node was down.
	disk                   []engine.RecordView
	checkpointLSN, tornLSN uint64
	// appended has the last record that the node has appended at each LSN before its crash, which came after lastLSN.
	appended map[uint64]engine.RecordView
	lastLSN  uint64
	// isOpen has the transactions that have begun on the node, and have not asked to commit.
	isOpen       map[uint64]bool
	hasRestarted bool

	// told has the transactions of which the account has said that they restart in doubt.
	told   []uint64
	isUsed map[string]bool
}

func (e *evidence) readTrace(trace []engine.TraceView) {
	e.appended = map[uint64]engine.RecordView{}
	e.isOpen = map[uint64]bool{}
	for _, v := range trace {
		if v.EventKind() == engine.TraceSubmit && v.Node == e.node {
			switch v.Statement() {
			case "BEGIN":
				e.isOpen[v.Txn] = true
			case "COMMIT", "PREPARE":
				delete(e.isOpen, v.Txn)
			}
		}
		if v.EventKind() == engine.TraceAppend && v.Node == e.node {
			e.appended[v.LSN] = engine.RecordView{LSN: v.LSN, Range: v.Range, Type: v.RecordType(), Txn: v.Txn, Payload: v.Payload}
			e.lastLSN = v.LSN
		}
	}
}

// claim is a form of sentence. isTrue gets the groups of the pattern.
type claim struct {
	pattern *regexp.Regexp
	isTrue  func(e *evidence, groups []string) bool
}

// form compiles a sentence, in which NODE stands for a node, and TXNS for a group with a list or a count of transactions.
func form(pattern string) *regexp.Regexp {
	parts := strings.NewReplacer("NODE", `n\d`, "TXNS", `(T\d+(?:(?:, | and )T\d+)*|\d+ transactions)`)
	return regexp.MustCompile("^(?:" + parts.Replace(pattern) + ")$")
}

var claims = []claim{
	{form(`NODE is down, and cannot start, because its log is corrupt at LSN (\d+)`), (*evidence).isCorruptAt},
	{form(`NODE is down|RECOVER NODE restarts it from its disk`), func(e *evidence, _ []string) bool {
		return !e.hasRestarted && e.isUp(e.node)
	}},
	{form(`NODE crashed, and has restarted from its disk`), func(e *evidence, _ []string) bool { return e.hasRestarted }},
	{
		form(`The crash lost NODE's memory, with any locks and buffered writes(, but no log record)?(?:, and (\d+) unsynced log records?)?`),
		(*evidence).hasLost,
	},
	{form(`The record at LSN (\d+) is torn, so recovery (?:dropped|will drop) it`), func(e *evidence, g []string) bool {
		return number(g[0]) == e.tornLSN
	}},
	{form(`NODE (?:loaded|will load) its checkpoint, which covers the log up to LSN (\d+)`), func(e *evidence, g []string) bool {
		return number(g[0]) == e.checkpointLSN
	}},
	{form(`NODE (?:loaded|will load) its initial values, and (?:will )?read its log from the start`), func(e *evidence, _ []string) bool {
		return e.checkpointLSN == 0 && e.hasInitialValues()
	}},
	{form(`NODE (?:will )?read its log from the start, because none of it is in a checkpoint`), func(e *evidence, _ []string) bool {
		return e.checkpointLSN == 0 && !e.hasInitialValues()
	}},
	{
		form(`NODE (?:replayed|will replay) (\d+) log records?(?:, and (?:redid|will redo) the writes of TXNS)?`),
		func(e *evidence, g []string) bool {
			return int(number(g[0])) == len(e.disk) && g[1] == listOf(e.redone())
		},
	},
	{form(`Its (?:(\d+) )?Raft replicas? (?:restarted|will restart) as (?:a follower|followers)`), func(e *evidence, g []string) bool {
		return int(max(number(g[0]), 1)) == len(e.replicas())
	}},
	{form(`(?:The|A) replica's log ha[sd] an entry of (?:each of )?TXNS(?:, including TXNS)?`), (*evidence).hasEntries},
	{form(`(?:The|A) replica's snapshot ha[sd] the state of TXNS`), func(e *evidence, g []string) bool {
		return all(g[0], func(txn uint64) bool { return slices.Contains(txnsOf(e.checkpointed(), isEntry), txn) })
	}},
	{form(`TXNS (?:restarted|will restart) in doubt(?:, with (?:a lock on |locks on )?(.*))?`), (*evidence).restartsInDoubt},
	{form(`TXNS (?:came|will come) from the checkpoint, which has replaced .* PREPARED records?`), func(e *evidence, g []string) bool {
		isToldPrepared := func(r engine.RecordView) bool { return r.Type == view.RecordPrepared && slices.Contains(e.told, r.Txn) }
		return g[0] == listOf(txnsOf(e.undecided(), func(r engine.RecordView) bool { return isToldPrepared(r) && r.LSN <= e.checkpointLSN }))
	}},
	{form(`TXNS (?:is|are) still in doubt`), func(e *evidence, g []string) bool { return all(g[0], e.isInDoubt) }},
	{form(`TXNS committed`), func(e *evidence, g []string) bool {
		return all(g[0], func(txn uint64) bool { return !e.isInDoubt(txn) && e.hasLoggedCommit(txn) })
	}},
	{form(`TXNS aborted`), func(e *evidence, g []string) bool {
		return all(g[0], func(txn uint64) bool { return !e.isInDoubt(txn) && !e.hasLoggedCommit(txn) && e.mayHaveAborted(txn) })
	}},
	{
		form(`As coordinator, it (?:found|will find) (COMMIT|ABORT) without END for TXNS, and (?:resent|will resend) th.* decisions?`),
		func(e *evidence, g []string) bool { return g[1] == listOf(e.endingWith(g[0])) },
	},
	{
		form(`As coordinator, it (?:found|will find) PREPARING without a decision for TXNS, and (?:logged|will log) ABORT`),
		func(e *evidence, g []string) bool {
			return g[0] == listOf(e.endingWith(view.RecordPreparing)) && all(g[0], e.mayHaveAborted)
		},
	},
	{
		form(`TXNS had prepared there without logging an outcome, but a later record conflicts with .* locks, which implies an abort`),
		func(e *evidence, g []string) bool {
			return all(g[0], func(txn uint64) bool {
				isUndecided := slices.ContainsFunc(e.undecided(), func(r engine.RecordView) bool { return r.Txn == txn })
				return isUndecided && !e.isInDoubt(txn) && e.mayHaveAborted(txn)
			})
		},
	},
	{form(`TXNS had no record there, and aborted`), func(e *evidence, g []string) bool {
		return all(g[0], func(txn uint64) bool { return !e.hadRecord(txn) && e.mayHaveAborted(txn) })
	}},
	{form(`TXNS had no record there, so NODE has forgotten (?:it|them)`), func(e *evidence, g []string) bool {
		return all(g[0], func(txn uint64) bool {
			isLoggedSince := e.hasRestarted && e.hasRecordNow(txn)
			return !e.hadRecord(txn) && !isLoggedSince && !e.isOpen[txn]
		})
	}},
	{form(`TXNS reached the log of NODE only after the restart`), func(e *evidence, g []string) bool {
		return all(g[0], func(txn uint64) bool { return !e.hadRecord(txn) && e.hasRecordNow(txn) })
	}},
}

var sentenceEnd = regexp.MustCompile(`\. |; |\.$`)

// check fails the test unless each sentence of an account is a true claim, and the account leaves out nothing.
func (e *evidence) check(a *result.Account) {
	text := a.Summary + " " + strings.Join(a.Steps, " ")
	fail := func(problem string) {
		e.t.Errorf("%s\nin: %s\nafter: %s", problem, text, strings.Join(e.script, " / "))
	}
	e.told = nil
	for _, sentence := range sentenceEnd.Split(text, -1) {
		i := slices.IndexFunc(claims, func(c claim) bool { return c.pattern.MatchString(sentence) })
		switch {
		case sentence == "":
		case i < 0:
			fail("no check knows: " + sentence)
		case !claims[i].isTrue(e, claims[i].pattern.FindStringSubmatch(sentence)[1:]):
			fail("false: " + sentence)
		default:
			e.isUsed[claims[i].pattern.String()] = true
		}
	}
	if !e.isUp(e.node) {
		return
	}
	// An abort need not be logged, so a checkpoint or a later record may show it.
	isOmitted := func(r engine.RecordView) bool { return !slices.Contains(e.told, r.Txn) && !e.mayHaveAborted(r.Txn) }
	isCheckpointed := func(r engine.RecordView) bool { return slices.Contains(e.told, r.Txn) && r.LSN <= e.checkpointLSN }
	for words, isDue := range map[string]bool{
		"is torn":             e.tornLSN != 0,
		"Raft replica":        len(e.replicas()) > 0,
		"an entry of":         txnsOf(e.disk, isCommittedEntry) != nil,
		"COMMIT without END":  e.endingWith(view.RecordCommit) != nil,
		"ABORT without END":   e.endingWith(view.RecordAbort) != nil,
		"PREPARING without":   e.endingWith(view.RecordPreparing) != nil,
		"from the checkpoint": slices.ContainsFunc(e.undecided(), isCheckpointed),
	} {
		if isDue && !strings.Contains(text, words) {
			fail("missing: " + words)
		}
	}
	if omitted := txnsOf(e.undecided(), isOmitted); omitted != nil {
		fail("not said to restart in doubt: " + listOf(omitted))
	}
}

func number(digits string) uint64 {
	n, _ := strconv.ParseUint(digits, 10, 64)
	return n
}

var txnPattern = regexp.MustCompile(`T(\d+)`)

// all reports whether each transaction that a list names satisfies a condition.
func all(list string, holds func(txn uint64) bool) bool {
	for _, name := range txnPattern.FindAllStringSubmatch(list, -1) {
		if !holds(number(name[1])) {
			return false
		}
	}
	return true
}

// listOf returns the words for some transactions.
func listOf(txns []uint64) string {
	if len(txns) > 3 {
		return fmt.Sprint(len(txns), " transactions")
	}
	var names []string
	for _, txn := range txns {
		names = append(names, phrase.Txn(txn))
	}
	return phrase.And(names)
}

// txnsOf returns the transactions of the matching records, by ID.
func txnsOf(records []engine.RecordView, matches func(engine.RecordView) bool) (txns []uint64) {
	for _, r := range records {
		if r.Txn != 0 && matches(r) {
			txns = append(txns, r.Txn)
		}
	}
	slices.Sort(txns)
	return slices.Compact(txns)
}

func isEntry(r engine.RecordView) bool { return r.Payload.Index != 0 }

func isCommittedEntry(r engine.RecordView) bool { return isEntry(r) && !r.Uncommitted }

// isCommitOfRange reports whether a record commits a transaction in a range. Percolator's primary logs COMMIT for that.
func isCommitOfRange(r engine.RecordView) bool {
	return r.Range != "" && (r.Type == view.RecordCommitted || r.Type == view.RecordCommit)
}

// checkpointed returns the records that the checkpoint has replaced.
func (e *evidence) checkpointed() (records []engine.RecordView) {
	for lsn := range e.checkpointLSN {
		records = append(records, e.appended[lsn+1])
	}
	return records
}

// survivors returns the records that have survived the crash, in the checkpoint or in the log.
func (e *evidence) survivors() []engine.RecordView { return append(e.checkpointed(), e.disk...) }

func (e *evidence) isCorruptAt(g []string) bool {
	isDamaged := func(r engine.RecordView) bool { return r.Type == view.RecordDamaged && r.LSN == number(g[0]) }
	return !e.isUp(e.node) && slices.ContainsFunc(e.disk, isDamaged)
}

func (e *evidence) hasLost(g []string) bool {
	lastOnDisk := max(e.checkpointLSN+uint64(len(e.disk)), e.tornLSN)
	isWhole := lastOnDisk == e.lastLSN && e.tornLSN == 0
	return number(g[1]) == e.lastLSN-lastOnDisk && (g[0] != "") == isWhole
}

// hasInitialValues reports whether the node has one of the keys to which the generated CLUSTER SITES gives a value.
func (e *evidence) hasInitialValues() bool {
	cluster := e.sessions.Cluster()
	hasKey := func(key string) bool {
		home := view.RangeOf(cluster.RangeViews(), key)
		return home.Node == e.node || slices.Contains(e.replicas(), home.Range)
	}
	return strings.Contains(e.script[0], "SITES") && (hasKey("a") || hasKey("y"))
}

// replicas returns the ranges of which the node has a Raft replica.
func (e *evidence) replicas() (ranges []string) {
	for _, g := range e.sessions.Cluster().RaftViews("", 1) {
		if slices.ContainsFunc(g.Replicas, func(r view.RaftReplica) bool { return r.Node == e.node }) {
			ranges = append(ranges, g.Range)
		}
	}
	return ranges
}

// redone returns the transactions that the log commits in an unreplicated range, in which they have written.
func (e *evidence) redone() []uint64 {
	return txnsOf(e.disk, func(commit engine.RecordView) bool {
		hasWrites := slices.ContainsFunc(e.survivors(), func(r engine.RecordView) bool {
			return r.Txn == commit.Txn && r.Range == commit.Range && r.Payload.NumWrites > 0
		})
		return isCommitOfRange(commit) && !isEntry(commit) && hasWrites
	})
}

// hasEntries checks a list of the transactions with a Raft entry. A checkpoint keeps the uncommitted entries.
func (e *evidence) hasEntries(g []string) bool {
	atLeast, atMost := txnsOf(e.disk, isCommittedEntry), txnsOf(e.survivors(), isEntry)
	count := len(txnPattern.FindAllString(g[0], -1))
	if count == 0 {
		count = int(number(strings.Fields(g[0])[0]))
	}
	hasEntry := func(txn uint64) bool { return slices.Contains(atMost, txn) }
	return len(atLeast) <= count && count <= len(atMost) && all(g[0]+" "+g[1], hasEntry)
}

// undecided returns the PREPARED records of unreplicated ranges that no outcome follows.
func (e *evidence) undecided() (prepared []engine.RecordView) {
	for _, r := range e.survivors() {
		switch {
		case isEntry(r):
		case r.Type == view.RecordPrepared:
			prepared = append(prepared, r)
		case isCommitOfRange(r), r.Type == view.RecordAborted:
			prepared = slices.DeleteFunc(prepared, func(p engine.RecordView) bool { return p.Txn == r.Txn && p.Range == r.Range })
		}
	}
	return prepared
}

// restartsInDoubt checks the transactions and their locks. Those that are still in doubt have the locks of LOCKS.
func (e *evidence) restartsInDoubt(g []string) bool {
	var keys []string
	isUndecided := all(g[0], func(txn uint64) bool {
		e.told = append(e.told, txn)
		for _, r := range e.undecided() {
			for _, w := range view.Items(r.Payload.Writes) {
				if r.Txn == txn {
					keys = append(keys, w.Key)
				}
			}
		}
		return slices.ContainsFunc(e.undecided(), func(r engine.RecordView) bool { return r.Txn == txn })
	})
	if all(g[0], e.isInDoubt) {
		var locked []string
		locks, _ := e.sessions.Cluster().LockViews("")
		for _, l := range locks {
			if l.Node == e.node && slices.Contains(e.told, l.Txn) {
				locked = append(locked, l.Key)
			}
		}
		keys = append(keys, locked...)
		isCounted := g[1] == phrase.Count(len(slices.Compact(locked)), "lock")
		if !isCounted && len(keysIn(g[1])) != len(slices.Compact(slices.Sorted(slices.Values(locked)))) {
			return false
		}
	}
	isMissing := func(key string) bool { return !slices.Contains(keysIn(g[1]), key) }
	return isUndecided && (strings.HasSuffix(g[1], " locks") || !slices.ContainsFunc(keys, isMissing))
}

// keysIn returns the distinct keys of a list such as "a, b and k".
func keysIn(list string) []string {
	keys := strings.Fields(strings.NewReplacer(",", "", " and ", " ").Replace(list))
	return slices.Compact(slices.Sorted(slices.Values(keys)))
}

// endingWith returns the transactions for which the node's last record as coordinator has some type.
func (e *evidence) endingWith(recordType string) []uint64 {
	last := map[uint64]string{}
	for _, r := range e.survivors() {
		if r.Range == "" {
			last[r.Txn] = r.Type
		}
	}
	return txnsOf(e.survivors(), func(r engine.RecordView) bool { return last[r.Txn] == recordType })
}

func (e *evidence) isInDoubt(txn uint64) bool {
	return slices.ContainsFunc(e.sessions.Cluster().InDoubt(), func(d engine.InDoubtView) bool { return d.Txn == txn && d.Node == e.node })
}

func (e *evidence) hadRecord(txn uint64) bool {
	return slices.ContainsFunc(e.survivors(), func(r engine.RecordView) bool { return r.Txn == txn })
}

func (e *evidence) recordsNow(txn uint64) []engine.RecordView {
	log, _ := e.sessions.Cluster().Records(e.node, 0)
	return slices.DeleteFunc(log, func(r engine.RecordView) bool { return r.Txn != txn })
}

func (e *evidence) hasRecordNow(txn uint64) bool { return len(e.recordsNow(txn)) > 0 }

func (e *evidence) hasLoggedCommit(txn uint64) bool {
	return slices.ContainsFunc(e.recordsNow(txn), isCommitOfRange)
}

// mayHaveAborted reports whether STATUS allows an abort. The outcome unknown does unless a log has a commit.
func (e *evidence) mayHaveAborted(txn uint64) bool {
	status, _ := e.sessions.Cluster().Status(txn)
	isCommit := func(r view.NodeRecord) bool { return r.Record == view.RecordCommit || r.Record == view.RecordCommitted }
	switch status.Outcome {
	case view.OutcomeAborted, view.OutcomePartial:
		return true
	case view.OutcomeUnknown:
		return !slices.ContainsFunc(status.Records, isCommit)
	}
	return false
}

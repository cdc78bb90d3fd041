package fuzz

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/operation"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// ledger records what clients were told about each transaction. At the end of a run it is compared
// with the data in the cluster. It is built from statement results only, never from the engine's
// own state.
type ledger struct {
	open          map[string]*txnEntry // each session's open transaction
	waiting       map[string]bool      // sessions whose statement is waiting
	all           []*txnEntry
	byTxn         map[string]*txnEntry
	heuristicUsed bool            // a RESOLVE has succeeded
	gcUsed        bool            // gc has been on, so versions may have been collected
	invariantKeys map[string]bool // the keys of the INVARIANT
	invariantHeld bool            // the INVARIANT held when it was declared
	settingsUsed  map[string]bool // each value that a setting has had, such as "protocol none"
	defaultLevel  lang.Isolation  // the default level, from SET isolation
}

// txnEntry is one transaction as its client sees it.
type txnEntry struct {
	txn      string
	reported outcome
	startTS  uint64 // 0 for an autocommit statement
	commitTS uint64
	// isSplit is set if its ranges committed separately (SET protocol none). Each then has its own
	// timestamp, after startTS, and commitTS is only that of the last.
	isSplit bool
	wrote   map[string]bool // the keys that it wrote
	balance balanceChange
}

// outcome is the outcome reported to a client.
type outcome string

const (
	reportedNothing   outcome = "nothing"
	reportedCommitted outcome = "COMMITTED"
	reportedAborted   outcome = "ABORTED"
	reportedUnknown   outcome = "UNKNOWN"
	reportedPartial   outcome = "PARTIAL" // under SET protocol none
)

func newLedger() ledger {
	return ledger{open: map[string]*txnEntry{}, waiting: map[string]bool{},
		byTxn: map[string]*txnEntry{}, settingsUsed: map[string]bool{}}
}

func (l *ledger) usedPercolator() bool { return l.settingsUsed["protocol percolator"] }

func (l *ledger) entry(txn string) *txnEntry {
	t := l.byTxn[txn]
	if t == nil {
		t = &txnEntry{txn: txn, reported: reportedNothing, wrote: map[string]bool{}}
		l.byTxn[txn] = t
		l.all = append(l.all, t)
	}
	return t
}

// onResult records one statement result.
func (l *ledger) onResult(sim *simulation, r *session.Result) {
	if !isClientStatement(r.Stmt) {
		switch st := r.Stmt.(type) {
		case lang.Resolve:
			l.heuristicUsed = l.heuristicUsed || hasTakenEffect(r)
		case lang.Set:
			l.gcUsed = l.gcUsed || st.Name == "gc" && st.Word == "on"
			l.settingsUsed[st.Name+" "+sim.sessions.Setting(st.Name)] = true
			l.defaultLevel = lang.Isolation(sim.sessions.Setting("isolation"))
		case lang.Invariant:
			l.trackInvariant(st, r.Error == nil)
		}
		return
	}
	if r.Status == session.Waiting {
		l.waiting[r.Session] = true
		return
	}
	if r.Resumed {
		delete(l.waiting, r.Session)
	}
	if r.Error != nil && r.Error.Code == errcode.Busy {
		return
	}
	switch r.Stmt.(type) {
	case lang.Begin:
		if hasTakenEffect(r) {
			l.open[r.Session] = l.entry(r.Txn)
			l.open[r.Session].startTS = r.Begun.StartTS
			l.open[r.Session].balance.begin(l, r.Stmt.(lang.Begin))
		}
	case lang.Commit:
		l.recordCommit(r)
	case lang.Rollback:
		l.recordRollback(r)
	default:
		l.recordData(r)
	}
}

// hasTakenEffect reports whether a statement has run. The error INVARIANT does not undo its statement.
func hasTakenEffect(r *session.Result) bool {
	return r.Error == nil || r.Error.Code == errcode.Invariant
}

// isClientStatement reports whether a statement reads or writes data or controls a transaction.
func isClientStatement(st lang.Stmt) bool {
	switch st.(type) {
	case lang.Begin, lang.Commit, lang.Rollback:
		return true
	}
	op, _ := session.OpOf(st)
	return operation.AccessesKeys(op.Kind) || lang.TreeOf(st) != nil
}

// recordCommit records the result of a COMMIT. A commit that violates an INVARIANT is still a
// commit.
func (l *ledger) recordCommit(r *session.Result) {
	t := l.open[r.Session]
	if t == nil {
		return
	}
	delete(l.open, r.Session)
	switch {
	case r.Outcome == view.OutcomeCommitted:
		t.reported, t.commitTS = reportedCommitted, r.CommitTS
		t.isSplit = r.Phases == 1 && len(r.Participants) > 1
	case r.Error != nil && r.Error.Code == errcode.OutcomeUnknown:
		t.reported = reportedUnknown
	default:
		t.reported = failureOf(r)
	}
}

// failureOf returns the outcome that a rollback or a definite failure reports.
func failureOf(r *session.Result) outcome {
	if r.Torn() {
		return reportedPartial
	}
	return reportedAborted
}

// recordRollback records the result of a ROLLBACK. NO_TXN means that it came too late, and the
// waiting statement gets its own result.
func (l *ledger) recordRollback(r *session.Result) {
	t := l.open[r.Session]
	waited := l.waiting[r.Session]
	switch {
	case hasTakenEffect(r):
		if t == nil && waited {
			t = l.byTxn[r.Txn] // an autocommit statement, which gets no further result
		}
		if t != nil {
			t.reported = failureOf(r)
		}
	case r.Error.Code == errcode.OutcomeUnknown:
		if t = cmp.Or(t, l.byTxn[r.Txn]); t != nil {
			t.reported = reportedUnknown
		}
	default:
		return
	}
	delete(l.waiting, r.Session)
	delete(l.open, r.Session)
}

// recordData records the result of a data statement: a buffered write inside a transaction, or else
// the outcome of an autocommit transaction.
func (l *ledger) recordData(r *session.Result) {
	t, autocommit := l.open[r.Session], false
	if t == nil {
		if r.Txn == "" {
			return
		}
		t, autocommit = l.entry(r.Txn), true
	}
	key, writes := writtenKey(r.Stmt)
	if writes && (hasTakenEffect(r) || autocommit) {
		t.wrote[key] = true
	}
	t.balance.onResult(l, r)
	if !autocommit {
		return
	}
	switch {
	case r.HasAuto:
		t.reported, t.commitTS = reportedCommitted, r.Auto.CommitTS
	case r.Error != nil && r.Error.Code == errcode.Invariant:
		t.reported = reportedUnknown // it committed, but the result has no timestamp
	case r.Error != nil && r.Error.Code == errcode.OutcomeUnknown:
		t.reported = reportedUnknown
	default:
		t.reported = failureOf(r)
	}
}

// writtenKey returns the key that a statement writes.
func writtenKey(st lang.Stmt) (key string, writes bool) {
	if op, _ := session.OpOf(st); operation.Of(op.Kind).Writes() {
		return op.Key, true
	}
	return "", false
}

// verify compares the reported outcomes with the stored versions, provided that every node is up
// and nothing is in doubt. A transaction reported as committed must have all its versions, an
// aborted one none, and one with an unknown outcome all or none.
func (l *ledger) verify(sim *simulation) {
	if l.heuristicUsed || !sim.isSettled() {
		return
	}
	have := l.verifyVersions(sim, sim.Cluster().VersionViews(""))
	for _, t := range l.all {
		t.verifyStatus(sim, len(have[t.txn]) > 0)
	}
}

// verifyVersions compares the reported outcomes with a list of all versions. It returns the commit
// timestamps of those, by transaction and key.
func (l *ledger) verifyVersions(
	sim *simulation, versions []engine.VersionView,
) map[string]map[string]uint64 {
	have := map[string]map[string]uint64{}
	newest := map[string]engine.VersionView{}
	for _, v := range versions {
		txn := phrase.Txn(v.Txn)
		if have[txn] == nil {
			have[txn] = map[string]uint64{}
		}
		have[txn][v.Key] = v.CommitTS
		newest[v.Key] = v
	}
	for _, t := range l.all {
		t.verify(sim, have[t.txn], newest, l.gcUsed)
	}
	return have
}

// verifyStatus checks that STATUS agrees with the stored versions.
func (t *txnEntry) verifyStatus(sim *simulation, stored bool) {
	id, _ := strconv.ParseUint(t.txn[1:], 10, 64)
	s, err := sim.Cluster().Status(id)
	open := s.Outcome == view.OutcomeActive || s.Outcome == view.OutcomeInDoubt
	if err != nil || open || stored && s.Outcome == view.OutcomeAborted {
		sim.fail("STATUS", "STATUS %s is %s, %v; it has stored versions: %v",
			t.txn, s.Outcome, err, stored)
	}
}

func (t *txnEntry) verify(
	sim *simulation, have map[string]uint64, newest map[string]engine.VersionView, gcUsed bool,
) {
	if len(t.wrote) == 0 {
		return
	}
	var lost, stored []string
	stamps := map[uint64]bool{}
	for key := range t.wrote {
		ts, found := have[key]
		switch {
		case found:
			stored = append(stored, key)
			stamps[ts] = true
		// The version is neither stored nor lost.
		case gcUsed && mayBeCollected(newest, key, t.earliestVersion()):
		default:
			lost = append(lost, key)
		}
	}
	slices.Sort(lost)
	slices.Sort(stored)
	switch {
	case t.reported == reportedAborted && len(stored) > 0:
		sim.fail("reported ABORTED", "%s was reported as aborted, but its write of %s is stored",
			t.txn, strings.Join(stored, " "))
	case t.reported == reportedCommitted && len(lost) > 0:
		sim.fail("durability", "%s was reported as committed, but its write of %s is missing",
			t.txn, strings.Join(lost, " "))
	case len(stamps) > 1:
		sim.fail("atomicity", "%s has versions at %d timestamps: %v", t.txn, len(stamps), stored)
	case t.reported == reportedCommitted && len(stored) > 0 && !stamps[t.commitTS]:
		sim.fail("atomicity", "%s was reported as committed @%d, but its versions have another timestamp",
			t.txn, t.commitTS)
	case t.reported != reportedCommitted && !gcUsed && len(stored) > 0 && len(lost) > 0:
		sim.fail("atomicity", "%s has its write of %s stored, but not its write of %s",
			t.txn, strings.Join(stored, " "), strings.Join(lost, " "))
	}
}

// earliestVersion returns the smallest timestamp that a version of the transaction can have.
func (t *txnEntry) earliestVersion() uint64 {
	if t.isSplit {
		return t.startTS + 1
	}
	return t.commitTS
}

// mayBeCollected reports whether gc may have removed the version of a key at ts: either a newer
// version exists, or the key has no version because a later tombstone was collected too.
func mayBeCollected(newest map[string]engine.VersionView, key string, ts uint64) bool {
	v, found := newest[key]
	return !found || cmp.Compare(v.CommitTS, ts) > 0
}

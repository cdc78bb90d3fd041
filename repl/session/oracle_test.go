package session

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/result"
	"conclave/util/testutil/testsize"
	"conclave/util/text/phrase"
)

// An oracle compares what the sessions report after a statement with what follows from the earlier
// results and from the engine. It returns nothing if it does not apply.
type oracle struct {
	rule  string
	check func(*observedRun) (got, want []string)
}

var sessionOracles = []oracle{
	{"a statement waits until it is resumed or cancelled", (*observedRun).waits},
	{"a waiting session is BUSY, and a failed transaction refuses work", (*observedRun).refusal},
	{"only its own statements begin and end a session's transaction", (*observedRun).openTxns},
	{"the first live node from the home node on coordinates", (*observedRun).coordinator},
	{"a reported commit is the engine's", (*observedRun).outcomes},
	{"a transaction belongs to the session that has begun it", (*observedRun).owners},
	{"a scheduled statement is listed until it runs", (*observedRun).timers},
	{"the transaction of a crashed client does not outlast the keepalive", (*observedRun).keepalives},
	{"each error that a session receives fails the script once", (*observedRun).failures},
}

// observedRun is a random run, with its latest statement and the state before that.
type observedRun struct {
	*generator
	t *testing.T
	s *Sessions

	results    []Result
	own        Result                // the result of the statement itself
	before     map[string]ClientView // by session
	liveBefore []string
	homes      map[string]string // by session
	scheduled  []Timed
	expiries   map[string]time.Duration // by transaction
	sessionOf  map[uint64]string        // by transaction
	numErrors  int
	// scheduledMistakes has the error codes of the scheduled statements that could not run.
	scheduledMistakes []string
}

func TestRandomRunsAgreeWithOracles(t *testing.T) {
	numReached := map[string]int{}
	for seed := range testsize.PickExhaustive(12, 100) {
		r := &observedRun{
			generator: newGenerator(seed+3000, seed%4 > 0), t: t, s: newOnEngine(t, Config{Policy: KeepGoing}),
			homes: map[string]string{}, expiries: map[string]time.Duration{}, sessionOf: map[uint64]string{},
		}
		for i, st := range r.statements(150) {
			r.execute(r.withHeuristicDecision(st))
			for _, o := range append(slices.Clip(sessionOracles), tableOracles[i%len(tableOracles)]) {
				got, want := o.check(r)
				if !slices.Equal(got, want) {
					t.Fatalf("%s\nseed %d: %s\ngot  %q\nwant %q", scriptOf(r.s), seed, o.rule, got, want)
				}
				numReached[o.rule] += min(1, len(want))
			}
		}
	}
	for rule, n := range numReached {
		if n < 10 {
			t.Errorf("%s: checked only %d times", rule, n)
		}
	}
}

func (r *observedRun) execute(st lang.Statement) {
	r.before = map[string]ClientView{}
	for _, c := range r.s.Clients() {
		r.before[c.Name] = c
	}
	cluster := r.s.Cluster()
	r.liveBefore = cluster.LiveNodes()
	numUnfinished := r.numUnfinished()
	r.results = r.s.Execute(st, Place{File: "-"})
	r.own = r.results[slices.IndexFunc(r.results, func(res Result) bool { return !res.Resumed && res.By == "" })]
	if r.s.Cluster() != cluster {
		clear(r.before)
		clear(r.homes)
		clear(r.sessionOf)
		clear(r.expiries)
		r.scheduled = nil
		r.numErrors += numUnfinished // the work of a discarded cluster has failed for good
		r.scheduledMistakes = nil
	}
}

// numUnfinished counts the work on the current cluster that would fail the script at its end.
func (r *observedRun) numUnfinished() int {
	return len(r.s.Cluster().ArmedCrashPoints()) + len(r.scheduledMistakes)
}

// withHeuristicDecision sometimes replaces st by a RESOLVE of a transaction that is in doubt.
func (r *observedRun) withHeuristicDecision(st lang.Statement) lang.Statement {
	doubts := r.s.Cluster().InDoubt()
	if len(doubts) == 0 || r.IntN(15) > 0 {
		return st
	}
	d := doubts[r.IntN(len(doubts))]
	return parse(r.t, fmt.Sprintf("RESOLVE T%d %s ON %s", d.Txn, r.pick("COMMIT", "ABORT"), d.Node))[0]
}

// userSessions returns the sessions whose transactions only statements control, unlike those of PLAY.
func (r *observedRun) userSessions() []ClientView {
	return slices.DeleteFunc(r.s.Clients(), func(c ClientView) bool { return strings.HasPrefix(c.Name, "T") })
}

// hasKilled reports whether the statement has disconnected a session.
func (r *observedRun) hasKilled(session string) bool {
	kill, is := r.own.Stmt.(lang.KillClient)
	return is && kill.Session == session
}

func codeOfResult(res Result) string {
	if res.Error == nil {
		return ""
	}
	return res.Error.Code
}

func (r *observedRun) waits() (got, want []string) {
	for _, c := range r.userSessions() {
		numWaits := len(r.before[c.Name].Waits)
		_, isRollback := r.own.Stmt.(lang.Rollback)
		mayCancel := r.hasKilled(c.Name) || (isRollback && r.own.Session == c.Name)
		for _, res := range r.results {
			switch {
			case res.Session != c.Name, lang.Keyword(res.Stmt) == "PLAY":
			case res.Status == Waiting:
				numWaits++
			case res.Resumed:
				numWaits--
			}
		}
		if !mayCancel {
			got = append(got, row(c.Name, len(c.Waits)))
			want = append(want, row(c.Name, numWaits))
		}
	}
	return got, want
}

func (r *observedRun) refusal() (got, want []string) {
	before := r.before[r.own.Session]
	traits := lang.RowOf(r.own.Stmt).Does
	_, mayRecover := r.own.Stmt.(lang.RollbackTo)
	hasOwnTxn := isDecision(r.own.Stmt) || lang.RowOf(r.own.Stmt).Group == lang.GroupSaga
	switch {
	case !traits.Has(trait.Begins | trait.Transactional | trait.Ends):
	case len(before.Waits) > 0:
		return []string{codeOfResult(r.own)}, []string{"BUSY"}
	case before.Failed && !mayRecover && !hasOwnTxn:
		return []string{codeOfResult(r.own)}, []string{"TXN_ABORTED"}
	}
	return nil, nil
}

func (r *observedRun) openTxns() (got, want []string) {
	for _, c := range r.userSessions() {
		isOpen := r.before[c.Name].Txn != "" && !r.hasKilled(c.Name)
		for _, res := range r.results {
			if res.Session == c.Name && res.Status != Waiting {
				isOpen = isOpenAfter(res, isOpen)
			}
		}
		got = append(got, row(c.Name, c.Txn != ""))
		want = append(want, row(c.Name, isOpen))
	}
	return got, want
}

// isOpenAfter reports whether a session has a transaction after the final result of a statement.
func isOpenAfter(res Result, wasOpen bool) bool {
	isRefused := slices.Contains([]string{"BUSY", "TXN_OPEN", "NO_TXN"}, codeOfResult(res))
	canChain := wasOpen && res.Status == OK && !strings.Contains(formatResult(res), "no transaction has begun")
	if isRefused {
		return wasOpen
	}
	switch st := res.Stmt.(type) {
	case lang.Begin:
		return wasOpen || res.Status == OK
	case lang.Commit:
		return st.Chain && canChain
	case lang.Rollback:
		return st.Chain && canChain
	case lang.Prepare:
		return false
	}
	return wasOpen
}

func (r *observedRun) coordinator() (got, want []string) {
	if use, is := r.own.Stmt.(lang.Use); is && use.HasNode && r.own.Status == OK {
		r.homes[use.Session] = use.Node.String()
	}
	begin, _ := r.own.Stmt.(lang.Begin)
	if r.own.Begun == nil || begin.HasNode || begin.Retry {
		return nil, nil
	}
	active := r.s.Cluster().ActiveNodes()
	home := max(0, slices.Index(active, r.homes[r.own.Session]))
	for _, node := range slices.Concat(active[home:], active[:home]) {
		if slices.Contains(r.liveBefore, node) {
			want = append(want, node)
		}
	}
	return []string{r.own.Begun.Node}, want[:1]
}

func (r *observedRun) outcomes() (got, want []string) {
	for _, res := range r.results {
		id, _ := phrase.ParseTxn(res.Txn)
		ts := cmp.Or(res.CommitTS, res.Auto.CommitTS)
		if _, isStatus := res.Stmt.(lang.Status); ts != 0 && !isStatus {
			status, _ := r.s.Cluster().Status(id)
			got = append(got, row(res.Txn, view.OutcomeCommitted, ts))
			want = append(want, row(res.Txn, status.Outcome, status.CommitTS))
		}
	}
	return got, want
}

func (r *observedRun) owners() (got, want []string) {
	for _, res := range r.results {
		if id, _ := phrase.ParseTxn(res.Txn); res.Begun != nil || res.HasAuto {
			r.sessionOf[id] = res.Session
		}
	}
	for _, id := range slices.Sorted(maps.Keys(r.sessionOf)) {
		got = append(got, r.s.Owner(id))
		want = append(want, r.sessionOf[id])
	}
	return got, want
}

func (r *observedRun) timers() (got, want []string) {
	if after, is := r.own.Stmt.(lang.After); is {
		r.scheduled = append(r.scheduled, Timed{
			Time: r.own.Time + after.Delay.D, Session: cmp.Or(after.Session, r.own.Session),
			Statement: lang.Canonical(after.Then),
		})
		slices.SortStableFunc(r.scheduled, func(a, b Timed) int { return cmp.Compare(a.Time, b.Time) })
	}
	for _, fired := range r.s.Fired() {
		i := slices.IndexFunc(r.scheduled, func(t Timed) bool { return t.Session == fired.Session })
		got = append(got, row(fired.Statement, fired.Time))
		want = append(want, row(r.scheduled[i].Statement, max(fired.Time, r.scheduled[i].Time)))
		r.scheduled = slices.Delete(r.scheduled, i, i+1)
	}
	for _, t := range r.scheduled {
		want = append(want, row(t.Time, t.Session, t.Statement))
	}
	return append(got, r.table("AFTER")...), want
}

func (r *observedRun) keepalives() (got, want []string) {
	for name, c := range r.before {
		if r.hasKilled(name) && c.Txn != "" && len(c.Waits) == 0 {
			keepalive, _ := time.ParseDuration(r.s.Setting("keepalive"))
			r.expiries[c.Txn] = r.own.Time + keepalive
		}
	}
	for _, v := range r.s.Cluster().TxnViews() {
		if expiry, has := r.expiries[phrase.Txn(v.Txn)]; has && v.State == view.TxnActive {
			got = append(got, row(v.Txn, time.Duration(r.s.Cluster().Now())))
			want = append(want, row(v.Txn, min(expiry, time.Duration(r.s.Cluster().Now()))))
		}
	}
	return got, want
}

func (r *observedRun) failures() (got, want []string) {
	for _, res := range r.results {
		code := codeOfResult(res)
		isOfBackground := res.By == result.ByAfter || res.By == result.ByService
		isVictimOfPlay := res.By != "" && (code == "CONFLICT" || code == "DEADLOCK")
		if code != "" && !isOfBackground && !isVictimOfPlay {
			r.numErrors++
		}
		// A mistake in a scheduled statement is unfinished work, once for each code.
		isMistake := code != "" && res.By == result.ByAfter && !res.Fits(lang.ExpectError(""))
		if isMistake && !slices.Contains(r.scheduledMistakes, code) {
			r.scheduledMistakes = append(r.scheduledMistakes, code)
		}
	}
	return []string{row(len(r.s.Failures()) + len(r.s.Pending()))}, []string{row(r.numErrors + r.numUnfinished())}
}

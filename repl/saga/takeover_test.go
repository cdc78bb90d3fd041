package saga_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/repl/lang"
	"conclave/repl/saga"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// countedStep returns a DO whose keys count how often it has committed, and how often it was compensated.
func countedStep(key string) string { return fmt.Sprintf("DO INCR %s UNDO INCR %[1]s/undone", key) }

// takeover is a run in which a fault interrupts a statement of ann, and bob takes the saga over at once.
// Keys that begin with s are in the range of the saga's record, so their steps commit in one phase.
type takeover struct {
	begin, statement, fault string
	// sequel is what bob does after his SAGA.
	sequel string
}

// lostReplies keeps ann's coordinator from hearing of the saga's record. Bob's coordinator is n2.
const lostReplies = "DROP n3 n1 1000"

func allTakeovers() (all []takeover) {
	begins := []string{"SAGA s", "SAGA s TIMEOUT 1h", "SAGA s; " + steps(31)}
	statements := []string{countedStep("second"), countedStep("apart"), "DO INCR sent", "SAGA END", "SAGA CANCEL"}
	faults := []string{lostReplies, "KILL n1", "KILL n3; RECOVER n3"}
	sequels := []string{"SAGAS", countedStep("sequel") + "; SAGA END", "SAGA CANCEL", "SAGA END; SAGA s"}
	for _, begin := range begins {
		for _, statement := range statements {
			for _, fault := range faults {
				for _, sequel := range sequels {
					all = append(all, takeover{begin, statement, fault, sequel})
				}
			}
		}
	}
	return all
}

// The fault follows each event of the statement in turn. Whichever reply it loses, the answers of both
// clients must agree with the data.
func TestAnswersAgreeWithDataAfterTakeover(t *testing.T) {
	cases := allTakeovers()
	if !testsize.IsFull() {
		cases = slices.DeleteFunc(cases, func(c takeover) bool { return c.fault != lostReplies })
		cases = testsize.Pairwise(cases, func(c takeover) []any { return []any{c.begin, c.statement, c.sequel} })
	}
	// The later events of a long compensation only repeat the earlier ones.
	const maxEvents = 20
	numLate := 0
	for _, c := range cases {
		for numEvents := range maxEvents {
			r := &takeoverRun{run: start(t, 1)}
			if !r.interrupt(c, numEvents) {
				break
			}
			r.checkAnswers()
			if last := r.answers[len(r.answers)-1]; last.Session == "ann" && last.Status == session.OK {
				numLate++
			}
		}
	}
	if numLate == 0 {
		t.Error("ann has never learnt of a commit after the takeover")
	}
}

type takeoverRun struct {
	*run
	// answers has the final results of ann and bob, from ann's first counted step on.
	answers []session.Result
	// isWaiting tells, by session, whether a statement has no final result yet.
	isWaiting map[string]bool
}

func (r *takeoverRun) observe(line string) {
	for _, result := range r.exec(line) {
		if result.Session == "operator" || result.By != "" {
			continue
		}
		r.isWaiting[result.Session] = result.Status == session.Waiting
		if result.Status != session.Waiting {
			r.answers = append(r.answers, result)
		}
	}
}

// interrupt plays the run. It returns false if ann's statement ends within numEvents.
func (r *takeoverRun) interrupt(c takeover, numEvents int) bool {
	r.isWaiting = map[string]bool{}
	r.exec("USE bob ON n2; ann: " + c.begin)
	r.observe("ann: " + countedStep("start") + "; operator: AUTO OFF; ann: " + c.statement)
	for range numEvents {
		r.observe("operator: STEP")
	}
	if !r.isWaiting["ann"] {
		return false
	}
	r.observe("operator: " + c.fault)
	for statement := range strings.SplitSeq("SAGA s; "+c.sequel, "; ") {
		r.observe("bob: " + statement)
		for n := 0; n < 1000 && r.isWaiting["bob"]; n++ {
			r.observe("operator: STEP 5")
			if n == 10 { // bob probably waits for ann's transaction
				r.observe("operator: HEAL; RECOVER ALL")
			}
		}
	}
	r.observe("operator: AUTO ON; ADVANCE 10s; HEAL; RECOVER ALL; ADVANCE 1m")
	r.require(!r.isWaiting["ann"] && !r.isWaiting["bob"], "a client still waits")
	return true
}

func (r *takeoverRun) require(holds bool, format string, args ...any) {
	r.t.Helper()
	if !holds {
		r.t.Errorf("%s\n%s", fmt.Sprintf(format, args...), strings.Join(r.lines, "\n"))
	}
}

// isCounted reports whether a key has been incremented. That must not have happened twice.
func (r *takeoverRun) isCounted(key string) bool {
	numVersions := len(r.Cluster().VersionViews(key))
	r.require(numVersions <= 1, "%s was incremented %d times", key, numVersions)
	return numVersions > 0
}

// hasRecord reports whether the saga's record has ever been in a state under an owner.
func (r *takeoverRun) hasRecord(state, owner string) bool {
	for _, v := range r.Cluster().VersionViews("saga/s") {
		if strings.HasPrefix(v.Value, state+" owner="+owner) {
			return true
		}
	}
	return false
}

func (r *takeoverRun) checkAnswers() {
	for _, a := range r.answers {
		isOK := a.Status == session.OK
		agrees := true
		switch st := a.Stmt.(type) {
		case lang.Do:
			key := st.Writes.Keys()[0]
			isDone := r.isCounted(key)
			isUndone := r.isCounted(key + "/undone")
			says := func(words string) bool { return strings.Contains(fmt.Sprint(a.Told), words) }
			hasEnded := r.hasRecord("done", "") || r.hasRecord("undone", "")
			agrees = isOK == isDone && (isUndone || !says("compensated since")) && (hasEnded || !says("ended since"))
			if a.Session == "ann" {
				r.require(isUndone == (isDone && r.isCounted("start/undone")), "the saga is compensated in part")
			}
		case lang.SagaEnd:
			agrees = isOK == r.hasRecord("done", a.Session)
		case lang.SagaCancel:
			// Bob's SAGA may have finished ann's compensation, and then he has no saga to cancel.
			hasNoSaga := !isOK && a.Session == "bob" && r.hasRecord("undoing", "ann")
			// A compensation continues after UNAVAILABLE (rule J3).
			isPending := !isOK && a.Error.Code == "UNAVAILABLE"
			agrees = hasNoSaga || isPending || isOK == r.hasRecord("undone", a.Session)
		}
		r.require(agrees, "the data contradicts %s: %s => %v %v", a.Session, a.Statement, a.Told, a.Error)
	}
}

// manualClock is the environment of a call whose test sets the time.
type manualClock struct{ now time.Duration }

func (m *manualClock) Now() time.Duration                           { return m.now }
func (*manualClock) Deadline(_ string, r saga.Record) time.Duration { return r.Deadline }
func (*manualClock) Latest(string) saga.Record                      { return saga.Record{} }
func (*manualClock) ScheduleExpiry(string, saga.Record)             {}

// An attempt after the deadline writes the expiry. Its commit must not count as that of the statement.
func TestUnansweredExpiryConfirmsNoStatement(t *testing.T) {
	record := saga.Record{State: saga.Open, Owner: "ann", Turn: 1, Timeout: time.Second, Deadline: time.Second}
	for now, want := range map[time.Duration]bool{0: true, time.Minute: false} {
		clock := new(manualClock)
		begin := saga.TakeWithDeadline(clock, nil, "s", "ann", 0)
		play(t, begin, "read => open\ncommit => over")
		clock.now = now
		c := begin.End()
		play(t, c, "read "+record.String()+" => PUT\nunknown")
		if got := c.IsUnanswered(); got != want {
			t.Errorf("at %v, a commit confirms the statement: %v", now, got)
		}
	}
}

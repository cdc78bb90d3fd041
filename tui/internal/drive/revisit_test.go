package drive

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
	"conclave/util/text/phrase"
)

// startLine enters a line as the prompt does. It intervenes in a line that is in flight.
func startLine(t *testing.T, d *Driver, line string) {
	t.Helper()
	stmts := mustParse(t, line).stmts
	d.Player().Enter(Line{Text: line, Stmts: stmts, Intervenes: d.UnderWay()})
}

// playLine plays a line, and the clock after it, to the end.
func playLine(t *testing.T, d *Driver, line string) {
	t.Helper()
	for startLine(t, d, line); d.UnderWay(); {
		d.Player().Step()
	}
}

// pastCommit is an entry of the reference model of the left arrow, which is the list of the typed
// commits.
type pastCommit struct {
	txn        uint64
	numChanges int // up to and including its own statement
}

// typeCommits types five commits with other statements between them, and counts those that a
// warning counts.
func typeCommits(t *testing.T, d *Driver, r *rand.Rand) (commits []pastCommit, numChanges int) {
	for i := range 5 {
		line := "a: " + randomLine(r, []string{
			"INCR $k",
			"MSET $k 1 $l 2",
			"BEGIN ON $a; DELETE $l; PUT $m 1; COMMIT",
			"BEGIN; PUT $k 1; PREPARE p; COMMIT PREPARED p",
		})
		if r.IntN(2) == 0 {
			playLine(t, d, line)
		} else {
			enter(t, d, line)
		}
		numChanges += len(mustParse(t, line).stmts)
		// PREPARE and COMMIT PREPARED count as a statement each.
		if strings.Contains(line, "PREPARE") {
			commits = append(commits, pastCommit{d.client("a").LastTxn, numChanges - 1})
		}
		commits = append(commits, pastCommit{d.client("a").LastTxn, numChanges})

		other := pick(r,
			"b: GET bob", "b: BEGIN; GET zoe; COMMIT", "b: COMMIT", "WAL", "KILL n2; RECOVER n2",
			"b: INCR x; a: BACK",
			"b: INCR x; BACK", "$new: INCR x; BACK", "$new: INCR x; INCR x; BACK 2",
			"b: INCR x; $new: BACK")
		enter(t, d, strings.ReplaceAll(other, "$new", fmt.Sprint("new", i)))
		numChanges += map[string]int{"b: GET bob": 1, "b: BEGIN; GET zoe; COMMIT": 3}[other]
	}
	return commits, numChanges
}

// The left arrow visits every commit, newest first. From any depth, each way forward restores the
// whole run.
func TestRevisitsAgreeWithTheListOfCommits(t *testing.T) {
	waysForward := []func(*Driver){
		func(d *Driver) { d.Player().Skip() },
		func(d *Driver) { d.Player().Finish() },
		func(d *Driver) { d.Next() },
		func(d *Driver) {
			for d.Player().Status().IsRevisit {
				d.Step()
			}
		},
		func(d *Driver) {
			startLine(t, d, "DUP n1 n2")
			isRevisit := d.Player().Status().IsRevisit
			checkSame(t, "a change ends the revisit", fmt.Sprint(isRevisit), "false")
			startLine(t, d, "BACK")
			d.Player().Skip()
		},
	}
	for seed := range testsize.Pick(len(waysForward), 60) {
		r := rand.New(rand.NewPCG(uint64(seed), 2))
		d := New(newSessions(t), nil)
		commits, numChanges := typeCommits(t, d, r)
		present := fingerprint(d)
		for _, depth := range []int{3 + r.IntN(3), 1 + r.IntN(2)} {
			for i := range depth {
				want := commits[len(commits)-1-i]
				what := fmt.Sprintf("seed %d, %d commits back", seed, i+1)
				for left := d.revisit.present; d.revisit.present == left; {
					if note, err := d.Player().StepBack(); note != "" || err != nil {
						t.Fatal(what, note, err)
					}
				}
				later := numChanges - want.numChanges
				warning := "a change here undoes " + phrase.Count(later, "later statement")
				got := fmt.Sprintln(d.Scene(Room{}).Step.Subject, d.Player().Status().Warning)
				checkSame(t, what, got, fmt.Sprintln(want.txn, onlyIf(later > 0, warning)))
			}
			waysForward[seed%len(waysForward)](d)
			what := fmt.Sprintf("seed %d, after returning over %d commits", seed, depth)
			checkSame(t, what, fingerprint(d), present)
		}
	}
}

// After a fault has played to its ending, BACK restores all that the driver knew at the stop at
// which it was typed.
func TestBackReturnsToEveryStop(t *testing.T) {
	for _, line := range []string{"MSET joe 1 zoe 1", blockedCommit} {
		d := New(newSessions(t), nil)
		describe := func() string {
			return fmt.Sprintln(d.Player().Status(), d.shownTimers(), d.Steps(),
				d.activeResult, d.clock, d.sess.Cluster().TraceTotal())
		}
		startLine(t, d, line)
		for stop := 0; d.UnderWay(); stop++ {
			want := describe()
			playLine(t, d, "KILL n2 n3")
			startLine(t, d, "BACK")
			checkSame(t, fmt.Sprint(line, ", stop ", stop), describe(), want)
			d.Player().Step()
		}
	}
}

func TestRevisitDeliversNoResultTwice(t *testing.T) {
	d := New(newSessions(t), nil)
	enter(t, d, blockedCommit)
	if _, err := d.Player().StepBack(); err != nil {
		t.Fatal(err)
	}
	got := fmt.Sprint(d.UnderWay(), len(d.TakeResults()))
	checkSame(t, "in flight, and the number of results", got, "true 0")
}

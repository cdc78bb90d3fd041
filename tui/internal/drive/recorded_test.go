package drive

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// rehearsal is a dashboard at which a user acts out a demo.
type rehearsal struct {
	*Driver
	t     *testing.T
	saved string
}

func newRehearsal(t *testing.T) *rehearsal {
	r := &rehearsal{t: t}
	s, err := session.New(session.Config{WriteFile: func(_ string, data []byte) error {
		r.saved = string(data)
		return nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	r.Driver = New(s, mustParse(t, ""))
	return r
}

// crashAtCommitPoint acts out the demo that the empty dashboard suggests.
func (r *rehearsal) crashAtCommitPoint() {
	startLine(r.t, r.Driver, "BEGIN; PUT bob 1; PUT joe 2; PUT zoe 3; COMMIT")
	for !r.isAtCommitPoint() {
		r.Player().Step()
	}
	playLine(r.t, r.Driver, "KILL n1")
	playLine(r.t, r.Driver, "RECOVER n1")
}

// save returns what the statement SAVE writes, and the script with the steps, which the site stores.
func (r *rehearsal) save() (rewritten, stepped string) {
	if err := r.sess.Look(lang.Save{File: "talk.kv"}).Error; err != nil {
		r.t.Fatal(err)
	}
	files, err := r.sess.Tooling().SavedFiles("talk.kv")
	if err != nil {
		r.t.Fatal(err)
	}
	return r.saved, files["talk.kv"]
}

// present runs a script key by key. It returns the driver, and for each key the statements of the new results.
func present(t *testing.T, src string) (d *Driver, presses []string) {
	t.Helper()
	d = New(newSessions(t), mustParse(t, src))
	for !d.Ended() && d.Next() {
		var shown []string
		for _, r := range lastN(d.recentResults, d.numStepResults) {
			shown = append(shown, r.Statement)
		}
		if d.Spoke() {
			shown = []string{"SAY"}
		}
		if strings.Contains(d.Scene(Room{}).Step.Facts.Stop, atCommitPoint) {
			shown = append(shown, "commit point")
		}
		presses = append(presses, strings.Join(shown, ", "))
	}
	checkFinished(t, d)
	return d, presses
}

const rewrittenDemo = `CLUSTER NODES 3 SEED 1 => OK
BEGIN => OK
PUT bob 1 => OK
PUT joe 2 => OK
PUT zoe 3 => OK
BREAK n1 decision.logged => OK
COMMIT => WAITING
KILL n1
main: EXPECT ERROR OUTCOME_UNKNOWN
BREAK CLEAR => OK
RUN => OK
ADVANCE 400ms => OK
RECOVER n1 => OK
`

func TestSaveRewritesRehearsal(t *testing.T) {
	r := newRehearsal(t)
	r.crashAtCommitPoint()
	want := lang.SaveHeader("") + "\n" + rewrittenDemo
	rewritten, stepped := r.save()
	if rewritten != want {
		t.Errorf("SAVE wrote\n%s\nwant\n%s", rewritten, want)
	}

	// A file with steps is rewritten when it is saved again.
	again := newRehearsal(t)
	again.Driver = New(again.sess, mustParse(t, stepped))
	again.Go(100)
	if rewritten, _ := again.save(); rewritten != want {
		t.Errorf("after a replay, SAVE wrote\n%s\nwant\n%s", rewritten, want)
	}
}

func TestSaveKeepsSteps(t *testing.T) {
	for name, act := range map[string]func(r *rehearsal){
		"typed steps": func(r *rehearsal) {
			playLine(t, r.Driver, "KILL n1 AT votes.in; MSET joe 1 zoe 1")
			r.Player().HoldClock(true)
			playLine(t, r.Driver, "AUTO OFF; STEP TIMER; RUN; AUTO ON")
		},
		"the user's breakpoint": func(r *rehearsal) {
			playLine(t, r.Driver, "BREAK n2 recover.asked")
			r.crashAtCommitPoint()
		},
	} {
		r := newRehearsal(t)
		act(r)
		if rewritten, _ := r.save(); !strings.Contains(rewritten, "\nSTEP ") || strings.Contains(rewritten, "BREAK CLEAR") {
			t.Errorf("with %s, SAVE wrote\n%s", name, rewritten)
		}
	}
}

// Each statement here is typed at a crash point, but breakpoints would give another trace.
func TestSaveKeepsStepsIfTheReplayDiffers(t *testing.T) {
	r := newRehearsal(t)
	stepTo := func(node, point string) {
		for r.UnderWay() {
			r.Player().Step()
			if last := r.sess.Cluster().Trace(1)[0]; last.Node == node && last.Event == point {
				return
			}
		}
		t.Fatalf("%s has not reached %s", node, point)
	}
	playLine(t, r.Driver, "SET protocol three-phase")
	startLine(t, r.Driver, "MSET joe 1 zoe 2")
	stepTo("n2", "vote.sent")
	startLine(t, r.Driver, "other: PUT zoe 9")
	startLine(t, r.Driver, "KILL n3")
	stepTo("n2", "abort.received")
	playLine(t, r.Driver, "RECOVER n3")
	if rewritten, stepped := r.save(); rewritten != stepped {
		t.Errorf("SAVE wrote\n%s\nwant\n%s", rewritten, stepped)
	}
}

func TestOneKeyPressForEachTypedStatement(t *testing.T) {
	r := newRehearsal(t)
	r.crashAtCommitPoint()
	rewritten, stepped := r.save()
	withCaptions := strings.NewReplacer("\nBEGIN", "\nSAY One.\nBEGIN", "\nKILL n1\n", "\nKILL n1\nSAY Two.\n").Replace
	const writes = "BEGIN|PUT bob 1|PUT joe 2|PUT zoe 3|"
	for _, c := range []struct{ name, src, want string }{
		{"steps", stepped, "CLUSTER NODES 3 SEED 1, " + writes + "COMMIT, commit point|KILL n1, COMMIT|RECOVER n1"},
		{"rewritten", rewritten, "CLUSTER NODES 3 SEED 1, " + writes + "COMMIT, commit point|KILL n1, COMMIT|ADVANCE 400ms|RECOVER n1"},
		{"steps and captions", withCaptions(stepped), "SAY|" + writes + "COMMIT|KILL n1, COMMIT|SAY|RECOVER n1"},
		{"rewritten, and captions", withCaptions(rewritten), "SAY|" + writes + "COMMIT|KILL n1, COMMIT|SAY|ADVANCE 400ms|RECOVER n1"},
	} {
		d, presses := present(t, c.src)
		if got := strings.Join(presses, "|"); got != c.want {
			t.Errorf("%s: the key presses show\n%s\nwant\n%s", c.name, got, c.want)
		}
		for range presses {
			if moved, err := d.BackBeat(); !moved || err != nil {
				t.Fatalf("%s: going back has failed: %v", c.name, err)
			}
		}
		if d.nextStmt != 0 {
			t.Errorf("%s: as many keys lead back to statement %d", c.name, d.nextStmt)
		}
	}

	d := New(newSessions(t), mustParse(t, stepped))
	if err := d.Seek(12); err != nil {
		t.Fatal(err)
	}
	if step := d.Scene(Room{}).Step; step.Number != 12 || step.Count != 53 || step.Next != "KILL n1" {
		t.Errorf("step 12 is step %d of %d, and precedes %q", step.Number, step.Count, step.Next)
	}
	d.Step()
	if number := d.Scene(Room{}).Step.Number; number != 13 {
		t.Errorf("one event leads from step 12 to step %d", number)
	}
}

func TestOtherControlStatementsStaySteps(t *testing.T) {
	for _, body := range []string{
		"AUTO OFF; PUT a 1; STEP; RUN; AUTO ON; ADVANCE 1s",
		"BREAK onephase.logged; PUT a 1; BREAK CLEAR; RUN",
		"BREAK n1 onephase.logged; PUT a 1; RUN; BREAK CLEAR; RUN",
	} {
		src := lang.SaveHeader("") + "\n" + strings.ReplaceAll(body, "; ", "\n")
		if _, presses := present(t, src); len(presses) != strings.Count(body, ";")+1 {
			t.Errorf("%s takes the key presses %q", body, presses)
		}
	}
	if _, presses := present(t, "AUTO OFF\nPUT a 1\nSTEP POINT\nAUTO ON"); len(presses) != 4 {
		t.Errorf("a script that SAVE has not written takes the key presses %q", presses)
	}
}

// actAtRandom plays a commit, causes a fault, and repairs it. In a typical rehearsal the fault is at the commit point,
// and the repair follows the clock. In any other, both are at random stops.
func (r *rehearsal) actAtRandom(random *rand.Rand, isTypical bool) {
	stepUpTo := func(n int) {
		for ; n > 0 && r.UnderWay(); n-- {
			r.Player().Step()
		}
	}
	playLine(r.t, r.Driver, pick(random, "RESET", "RESET", "SET protocol three-phase", "SET protocol percolator",
		"SET protocol basic", "SET mode pessimistic", "SET latency 5ms", "CLUSTER REPLICAS 3"))
	startLine(r.t, r.Driver, pick(random, "BEGIN; PUT bob 1; PUT joe 2; PUT zoe 3; COMMIT", "MSET joe 1 zoe 2"))
	if !isTypical {
		stepUpTo(random.IntN(16))
	}
	for isTypical && !r.isAtCommitPoint() {
		r.Player().Step()
	}
	node := pick(random, "n1", "n1", "n2", "n3")
	fault, repair := "KILL "+node, "RECOVER "+node
	if random.IntN(4) == 0 {
		fault, repair = "PARTITION "+node, "HEAL"
	}
	if random.IntN(4) == 0 {
		startLine(r.t, r.Driver, pick(random, "LOCKS", "other: GET zoe", "GET bob", "SAY Look."))
	}
	startLine(r.t, r.Driver, fault)
	if isTypical || random.IntN(2) == 0 {
		stepUpTo(maxClockSteps)
	}
	stepUpTo(random.IntN(12))
	playLine(r.t, r.Driver, repair)
	playLine(r.t, r.Driver, "last: SCAN")
}

func TestRewrittenRehearsalsRepeatTheRun(t *testing.T) {
	for seed := range testsize.Pick(30, 300) {
		r := newRehearsal(t)
		isTypical := seed%2 == 0
		r.actAtRandom(rand.New(rand.NewPCG(uint64(seed), 0)), isTypical)
		rewritten, stepped := r.save()
		// The clock keeps its steps if it has stopped between two timers of one instant, which ADVANCE cannot do.
		firstStep, endOfPause := strings.Index(rewritten, "\nSTEP "), strings.Index(rewritten, "\nBREAK CLEAR")
		if isTypical && (endOfPause < 0 || (0 <= firstStep && firstStep < endOfPause)) {
			t.Errorf("seed %d: the pause is no breakpoint in\n%s", seed, rewritten)
		}
		for _, src := range []string{rewritten, stepped} {
			d, presses := present(t, src)
			got, want := d.sess.Cluster(), r.sess.Cluster()
			if !slices.Equal(got.Trace(0), want.Trace(0)) || got.Now() != want.Now() || got.LastTS() != want.LastTS() {
				t.Fatalf("seed %d: this script ends otherwise than the run:\n%s", seed, src)
			}
			if shown := fmt.Sprint(presses); strings.Contains(shown, "STEP") || strings.Contains(shown, "BREAK") {
				t.Fatalf("seed %d: the key presses show %s of\n%s", seed, shown, src)
			}
		}
	}
}

package session

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/schedule"
	"conclave/util/testutil/testsize"
)

// randomSchedule returns a schedule of up to four transactions on three items. Each one ends.
func randomSchedule(r *rand.Rand) (steps []play.Step) {
	for open := []int{1, 2, 3, 4}[:2+r.IntN(3)]; len(open) > 0; {
		i := r.IntN(len(open))
		step := play.Step{Kind: "rrrwwwSXcca"[r.IntN(11)], Txn: open[i]}
		if step.Ends() {
			open = slices.Delete(open, i, i+1)
		} else {
			step.Item = string(rune('A' + r.IntN(3)))
		}
		steps = append(steps, step)
	}
	return steps
}

func lastValue(results []Result) string { return results[len(results)-1].Value.S }

func TestNotesOnItems(t *testing.T) {
	for steps, want := range map[string]string{
		"r1[x0] r2[x0] w1[x1] c1 w2[x2] c2": "x0 and x1 are treated as different items. If they are versions of x,",
		"r₁(x₀) w₂(x₂) c₁ c₂":               "versions of x,",
		"R1(Y_0,0) W1(Y_1,20) C1":           "versions of Y,",
		"r1(x) w2(X) c1 c2":                 "x and X differ only in case",
		"w1(A1) w1(A2) c1":                  "",
		"r1(A1) r1(A2) c1":                  "",
		"w1(1) w2(2) c1 c2":                 "",
	} {
		for _, keyword := range []string{"SCHEDULE ", "PLAY "} {
			results := exec(t, newOnEngine(t, Config{}), keyword+steps)
			notes := sentencesOf(results[len(results)-1:])
			hasNote := strings.Contains(notes, "different items")
			wantsNote := want != ""
			if hasNote != wantsNote || !strings.Contains(notes, want) {
				t.Errorf("%s%s: the notes are %q, want %q", keyword, steps, notes, want)
			}
		}
	}
}

// Under locking, the order that PLAY reports must be one that strict two-phase locking allows without a
// wait. It must not depend on stepping, and a saved script and BACK must reproduce it.
func TestPlayRandomSchedules(t *testing.T) {
	victims, reordered := 0, 0
	for seed := range uint64(testsize.Scale(30, 150, 600)) {
		steps := randomSchedule(rand.New(rand.NewPCG(seed, 0)))
		latency := []string{"10us 90us", "1ms 20ms"}[seed%2]
		setup := fmt.Sprintf("CLUSTER SEED %d LATENCY %s SITES A=0 | B=0 C=0\nSET mode locking\n"+
			"SET deadlock %s\n", seed, latency, []string{"detect", "wait-die", "wound-wait"}[seed%3])
		line := "PLAY " + play.Format(steps)
		written := files{}
		s := newOnEngine(t, Config{WriteFile: written.write})
		order := lastValue(exec(t, s, setup+line))
		checkStrict2PL(t, setup+line, order)
		if open := s.cluster.TxnViews(); len(open) > 0 || s.play.isActive {
			t.Fatalf("%s%s: it has left %+v", setup, line, open)
		}
		exec(t, s, "SAVE it.kv")
		checkScriptPasses(t, "it.kv", written["it.kv"])

		stepped := exec(t, s, "BACK\nAUTO OFF\n"+line)
		for s.play.isActive {
			stepped = exec(t, s, "STEP")
		}
		if got := lastValue(stepped); got != order {
			t.Fatalf("%s%s: the order is %s, but with STEP %s", setup, line, order, got)
		}
		if strings.Count(order, "a") > strings.Count(line, " a") {
			victims++
		} else if "PLAY "+order != line {
			reordered++
		}
	}
	if victims < 5 || reordered < 5 {
		t.Errorf("only %d schedules had a victim, and %d others a deferred step", victims, reordered)
	}
}

// A run of several PLAYs, between which sessions are killed and victims begin again, must be saved as a
// script that passes.
func TestSeveralPlaysAreSaved(t *testing.T) {
	between := []string{"KILL T%d", "KILL T%d", "T%d: COMMIT", "T%d: ROLLBACK; BEGIN RETRY", "ADVANCE %d0s",
		"AFTER 1ms KILL T%d", "PLAY T%d: read(A); A := A + 1; write(A); B := A", "PLAY a%d"}
	for seed := range uint64(testsize.Scale(30, 150, 4000)) {
		r := rand.New(rand.NewPCG(seed, 1))
		script := fmt.Sprintf("CLUSTER SEED %d LATENCY 100us 900us SITES A=0 | B=0 C=0\nSET mode locking\n"+
			"SET deadlock %s\n", seed, []string{"detect", "wait-die", "wound-wait"}[seed%3])
		for range 2 { // the second schedule has the sessions' next transactions
			for part := range slices.Chunk(randomSchedule(r), 2+r.IntN(4)) {
				script += "PLAY " + play.Format(part) + "\n"
				script += fmt.Sprintf(between[r.IntN(len(between))], 1+r.IntN(3)) + "\n"
			}
		}
		written := files{}
		exec(t, newOnEngine(t, Config{WriteFile: written.write}), script+"SAVE it.kv")
		checkScriptPasses(t, "it.kv", written["it.kv"])
		if t.Failed() {
			t.Fatal(script)
		}
	}
}

func TestPlayComputesValues(t *testing.T) {
	for steps, want := range map[string]string{
		"r1(A) w1(A=A-50) w1(B=A*A) c1":                       "A=50 B=2500\n",
		"r1(A) w1(A=-(A+20)*0.1/8 - -2) c1":                   "A=0.5\n",
		"T1: READ(A,t); t := t*2; WRITE(B,t); end":            "B=200\n",
		"r1(A) w1(A=A+1) a1 r2(A) w2(B=A) c2":                 "A=100 B=100\n",
		"r1(A) r2(A) w1(A=A-50) w2(A=A+10) c1 c2":             "A=110 with no concurrency control; committed: A=50\n",
		"r1(A)\nT1: INCR A 5\nPLAY w1(A=A*2) w1(B=1/(A-210))": "division by zero",
		"r1(A) c1\nPLAY w1(A=A+1)":                            "A is not set",
		"r1(A) w1(A=A-10) r2(A) w2(A=A*2) a1 c2":              "r2(A)=90, w2(A)=180, a1 restores the old A",
		"r2(A) w1(A=A+1)":                                     "A is not set",
		"r1(A) w1(A=a+1)":                                     "read(a) or a:=5",
		"r1(Z) w1(A=Z+1)":                                     "Z has no value",
		"w1(A) w1(B=A+1)":                                     `A is "T1", which is not a number`,
		"read(A); t := A/0; A := A-t; write(A)":               "w1(A) writes the text T1: division",
		"r1(A) w1(A=f(A))":                                    "can only have numbers",
	} {
		results := exec(t, newOnEngine(t, Config{}), "PUT A 100\nPLAY "+steps)
		if got := sentencesOf(results); !strings.Contains(got, want) {
			t.Errorf("%s: want %q in\n%s", steps, want, got)
		}
	}
}

func TestPlayAfterCrash(t *testing.T) {
	const transfer = "\nPLAY r1(a) r1(k) w1(k=k-50) r1(z) w1(z=z+50) c1"
	for fault, wants := range map[string][]string{
		"KILL n2 AT vote.sent":       {"committed: k=(n2 is down) z=100"},
		"KILL n1 AT decision.logged": {"k=(in doubt) z=(in doubt)", "the outcome of T1", "Its ID is T3, so STATUS T3"},
	} {
		got := sentencesOf(exec(t, newOnEngine(t, Config{}), "PUT k 100; PUT z 50\n"+fault+transfer))
		for _, want := range wants {
			if !strings.Contains(got, want) {
				t.Errorf("%s: want %q in\n%s", fault, want, got)
			}
		}
	}
}

func checkStrict2PL(t *testing.T, script, order string) {
	t.Helper()
	steps, err := lang.ParseSteps(strings.NewReplacer("S", "r", "X", "w").Replace(order), lang.Pos{})
	if err != nil {
		t.Fatalf("%s: order %s: %v", script, order, err)
	}
	for _, v := range schedule.New(steps).Verdicts() {
		if v.Property == "strict-2pl" && v.Holds != "yes" {
			t.Fatalf("%s: order %s: %s", script, order, v.Reason)
		}
	}
}

func TestPlayFailsScriptOnlyIfNoVictim(t *testing.T) {
	for script, want := range map[string]string{
		"PLAY r1(x) r2(x) w1(x) w2(x) c1 c2":                   "",
		"SET mode locking\nPLAY r1(x) r2(x) w1(x) w2(x) c1 c2": "",
		"KILL n3\nPLAY r1(x) c1":                               "add `T1: EXPECT ERROR UNAVAILABLE`",
	} {
		s := newOnEngine(t, Config{Policy: Stop})
		exec(t, s, script)
		s.End()
		got := fmt.Sprint(s.Failures())
		if (want == "") != (s.Failures() == nil) || !strings.Contains(got, want) {
			t.Errorf("%s: the failures are %s, want %q", script, got, want)
		}
	}
}

func TestInterruptedPlaySkipsTheRest(t *testing.T) {
	s := newOnEngine(t, Config{})
	s.cluster.StopAt(1) // like Ctrl-C after the first event
	results := exec(t, s, "PLAY w1(x) r2(x) c1 c2")
	last := results[len(results)-1]
	want := "(w1(x), done) (r2(x), failed) (c1, skipped) (c2, skipped)"
	if got := strings.Join(last.Rows.Tuples(), " "); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if r := exec(t, s, "PUT y 1\nBACK\nGET x"); !r[len(r)-1].Value.Null {
		t.Error("after BACK, c1 has run")
	}
}

func TestPlayNotesUnexpectedAges(t *testing.T) {
	const note = "T1 is younger than T2; to change that, start the schedule with b1"
	for steps, want := range map[string]bool{"w2(x) w1(x)": true, "b1 w2(x) w1(x)": false} {
		results := exec(t, newOnEngine(t, Config{}), "SET deadlock wait-die; PLAY "+steps)
		got := slices.ContainsFunc(results, func(r Result) bool { return slices.Contains(r.Notes, note) })
		if got != want {
			t.Errorf("%s: the note is there: %v", steps, got)
		}
	}
}

// sentencesOf returns the sentences and notes of results, one to a line.
func sentencesOf(results []Result) string {
	var lines []string
	for _, r := range results {
		lines = slices.Concat(lines, r.Told, r.Notes)
		for _, w := range r.Warnings {
			lines = append(lines, w.Message)
		}
		if r.Error != nil {
			lines = append(lines, r.Error.Message)
		}
	}
	return strings.Join(lines, "\n") + "\n"
}

func TestSentencesAboutLocks(t *testing.T) {
	const swapped = "PLAY r2(A) r1(B) w1(A)\n" // the session T2 runs the transaction T1
	for script, want := range map[string]string{
		swapped:                "for A: T2 holds it",
		swapped + "PLAY w2(B)": "T1 waits for T2 in a cycle; T1 is the youngest",
		swapped + "LOCKS":      "T1 is in session T2, T2 is in session T1\n",
		swapped + "PLAY r3(C)": "still open: T1, T2, T3\n",

		swapped + "PLAY w2(B)\nPLAY b1 r1(A)": "T1 had failed before",

		"PLAY r1(A) w2(A) r3(A)":                       "for A: queued behind T2",
		"a: BEGIN; GET A\nb: BEGIN; GET A\nc: PUT A 1": "for A: T1 and T2 hold it",
	} {
		results := exec(t, newOnEngine(t, Config{}), "SET mode locking\n"+script)
		if got := sentencesOf(results); !strings.Contains(got, want) {
			t.Errorf("%s: want %q in\n%s", script, want, got)
		}
	}
}

func TestRollbackOfAVictimIsNoSecondAbort(t *testing.T) {
	s := newOnEngine(t, Config{})
	results := exec(t, s, "SET mode locking; SET deadlock wait-die\nPLAY b1 b2 b3 w2(Q) w1(Q) w3(Q)\nT3: ROLLBACK")
	if got, want := lastValue(results), "b1 b2 b3 w2(Q) a3"; got != want {
		t.Errorf("the order is %q, want %q", got, want)
	}
}

func TestKilledSessionGetsNoResultOfItsStep(t *testing.T) {
	s := newOnEngine(t, Config{})
	exec(t, s, "SET mode locking\nPLAY w1(A) r2(A)\nKILL T2")
	if results := exec(t, s, "T1: COMMIT"); len(results) != 1 {
		t.Errorf("COMMIT has %d results, want only its own", len(results))
	}
}

func TestResultSaysWhoseIDItShows(t *testing.T) {
	for line, want := range map[string]string{
		"T1: ROLLBACK":            "T2 is in session T1",
		"T1: PREPARE p":           "T2 is in session T1",
		"PUT z 1":                 "T5 is in session main",
		"KILL T1":                 "T2 of session T1 was left open",
		"SET protocol percolator": "apply to T2 of session T1, T3 and T4",
	} {
		s := newOnEngine(t, Config{})
		exec(t, s, "PUT A 1; PLAY w1(A) r2(A) r5(A)")
		if got := sentencesOf(exec(t, s, line)); !strings.Contains(got, want) {
			t.Errorf("%s: want %q in\n%s", line, want, got)
		}
	}
}

func TestRunFinishesPlayAfterDeferredTimers(t *testing.T) {
	for numTimers := 1; numTimers <= 3; numTimers++ {
		s := newOnEngine(t, Config{})
		exec(t, s, "AUTO OFF\nPLAY r1(X) c1\nEXISTS bob"+strings.Repeat("\nAFTER 0s INCR bob", numTimers))
		if got, want := lastValue(exec(t, s, "x: RUN")), "r1(X) c1"; got != want {
			t.Errorf("%d timers: RUN ends with %q, want the order %q", numTimers, got, want)
		}
		if results := exec(t, s, "x: MESSAGES"); len(results) != 1 {
			t.Errorf("%d timers: the next statement has %d results", numTimers, len(results))
		}
	}
}

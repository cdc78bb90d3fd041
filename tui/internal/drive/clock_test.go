package drive

import (
	"fmt"
	"strings"
	"testing"

	"conclave/engine/tooling"
)

// watchOf returns a watch with a timer for each word, whose deadlines are 1, 2 and so on. A word is
// the kind of the timer (n: needed, r: needed by Raft, u: not needed) and the number of its
// restarts. The word "event" stands for a message that arrives at that place in the order.
func watchOf(words string) *pendingWork {
	w := &pendingWork{rounds: map[tooling.TimerID]timerRound{}}
	for word := range strings.FieldsSeq(words) {
		if word == "event" {
			w.HasEvents = true
			continue
		}
		id := tooling.TimerID{
			Node:  fmt.Sprint("n", len(w.Timers)),
			Range: onlyIf(word[0] == 'r', "r1"),
		}
		w.IsTimerNext = w.IsTimerNext || !w.HasEvents
		w.Timers = append(w.Timers, tooling.Timer{
			TimerID:  id,
			Deadline: int64(len(w.Timers) + 1),
			IsNeeded: word[0] != 'u',
		})
		w.rounds[id] = timerRound{restarts: int(word[1] - '0'), isRepeated: word[1] != '0'}
	}
	return w
}

func TestWhatTheClockDoesNext(t *testing.T) {
	for timers, want := range map[string]string{
		"":               "stops",
		"u0":             "stops, skips",
		"n0 n0":          "counts down to 1",
		"n0 event":       "counts down to 1",
		"event n0":       "",
		"event n3":       "",
		"n1 event n0":    "",
		"u0 n1 n0 n0":    "counts down to 3, skips",
		"n2":             "skips",
		"r7":             "skips",
		"n3 r8 u0":       "stops, skips",
		"n3 n2 n3":       "idles until 2ns, skips",
		"u3 r8 n0 n0":    "counts down to 3, idles until 3ns, skips",
		"n3 u0 n0":       "counts down to 3, skips",
		"n3 n3 event n0": "",
	} {
		w := watchOf(timers)
		next, isCountdown := w.countdown()
		w.noteNextStep()
		wakes, isIdle := w.timerAfterExhausted()
		checkSame(t, timers, joined(", ",
			onlyIf(!w.canChange(), "stops"),
			onlyIf(isCountdown, fmt.Sprint("counts down to ", next.Deadline)),
			onlyIf(isIdle, fmt.Sprintf("idles until %dns", wakes.Deadline)),
			onlyIf(w.runsAtOnce, "skips"),
		), want)
	}
}

func TestOnlyAFreshTimerEndsARepeatedRound(t *testing.T) {
	for timers, want := range map[string]bool{
		"event n0":    true,
		"n1 event n0": true,
		"n0 event n1": false,
	} {
		w := watchOf(timers)
		w.runsAtOnce = true
		w.noteNextStep()
		checkSame(t, timers, fmt.Sprint(w.runsAtOnce), fmt.Sprint(want))
	}
}

// Each line changes only one of the things that count as progress, or none of them.
func TestWhatCountsAsProgress(t *testing.T) {
	d := New(newSessions(t), nil)
	for _, c := range []struct {
		line       string
		isProgress bool
	}{
		{"PUT a 1", true},
		{"BEGIN", true},
		{"GET zoe; ADVANCE 1ms", false},
		{"LOCK zoe", true},
		{"KILL n2", true},
		{"CLUSTER REPLICAS 3", true},
		{"PARTITION n1 | n2 | n3; ADVANCE 1s", true},
		{"ADVANCE 1s", false},
	} {
		before := progressOf(d.sess.Cluster())
		enter(t, d, c.line)
		hasProgressed := progressOf(d.sess.Cluster()) != before
		checkSame(t, c.line, fmt.Sprint(hasProgressed), fmt.Sprint(c.isProgress))
	}
}

const blockedCommit = "BEGIN ON n1; MSET joe 1 zoe 1; KILL n1 AT votes.in; COMMIT"

func TestWhichStatementsLetTimeRun(t *testing.T) {
	for line, want := range map[string]bool{
		"GET tom": true, "ADVANCE 1ms": true, "STEP; PUT tom 1": true, "HEAL; WAL": true,
		"WAL": false, "STEP POINT": false, "STEP TIMER": false, "DELIVER m1": false,
		"SOURCE none.kv":                     false,
		"LOAD read CLIENTS 1 KEYS 2 FOR 1ms": false, "GET tom; STEP": false, "GET tom; BACK": false,
	} {
		d := New(newSessions(t), nil)
		enter(t, d, blockedCommit)
		for startLine(t, d, line); d.UnderWay() && !d.Player().Status().IsClockRunning; {
			d.Player().Step()
		}
		checkSame(t, line, fmt.Sprint(d.Player().Status().IsClockRunning), fmt.Sprint(want))
	}
}

func TestWhichStatementsReviveExhaustedRetries(t *testing.T) {
	d := New(newSessions(t), nil)
	playLine(t, d, blockedCommit)
	stopped := d.Place()
	for line, want := range map[string]bool{
		"GET tom":       false,
		"SELECT 1;":     false,
		"HEAL; BACK":    false,
		"HEAL":          true,
		"HEAL; GET tom": true,
	} {
		enter(t, d, line)
		checkSame(t, line, fmt.Sprint(d.Player().Status().NeedsTime), fmt.Sprint(want))
		if err := d.Undo(stopped); err != nil {
			t.Fatal(err)
		}
	}
}

func TestClockStopsAtItsLimits(t *testing.T) {
	for limit, approach := range map[string]func(*Driver){
		"5,000 steps":                func(d *Driver) { d.numEventsRun = 4998 },
		"600 steps without progress": func(d *Driver) { d.pending.stepsWithoutProgress = 598 },
	} {
		d := New(newSessions(t), nil)
		enter(t, d, blockedCommit)
		// Each time, the clock starts with new counts.
		for range 2 {
			d.Player().HoldClock(false)
			counts := fmt.Sprint(d.Steps(), d.pending.stepsWithoutProgress)
			checkSame(t, "the counts at the start", counts, "0 0")
			approach(d)
			for _, want := range []string{"true false", "false true"} {
				d.stepEvent()
				status := d.Player().Status()
				got := fmt.Sprint(status.IsClockRunning, status.NeedsTime)
				checkSame(t, "runs, and needs time, near "+limit, got, want)
			}
		}
	}
}

// Going back must not see the restarts of timers that later steps have counted.
func TestClockRepeatsItsStopsAfterGoingBack(t *testing.T) {
	d := New(newSessions(t), nil)
	enter(t, d, blockedCommit)
	d.Player().HoldClock(false)
	start := d.Place()
	var runs [2]string
	for i := range runs {
		countdowns := map[string]bool{}
		for ; d.UnderWay(); d.Player().Step() {
			runs[i] += fmt.Sprintln(d.Player().Status(), d.shownTimers())
			if timer, ok := d.pending.countdown(); ok {
				name := fmt.Sprint(timer.TimerID)
				checkSame(t, "a repeated timer counts down again: "+name,
					fmt.Sprint(countdowns[name]), "false")
				countdowns[name] = true
			}
		}
		runs[i] += fingerprint(d)
		if err := d.Undo(start); err != nil {
			t.Fatal(err)
		}
	}
	checkSame(t, "the second run", runs[1], runs[0])
}

func TestFaultMakesRepeatedTimersCountDownAgain(t *testing.T) {
	d := New(newSessions(t), nil)
	enter(t, d, blockedCommit)
	d.Player().HoldClock(false)
	for d.UnderWay() && (d.pending.HasEvents || d.shownTimers() != nil) {
		d.stepEvent()
	}
	startLine(t, d, "WAL")
	checkSame(t, "the timers after an inspection",
		fmt.Sprint(d.UnderWay(), len(d.shownTimers())), "true 0")
	startLine(t, d, "VOTE n2 NO")
	checkSame(t, "the timers of n2 and n3 after a fault", fmt.Sprint(len(d.shownTimers())), "2")
}

func TestProgressEndsARepeatedRound(t *testing.T) {
	d := New(newSessions(t), nil)
	var w pendingWork
	w.observe(d.sess)
	w.runsAtOnce, w.stepsWithoutProgress = true, 7
	for _, c := range [][2]string{{"GET a", "true 7"}, {"PUT a 1", "false 0"}} {
		enter(t, d, c[0])
		w.observe(d.sess)
		got := fmt.Sprint(w.runsAtOnce, w.stepsWithoutProgress)
		checkSame(t, "repeats, and steps without progress, after "+c[0], got, c[1])
	}
}

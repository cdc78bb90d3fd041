package saga_test

import (
	"fmt"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/once"
	"conclave/repl/saga"
)

var outcomes = map[string]error{
	"commit":   nil,
	"unknown":  view.Errorf(engine.ErrOutcomeUnknown, "No reply."),
	"conflict": view.Errorf(engine.ErrConflict, "A conflict."),
	"down":     view.Errorf(engine.ErrUnavailable, "A node is down."),
	"failed":   view.Errorf(engine.ErrConditionFailed, "A condition fails."),
}

// play runs the lines of a dialogue against a call. Each is "action => want", and want must be part
// of the action's result. In a record, | separates the lines.
//
//	read RECORD    the result is the writes, or "nothing"
//	commit, unknown, conflict, down, failed    ends the attempt; the result is again, retry or over
//	result         the error or the message, and whether the client holds the saga
//	orphan         the client disconnects
func play(t *testing.T, c *saga.Call, dialogue string) {
	t.Helper()
	for line := range strings.Lines(strings.TrimSpace(dialogue)) {
		action, want, _ := strings.Cut(strings.TrimSpace(line), " => ")
		var got string
		switch word, record, _ := strings.Cut(action, " "); word {
		case "read":
			record, got = strings.ReplaceAll(record, "|", "\n"), "nothing"
			c.StepKey(record)
			if writes := c.Read(record); writes != nil {
				got = strings.ReplaceAll(writes.String(), `\n`, "|")
			}
		case "result":
			got = fmt.Sprintf("%v %s mine=%t", c.Err, c.Told, c.Mine)
		case "orphan":
			c.Orphan()
		default:
			got = map[once.Next]string{once.Again: "again", once.Retry: "retry", once.Over: "over"}[c.Ended(outcomes[word])]
		}
		if !strings.Contains(got, want) {
			t.Fatalf("%s: got %s, want %s", action, got, want)
		}
	}
}

func take() *saga.Call   { return saga.Take("s", "bob") }
func cancel() *saga.Call { return begunSaga().Cancel() }
func end() *saga.Call    { return begunSaga().End() }

func doStep() *saga.Call {
	return begunSaga().Do(lang.Do{Writes: lang.Writes{lang.Put{Key: "b", Value: "1"}},
		Undo: lang.Writes{lang.Put{Key: "b", Value: "0"}}})
}

// Each dialogue has a record that changes between two attempts, or an attempt that fails.
var dialogues = map[string]struct {
	call     func() *saga.Call
	dialogue string
}{
	"a new saga": {take, `read done NONE => "open owner=bob turn=2 steps=0"
		commit => over
		result => <nil> saga s begins mine=true`},
	"a takeover": {take, `read open ONE => "open owner=bob turn=2 steps=1|0.1 a UNDO PUT a 0"
		commit => over
		result => saga s is taken over from ann mine=true`},
	"a takeover without a reply has committed": {take, `read open NONE => turn=2
		unknown => retry
		read open owner=bob turn=2 steps=0 => nothing
		result => mine=true`},
	"another client has taken the same turn": {take, `read open NONE => turn=2
		unknown => retry
		read open owner=eve turn=2 steps=0 => owner=bob turn=3`},
	"the same client had an earlier turn": {take, `read open owner=bob turn=1 steps=0 => turn=2
		unknown => retry
		read open owner=bob turn=1 steps=0 => owner=bob turn=2`},
	"a namesake has taken the same turn": {take, `read open NONE => turn=2
		conflict => again
		read open owner=bob turn=2 steps=0 => owner=bob turn=3`},
	"a compensation is taken over without its client": {take, `read stuck ONE => "undoing owner=bob turn=2
		orphan
		conflict => again
		read stuck ONE => "undoing owner=bob turn=2
		unknown => retry
		read undoing ONE => "undoing owner=bob turn=2
		commit => again
		result => mine=false`},
	"the saga has begun again before a takeover of its compensation": {take, `read undoing ONE => turn=2
		conflict => again
		read open owner=eve turn=2 steps=0 => nothing
		result => eve has taken over saga s`},
	"a damaged record": {take, `read nonsense => nothing
		result => is not a saga record`},

	"a step without a reply has committed": {doStep, `read open ONE => steps=2
		unknown => retry
		read open owner=ann turn=1 steps=2|0.1 a UNDO PUT a 0|1.1 b UNDO PUT b 0 => nothing
		result => <nil> step 2 of saga s is done mine=true`},
	"a step without a reply has committed before a takeover": {doStep, `read open NONE => steps=1
		unknown => retry
		read open owner=eve turn=2 steps=1|1.1 b UNDO PUT b 0 => nothing
		result => <nil> step 1 of saga s is done mine=true`},
	"a step without a reply has been compensated after a takeover": {doStep, `read open NONE => steps=1
		unknown => retry
		read undone owner=eve turn=2 steps=0|1.1 b UNDO PUT b 0 => nothing
		result => <nil> step 1 of saga s is done, but has been compensated since`},
	"the record was deleted, and another owner has a step with the same ID": {doStep, `read open NONE => steps=1
		unknown => retry
		read open owner=eve turn=1 steps=1|1.1 b UNDO PUT b 0 => nothing
		result => eve has taken over`},
	"another turn has a step in its place": {doStep, `read open NONE => steps=1
		unknown => retry
		read open owner=eve turn=2 steps=1|2.1 b UNDO PUT b 0 => nothing
		result => so ann has no saga now.  mine=false`},
	"the record is deleted": {doStep, `read => nothing
		result => saga/s was deleted`},
	"the saga has ended": {doStep, `read done NONE => nothing
		result => saga s has ended`},
	"an open saga has a compensated step": {doStep, `read open owner=ann turn=1 steps=0|0.1 a => nothing
		result => is not a saga record`},
	"a step without its client is not repeated": {doStep, `read open NONE => PUT b 1
		orphan
		unknown => over
		result => No reply.`},
	"an unread record aborts a step that cannot have committed": {doStep, `down => again`},
	"the first step fails": {doStep, `read open NONE => PUT b 1
		failed => again
		read open NONE => "undone
		commit => over
		result => A condition fails. The saga s is undone: it had no step yet.  mine=false`},
	"a step fails after the pivot": {doStep, `read PIVOT => PUT b 1
		failed => again
		down => over
		result => A condition fails. Step 1 has no UNDO, so saga s stays open: try this step again.  mine=true`},
	"the abort itself is refused": {doStep, `read open ONE => PUT b 1
		failed => again
		read open ONE => "undoing
		failed => over
		result => A condition fails.`},
	"a compensation fails for good": {cancel, `read open ONE => "undoing
		commit => again
		result => mine=false
		read undoing ONE => PUT a 0
		failed => again
		read undoing ONE => "stuck
		commit => over
		result => Step 1 of saga s cannot be compensated: A condition fails.`},
	"an abort without a reply has committed": {cancel, `read open ONE => "undoing
		unknown => retry
		read undoing ONE => PUT a 0
		unknown => retry
		read undone owner=ann turn=1 steps=0|0.1 a UNDO PUT a 0 => nothing
		result => <nil> saga s is undone: step 1 (a) mine=false`},
	"a compensation is fenced off": {cancel, `read open ONE => "undoing
		commit => again
		read undoing owner=eve turn=2 steps=1|0.1 a UNDO PUT a 0 => nothing
		result => eve has taken over`},
	"a compensation pauses after ten conflicts": {cancel, `read open ONE => "undoing` +
		strings.Repeat("\nconflict => again", once.MaxAttempts) + "\nconflict => retry"},
	"a compensation cannot be parsed": {cancel, `read undoing owner=ann turn=1 steps=1|0.1 a UNDO FROB => nothing
		result => is not a saga record`},
	"an archived step is missing": {cancel, `read undoing owner=ann turn=1 steps=1 archived=1 pivot=0|0.2 a UNDO PUT a 0 => nothing
		result => saga/s/steps/1 no longer holds a step`},
	"CANCEL after the pivot": {cancel, `read PIVOT => nothing
		result => step 1 of saga s has no UNDO, so nothing is undone`},
	"END of an undone saga": {end, `read undone NONE => nothing
		result => saga s is undone, so it cannot continue`},
	"a step of a saga that is undoing": {doStep, `read undoing ONE => nothing
		result => saga s is undoing, so it cannot continue`},
	"another owner has the same turn": {cancel, `read open owner=eve turn=1 steps=0 => nothing
		result => eve has taken over`},
	"a compensation finds a new run with its turn": {cancel, `read open ONE => "undoing
		commit => again
		read open ONE => nothing`},
	"END without a reply has committed": {end, `read open ONE => "done
		unknown => retry
		read done ONE => nothing
		result => <nil> saga s is done: 1 step mine=false`},
	"END without a reply fails for good": {end, `read open ONE => "done
		unknown => retry
		read open ONE => "done
		failed => over
		result => A condition fails.`},
}

func TestAttemptsOfACall(t *testing.T) {
	records := strings.NewReplacer("ONE", "owner=ann turn=1 steps=1|0.1 a UNDO PUT a 0", "NONE",
		"owner=ann turn=1 steps=0", "PIVOT", pivotRecord)
	for name, test := range dialogues {
		t.Run(name, func(t *testing.T) {
			play(t, test.call(), strings.ReplaceAll(records.Replace(test.dialogue), "\n0.1", "|0.1"))
		})
	}
}

// The second of two equal steps must not take the first for its own attempt.
func TestStepsHaveDistinctIDs(t *testing.T) {
	first := doStep()
	play(t, first, "read "+openRecord+" => |1.1 b UNDO PUT b 0\ncommit => over\nresult => step 1 of saga s is done")
	second := first.Do(lang.Do{Writes: lang.Writes{lang.Put{Key: "b", Value: "1"}}})
	if step, isRunning := second.Running(); step.ID != "1.2" || !isRunning || second.Doing() != "step 2 of saga s" {
		t.Errorf("%s is %+v", second.Doing(), step)
	}
	play(t, second, `read open owner=ann turn=1 steps=1|1.1 b UNDO PUT b 0 => |1.2 b"`)
}

func TestBoundsOfTheArchive(t *testing.T) {
	for archive, isValid := range map[string]bool{
		"archived=2 pivot=2\n1.3 a": true, "archived=2 pivot=3\n1.3 a": false, "archived=2 pivot=-1\n1.3 a": false,
		"archived=2 pivot=0": false, "archived=4194304 pivot=0\n1.3 a": true, "archived=4194305 pivot=0\n1.3 a": false,
	} {
		if _, ok := saga.Parse(openRecord + " " + archive); ok != isValid {
			t.Errorf("%q is valid: %v", archive, ok)
		}
	}
	r, _ := saga.Parse(openRecord + " archived=1 pivot=0\n1.2 a")
	if all := r.WithAllSteps("s", func(string) string { return "" }); fmt.Sprint(all.Steps) != "[{ ? } {1.2 a }]" {
		t.Errorf("the steps are %v", all.Steps)
	}

	// A pivot forbids the abort wherever it is, and the message has its number.
	for _, before := range []int{31, 32, 33} {
		r := start(t, 1)
		r.exec("SAGA s; " + steps(before) + "; DO PUT mail 1")
		for range 2 {
			got := r.exec("SAGA CANCEL; " + steps(1))[0].Error
			if got == nil || !strings.HasPrefix(got.Message, fmt.Sprint("step ", before+1, " of")) {
				t.Errorf("after %d steps: %v", before, got)
			}
		}
	}
}

func TestMessagesOfALongCompensation(t *testing.T) {
	told := start(t, 1).exec("SAGA s; " + steps(7) + "; SAGA CANCEL")[9].Told[0]
	if !strings.HasSuffix(told, "step 4 (n), step 3 (n), 2 more") {
		t.Error(told)
	}
	c := doStep()
	play(t, c, "read open owner=ann turn=1 steps=0 => PUT\nfailed => again")
	locked := c.Overdue(view.Errorf(engine.ErrLocked, "It is locked.")).(*engine.Error)
	if locked.Kind != engine.ErrLocked || !strings.Contains(locked.Message, "as time passes") ||
		!strings.HasPrefix(locked.Message, "A condition fails. The compensation has to wait: It is locked.") {
		t.Errorf("%+v", locked)
	}
}

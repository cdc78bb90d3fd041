package session

import (
	"fmt"
	"strings"
	"testing"

	"conclave/repl/lang"
)

// mistake is typed in session a, and its last line offers a fix. The fix must have the same effect as
// correct would have had. Both follow setup. A slash separates lines.
type mistake struct{ setup, typed, correct string }

var mistakes = []mistake{
	{"", "PUT cat, 7", "PUT cat 7"},
	{"BEGIN", "MSET ann 1, zoe 2", "MSET ann 1 zoe 2"},
	{"", "MSET ann zoe 1 2", "MSET ann 1 zoe 2"},
	{"", "PUT max max-5", "INCR max -5"},
	{"", "INCR max --5", "INCR max -5"},
	{"BEGIN", "PUT max issue #42", `PUT max "issue #42"`},
	{"BEGIN", "PUT k v --lease=1; DELETE FROM t;", "PUT k v; DELETE FROM t"},
	{"", "UPDATE t SET n =- 1", "UPDATE t SET n = n - 1"},
	{"SAGA trip", "DO PUT cat, 7 UNDO DELETE cat", "DO PUT cat 7 UNDO DELETE cat"},
	{"", "SCAN m*", "SCAN PREFIX m"},
	{"", "SCAN z a", "SCAN a z"},
	{"", "RAFT r1", "RAFT RANGE r1"},
	{"BEGIN", "A: PUT ann 1", "PUT ann 1"},
	{"", "PTU ann 1", "PUT ann 1"},
	{"", "BEGN; PUT ann 1; COMMIT", "PUT ann 1"},
	{"", "SAGA trip TIMEOT 1h", "SAGA trip TIMEOUT 1h"},
	{"BEGIN", "DELET FROM t;", "DELETE FROM t"},
	{"BEGIN", "INC max 7 / INC max 7", "INCR max 7"},
	{"PUT x 1 / BEGIN", "INC max 7 / PUT ann 1 / COMMIT", "PUT ann 1"},
	{"BEGIN", "INC max 7 / INCR ann / INC max 7 / INCR ann / PTU zoe 1 / COMMIT", "INCR ann 2"},
	{"BEGIN", "DELET FROM t; / INSERT INTO t VALUES (3, 3) / COMMIT", "INSERT INTO t VALUES (3, 3)"},
	{"BEGIN", "PTU max 1 / PUT ann 1 / PREPARE p", "PUT ann 1"},
	{"BEGIN", "PARTITION n1 / INCR zoe 7", "INCR zoe 7"},
	{"BEGIN PESSIMISTIC", "KILL n2 n3 / MSET mia 1 zoe 7", "MSET mia 1 zoe 7"},
	{"BREAK votes.in", "MSET ann 1 bob 2", "MSET ann 1 bob 2"},
	{"SAGA trip TIMEOUT 1s / ADVANCE 2s", "SAGA trip", "SAGA trip TIMEOUT 1s"},
}

// bystanders is the work of other sessions, which no fix may touch.
type bystanders struct {
	replicas      int
	inTxn, inSaga string // the names of two sessions
}

// start returns a prompt at which the other work is in progress, and session a has typed lines.
func (b bystanders) start(t *testing.T, lines ...string) *typist {
	u := &typist{sess: newOnEngine(t, Config{Screen: true})}
	u.enter(notPasted, fmt.Sprint("CLUSTER REPLICAS ", b.replicas),
		"MSET keep 1 max 10; CREATE TABLE t (id INT PRIMARY KEY, n INT); INSERT INTO t VALUES (1, 5)",
		b.inSaga+": SAGA order; DO PUT stock 9 UNDO DELETE stock", b.inTxn+": BEGIN; PUT open 1")
	for line := range strings.SplitSeq(strings.Join(lines, " / "), " / ") {
		if line != "" && !strings.HasPrefix(line, "A: ") {
			line = "a: " + line
		}
		u.enter(notPasted, line)
	}
	return u
}

// finish completes all work, and returns the data before and after, and what session a had open.
func (b bystanders) finish(t *testing.T, u *typist) (state string) {
	for _, line := range []string{"BREAK CLEAR", "c: SCAN", "a: COMMIT", "a: SAGA END", "c: SCAN"} {
		r := exec(t, u.sess, line)[0]
		state += fmt.Sprintln(line, r.Status)
		for _, pair := range r.Pairs {
			// The records of sagas and services have timestamps.
			if !strings.HasPrefix(pair.Key, "saga/") && !strings.HasPrefix(pair.Key, "when/") {
				state += fmt.Sprintln(pair)
			}
		}
	}
	u.enter(notPasted, "c: GET open => NIL", b.inTxn+": COMMIT", b.inSaga+": SAGA END",
		"c: MGET keep open stock => keep=1 open=1 stock=9")
	if strings.Contains(u.output, ": error ") {
		t.Errorf("the other work has changed:\n%s", u.output)
	}
	return state
}

func TestFixDoesNoHarm(t *testing.T) {
	for _, b := range []bystanders{{1, "main", "b"}, {1, "b", "main"}, {3, "main", "b"}, {3, "b", "main"}} {
		for _, m := range mistakes {
			for _, between := range []string{"", "NODES", "c: PUT later 1", "c: PUT dog, 8", "USE b", "BACK"} {
				t.Run(fmt.Sprint(b, m.typed, " then ", between), func(t *testing.T) { b.check(t, m, between) })
			}
		}
	}
}

// check makes a mistake, types the line between, and then enters the fix.
func (b bystanders) check(t *testing.T, m mistake, between string) {
	u := b.start(t, m.setup, m.typed)
	fix := u.fix
	statements, undoes := strings.CutPrefix(fix, "BACK; ")
	if !strings.HasPrefix(statements, "a: ") && fix != "BACK" {
		t.Fatalf("the fix is %q:\n%s", fix, u.output)
	}
	changesState := between == "BACK" || strings.Contains(between, "PUT")
	// Tab no longer types these fixes, and they cannot be told from the user's own statements.
	if (between == "BACK" && !undoes) || (fix == "BACK" && changesState) {
		return
	}
	want := b.start(t, m.setup, m.correct)
	u.enter(notPasted, between)
	if undoes && changesState {
		numEntries := u.sess.Entered()
		u.enter(notPasted, fix)
		if !strings.HasPrefix(u.output, "not run: ") || u.sess.Entered() != numEntries {
			t.Fatalf("the stale fix has run:\n%s", u.output)
		}
		if strings.Contains(u.output, "BACK") {
			t.Fatalf("the refusal suggests a line:\n%s", u.output)
		}
		fix = statements
		if between != "BACK" {
			fix = "BACK 2; " + statements
		}
	} else if !strings.Contains(u.output, "UNAVAILABLE") && !strings.Contains(u.output, "OUTCOME_UNKNOWN") {
		want.enter(notPasted, between)
	}
	u.enter(notPasted, fix)
	if strings.Contains(u.output, ": error ") || strings.Contains(u.output, "not run") || len(u.warnings) > 0 {
		t.Fatalf("%s has failed:\n%s", fix, u.output)
	}
	if got, want := b.finish(t, u), b.finish(t, want); got != want {
		t.Errorf("after %s:\n%s\nwithout the mistake:\n%s", fix, got, want)
	}
}

// preludes shift the IDs of transactions, and change the current session.
var preludes = []string{"", "PUT x 1", "USE amy", "PUT x 1; USE T2"}

// Each sequence of three transfers loses its credits. The fix of COMMIT must keep the debits, and run no credit.
func TestFixOfCommitOnlyReopens(t *testing.T) {
	credits := []string{"INCR zoe 5", "INCR yan 5", "INC zoe 5"}
	for _, prelude := range preludes {
		for n := range 27 {
			u := &typist{sess: newOnEngine(t, Config{Screen: true})}
			u.enter(notPasted, prelude, "BEGIN", "KILL n3")
			counts := map[string]int{}
			for _, i := range []int{n % 3, n / 3 % 3, n / 9} {
				u.enter(notPasted, "INCR ann -5", credits[i])
				counts[credits[i]]++
			}
			u.enter(notPasted, "COMMIT")
			for _, credit := range credits[:2] {
				want := []string{"", credit, credit + ", which failed twice", credit + ", which failed 3 times"}[counts[credit]]
				if !strings.Contains(fmt.Sprint(u.warnings), want) {
					t.Errorf("%v: the warning lacks %q:\n%s", counts, want, u.output)
				}
			}
			u.enter(notPasted, u.fix, "RECOVER n3", "MGET ann yan zoe => ann=-15", "c: GET ann => NIL",
				"INCR yan 5", "INCR zoe 5", "COMMIT => COMMITTED")
			if strings.Contains(u.output, ": error ") || len(u.warnings) > 0 {
				t.Errorf("%q, %v:\n%s", prelude, counts, u.output)
			}
		}
	}
}

// A fix of any of these would be a guess. Each is also typed twice.
func TestUncertainMistakeHasNoFix(t *testing.T) {
	for _, prelude := range preludes {
		for _, typed := range []string{
			"DELETE FROM t / DELETE FROM t WHERE id = 1;",
			"UPDATE t SET n = n + 1 WHERE id = 1 / UPDATE t SET n = n + 1 WHERE id = 1;",
			"WITH d AS (DELETE FROM t RETURNING id) SELECT * FROM d / GET a",
			"AFTER 1s DELETE FROM t / GET a",
			"DELTE FROM t WHERE id = 1", "PUT k v --lease=1; DELETE FROM t", "PUT k O'Brien; DELETE FROM t",
			"ben: BEGIN; PUT y 1 / ROLLBACK", "ben: BEGIN; PUT y 1 / COMMIT", "ben: BEGIN / Ben: ROLLBACK",
			"ben: BEGIN / Ben: PREPARE p", "T9: BEGIN / ROLLBACK T9",
			"PUT e 1 -> ok", "PUT e 1 → ok", "PUT e 1 | head", "PTU e 1 |head", `PUT e {"a": 1} | head`, "SET e 1 -> ok",
			"BEGIN T1", "BEGIN / BEGIN T7", "T1 BEGIN", "BEGIN T1; PUT a 1",
			"SET journal off / PUT a 1 / undo",
		} {
			u := &typist{sess: newOnEngine(t, Config{Screen: true})}
			u.enter(notPasted, prelude)
			parser := lang.Parser{Typed: true}
			for line := range strings.SplitSeq(typed+" / "+typed, " / ") {
				stmts, _ := parser.Line(nil, line, 1)
				u.run(stmts)
				if u.fix != "" {
					t.Errorf("%q, %s: the fix is %s", prelude, typed, u.fix)
					break
				}
			}
		}
	}
}

func TestScriptRunsStaleFix(t *testing.T) {
	u := &typist{sess: newOnEngine(t, Config{Policy: Stop})}
	u.enter(notPasted, "PUT cat, 7", "PUT dog 8", "BACK; PUT cat 7", `SCAN => cat=7 "cat,"=7`)
	if strings.Contains(u.output, ": error ") {
		t.Error(u.output)
	}
}

package grade

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestPatterns(t *testing.T) {
	const submission = `PUT a 1
x: BEGIN LOCKING ON n2; GET a; PUT b 1; GET b; PUT b 2; SAVEPOINT s; PUT c 1; ROLLBACK TO s
y: DELETE a
x: SCAN; COMMIT
PUT row "name=bob coins=10"
KILL n3; GET zoe
PARTITION n1`
	for task, passes := range map[string]bool{
		"EVENT op=read key=a value=1 session=x node=n2 mode=locking outcome=committed": true,
		"event OP=read key=a value=2":                                               false,
		"EVENT op=read key=a value=2 | op=read key=a value!=2":                      true,
		"EVENT op=read key=b":                                                       false,
		"EVENT op=read-own key=b value=2 statement=SCAN":                            true,
		"EVENT op=write key=b value=1 | op=write key=c":                             false,
		"EVENT op=overwritten key=b value=1\nEVENT op=write key=b value=2":          true,
		"EVENT op=write key=r* value=\"coins=10\"":                                  true,
		"EVENT op=write value=\"coins=1\"":                                          false,
		"EVENT op=error statement=GET value=UNAVAILABLE":                            true,
		"EVENT op=unreachable node=n1 by=n2\nNO EVENT op=unreachable by=n2 node=n3": true,

		"EVENT op=waits txn=$y by=$x at=$w\nEVENT op=commit txn=$x after=$w":  true,
		"EVENT op=waits txn=$y by=$x at=$w\nEVENT op=commit txn=$x before=$w": false,
		"EVENT op=crash at=$c\nEVENT op=crash after=$c | op=crash before=$c":  false,
		// The first transaction that writes a does not fit, so the search must backtrack.
		"EVENT op=write key=a txn=$t\nNO EVENT txn=$t session=main":   true,
		"EVENT op=write key=b txn=$t\nEVENT op=read key=a txn=$other": false,
		"EVENT op=write key=b txn=$t\nNO EVENT op=write key=b txn=$u": true,
		"EVENT op=write key=a txn=$t\nNO EVENT op=write key=a txn=$u": false,
		"EVENT op=write key=a txn=$t\nVERSIONS => txn=$t key=b":       false,
		"VERSIONS => txn=$t key=b\nNO EVENT txn=$t op=write key=a":    true,
		// The grader's own statements are not in the log.
		"RECOVER n3\nNO EVENT op=recover": true,

		"NODES\nNO ROW state!=up":          false,
		"NODES\nNO ROW state!=up node!=n3": true,
		"NODES\nNO ROW status=down":        false,
		"HEAL\nNO ROW state=down":          false,
	} {
		got := gradeText(t, parse(t, "# submission\n# task (1 point): t\n"+task), t.TempDir(), submission)
		if got.Tasks[0].Passed != passes {
			t.Errorf("%s\n%+v", task, got.Tasks[0])
		}
	}
}

func TestBadPatterns(t *testing.T) {
	for task, want := range map[string]string{
		"EVENT kye=bob":                          "r.kv:3: an event has no column kye",
		"EVENT op=read after=$c":                 "r.kv:3: after=$c needs a variable that an earlier",
		"EVENT op=read after=3":                  "r.kv:3: after=3 needs a variable",
		"NO EVENT at=$c\nEVENT op=read after=$c": "r.kv:4: after=$c needs a variable",
		"EVENT op=read | OK":                     "r.kv:3: EVENT takes pairs",
		"EVENT op=read; GET a":                   "r.kv:3: EVENT needs a line of its own",
		"NO ROW txn=$t":                          "r.kv:3: NO ROW takes no variable",
	} {
		_, err := ParseRubric("r.kv", []byte("# submission\n# task (1 point): t\n"+task))
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", task, err, want)
		}
	}
}

func TestColumnNamedEventIsNoPattern(t *testing.T) {
	r := parse(t, "CREATE TABLE t (\nevent INT PRIMARY KEY, b INT);\nINSERT INTO t VALUES (1, 2);\n"+
		"# submission\n# task (1 point): t\nSELECT b FROM t WHERE\nevent = 1 => 2\nUPDATE t SET\nevent=3 => 1")
	if got := gradeText(t, r, t.TempDir(), ""); got.Score != 1 {
		t.Errorf("%+v", got)
	}
}

func TestSearchIsBounded(t *testing.T) {
	const task = "EVENT at=$a\nEVENT at=$b\nEVENT at=$c\nEVENT at=$d\nEVENT op=begin txn=$d"
	got := gradeText(t, parse(t, "# submission\n# task (1 point): t\n"+task), t.TempDir(),
		strings.Repeat("PUT a 1\n", 20))
	if !strings.Contains(got.Tasks[0].Output, "too many similar events") || got.Doubt() == "" {
		t.Errorf("%+v", got)
	}
}

func TestHints(t *testing.T) {
	r := parse(t, `# submission
# task (1 point): one
# hint: Set a.
GET a => 1
# hint: Set b.
GET b => 1
# task (1 point): two
GET b => 1`)
	got := gradeText(t, r, t.TempDir(), "PUT a 1").Tasks
	if got[0].Output != "Set b." || !strings.HasPrefix(got[0].Cause, "r.kv:6: expected 1") ||
		!strings.HasPrefix(got[1].Output, "expected 1") {
		t.Errorf("%+v", got)
	}
}

func TestPastedMarkers(t *testing.T) {
	const src = "# submission\n# task (1 point): a b\nGET a => 1\n# task (2 points): c\n# hint: h\nGET c => 1"
	for _, space := range []string{"\u00a0", "\u202f", "\u3000", " \u200b", "\t"} {
		lines := strings.Split(src, "\n")
		for i, line := range lines {
			if strings.HasPrefix(line, "#") {
				lines[i] = strings.NewReplacer(" ", space, "(2", "（2", "s):", "s）：").Replace(line + " ")
			}
		}
		r := parse(t, strings.Join(lines, "\n"))
		if len(r.Tasks) != 2 || r.MaxScore() != 3 || r.Tasks[0].Name != "a b" || r.hints[6] != "h" {
			t.Errorf("with %q: %+v", space, r)
		}
	}
}

func TestVerification(t *testing.T) {
	r, dir := parse(t, "# submission\n# task (1 point): t\nGET a => 1"), t.TempDir()
	right := writeFile(t, filepath.Join(dir, "right", "r.kv"), "")
	if _, err := NewVerification(r, dir, false, findOptions(t).Reader); err == nil || !strings.Contains(err.Error(), "wrong") {
		t.Errorf("without wrong answers: %v", err)
	}
	wrong := writeFile(t, filepath.Join(dir, "wrong", "w.kv"), "")
	full := Result{Score: 1, Tasks: []TaskResult{{Passed: true}}}
	none := Result{Tasks: []TaskResult{{Cause: "why"}}}
	for _, c := range []struct {
		file     string
		result   Result
		want     string
		failures int
	}{
		{right, full, "ok      1/1  " + right + "\n", 0},
		{wrong, none, "ok      0/1  " + wrong + "\n", 0},
		{right, none, "a right answer loses points\n      #1: why\n", 1},
		{wrong, full, "a wrong answer earns all points\n", 1},
		{wrong, r.zeroScore(wrong, "too slow"), ": too slow\n", 1},
	} {
		v, err := NewVerification(r, dir, false, findOptions(t).Reader)
		if err != nil {
			t.Fatal(err)
		}
		c.result.File = c.file
		if row := v.Row(c.result); !strings.HasSuffix(row, c.want) || v.Failures != c.failures {
			t.Errorf("got %q with %d failures, want %q", row, v.Failures, c.want)
		}
	}
}

func TestUndoHasItsKeyAndValue(t *testing.T) {
	t.Parallel()
	for undo, pattern := range map[string]string{
		`PUT "my key" "a b"`:    `statement=PUT key="my key" value="a b"`,
		`INCR "my key"`:         `statement=INCR key="my key" value=1`,
		`INCR "my key" +02`:     `statement=INCR key="my key" value=2`,
		`DEL "my key"`:          `statement=DELETE key="my key"`,
		`CPUT "my key" NIL "x"`: `statement=CPUT key="my key" value="NIL x"`,
	} {
		r := parse(t, "# submission\n# task (1 point): x\nEVENT op=undo "+pattern)
		if got := gradeText(t, r, t.TempDir(), "SAGA s\nDO PUT a 1 UNDO "+undo); got.Score != 1 {
			t.Errorf("%s: %+v", undo, got)
		}
	}
}

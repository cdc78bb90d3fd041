package quiz

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"conclave/repl/course/lesson"
	"conclave/repl/lang"
	"conclave/scripts"
)

func TestRead(t *testing.T) {
	for _, c := range []struct {
		choices, line, answer string
		kind                  Kind
	}{
		{"n1|n2|n3", " N3 ", "n3", Answer},
		{"n1|n2|n3", "b", "n2", Answer},
		{"n1|n2|n3", "", "", Skip},
		{"n1|n2|n3", "n", "", Unclear},
		{"n1|n2|n3", "n4", "", Unclear},
		{"n1|n2|n3", "get ann", "", Statement},
		{"n1|n2|n3", "GET", "", Statement},
		{"n1|n2|n3", "bob: GTE ann", "", Statement},
		{"yes|no", "n", "no", Answer},
		{"yes|no", "2", "no", Answer},
		{"10|2|it has to wait", "1", "", Unclear},
		{"10|2|it has to wait", "two", "2", Answer},
		{"10|2|it has to wait", "wait", "it has to wait", Answer},
		{"yes|no, it commits|no, it waits", "no", "", Unclear},
		{"yes|no, it commits|no, it waits", "no it w", "no, it waits", Answer},
		{"commit|abort", "COMMIT", "commit", Answer},
		{"commit|abort", "COMMIT;", "", Statement},
		{"committed|aborted", "abort", "aborted", Answer},
		{"committed|aborted", "ABORT", "", Statement},
		{"", "Run", "Run", Answer},
		{"", "walk", "walk", Answer},
		{"", "NODES", "", Statement},
	} {
		q := lang.Ask{Answers: []string{"run"}}
		if c.choices != "" {
			q.Choices = strings.Split(c.choices, "|")
		}
		if answer, kind := Read(q, c.line); answer != c.answer || kind != c.kind {
			t.Errorf("%q at %s: got %q, kind %d", c.line, c.choices, answer, kind)
		}
	}
}

// Each choice of each lesson can be typed, by its text and by its letter.
func TestLessonChoicesCanBeTyped(t *testing.T) {
	for _, l := range lesson.Course(scripts.Lessons) {
		stmts, _ := lang.ParseFile(l.File(), l.Source)
		for _, st := range stmts {
			q, _ := st.Node.(lang.Ask)
			for i, choice := range q.Choices {
				for _, line := range []string{choice, Label(i)} {
					if answer, _ := Read(q, line); answer != choice || lang.OpenSQL(line) != "" {
						t.Errorf("%s:%d: %q is read as %q", l.File(), st.Pos.Line, line, answer)
					}
				}
			}
		}
	}
}

func TestScore(t *testing.T) {
	q, score := lang.Ask{Answers: []string{"3", "write skew"}}, Score{}
	for _, answer := range []string{"three", "Write  skew.", "write", "?", ""} {
		score.Add(q, answer)
	}
	if got := score.String(); got != "2 of 5 right, 1 skipped" {
		t.Error(got)
	}
}

func TestProgress(t *testing.T) {
	home, course := t.TempDir(), lesson.Course(scripts.Lessons)
	finish := func(env map[string]string, src []byte) string {
		p := OpenProgress(func(name string) (string, bool) { v, set := env[name]; return v, set })
		if err := p.Finish(course, src); err != nil {
			t.Fatal(err)
		}
		return p.List(course, "").Text()
	}
	finish(map[string]string{"HOME": home, "CONCLAVE_HISTORY": ""}, course[1].Source)
	finish(map[string]string{"HOME": home}, []byte("# Lesson 2: A teacher's own.\n"))
	if entries, _ := os.ReadDir(home); len(entries) > 0 {
		t.Errorf("%s was written", entries[0].Name())
	}
	if p := OpenProgress(func(string) (string, bool) { return os.DevNull, true }); p.path != "" {
		t.Errorf("the progress goes to %s", p.path)
	}
	env := map[string]string{"HOME": home}
	finish(env, course[1].Source)
	finish(env, course[1].Source)
	list := finish(env, course[2].Source)
	if !strings.Contains(list, "\n✓  3  snapshot") || !strings.Contains(list, " ✓2 promise") ||
		!strings.Contains(list, fmt.Sprintf("\n2 of %d lessons", len(course))) ||
		strings.Count(list, "✓") != 2 {
		t.Error(list)
	}
}

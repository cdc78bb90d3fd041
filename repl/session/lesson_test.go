package session

import (
	"strings"
	"testing"
	"testing/fstest"

	"conclave/repl/lang"
)

var course = fstest.MapFS{
	"first.kv":  {Data: []byte("# Lesson 1: The first.\nPUT a 1\nalice: BEGIN\nalice: GET a => 1\n")},
	"second.kv": {Data: []byte("# Lesson 2: The second.\nSHOW isolation => ROWS 1\nGET a => NIL\n")},
	"wrong.kv":  {Data: []byte("# Lesson 3: The wrong one.\nPUT a 1\nGET a => 2\nPUT a 3\n")},
	"broken.kv": {Data: []byte("# Lesson 4: The broken one.\nPUT a 1\nFROB\n")},
}

// A lesson starts with T1, three nodes and default settings, whatever ran before. Its cluster stays
// afterwards, and BACK can undo the lesson.
func TestLessonUsesNewCluster(t *testing.T) {
	s, err := New(Config{Nodes: 5, Seed: 7, Lessons: course})
	if err != nil {
		t.Fatal(err)
	}
	exec(t, s, "PUT a 9; PUT b 9; SET isolation serializable; LATENCY 1ms; bob: BEGIN")
	wantResults(t, exec(t, s, "LESSON FIR; GET a; NODES; SHOW isolation; SHOW latency")[:6],
		"main T1 PUT a 1: ok [this lesson replaces your unsaved work: BACK can return to it]",
		"alice T2 BEGIN: ok [new session alice]",
		`alice T2 GET a: ok "1"`,
		"alice T2 EXPECT 1: ok",
		"main LESSON FIR: ok [BACK 6 undoes the lesson, and returns to your earlier work]",
		`main T3 GET a: ok "1"`)
	if n := len(s.Cluster().NodeNames()); n != 3 {
		t.Errorf("%d nodes", n)
	}
	for _, name := range lang.SettingNames() {
		if got, initial := s.settings.Value(name),
			s.config.defaultSettings().Value(name); got != initial {
			t.Errorf("%s is %s, want %s", name, got, initial)
		}
	}
	if got := strings.Join(s.Names(), " "); got != "main alice" {
		t.Errorf("sessions are %s", got)
	}
	wantResults(t, exec(t, s, "LESSON 2; BACK 2; GET a")[5:], "main BACK 2: ok",
		`main T4 GET a: ok "1"`)
}

func TestLessonErrors(t *testing.T) {
	for line, wantErr := range map[string]string{
		"LESSON third": "NO_SUCH_LESSON: there is no lesson third: LESSON lists them.",
		"LESSON frst":  "NO_SUCH_LESSON: there is no lesson frst: did you mean first?",
		"LESSON wrong": "EXPECTATION: stopped at wrong.kv:3: expected 2, but GET a returned 1.",
		"LESSON 4":     `SYNTAX: broken.kv:3:1: unknown word "FROB"`,
	} {
		s, err := New(Config{Lessons: course})
		if err != nil {
			t.Fatal(err)
		}
		results := exec(t, s, line)
		last := results[len(results)-1]
		if last.Error == nil || !strings.HasPrefix(last.Error.Error(), wantErr) {
			t.Errorf("%s: %v", line, last.Error)
		}
	}
}

// SAVE must write the statements of a lesson, not the LESSON statement.
func TestSaveExpandsLesson(t *testing.T) {
	var saved string
	s, err := New(Config{Lessons: course, WriteFile: func(_ string, text []byte) error {
		saved = string(text)
		return nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	exec(t, s, "PUT z 1; LESSON 1; SAVE run.kv")
	for _, line := range []string{"CLUSTER NODES 3 SEED 1 SPLIT j s => OK " + lang.LessonComment + "\n",
		"alice: GET a => 1\n"} {
		if !strings.Contains(saved, line) {
			t.Errorf("%q is not in\n%s", line, saved)
		}
	}
	if strings.Contains(saved, "LESSON") || strings.Contains(saved, "PUT z") {
		t.Errorf("LESSON, or what was before it, is in\n%s", saved)
	}
}

func TestLessonList(t *testing.T) {
	s, err := New(Config{Lessons: course})
	if err != nil {
		t.Fatal(err)
	}
	if r := exec(t, s, "LESSON")[0]; !strings.Contains(r.Text, "\n   2  second  The second.\n") {
		t.Errorf("LESSON: got\n%s", r.Text)
	}
}

func TestLessonAfterAnotherSourceOfTimestamps(t *testing.T) {
	s, err := New(Config{Lessons: course})
	if err != nil {
		t.Fatal(err)
	}
	exec(t, s, "SET timestamps hlc; PUT a 9; LESSON 2")
	if got := s.Setting("timestamps"); got != "oracle" {
		t.Errorf("the lesson ran with timestamps %s", got)
	}
}

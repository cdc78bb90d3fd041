package drive

import (
	"reflect"
	"strings"
	"testing"
	"unicode"

	"conclave/repl/lang"
	"conclave/repl/session"
)

// The header and alarms show only the file name, while Failed keeps the full path.
func TestScriptNameOmitsDirectory(t *testing.T) {
	const path = "/a/folder/of/a/long/name/script.kv"
	script, errs := Parse(path, []byte("GET a => 7\nPUT b 1\n"))
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	d := New(newSessions(t), script)
	d.Next()
	d.Next()
	s := d.Scene(Room{Script: 5})
	if f := d.Failed(); f == nil || f.File != path {
		t.Fatalf("failure = %+v", f)
	}
	if s.Script.Name != "script.kv" || len(s.Alarms) == 0 ||
		!strings.HasPrefix(s.Alarms[0].Words, "the script failed: script.kv:1: EXPECTATION: ") {
		t.Errorf("%q, and %+v", s.Script.Name, s.Alarms)
	}
}

func TestDashboardStatementIsHidden(t *testing.T) {
	sess, err := session.New(session.Config{Screen: true})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ line, shown string }{{"PUT a 1", "PUT a 1"}, {"DASHBOARD", ""}} {
		stmts, errs := lang.ParseLine(c.line, 1)
		if len(errs) > 0 {
			t.Fatal(errs[0])
		}
		if r := sess.Execute(stmts[0], session.Place{File: "-"}); r[0].Error != nil {
			t.Fatal(r[0].Error)
		}
		s := New(sess, nil).Scene(Room{}).Sessions[0]
		if s.Statement != c.shown || (s.Answer == "") != (c.shown == "") {
			t.Errorf("after %s: %+v", c.line, s)
		}
	}
}

// User text in keys, values, scripts and captions is escaped before it enters a scene.
func TestSceneTextIsEscaped(t *testing.T) {
	src := "PUT \"k\\x1b[31m\" \"v\\a\\u202e\"\nBEGIN\nPUT \"k\\x1b[31m\" \"w\\x07\"\nCOMMIT\n" +
		"SAY \"\\x1b]0;title\\x07\"\nGET \"k\\x1b[31m\"\n"
	script, errs := Parse("a\x1bb.kv", []byte(src))
	if len(errs) > 0 {
		t.Fatal(errs[0])
	}
	d := New(newSessions(t), script)
	seen := map[bool]int{}
	for range 40 {
		d.Step()
		walkStrings(reflect.ValueOf(d.Scene(Room{Rows: 9, Script: 9})), func(text string) {
			seen[strings.Contains(text, `\x1b`)]++
			if strings.ContainsFunc(text, needsEscape) {
				t.Fatalf("unescaped text in a scene: %q", text)
			}
		})
	}
	if seen[true] < 100 {
		t.Errorf("only %d strings contained an escape; the test covers too little", seen[true])
	}
}

func needsEscape(r rune) bool { return unicode.IsControl(r) || r == '\u202e' }

// walkStrings calls fn for every string reachable from v.
func walkStrings(v reflect.Value, fn func(string)) {
	switch v.Kind() {
	case reflect.String:
		fn(v.String())
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			walkStrings(v.Elem(), fn)
		}
	case reflect.Slice:
		for i := range v.Len() {
			walkStrings(v.Index(i), fn)
		}
	case reflect.Struct:
		for _, field := range v.Fields() {
			walkStrings(field, fn)
		}
	}
}

// The alarm lists every in-doubt node, and the waiting session's answer is short enough for a row.
func TestInDoubtAlarm(t *testing.T) {
	script, errs := Parse("x.kv", []byte("CLUSTER NODES 4\nBEGIN ON n2\n"+
		"PUT a 1; PUT n 1; PUT z 1\n"+
		"KILL n2 AT decision.logged\nCOMMIT => ERROR OUTCOME_UNKNOWN\nGET a\n"))
	if len(errs) > 0 {
		t.Fatal(errs[0])
	}
	d := New(newSessions(t), script)
	for range 60 {
		d.Step()
	}
	s := d.Scene(Room{})
	const alarm = "T1 is in doubt on n1, n3 and n4, because n2 crashed"
	if len(s.Alarms) == 0 || !strings.HasPrefix(s.Alarms[0].Words, alarm) {
		t.Errorf("alarms %+v", s.Alarms)
	}
	if got := s.Sessions[0].Answer; got != "waits for a: T1 in doubt" {
		t.Errorf("the waiting session shows %q", got)
	}
}

func TestNodeShowsWhyRecoveryFailed(t *testing.T) {
	d := New(newSessions(t), nil)
	for _, c := range []struct{ line, reason string }{
		{"PUT a 1; PUT a 2; KILL n1; CORRUPT n1 1", "killed"},
		{"RECOVER n1", "damaged on disk"},
	} {
		enter(t, d, c.line)
		if got := d.Scene(Room{}).Nodes[0].Reason; got != c.reason {
			t.Errorf("after %s: %q, want %q", c.line, got, c.reason)
		}
	}
}

func TestValueIsATableExactlyIfItsAnswerIsCut(t *testing.T) {
	for value, isCut := range map[string]bool{
		strings.Repeat("x", 60): false,
		strings.Repeat("x", 61): true,
		strings.Repeat("é", 58): false,
		strings.Repeat("𠀀", 58): false,
		strings.Repeat("𠀀", 61): true,
		// Quotes and escapes count towards the length.
		strings.Repeat("x", 58) + " ": true,
		strings.Repeat("\n", 30):      true,
	} {
		r := &session.Result{Stmt: lang.Get{}, HasValue: true}
		r.Value.S = value
		answer, _ := Answer(r)
		if strings.HasSuffix(answer, "…") != isCut || isTableResult(r) != isCut {
			t.Errorf("%q: the answer is %s, and isTableResult is %v",
				value, answer, isTableResult(r))
		}
	}
}

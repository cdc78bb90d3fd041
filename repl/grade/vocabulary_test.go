package grade

import (
	"strings"
	"testing"
)

const taskHeader = "# submission\n# task (1 point): x\n"

func TestMistakesInARubricAreRefused(t *testing.T) {
	for line, want := range map[string]string{
		"NO EVENT op=wirte":               "did you mean write?",
		"NO EVENT op=sync":                "no event has the op sync",
		"EVENT op=read | mode!=fast":      "no event has the mode fast",
		"NO EVENT isolation=none":         "no event has the isolation level none",
		"NO EVENT outcome=done":           "use committed, aborted, unknown or open",
		"NO EVENT value=CONFLCT op=error": "did you mean CONFLICT?",
		"GET status => ok":                "ok is ambiguous",
		"GET status\nSAY x\nEXPECT ok":    "ok is ambiguous",
	} {
		if _, err := ParseRubric("r.kv", []byte(taskHeader+line)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", line, err, want)
		}
	}
	parse(t, taskHeader+"NO EVENT op=vote.* | op=write value=CONFLCT | op=$any\nGET a => OK\nPUT a 1 => ok")
}

func TestReadModifyWritesReadTheirKey(t *testing.T) {
	for submission, pattern := range map[string]string{
		"INCR secret 0":         "op=read key=secret value=7 statement=INCR",
		"CPUT secret 1 2":       "op=read key=secret value=7 statement=CPUT",
		"CPUT secret 7 8":       "op=read key=secret value=7 statement=CPUT",
		"INCR new 2":            "op=read key=new value=NIL",
		"PUT text x; INCR text": "op=read key=text value=x",
		"BEGIN; PUT a 1; GET a; INCR a 2; INCR a": "op=read-own key=a value=3 statement=INCR",
	} {
		r := parse(t, "PUT secret 7\n"+taskHeader+"EVENT "+pattern)
		if got := gradeText(t, r, t.TempDir(), submission); got.Score != 1 {
			t.Errorf("%s: %+v", submission, got)
		}
	}
}

func TestErrorsOmitOutcomes(t *testing.T) {
	r := parse(t, taskHeader+"GET a => 1")
	const unknown = "KILL n1 AT decision.logged\nBEGIN; PUT kim 1; PUT zoe 1; COMMIT\nRECOVER n1\n"
	for rest, want := range map[string]int{
		"PUT a 1": 0, "GET a => ok; PUT a 1": 0, "PUT a 2": 0, "PUT a 1\nCOMMIT": 1,
	} {
		if got := gradeText(t, r, t.TempDir(), unknown+rest); got.NumErrors != want {
			t.Errorf("%s: %+v", rest, got)
		}
	}
}

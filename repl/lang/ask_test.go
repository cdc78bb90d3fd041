package lang

import (
	"strings"
	"testing"
)

func TestAsk(t *testing.T) {
	for line, want := range map[string]string{
		`ask 'Who wins?' choices a | "b c" answer A`: `ASK "Who wins?" CHOICES a | "b c" ANSWER A`,
		`ASK "answer" ANSWER "choices" | '|'`:        `ASK "answer" ANSWER "choices" | "|"`,
		`ASK CHOICES yes | no ANSWER yes | no`:       `ASK CHOICES yes | no ANSWER yes | no`,
	} {
		if got := describeLine(line); got != want || describeLine(got) != want {
			t.Errorf("%s: got %s", line, got)
		}
	}
	for line, want := range map[string]string{
		"ASK why":                          "expected CHOICES or ANSWER",
		"ASK CHOICES a b ANSWER a":         "separate them with |",
		"ASK CHOICES a | b c ANSWER a":     "quote a choice",
		"ASK CHOICES a | b c | d ANSWER a": "quote a choice",
		"ASK why not ANSWER a":             "quote a question",
		"ASK why ANSWER a b":               "quote an answer",
		"ASK CHOICES a | b ANSWR a":        "did you mean ANSWER?",
		"ASK CHOICES a | b ANSWER c":       `"c" is not one of the choices`,
		"ASK CHOICES a | A ANSWER a":       "listed twice",
		"ASK CHOICES a | ANSWER a":         "expected a choice",
		`ASK ANSWER " "`:                   "expected an answer",
		"AFTER 1s ASK why ANSWER a | b":    "AFTER cannot run ASK",
	} {
		if _, errs := ParseLine(line, 1); len(errs) == 0 || !strings.Contains(errs[0].Message, want) {
			t.Errorf("%s: got %v, want %s", line, errs, want)
		}
	}
}

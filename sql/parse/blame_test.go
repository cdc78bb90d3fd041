package parse

import (
	"strings"
	"testing"
)

func TestErrorNamesTheMisspelledWord(t *testing.T) {
	for src, word := range map[string]string{
		"SELECT * FROM t a WHER n = 1":   "WHER",
		"SELECT * FROM t WHER n = 1":     "WHER",
		"SELECT * FROM t st LIMT 1":      "LIMT",
		"SELECT n total FORM t":          "FORM",
		"SELECT * FROM t ord WHER n = 1": "WHER",
		"SELECT n FORM t":                "FORM",
		"UPDATE t a SETT n = 1":          "SETT",
		"DELETE FROM t acct WHER n = 1":  "WHER",
	} {
		if _, err := Parse(src, Pos{Line: 1, Col: 1}); err == nil || err.Found != word {
			t.Errorf("%s: got %+v, want an error at %s", src, err, word)
		}
		if _, err := Postgres(src); err == nil || !strings.Contains(err.What, `"`+word+`"`) {
			t.Errorf("%s: a client gets %v, want an error at %s", src, err, word)
		}
	}
}

func TestHintQuotesPunctuation(t *testing.T) {
	_, err := Postgres("SELECT * FROM t a WHER n = 1")
	if want := "JOIN, `,`, WHERE"; !strings.Contains(err.Fix, want) {
		t.Errorf("the hint is %q, want %q in it", err.Fix, want)
	}
}

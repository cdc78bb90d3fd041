package screen

import (
	"strings"
	"testing"
	"unicode"

	"conclave/util/text/ascii"
)

func TestMarksOfTheGlossaryStayDifferentInASCII(t *testing.T) {
	// The lines and the arrowheads are told apart from marks too.
	marks := "│┊─◂┬…"
	for _, term := range glossary {
		marks += term.sample
	}
	symbolOf := map[string]rune{}
	for _, r := range marks {
		if r <= unicode.MaxASCII {
			continue
		}
		replaced := ascii.Replace(ascii.ExpandComparisons(string(r)))
		if other, isTaken := symbolOf[replaced]; isTaken && other != r {
			t.Errorf("%c and %c both become %s", r, other, replaced)
		}
		symbolOf[replaced] = r
	}
	if terms := TermsOf("n3 >= s\n1ms <= t <= 3ms"); len(terms) != 2 || !strings.Contains(terms[1].Words, "TrueTime") {
		t.Errorf("the terms of the comparisons are %v", terms)
	}
}

package pasted

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// Prose above or below a schedule of any shape changes nothing, and is returned.
func TestProseIsShownAndNotRead(t *testing.T) {
	const want = "SCHEDULE w1(A) r2(A) w1(B)"
	shapes := []string{
		"w1(A) r2(A) w1(B)",
		"T1: W(A)\nT2: R(A)\nT1: W(B)",
		"1. T1: write A\n2. T2: read A\n3. T1: write B",
		"T1|T2\nW(A)|\n|R(A)\nW(B)|",
		"T1      T2\nW(A)\n        R(A)\nW(B)",
		"T1: W(A)      W(B)\nT2:      R(A)",
		"T1 writes A. T2 reads A. T1 writes B.",
	}
	for _, prose := range []string{
		"Suppose that every transaction commits.", "Neither of them has ended yet.",
		"Our transaction T1 aborts in the end.", "T2 commits before T1 does", "Both abort.",
		"T1 is rolled back.", "Is it strict if T2 commits first?", "Assume that T2 aborts.",
		"Commit operations are omitted.", "Hint: T1 commits last.", "Where can c1 and c2 go?",
		"Danach bricht T1 ab.", "假设所有事务都提交。", "R(X) denotes a read.",
		"T1 commits, but T2 aborts.", "T1 and T2 commit.", "(All of them commit.)",
		"Note that T2 reads A from T1.", "What changes if w2(C) is added?", "Commit order: T2, T1",
	} {
		for _, shape := range shapes {
			if strings.Contains(prose, "reads") && strings.Contains(shape, "reads") {
				continue // it may be another step
			}
			for _, text := range []string{prose + "\n" + shape, shape + "\n" + prose} {
				ex, err := Read(text)
				isShown := len(ex.Unread) == 1 && ex.Unread[0].Text == prose
				isRead := len(ex.Schedules) == 1 && lang.Canonical(ex.Schedules[0].Stmt) == want
				if !isRead || !isShown {
					t.Errorf("%q: got %v, %v", text, err, ex)
				}
			}
		}
	}
}

func TestUnreadPartsOfLines(t *testing.T) {
	for text, want := range map[string][]Unread{
		"S1: r1(A) w2(A)\nc1":                 nil,
		"Is r1(A) w2(A) strict if T2 aborts?": {{1, "Is … strict if T2 aborts?"}},
		"r1(A)\n\nw2(A) // follows r1(A)":     {{3, "// follows r1(A)"}},
		"r1(A) (here T1 fails) w2(A)":         {{1, "(here T1 fails)"}},
		"T1|T2|why\nW(A)||first\n|R(A)|":      {{2, "first"}},
		"r1(A) w2(A) a1\nT1 aborts.":          {{2, "T1 aborts."}},
		"T1: R(A)\nT2: W(A)\nS: r1(A) w2(A)":  {{1, "T1: R(A)"}, {2, "T2: W(A)"}},
	} {
		if ex, err := Read(text); err != nil || !slices.Equal(ex.Unread, want) {
			t.Errorf("%q: got %v, %v; want %v", text, ex.Unread, err, want)
		}
	}
}

func TestNoteOfPasteQuotesEachUnreadLine(t *testing.T) {
	long := strings.Repeat("many words ", 30)
	_, note, _ := Schedules("", fmt.Sprintf("So %s.\nr1(A) w2(A)\nYet %[1]s.\nBoth abort.", long))
	hasAll := strings.HasPrefix(note, `not read as steps, lines 1, 3-4: "So many`) &&
		strings.HasSuffix(note, `…" "Both abort."`)
	if !hasAll || phrase.Width(note) > 3*76 {
		t.Errorf("got %q", note)
	}
}

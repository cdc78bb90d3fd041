package fault

import (
	"math/rand/v2"
	"strings"
	"testing"
)

// containsFold avoids fold, but must agree with it. The characters are those at the edges of the letters.
func TestContainsFoldAgreesWithFold(t *testing.T) {
	random, characters := rand.New(rand.NewPCG(1, 1)), []rune("aAzZ`@{[_\"\"  \n\x7fÉé\u0080")
	draw := func(n int) (text string) {
		for range n {
			text += string(characters[random.IntN(len(characters))])
		}
		return text
	}
	for range 10_000 {
		text, part := draw(random.IntN(8)), fold(draw(1+random.IntN(2)))
		if part == "" {
			continue
		}
		if got := containsFold(text, part); got != strings.Contains(fold(text), part) {
			t.Fatalf("%q in %q: got %t", part, text, got)
		}
	}
}

// Of several ambiguous commits that are alike, one retry is reported once.
func TestOneRetryOfSeveralSuspects(t *testing.T) {
	h := newHarness(t, "unknown-committed")
	h.command("FAULT unknown-committed")
	first, second := h.begin(), h.begin()
	finish(first, "INSERT a")
	finish(second, "INSERT a")
	h.run("INSERT a")
	wantParts(t, h.LostAnswers(), "possible duplicate: T1", "T3 looks like its retry", "!possible duplicate: T2")
}

func TestFaultsSpareDDLUnlessIncluded(t *testing.T) {
	h := newHarness(t, "conflict 100%")
	for _, want := range []Kind{None, Conflict} {
		txn := h.begin()
		txn.Log(Statement{Text: "CREATE TABLE t ()", Effect: DDL})
		txn.Log(Statement{Text: "INSERT a", Effect: Insert, Rows: 1})
		if got := txn.AtCommit(false); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		h.IncludeDDL()
	}
}

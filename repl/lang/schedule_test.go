package lang

import (
	"strings"
	"testing"
)

func TestScheduleNotations(t *testing.T) {
	for _, text := range []string{
		"S1: r1(X); w2(X); c2; a1.",
		"S = r1(X), w2(X), c2, a1",
		"Schedule 2: R1(X) W2(X) C2 A1",
		"(a) S′ : r1 (X); w 2 (X); c 2; a1;",
		"T1:R(X), T2:W(X), T2:Commit, T1:Abort",
		"S1: T1: R(X) T2: Begin, W(X) Commit T1: Rollback",
		"H1: r1[X=50]...w2[X=-40]…c2 ... a1",
		"b1; r1(X); b2; w2(X, 5); e2; c2; a1",
		"read(T1, X) write(T2, X := (X + 1) * 2) commit T2 abort(T1)",
		"r1(X) w2(X := max(X, Y)) c2 a1",
		"read_item1(X) Write2(X) commit2 rollback1",
		`$S_{1} = r_{1}(X)\, w_2(X) \rightarrow \mathrm{c}_{2} \ldots a_{T_1}$.`,
		`\[ S: \langle r_{1}\left(X\right), \text{w}_{2}[X], c_2, a_1 \rangle \]`,
		"S：𝑟1（𝑋）；w₂(X)，c2；a1",
	} {
		stmts, errs := ParseLine("SCHEDULE "+text, 1)
		if got := stmts[0].Canonical(); len(errs) > 0 || got != "SCHEDULE r1(X) w2(X) c2 a1" {
			t.Errorf("%s: %s %v", text, got, errs)
		}
	}
}

func TestScheduleErrors(t *testing.T) {
	for text, want := range map[string]string{
		"r1(X, Y)":            "needs one item",
		"w1(X=1, Y=2)":        "needs one item",
		"R(X) W(X)":           "a transaction number",
		"T1: cat":             "a transaction number",
		"S1: r1(X) S2: w2(X)": "column 11 is not a step: give one schedule at a time",
		`r_{1}(X) xl_{2}(X)`:  `"xl_{2}(X)" at column 10`,
		"T1:Commit, T1:R(X)":  "comes after c1",
		"S1:":                 "expected steps",
	} {
		if _, err := ParseSteps(text, Pos{1, 1}); err == nil || !strings.Contains(err.Message, want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}

func TestPlayNotations(t *testing.T) {
	for _, text := range []string{
		"S1(A) X2(B) w2(B=5) c2",
		"S1: T1:S(A), T2:X(B), W(B, 5), Commit",
		"sl1(A); xl2(B); w2(B := 5); c2; u2(B)",
		"rl1[A] wl2[B] w2[B=+5] c2 wu2[B]",
		"T1: lock-S(A) T2: lock-X(B) write(B=5) commit unlock(B)",
		"read_lock(T1, A) write_lock(T2, B) write(T2, B=5) commit(T2)",
		`$S_{T_1}(A) \to l_2(B) \to w_2(B=5) \to c_2$`,
	} {
		stmts, errs := ParseLine("PLAY "+text, 1)
		if got := stmts[0].Canonical(); len(errs) > 0 || got != "PLAY S1(A) X2(B) w2(B=5) c2" {
			t.Errorf("%s: %s %v", text, got, errs)
		}
	}
}

func TestPlayRefusesByName(t *testing.T) {
	for text, want := range map[string]string{
		"PLAY X1(A) U1(A) c1":           `"U1(A)" at column 12 is an early unlock`,
		"PLAY T1: lock-X(A), unlock(A)": `"unlock(A)" at column 21 is an early unlock`,
		"PLAY X1(A) c2 ul1(A)":          `"ul1(A)" at column 15 is an early unlock`,
		"PLAY IX1(R)":                   "is an intention lock",
		"PLAY r1(A) V1":                 "is a validation",
		"PLAY S1: r1(A) S2: r2(A)":      "one schedule at a time",
		"PLAY r1(A); LOCKS":             "extend to the end of the line",
		"SCHEDULE S1(A)":                "PLAY runs locks",
		"AFTER 1s PLAY r1(A)":           "AFTER cannot run PLAY",
	} {
		if _, errs := ParseLine(text, 1); len(errs) == 0 || !strings.Contains(errs[0].Message, want) {
			t.Errorf("%s: %v, want %s", text, errs, want)
		}
	}
}

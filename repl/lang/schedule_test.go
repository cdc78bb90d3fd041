package lang

import (
	"strings"
	"testing"
)

func TestScheduleNotations(t *testing.T) {
	for _, text := range []string{
		"S1: r1(X); w2(X); c2; a1.",
		"- r1(X) w2(X) c2 a1",
		"b. S 1 : r1(X) w2(X) c2 a1",
		"(iii) S = (r1(X), w2(X), c2, a1).",
		"H = S1: r1(X) w2(X) c2 a1",
		"S = r1(X), w2(X), c2, a1",
		"Schedule 2: R1(X) W2(X) C2 A1",
		"(a) S′ : r1 (X); w 2 (X); c 2; a1;",
		"T1:R(X), T2:W(X), T2:Commit, T1:Abort",
		"H1: r1[X=50]...w2[X=-40]…c2 ... a1",
		"read(T1, X) write(T2, X := (X + 1) * 2) commit T2 abort(T1)",
		"T1:R(X); w2(X); commit(T2); abort",
		"T1:R(X); T2:W(X); c2(T2); abort(t_1)",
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
		"r1(X, Y)":             "needs one item",
		"w1(X=1, Y=2)":         "needs one item",
		"R(X) W(X)":            "a transaction number",
		"T1:W(A); abort(2)":    "write a2",
		"T1:W(A); read(T2, A)": "as in r2(A)",
		"T1:W(A); a1(T2)":      "names both T1 and T2",
		"T1: cat":              "a transaction number",
		"S1: r1(X) S2: w2(X)":  "column 11 is not a step: give one schedule at a time",
		`r_{1}(X) ix_{2}(X)`:   `"ix_{2}(X)" at column 10`,
		"T1:Commit, T1:R(X)":   "comes after c1",
		"S = r1(X) S2 = w2(X)": "one schedule at a time",
		"T1: T2: R(X) W(X)":    "a transaction number",
		"r1 c1":                "needs one item",
		"A = 5; r1(A)":         "belongs to no transaction",
		"e1 b1 w1(B) a1":       "comes after e1",
		"e1 r1(A) e1":          "comes after e1",
		"b1 b2":                "expected steps",
		"e1 r1(A)":             "comes after c1",
		"S1:":                  "expected steps",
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
		"PLAY X1(A) U1(A) c1":                      `"U1(A)" at column 12 is an early unlock`,
		"PLAY T1: lock-X(A), unlock(A)":            `"unlock(A)" at column 21 is an early unlock`,
		"PLAY X1(A) c2 ul1(A)":                     `"ul1(A)" at column 15 is an early unlock`,
		"PLAY r1(A) r2(A) A=A+1 A=A-1 w1(A) w2(A)": "may belong to T1 or T2",
		"PLAY IX1(R)":                              "is an intention lock",
		"PLAY r1(A) V1":                            "is a validation",
		"PLAY S1: r1(A) S2: r2(A)":                 "one schedule at a time",
		"PLAY r1(A); LOCKS":                        "extend to the end of the line",
		"SCHEDULE S1(B) ul1(A)":                    "its lock is missing",
		"S1: T1:S(A), T2:X(A)":                     "write SCHEDULE before",
		"s = r1(x); w2(x)":                         "write SCHEDULE before",
		"AFTER 1s PLAY r1(A)":                      "AFTER cannot run PLAY",
	} {
		if _, errs := ParseLine(text, 1); len(errs) == 0 || !strings.Contains(errs[0].Message, want) {
			t.Errorf("%s: %v, want %s", text, errs, want)
		}
	}
}

func TestScheduleOnSeveralLines(t *testing.T) {
	_, errs := ParseFile("", []byte("SCHEDULE r1(A)\nw2(A)\n\nT1: W(A); oops\nc1 c2 ?\nCOMMIT oops"))
	if len(errs) != 4 {
		t.Fatal(errs)
	}
	for i, err := range errs {
		if isSteps := i < 3; isSteps != (err.Message == straySteps) {
			t.Error(err)
		}
	}
}

func TestSentenceAfterSchedule(t *testing.T) {
	const sentence = "Suppose that T1 fails.\n"
	_, errs := ParseFile("", []byte(sentence+"SCHEDULE w1(A) r2(A)\n"+sentence+"Comit work"))
	if len(errs) != 3 {
		t.Fatal(errs)
	}
	for _, err := range errs {
		if want := err.Pos.Line == 3; want != (err.Message == straySentence) {
			t.Error(err)
		}
	}
}

// The canonical form is what SAVE writes, so it must also parse to itself.
func TestValuesAndEndSteps(t *testing.T) {
	for _, c := range [][2]string{
		{"SCHEDULE S1: T1: R(X) T2: Begin, W(X) Commit T1: Rollback", "SCHEDULE r1(X) b2 w2(X) c2 a1"},
		{"SCHEDULE b1; r1(X); b2; w2(X, 5); e2; c2; a1", "SCHEDULE b1 r1(X) b2 w2(X) c2 a1"},
		{"SCHEDULE s2 T1:Begin w1(A) e1 c1 r2(A) e2 a2", "SCHEDULE b2 b1 w1(A) c1 r2(A) a2"},
		{"SCHEDULE w1(A) r2(A) e2 e1", "SCHEDULE w1(A) r2(A) c2 c1"},
		{"PLAY b1; X1(A); e1; u1(A); w2(A); e2; r3(A); a2", "PLAY b1 X1(A) c1 w2(A) r3(A) a2"},
		{"PLAY read(A); A := A – 50; write(A); commit.", "PLAY r1(A) T1:A:=A-50 w1(A) c1"},
		{"T2: PLAY N := 5; read_item(X); X = X × N", "PLAY T2:N:=5 r2(X) T2:X:=X*N"},
		{"PLAY S = b1 w1(A = ((A + 1) * [2 - B])) w1(B, B/2)", "PLAY b1 w1(A=((A+1)*(2-B))) w1(B=B/2)"},
		{"PLAY T1: READ(A,t) t := t+100 WRITE(A,t)", "PLAY r1(A,t) T1:t:=t+100 w1(A=t)"},
		{"PLAY T1: READ(A,t); u := t+1; WRITE(A,u)", "PLAY r1(A,t) T1:u:=t+1 w1(A=u)"},
		{"PLAY r1(A) r2(A) A:=A-5 w1(A)", "PLAY r1(A) r2(A) T1:A:=A-5 w1(A)"},
		{"PLAY r1(A) A:=A-5 r2(A) A:=A+4 w1(A)", "PLAY r1(A) T1:A:=A-5 r2(A) T2:A:=A+4 w1(A)"},
		{"PLAY T1: x := a1 T2: y := c T1: commit", "PLAY T1:x:=a1 T2:y:=c c1"},
		{"PLAY w1[A=a) b] w1(B='x y') w1(C=max(A, B))", "PLAY w1(A=?) w1(B=?) w1(C=max(A,B))"},
		{"SCHEDULE 1. T3: read A 2. T3: A := A+1 3. T3: commit 4. T4: write A", "SCHEDULE r3(A) c3 w4(A)"},
		{"SCHEDULE T1 reads A, T1 commits T2.W(B)", "SCHEDULE r1(A) c1 w2(B)"},
		{"PLAY T1 reads A = 7. T1 writes A = A + 1 T2 write(B)=2", "PLAY r1(A) w1(A=A+1) w2(B=2)"},
		{"SCHEDULE r1(A)...w2(A), ….", "SCHEDULE r1(A) w2(A) ..."},
		{"SCHEDULE lock-S(A) lock(B) unlock(A, B)", "SCHEDULE S1(A) X1(B) U1(A) U1(B)"},
		{"PLAY s1 s2 s1(A)", "PLAY b1 b2 S1(A)"},
		{"SCHEDULE S = T1:R(A) Com1", "SCHEDULE r1(A) c1"},
	} {
		for _, text := range c {
			stmts, errs := ParseLine(text, 1)
			if got := Canonical(stmts[0].Node); len(errs) > 0 || got != c[1] {
				t.Errorf("%s: got %s %v, want %s", text, got, errs, c[1])
			}
		}
	}
}

func TestSecondItemIsNoVariable(t *testing.T) {
	for _, line := range []string{"PLAY r1(A,B) C:=A+B w1(C)", "PLAY r1(x,y) z:=x+y w1(z)", "PLAY r1(A,b) w1(A)"} {
		if _, errs := ParseLine(line, 1); len(errs) == 0 {
			t.Errorf("%q is accepted, and so ignores an item", line)
		}
	}
}

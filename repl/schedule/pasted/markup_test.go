package pasted

import (
	"slices"
	"strings"
	"testing"
)

// Each spelling occurs twice, so that a rule must apply to every match.
func TestPlainLines(t *testing.T) {
	for want, spellings := range map[string][]string{
		"r1(A)": {
			`$r_{1}(A)$`, `\(r1(A)\)`, `\[ r1(A) \]`, `\mathrm{r}1\left(A\right)`, `\langle r1(A) \rangle`, `r1(A)\quad`,
			"**r1(A)**", "`r1(A)`", "“r1(A)”", "> r1(A)", "## r1(A)", "```sql\nr1(A)\n```", "r₁(A)", "r1(\u200bA)",
			"<p><B>r</B><sub>1</sub>(A)</p>", "r1&#40;A&#41;", "r1( A )",
			"r1(A) [2+3 marks]", "r1(A) (marks: 10)", "r1(A) 12 points",
		},
		"A := A * 2":  {`A \gets A \times 2`, `A \leftarrow A \cdot 2`, `A : = A \* 2`},
		"read12(A)":   {"leer12(A)", "Lire12(A)", "lies12(A)", "leggi12(A)", "读12(A)"},
		"write(A)":    {"escrever(A)", "écrire(A)", "schreibe(A)", "scrivi(A)", "写(A)"},
		"T12 reads A": {"T 12 reads the value of A", "T12 reads data item A"},
		"rollback":    {"rolls back", "Roll back"},
		"begin":       {"BOT", "starts", "begin_transaction", "START TRANSACTION"},
		"abort12":     {"abort(12)", "abort (12)"},
		"- r1(A)":     {"<li>r1(A)</li>", `\item r1(A)`},
		"W2(B)":       {"2WB"},
		"Xlock(A)":    {"Xlock A"},
		"a b":         {"a<br>b", "a<BR />b"},
		"|a; b; c|":   {"|a<br>b<br>c|", "║a; b; c┃"},
	} {
		for _, text := range spellings {
			got := strings.ReplaceAll(rewrite(joinLines(plainLines(text+"\n"+text)), spellingRules), "r_1", "r1")
			if !slices.Equal(strings.Fields(got), strings.Fields(want+" "+want)) {
				t.Errorf("%q: got %q, want %q twice", text, got, want)
			}
		}
	}
}

func TestCommentedStepIsNeverRead(t *testing.T) {
	for text, want := range map[string]string{
		"\\begin{tabular}{cc}\nT1 & T2 \\\\\nR(A) & \\\\% W(B)\n% & R(B) \\\\\n & W(A)\n\\end{tabular}": "SCHEDULE r1(A) w2(A)",
		"|T1|T2|\n|R(A)||\n<!-- ||R(B)|\n-->\n||W(A)|":                                                  "SCHEDULE r1(A) w2(A)",

		"$r_1(A), w_2(A),$ % r_2(B),\n$c_1, c_2$": notAStep,
		"T1: R(A)\n// T2: R(B)\nT2: W(A)\nT1: C":  notAStep,
	} {
		got, _, err := Schedules("", text)
		if got != want && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%q: got %q, %v; want %q", text, got, err, want)
		}
	}
}

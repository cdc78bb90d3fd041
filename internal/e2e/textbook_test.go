package e2e

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"conclave/repl"
	"conclave/util/text/phrase"
)

// These tests run the lines of docs/guides/textbook.md. Package lang checks that HELP TEXTBOOK has
// the same lines.

// textbookTable returns the cells of the first table under a heading of the page, without Markdown.
// The key is the first cell of a row.
func textbookTable(t *testing.T, heading string) map[string][]string {
	t.Helper()
	_, section, _ := strings.Cut(pages(t)["docs/guides/textbook.md"], "\n## "+heading+"\n")
	_, body, _ := strings.Cut(section, "---|\n")
	body, _, _ = strings.Cut(body, "\n\n")
	rows := map[string][]string{}
	for line := range strings.Lines(strings.NewReplacer("`", "", `\`, "").Replace(body)) {
		cells := strings.Split(strings.Trim(line, "| \n"), " | ")
		rows[cells[0]] = cells[1:]
	}
	if len(rows) != 4 {
		t.Fatalf("the table %q has the rows %q, want one for each of four books", heading, rows)
	}
	return rows
}

var costFormula = regexp.MustCompile(`^(\d?)n([+-]\d)?$`)

// evalCost returns the value of a formula such as 4n−1.
func evalCost(t *testing.T, formula string, n int) int {
	t.Helper()
	m := costFormula.FindStringSubmatch(strings.ReplaceAll(formula, "−", "-"))
	if m == nil {
		t.Fatalf("%q is not a formula", formula)
	}
	factor, _ := strconv.Atoi(m[1]) // 0 if it is absent, as is offset
	offset, _ := strconv.Atoi(m[2])
	return max(factor, 1)*n + offset
}

func TestTextbookCosts(t *testing.T) {
	t.Parallel()
	costs := textbookTable(t, "Costs")
	keys := []string{"A", "B", "C", "D"}
	for book, line := range textbookTable(t, "Settings") {
		for n := 2; n <= len(keys); n++ {
			setUp := "CLUSTER SITES " + strings.Join(keys[:n], " | ") + "\n" + line[0] + "\n"
			begin := "T1: BEGIN; MSET " + strings.Join(keys[:n], " 1 ") + " 1\n"
			check := func(end, formulas string) {
				messages, forced, _ := strings.Cut(formulas, ", ")
				want := fmt.Sprintf("Cost: %d messages, %s.", evalCost(t, messages, n),
					phrase.Count(evalCost(t, forced, n), "forced write"))
				got := run(t, repl.Options{}, setUp+begin+end+"\nWHY T1\n")
				got.checkFailures(t, nil)
				if !strings.Contains(got.stdout, want) {
					t.Errorf("%s, %d sites, %s: want %q in\n%s", book, n, end, want, got.stdout)
				}
			}
			check("T1: COMMIT", costs[book][0])
			check("BREAK votes.in; T1: COMMIT => WAITING\nT1: ROLLBACK; RUN", costs[book][2])
			for site := range n {
				check(fmt.Sprintf("VOTE n%d NO; T1: COMMIT => ERROR CONFLICT", site+2), costs[book][1])
			}
		}
	}
}

// If the coordinator crashes after it has told only P, then Q learns the outcome from P in the books
// with cooperative termination, and stays in doubt in the others.
func TestTextbookTermination(t *testing.T) {
	t.Parallel()
	numInDoubt := map[string]int{"Silberschatz": 0, "Bernstein": 0, "R*": 1, "CS186": 1}
	for book, line := range textbookTable(t, "Settings") {
		t.Run(book, func(t *testing.T) {
			script := "CLUSTER SITES C: | P: A | Q: B\n" + line[0] + "\n" +
				"KILL C AT decision.sent.first; MSET A 1 B 1; ADVANCE 1m\n" +
				fmt.Sprintf("NODES => node=Q indoubt=%d\n", numInDoubt[book]) +
				"RECOVER C; GET B => 1\n"
			run(t, repl.Options{}, script).checkFailures(t, nil)
		})
	}
}

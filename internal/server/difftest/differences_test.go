//go:build unix

package difftest

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/util/testutil/rulefile"
)

// The rule files in testdata/differences have a schedule for each difference that sql.md lists. A
// heading quotes the manual, and may add a remark after " -- ". Each file compares two systems:
//
//	file              first                  second
//	connection.txt    a connection           PostgreSQL
//	script.txt        the postgres dialect   a connection, and PostgreSQL
//	dialect.txt       conclave's dialect     the postgres dialect, and PostgreSQL
//
// A line is a step of a schedule, with the results that it must bring:
//
//	a: BEGIN                         any result but an error or a wait
//	b: DELETE FROM t => waits        the same on both systems
//	b: TABLE t => waits <> [] 0      on the first system, and on the second; * is any result
type side int

const (
	firstSystem side = iota
	secondSystem
)

// differenceSetup precedes each schedule.
const differenceSetup = `a: CREATE TABLE t (k int PRIMARY KEY, u int UNIQUE, v int);
	CREATE TABLE child (k int REFERENCES t, n int); INSERT INTO t VALUES (1, 1, 10), (2, 2, 20)`

var abbreviations = strings.NewReplacer(
	"$REPEATABLE", "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1",
	"$SERIALIZABLE", "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT 1")

// player runs the steps of a schedule.
type player interface{ playStep(step string) string }

func onServer(url, empty string) func(*testing.T) player {
	return func(t *testing.T) player {
		s := connectSessions(t, url, 3)
		mustRun(t, s.monitor, empty)
		t.Cleanup(s.rollBackAll)
		return s
	}
}

func atPrompt(dialect string) func(*testing.T) player {
	return func(t *testing.T) player { return newPrompt(t, dialect) }
}

func checkDifferences(t *testing.T, file string, system side, start func(*testing.T) player) {
	rulefile.Each(t, "testdata/differences/"+file, nil, func(t *testing.T, rule rulefile.Rule) {
		p := start(t)
		for _, line := range append([]rulefile.Line{{Text: differenceSetup}}, rule.Lines...) {
			step, want, _ := strings.Cut(abbreviations.Replace(line.Text), " => ")
			if both := strings.Split(want, " <> "); len(both) == 2 {
				want = both[system]
			}
			_, got, _ := strings.Cut(p.playStep(step), ": ")
			isSuccess := got != "" && got != waits && !strings.Contains(got, "error")
			if (want == "" && !isSuccess) || (want != "" && want != "*" && got != want) {
				t.Errorf("%s: %s\n got %s\nwant %s", line.Place, step, got, want)
			}
		}
	})
}

func TestDifferencesOnConnection(t *testing.T) {
	start := onServer(startConclave(t), emptyConclave)
	checkDifferences(t, "connection.txt", firstSystem, start)
	checkDifferences(t, "script.txt", secondSystem, start)
}

func TestDifferencesAtPrompt(t *testing.T) {
	checkDifferences(t, "script.txt", firstSystem, atPrompt("postgres"))
	checkDifferences(t, "dialect.txt", firstSystem, atPrompt("conclave"))
	checkDifferences(t, "dialect.txt", secondSystem, atPrompt("postgres"))
}

func TestDifferencesOfPostgres(t *testing.T) {
	checkDifferences(t, "*.txt", secondSystem, onServer(startPostgres(t), emptyPostgres))
}

var (
	differencesSection = regexp.MustCompile(`(?s)\n## Differences from PostgreSQL\n.*?\n## `)
	listItem           = regexp.MustCompile(`(?m)^- .*(\n  .*)*`)
)

// A heading must quote each item of the manual's lists.
func TestEachListedDifferenceHasACase(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/reference/sql.md")
	items := listItem.FindAllString(differencesSection.FindString(string(manual)), -1)
	if len(items) == 0 {
		t.Fatal("sql.md lists no differences: ", err)
	}
	rulefile.Each(t, "testdata/differences/*.txt", nil, func(t *testing.T, rule rulefile.Rule) {
		for _, line := range rule.Lines {
			quote, _, _ := strings.Cut(strings.TrimPrefix(line.Heading, "# "), " -- ")
			items = slices.DeleteFunc(items, func(item string) bool { return strings.Contains(oneLine(item), quote) })
		}
	})
	for _, item := range items {
		t.Errorf("no heading in testdata/differences quotes this item:\n%s", item)
	}
}

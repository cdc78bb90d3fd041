package explore

import (
	"strings"
	"testing"
)

// Only the rules of format 4 allow these rows without key columns, so the counterexample needs those rules too.
func TestCounterexampleKeepsTheFormat(t *testing.T) {
	const oldSetup = "# Rules of format 4.\nCREATE TABLE t (id TEXT PRIMARY KEY, n INT) LAYOUT COLUMNS;\nINCR t/a/n 1\n"
	for _, threads := range []string{
		"a: BEGIN; GET t/b/n; PUT z 1; COMMIT\nb: BEGIN; GET z; PUT t/b/n 2; COMMIT\n",
		"# Rules of format 7.\na: BEGIN; GET t/a/n; PUT z 1; COMMIT\nb: BEGIN; GET z; PUT t/a/n 2; COMMIT\n",
	} {
		r := mustExplore(t, oldSetup+threads+"CHECK SERIALIZABLE", Options{})
		if r.Wrong == "" || strings.Contains(r.Script, "EXPECT ERROR") {
			t.Fatal(r.Text())
		}
		if failure := runScript(t, r.Script, true, nil); !strings.Contains(failure, " ANOMALY: ") {
			t.Errorf("%s\nfails with %q", r.Script, failure)
		}
	}
}

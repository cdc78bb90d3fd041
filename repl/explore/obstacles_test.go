package explore

import (
	"fmt"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/lang/obstacle"
)

func TestObstacles(t *testing.T) {
	found := map[obstacle.Kind]bool{}
	for _, c := range []struct {
		script string
		kind   obstacle.Kind
		cause  string
	}{
		{"ann: BEGIN PESSIMISTIC; SCAN; GET a FOR SHARE; ROLLBACK", obstacle.None, ""},
		{"SET deadlock detect; SET mode locking; SET dialect postgres\nann: MSET a 1; MGET a; EXISTS a", obstacle.None, ""},
		{"VOTE n2 NO; KILL n3 AT vote.sent\nann: BEGIN; COMMIT AND CHAIN; CHECKPOINT; KILL n2; RECOVER ALL", obstacle.None, ""},
		{"SET without forced-prepare; SET without nothing", obstacle.None, ""},
		{"SET protocol three-phase", obstacle.ThreePhase, "SET protocol three-phase"},
		{"CLUSTER REPLICAS 3", obstacle.Replicas, "CLUSTER REPLICAS 3"},
		{"ann: BEGIN; SAVEPOINT s", obstacle.Savepoint, "SAVEPOINT s"},
		{"ann: BEGIN; LOCK a NOWAIT", obstacle.NoWait, "LOCK a NOWAIT"},
		{"SET protocol percolator", obstacle.Setting, "SET protocol percolator"},
		{"SET gc on", obstacle.Setting, "SET gc on"},
		{"SPLIT m", obstacle.Preparation, "SPLIT m"},
		{"ann: BEGIN; GET a; SELECT 1; COMMIT", obstacle.SQL, "SELECT 1"},
		{"CREATE TABLE t (k INT PRIMARY KEY);\nann: INCR t/1/a", obstacle.SQL, "CREATE TABLE t (k INT PRIMARY KEY)"},
		{"WHEN w PREFIX a DO INCR b", obstacle.Background, "WHEN w PREFIX a DO INCR b"},
		{"ann: AFTER 1s PUT a 1", obstacle.Background, "AFTER"},
		{"ann: BEGIN; PREPARE p", obstacle.NamedPrepare, "PREPARE p"},
		{"ann: SPLIT m", obstacle.RangeChange, "SPLIT m"},
		{"ann: GET a; KILL bob", obstacle.LastingFault, "KILL bob"},
		{"DROP n1 n2", obstacle.LastingFault, "DROP n1 n2"},
		{"SET gc on\nann: PARTITION n1 | n2 n3", obstacle.LastingFault, "PARTITION n1 | n2 n3"},
		{"SET deadlock wait-die", obstacle.Prevention, "SET deadlock wait-die"},
		{"ann: BEGIN RETRY", obstacle.Retry, "BEGIN RETRY"},
		{"SET lock-timeout 1s", obstacle.LockTimeout, "SET lock-timeout 1s"},
		{"SET without forced-prepare", obstacle.MissingRule, "SET without forced-prepare"},
	} {
		kind, cause := mustRead(t, c.script+"\nbob: GET b\n").worstObstacle()
		if kind != c.kind || !strings.HasPrefix(cause, c.cause) {
			t.Errorf("%s: got kind %d, %q", c.script, kind, cause)
		}
		found[kind] = true
	}
	if len(found) != int(obstacle.NumKinds) {
		t.Errorf("the scripts have %d of %d kinds", len(found), obstacle.NumKinds)
	}
	if text, _ := lang.Help("reduction"); !strings.Contains(oneLine(text), obstacle.Help()) {
		t.Errorf("HELP reduction does not list the obstacles:\n%s", text)
	}
}

// A search says what has turned reductions off once it is large, in its first preview and in its report.
func TestLargeSearchNamesItsObstacle(t *testing.T) {
	t.Parallel()
	script := twoSites + "SET lock-timeout 1s\n" + plainTransfer
	const want = "SET lock-timeout 1s has turned reductions off (HELP reduction). " +
		"For a quick search that is no proof, add --delays 0 in a shell, or DELAYS 0 at the prompt."
	previews := ""
	o := Options{Crashes: 1, States: adviceThreshold + 1000, Preview: func(text string) { previews += text }}
	report := mustExplore(t, script, o).Text()
	if !strings.Contains(oneLine(previews), want) || !strings.Contains(oneLine(report), want) {
		t.Errorf("the previews:\n%s\nthe report:\n%s", previews, report)
	}
	if small := mustExplore(t, script, Options{Crashes: 1, States: 100}).Text(); strings.Contains(small, "reductions") {
		t.Errorf("a small search reports:\n%s", small)
	}
}

// Each script has at most twice the states of the same script with simpler statements.
func TestCompoundStatementsKeepTheReductions(t *testing.T) {
	t.Parallel()
	const (
		puts     = "T1: BEGIN; PUT A 1; PUT B 2; COMMIT\n"
		bookings = "T1: BEGIN; %[1]s; PUT B 1; COMMIT\nT2: BEGIN; %[1]s; PUT B 2; COMMIT\n"
	)
	for _, c := range []struct {
		script, simpler string
		crashes         int
	}{
		{"T1: MSET A 1 B 2\n", puts, 1},
		{"T1: BEGIN; MSET A 1 B 2; COMMIT\n", puts, 1},
		{"T1: BEGIN; PUT A 1; PUT B 2; COMMIT; CHECKPOINT\n", puts, 1},
		{"SET dialect postgres\n" + puts, puts, 1},
		{"T1: MSET A 1 B 2\nT2: MGET A B\n", puts + "T2: BEGIN; GET A; GET B; COMMIT\n", 0},
		{fmt.Sprintf(bookings, "GET B FOR UPDATE"), fmt.Sprintf(bookings, "LOCK B; GET B"), 0},
	} {
		o := Options{Crashes: c.crashes}
		got, simpler := mustExplore(t, twoSites+c.script, o), mustExplore(t, twoSites+c.simpler, o)
		if !got.Whole || got.States > 2*simpler.States {
			t.Errorf("%shas %d states, and\n%shas %d", c.script, got.States, c.simpler, simpler.States)
		}
	}
}

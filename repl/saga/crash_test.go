package saga_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	_ "conclave/engine/enginetest/steady"
	"conclave/repl/lang"
	"conclave/repl/saga"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// run wraps sessions so that a failed EXPECT fails the test.
type run struct {
	*session.Sessions
	t     testing.TB
	lines []string
}

func start(t testing.TB, replicas int) *run {
	s, err := session.New(session.Config{Trace: lang.MinTrace, Replicas: replicas})
	if err != nil {
		t.Fatal(err)
	}
	r := &run{Sessions: s, t: t}
	if replicas > 1 { // the script that a failure prints must have it too
		r.exec(fmt.Sprintf("CLUSTER REPLICAS %d => OK", replicas))
	}
	return r
}

func (r *run) exec(line string) (results []session.Result) {
	r.t.Helper()
	r.lines = append(r.lines, line)
	stmts, wrong := lang.ParseLineFor(line, 1, r.Tooling().Names())
	if len(wrong) > 0 {
		r.t.Fatal(wrong[0])
	}
	for _, st := range stmts {
		results = append(results, r.Execute(st, session.Place{File: "-"})...)
	}
	for _, res := range results {
		if res.Error != nil && res.Error.Code == "EXPECTATION" {
			r.t.Fatalf("%s\n%s", res.Error.Message, strings.Join(r.lines, "\n"))
		}
	}
	return results
}

// crashAtEachEvent runs setup and then statement, killing each victim in turn after each event of
// the statement. With three replicas it tries only every third event, and the plain tests try a
// third of all those. After recovery, end checks the state.
func crashAtEachEvent(t *testing.T, setup, statement string, victims []string, end func(*run)) {
	for _, replicas := range []int{1, 3} {
		for events, over := 0, false; !over; events += replicas * testsize.Pick(3, 1) {
			for _, victim := range victims {
				r := start(t, replicas)
				r.exec("SET sync 1ms; " + setup)
				r.exec("AUTO OFF; " + statement)
				if before := r.Cluster().EventCount(); events > 0 {
					r.exec(fmt.Sprint("STEP ", events))
					over = r.Cluster().EventCount()-before < uint64(events)
				}
				r.exec("KILL " + victim + " => OK; AUTO ON; RECOVER ALL; RECOVER " + victim + "; ADVANCE 20s")
				end(r)
				r.exec("LOCKS => EMPTY; TXNS => EMPTY; CHECK => CHECK PASS")
			}
		}
	}
}

const (
	dish  = "ann: DO INCR dish UNDO INCR dish -1"
	rider = "ann: DO INCR rider UNDO INCR rider -1"
)

func TestStepsAndCompensationsExactlyOnce(t *testing.T) {
	victims := []string{"ann", "n1", "n2", "n3"}
	setup := "PUT dish 0; PUT rider 0; ann: SAGA s; " + dish
	// The data must match the saga's record: dish is its first step, and rider its second.
	asRecorded := func(r *run) {
		n := r.Sagas()[0].Standing
		r.exec(fmt.Sprintf("GET dish => %d; GET rider => %d", min(n, 1), n/2))
	}
	crashAtEachEvent(t, setup, rider, victims, asRecorded)
	crashAtEachEvent(t, setup, "ann: SAGA END", victims, asRecorded)
	crashAtEachEvent(t, setup+"; "+rider, "ann: SAGA CANCEL", victims, func(r *run) {
		r.exec("SAGAS => state=undone; GET dish => 0; GET rider => 0")
	})
}

// A takeover fences off the previous compensator, so the new one must continue even if its
// statement is cancelled.
func TestCompensationContinuesAfterTakeover(t *testing.T) {
	for events := 1; events < 8; events++ {
		r := start(t, 1)
		r.exec("ann: SAGA s; " + rider + "; KILL n2; SAGA CANCEL => ERROR UNAVAILABLE")
		r.exec(fmt.Sprintf("AUTO OFF; bob: SAGA s; STEP %d; ROLLBACK", events))
		r.exec("AUTO ON; RECOVER n2; SAGAS => state=undone; GET rider => 0")
	}
}

func TestReactionsExactlyOnce(t *testing.T) {
	setup := "WHEN a PREFIX in DO INCR mid; WHEN b PREFIX mid DO CPUT no 1 2 ELSE INCR end; " +
		"KILL a; PUT in 1"
	crashAtEachEvent(t, setup, "RECOVER a", []string{"a", "b", "n1", "n2", "n3"}, func(r *run) {
		r.exec("GET mid => 1; GET end => 1")
	})
}

func linesOf(t *testing.T, path string) []string {
	src, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(strings.Split(string(src), "\n"), func(l string) bool { return l == "" })
}

// After each line that leaves no transaction open, every client, service and node is killed and
// recovered, except a client in the middle of a saga. The script's expectations must still hold.
func TestScriptsSurviveRestarts(t *testing.T) {
	paths, _ := filepath.Glob("../../scripts/business/*.kv")
	if len(paths) == 0 {
		t.Fatal("no scripts found")
	}
	for _, path := range paths {
		for _, replicas := range []int{1, 3} {
			for _, restarts := range []bool{false, true} {
				r := start(t, replicas)
				for _, line := range linesOf(t, path) {
					if r.exec(line); restarts && len(r.Cluster().TxnViews()) == 0 {
						r.restartAll()
					}
				}
			}
		}
	}
}

func (r *run) restartAll() {
	services := r.Services()
	for _, name := range r.Names() {
		holdsSaga := func(v session.SagaView) bool { return v.Owner == name && v.State == saga.Open }
		if !slices.ContainsFunc(r.Sagas(), holdsSaga) {
			r.exec("KILL " + name)
		}
	}
	for _, node := range r.LiveNodes() {
		r.exec("KILL " + node + "; RECOVER " + node)
	}
	for _, v := range services {
		if v.State != "stopped" {
			r.exec("RECOVER " + v.Name)
		}
	}
}

// The table at the end of the lesson must match what its runs do.
func TestDinnersLessonTable(t *testing.T) {
	waited, saw, left := "Bob waited", "Bob saw", "the crash left"
	nouns := map[string]string{
		"LOCKS": "locks", "AFTER": "timer", "SAGAS": "open saga", "CHANGES": "unread change",
	}
	r, asked := start(t, 1), int64(0)
	lines := linesOf(t, "../../scripts/dinners.kv")
	for _, line := range lines {
		if strings.HasPrefix(line, "bob: GET") {
			asked = r.Cluster().Now()
		}
		for _, res := range r.exec(line) {
			if res.Session == "bob" && res.HasValue {
				waited += fmt.Sprintf(" %ds", (int64(res.Time)-asked)/1e9)
				saw += " " + res.Value.S
			} else if res.Rows != nil {
				left += fmt.Sprintf(" %d %s", len(res.Rows.Rows), nouns[lang.Keyword(res.Stmt)])
			}
		}
	}
	table := "SAY " + waited + "\nSAY " + saw + "\nSAY " + left + "\n"
	if text := regexp.MustCompile(" +").ReplaceAllString(strings.Join(lines, "\n"),
		" "); !strings.Contains(text, table) {
		t.Errorf("the runs give this table:\n%s", table)
	}
}

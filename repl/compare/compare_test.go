package compare_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"conclave/engine/crashpoint"
	_ "conclave/engine/enginetest/steady" // makes garbage collection less frequent
	"conclave/repl/compare"
	"conclave/repl/course/lesson"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/golden"
	"conclave/util/testutil/testsize"
)

// runCompare returns the rows, each formatted as "(none, 1, 0, ...)", and the notes.
func runCompare(t *testing.T, src string, names ...string) (rows []string, notes string) {
	t.Helper()
	stmts, errs := lang.ParseFile("x.kv", []byte(src))
	if len(errs) > 0 {
		t.Fatal(errs[0])
	}
	config := session.Config{ReadFile: func(string) ([]byte, error) {
		return []byte("PUT kim 1; RESET"), nil
	}}
	table, notes := compare.Scripts(session.Script{File: "x.kv", Stmts: stmts}, names, config,
		func() bool { return false })
	return table.Tuples(), notes
}

const transfer = "a: BEGIN; PUT kim 1; PUT zoe 1\n"

// The expected counts follow from the protocols: a one-phase commit is two messages and one sync,
// and so on. Each want is a prefix of the row: committed, aborted, unknown, blocked, waits, waited,
// messages, forced, syncs, check.
func TestCounts(t *testing.T) {
	for _, c := range []struct{ name, src, want string }{
		{"none", transfer + "a: COMMIT", "1, 0, 0, 0, 0, 0s, 4, 2, 2, pass"},
		{"two-phase", "LATENCY 1ms\n" + transfer + "a: COMMIT", "1, 0, 0, 0, 0, 2ms, 8, 5, 6, pass"},
		{"three-phase", "LATENCY 1ms\n" + transfer + "a: COMMIT", "1, 0, 0, 0, 0, 4ms, 12, 7, 8, pass"},
		{"three-phase", "SET protocol none\n" + transfer + "a: COMMIT",
			"1, 0, 0, 0, 0, 0s, 4, 2, 2, pass"},
		{"none", transfer + "PUT zoe 2; a: COMMIT; RESET", "1, 1, 0, 0, 0, 0s, 6, 2, 2, atomicity"},
		{"none", "SOURCE y.kv; PUT kim 1; PUT kim 2; BACK; PUT kim 3", "4, 0, 0, 0, 0, 0s, 8, 4, 4, pass"},
		{"none", "GET kim => 7; COMMIT; KILL n2; PUT kim 1; GET kim; BEGIN; INCR kim", "0, 1, 0, 0,"},
		{"two-phase", transfer + "KILL n1 AT votes.in; a: COMMIT; b: GET kim; c: GET zoe; ADVANCE 2s",
			"0, 0, 1, 2, 2, 4s,"},
		{"pessimistic", transfer + "b: PUT kim 2; ADVANCE 1s; ROLLBACK; ADVANCE 5s",
			"0, 0, 0, 0, 1, 1s,"},
		// A wait counts although no virtual time passes; a wait for STEP does not count.
		{"pessimistic", transfer + "b: PUT kim 2; a: ROLLBACK", "1, 0, 0, 0, 1, 0s,"},
		{"two-phase", "AUTO OFF; PUT kim 2; AUTO ON", "1, 0, 0, 0, 0, 0s,"},
		{"two-phase", "LOAD read CLIENTS 1 FOR 1ms THINK 1s", "0, 0, 0, 0, 0s,"}, // no column waits
		{"two-phase", "DELETE a; CPUT a NIL 1; INCR a; MSET b 1; MGET a; EXISTS a", "4, 0, 0, 0,"},
		{"two-phase", "CREATE TABLE t (a INT PRIMARY KEY, b INT); INSERT INTO t VALUES (1, 1);\n" +
			"UPDATE t SET b = 2; SELECT * FROM t; DELETE FROM t; DROP TABLE t;", "5, 0, 0, 0,"},
		{"none", "AFTER 1s PUT kim 1; ADVANCE 2s; SET history off",
			`1, 0, 0, 0, 0, 0s, 2, 1, 1, "no history"`},
	} {
		rows, _ := runCompare(t, c.src, c.name)
		if !strings.HasPrefix(rows[0], "("+c.name+", "+c.want) {
			t.Errorf("%s\ngot %s, want %s", c.src, rows[0], c.want)
		}
	}
}

func TestNotes(t *testing.T) {
	for _, c := range []struct{ names, src, want string }{
		{"", transfer + "a: COMMIT; SCAN", ""},
		{"two-phase three-phase", transfer + "KILL n1 AT decision.logged; a: COMMIT\nb: GET kim",
			"Under three-phase, b's GET kim in line 3 returns 1; " +
				"under two-phase it is still waiting at the end."},
		{"snapshot read-committed", "BEGIN; b: PUT kim 1\nGET kim",
			"Under read-committed, GET kim in line 2 returns 1; under snapshot it returns NIL."},
		{"two-phase none", transfer + "PUT zoe 2; a: COMMIT", "Under none, line 2 is a partial commit: committed on n2, " +
			"but its writes on n3 are missing. The table has its client's result: aborted.\nUnder none, clients get the same " +
			"results, but CHECK reports atomicity; under two-phase it finds no anomaly."},
		{"two-phase three-phase", "CLUSTER REPLICAS 3", "The script does not run under three-phase: " +
			"protocol three-phase does not work with REPLICAS 3: only two-phase and percolator do."},
		{"replicated", "SET protocol none", "The script does not run under replicated: " +
			"protocol none does not work with REPLICAS 3: only two-phase and percolator do."},
		{"replicated", "CLUSTER NODES 2",
			"The script does not run under replicated: 3 replicas need at least 3 nodes, not 2."},
		{"two-phase replicated", "CLUSTER NODES 5; KILL n5; GET zoe",
			"Under replicated, GET zoe in line 1 returns NIL; under two-phase it returns UNAVAILABLE."},
	} {
		_, notes := runCompare(t, c.src, strings.Fields(c.names)...)
		notes, _, _ = strings.Cut(notes, "The commit in line") // see TestCostOfTheLastCommit
		if strings.TrimSpace(notes) != c.want {
			t.Errorf("%s\ngot  %q\nwant %q", c.src, notes, c.want)
		}
	}
}

func TestRunWritesNoFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "saved.kv")
	runCompare(t, fmt.Sprintf("PUT kim 1; SAVE %q; COMPARE x.kv", file))
	if _, err := os.Stat(file); err == nil {
		t.Error("SAVE wrote a file")
	}
}

func TestEveryLessonCanBeCompared(t *testing.T) {
	for _, l := range testsize.Sample(t, lesson.Course(os.DirFS("../../scripts")), 5) {
		if strings.Contains(string(l.Source), "\nLOAD ") {
			continue // thousands of transactions, four times
		}
		// Row 1 is two-phase commit. It has NULL cells if the script could not run.
		if rows, notes := runCompare(t, string(l.Source)); strings.Contains(rows[1], "NULL") {
			t.Errorf("%s: %s", l.Name, notes)
		}
	}
}

// A script with a wrong clock runs under the four timestamp sources. Only TrueTime, at the price of
// two commit waits, matches the oracle.
func TestTimestampSources(t *testing.T) {
	rows, _ := runCompare(t, `CLOCK n3 OFFSET -5ms
		r: BEGIN ON n2; GET bob
		a: PUT bob 1
		b: BEGIN ON n3; PUT zoe 1; COMMIT
		r: GET zoe; COMMIT; CHECK STRICT`)
	var got []string
	for _, row := range rows {
		cells := strings.Split(strings.Trim(row, "()"), ", ")
		got = append(got, cells[0]+" "+cells[6]+" "+cells[10])
	}
	want := "oracle 0s pass, local 0s G-single-realtime, hlc 0s G-single-realtime, truetime 20ms pass"
	if strings.Join(got, ", ") != want {
		t.Errorf("got %v", rows)
	}
}

// The table matches the textbook results, and the chart in the docs is generated from it.
func TestCrashTable(t *testing.T) {
	table := compare.Crashes(strings.Fields("none two-phase three-phase replicated percolator"), 1)
	rows, _ := table.Rows()
	got := strings.Join(rows.Tuples(), "\n")
	for _, want := range []string{
		`(prepare.send, aborted, aborted, aborted, aborted, aborted)`,
		`(prepare.sent, "half done", aborted, aborted, aborted, "aborted after ttl")`,
		`("prepare.sent 2", committed, blocked, aborted, aborted, "aborted after ttl")`,
		`(votes.in, -, blocked, aborted, aborted, "aborted after ttl")`,
		`(precommit.send, -, -, aborted, -, -)`,
		`(precommits.in, -, -, committed, -, -)`,
		`(decision.appended, -, blocked, committed, `,
		`(decision.logged, -, blocked, committed, committed, committed)`,
		`(client.told, committed, blocked, committed, committed, committed)`,
		`(decision.sent.first, -, committed, committed, committed, committed)`,
	} {
		if !strings.Contains(got, want) {
			t.Errorf("no row %s in\n%s", want, got)
		}
	}
	golden.Hold(t, "../../docs/charts/crash-table.svg", table.SVG())
}

func TestCrashTableHasEveryCrashPointOfTheCoordinator(t *testing.T) {
	// exceptions has the coordinator's points that need no row, each with the reason.
	exceptions := map[string]string{"abort.send": "the table is of a commit", "abort.sent": "the table is of a commit"}
	rows, _ := compare.Crashes([]string{"three-phase", "basic", "percolator", "truetime"}, 1).Rows()
	got := strings.Join(rows.Tuples(), "\n")
	for _, p := range crashpoint.All() {
		needsRow := p.Role == crashpoint.Coordinator && exceptions[p.Name] == ""
		if needsRow && !strings.Contains(got, "("+p.Name+",") {
			t.Errorf("add %s to crashPoints in repl/compare/crash.go, or to this test's exceptions", p.Name)
		}
	}
	if strings.Contains(got, "-, -, -, -") || !strings.Contains(got, "(commit.wait, -, -, -, blocked)") {
		t.Errorf("a row is never reached, or the commit wait does not block:\n%s", got)
	}
}

// A commit takes 4n messages and 2n+1 forced writes under presumed abort (Mohan, Lindsay and
// Obermarck 1986), and an abort after n yes votes takes 3n and n. Without a presumption an abort costs
// as much as a commit (Lampson and Lomet 1993), and Silberschatz et al. add the forced PREPARING.
// A participant that votes no forces nothing and acknowledges nothing.
func TestCostsFollowTheFormulas(t *testing.T) {
	const (
		commit   = "COMMIT"
		rollback = "BREAK votes.in; COMMIT; ROLLBACK; BREAK CLEAR; RUN"
	)
	keys := []string{"A", "B", "C", "D", "E"}
	for n := 1; n <= len(keys); n++ {
		begin := "CLUSTER SITES " + strings.Join(keys[:n], "=0 | ") + "=0\nSET one-phase off\n" +
			"BEGIN; MSET " + strings.Join(keys[:n], " 1 ") + " 1\n"
		refusal := fmt.Sprintf("VOTE n%d NO; COMMIT", n+1) // of the last to vote
		for _, c := range []struct {
			protocol, end    string
			messages, forced int
		}{
			{"two-phase", commit, 4 * n, 2*n + 1},
			{"two-phase", rollback, 3 * n, n},
			{"two-phase", refusal, 3 * n, n - 1},
			{"basic", commit, 4 * n, 2*n + 2},
			{"basic", rollback, 4 * n, 2*n + 2},
			{"basic", refusal, 4*n - 1, 2 * n},
			{"two-phase", "SET votes all; VOTE n2 NO; COMMIT", 3 * n, n - 1},
			{"presumed-nothing", commit, 4 * n, 2*n + 1},
			{"presumed-nothing", rollback, 4 * n, 2*n + 1},
			{"presumed-nothing", refusal, 4 * n, 2*n + 1},
			{"presumed-nothing", "SET votes all; VOTE n2 NO; COMMIT", 4 * n, 2*n + 1},
			{"three-phase", commit, 6 * n, 3*n + 1},
			{"percolator", commit, 4*n + 1, 2 * n},
		} {
			rows, _ := runCompare(t, begin+c.end, c.protocol)
			if want := fmt.Sprintf(" 0s, %d, %d, ", c.messages, c.forced); !strings.Contains(rows[0], want) {
				t.Errorf("%d participants, %s: got %s, want %d messages and %d forced writes", n, c.end,
					rows[0], c.messages, c.forced)
			}
		}
	}
}

// The note leaves out the writes that set the scene, and a later read-only transaction.
func TestCostOfTheLastCommit(t *testing.T) {
	_, notes := runCompare(t, "MSET kim 0 zoe 0\n"+transfer+"a: COMMIT\nBEGIN; GET kim; COMMIT\nRESET",
		"two-phase", "basic")
	const want = "The commit in line 3 takes 8 messages and 5 forced writes under two-phase; 8 and 6 under basic."
	if !strings.HasSuffix(notes, want) {
		t.Errorf("the notes are %q", notes)
	}
}

func TestCostOfAnImport(t *testing.T) {
	_, notes := runCompare(t, `IMPORT x.csv HEADER OFF DATA "kim,1\nzoe,2"`, "two-phase", "basic")
	const want = "The commit in line 1 takes 8 messages and 5 forced writes under two-phase; 8 and 6 under basic."
	if !strings.HasSuffix(notes, want) {
		t.Errorf("the notes are %q", notes)
	}
}

func TestRepeatsAndLostWritesAreShownApart(t *testing.T) {
	for src, want := range map[string]string{
		// R* has 8 messages here: three PREPAREs, three votes, and an ABORT for each yes.
		"CLUSTER SITES A | B | C\nVOTE n2 NO\nMSET A 1 B 1 C 1":          "9 messages (plus 2 repeats)",
		transfer + "KILL n1 AT decision.appended; a: COMMIT; RECOVER n1": "lost before their sync: 1 under two-phase",
	} {
		if _, notes := runCompare(t, src, "two-phase", "basic"); !strings.Contains(notes, want) {
			t.Errorf("%s\nthe notes %q lack %q", src, notes, want)
		}
	}
}

func TestAbortsBeforeCommitAreNoted(t *testing.T) {
	const (
		locks    = "a: BEGIN; LOCK x; b: BEGIN; LOCK y; a: LOCK y\n"
		deadlock = locks + "b: LOCK x\n"
		note     = "aborted before COMMIT: "
	)
	for src, want := range map[string]string{
		deadlock + "b: GET x\nb: ROLLBACK":                     "1",
		deadlock + "RESET\n" + deadlock:                        "2",
		"SET deadlock wound-wait\n" + locks + "b: ROLLBACK":    "1",
		"SET mode locking\nPLAY w1(X) w2(Y) r1(Y) r2(X) c1 c2": "1",
		"BEGIN; PUT k 1; KILL n2; PREPARE p":                   "1",
		"BEGIN; KILL n1; GET k":                                "1",
		deadlock + "b: COMMIT":                                 "", // the column has it
		"BEGIN; PUT k x; INCR k\nROLLBACK":                     "",
	} {
		_, notes := runCompare(t, src, "two-phase")
		_, counts, _ := strings.Cut(notes, note)
		if got, _, _ := strings.Cut(counts, " "); got != want {
			t.Errorf("%s\nwant %q aborts in the notes: %s", src, want, notes)
		}
	}
}

func TestSpreadCountsAsTheClusterThatItLeaves(t *testing.T) {
	for _, run := range []string{
		"MSET alice 100 bob 50\n%s",
		"SET latency 1ms; PUT alice 1\na: BEGIN; PUT alice 100; PUT bob 50; COMMIT\n%s\nGET bob",
	} {
		gotRows, gotNotes := runCompare(t, "SAY\n"+strings.Replace(run, "%s", "SPREAD", 1))
		rows, notes := runCompare(t, "CLUSTER SPLIT alice bob\n"+strings.Replace(run, "%s", "", 1))
		if got, want := strings.Join(gotRows, "\n")+gotNotes, strings.Join(rows, "\n")+notes; got != want {
			t.Errorf("%s\ngot:\n%s\nwant:\n%s", run, got, want)
		}
	}
}

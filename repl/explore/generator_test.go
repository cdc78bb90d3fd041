package explore

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/util/testutil/testsize"
)

// This file generates the scripts of simulator_test.go and reference_test.go. Each script is built around one
// fragment, and the fragments cover every statement that EXPLORE accepts. For a longer run:
//
//	go test ./repl/explore -run 'Simulator|Reference' -generated 2000 -generated-states 20000
var (
	numGenerated = flag.Int("generated", testsize.Scale(24, len(fragments), 3*len(fragments)),
		"how many generated scripts to compare with the simulator and with the reference search")
	generatedFrom   = flag.Int("generated-from", 0, "the seed of the first such script")
	generatedStates = flag.Int("generated-states", testsize.Scale(600, 1500, 3000),
		"skip such a script if a search has more states than this")
)

// fragment is the part of a script that a seed is about. Statements are separated by "; ".
type fragment struct {
	setup string
	// data reads or writes. The generator may put it into a transaction.
	data string
	// session is a whole session.
	session string
}

const accounts = "CREATE TABLE t (id INT PRIMARY KEY, v INT CHECK (v >= 0)); ALTER TABLE t SPLIT AT VALUES (2); " +
	"INSERT INTO t VALUES (1, 1), (2, 1)"

// The keys ann and bad are on n1, and yan and zoe on the last node. bad holds no number.
var fragments = []fragment{
	{data: "GET zoe"},
	{data: "DELETE zoe"},
	{data: "INCR bad; INCR zoe"},
	{data: "CPUT zoe 7 8; PUT ann 2"},
	{data: "CPUT zoe 1 8"},
	{data: "SCAN"},
	{data: "SCAN a LIMIT 1"},
	{data: "SCAN y FOR UPDATE"},
	{data: "SCAN y FOR UPDATE SKIP LOCKED"},
	{data: "GET zoe FOR UPDATE; PUT zoe 3"},
	{data: "GET ann FOR UPDATE"},
	{data: "GET zoe FOR SHARE"},
	{data: "GET zoe FOR UPDATE NOWAIT"},
	{data: "LOCK zoe"},
	{data: "LOCK ann SHARED"},
	{data: "LOCK zoe NOWAIT"},
	{data: "MSET ann 2 zoe 2"},
	{data: "MSET zoe 2 yan 2"},
	{data: "MSET zoe 2 ann 2", setup: "SET mode pessimistic"},
	{data: "MSET ann 2 zoe 2", setup: "SET isolation read-committed"},
	{data: "MGET ann zoe"},
	{data: "MGET zoe ann"},
	{data: "MGET zoe ann", setup: "SET mode locking"},
	{data: "EXISTS yan zoe"},
	{data: "SAVEPOINT s; PUT zoe 2; ROLLBACK TO s; PUT ann 2; RELEASE s"},
	{data: "SAVEPOINT s; INCR bad; ROLLBACK TO s; INCR zoe"},
	{data: "SET TRANSACTION ISOLATION LEVEL READ COMMITTED; GET zoe; GET ann"},

	{setup: accounts, data: "SELECT sum(v) FROM t"},
	{setup: accounts, data: "SELECT v FROM t WHERE id = 2 FOR UPDATE"},
	{setup: accounts, data: "UPDATE t SET v = v - 1 WHERE id = 1; UPDATE t SET v = v + 1 WHERE id = 2"},
	{setup: accounts, data: "SAVEPOINT s; UPDATE t SET v = -1 WHERE id = 2; DELETE FROM t WHERE id = 1"},
	{setup: accounts, data: "INSERT INTO t VALUES (2, 5); INSERT INTO t VALUES (3, 5)"},
	{setup: accounts, data: "TRUNCATE t"},
	{setup: accounts, data: "LOCK TABLE t"},
	{setup: accounts, data: "DROP TABLE t"},
	{setup: accounts, data: "ALTER TABLE t ADD w INT"},
	{setup: accounts, data: "PREPARE q AS SELECT v FROM t WHERE id = 2; EXECUTE q; DEALLOCATE q"},
	{setup: accounts, data: "DECLARE c CURSOR WITH HOLD FOR SELECT v FROM t; FETCH c; FETCH c; CLOSE c"},
	{data: "CREATE TABLE u (id SERIAL PRIMARY KEY)"},
	{data: "SET TIME ZONE 'Asia/Tokyo'; SELECT current_setting('timezone')"},

	{session: "COMMIT; ROLLBACK; GET zoe"},
	{session: "BEGIN; BEGIN; PUT zoe 2"},
	{session: "BEGIN READ ONLY; PUT zoe 2; GET zoe; COMMIT"},
	{session: "BEGIN; PUT zoe 2; COMMIT AND CHAIN; GET ann; COMMIT"},
	{session: "BEGIN; GET zoe; ROLLBACK AND CHAIN; GET zoe; COMMIT"},
	{session: "BEGIN; INCR zoe; COMMIT; BEGIN RETRY; INCR zoe; COMMIT"},
	{session: "BEGIN; PUT zoe 2; PREPARE p; COMMIT PREPARED p"},
	{session: "BEGIN; PUT zoe 2; PREPARE p; ROLLBACK PREPARED p"},
	{session: "MSET ann 2 zoe 2; CHECKPOINT"},
	{session: "CHECKPOINT n2; GET zoe"},
	{session: "SAGA s; DO INCR zoe UNDO INCR zoe -1; SAGA END"},
	{session: "SAGA s; DO PUT zoe 2 UNDO PUT zoe 1; SAGA CANCEL"},
	{session: "KILL service; RECOVER service", setup: "WHEN service PREFIX z FROM NOW DO INCR ann"},
	{session: "KILL b"},
	{session: "AFTER 1s PUT zoe 2"},
	{session: "KILL n2; RECOVER n2"},
	{session: "KILL n1; RECOVER ALL"},
	{session: "KILL n2 AT prepare.appended; RECOVER n2"},
	{session: "KILL n1 AT decision.logged; KILL CLEAR"},
	{session: "KILL LEADER zoe"},
	{session: "PARTITION n1 | n2; HEAL"},
	{session: "DROP n1 n2"},
	{session: "DUP n1 n2"},
	{session: "VOTE n2 NO; VOTE n2 YES"},
	{session: "DISK n2 FULL; DISK n2 OK"},
	{session: "KILL n2; CORRUPT n2 1; RECOVER n2"},
	{session: "RESOLVE T2 ABORT ON n2"},
	{session: "SPLIT z ON n1"},
	{session: "MOVE zoe TO n1"},
	{session: "LEAD zoe ON n1"},

	{setup: "KILL n2 AT decision.received", session: "MSET ann 2 zoe 2; GET yan"},
	{setup: "KILL n1 AT decision.appended", session: "MSET ann 2 zoe 2; RECOVER n1; GET zoe"},
	{setup: "KILL COORDINATOR AT votes.in", session: "BEGIN; PUT ann 2; PUT zoe 2; COMMIT"},
	{setup: "KILL n2", session: "RECOVER n2"},
	{setup: "KILL n1", data: "GET zoe"},
	{setup: "VOTE n2 NO", data: "PUT ann 2; PUT zoe 2"},
	{setup: "VOTE n2 NO", session: "BEGIN; PUT ann 2; PUT yan 2; COMMIT"},
	{setup: "DROP n2 n1", data: "PUT zoe 2"},
	{setup: "DUP n1 n2", data: "INCR yan"},
	{setup: "BEGIN; PUT zoe 2; PREPARE p", session: "COMMIT PREPARED p"},
	{setup: "PUT zoe 9; BACK", data: "GET zoe"},
	{setup: "RESET", data: "GET zoe"},
	{setup: "ADD NODE; REBALANCE", data: "GET zoe"},
	{setup: "ADD NODE; REMOVE NODE n3", data: "GET zoe"},
	{setup: "CLUSTER NODES 3 REPLICAS 3 RANGES 1; LOGS 1 2:zoe=1 | 1 | 1; LEAD ON n1", data: "GET zoe"},
	{setup: "INVARIANT total SUM KEYS ann zoe = 2", data: "INCR ann -1; INCR zoe"},
	{setup: "CLUSTER NODES 2; SET without forced-prepare", data: "MSET ann 2 zoe 2"},
	{setup: "SET lock-timeout 1s", data: "LOCK zoe"},
	{setup: "SET gc on", data: "GET zoe"},
	{setup: "SET deadlock wound-wait", data: "LOCK zoe; LOCK ann"},
	{setup: "SET deadlock wait-die", data: "LOCK zoe; LOCK ann"},
	{setup: "SET protocol percolator", data: "PUT ann 2; PUT zoe 2"},
	{setup: "SET protocol three-phase", data: "PUT ann 2; PUT zoe 2"},
}

// notGenerated has the statements that change a run, and are in no fragment.
var notGenerated = []lang.Stmt{
	// EXPLORE refuses these.
	lang.Load{}, lang.Import{}, lang.Enlist{}, lang.Place{}, lang.Spread{},
	// The generator itself writes these.
	lang.Cluster{}, lang.Use{},
}

// scriptCase is a script with one statement on each line, and a fault budget.
type scriptCase struct {
	name, script string
	options      Options
}

func (c scriptCase) String() string {
	return fmt.Sprintf("with %v:\n%s", faultCounts{c.options.Crashes, c.options.Drops, c.options.Dups}, c.script)
}

// newScriptCase puts each statement of the parts on a line of its own. A part may begin with a session's prefix.
func newScriptCase(name string, o Options, parts ...string) scriptCase {
	var script strings.Builder
	for _, part := range parts {
		prefix := ""
		if word, rest, _ := strings.Cut(part, " "); strings.HasSuffix(word, ":") {
			prefix = word + " "
			part = rest
		}
		for statement := range strings.SplitSeq(part, "; ") {
			if statement != "" {
				script.WriteString(prefix + statement + ";\n")
			}
		}
	}
	return scriptCase{name, script.String(), o}
}

// generateScript returns the script of a seed. Consecutive seeds take fragments that are far apart in the list, and
// as many seeds as there are fragments take each one once.
func generateScript(seed int) scriptCase {
	const stride = 101 // a prime above the number of fragments
	f := fragments[seed*stride%len(fragments)]
	random := rand.New(rand.NewPCG(uint64(seed), 240))
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }

	first := f.session
	if first == "" {
		first = pick("%s", "BEGIN; %s; COMMIT", "BEGIN; %s; COMMIT", "BEGIN ON n2; %s; COMMIT", "BEGIN; %s; ROLLBACK")
		first = fmt.Sprintf(first, f.data)
	}
	second := pick("", "GET zoe", "PUT zoe 5", "INCR ann", "MGET zoe ann", "MSET ann 5 zoe 5", "GET yan; PUT ann 5",
		"BEGIN; PUT ann 5; PUT zoe 5; COMMIT", "BEGIN; LOCK ann; LOCK zoe; COMMIT")
	if f.setup == accounts {
		second = pick("", "SELECT sum(v) FROM t", "UPDATE t SET v = 5 WHERE id = 2", "INSERT INTO t VALUES (3, 7)", "SCAN t u")
	}
	o := []Options{{}, {}, {}, {Crashes: 1}, {Drops: 1}}[random.IntN(5)]
	if second == "" {
		o = []Options{{Crashes: 1}, {Crashes: 1}, {Crashes: 2}, {Drops: 1}, {Dups: 1}}[random.IntN(5)]
	}
	return newScriptCase(fmt.Sprint(seed), o,
		pick("CLUSTER NODES 2", "CLUSTER NODES 2", "CLUSTER NODES 2", "CLUSTER NODES 3"),
		"MSET ann 1 bad x zoe 1",
		pick("", "", "SET dialect postgres"),
		pick("", "", "", "", "SET protocol basic", "SET protocol presumed-nothing", "SET one-phase off"),
		pick("", "", "", "", "SET isolation serializable", "SET isolation read-committed", "SET mode pessimistic",
			"SET mode locking"),
		f.setup,
		pick("", "", "USE b ON n2"),
		"a: "+first,
		"b: "+second,
	)
}

// knownCases are scripts on which EXPLORE has given a false verdict.
var knownCases = []scriptCase{
	newScriptCase("a node that only MSET uses", Options{Crashes: 1},
		"CLUSTER NODES 2", "SET without forced-prepare", "MSET ann 1 zoe 2"),
	newScriptCase("a crash point in the set-up", Options{},
		"KILL n3 AT decision.received", "a: BEGIN; PUT ann 1; PUT zoe 1; COMMIT; GET yan"),
	newScriptCase("a failed block", Options{},
		"SET dialect postgres", "MSET ann x zoe 1", "a: BEGIN; INCR ann 1; INCR zoe 1; COMMIT", "b: GET zoe"),
	newScriptCase("BACK", Options{},
		"CLUSTER NODES 1", "SET isolation serializable", "BACK",
		"a: BEGIN; GET x; PUT y 1; COMMIT", "b: BEGIN; GET y; PUT x 1; COMMIT", "CHECK SERIALIZABLE"),
	newScriptCase("the steps of a checkpoint", Options{Crashes: 1}, "CLUSTER NODES 2", "a: PUT zoe 1; CHECKPOINT; GET zoe"),
	newScriptCase("a checkpoint during a sync", Options{}, "CLUSTER NODES 1", "a: CHECKPOINT; CHECKPOINT"),
	newScriptCase("the tail of the log at a KILL", Options{},
		"CLUSTER NODES 2", "KILL n1 AT decision.appended", "a: MSET ann 1 zoe 1; RECOVER n1; GET zoe"),
	newScriptCase("a coordinator that replaces another", Options{Crashes: 2}, "CLUSTER NODES 2", "a: BEGIN; ROLLBACK"),
	newScriptCase("a crash beside an armed crash point", Options{Crashes: 1},
		"CLUSTER NODES 2", "KILL n2 AT onephase.logged 2", "a: MSET ann 1 zoe 1"),
	newScriptCase("a commit on a range that has moved", Options{},
		"CLUSTER NODES 2", "MOVE zoe TO n1", "a: PUT zoe 1", "b: BEGIN; GET zoe; ROLLBACK"),
	newScriptCase("a chained transaction", Options{},
		"CLUSTER NODES 2", "BEGIN READ COMMITTED; COMMIT AND CHAIN; GET ann; GET zoe", "b: MSET ann 1 zoe 1",
		"COMMIT; CHECK SERIALIZABLE"),
}

// checkScriptCases runs a check on the known and the generated cases. The check returns false if it has skipped a
// case as too large. That must not happen to a known case, nor to most of the others.
func checkScriptCases(t *testing.T, check func(*testing.T, scriptCase) (isChecked bool)) {
	for _, c := range knownCases {
		c.options.States = 20_000
		t.Run(c.name, func(t *testing.T) {
			if !check(t, c) {
				t.Errorf("too many states %v", c)
			}
		})
	}
	numSkipped := 0
	for i := range *numGenerated {
		c := generateScript(*generatedFrom + i)
		c.options.States = *generatedStates
		t.Run(c.name, func(t *testing.T) {
			if !check(t, c) {
				numSkipped++
			}
		})
	}
	t.Logf("skipped %d of %d generated scripts", numSkipped, *numGenerated)
	if 2*numSkipped > *numGenerated {
		t.Error("most generated scripts were skipped")
	}
}

func TestFragmentsCoverEveryStatement(t *testing.T) {
	var used []reflect.Type
	for _, st := range notGenerated {
		used = append(used, reflect.TypeOf(st))
	}
	for _, f := range fragments {
		script := newScriptCase("", Options{}, f.setup, "a: "+f.data, "a: "+f.session).script
		stmts, errs := lang.ParseFile("x.kv", []byte(script))
		if len(errs) > 0 {
			t.Errorf("%v in\n%s", errs[0], script)
		}
		for _, st := range stmts {
			used = append(used, reflect.TypeOf(st.Node))
		}
	}
	for _, row := range lang.Rows() {
		isSkipped := row.Does.Has(trait.Inspects | trait.OrdersEvents | trait.External)
		// PLAY becomes the statements of its steps (play_test.go).
		if !isSkipped && row.Word != "PLAY" && !slices.Contains(used, reflect.TypeOf(row.Stmt)) {
			t.Errorf("no fragment has %s", row.Form)
		}
	}
}

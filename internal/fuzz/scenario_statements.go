package fuzz

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// This scenario mixes all statements of the language, whether they succeed, fail or wait. Its runs
// keep none of the engine's invariants, so replayChecker replaces the general checkers.
//
// A line is either one of the templates below, which share a few keys, tables and sessions so that
// they meet each other, or comes from the example of a random row of the statement table. A new
// statement is therefore covered as soon as it has a row.

var statementScenario = &scenario{
	name: "statements", generate: generateStatements,
	events: []string{covSaveReplayed, covSaveWhileWaiting, covBackCompared, covImportWaited},
	checkers: checkers{func() checker {
		return checker{execute: (&replayChecker{states: map[int]string{}}).execute}
	}},
}

const (
	covSaveReplayed     = "a saved script was replayed"
	covSaveWhileWaiting = "a run was saved while a statement was waiting"
	covBackCompared     = "the state after BACK was compared"
	covImportWaited     = "an IMPORT waited"
)

// statementFiles are the files that a simulation can read.
var statementFiles = map[string]string{
	"accounts.csv": "name,n\nann,1\nlea,2\nzoe,3\n",
	"more.csv":     "name,n\nbob,4\nuwe,5\n",
	"twice.csv":    "name,n\nkim,6\nkim,x\n",
	"accounts.kv":  "PUT ann 1\nx: INCR lea\nw: BEGIN\nw: PUT zoe 2\nGET zoe",
	"self.kv":      "INCR uwe\nSOURCE self.kv\nSOURCE self.kv",
}

// templateGroups holds templates by topic, separated by " | ". Each seed weights the groups
// differently (swarm testing). $word stands for an entry of placeholders.
var templateGroups = []string{
	"BEGIN | BEGIN | BEGIN PESSIMISTIC | BEGIN $level | BEGIN READ ONLY | BEGIN ON $node | " +
		"BEGIN LOCKING | " +
		"BEGIN AS OF $n | COMMIT | COMMIT | COMMIT | ROLLBACK | ROLLBACK | SAVEPOINT s | " +
		"ROLLBACK TO s | RELEASE s | SET TRANSACTION ISOLATION LEVEL SERIALIZABLE",
	"PUT $key $value | PUT $key $n | GET $key | GET $key $locking | DELETE $key | INCR $key | " +
		"CPUT $key $value $n | LOCK $key | LOCK $key SHARED | SCAN | SCAN a m $locking | " +
		"MSET $key 1 $key 2 | MGET $key $key | EXISTS $key $key",
	"BEGIN; PUT $key $n; PUT $key $n; PREPARE $name | PREPARE $name | COMMIT PREPARED $name | " +
		"ROLLBACK PREPARED $name | RESOLVE $txn COMMIT ON $node | RESOLVE $txn ABORT ON $node",
	"CREATE TABLE $table (name TEXT PRIMARY KEY, n INT); | DROP TABLE $table; | " +
		"CREATE TABLE $table (name TEXT PRIMARY KEY, n INT CHECK (n < 9)) LAYOUT COLUMNS; | " +
		"CREATE UNIQUE INDEX by_n ON $table (n); | DROP INDEX by_n; | TABLES | " +
		"INSERT INTO $table VALUES ('$row', $n), ('$row', $n); | UPDATE $table SET n = n + 1; | " +
		"DELETE FROM $table WHERE n < $n; | SELECT * FROM $table; | PUT $table/$row $value | " +
		"SELECT n FROM $table WHERE name = '$row' $locking; | EXPLAIN DELETE FROM $table; | " +
		"DELETE $table;",
	"CREATE TABLE IF NOT EXISTS t (name TEXT PRIMARY KEY, n INT); INSERT INTO t " +
		"VALUES ('$row', $n) ON CONFLICT (name) DO UPDATE SET n = t.n + $n RETURNING *; | " +
		"CREATE TABLE c (id SERIAL, name TEXT REFERENCES $table ON DELETE CASCADE, x UUID); | " +
		"INSERT INTO c (name, x) VALUES ('$row', gen_random_uuid()) RETURNING *, now(); | " +
		"INSERT INTO c DEFAULT VALUES; SELECT lastval(); | SET dialect postgres | " +
		"SELECT * FROM c JOIN $table USING (name); | LOCK TABLE $table; | " +
		"DELETE FROM $table WHERE name = '$row'; | TRUNCATE c RESTART IDENTITY; | " +
		"ALTER TABLE $table ADD m NUMERIC UNIQUE; | ALTER TABLE $table DROP m; | " +
		"ALTER TABLE $table SPLIT AT VALUES ('$row'); | DROP TABLE IF EXISTS c, u CASCADE; | " +
		"PREPARE q AS UPDATE $table SET n = $n WHERE name = $1; EXECUTE q('$row'); | " +
		"EXECUTE q('$row'); | DEALLOCATE ALL; | SET dialect conclave",
	"DECLARE c CURSOR WITH HOLD FOR SELECT * FROM $table; | FETCH c | MOVE 1 IN c | CLOSE ALL | " +
		"SET TIME ZONE 'Asia/Tokyo' | SHOW timezone | DISCARD ALL | COMMIT AND CHAIN | " +
		"SELECT relname FROM pg_class;",
	"IMPORT $csv | IMPORT $csv PREFIX in | IMPORT $csv INTO $table | IMPORT $csv INTO $table | " +
		`IMPORT inline.csv DATA "bob,7\nzoe,8" | SOURCE accounts.kv | SOURCE self.kv`,
	"SAGA $name | SAGA $name | DO INCR $key UNDO INCR $key -1 | DO PUT $key $n UNDO DELETE $key | " +
		"DO CPUT $key $value 1 | SAGA END | SAGA CANCEL | KILL $session | KILL copy | RECOVER copy | " +
		"WHEN copy PREFIX in/ DO PUT out/{key} {value} & INCR $key | WHEN copy OFF | " +
		"WHEN sum PREFIX l DO INCR zoe {value} ELSE INCR in/a",
	"KILL $node | KILL $node AT $point | KILL COORDINATOR AT $point | KILL LEADER $key | " +
		"RECOVER $node | RECOVER ALL | RECOVER ALL | KILL CLEAR | PARTITION $node | HEAL | HEAL | " +
		"DROP $node $node $n | DUP $node $node | DELAY $node $node $time | DISK $node $disk | " +
		"VOTE $node NO | KILL $node, $node | RECOVER $node $node | KILL node2 | " +
		"CORRUPT $node $n | CHECKPOINT | CLOCK $node OFFSET $time | CLOCK $node RATE 50%",
	"AUTO OFF | AUTO ON | AUTO ON | BREAK $point | BREAK votes.in | BREAK $node $point | " +
		"BREAK CLEAR | STEP | STEP $n | STEP $node | STEP TIMER | RUN | RUN | RUN $time | " +
		"DELIVER $message | DROP $message | DUP $message",
	"AFTER $time $later | AFTER $time $session: $later | AFTER CLEAR | ADVANCE $time | " +
		"ADVANCE $time | AWAIT $session",
	"SPLIT $key | SPLIT $key ON $node | LEAD $key ON $node | MOVE $key TO $node | " +
		"MOVE $key FROM $node TO $node | ADD NODE | REBALANCE | REMOVE NODE $node | " +
		"PLACE DIRECTORY ON $node",
	"SET $setting | SET $setting | LATENCY 1ms 4ms | USE $session | USE $session ON $node | " +
		"INVARIANT total SUM KEYS ann zoe = $n | LOAD $workload CLIENTS 2 KEYS 4 FOR 50ms",
	"WHY | WHY $session | WHY $txn | STATUS $txn | DIAGRAM $txn | DIAGRAM TO a.svg | CHECK | " +
		"CHANGES LIMIT 2 | CHANGES FROM $n PREFIX l | SAVE HISTORY h.edn | EXPECT OK | GTE $key | HELP",
	"BACK | BACK | BACK $n | BACK COMMIT | SAVE run.kv",
}

// placeholders holds the choices for each $word, separated by " | ". A choice may be a template.
var placeholders = map[string]string{
	"key":      "ann | bob | lea | lea | uwe | zoe | in/a",
	"row":      "ann | bob | lea | zoe",
	"value":    `1 | 2 | NIL | x | "a b" | "OK" | "\xff"`,
	"n":        "1 | 2 | 3 | 5 | 8",
	"node":     "n1 | n1 | n2 | n2 | n3 | n3 | n4",
	"session":  "main | x | x | T2 | T2 | T1 | w",
	"name":     "g | h",
	"table":    "t | t | u",
	"csv":      "accounts.csv | accounts.csv | more.csv | more.csv | twice.csv | empty.csv",
	"time":     "0s | 1ms | 20ms | 200ms | 2s | 11s",
	"level":    "SERIALIZABLE | READ COMMITTED",
	"locking":  "FOR UPDATE | FOR SHARE | FOR UPDATE NOWAIT | FOR UPDATE SKIP LOCKED",
	"disk":     "FULL | FAIL | OK | OK",
	"workload": "transfer | mix | hot | orders",
	"point":    strings.Join(lang.Points(), " | "),
	"later": "PUT $key $n | INCR $key | MSET $key 1 $key 2 | BEGIN | COMMIT | ROLLBACK | " +
		"KILL $node | KILL $session | RECOVER ALL | HEAL | SPLIT $key | LEAD $key ON $node | " +
		"DO INCR $key | SAGA CANCEL | BREAK $point | SET $setting | $example",
	"setting": "sync 1ms | sync 0s | latency 1ms 3ms | latency 0s | mode pessimistic | " +
		"mode locking | deadlock wait-die | deadlock wound-wait | " +
		"mode optimistic | isolation serializable | isolation read committed | one-phase off | " +
		"protocol three-phase | protocol none | protocol two-phase | prepare ordered | gc on | " +
		"lock-timeout 10ms | keepalive 100ms | history off | history 3 | history on | trace 1000 | " +
		"protocol percolator | lock-ttl 20ms | leader-lease 50ms | timestamps hlc | " +
		"timestamps truetime | timestamps local | abort-record on | one-phase on | protocol basic",
}

var placeholderPattern = regexp.MustCompile(`\$[a-z]+`)

// statementGenerator draws the lines of a run.
type statementGenerator struct {
	*simulation
	*rand.Rand
}

// generateStatements executes the run of a seed.
func generateStatements(sim *simulation, seed uint64) {
	gen := statementGenerator{sim, rand.New(rand.NewPCG(seed, 7))}
	var groups []string
	for _, group := range templateGroups {
		groups = append(groups, slices.Repeat([]string{group}, gen.IntN(4))...)
	}
	groups = append(groups, templateGroups[:2]...)
	shape := pick(gen.Rand, "NODES 3", "NODES 4", "REPLICAS 3", "NODES 4 REPLICAS 3",
		"SITES ann=1 zoe=2 | lea", "REPLICAS 3 SITES zoe | bob=1")
	sim.exec(fmt.Sprintf("CLUSTER %s SEED %d", shape, seed))
	for range gen.IntN(4) {
		sim.exec(gen.expand("SET $setting"))
	}
	for n := 20 + gen.IntN(80); n > 0 && !sim.failed(); n-- {
		var line string
		if gen.IntN(5) == 0 {
			line = gen.example()
		} else {
			line = gen.expand(gen.choose(groups[gen.IntN(len(groups))]))
		}
		if gen.IntN(4) > 0 {
			line = gen.expand("$session: ") + line
		}
		sim.exec(line)
	}
	for _, line := range []string{"SAVE run.kv", "BACK " + gen.expand("$n"), "SAVE run.kv", "QUIT"} {
		if !sim.failed() {
			sim.exec(line)
		}
	}
}

// choose returns one of the choices that " | " separates.
func (gen statementGenerator) choose(choices string) string {
	return pick(gen.Rand, strings.Split(choices, " | ")...)
}

// expand replaces the placeholders of a template.
func (gen statementGenerator) expand(template string) string {
	return placeholderPattern.ReplaceAllStringFunc(template, func(word string) string {
		switch word {
		case "$example":
			return gen.example()
		case "$txn":
			return phrase.Txn(max(1, pick(gen.Rand, gen.sessions.Clients()...).LastTxn))
		case "$message":
			if all := gen.Cluster().Messages(); len(all) > 0 {
				return all[gen.IntN(len(all))].Message
			}
			return "m1"
		}
		return gen.expand(gen.choose(placeholders[word[1:]]))
	})
}

// rowsWithoutSpread omits SPREAD, which replaces the cluster that the checkers follow. Package session tests
// it with generated runs.
var rowsWithoutSpread = slices.DeleteFunc(slices.Clone(lang.Rows()), func(row *lang.Row) bool {
	return row == lang.RowOf(lang.Spread{})
})

// example returns a statement of a random row of the statement table, taken from the row's example.
func (gen statementGenerator) example() string {
	row := pick(gen.Rand, rowsWithoutSpread...)
	switch row.Stmt.(type) {
	case lang.Quit: // it ends every run
		return gen.example()
	case lang.Load: // its example is slow
		return gen.expand("LOAD $workload CLIENTS 2 FOR 50ms")
	}
	return pick(gen.Rand, examplesOf(row)...)
}

// examplesOf returns the statements of a row's example that belong to that row, or else the row's
// keyword alone.
func examplesOf(row *lang.Row) (list []string) {
	stmts, _ := lang.ParseFile("example.kv", []byte(row.Example))
	for _, st := range stmts {
		if lang.RowOf(st.Node) != row {
			continue
		}
		text := lang.Canonical(st.Node)
		if lang.OpenSQL(text) != "" {
			text += ";"
		}
		list = append(list, text)
	}
	if list == nil {
		return []string{row.Word}
	}
	return list
}

package database_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/util/testutil/testsize"
)

// These tests interleave the statements of transactions at random, with locks, waits and failures.

// sqlTxn is a transaction, and what its client has seen.
type sqlTxn struct {
	// statements starts with BEGIN and ends with COMMIT. PREVIOUS stands for the result of the preceding
	// statement.
	statements []string
	results    []string
	// pending is set while a statement runs.
	pending   <-chan outcome
	hasFailed bool
	// waited has the statements that have waited for a lock.
	waited []string
}

func newTxn(begin, body string) *sqlTxn {
	return &sqlTxn{statements: strings.Split(begin+"; "+body+"; COMMIT", "; ")}
}

func (txn *sqlTxn) hasEnded() bool  { return txn.hasFailed || len(txn.results) == len(txn.statements) }
func (txn *sqlTxn) isWaiting() bool { return txn.pending != nil && len(txn.pending) == 0 }

// step sends the next statement, or takes its outcome. It returns a line for the log.
func (txn *sqlTxn) step(store sqlStore, session string) string {
	if txn.pending == nil {
		n := len(txn.results)
		previous := "NULL"
		if n > 0 && txn.results[n-1] != "" {
			previous = txn.results[n-1]
		}
		txn.statements[n] = strings.ReplaceAll(txn.statements[n], "PREVIOUS", previous)
		txn.pending = store.send(session, txn.statements[n])
	}
	line := session + ": " + txn.statements[len(txn.results)] + "; -- "
	if txn.isWaiting() {
		txn.waited = append(txn.waited, txn.statements[len(txn.results)])
		return line + "waits\n"
	}
	result := <-txn.pending
	txn.pending = nil
	txn.results = append(txn.results, result.rows)
	if result.failure != "" {
		txn.hasFailed = true
		store.send(session, "ROLLBACK")
	}
	return line + result.rows + result.failure + "\n"
}

// interleave runs the transactions of each client in order, and returns a log. It calls afterStep after
// each statement.
func interleave(store sqlStore, random *rand.Rand, clients [][]*sqlTxn, afterStep func()) string {
	var log strings.Builder
	clients = slices.Clone(clients)
	for slices.ContainsFunc(clients, func(txns []*sqlTxn) bool { return len(txns) > 0 }) {
		var ready []int
		for i, txns := range clients {
			if len(txns) > 0 && !txns[0].isWaiting() {
				ready = append(ready, i)
			}
		}
		if ready == nil {
			store.t.Fatalf("all clients wait:\n%s", &log)
		}
		i := ready[random.IntN(len(ready))]
		log.WriteString(clients[i][0].step(store, fmt.Sprint("s", i)))
		if clients[i][0].hasEnded() {
			clients[i] = clients[i][1:]
		}
		afterStep()
	}
	return log.String()
}

// lockingGenerator makes up transactions on the tables r and u.
type lockingGenerator struct{ scriptGenerator }

const (
	createRU = "CREATE TABLE r (id int PRIMARY KEY, g int, p int, n int); CREATE TABLE u (id int PRIMARY KEY, p int)"
	selectRU = "SELECT * FROM r UNION ALL SELECT id, p, NULL, NULL FROM u"
)

// withNumbers replaces each # by a number from 0 to 2, and each @ by the key of an initial row.
func (g lockingGenerator) withNumbers(text string) string {
	return strings.Map(func(c rune) rune {
		switch c {
		case '#':
			return '0' + g.Int32N(3)
		case '@':
			return '1' + g.Int32N(4)
		}
		return c
	}, text)
}

func (g lockingGenerator) condition() string {
	return g.pick("true", "r.g = #", "r.g = # AND r.p = #", "r.g > 0 AND r.p < 2", "(r.g = # OR r.id = @)",
		"r.p = (SELECT #)", "r.g = # AND r.p >= (SELECT p FROM u WHERE id = #)", "r.p IN (SELECT p FROM u WHERE id > 0)",
		"r.p NOT IN (SELECT p FROM u WHERE id = #)", "EXISTS (SELECT 1 FROM u v WHERE v.p = r.p AND v.id = #)")
}

// search returns a statement that selects rows by a condition.
func (g lockingGenerator) search() string {
	where := " WHERE " + g.condition()
	join := g.pick("u.p = r.p AND u.id = #", "u.id = r.p AND u.p = #", "u.p = r.g AND u.id = #", "u.p < r.p AND u.id = #")
	order := " ORDER BY " + g.pick("r.p, ", "r.p DESC, ", "r.g, r.p, ", "r.p + r.g, ", "r.p + (SELECT 0), ", "") + "r.id"
	first := order + g.pick(" LIMIT 1", " LIMIT 1", " LIMIT 2", " LIMIT 1 OFFSET 1")
	lock := g.pick(" FOR UPDATE", " FOR UPDATE OF r", " FOR SHARE", "")
	return g.pick(
		"SELECT id FROM r"+where+lock,
		"SELECT id FROM r"+where+first+lock,
		"SELECT id FROM r"+where+first+lock,
		"SELECT r.id FROM r JOIN u ON "+join+where+g.pick(first, "")+lock,
		"SELECT r.id FROM r LEFT JOIN u ON "+join+where+" ORDER BY r.g, u.id, r.id LIMIT 1 FOR UPDATE OF r",
		"SELECT r.id FROM r, LATERAL (SELECT id FROM u WHERE "+join+") q FOR UPDATE OF r",
		"DELETE FROM r"+where+" RETURNING id",
		"UPDATE r SET n = n + 1"+where+" RETURNING id",
		"UPDATE r SET n = n + 1 FROM u WHERE "+join+" RETURNING r.id",
		"DELETE FROM r WHERE id IN (SELECT id FROM r"+where+first+" FOR UPDATE) RETURNING id",
	)
}

func joinsU(statement string) bool {
	return strings.Contains(statement, "FROM u ") || strings.Contains(statement, "JOIN u ")
}

// update returns a statement that changes a column of r that the searches read.
func (g lockingGenerator) update() string {
	set := g.pick("p = (p + 1) % 3", "p = (p + 2) % 3", "g = (g + 1) % 3")
	return "UPDATE r SET " + set + g.pick(" WHERE id = @", " WHERE id = @", " WHERE id > 3")
}

// otherWrite returns any other write. The transaction with a number can insert one key.
func (g lockingGenerator) otherWrite(txn int) string {
	return g.pick("DELETE FROM r WHERE id = @", "UPDATE u SET p = (p + 1) % 3 WHERE id = #",
		fmt.Sprintf("INSERT INTO r VALUES (%d, #, #, 0)", 5+txn))
}

// bodies returns the statements of some transactions.
func (g lockingGenerator) bodies() (bodies []string) {
	write := func(txn int) string { return g.pick(g.update(), g.otherWrite(txn)) }
	// Here the second transaction depends on the first, so the first one's search decides the verdict.
	if g.IntN(2) == 0 {
		return []string{g.search() + "; INSERT INTO u VALUES (9, 9)", selectRU + "; " + g.update(), write(2)}
	}
	for txn := range 3 + g.IntN(2) {
		search, last := g.search(), write(txn)
		// CHECK can miss an anomaly of a transaction that updates the columns of its own locking join.
		if joinsU(search) {
			last = g.otherWrite(txn)
		}
		bodies = append(bodies, g.pick(
			search+"; "+last,
			write(txn)+"; "+search,
			selectRU+"; "+write(txn),
			"SAVEPOINT s; "+g.pick("", write(txn)+"; ")+search+"; ROLLBACK TO s; "+last,
		))
	}
	return bodies
}

// isSerializable reports whether some order of the transactions gives their results and the final rows.
// The session a must have a transaction with the initial rows.
func isSerializable(store sqlStore, txns []*sqlTxn, final string) bool {
	if len(txns) == 0 {
		return store.run("a", selectRU) == final
	}
	savepoint := fmt.Sprint("level", len(txns))
	store.run("a", "SAVEPOINT "+savepoint)
	for i, txn := range txns {
		isSame := true
		for n := 1; n < len(txn.statements)-1 && isSame; n++ {
			isSame = store.run("a", txn.statements[n]) == txn.results[n]
		}
		if isSame && isSerializable(store, slices.Concat(txns[:i], txns[i+1:]), final) {
			return true
		}
		store.run("a", "ROLLBACK TO "+savepoint)
	}
	return false
}

// historyChunk is the number of transactions that a cut drops together.
const historyChunk = 64

// prepareCut makes the next cut drop the transactions so far, and numMore further ones.
func prepareCut(store sqlStore, numMore int) {
	store.cluster.LimitHistory(1)
	for n, _, _ := store.cluster.HistorySpan(); n+numMore < historyChunk; n++ {
		txn, err := store.cluster.Begin(engine.TxnOptions{})
		if err == nil {
			err = txn.Rollback()
		}
		if err != nil {
			store.t.Fatal(err)
		}
	}
}

// run runs random transactions. It reports whether they are serializable, and whether CHECK has said so
// of a run that is within its limits.
func (g lockingGenerator) run(store sqlStore, hasCut bool) (isSerial, hasPassed bool, log string) {
	store.cluster.Tooling().LimitHistoryBytes(1 << 20)
	store.cluster.Tooling().HoldHistory()
	fill := g.withNumbers("INSERT INTO r VALUES (1, #, #, 0), (2, #, #, 0), (3, #, #, 0), (4, #, #, 0); " +
		"INSERT INTO u VALUES (0, #), (1, #), (2, #)")
	index := g.pick("", "", "; CREATE INDEX ON r (g)", "; CREATE INDEX ON r (g)", "; CREATE INDEX ON r (p, g)")
	setup := createRU + g.pick(index+"; "+fill, "; "+fill+index)
	store.run("a", setup)
	clients := make([][]*sqlTxn, 2+g.IntN(2))
	for i, body := range g.bodies() {
		txn := newTxn(g.pick(store.begin, store.beginReadCommitted), g.withNumbers(body))
		clients[i%len(clients)] = append(clients[i%len(clients)], txn)
	}
	stepsUntilCut := 0
	if hasCut {
		stepsUntilCut = 1 + g.IntN(12)
		prepareCut(store, g.IntN(2))
	}
	hasPassed = true
	log = setup + ";\n" + interleave(store, g.Rand, clients, func() {
		stepsUntilCut--
		if stepsUntilCut == 0 {
			search, spanning := store.cluster.Tooling().CutHistory(engine.CheckSerializable)
			hasPassed = verdictOf(search) == passes && spanning == nil
		}
	})
	// Check builds the whole graph of so short a history, and a cut always uses the reduced graph.
	whole := store.cluster.Tooling().Search(engine.CheckSerializable)
	reduced, _ := store.cluster.Tooling().CutHistory(engine.CheckSerializable)
	if hasPassed && verdictOf(whole) != verdictOf(reduced) {
		store.t.Errorf("the whole graph has %v, and the reduced graph %v:\n%s", whole, reduced, log)
	}
	final := store.run("a", selectRU)
	store.run("a", store.begin+"; DELETE FROM r; DELETE FROM u; "+fill)
	committed := slices.DeleteFunc(slices.Concat(clients...), func(txn *sqlTxn) bool { return txn.hasFailed })
	// CHECK does not compare a row that has changed during a wait with other partners of a join.
	hasWaitedInJoin := func(txn *sqlTxn) bool {
		return txn.statements[0] == store.beginReadCommitted && slices.ContainsFunc(txn.waited, joinsU)
	}
	hasPassed = hasPassed && verdictOf(whole) == passes && !slices.ContainsFunc(committed, hasWaitedInJoin)
	return isSerializable(store, committed, final), hasPassed, log
}

// CHECK SERIALIZABLE fails if no serial order explains a run with locks, joins, subqueries, indexes and
// savepoints. Across a cut, it may instead name a transaction that spans the cut.
func TestCheckMissesNoAnomalyOfLockingSQL(t *testing.T) {
	for name, withStore := range sqlStores {
		numRuns := testsize.Scale(60, 2000, 20_000)
		var numAnomalies, numPassed int
		for seed := range numRuns {
			withStore(t, func(store sqlStore) {
				isSerial, hasPassed, log := lockingGenerator{newScriptGenerator(seed)}.run(store, seed%3 == 0)
				switch {
				case hasPassed && !isSerial:
					t.Errorf("%s, seed %d: CHECK passes, but no serial order explains\n%s", name, seed, log)
				case hasPassed:
					numPassed++
				case !isSerial:
					numAnomalies++
				}
			})
		}
		t.Logf("%s: of %d runs, %d passed and %d had an anomaly", name, numRuns, numPassed, numAnomalies)
		if numPassed < numRuns/2 || numAnomalies == 0 {
			t.Errorf("%s: too few runs passed, or none had an anomaly", name)
		}
	}
}

// correctPrograms returns the bodies of the transactions of some programs that need no SERIALIZABLE. The
// column g of r is the state of a job, and p its priority or the name of an account. NEW is an unused key.
func correctPrograms(isReadCommitted bool) (programs [][]string) {
	programs = [][]string{
		{"SELECT n FROM r WHERE id = 1 FOR UPDATE; UPDATE r SET n = PREVIOUS - 1 WHERE id = 1; " +
			"UPDATE r SET n = n + 1 WHERE id = @"},
		{"SELECT id FROM r WHERE p IN (@, @) ORDER BY id FOR UPDATE; UPDATE r SET n = n + 1 WHERE id IN (PREVIOUS)"},
		{"UPDATE r SET n = n + 1 WHERE g = 0 AND p = @"},
		{"UPDATE r SET n = n + 1 WHERE p = (SELECT @)"},
	}
	// At other levels an UPDATE takes no locks, and depends on each row that these conditions reject.
	if isReadCommitted {
		for _, search := range []string{
			"FROM u WHERE u.id = r.p AND u.p = @ AND r.n + 9 > u.p",
			"WHERE EXISTS (SELECT 1 FROM u WHERE u.id = @ AND u.p = r.p AND r.n + 9 > u.p)",
		} {
			programs = append(programs, []string{"UPDATE r SET n = n + 1 " + search})
		}
	}
	for _, lock := range []string{
		"SELECT id FROM r WHERE p = @ ORDER BY n + 0 LIMIT 1 FOR UPDATE",
		"SELECT id FROM r WHERE n >= (SELECT 0) AND p IN (SELECT @) FOR UPDATE",
		"SELECT r.id FROM r JOIN u ON u.p = r.p AND r.n + 9 > u.p WHERE u.id = @ FOR UPDATE OF r",
		"SELECT r.id FROM r JOIN u ON u.id = r.p AND r.n + 9 > u.p WHERE u.p = @ FOR UPDATE OF r",
		"SELECT r.id FROM r JOIN u ON u.id = r.p WHERE u.p = @ ORDER BY n FOR UPDATE OF r",
	} {
		programs = append(programs, []string{lock + "; UPDATE r SET n = n + 1 WHERE id = PREVIOUS"})
	}
	const producer = "INSERT INTO r VALUES (NEW, 0, @, 0)"
	for _, order := range []string{"id", "p", "p, id", "p / 10", "p + (SELECT 0), id"} {
		take := "SELECT id FROM r WHERE g = 0 ORDER BY " + order + " LIMIT 1 FOR UPDATE SKIP LOCKED"
		for _, finish := range []string{"UPDATE r SET g = 1", "DELETE FROM r", "UPDATE r SET p = p + @"} {
			for _, worker := range []string{take + "; " + finish + " WHERE id = PREVIOUS", finish + " WHERE id = (" + take + ")"} {
				programs = append(programs, []string{producer, worker, worker, worker})
			}
		}
	}
	return programs
}

// runProgram runs some transactions on each of four clients, and returns a log.
func (g lockingGenerator) runProgram(store sqlStore, begin string, program []string) string {
	const numClients, numTxns = 4, 24
	setup := createRU + g.pick("", "; CREATE INDEX ON r (g)") + "; INSERT INTO u SELECT i, i FROM generate_series(1, 4) i; " +
		"INSERT INTO r SELECT id, 0, 5 - id, 0 FROM u"
	store.run("a", setup)
	clients := make([][]*sqlTxn, numClients)
	for i := range numTxns {
		body := strings.ReplaceAll(g.withNumbers(program[i%len(program)]), "NEW", fmt.Sprint(10+i))
		clients[i%numClients] = append(clients[i%numClients], newTxn(begin, body))
	}
	log := setup + ";\n" + interleave(store, g.Rand, clients, func() {})
	failed := slices.DeleteFunc(slices.Concat(clients...), func(txn *sqlTxn) bool { return !txn.hasFailed })
	if len(failed) > 0 && begin == store.beginReadCommitted {
		store.t.Errorf("%d transactions have failed:\n%s", len(failed), log)
	}
	return log
}

func TestCorrectProgramsPassCheck(t *testing.T) {
	for name, withStore := range sqlStores {
		for round := range testsize.Scale(2, 16, 200) {
			isReadCommitted := round%2 == 1
			for i, program := range correctPrograms(isReadCommitted) {
				withStore(t, func(store sqlStore) {
					begin := store.begin
					if isReadCommitted {
						begin = store.beginReadCommitted
					}
					log := lockingGenerator{newScriptGenerator(1000*i + round)}.runProgram(store, begin, program)
					if search := store.cluster.Tooling().Search(engine.CheckSerializable); verdictOf(search) != passes {
						t.Errorf("%s, program %d, round %d: %v\n%s", name, i, round, search, log)
					}
				})
			}
		}
	}
}

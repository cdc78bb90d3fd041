package database_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/util/testutil/testsize"
)

// waitingGenerator makes up transactions at READ COMMITTED that often wait for each other's locks, and whose
// searches compare the tables r and u.
type waitingGenerator struct{ lockingGenerator }

func (g waitingGenerator) value() string { return fmt.Sprint(5 * g.IntN(20)) }

func (g waitingGenerator) setup() (create, fill string) {
	index := g.pick("", "; CREATE INDEX ON r (g)", "; CREATE INDEX ON r (g, p)", "; CREATE INDEX ON r (p)")
	fill = fmt.Sprintf("INSERT INTO r VALUES (1, 1, 10, 0), (2, 1, %s, 0), (3, #, %s, 0), (4, #, 90, 0); "+
		"INSERT INTO u VALUES (0, %s), (1, 50), (2, %s)", g.value(), g.value(), g.value(), g.value())
	return createRU + index, g.withNumbers(fill)
}

func (g waitingGenerator) search() string {
	compares := g.pick("r.p < u.p", "r.p < u.p", "r.p + 20 < u.p", "r.p > u.p")
	partner := g.pick("u.id = r.g", "u.id = r.g", "u.id + 0 = r.g", "u.id = 1")
	first := " LIMIT 1 FOR UPDATE OF r"
	takes := "UPDATE r SET n = n + 1, p = p + " + g.pick("0", "1", g.value()) + " WHERE id = PREVIOUS RETURNING n"
	return g.pick(
		"UPDATE r SET n = n + 1 FROM u WHERE "+partner+" AND "+compares+" RETURNING r.id, n",
		"UPDATE r SET n = n + 1 WHERE "+g.pick("", "NOT ")+"EXISTS (SELECT 1 FROM u WHERE "+partner+" AND "+compares+") RETURNING id, n",
		"UPDATE r SET n = n + 1 WHERE p < (SELECT p FROM u WHERE "+partner+") RETURNING id, n",
		"SELECT r.id, n FROM r JOIN u ON "+partner+" AND "+compares+" FOR UPDATE OF r",
		"SELECT r.id, n FROM r JOIN u ON "+partner+" ORDER BY "+g.pick("r.p + u.p", "u.p, r.p", "r.p")+first,
		"SELECT id, n FROM r ORDER BY (SELECT r.p + u.p FROM u WHERE "+partner+")"+first,
		"SELECT id FROM r WHERE g = 1 ORDER BY p"+g.pick("", " DESC", ", id")+first+"; "+takes,
		"SELECT id FROM r ORDER BY p"+first+"; "+takes,
	)
}

// change returns a write. The transaction with a number can insert one key.
func (g waitingGenerator) change(txn int) string {
	return g.pick(
		"UPDATE r SET p = "+g.value()+" WHERE id = @",
		"UPDATE r SET p = "+g.value()+" WHERE id = 2",
		"UPDATE r SET p = p + 1 WHERE id = @",
		"UPDATE r SET p = p - 1 WHERE id = @",
		"UPDATE r SET g = # WHERE id = @",
		"UPDATE u SET p = "+g.value()+" WHERE id = #",
		g.pick("DELETE FROM r WHERE id = @", fmt.Sprintf("INSERT INTO r VALUES (%d, #, %s, 0)", 5+txn, g.value())),
	)
}

// waitingRun is the record of some random transactions.
type waitingRun struct {
	log string
	// search is the result of CHECK.
	search engine.AnomalySearch
	// isSerial is set if a serial order explains the results.
	isSerial bool
	// hasMissedPartner is the result of missesNewPartner.
	hasMissedPartner bool
}

func (g waitingGenerator) run(store sqlStore) (run waitingRun) {
	create, fill := g.setup()
	store.run("a", create+"; "+fill)
	var clients [][]*sqlTxn
	for txn := range 2 + g.IntN(2) {
		body := g.search()
		if txn == 1 || (txn == 2 && g.IntN(2) == 0) {
			body = "UPDATE r SET n = n + 1, p = p + " + g.pick("0", "1") + " WHERE id = 1 RETURNING n; " + g.change(txn)
			body = g.pick(body, body, body+"; "+g.change(txn+3), g.search())
		}
		clients = append(clients, []*sqlTxn{newTxn(store.beginReadCommitted, g.withNumbers(body))})
	}
	run.log = create + "; " + fill + ";\n" + interleave(store, g.Rand, clients, func() {})
	run.search = store.cluster.Tooling().Search(engine.CheckSerializable)
	committed := slices.DeleteFunc(slices.Concat(clients...), func(txn *sqlTxn) bool { return txn.hasFailed })
	run.hasMissedPartner = slices.ContainsFunc(committed, func(txn *sqlTxn) bool { return missesNewPartner(store, txn) })
	final := store.run("a", selectRU)
	store.run("a", store.begin+"; DELETE FROM r; DELETE FROM u; "+fill)
	run.isSerial = isSerializable(store, committed, final)
	return run
}

// missesNewPartner reports whether an UPDATE with NOT EXISTS has waited, and has then written a row that its condition
// now rejects. As in PostgreSQL, a connection does not look again for the partner of a row that had none.
func missesNewPartner(store sqlStore, txn *sqlTxn) bool {
	for i, statement := range txn.statements {
		_, subquery, hasNotExists := strings.Cut(statement, " WHERE NOT EXISTS ")
		if !hasNotExists || !slices.Contains(txn.waited, statement) || txn.results[i] == "" {
			continue
		}
		subquery, _, _ = strings.Cut(subquery, " RETURNING ")
		rejected := strings.Split(store.run("a", "SELECT id FROM r WHERE EXISTS "+subquery), ",")
		for row := range strings.SplitSeq(txn.results[i], ",") {
			if id, _, _ := strings.Cut(row, "|"); slices.Contains(rejected, id) {
				return true
			}
		}
	}
	return false
}

// CHECK SERIALIZABLE fails for nearly every run that no serial order explains. It only warns of a few.
func TestCheckJudgesRandomWaits(t *testing.T) {
	for name, withStore := range sqlStores {
		numRuns := testsize.Scale(100, 1000, 10_000)
		counts := map[checkVerdict]int{}
		for seed := range numRuns {
			withStore(t, func(store sqlStore) {
				run := waitingGenerator{lockingGenerator{newScriptGenerator(seed)}}.run(store)
				counts[verdictOf(run.search)]++
				// CHECK does not compare a row that has changed during a wait with other partners.
				mayChangePartner := strings.Contains(run.log, "SET g = ") || (name == "server" && run.hasMissedPartner)
				if verdictOf(run.search) == passes && !run.isSerial && !mayChangePartner {
					t.Errorf("%s, seed %d: CHECK passes, but no serial order explains\n%s", name, seed, run.log)
				}
			})
		}
		if counts[passes] < numRuns/2 || counts[fails] == 0 || counts[warns] > numRuns/50 {
			t.Errorf("%s: the verdicts are %v", name, counts)
		}
	}
}

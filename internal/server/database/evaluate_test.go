package database_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/explain/verdict"
	"conclave/internal/server/database"
	"conclave/util/testutil/testsize"
)

// CHECK evaluates a locking statement on the rows of the history. It only warns of what it cannot evaluate.

const createWU = "CREATE TABLE w (id int PRIMARY KEY, g int, p int, n int); INSERT INTO w VALUES (1, 1, 10, 0), (2, 1, 90, 0); " +
	"CREATE TABLE u (id int PRIMARY KEY, low int); INSERT INTO u VALUES (1, 50), (2, 5), (3, 95)"

// checkVerdict is the result of CHECK SERIALIZABLE.
type checkVerdict string

const (
	passes checkVerdict = "passes"
	warns  checkVerdict = "warns"
	fails  checkVerdict = "fails"
)

func verdictOf(search engine.AnomalySearch) checkVerdict {
	switch {
	case search.Anomalies != nil:
		return fails
	case search.UnevaluatedStatements != nil:
		return warns
	}
	return passes
}

// testVerdict runs a scenario on each store, with the whole history and with one that lacks the setup. It
// checks each history in three ways.
func testVerdict(t *testing.T, name, setup string, want checkVerdict, scenario func(sqlStore)) {
	t.Helper()
	for storeName, withStore := range sqlStores {
		for _, dropsSetup := range []bool{false, true} {
			withStore(t, func(s sqlStore) {
				s.cluster.Tooling().LimitHistoryBytes(1 << 22)
				s.run("a", setup)
				if dropsSetup {
					prepareCut(s, 0)
				}
				scenario(s)
				s.cluster.LimitHistory(1)
				_, _, isPartial := s.cluster.HistorySpan()
				whole := s.cluster.Tooling().Search(engine.CheckSerializable)
				copied := s.cluster.Tooling().PrepareCheck(engine.CheckSerializable, noLock{}, nil)()
				s.cluster.Tooling().HoldHistory()
				reduced, _ := s.cluster.Tooling().CutHistory(engine.CheckSerializable)
				got := []checkVerdict{verdictOf(whole), verdictOf(copied), verdictOf(reduced)}
				if !slices.Equal(got, []checkVerdict{want, want, want}) || isPartial != dropsSetup {
					t.Errorf("%s, partial history %v: %s: got %v, want %s: %v", storeName, isPartial, name, got, want, whole)
				}
			})
		}
	}
}

type noLock struct{}

func (noLock) Lock()   {}
func (noLock) Unlock() {}

// runAcrossChange runs statements in a transaction. The last one waits for row 1, whose holder then makes a
// change. The two have a cycle if that statement depends on the change.
func (s sqlStore) runAcrossChange(statements, change string) {
	s.run("b", s.beginReadCommitted+"; UPDATE w SET n = 5 WHERE id = 1")
	list := strings.Split(s.beginReadCommitted+"; "+statements, "; ")
	s.run("a", strings.Join(list[:len(list)-1], "; "))
	done := s.send("a", list[len(list)-1])
	if len(done) > 0 {
		s.t.Fatalf("%s does not wait: %v", statements, <-done)
	}
	s.run("b", change+"; COMMIT")
	if result := <-done; result.failure != "" {
		s.t.Fatalf("%s: %s", statements, result.failure)
	}
}

func setsP(p int) string { return fmt.Sprint("UPDATE w SET p = ", p, " WHERE id = 2") }

func TestCheckEvaluatesDiscardedRow(t *testing.T) {
	const (
		join      = "UPDATE w SET n = 1 FROM u WHERE u.id = g AND p < low"
		byPartner = "SELECT w.id FROM w JOIN u ON u.id = g ORDER BY "
	)
	for _, c := range []struct{ statements, harmless, harmful string }{
		{join, setsP(89), setsP(20)},
		{join, "INSERT INTO w VALUES (3, 1, 89, 0)", "INSERT INTO w VALUES (3, 1, 20, 0)"},
		// The statement has not read the new partner.
		{join, "UPDATE w SET g = 2 WHERE id = 2", "UPDATE w SET g = 3 WHERE id = 2"},
		// Neither write would change the result without the other.
		{join, setsP(80) + "; UPDATE u SET low = 6 WHERE id = 2", setsP(60) + "; UPDATE u SET low = 70 WHERE id = 1"},
		{"UPDATE u SET low = 80 WHERE id = 1; " + join, setsP(89), setsP(70)},
		{"UPDATE w SET n = 1 FROM u WHERE u.id + 0 = g AND p < low", setsP(89), setsP(20)},
		{"UPDATE w SET n = 1 FROM u WHERE u.id = 1 AND p < low", setsP(89), setsP(20)},
		{"UPDATE w SET n = 1 FROM u, u v WHERE u.id = g AND v.id = u.id + 1 AND p < u.low + v.low", setsP(55), setsP(54)},
		{"UPDATE w SET n = 1 WHERE p < (SELECT low FROM u WHERE u.id = g)", setsP(89), setsP(20)},
		{"UPDATE w SET n = 1 WHERE 100 / p > (SELECT low FROM u WHERE u.id = g + 1)", setsP(89), setsP(0)},
		{"DELETE FROM w WHERE EXISTS (SELECT 1 FROM u WHERE u.id = g AND p < low)", setsP(89), setsP(20)},
		{"DELETE FROM w WHERE NOT EXISTS (SELECT 1 FROM u WHERE u.id = g AND p > low)", setsP(89), setsP(20)},
		{"UPDATE w SET n = 1 WHERE p < ALL (SELECT low FROM u WHERE low > 5)", setsP(89), setsP(20)},
		{"WITH q AS (SELECT avg(low) m FROM u) UPDATE w SET n = 1 FROM q WHERE p < m", setsP(89), setsP(20)},
		{"SELECT w.id FROM w, LATERAL (SELECT 1 FROM u WHERE u.id = g AND p < low) q FOR UPDATE OF w", setsP(89), setsP(20)},
		{"SELECT (SELECT w.id FROM w WHERE EXISTS (SELECT 1 WHERE p < low) FOR UPDATE) FROM u WHERE id = 1", setsP(89), setsP(20)},
		{"SELECT w.id FROM w JOIN u ON u.id = g AND p < low + 50 LIMIT 1 FOR UPDATE OF w", setsP(89), "INSERT INTO w VALUES (0, 1, 1, 0)"},
		{byPartner + "p + low LIMIT 1 FOR UPDATE OF w", setsP(10), setsP(9)},
		{byPartner + "low, p LIMIT 1 FOR UPDATE OF w", "UPDATE w SET g = 3 WHERE id = 2", "UPDATE w SET g = 2 WHERE id = 2"},
		{"SELECT id FROM w ORDER BY (SELECT low + p FROM u WHERE u.id = g) LIMIT 1 FOR UPDATE", setsP(11), setsP(9)},
		{"SELECT id FROM w ORDER BY p LIMIT 1 FOR UPDATE", setsP(10), "INSERT INTO w VALUES (0, 1, 10, 0)"},
	} {
		for change, want := range map[string]checkVerdict{c.harmless: passes, c.harmful: fails} {
			testVerdict(t, c.statements+", and "+change, createWU, want, func(s sqlStore) {
				s.runAcrossChange(c.statements, change)
				s.run("a", "COMMIT")
			})
		}
	}
}

// ROLLBACK TO removes a write from the history, but the statement has seen it.
func TestEvaluationSeesUndoneWrite(t *testing.T) {
	const statements = "SAVEPOINT s; UPDATE u SET low = 80 WHERE id = 1; UPDATE w SET n = 1 FROM u WHERE u.id = g AND p < low"
	for p, want := range map[int]checkVerdict{89: passes, 70: fails} {
		testVerdict(t, setsP(p), createWU, want, func(s sqlStore) {
			s.runAcrossChange(statements, setsP(p))
			s.run("a", "UPDATE u SET low = 0 WHERE id = 1; ROLLBACK TO s; COMMIT")
		})
	}
}

func TestCheckEvaluatesMovedRow(t *testing.T) {
	const take = "SELECT id FROM w WHERE g = 1 ORDER BY p LIMIT 1 FOR UPDATE"
	adds := func(n int) string { return fmt.Sprint("UPDATE w SET p = p + ", n, " WHERE id = 1") }
	for _, c := range []struct {
		query, change string
		want          checkVerdict
	}{
		{take, adds(1), passes},
		{take, adds(99), fails},
		{take, adds(80), passes},
		{take, "UPDATE w SET p = p + 99", passes},
		{take, adds(99) + "; DELETE FROM w WHERE id = 2", passes},
		{take, adds(9) + "; INSERT INTO w VALUES (3, 1, 15, 0)", fails},
		{"SELECT id FROM w WHERE g = 1 ORDER BY p LIMIT 2 FOR UPDATE", adds(1), passes},
		{"SELECT id FROM w WHERE g = 1 ORDER BY p LIMIT 2 FOR UPDATE", adds(99), fails},
		{"SELECT w.id FROM w JOIN u ON u.id = g ORDER BY p + low LIMIT 1 FOR UPDATE OF w", adds(1) + "; " + setsP(12), passes},
		{"SELECT w.id FROM w JOIN u ON u.id = g ORDER BY p + low LIMIT 1 FOR UPDATE OF w", adds(99), fails},
		{"SELECT id FROM w WHERE g = 1 AND random() < 2 ORDER BY p + 0 LIMIT 1 FOR UPDATE", adds(99), fails},
		{"SELECT id FROM w ORDER BY p + 0 * random() LIMIT 1 FOR UPDATE", adds(1), warns},
	} {
		for _, index := range []string{"", "; CREATE INDEX ON w (g, p)"} {
			testVerdict(t, c.query+", and "+c.change+index, createWU+index, c.want, func(s sqlStore) {
				s.runAcrossChange(c.query, c.change)
				s.run("a", adds(1)+"; COMMIT")
			})
		}
	}
}

// A row keeps its place in an index only until another one is inserted before its new position.
func TestMovedRowDependsOnLaterKeys(t *testing.T) {
	for p, want := range map[int]checkVerdict{15: fails, 25: passes} {
		testVerdict(t, fmt.Sprint(p), createWU+"; CREATE INDEX ON w (g, p)", want, func(s sqlStore) {
			s.runAcrossChange("SELECT id FROM w WHERE g = 1 ORDER BY p LIMIT 1 FOR UPDATE", "UPDATE w SET p = 20 WHERE id = 1")
			s.run("c", fmt.Sprint(s.begin, "; SELECT * FROM u; INSERT INTO w VALUES (3, 1, ", p, ", 0); COMMIT"))
			s.run("a", "DELETE FROM u; COMMIT")
		})
	}
}

func TestUnknownDependencyOnlyWarns(t *testing.T) {
	const (
		join     = "UPDATE w SET n = 1 FROM u WHERE u.id = g AND p < low"
		volatile = join + " + 0 * random()"
	)
	for _, c := range []struct {
		statement, change string
		// third runs in another session, before the statement's transaction commits.
		third string
		want  checkVerdict
	}{
		{volatile, setsP(89), "SELECT 1", warns},
		{volatile, setsP(20), "SELECT 1", warns},
		{volatile, "UPDATE w SET n = 7 WHERE id = 2", "SELECT 1", passes},
		// A row that begins to match the scan is no guess.
		{volatile, "INSERT INTO w VALUES (3, 1, 20, 0)", "SELECT 1", fails},
		// The search goes on to a version that is certain to matter.
		{volatile, setsP(89) + "; INSERT INTO w VALUES (3, 1, 20, 0)", "SELECT 1", fails},
		{"UPDATE w SET n = 1 WHERE p < (SELECT low FROM u WHERE u.id = g FOR SHARE)", setsP(20), "SELECT 1", warns},
		{join, setsP(60), "UPDATE u SET low = 55 WHERE id = 1", passes},
		{join, setsP(60), "UPDATE u SET low = 70 WHERE id = 1", warns},
		{join, setsP(60), "UPDATE u SET low = 99 WHERE id = 1", passes},
		{"SELECT id FROM w ORDER BY p LIMIT 1 FOR UPDATE", "UPDATE w SET p = 99 WHERE id = 1", setsP(100), warns},
	} {
		testVerdict(t, fmt.Sprint(c), createWU, c.want, func(s sqlStore) {
			s.runAcrossChange(c.statement, c.change)
			s.run("c", c.third)
			s.run("a", "INSERT INTO u VALUES (9, 9); COMMIT")
		})
	}
}

// The warning names the statement, for a client's CHECK and in the report of serve --check.
func TestServerNamesUnevaluatedStatement(t *testing.T) {
	const statement = "DELETE FROM t WHERE n + 0 * random() < 5"
	want := verdict.UnknownDependency{Statement: statement}.Message()
	withDB(t, "", database.Config{Check: true, Level: "serializable"}, func(db *testDB) {
		a, b := db.connect(), db.connect()
		a.script("UPDATE t SET n = 9 => UPDATE\nBEGIN; " + statement)
		b.script("UPDATE t SET n = 8 WHERE k = 2 => UPDATE 1")
		a.script("SELECT n FROM t WHERE k = 2; COMMIT => COMMIT\nCHECK SERIALIZABLE => " + want)
		if report, _ := db.close(); !strings.Contains(report, want) || !strings.Contains(report, "NO VERDICT") {
			t.Error(report)
		}
	})
}

// The waits for one row of an index must not join all transactions in the checker's search, which would
// then spend its budget.
func TestCheckPassesBusyRowInIndex(t *testing.T) {
	const body = "SELECT id, n FROM w WHERE g = 1 ORDER BY p LIMIT 1 FOR UPDATE; UPDATE w SET p = p + 1, n = n + 1 WHERE id = 1"
	withServer(t, func(s sqlStore) {
		s.run("a", createWU+"; CREATE INDEX ON w (g, p); "+setsP(1_000_000))
		clients := make([][]*sqlTxn, 4)
		for i := range testsize.Scale(200, 2000, 10_000) {
			clients[i%len(clients)] = append(clients[i%len(clients)], newTxn(s.beginReadCommitted, body))
		}
		interleave(s, newScriptGenerator(1).Rand, clients, func() {})
		search := s.cluster.Tooling().Search(engine.CheckSerializable)
		if verdictOf(search) != passes || search.HasUntestedVersions {
			t.Errorf("%+v", search)
		}
	})
}

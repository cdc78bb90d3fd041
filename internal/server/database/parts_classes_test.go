package database_test

import (
	"strings"
	"testing"
)

// writeTwoNodes opens a transaction that writes a row on each of two nodes.
const writeTwoNodes = "BEGIN; UPDATE t SET n = 1 WHERE k = 1; INSERT INTO u VALUES (1) => INSERT 0 1\n"

// anomalyRuns has a run for each class of anomaly, by the word that its report must have.
var anomalyRuns = map[string]func(a, b *client){
	"lost update": func(a, b *client) { loseUpdate(a, b, 0) },
	"G2": func(a, b *client) {
		a.script("BEGIN; SELECT count(*) FROM u => 0")
		b.script("BEGIN; SELECT count(*) FROM u; INSERT INTO u VALUES (1); COMMIT => COMMIT")
		a.script("INSERT INTO u VALUES (2); COMMIT => COMMIT")
	},
	"atomicity": func(a, b *client) {
		b.script("CONCLAVE SET protocol none => ok")
		a.script(writeTwoNodes)
		b.script("KILL n2 => ok")
		a.script("COMMIT")
		b.script("RECOVER n2 => ok")
	},
	"heuristic": func(a, b *client) {
		a.script(writeTwoNodes + "PREPARE TRANSACTION 'p' => PREPARE TRANSACTION")
		b.script("RESOLVE T" + b.run("SELECT transaction FROM pg_prepared_xacts") + " COMMIT ON n2 => ok")
		a.script("ROLLBACK PREPARED 'p' => ROLLBACK PREPARED")
	},
}

// An anomaly has the same report, whether its transactions are checked at the end or dropped at a cut.
func TestEachClassOfAnomalyIsReportedAfterACut(t *testing.T) {
	for name, run := range anomalyRuns {
		var reports []string
		for _, numAfter := range []int{1, 3 * shortHistory} {
			withCheckedDB(t, func(db *testDB, a, b *client) {
				a.script("CREATE TABLE u (k int PRIMARY KEY) => CREATE TABLE")
				run(a, b)
				b.selectTimes(numAfter)
				report, failed := db.close()
				_, anomalies, _ := strings.Cut(report, "\nanomaly: ")
				if !failed || !strings.Contains(anomalies, name) {
					t.Errorf("no %s after %d more transactions:\n%s", name, numAfter, report)
				}
				reports = append(reports, anomalies)
			})
		}
		if reports[0] != reports[1] {
			t.Errorf("at the end:\n%s\nafter a cut:\n%s", reports[0], reports[1])
		}
	}
}

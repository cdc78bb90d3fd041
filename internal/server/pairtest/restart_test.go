package pairtest

import (
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
)

// An autocommit statement starts again in a new transaction, so its ID shows a restart.
func TestStatementRestartsOnlyIfItNeedsWhatHasChanged(t *testing.T) {
	for _, test := range []struct {
		change, statement string
		restarts          bool
	}{
		{"ALTER TABLE t ALTER w TYPE TEXT", "SELECT w FROM t", true},
		{"ALTER TABLE t ALTER w TYPE TEXT USING '0' || w", "SELECT w FROM t", true},
		{"ALTER TABLE t ALTER w TYPE TEXT; UPDATE t SET w = '07'", "SELECT w FROM t", true},
		{"ALTER TABLE t ALTER w TYPE TEXT", "ALTER TABLE t ALTER w TYPE INT USING w::int + 1", true},
		{"ALTER TABLE t DROP w", "CREATE TABLE copy AS SELECT v FROM t", false},
		{"ALTER TABLE t DROP w", "CREATE TABLE copy AS SELECT w FROM t", true},
		{"ALTER TABLE t DROP w", "UPDATE t SET v = 0 WHERE v = 7", false},
		{"ALTER TABLE t DROP w", "ALTER TABLE t ALTER v TYPE INT USING v + 1", true},
		{"ALTER TABLE t DROP w", "ALTER TABLE t ALTER v TYPE INT USING w", true},
		{"ALTER TABLE t ALTER w TYPE TEXT; UPDATE t SET w = '7'", "ALTER TABLE t ALTER v TYPE INT USING v + 1", true},
		{"ALTER TABLE t ALTER w TYPE TEXT; UPDATE t SET w = '07'", "ALTER TABLE t ALTER v TYPE INT USING v + 1", true},
		{"ALTER TABLE t RENAME TO u", "ALTER TABLE t ALTER v TYPE INT", true},
		{"ALTER TABLE t RENAME TO u", "ALTER TABLE t ALTER v TYPE INT USING v + 1", true},
		{"ALTER TABLE t RENAME id TO k", "SELECT v FROM t", true},
		{"ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (w)", "SELECT v FROM t WHERE id = 1", true},
	} {
		t.Run(test.change+", "+test.statement, func(t *testing.T) {
			c := newCluster(t, defaultScript, "").(*scriptCluster)
			defer c.close()
			c.control("SET mode locking")
			mustRun(t, c, "a", "CREATE TABLE t (id INT PRIMARY KEY, v INT, w INT); INSERT INTO t VALUES (1, 2, 3); "+
				"BEGIN; "+test.change)

			var txns []string
			for _, line := range []string{"b: " + test.statement + ";", "a: COMMIT;"} {
				statements, _ := lang.ParseLine(line, 1)
				c.sessions.Stream(statements[0], session.Place{File: "-"}, func(r *session.Result) {
					if r.Session == "b" {
						txns = append(txns, r.Txn)
					}
				})
			}
			if len(txns) != 2 || (txns[0] != txns[1]) != test.restarts {
				t.Errorf("it ran in %v; want a restart: %v", txns, test.restarts)
			}
		})
	}
}

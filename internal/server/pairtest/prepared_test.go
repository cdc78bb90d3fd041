package pairtest

import (
	"testing"
	"testing/synctest"

	"conclave/engine/errcode"
)

// mustRun runs statements that must succeed without a wait.
func mustRun(t *testing.T, c cluster, session, statements string) {
	t.Helper()
	for _, statement := range split(statements) {
		if got := c.start(session, statement)(); got == nil || got.code != "" {
			t.Fatalf("%s: got %+v", statement, got)
		}
	}
}

func forPostgresClients(t *testing.T, test func(t *testing.T, open func(dir string) cluster)) {
	for _, kind := range []clientKind{postgresScript, server} {
		t.Run(string(kind), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				test(t, func(dir string) cluster {
					c := newCluster(t, kind, dir)
					if kind == postgresScript {
						c.control("SET dialect postgres")
					}
					return c
				})
			})
		})
	}
}

func TestPreparedTableLockSurvivesRestart(t *testing.T) {
	forPostgresClients(t, func(t *testing.T, open func(string) cluster) {
		dir := t.TempDir()
		c := open(dir)
		mustRun(t, c, "a", "CREATE TABLE p (id INT PRIMARY KEY); CREATE TABLE c (p INT PRIMARY KEY REFERENCES p); "+
			"INSERT INTO p VALUES (1); BEGIN; TRUNCATE p, c; PREPARE TRANSACTION 'x'")
		c.close()

		c = open(dir)
		defer c.close()
		insert := c.start("b", "INSERT INTO c VALUES (1)")
		if got := insert(); got != nil {
			t.Fatalf("the INSERT has not waited: %+v", got)
		}
		mustRun(t, c, "a", "COMMIT PREPARED 'x'")
		if got := insert(); got == nil || got.code != errcode.ForeignKey {
			t.Errorf("the INSERT gives %+v, want a violation of the foreign key", got)
		}
	})
}

func TestTableLockOfReadOnlyTransactionOutlivesPrepare(t *testing.T) {
	for _, test := range []struct {
		decision string
		restarts bool
	}{{"COMMIT PREPARED 'x'", false}, {"ROLLBACK PREPARED 'x'", false}, {"COMMIT PREPARED 'x'", true}} {
		synctest.Test(t, func(t *testing.T) {
			dir := t.TempDir()
			c := newCluster(t, server, dir)
			mustRun(t, c, "a", "CREATE TABLE t (id INT PRIMARY KEY); BEGIN READ ONLY; LOCK TABLE t IN SHARE MODE; "+
				"PREPARE TRANSACTION 'x'; SELECT * FROM t")
			if test.restarts {
				c.close()
				c = newCluster(t, server, dir)
			}
			defer c.close()
			insert := c.start("b", "INSERT INTO t VALUES (1)")
			c.control("ADVANCE 11s")
			if got := insert(); got != nil {
				t.Fatalf("%+v: the INSERT has not waited: %+v", test, got)
			}
			mustRun(t, c, "a", test.decision)
			if got := insert(); got == nil || got.code != "" {
				t.Errorf("%+v: the INSERT gives %+v", test, got)
			}
		})
	}
}

// restartWithPrepared returns a cluster that has restarted with some statements in the prepared transaction x.
func restartWithPrepared(t *testing.T, setup, statements string) cluster {
	dir := t.TempDir()
	c := newCluster(t, defaultScript, dir)
	mustRun(t, c, "a", setup+"BEGIN; "+statements+"; PREPARE TRANSACTION 'x'")
	c.close()
	return newCluster(t, defaultScript, dir)
}

// Conclave's dialect takes no table locks, so the catalog must infer what a recovered transaction has done.
func TestConflictsOfPreparedTransactionSurviveRestart(t *testing.T) {
	const setup = "CREATE TABLE p (id INT PRIMARY KEY); CREATE TABLE c (p INT PRIMARY KEY REFERENCES p); " +
		"CREATE TABLE t (id INT PRIMARY KEY, v INT); INSERT INTO p VALUES (1), (2); INSERT INTO t VALUES (1, 2); "
	for _, test := range []struct{ prepared, overlapping, want string }{
		{"TRUNCATE p, c", "INSERT INTO c VALUES (2)", errcode.Conflict},
		{"ALTER TABLE p ALTER id TYPE INT USING 2 * id - 1", "INSERT INTO c VALUES (2)", errcode.Conflict},
		{"INSERT INTO c VALUES (2)", "ALTER TABLE p ALTER id TYPE INT USING 2 * id - 1", errcode.Conflict},
		{"CREATE UNIQUE INDEX i ON t (v)", "TRUNCATE t", errcode.Conflict},
		{"ALTER TABLE t ADD CHECK (v < 3)", "ALTER TABLE t ALTER v TYPE INT USING v + 5", errcode.Conflict},
		{"ALTER TABLE t ADD FOREIGN KEY (v) REFERENCES p", "TRUNCATE p CASCADE", errcode.Conflict},
		{"DELETE FROM p WHERE id = 1", "INSERT INTO c VALUES (2)", ""},
		{"INSERT INTO p VALUES (3)", "INSERT INTO c VALUES (2)", ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := restartWithPrepared(t, setup, test.prepared)
			defer c.close()
			mustRun(t, c, "b", "BEGIN")
			c.start("b", test.overlapping)
			mustRun(t, c, "a", "COMMIT PREPARED 'x'")
			if got := c.start("b", "COMMIT")(); got == nil || got.code != test.want {
				t.Errorf("%s beside %s: COMMIT gives %+v, want %q", test.overlapping, test.prepared, got, test.want)
			}
		})
	}
}

func TestTableOfDownNodeHidesOthers(t *testing.T) {
	forPostgresClients(t, func(t *testing.T, open func(string) cluster) {
		numUnavailable := 0
		for _, node := range []string{"n1", "n2", "n3"} {
			c := open("")
			mustRun(t, c, "a", "CREATE SCHEMA z; CREATE TABLE t (id INT PRIMARY KEY); CREATE TABLE z.t (id INT PRIMARY KEY); "+
				"INSERT INTO t VALUES (1); BEGIN; ALTER TABLE z.t ADD v INT; PREPARE TRANSACTION 'x'")
			mustRun(t, c, "b", "SET search_path = z, public")
			c.control("KILL " + node)
			deletion := c.start("b", "DELETE FROM t")
			c.control("ADVANCE 11s")
			if got := deletion(); got != nil && got.code == errcode.Unavailable {
				numUnavailable++
			}
			c.control("RECOVER ALL")
			mustRun(t, c, "a", "COMMIT PREPARED 'x'")
			if _, exists := c.values()["t/1"]; !exists {
				t.Errorf("while %s was down, DELETE has emptied the table of the other schema", node)
			}
			c.close()
		}
		if numUnavailable == 0 {
			t.Error("no DELETE was UNAVAILABLE")
		}
	})
}

func TestPreparedSchemaChangeIsCheckedAfterRestart(t *testing.T) {
	const (
		setup = "CREATE SCHEMA z; CREATE SEQUENCE s INCREMENT 2; CREATE TABLE t (x INT PRIMARY KEY, id SERIAL); " +
			"CREATE TABLE p (id INT PRIMARY KEY); CREATE TABLE c (p INT PRIMARY KEY REFERENCES p, q INT); " +
			"INSERT INTO p VALUES (1), (2), (3); INSERT INTO c VALUES (1, 2); "
		draw       = "SELECT nextval('s'), nextval('s')"
		drawSerial = "SELECT nextval('t_id_seq')"
	)
	for _, test := range []struct{ prepared, overlapping, want string }{
		{"CREATE TABLE z.e (id INT PRIMARY KEY)", "DROP SCHEMA z CASCADE", errcode.Conflict},
		// A draw waits for a transaction that has written the counter, and a RENAME leaves the counter alone.
		{"ALTER SEQUENCE s INCREMENT 1", draw, ""},
		{draw + "; ALTER SEQUENCE s RENAME TO r", draw, ""},
		{drawSerial + "; ALTER TABLE t RENAME id TO k; INSERT INTO t VALUES (1)", drawSerial, ""},
		// A transaction that has drawn under a fixed snapshot leaves the counter for another.
		{draw + "; ALTER SEQUENCE s INCREMENT 1", draw, errcode.Conflict},
		{draw + "; ALTER SEQUENCE s INCREMENT 1; ALTER SEQUENCE s RENAME TO r", draw, errcode.Conflict},
		{drawSerial + "; ALTER SEQUENCE t_id_seq RESTART 100", drawSerial, errcode.Conflict},
		{"ALTER TABLE c ADD FOREIGN KEY (q) REFERENCES p", "DELETE FROM p WHERE id = 2", errcode.Conflict},
		{"ALTER TABLE c ADD FOREIGN KEY (q) REFERENCES p", "DELETE FROM p WHERE id = 3", errcode.Conflict},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := restartWithPrepared(t, setup, test.prepared)
			defer c.close()
			mustRun(t, c, "b", "BEGIN")
			poll := c.start("b", test.overlapping)
			mustRun(t, c, "a", "COMMIT PREPARED 'x'")
			got := poll()
			if got != nil && got.code == "" {
				got = c.start("b", "COMMIT")()
			}
			if got == nil || got.code != test.want {
				t.Errorf("%s beside %s: got %+v, want %q", test.overlapping, test.prepared, got, test.want)
			}
		})
	}
}

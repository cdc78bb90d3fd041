package pairtest

import (
	"testing"
	"testing/synctest"

	"conclave/internal/engineapi/errcode"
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

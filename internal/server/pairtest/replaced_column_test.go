package pairtest

import (
	"testing"

	"conclave/engine/errcode"
)

// PostgreSQL refuses both statements. The first leaves the data sound.
func TestReplacingReferencedColumnChecksChildren(t *testing.T) {
	const replace = "ALTER TABLE p DROP u, ADD u INT UNIQUE"
	forPostgresClients(t, func(t *testing.T, open func(string) cluster) {
		c := open("")
		defer c.close()
		mustRun(t, c, "a", "CREATE TABLE p (id INT PRIMARY KEY, u INT UNIQUE); CREATE TABLE c (u INT REFERENCES p (u)); "+
			"INSERT INTO p VALUES (1, 1); "+replace+"; UPDATE p SET u = 1; INSERT INTO c VALUES (1)")
		if got := c.start("a", replace)(); got == nil || got.code != errcode.ForeignKey {
			t.Errorf("with a child, %s gives %+v", replace, got)
		}
	})
}

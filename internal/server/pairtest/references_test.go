package pairtest

import (
	"math/rand/v2"
	"testing"
)

func TestPairsOnReferences(t *testing.T) { testPairs(t, *numPairs/2, newPairOnReferences) }

// references changes the names and the definitions by which a foreign key links its tables. A writer that waits can
// get the schema of one table from before the change, and that of the other from after it.
var references = scenario{
	tables: []string{"p", "c", "p, c"},
	setup: [][]string{
		{
			"CREATE TABLE p (id INT PRIMARY KEY, x INT, u INT UNIQUE)",
			"CREATE TABLE p (id INT PRIMARY KEY, x INT, u INT UNIQUE) LAYOUT COLUMNS",
		},
		{
			"CREATE TABLE c (id INT PRIMARY KEY, x INT, p INT REFERENCES p, q INT)",
			"CREATE TABLE c (id INT PRIMARY KEY, x INT, p INT REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE, q INT)",
			"CREATE TABLE c (id INT PRIMARY KEY, x INT, p INT REFERENCES p (u) ON DELETE SET NULL, q INT) LAYOUT COLUMNS",
			"CREATE TABLE c (id INT PRIMARY KEY, x INT, p INT REFERENCES p DEFERRABLE INITIALLY DEFERRED, q INT)",
			"CREATE TABLE c (id INT PRIMARY KEY, x INT, p INT REFERENCES p (u) INITIALLY DEFERRED, q INT REFERENCES p)",
		},
		{"INSERT INTO p VALUES (1, 0, 1), (2, 0, 2), (3, 0, 3)"},
		{"INSERT INTO c VALUES (1, 0, 1, 2)"},
	},
	schemaChanges: []string{
		"ALTER TABLE p RENAME id TO k",
		"ALTER TABLE p RENAME id TO k; ALTER TABLE p RENAME u TO id",
		"LOCK TABLE p; ALTER TABLE p RENAME id TO k",
		"ALTER TABLE p DROP x",
		"ALTER TABLE p DROP CONSTRAINT p_pkey CASCADE, ADD PRIMARY KEY (u)",
		"ALTER TABLE p RENAME TO p2; CREATE TABLE p (k INT PRIMARY KEY)",
		"ALTER TABLE c RENAME CONSTRAINT c_p_fkey TO renamed",
		"ALTER TABLE c DROP CONSTRAINT c_p_fkey; ALTER TABLE c ADD FOREIGN KEY (p) REFERENCES p (u)",
		"ALTER TABLE c RENAME p TO r; ALTER TABLE c RENAME q TO p",
		"ALTER TABLE c ALTER p TYPE INT USING p + 2; DELETE FROM p WHERE id = 1",
	},
	writes: []string{
		"DELETE FROM p WHERE id = 1",
		"DELETE FROM p WHERE u = 3",
		"UPDATE p SET id = 11 WHERE id = 1",
		"UPDATE p SET u = 11 WHERE u = 1",
		"INSERT INTO c (id, x, p) VALUES (2, 0, 3)",
		"UPDATE c SET p = 3 WHERE id = 1",
	},
}

// newPairOnReferences returns a pair of that scenario. In a script, each transaction has a mode of its own.
func newPairOnReferences(kind clientKind, seed uint64) *pair {
	g := generator{rand.New(rand.NewPCG(seed, uint64(len(kind))))}
	p := g.pair(kind, references)
	for i := range p.txns {
		if t := &p.txns[i]; t.begin != nil && kind != server {
			t.begin[0] = "BEGIN " + g.pick("OPTIMISTIC", "PESSIMISTIC", "LOCKING") + " " +
				g.pick("READ COMMITTED", "READ COMMITTED", "SNAPSHOT", "SERIALIZABLE")
		}
	}
	return p
}

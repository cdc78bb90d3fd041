package pairtest

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// clientKind says how statements reach the cluster.
type clientKind string

const (
	defaultScript  clientKind = "script"
	postgresScript clientKind = "postgres"
	server         clientKind = "server"
)

// scenario is some tables, and statements on them. A statement of schemaChanges or writes may be several,
// separated by semicolons.
type scenario struct {
	// setup has a list of alternatives for each step.
	setup                 [][]string
	schemaChanges, writes []string
	// tables has those that a transaction may lock first.
	tables []string
}

// Each row has a value that no other statement writes, so that a lost or a restored row shows. Every
// UPDATE leaves a column unchanged, because a blind write may restore a deleted row by design.
var scenarios = []scenario{oneTable, oneTable, foreignKeys, foreignKeys, objects}

var oneTable = scenario{
	tables: []string{"t"},
	setup: [][]string{
		{
			"CREATE TABLE t (id INT PRIMARY KEY, x INT, w INT, v INT)",
			"CREATE TABLE t (id INT PRIMARY KEY, x INT, w INT, v INT); CREATE INDEX i ON t (v)",
			"CREATE TABLE t (id INT PRIMARY KEY, x INT, w INT, v INT); CREATE UNIQUE INDEX i ON t (v)",
			"CREATE TABLE t (id INT PRIMARY KEY, x INT, w INT, v INT) LAYOUT COLUMNS; CREATE INDEX i ON t (v)",
			"CREATE TABLE t (id INT, x INT, w INT, v INT); CREATE INDEX i ON t (v)",
		},
		{"INSERT INTO t VALUES (1, 0, 11, 1), (2, 0, 12, 2), (3, 0, 13, 3)"},
		{"CREATE TABLE log (id INT PRIMARY KEY, seen INT)"},
	},
	schemaChanges: []string{
		"TRUNCATE t",
		"DROP TABLE t",
		"DROP TABLE t; CREATE TABLE t (id INT PRIMARY KEY, x INT, w INT, v INT)",
		"CREATE INDEX j ON t (w)",
		"CREATE UNIQUE INDEX k ON t (v)",
		"CREATE UNIQUE INDEX e ON t ((v + 1)) WHERE w > 0",
		"DROP INDEX i",
		"DROP INDEX i; CREATE INDEX i ON t (v)",
		"ALTER INDEX i RENAME TO i2",
		"ALTER TABLE t ADD extra INT",
		"ALTER TABLE t ADD d INT DEFAULT 7",
		"ALTER TABLE t DROP v",
		"ALTER TABLE t DROP w",
		"ALTER TABLE t DROP v, ADD v INT",
		"ALTER TABLE t RENAME v TO y",
		"ALTER TABLE t RENAME v TO y; ALTER TABLE t RENAME w TO v",
		"ALTER TABLE t RENAME TO u",
		"ALTER TABLE t ALTER v TYPE INT",
		"ALTER TABLE t ALTER v TYPE INT USING v + 1",
		"ALTER TABLE t ALTER id TYPE INT USING id + 1",
		"ALTER TABLE t ALTER w TYPE TEXT",
		"ALTER TABLE t ALTER v SET NOT NULL",
		"ALTER TABLE t ALTER w SET DEFAULT 5",
		"ALTER TABLE t ADD CHECK (v <> 4)",
		"ALTER TABLE t ADD CHECK (v > 0)",
		"ALTER TABLE t ADD UNIQUE (v) DEFERRABLE",
		"ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (w)",
		"CREATE TABLE copy AS SELECT id, v FROM t WHERE v = 1",
		"ALTER TABLE t RENAME TO u; ALTER TABLE u RENAME TO t",
		"LOCK TABLE t; CREATE INDEX l ON t (w)",
		"LOCK TABLE t; TRUNCATE t",
		"LOCK TABLE t; ALTER TABLE t ALTER w TYPE TEXT",
		"LOCK TABLE t; ALTER TABLE t ADD d INT DEFAULT 7",
		"LOCK TABLE t; CREATE TABLE moved AS SELECT id, v FROM t; DROP TABLE t",
		"LOCK TABLE t; CREATE TABLE moved AS SELECT id, w FROM t WHERE v = 1; TRUNCATE t",
		"LOCK TABLE t; INSERT INTO log SELECT id + 30, v FROM t; ALTER TABLE t DROP v",
	},
	writes: []string{
		"INSERT INTO t (id, x, w, v) VALUES (4, 0, 14, 4)",
		"INSERT INTO t (id, x, w, v) VALUES (5, 0, 15, 1)",
		"INSERT INTO t (id, x, w) VALUES (6, 0, 16)",
		"INSERT INTO t (id, x, w, v) VALUES (1, 0, 17, 7) ON CONFLICT (id) DO UPDATE SET v = 8",
		"UPDATE t SET v = 4 WHERE id = 2",
		"UPDATE t SET w = 21 WHERE v = 1",
		"UPDATE t SET v = v + 10",
		"UPDATE t SET id = 9 WHERE id = 3",
		"DELETE FROM t WHERE id = 1",
		"DELETE FROM t WHERE v = 2",
		"INSERT INTO log SELECT id, v FROM t WHERE v = 1",
		"INSERT INTO log SELECT 20, count(v) FROM t WHERE id = 2",
	},
}

var foreignKeys = scenario{
	tables: []string{"p", "c", "p, c"},
	setup: [][]string{
		{"CREATE TABLE p (id INT PRIMARY KEY, x INT, u INT UNIQUE)"},
		{
			"CREATE TABLE c (id INT PRIMARY KEY, x INT, p INT, q INT)",
			"CREATE TABLE c (id INT PRIMARY KEY, x INT, p INT REFERENCES p, q INT)",
			"CREATE TABLE c (id INT PRIMARY KEY, x INT, p INT REFERENCES p, q INT); CREATE INDEX i ON c (p)",
			"CREATE TABLE c (id INT PRIMARY KEY, x INT, p INT REFERENCES p (u) ON DELETE CASCADE, q INT)",
			"CREATE TABLE c (id INT PRIMARY KEY, x INT, p INT REFERENCES p DEFERRABLE INITIALLY DEFERRED, q INT)",
		},
		{"INSERT INTO p VALUES (1, 0, 1), (2, 0, 2), (3, 0, 3)"},
		{"INSERT INTO c VALUES (1, 0, 1, 2)", "INSERT INTO c VALUES (1, 0, 1, 2)", "SELECT 1"},
	},
	schemaChanges: []string{
		"TRUNCATE p",
		"TRUNCATE c",
		"TRUNCATE p, c",
		"DROP TABLE c",
		"DROP TABLE p CASCADE",
		"ALTER TABLE c ADD FOREIGN KEY (q) REFERENCES p",
		"ALTER TABLE c ADD FOREIGN KEY (q) REFERENCES p (u) ON DELETE SET NULL",
		"ALTER TABLE c ADD FOREIGN KEY (q) REFERENCES p; INSERT INTO c (id, x, q) VALUES (7, 0, 3)",
		"LOCK TABLE p, c; ALTER TABLE c ADD FOREIGN KEY (q) REFERENCES p",
		"ALTER TABLE c DROP CONSTRAINT c_p_fkey",
		"ALTER TABLE c RENAME p TO r; INSERT INTO c (id, x, r) VALUES (8, 0, 3)",
		"ALTER TABLE c ADD d INT DEFAULT 7",
		"DROP INDEX i; INSERT INTO c (id, x, p) VALUES (9, 0, 3)",
		"ALTER TABLE c ALTER p TYPE INT USING p + 2",
		"ALTER TABLE c ALTER q TYPE INT USING q + 1",
		"ALTER TABLE c RENAME TO c2",
		"ALTER TABLE p ALTER id TYPE INT",
		"ALTER TABLE p ALTER id TYPE INT USING id * id",
		"ALTER TABLE p ALTER u TYPE INT USING u * u",
		"ALTER TABLE p DROP u, ADD u INT UNIQUE",
		"ALTER TABLE p DROP u CASCADE, ADD u INT UNIQUE",
		"ALTER TABLE p DROP CONSTRAINT p_u_key",
		"ALTER TABLE p RENAME u TO y",
		"ALTER TABLE p RENAME TO p2",
		"CREATE TABLE e (id INT PRIMARY KEY, p INT REFERENCES p); INSERT INTO e VALUES (1, 3)",
	},
	writes: []string{
		"INSERT INTO c (id, x, p) VALUES (2, 0, 3)",
		"INSERT INTO c (id, x, q) VALUES (3, 0, 99)",
		"INSERT INTO p (id, x, u) VALUES (4, 0, 4)",
		"UPDATE c SET p = 3 WHERE id = 1",
		"UPDATE p SET u = 12 WHERE id = 2",
		"UPDATE p SET id = 13 WHERE id = 3",
		"DELETE FROM p WHERE id = 1",
		"DELETE FROM p WHERE id = 2",
		"DELETE FROM p WHERE id = 3",
		"DELETE FROM c WHERE id = 1",
	},
}

var objects = scenario{
	tables: []string{"t"},
	setup: [][]string{
		{"CREATE TYPE mood AS ENUM ('sad', 'ok'); CREATE SEQUENCE s; CREATE SCHEMA z"},
		{
			"CREATE TABLE t (id SERIAL PRIMARY KEY, x INT, n INT DEFAULT nextval('s'), m mood)",
			"CREATE TABLE t (x INT PRIMARY KEY, n INT DEFAULT nextval('s'), m mood, id SERIAL); CREATE INDEX i ON t (m)",
		},
		{"INSERT INTO t (x, m) VALUES (1, 'sad'), (2, 'ok')"},
	},
	schemaChanges: []string{
		"TRUNCATE t",
		"TRUNCATE t RESTART IDENTITY",
		"DROP TABLE t; CREATE TABLE t (id SERIAL PRIMARY KEY, x INT, n INT DEFAULT nextval('s'), m mood)",
		"ALTER TABLE t RENAME TO u",
		"ALTER TABLE t RENAME TO u; ALTER TABLE u RENAME TO t",
		"ALTER TABLE t RENAME id TO k",
		"ALTER TABLE t SET SCHEMA z",
		"ALTER TABLE t ADD more SERIAL",
		"ALTER TABLE t DROP id, ADD id SERIAL",
		"ALTER TABLE t ALTER id TYPE BIGINT",
		"ALTER TABLE t ADD feeling mood DEFAULT 'sad'",
		"ALTER TYPE mood ADD VALUE 'glad' BEFORE 'ok'",
		"ALTER TYPE mood RENAME VALUE 'sad' TO 'blue'",
		"ALTER TYPE mood RENAME TO temper",
		"DROP TYPE mood CASCADE",
		"ALTER SEQUENCE s INCREMENT 5",
		"ALTER SEQUENCE t_id_seq INCREMENT 3",
		"ALTER SEQUENCE s RENAME TO s2",
		"DROP SEQUENCE s CASCADE",
		"DROP SCHEMA z CASCADE",
		"CREATE TABLE z.e (x INT PRIMARY KEY, n INT DEFAULT nextval('s'), m mood); INSERT INTO z.e (x, m) VALUES (3, 'sad')",
		"CREATE TABLE copy AS SELECT x, m FROM t",
	},
	writes: []string{
		"INSERT INTO t (x, m) VALUES (4, 'sad')",
		"INSERT INTO t (x, m) VALUES (5, 'ok'), (6, 'ok')",
		"UPDATE t SET m = 'sad' WHERE x = 2",
		"DELETE FROM t WHERE m = 'sad'",
	},
}

// pair is one test case.
type pair struct {
	kind clientKind
	// settings are statements of conclave's own language.
	settings []string
	setup    []string
	txns     [2]transaction
	// turns says whose next step runs, if that session is not waiting.
	turns []int
	// crash is a KILL statement or "", and runs before the turn crashTurn. Its node recovers before the turn
	// recoverTurn, or at the end.
	crash                  string
	crashTurn, recoverTurn int
	// restartTurn is the turn before which the program restarts from its data folder, or 0.
	restartTurn int
}

// transaction is the work of one session.
type transaction struct {
	session string
	// begin is nil if each statement is a transaction of its own.
	begin      []string
	statements []string
	prepares   bool
	rollsBack  bool
}

type generator struct{ *rand.Rand }

func (g generator) pick(list ...string) string { return list[g.IntN(len(list))] }
func (g generator) oneIn(n int) bool           { return g.IntN(n) == 0 }

func split(statements string) []string { return strings.Split(statements, "; ") }

func newPair(kind clientKind, seed uint64) *pair {
	g := generator{rand.New(rand.NewPCG(seed, uint64(len(kind))))}
	return g.pair(kind, scenarios[g.IntN(len(scenarios))])
}

func (g generator) pair(kind clientKind, s scenario) *pair {
	p := &pair{kind: kind, settings: g.settings(kind)}
	for _, alternatives := range s.setup {
		p.setup = append(p.setup, split(g.pick(alternatives...))...)
	}
	second := s.writes
	if g.oneIn(2) {
		second = s.schemaChanges
	}
	p.txns[0] = g.transaction(kind, "a", s.schemaChanges, s)
	p.txns[1] = g.transaction(kind, "b", second, s)
	p.turns = g.turns(len(p.txns[0].steps()), len(p.txns[1].steps()))
	if g.oneIn(5) {
		p.crash = "KILL " + g.pick("n1", "n2", "n3") + g.pick("", "", " AT votes.in", " AT decision.logged",
			" AT vote.sent", " AT decision.received", " AT onephase.logged")
		p.crashTurn = g.IntN(len(p.turns))
		p.recoverTurn = p.crashTurn + g.IntN(len(p.turns))
	}
	return p
}

// newPairWithRestart returns a pair in which one transaction is prepared before a restart of the program, and is
// decided at some point of the other.
func newPairWithRestart(kind clientKind, seed uint64) *pair {
	g := generator{rand.New(rand.NewPCG(seed, 0))}
	p := newPair(kind, seed)
	p.crash = ""
	first := g.IntN(2)
	prepared, other := &p.txns[first], &p.txns[1-first]
	prepared.prepares = true
	if prepared.begin == nil {
		prepared.begin = []string{"BEGIN"}
	}
	p.restartTurn = len(prepared.steps()) - 1
	numUndecided := 1 + g.IntN(len(other.steps()))
	p.turns = slices.Concat(slices.Repeat([]int{first}, p.restartTurn), slices.Repeat([]int{1 - first}, numUndecided),
		[]int{first})
	return p
}

func (g generator) settings(kind clientKind) (list []string) {
	if kind == postgresScript {
		list = append(list, "SET dialect postgres")
	}
	if kind == server {
		return nil
	}
	if kind == defaultScript || g.oneIn(2) {
		list = append(list, "SET mode "+g.pick("optimistic", "pessimistic", "locking"),
			"SET isolation "+g.pick("read-committed", "snapshot", "serializable"))
	}
	if g.oneIn(3) {
		list = append(list, "SET latency 1ms")
	}
	if g.oneIn(4) {
		list = append(list, "SET "+g.pick("one-phase off", "protocol three-phase", "protocol percolator", "sync 1ms"))
	}
	return list
}

func (g generator) transaction(kind clientKind, session string, main []string, s scenario) transaction {
	t := transaction{session: session, statements: split(g.pick(main...))}
	if g.oneIn(5) {
		t.statements = slices.Insert(t.statements, g.IntN(2)*len(t.statements), g.pick(s.writes...))
	}
	if g.oneIn(5) {
		return t
	}
	t.begin = []string{"BEGIN"}
	if kind == server || g.oneIn(3) {
		t.begin[0] += " ISOLATION LEVEL " + g.pick("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")
	}
	if kind != defaultScript && g.oneIn(2) {
		t.begin = append(t.begin, "SELECT 1") // takes the snapshot
	}
	if g.oneIn(6) {
		t.begin = append(t.begin, "LOCK TABLE "+g.pick(s.tables...)+" IN "+g.pick("SHARE", "EXCLUSIVE")+" MODE")
	}
	t.prepares = g.oneIn(3)
	t.rollsBack = g.oneIn(12)
	return t
}

// turns returns a random interleaving of two lists of steps.
func (g generator) turns(numFirst, numSecond int) []int {
	turns := slices.Concat(slices.Repeat([]int{0}, numFirst), slices.Repeat([]int{1}, numSecond))
	if g.oneIn(3) {
		g.Shuffle(len(turns), func(i, j int) { turns[i], turns[j] = turns[j], turns[i] })
		return turns
	}
	// Most faults need one transaction to run entirely within the other.
	outer := g.IntN(2)
	numSteps := [2]int{numFirst, numSecond}
	numBefore := 1 + g.IntN(max(numSteps[outer]-1, 1))
	if g.oneIn(2) {
		numBefore = max(numSteps[outer]-1, 1)
	}
	return slices.Concat(slices.Repeat([]int{outer}, numBefore), slices.Repeat([]int{1 - outer}, numSteps[1-outer]),
		slices.Repeat([]int{outer}, numSteps[outer]-numBefore))
}

// steps returns all that the session runs if nothing fails.
func (t *transaction) steps() []string {
	steps := slices.Concat(t.begin, t.statements)
	end := "COMMIT"
	if t.rollsBack {
		end = "ROLLBACK"
	}
	switch {
	case t.begin == nil:
		return steps
	case t.prepares:
		return append(steps, "PREPARE TRANSACTION '"+t.session+"'", end+" PREPARED '"+t.session+"'")
	}
	return append(steps, end)
}

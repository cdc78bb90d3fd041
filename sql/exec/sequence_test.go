package exec_test

import (
	"os"
	"path/filepath"
	"testing"

	"conclave/repl/session"
)

// A sequence keeps its name and lives as long as in PostgreSQL, in both dialects.
func TestLifetimeOfSequenceInScripts(t *testing.T) {
	const shared = `
		CREATE TABLE t (id SERIAL PRIMARY KEY, v INT); INSERT INTO t (v) VALUES (1), (2), (3) => OK
		CREATE TABLE u (n INT DEFAULT nextval('t_id_seq'), v INT) => OK`
	const draw = "INSERT INTO u (v) VALUES (0) RETURNING n => "
	for name, lines := range map[string]string{
		"a user keeps its table and its column": shared + `
			DROP TABLE t => 2BP01
			ALTER TABLE t DROP id => 2BP01
			` + draw + `4`,
		"it goes with its table and its user": shared + `
			DROP TABLE t, u; SELECT count(*) FROM pg_sequences => 0
			CREATE TABLE t (id SERIAL); SELECT nextval('t_id_seq') => 1`,
		"a user keeps its new owner": shared + `
			ALTER SEQUENCE t_id_seq OWNED BY t.v; DROP TABLE t => 2BP01
			` + draw + `4
			DROP TABLE u, t; SELECT nextval('t_id_seq') => 42P01`,
		"it outlives an identity": `
			CREATE TABLE t (id INT GENERATED ALWAYS AS IDENTITY (START 7)) => OK
			CREATE TABLE u (n INT DEFAULT nextval('t_id_seq'), v INT); ALTER TABLE t ALTER id DROP IDENTITY => OK
			` + draw + `7`,
		"it outlives its default": `
			CREATE TABLE t (id SERIAL); ALTER TABLE t ALTER id DROP DEFAULT => OK
			SELECT nextval('t_id_seq') => 1
			DROP TABLE t; SELECT nextval('t_id_seq') => 42P01`,
		"a rename of its table keeps its name": shared + `
			ALTER TABLE t RENAME TO r; SELECT nextval('r_id_seq') => 42P01
			` + draw + `4
			CREATE TABLE t (id SERIAL); SELECT nextval('t_id_seq1') => 1
			SELECT nextval('t_id_seq') => 5`,
		"its name is taken": shared + `
			PUT t_id_seq 1; ALTER TABLE t ALTER id DROP DEFAULT => 42P07
			ALTER SEQUENCE t_id_seq RENAME TO s; ALTER TABLE t ALTER id DROP DEFAULT => OK
			` + draw + `4`,
	} {
		for _, dialect := range []string{"conclave", "postgres"} {
			t.Run(name+"/"+dialect, func(t *testing.T) { checkLines(t, "SET dialect "+dialect+" => OK"+lines) })
		}
	}
}

// A transaction that has created or restarted a sequence draws with its own writes, which ROLLBACK TO undoes.
func TestRollbackToRepeatsNoValue(t *testing.T) {
	const lines = `
		BEGIN; CREATE SEQUENCE s; SAVEPOINT a; SELECT nextval('s') => 1
		ROLLBACK TO a; COMMIT; SELECT nextval('s') => 2
		BEGIN; ALTER SEQUENCE s RESTART; SAVEPOINT a; SELECT setval('s', 20) => 20
		ROLLBACK TO a; ROLLBACK TO a; COMMIT; SELECT nextval('s') => 21
		BEGIN; ALTER SEQUENCE s RESTART; SAVEPOINT a; SELECT nextval('s') => 1
		SELECT 1 / 0 => 22012
		ROLLBACK TO a; PREPARE TRANSACTION 'p'; COMMIT PREPARED 'p'; SELECT nextval('s') => 2
		CREATE TABLE t (id SERIAL PRIMARY KEY) => OK
		BEGIN; TRUNCATE t RESTART IDENTITY; SAVEPOINT a; INSERT INTO t DEFAULT VALUES RETURNING id => 1
		ROLLBACK TO a; COMMIT; INSERT INTO t DEFAULT VALUES RETURNING id => 2`
	for _, dialect := range []string{"conclave", "postgres"} {
		for _, mode := range []string{"optimistic", "pessimistic", "locking"} {
			t.Run(dialect+"/"+mode, func(t *testing.T) {
				checkLines(t, "SET dialect "+dialect+"; SET mode "+mode+" => OK"+lines)
			})
		}
	}
}

func TestRenameRepeatsNoValue(t *testing.T) {
	const setup = `
		CREATE TABLE t (id SERIAL PRIMARY KEY, v INT); INSERT INTO t (v) VALUES (1), (2), (3) => OK`
	const rolledBack = `
		BEGIN; ALTER TABLE t RENAME TO r; INSERT INTO r (v) VALUES (4), (5); ROLLBACK => OK`
	const draw = "INSERT INTO t (v) VALUES (0) RETURNING id => "
	for name, lines := range map[string]string{
		"rollback": rolledBack + `
			` + draw + `6
			` + draw + `7`,
		"rollback to a savepoint": `
			BEGIN; SAVEPOINT s; ALTER TABLE t RENAME id TO k; ALTER TABLE t RENAME TO r => OK
			INSERT INTO r (v) VALUES (4) RETURNING k => 4
			ROLLBACK TO s; ` + draw + `5`,
		"another rename": rolledBack + `
			ALTER TABLE t RENAME TO s; SELECT nextval('t_id_seq') => 6`,
		"restart": rolledBack + `
			TRUNCATE t RESTART IDENTITY; ` + draw + `1`,
		"setval": rolledBack + `
			SELECT setval('t_id_seq', 3); ` + draw + `4`,
		"a restart that is rolled back too": `
			BEGIN; ALTER TABLE t RENAME TO r; ALTER SEQUENCE t_id_seq RESTART 50; SELECT nextval('t_id_seq') => 50
			ROLLBACK; ` + draw + `4`,
		"an older snapshot": `
			b: BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM t => 3
			a: ALTER TABLE t RENAME TO r => OK
			a: INSERT INTO r (v) VALUES (0) RETURNING id => 4
			b: SELECT nextval('t_id_seq') => 5`,
	} {
		for _, dialect := range []string{"conclave", "postgres"} {
			t.Run(name+"/"+dialect, func(t *testing.T) { checkLines(t, "SET dialect "+dialect+" => OK"+setup+lines) })
		}
	}
}

// checkFolder runs lines on a copy of a data folder in testdata/folders. Never edit or regenerate those.
func checkFolder(t *testing.T, name, lines string) {
	dir := filepath.Join(t.TempDir(), "data")
	if err := os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "folders", name))); err != nil {
		t.Fatal(err)
	}
	s := newSessions(t, session.Config{Dir: dir})
	defer s.End()
	checkLinesIn(t, s, lines)
}

// The release 79bd5800 has written this folder: a and b through its server, and the rest in a script. It
// has renamed first to second, and dropped gone, although defaults use their sequences.
func TestSequencesOfReleasedFolder(t *testing.T) {
	checkFolder(t, "79bd5800", `
		SELECT string_agg(sequencename, '.' ORDER BY sequencename) FROM pg_sequences => `+
		`a_id_seq.a_id_seq1.epoch_id_seq.own.plain_id_seq.second_id_seq.started_id_seq
		INSERT INTO plain (v) VALUES (4) RETURNING id => 4
		INSERT INTO started (v) VALUES (4) RETURNING id => 8
		INSERT INTO epoch (v) VALUES (2) RETURNING id => 50
		INSERT INTO owner (v) VALUES (1) RETURNING n => 35
		INSERT INTO a (v) VALUES (2) RETURNING id => 2
		INSERT INTO b (v) VALUES (4) RETURNING id => 4
		SELECT nextval('first_id_seq') => 5
		SELECT nextval('second_id_seq') => 6
		CREATE TABLE first (id SERIAL); INSERT INTO sharer (v) VALUES (2) RETURNING n => 7
		DROP TABLE second; INSERT INTO sharer (v) VALUES (3) RETURNING n => 8
		TRUNCATE started RESTART IDENTITY; INSERT INTO started (v) VALUES (1) RETURNING id => 100
		TRUNCATE b RESTART IDENTITY; INSERT INTO b (v) VALUES (1) RETURNING id => 1
		ALTER TABLE dangling RENAME TO broken; INSERT INTO broken (v) VALUES (1) => 42P01
		CREATE TABLE gone (id SERIAL); INSERT INTO broken (v) VALUES (1) RETURNING n => 1`)
}

// This folder has each stored form of a detached sequence, and one with a type of its own.
func TestDetachedSequencesOfFolder(t *testing.T) {
	checkFolder(t, "detached", `
		INSERT INTO moved (v) VALUES (4) RETURNING big => 4
		INSERT INTO scaled (v) VALUES (4) RETURNING id => 40
		INSERT INTO sharer (v) VALUES (1) RETURNING n => 4
		SELECT nextval('wide_id_seq') => 3000000001
		ALTER TABLE moved ALTER big DROP DEFAULT; SELECT nextval('moved_id_seq') => 5
		ALTER TABLE scaled ALTER id DROP DEFAULT; SELECT nextval('scaled_id_seq') => 42P01
		DROP TABLE sharer; SELECT nextval('gone_id_seq') => 42P01`)
}

// The checkpoint of this folder has the lock of a prepared transaction on early, and its log one on late.
func TestPreparedTableLocksOfFolder(t *testing.T) {
	checkFolder(t, "prepared-locks", `
		SET dialect postgres => OK
		a: BEGIN; LOCK TABLE early IN ROW EXCLUSIVE MODE NOWAIT => LOCKED
		b: BEGIN; LOCK TABLE late IN ROW EXCLUSIVE MODE NOWAIT => LOCKED
		c: COMMIT PREPARED 'early'; INSERT INTO early VALUES (1) RETURNING id => 1
		c: ROLLBACK PREPARED 'late'; INSERT INTO late VALUES (1) RETURNING id => 1`)
}

// The draw waits in a side transaction, so the engine sees no cycle.
func TestDeadlockThroughDraw(t *testing.T) {
	const begin = `
		SET dialect postgres => OK
		CREATE TABLE t (id SERIAL); CREATE TABLE u (v INT); INSERT INTO u VALUES (0) => OK
		a: BEGIN; ALTER SEQUENCE t_id_seq RESTART 100 => OK
		b: BEGIN; UPDATE u SET v = 2 => OK`
	checkLines(t, begin+`
		b: SELECT nextval('t_id_seq') => OK
		a: UPDATE u SET v = 1 => DEADLOCK
		a: ROLLBACK => OK
		b: SELECT currval('t_id_seq') => 1`)
	checkLines(t, begin+`
		a: UPDATE u SET v = 1 => OK
		b: SELECT nextval('t_id_seq') => DEADLOCK
		b: ROLLBACK => OK
		a: COMMIT; SELECT v FROM u => 1`)
}

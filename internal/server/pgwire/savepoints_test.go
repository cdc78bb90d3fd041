package pgwire

import "testing"

// Django's get_or_create sends this. The rival commits before the INSERT, or while that waits.
func TestRollbackToAfterAConcurrentDuplicate(t *testing.T) {
	for _, row := range []string{"(1, 'other')", "(2, 'x')"} { // it loses the primary key, or the unique key
		for _, waits := range []bool{false, true} {
			s := startServer(t, Config{})
			a, rival := s.connect(), s.connect()
			a.script(`CREATE TABLE tags (id int PRIMARY KEY, name text UNIQUE) => CREATE TABLE
				BEGIN ISOLATION LEVEL REPEATABLE READ; INSERT INTO tags VALUES (7, 'before'); SAVEPOINT s => SAVEPOINT`)
			rival.script("BEGIN; INSERT INTO tags VALUES (1, 'x') => INSERT 0 1")
			if waits {
				insert := a.start(s.connect(), "INSERT INTO tags VALUES "+row)
				rival.script("COMMIT => COMMIT")
				expect(t, insert, "23505")
			} else {
				rival.script("COMMIT => COMMIT")
				a.script("INSERT INTO tags VALUES " + row + " => 23505")
			}
			a.script(`ROLLBACK TO s => ROLLBACK
				SELECT name FROM tags => before`)
			rival.script("INSERT INTO tags VALUES (2, 'other') => INSERT 0 1") // no lock is left
			a.script(`INSERT INTO tags VALUES (8, 'after'); COMMIT => COMMIT
				SELECT string_agg(name, ' ' ORDER BY id) FROM tags => x other before after`)
		}
	}
}

// A row that has only its key is stored as an empty value.
func TestConcurrentDuplicateOfARowWithoutValues(t *testing.T) {
	s := startServer(t, Config{})
	a, rival := s.connect(), s.connect()
	a.script(`CREATE TABLE links (a int, b int, PRIMARY KEY (a, b)) => CREATE TABLE
		BEGIN ISOLATION LEVEL REPEATABLE READ; INSERT INTO links VALUES (7, 7); SAVEPOINT s => SAVEPOINT`)
	rival.script("INSERT INTO links VALUES (1, 1) => INSERT 0 1")
	a.script(`INSERT INTO links VALUES (1, 1) => 23505
		ROLLBACK TO s; COMMIT => COMMIT
		SELECT count(*) FROM links => 2`)
}

func TestKeyShareOfARowWithoutValuesAllowsAnUpdate(t *testing.T) {
	s := startServer(t, Config{})
	a, rival := s.connect(), s.connect()
	a.script(`CREATE TABLE notes (id int PRIMARY KEY, body text); INSERT INTO notes VALUES (1) => INSERT 0 1
		BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT id FROM notes FOR KEY SHARE => 1`)
	rival.script("SELECT id FROM notes FOR NO KEY UPDATE NOWAIT => 1")
}

// The error says that the transaction has changed nothing, so no savepoint may keep an earlier write.
func TestConflictEndsTheWholeTransaction(t *testing.T) {
	for insert, rivals := range map[string][]string{
		"INSERT INTO ids VALUES (1)":                        {"INSERT INTO ids VALUES (1)", "DELETE FROM ids WHERE id = 1"},
		"INSERT INTO ids VALUES (5)":                        {"DELETE FROM ids WHERE id = 5"},
		"INSERT INTO ids VALUES (5) ON CONFLICT DO NOTHING": {"DELETE FROM ids WHERE id = 5"},
	} {
		s := startServer(t, Config{})
		a, rival := s.connect(), s.connect()
		a.script(`CREATE TABLE ids (id int PRIMARY KEY); INSERT INTO ids VALUES (5) => INSERT 0 1
			BEGIN ISOLATION LEVEL REPEATABLE READ; INSERT INTO ids VALUES (7); SAVEPOINT s => SAVEPOINT`)
		for _, statement := range rivals {
			rival.script(statement + " => ~ 1")
		}
		a.script(insert + ` => 40001
			ROLLBACK TO s => 40001
			COMMIT => ROLLBACK
			SELECT count(*) FROM ids WHERE id = 7 => 0`)
	}
}

// crashAll restarts each node, and so the coordinator of each open transaction.
func (c *client) crashAll() {
	for _, node := range []string{"n1", "n2", "n3"} {
		c.script("KILL " + node + " => ~" + node + "\nRECOVER " + node + " => ~" + node)
	}
}

func TestCoordinatorCrashAfterAnError(t *testing.T) {
	s := startServer(t, Config{})
	a := s.connect()
	a.script("BEGIN; SAVEPOINT s; SELECT 1 / 0 => 22012")
	s.connect().crashAll()
	a.script("ROLLBACK TO s => 40001")
}

func TestCoordinatorCrashBeforeTheSnapshot(t *testing.T) {
	for _, query := range []string{"SELECT count(*) FROM accounts", "DELETE FROM accounts"} {
		s := startServer(t, Config{})
		a, b := s.connect(), s.connect()
		a.script("BEGIN ISOLATION LEVEL REPEATABLE READ; SAVEPOINT s => SAVEPOINT")
		b.crashAll()
		b.script("DELETE FROM accounts => ~DELETE")
		a.script(query + " => 40001")
	}
}

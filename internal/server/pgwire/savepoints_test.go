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

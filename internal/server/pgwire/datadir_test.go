package pgwire

import (
	"fmt"
	"net"
	"sync"
	"testing"

	"conclave/internal/server/console"
	"conclave/internal/server/database"
	"conclave/repl/session"
)

// serveDir starts a server on a data folder, which gets its backups in dir.backups. stop closes it.
func serveDir(t *testing.T, dir string) (s *testServer, stop func()) {
	db, err := database.Open(database.Config{
		Language: console.New(session.Config{Dir: dir}),
		Level:    database.DefaultLevel, Check: true, Backups: dir + ".backups",
		Init: func(db *database.DB) error { return RunScript(db, "accounts.sql", accounts) },
	})
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := New(db, Config{})
	go server.Serve(l)
	return &testServer{t: t, db: db, port: l.Addr().(*net.TCPAddr).Port}, func() {
		l.Close()
		server.Close()
		if report, failed := db.Close(); failed {
			t.Error(report)
		}
	}
}

// Concurrent commits, which wait for their syncs without the mutex, and a prepared transaction all
// return after a restart.
func TestDataDir(t *testing.T) {
	const clients, commits = 8, 10
	dir := t.TempDir()
	s, stop := serveDir(t, dir)
	s.connect().script(`CREATE TABLE log (id serial PRIMARY KEY, client int) => CREATE TABLE`)
	var all sync.WaitGroup
	for i := range clients {
		c := s.connect()
		all.Go(func() {
			for range commits {
				sql := fmt.Sprintf("INSERT INTO log (client) VALUES (%d); "+
					"UPDATE accounts SET balance = balance + 1 WHERE id = 42", i)
				if got := c.run(sql); got != "UPDATE 1" {
					t.Errorf("%s: %s", sql, got)
				}
			}
		})
	}
	all.Wait()
	s.connect().script(`
		BEGIN; UPDATE accounts SET balance = 7 WHERE id = 1; PREPARE TRANSACTION 'x' => ~PREPARE
		CONCLAVE RESET => 0A000`)
	stop()

	s, stop = serveDir(t, dir)
	defer stop()
	s.connectAs("bob").script(`
		SELECT count(*) FROM information_schema.tables WHERE table_schema = 'public' => 2
		SELECT gid FROM pg_prepared_xacts WHERE prepared IS NOT NULL => x
		COMMIT PREPARED 'x' => COMMIT PREPARED
		SELECT balance FROM accounts ORDER BY id => 7,180
		INSERT INTO log (client) VALUES (0) RETURNING id => 81`)
}

// BACKUP without a name writes a folder that has the committed rows, and not the uncommitted ones.
func TestBackup(t *testing.T) {
	dir := t.TempDir()
	s, stop := serveDir(t, dir)
	defer stop()
	c := s.connect()
	c.script(`
		UPDATE accounts SET balance = 7 WHERE id = 1 => UPDATE 1
		BEGIN; UPDATE accounts SET balance = 8 => UPDATE 2`)
	restored, stopRestored := serveDir(t, dir+".backups/"+c.run("BACKUP"))
	defer stopRestored()
	restored.connect().script(`
		SELECT balance FROM accounts ORDER BY id => 7,100
		BACKUP elsewhere => 42501`)
	startServer(t, Config{}).connect().script(`BACKUP => 42501`)
}

package pgwire

import (
	"fmt"
	"net"
	"slices"
	"sync"
	"testing"

	"conclave/engine/view"
	"conclave/explain/verdict"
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
		if report, outcome := db.Close(); outcome == verdict.Fail {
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

// The counter of a sequence is stored ahead, which shows only after a crash.
func TestDataDirReservesSequenceValues(t *testing.T) {
	dir := t.TempDir()
	s, stop := serveDir(t, dir)
	a, b := s.connect(), s.connect()
	syncs := func() int64 {
		defer s.db.UnlockForDashboard()
		stats := s.db.LockForDashboard().Cluster().Stats()
		return stats[slices.IndexFunc(stats, func(v view.Stat) bool { return v.Name == view.StatSyncs })].Value
	}
	a.script("CREATE SEQUENCE s; CREATE TABLE t (id serial PRIMARY KEY) => CREATE TABLE")
	before := syncs()
	for i := 1; i <= 100; i += 2 {
		a.script(fmt.Sprint("SELECT nextval('s') => ", i))
		b.script(fmt.Sprint("SELECT nextval('s') => ", i+1))
	}
	if n := syncs() - before; n > 10 {
		t.Errorf("100 draws took %d syncs", n)
	}
	a.script(`SELECT last_value FROM pg_sequences WHERE sequencename = 's' => 100
		SELECT nextval('s') => 101
		SELECT setval('s', 7) => 7
		SELECT nextval('s') => 8
		ALTER SEQUENCE s RENAME TO r; SELECT nextval('r') => 9
		SELECT nextval('r') => 10
		ALTER SEQUENCE r RESTART => ALTER SEQUENCE
		SELECT nextval('r') => 1
		INSERT INTO t DEFAULT VALUES RETURNING id => 1
		INSERT INTO t SELECT FROM generate_series(1, 50); SELECT max(id) FROM t => 51
		TRUNCATE t RESTART IDENTITY => TRUNCATE TABLE
		INSERT INTO t DEFAULT VALUES RETURNING id => 1
		SELECT nextval('r') => 2`)

	crashed := t.TempDir()
	if err := s.db.LockForDashboard().Cluster().Backup(crashed); err != nil {
		t.Fatal(err)
	}
	s.db.UnlockForDashboard()
	stop()
	for dir, want := range map[string]string{dir: "= 3", crashed: "BETWEEN 3 AND 35"} {
		s, stop = serveDir(t, dir)
		s.connect().script("SELECT n " + want + " FROM nextval('r') n => t")
		stop()
	}
}

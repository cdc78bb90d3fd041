//go:build unix

// Package pgtest starts a real PostgreSQL for a test.
package pgtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"conclave/util/testutil/testport"
)

// Server is a running PostgreSQL. Its superuser is test, whom it trusts.
type Server struct {
	Dir  string // holds its Unix socket
	Port int    // on 127.0.0.1

	// Crash stops the server without a checkpoint, calls whileDown with its data folder, and starts it
	// again.
	Crash func(whileDown func(dataDir string))
}

// URL returns the URL of the database postgres for the superuser.
func (s Server) URL() string {
	return fmt.Sprintf("postgres://test@127.0.0.1:%d/postgres?sslmode=disable", s.Port)
}

// Start starts a server that lasts until the test ends. It skips the test unless
// CONCLAVE_TEST_POSTGRES is set. files are written to the server's data folder first, by name.
// It uses the PostgreSQL on the PATH, or else Debian's newest.
func Start(t testing.TB, files map[string]string) Server {
	if os.Getenv("CONCLAVE_TEST_POSTGRES") == "" {
		t.Skip("set CONCLAVE_TEST_POSTGRES=1 to start a PostgreSQL")
	}
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if path, err := exec.LookPath("initdb"); err == nil {
		found = []string{path}
	}
	if len(found) == 0 {
		t.Fatal("PostgreSQL is not installed")
	}
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, err := os.MkdirTemp("", "pgtest") // t.TempDir can be too long for a socket
	check(err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	uid, owner := os.Getuid(), (*syscall.Credential)(nil)
	if uid == 0 { // PostgreSQL refuses to run as root
		uid, owner = 65534, &syscall.Credential{Uid: 65534, Gid: 65534}
	}
	check(os.Chown(dir, uid, -1))
	run := func(name string, args ...string) {
		cmd := exec.Command(filepath.Join(filepath.Dir(found[len(found)-1]), name), args...)
		cmd.Dir, cmd.SysProcAttr = dir, &syscall.SysProcAttr{Credential: owner}
		if out, err := cmd.CombinedOutput(); err != nil {
			log, _ := os.ReadFile(filepath.Join(dir, "log"))
			t.Fatalf("%s: %v\n%s%s", name, err, out, log)
		}
	}
	run("initdb", "-D", "data", "-U", "test", "--no-sync", "--locale=C", "--encoding=UTF8")
	for name, text := range files {
		path := filepath.Join(dir, "data", name)
		check(os.WriteFile(path, []byte(text), 0o600))
		check(os.Chown(path, uid, -1))
	}
	port := int(testport.Address(t).Port())
	start := func() {
		run("pg_ctl", "start", "-w", "-D", "data", "-l", "log", "-o", fmt.Sprintf(
			"-h 127.0.0.1 -p %d -k '%s' -c fsync=off -c jit=off -c timezone=UTC", port, dir))
	}
	stop := func() { run("pg_ctl", "stop", "-m", "immediate", "-D", "data") }
	start()
	t.Cleanup(stop)
	crash := func(whileDown func(dataDir string)) {
		stop()
		whileDown(filepath.Join(dir, "data"))
		start()
	}
	return Server{Dir: dir, Port: port, Crash: crash}
}

//go:build unix

package e2e

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// The server's folder is deleted, which fails its next write like a broken disk.
func TestServerReportsFailedDisk(t *testing.T) {
	t.Parallel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := filepath.Join(t.TempDir(), "db")
	cmd := exec.CommandContext(t.Context(), "conclave", "serve", "--data", dir, "--nodes", "1",
		"--listen", "0")
	stdout, _ := cmd.StdoutPipe()
	pipe, _ := cmd.StderrPipe()
	check(cmd.Start())
	url, err := bufio.NewReader(stdout).ReadString('\n')
	check(err)
	conn, err := pgx.Connect(t.Context(), strings.TrimSpace(url))
	check(err)
	_, err = conn.Exec(t.Context(), "CREATE TABLE t (k serial PRIMARY KEY)")
	check(errors.Join(err, os.RemoveAll(dir)))
	for _, sql := range []string{
		"INSERT INTO t DEFAULT VALUES", "INSERT INTO t VALUES (2)", "SELECT * FROM t", "PUT a 1",
	} {
		var failure *pgconn.PgError
		if _, err = conn.Exec(t.Context(), sql); !errors.As(err, &failure) || failure.Code != "58030" {
			t.Errorf("%s gives %v, want SQLSTATE 58030", sql, err)
		}
	}
	stderr := bufio.NewReader(pipe)
	first, _ := stderr.ReadString('\n') // before the server is stopped
	check(cmd.Process.Signal(syscall.SIGTERM))
	rest, _ := io.ReadAll(stderr)
	cmd.Wait()
	const message = "the disk of n1 has failed"
	if !strings.Contains(first, message) || strings.Contains(string(rest), message) ||
		cmd.ProcessState.ExitCode() != 1 {
		t.Errorf("exit code %d, and on standard error:\n%s%s", cmd.ProcessState.ExitCode(), first, rest)
	}
}

// A script fails after a disk error, even if it has expected its effects.
func TestScriptReportsFailedDisk(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "db")
	cmd := exec.CommandContext(t.Context(), "conclave", "--data", dir)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	stdin, _ := cmd.StdinPipe()
	stdout, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	io.WriteString(stdin, "PUT a 1\n")
	bufio.NewReader(stdout).ReadString('\n')
	os.RemoveAll(filepath.Join(dir, "n1"))
	io.WriteString(stdin, "PUT a 2 => OUTCOME_UNKNOWN\nGET a => UNAVAILABLE\n")
	stdin.Close()
	io.Copy(io.Discard, stdout)
	cmd.Wait()
	if text := stderr.String(); cmd.ProcessState.ExitCode() != 1 || strings.Count(text, "\n") != 1 ||
		!strings.HasPrefix(text, "conclave: the disk of n1 has failed") {
		t.Errorf("exit code %d, and on standard error:\n%s", cmd.ProcessState.ExitCode(), text)
	}
}

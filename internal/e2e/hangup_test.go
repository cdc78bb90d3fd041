//go:build unix

package e2e

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"conclave/repl/repltest"
)

// ignoreHangup is a shell command that runs its arguments as nohup does.
const ignoreHangup = `trap "" HUP; exec "$@"`

func TestServeNamesItsSignalAndKeepsHangupIgnored(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		shell, want string
		signals     []syscall.Signal
	}{
		{`exec "$@"`, "SIGINT", []syscall.Signal{syscall.SIGINT}},
		{ignoreHangup, "SIGTERM", []syscall.Signal{syscall.SIGHUP, syscall.SIGTERM}},
	} {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", c.shell, "sh", "conclave", "serve", "--listen", "0")
		var stderr strings.Builder
		cmd.Stderr = &stderr
		stdout, _ := cmd.StdoutPipe()
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		if _, err := bufio.NewReader(stdout).ReadString('\n'); err != nil {
			t.Fatal(err)
		}
		for _, signal := range c.signals {
			if err := cmd.Process.Signal(signal); err != nil {
				t.Fatal(err)
			}
		}
		if err := cmd.Wait(); err != nil || !strings.Contains(stderr.String(), "stopped by "+c.want) {
			t.Errorf("after %v: %v, and on standard error:\n%s", c.signals, err, &stderr)
		}
	}
}

func TestScriptKeepsHangupIgnored(t *testing.T) {
	t.Parallel()
	cmd := exec.CommandContext(t.Context(), "sh", "-c", ignoreHangup, "sh", "conclave")
	stdin, _ := cmd.StdinPipe()
	stdout, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	results := bufio.NewReader(stdout)
	for range 3 {
		_, _ = stdin.Write([]byte("GET a\n")) // a failure shows in the result
		if result, err := results.ReadString('\n'); result != "NIL\n" {
			t.Fatalf("got %q, %v", result, err)
		}
		if err := cmd.Process.Signal(syscall.SIGHUP); err != nil {
			t.Fatal(err)
		}
	}
	stdin.Close()
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
}

func TestSignalKeepsResultsOfFinishedStatements(t *testing.T) {
	t.Parallel()
	saved := filepath.Join(t.TempDir(), "run.kv")
	cmd := exec.CommandContext(t.Context(), "conclave", "-e", "GET a; SAVE '"+saved+"'; LOAD transfer FOR 1000h")
	var stdout strings.Builder
	cmd.Stdout = &stdout
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	// The file shows that GET has finished.
	for deadline := time.Now().Add(repltest.Patience); time.Now().Before(deadline); runtime.Gosched() {
		if _, err := os.Stat(saved); err == nil {
			break
		}
	}
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err == nil || !strings.HasPrefix(stdout.String(), "NIL\n") {
		t.Errorf("%v, and on standard output: %q", err, &stdout)
	}
}

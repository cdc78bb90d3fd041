package repl

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"conclave/util/testutil/testport"
)

// These benchmarks time the whole binary, from start to exit, next to comparable programs. They
// also report the CPU time of all processes involved, which is less sensitive to load than wall
// time. Programs that are not installed are skipped.

// buildBinary builds the program and returns its path.
func buildBinary(b *testing.B) string {
	b.Helper()
	path := filepath.Join(b.TempDir(), "conclave")
	if out, err := exec.Command("go", "build", "-o", path, "conclave").CombinedOutput(); err != nil {
		b.Fatalf("%v: %s", err, out)
	}
	return path
}

// requireProgram returns the path of a program, or skips the benchmark.
func requireProgram(b *testing.B, name string) string {
	b.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		b.Skipf("%s is not installed", name)
	}
	return path
}

// BenchmarkStart measures a process that runs one statement.
func BenchmarkStart(b *testing.B) {
	const sql = "CREATE TABLE kv(k TEXT PRIMARY KEY, v TEXT); INSERT INTO kv VALUES('a', '1');"
	measure := func(b *testing.B, args ...string) {
		var used time.Duration
		for b.Loop() {
			used += runProgram(b, nil, args...)
		}
		b.ReportMetric(float64(used.Microseconds())/float64(b.N)/1000, "cpu-ms/op")
	}
	program := buildBinary(b)
	b.Run("conclave", func(b *testing.B) { measure(b, program, "-e", "PUT a 1") })
	b.Run("sqlite3", func(b *testing.B) { measure(b, requireProgram(b, "sqlite3"), ":memory:", sql) })
}

// BenchmarkPipe measures a piped script with one write per line, each in its own transaction.
// `-benchtime 1000000x` runs a million lines.
func BenchmarkPipe(b *testing.B) {
	const (
		put    = "PUT key%07d value%d\n"
		bounds = "SET gc on; SET journal off; SET history 1000\n"
		table  = "CREATE TABLE kv(k TEXT PRIMARY KEY, v TEXT) WITHOUT ROWID;\n"
		insert = "INSERT OR REPLACE INTO kv VALUES('key%07d', 'value%d');\n"
		set    = "SET key%07d value%d\r\n"
	)
	pipe := func(b *testing.B, first, format string, args ...string) time.Duration {
		in := writeScript(b, first, format, b.N)
		b.ResetTimer()
		return runProgram(b, in, args...)
	}
	report := func(b *testing.B, used time.Duration) {
		b.ReportMetric(float64(used.Nanoseconds())/float64(b.N), "cpu-ns/line")
	}
	program := buildBinary(b)
	b.Run("conclave", func(b *testing.B) { report(b, pipe(b, "", put, program)) })
	b.Run("conclave-json", func(b *testing.B) { report(b, pipe(b, "", put, program, "--json")) })
	b.Run("conclave-bounds", func(b *testing.B) { report(b, pipe(b, bounds, put, program)) })
	b.Run("sqlite3", func(b *testing.B) {
		report(b, pipe(b, table, insert, requireProgram(b, "sqlite3"), ":memory:"))
	})
	b.Run("redis", func(b *testing.B) {
		client, port, stop := startRedis(b)
		used := pipe(b, "", set, client, "-p", port, "--pipe")
		b.StopTimer()
		report(b, used+stop())
	})
}

// startRedis starts a server without persistence on a free port. stop ends it and returns the CPU
// time that it used.
func startRedis(b *testing.B) (client, port string, stop func() time.Duration) {
	client, program := requireProgram(b, "redis-cli"), requireProgram(b, "redis-server")
	port = fmt.Sprint(testport.Address(b).Port())
	server := exec.Command(program, "--port", port, "--bind", "127.0.0.1", "--save", "",
		"--appendonly", "no")
	stdout, err := server.StdoutPipe()
	if err != nil {
		b.Fatal(err)
	}
	if err := server.Start(); err != nil {
		b.Fatal(err)
	}
	stop = sync.OnceValue(func() time.Duration {
		server.Process.Signal(os.Interrupt)
		io.Copy(io.Discard, stdout) // must finish before Wait
		server.Wait()
		return server.ProcessState.UserTime() + server.ProcessState.SystemTime()
	})
	b.Cleanup(func() { stop() })
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		if strings.Contains(lines.Text(), "Ready to accept connections") {
			return client, port, stop
		}
	}
	b.Fatal("redis-server exited before it was ready")
	return
}

// runProgram runs a program to completion and returns the CPU time that it used.
func runProgram(b *testing.B, in *os.File, args ...string) time.Duration {
	b.Helper()
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Env = append(os.Environ(), "CONCLAVE_HISTORY=")
	if in != nil {
		cmd.Stdin = in
	}
	var stderr strings.Builder
	cmd.Stderr = &stderr
	if err := cmd.Run(); err != nil {
		b.Fatalf("%v: %s", err, stderr.String())
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

// writeScript returns a file of the line first, and then n writes. Multiplying by the prime 7919
// scatters them over a million keys.
func writeScript(b *testing.B, first, format string, n int) *os.File {
	b.Helper()
	f, err := os.Create(filepath.Join(b.TempDir(), "lines"))
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { f.Close() })
	w := bufio.NewWriter(f)
	w.WriteString(first)
	for i := range n {
		fmt.Fprintf(w, format, i*7919%1_000_000, i)
	}
	if err := w.Flush(); err != nil {
		b.Fatal(err)
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		b.Fatal(err)
	}
	return f
}

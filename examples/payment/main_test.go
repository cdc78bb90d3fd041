package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"conclave/internal/server"
	"conclave/repl"
	"conclave/repl/command"
)

// TestMain runs the example instead of the tests if the server has started the test binary.
func TestMain(m *testing.M) {
	if os.Getenv("RUN_PAYMENT_EXAMPLE") != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// serve runs the example under `conclave serve`, and returns the output of both.
func serve(t *testing.T, wantCode int, args ...string) string {
	t.Setenv("RUN_PAYMENT_EXAMPLE", "1")
	out, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	o := repl.Process(nil)
	o.Stdout, o.Stderr = out, out
	code := command.New(command.Scripts(), server.Command()).Run(o, append([]string{
		"serve", "--init", "schema.sql", "--fault", "unknown-committed", "--", os.Args[0],
	}, args...))
	text, err := os.ReadFile(out.Name())
	if code != wantCode || err != nil {
		t.Fatalf("exit code %d, %v:\n%s", code, err, text)
	}
	_, afterURL, _ := strings.Cut(string(text), "\n")
	return afterURL
}

func TestRetryChargesTwice(t *testing.T) {
	got := serve(t, 1)
	if !strings.Contains(got, "the balance is 40.00") || !strings.Contains(got, "possible duplicate") {
		t.Errorf("want a second charge and a warning, got:\n%s", got)
	}
	manual, err := os.ReadFile("../../docs/guides/retries.md")
	if err != nil || !strings.Contains(string(manual), got) {
		t.Errorf("docs/guides/retries.md (%v) does not show this output:\n%s", err, got)
	}
}

func TestIdempotencyKeyChargesOnce(t *testing.T) {
	got := serve(t, 0, "-idempotent")
	if !strings.Contains(got, "the balance is 70.00") || !strings.Contains(got, "1 fault") ||
		strings.Contains(got, "possible duplicate") {
		t.Errorf("want one charge despite the fault, and no warning, got:\n%s", got)
	}
}

package main

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"conclave/internal/race"
	"conclave/internal/server"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/util/text/shellword"
)

// TestMain runs the example instead of the tests if the server has started the test binary.
func TestMain(m *testing.M) {
	if os.Getenv("RUN_PAYMENT_EXAMPLE") != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// run runs a command of conclave, and returns its output with that of the example.
func run(t *testing.T, wantCode int, args ...string) string {
	t.Setenv("RUN_PAYMENT_EXAMPLE", "1")
	out, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	o := repl.Process(nil)
	o.Stdout, o.Stderr = out, out
	code := command.New(command.Scripts(), server.Command(), race.Command()).Run(o, args)
	text, err := os.ReadFile(out.Name())
	if code != wantCode || err != nil {
		t.Fatalf("exit code %d, %v:\n%s", code, err, text)
	}
	return string(text)
}

var serve = []string{"serve", "--init", "schema.sql", "--fault", "unknown-committed", "--", os.Args[0]}

// checkGuide checks the output that the guide shows below a command. There "..." stands for omitted lines.
func checkGuide(t *testing.T, commandEnd, output string) {
	guide, err := os.ReadFile("../../docs/guides/retries.md")
	_, shown, isFound := strings.Cut(string(guide), commandEnd+"\n")
	if err != nil || !isFound {
		t.Fatalf("the guide (%v) has no command that ends in %s", err, commandEnd)
	}
	shown, _, _ = strings.Cut(shown, "```")
	for line := range strings.Lines(shown) {
		if line != "...\n" && !strings.HasPrefix(line, "postgres://") && !strings.Contains(output, line) {
			t.Errorf("the guide shows %q, but the output is:\n%s", line, output)
		}
	}
}

func TestRetryChargesTwice(t *testing.T) { checkGuide(t, "-- ./payment", run(t, 1, serve...)) }

func TestIdempotencyKeyChargesOnce(t *testing.T) {
	got := run(t, 0, append(serve, "-idempotent")...)
	if !strings.Contains(got, "the balance is 70.00") || !strings.Contains(got, "1 fault") ||
		!strings.Contains(got, "no certain repetition") {
		t.Errorf("want one charge despite the fault, and no duplicate, got:\n%s", got)
	}
}

func TestRaceJudgesBothVersions(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the command is quoted for a POSIX shell")
	}
	program := shellword.Quote(os.Args[0])
	checkGuide(t, "schema.sql ./payment", run(t, 1, "race", "--only", "faults", "--init", "schema.sql", program))
	checkGuide(t, "-idempotent'", run(t, 0, "race", "--only", "faults", "--init", "schema.sql", program+" -idempotent"))
}

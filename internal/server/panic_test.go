package server

import (
	"os"
	"testing"

	"conclave/repl"
	"conclave/repl/session/crashreport"
)

func TestDashboardPanicPrintsStack(t *testing.T) {
	stderr, err := os.CreateTemp(t.TempDir(), "stderr")
	if err != nil {
		t.Fatal(err)
	}
	defer stderr.Close()
	printError(&repl.Options{Stderr: stderr}, &crashreport.Panic{Value: "a bug", Stack: []byte("f()\n\tf.go:1\n")})
	if got, _ := os.ReadFile(stderr.Name()); string(got) != "conclave: panic: a bug\n\nf()\n\tf.go:1\n" {
		t.Errorf("printed %q", got)
	}
}

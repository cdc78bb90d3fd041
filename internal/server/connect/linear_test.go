package connect

import (
	"testing"

	"conclave/repl"
	"conclave/repl/session/remote"
	"conclave/util/text/linear"
)

func TestLinearTextIsTheChoiceOfEachTerminal(t *testing.T) {
	s := startServer(t, serverOptions{})
	forScreenReader := func(conn remote.Conn, input string) (stdout, stderr string) {
		lookup := func(name string) (string, bool) { return map[string]string{linear.Variable: "1"}[name], true }
		stdout, stderr, _ = pipeWithOptions(t, conn, input, &repl.Options{Colour: repl.ColourNever, LookupEnv: lookup})
		return stdout, stderr
	}
	stdout, stderr := forScreenReader(s.terminal("ann").Conn, "PUT zoe 1\nDIAGRAM\nSCAN\n")
	checkMatch(t, "ann", stdout, `(?s)\. n1 to n3: one-phase COMMIT zoe\.\n.*\nkey zoe; value 1\.\n$`)
	checkMatch(t, "ann's notes", stderr, `^$`)
	s.terminal("joe").expect("SCAN", `^zoe 1$`)
}

package connect

import (
	"testing"

	"conclave/repl"
	"conclave/repl/session/remote"
	"conclave/util/text/linear"
)

// withoutLinearText is a connection to a server that does not know Display.IsLinear.
type withoutLinearText struct{ remote.Conn }

func (c withoutLinearText) Exchange(request *remote.Request, receive func(*remote.Reply)) *remote.Loss {
	request.Display.IsLinear = false
	return c.Conn.Exchange(request, receive)
}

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

	_, stderr = forScreenReader(withoutLinearText{s.terminal("kim").Conn}, "SCAN\n")
	checkMatch(t, "an older server", stderr, "older conclave.*"+linear.Variable)
}

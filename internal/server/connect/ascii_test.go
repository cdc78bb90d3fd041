package connect

import (
	"strings"
	"testing"

	"conclave/repl/session/remote"
)

func TestEachTerminalChoosesItsSymbols(t *testing.T) {
	s := startServer(t, serverOptions{})
	ann, bob := s.terminal("ann"), s.terminal("bob")
	var printed strings.Builder
	request := &remote.Request{
		Kind: remote.Run, Line: []byte("MSET ann → zoe 2; DIAGRAM; GET ann"), Display: remote.Display{IsASCII: true},
	}
	ann.Exchange(request, func(r *remote.Reply) { printed.WriteString(r.Text) })
	checkMatch(t, "ann's diagram", printed.String(), `^[[:ascii:]]*\* PREPARED[[:ascii:]]*\n"?→`)
	bob.expect("MSET ann 1 zoe 2; DIAGRAM", "● PREPARED")
}

// Package prompt formats the prompt of the REPL and of the dashboard.
package prompt

import (
	"fmt"
	"strings"

	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// Text returns the prompt, which shows the current state without relying on colour:
//
//	kv>             no open transaction, all nodes up
//	kv alice[T7]>   session alice, in transaction T7
//	kv[T7*]>        T7 has written
//	kv[T7!]>        T7 has failed and needs a ROLLBACK
//	kv(2/3)>        two of three nodes are up
func Text(state session.Standing) string {
	var b strings.Builder
	b.WriteString("kv")
	if state.Session != "main" {
		b.WriteString(" " + state.Session)
	}
	if state.Txn != "" {
		b.WriteString("[" + state.Txn)
		switch {
		case state.Failed:
			b.WriteString("!")
		case state.Written:
			b.WriteString("*")
		}
		b.WriteString("]")
	}
	if state.Up < state.All {
		fmt.Fprintf(&b, "(%d/%d)", state.Up, state.All)
	}
	b.WriteString("> ")
	return b.String()
}

// Continuation returns the prompt for the further lines of a SQL statement. It is as wide as first.
func Continuation(first string) string {
	return strings.Repeat(" ", phrase.Width(first)-len("-> ")) + "-> "
}

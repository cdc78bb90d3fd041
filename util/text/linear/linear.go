// Package linear supports linear text: output for screen readers, in which nothing depends on a symbol or on a
// column.
//
// Code that draws a picture also words it from the same data, and keeps the two in a [Piece]. A result has its
// pieces whatever the environment says, so a session behaves the same for all users. A printer in linear mode then
// calls [Pieces.Words]:
//
//	drawing  ├─ GET ─▸ r1 on n1
//	words    GET goes to r1 on n1.
package linear

import (
	"slices"
	"strings"
)

// Variable is the environment variable that asks for linear text.
const Variable = "CONCLAVE_ACCESSIBLE"

// IsRequested reports whether the environment asks for linear text. As with GH_ACCESSIBLE_PROMPTER of the GitHub
// CLI, every value does, except for the empty one and the usual ways to say no. lookup may be nil, as in the
// repl.Options of another program.
func IsRequested(lookup func(string) (string, bool)) bool {
	if lookup == nil {
		return false
	}
	value, _ := lookup(Variable)
	return !slices.Contains([]string{"", "0", "false", "no", "off"}, strings.ToLower(strings.TrimSpace(value)))
}

// Sentence returns s with a full stop, unless it has its end mark already.
func Sentence(s string) string {
	if strings.HasSuffix(s, ".") || strings.HasSuffix(s, "?") || strings.HasSuffix(s, ":") {
		return s
	}
	return s + "."
}

// WaitChain words a path in the wait-for graph: "T1 waits for T2, which waits for T3".
func WaitChain(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	return names[0] + " waits for " + strings.Join(names[1:], ", which waits for ")
}

// Edge words a labelled edge of a graph: "T1 to T2, rw x".
func Edge(from, to, label string) string { return from + " to " + to + ", " + label }

// Package anomaly is the table of the anomalies that CHECK reports, with their common names.
package anomaly

import (
	"cmp"
)

// Kind describes one kind of anomaly.
type Kind struct {
	Name       string // as CHECK prints it; for a dependency cycle, Adya's name
	Common     string // the name in textbooks, or ""
	Definition string
}

// Kinds lists the anomalies in HELP order.
var Kinds = []Kind{
	{"G0", "dirty write", "a cycle of write-write dependencies"},
	{"G1a", "aborted read", "a read of a value written by an aborted transaction"},
	{"G1b", "intermediate read", "a read of a value that its writer later overwrote"},
	{"G1c", "circular information flow", "a cycle of write-write and write-read dependencies"},
	{"G-single", "lost update and read skew", "a cycle with exactly one read-write anti-dependency"},
	{"G-nonadjacent", "", "a cycle with several anti-dependencies, none of them adjacent"},
	{"G2-item", "write skew", "a cycle with read-write anti-dependencies on keys"},
	{"G2", "", "a cycle with an anti-dependency on a range read"},
	{"G0-realtime", "", "CHECK STRICT: a write is ordered before one that had already ended"},
	{"G1c-realtime", "", "CHECK STRICT: a G1c cycle that needs the order of real time"},
	{"G-single-realtime", "stale read and causal reverse",
		"a read misses a write that comes earlier in real time (CHECK STRICT)"},
	{"G-nonadjacent-realtime", "",
		"CHECK STRICT: a G-nonadjacent cycle that needs the order of real time"},
	{"G2-item-realtime", "", "CHECK STRICT: a G2-item cycle that needs the order of real time"},
	{"G2-realtime", "", "CHECK STRICT: a G2 cycle that needs the order of real time"},
	{"atomicity", "", "a transaction committed on one node, but not on another"},
	{"durability", "", "a write that was acknowledged as COMMITTED is missing"},
	{"heuristic", "",
		"a heuristic decision (RESOLVE) differs from the real one in outcome or timestamp"},
	{"Election Safety", "", "a Raft group has had two leaders in one term"},
	{"Leader Completeness", "", "a new Raft leader lacked a committed entry"},
	{"State Machine Safety", "", "replicas have applied different entries at one index"},
}

// Lookup returns the kind with the given name, or the zero Kind.
func Lookup(name string) Kind {
	for _, k := range Kinds {
		if k.Name == name {
			return k
		}
	}
	return Kind{}
}

// Title returns the common name or, if there is none, the definition.
func (k Kind) Title() string { return cmp.Or(k.Common, k.Definition) }

// Summary returns the definition, after the common name if there is one.
func (k Kind) Summary() string {
	if k.Common == "" {
		return k.Definition
	}
	return k.Common + ": " + k.Definition
}

// Interference is the textbook name of a G-single whose cycle has the order of two timestamps in
// place of an anti-dependency (Adya's G-SIa).
const Interference = "interference"

// SummaryAfter returns the summary that follows a Label. It omits the common name if the label has
// a textbook name.
func (k Kind) SummaryAfter(textbook string) string {
	if textbook == Interference {
		return "a transaction reads or overwrites a write that has committed after its snapshot, " +
			"which snapshot isolation forbids"
	}
	if textbook != "" {
		return k.Definition
	}
	return k.Summary()
}

// isOfOneTxn reports whether an anomaly is the failure of one commit. Its textbook name includes
// its name.
func isOfOneTxn(name string) bool {
	return name == "atomicity" || name == "durability" || name == "heuristic"
}

// Label returns the name of an anomaly after its textbook name, if it has one: "stale read
// (G-single)".
func Label(name, textbook string) string {
	if textbook == "" || isOfOneTxn(name) {
		return cmp.Or(textbook, name)
	}
	return textbook + " (" + name + ")"
}

// CausesFirst returns anomalies in the order in which a person should read them. A partial commit
// or a lost write comes before the cycles, because its readers form cycles too.
func CausesFirst[A any](found []A, nameOf func(A) string) []A {
	var causes, cycles []A
	for _, a := range found {
		if isOfOneTxn(nameOf(a)) {
			causes = append(causes, a)
		} else {
			cycles = append(cycles, a)
		}
	}
	return append(causes, cycles...)
}

package compare

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"conclave/repl/lang"

	"conclave/util/text/phrase"
)

// Report is the result of running one script on the built-in engine and on a store (PostgreSQL or
// etcd).
type Report struct {
	File        string    `json:"file"`
	Store       string    `json:"store"`
	Statements  int       `json:"statements"`
	Differences []Answers `json:"differences"`
	All         []Answers `json:"-"` // includes the statements with equal results
	// Check lists the anomalies that violate the transactions' own isolation levels (CHECK), and
	// Serial those that violate serializability (CHECK SERIALIZABLE). A list is nil if no history
	// was recorded.
	Check  Both[[]string] `json:"check"`
	Serial Both[[]string] `json:"check_serializable"`
}

// Both holds one value for the built-in engine and one for the store.
type Both[T any] struct {
	Conclave T `json:"conclave"`
	Store    T `json:"store"`
}

// Place identifies one execution of a statement.
type Place struct {
	File      string `json:"file"`
	Line      int    `json:"line"`
	Session   string `json:"session"`
	Statement string `json:"statement"`
	nth       int    // a line can repeat a statement, and a file can be sourced twice
}

// Answers holds the results of one statement on the built-in engine and on the store, as text.
type Answers struct {
	Place
	Both[string]
}

// Text formats the report for reading.
func (r *Report) Text() string {
	var b strings.Builder
	line := func(format string, args ...any) {
		b.WriteString(lang.Escape(fmt.Sprintf(format, args...)) + "\n")
	}
	both := func(ours, theirs string) {
		line("  %-11s %s", "conclave", ours)
		line("  %-11s %s", r.Store, theirs)
	}
	for _, d := range r.Differences {
		line("%s:%d: %s: %s", d.File, d.Line, d.Session, d.Statement)
		both(d.Conclave, d.Store)
	}
	if all := phrase.Count(r.Statements, "statement"); len(r.Differences) == 0 {
		line("%s: the same results for %s. CHECK finds:", r.File, all)
	} else {
		line("%s: %s in %s. CHECK finds:", r.File, phrase.Count(len(r.Differences), "difference"), all)
	}
	both(verdict(r.Check.Conclave, r.Serial.Conclave), verdict(r.Check.Store, r.Serial.Store))
	return b.String()
}

func verdict(atOwnLevel, atSerializable []string) string {
	switch {
	case atOwnLevel == nil:
		return "nothing to check: no history was recorded"
	case len(atOwnLevel) == 0 && len(atSerializable) > 0:
		return strings.Join(atSerializable, ", ") + ", which the isolation level allows"
	}
	return cmp.Or(strings.Join(atOwnLevel, ", "), "no anomaly")
}

// JSON formats the report as one line of JSON.
func (r *Report) JSON() string {
	line, _ := json.Marshal(r) // cannot fail for strings and numbers
	return string(line) + "\n"
}

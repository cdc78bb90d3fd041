package grade

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/crashpoint"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// Some columns of an event have a fixed set of values. A pattern with another value is a mistake in the rubric: its
// NO EVENT would pass every submission.

// clientOps has the values of the column op that do not come from the names in the trace.
var clientOps = []string{"begin", "commit", "rollback", "abort", "read", "read-own", "scan", "write", "overwritten",
	"undo", "statement", "error", "unreachable"}

// messageOps has the values of the column op that a message can have.
var messageOps = []string{"send", "deliver", "refused", "lost"}

// eventOps returns all values of the column op.
func eventOps() []string {
	ops := slices.Concat(clientOps, engine.TraceEventNames(
		engine.TraceSync, engine.TraceTimestamp, engine.TraceSubmit, engine.TraceReply))
	for _, point := range crashpoint.All() {
		ops = append(ops, point.Name)
	}
	return ops
}

// vocabulary returns what a column holds, and all its values, or nil if it can have any. isError says that the events
// have op=error.
func vocabulary(column int, isError bool) (noun string, values []string) {
	switch {
	case column == colOp:
		return "op", eventOps()
	case column == colMessage:
		return "message", lang.MessageKinds()
	case column == colMode:
		return "mode", []string{view.ModeOptimistic, view.ModePessimistic, view.ModeLocking, "as-of", "saga", "autocommit"}
	case column == colIsolation:
		return "isolation level", []string{"read-committed", "snapshot", "serializable", "repeatable-read"}
	case column == colOutcome:
		return "outcome", []string{"committed", "aborted", "unknown", "open"}
	case column == colValue && isError:
		return "error code", lang.Codes()
	}
	return "", nil
}

// otherSpellings returns the values of a column that a correction can suggest, besides its vocabulary.
func otherSpellings(column int) (values []string) {
	switch column {
	case colOp:
		return []string{opVoteRefused, opEntryDiscarded}
	case colMessage:
		for _, m := range protocol.RaftMessages {
			values = append(values, m.Name)
		}
	}
	return values
}

// checkVocabulary returns an error if one alternative of a pattern has a constant that no event can have.
func checkVocabulary(terms []term) error {
	const maxListed = 6
	isError := slices.Contains(terms, term{colOp, "=", "error"})
	for _, t := range terms {
		noun, values := vocabulary(t.column, isError)
		t.relation = "="
		matches := func(value string) bool { return t.holds(value, t.value) }
		isAlwaysValid := values == nil || t.isVariable() || t.value == ""
		if isAlwaysValid || t.namesRaftOp() || slices.ContainsFunc(values, matches) {
			continue
		}
		values = append(values, otherSpellings(t.column)...)
		advice := "--events lists the events of a script"
		if nearest := lang.Nearest(t.value, values); nearest != "" {
			advice = "did you mean " + lang.Quote(nearest) + "?"
		} else if len(values) <= maxListed {
			advice = "use " + phrase.Or(values)
		} else if t.column == colMessage {
			advice = "HELP MESSAGE-KINDS lists them"
		}
		return fmt.Errorf("no event has the %s %s: %s", noun, lang.Quote(t.value), advice)
	}
	return nil
}

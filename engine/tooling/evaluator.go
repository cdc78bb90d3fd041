package tooling

import "iter"

// The filter of a locking SQL statement sees one row at a time. If the statement has a join or a
// subquery, Matters can only say that a version may change the result. An Evaluator decides that
// from the other rows, which the checker takes from the history.

// EvaluatingFilter is a further method that an engine.RowFilter may have.
type EvaluatingFilter interface {
	// Evaluator returns nil if the answers of Matters need no second test.
	Evaluator() Evaluator
}

// EvaluatorOf returns the Evaluator of an engine.RowFilter, or nil.
func EvaluatorOf(filter any) Evaluator {
	if partial, isPartial := filter.(*PartialRead); isPartial {
		filter = partial.Filter
	}
	if evaluating, canEvaluate := filter.(EvaluatingFilter); canEvaluate {
		return evaluating.Evaluator()
	}
	return nil
}

// Evaluator tests the versions for which the Matters of its filter has returned true.
type Evaluator interface {
	// Statement returns the text of the statement that has read.
	Statement() string
	// Evaluate returns the effect of other in place of read. rows has other, and with it the remaining
	// writes of the transactions that lead from read to other. If isForAllVersions is set, the effect
	// depends on neither read nor other.
	Evaluate(key string, read, other *string, rows Rows) (effect Effect, isForAllVersions bool)
}

// Effect says whether a version of a row would have changed the result of a statement.
type Effect uint8

// The effects.
const (
	UnknownEffect Effect = iota
	NoEffect
	HasEffect
)

// Rows is what a statement would have read with another version of one key: its snapshot, the
// writes that belong to that version, and the earlier writes of its own transaction.
type Rows interface {
	// Read returns the keys of a span that have a value, and at most limit of them unless that is 0.
	// With isReverse they descend from its end. It returns false if the history lacks a value, or if
	// the budget is spent.
	Read(span Span, limit int, isReverse bool) (pairs []Pair, isKnown bool)
	// Spend charges some rows of work to the budget, and reports whether that allows them.
	Spend(rows int) bool
	// WithVersion returns the Rows of the first version after the snapshot that has a value.
	WithVersion(value string) Rows
	// Concurrent returns the Rows at each other timestamp at which the statement could have seen the
	// version, and at which a key differs that has been read so far. If there are too many, the last
	// one knows no key.
	Concurrent() iter.Seq[Rows]
}

// Pair is a key and its value.
type Pair struct{ Key, Value string }

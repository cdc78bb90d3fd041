package sequence

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/timeaxis"
	"conclave/util/text/linear"
)

// Alternatives returns the words, for linear text, of the time axes and wait-for cycles that the notes and labels
// of a transaction's chart may have.
func Alternatives(trace []engine.TraceView, txn uint64, name func(uint64) string) (list []linear.Alternative) {
	for i := range trace {
		v := &trace[i]
		switch {
		case v.EventKind() == engine.TraceDeadlock && slices.Contains(view.Items(v.Payload.Path), txn):
			names := cycleOf(v, name)
			list = append(list, linear.Alternative{Drawing: strings.Join(names, PathArrow), Words: linear.WaitChain(names)})
		case v.Txn == txn && timeaxis.Of(v) != "":
			list = append(list, linear.Alternative{Drawing: timeaxis.Of(v), Words: timeaxis.Sentences(v)})
		}
	}
	return list
}

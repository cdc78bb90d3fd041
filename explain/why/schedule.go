package why

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine/operation"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/util/text/keyfit"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// withSchedule returns the clauses of a conflict between transactions: their reads, writes and ends take the place
// of the commit protocol, of which only a rejection remains. It changes nothing if there is no Schedule.
func (w *writer) withSchedule(clauses []*clause) []*clause {
	if !w.Ending.IsSettled() && w.Ending.State != txntrace.Open {
		return clauses
	}
	schedule := w.Schedule(w.anomaly)
	if schedule == nil {
		return clauses
	}
	clauses = slices.DeleteFunc(clauses, func(c *clause) bool {
		e := c.source()
		if e.Type == txntrace.EventUnseenVersion {
			return w.HasReadBeforeCommit(e) // the order of the operations shows that
		}
		if e.Type == txntrace.EventRead {
			return w.anomaly != nil // the value says more than the choice of its version
		}
		isOfProtocol := e.Msg != nil || e.Record != nil
		return isOfProtocol && (e.Type != txntrace.EventSend || !e.Msg.IsRejection())
	})
	for _, op := range schedule {
		if !slices.ContainsFunc(clauses, func(c *clause) bool { return c.source().Seq == op.Seq }) {
			clauses = append(clauses, w.operationClause(op))
		}
	}
	if request := w.Coordinator.FirstRequest; request != nil && w.Ending.State == txntrace.Aborted {
		c := w.txnSays(w.ID, "tried to commit").showing([]*txntrace.Message{request.Msg})
		c.sources = []*txntrace.Event{request}
		clauses = append(clauses, c)
	}
	slices.SortStableFunc(clauses, func(a, b *clause) int { return cmp.Compare(a.source().Seq, b.source().Seq) })
	return clauses
}

// txnSays returns a clause whose subject is a transaction.
func (w *writer) txnSays(txn uint64, template string, args ...any) *clause {
	return says(txntrace.Actor{Node: w.namer.Short(txn)}, template, args...).as(essential)
}

func (w *writer) operationClause(op txntrace.Operation) *clause {
	c := w.txnSays(op.Txn, "%s", w.describeOperation(op))
	c.sources = []*txntrace.Event{op.Event}
	if op.Txn == w.ID {
		c.events = []uint64{op.Seq}
	} else {
		c.ofOther = op.Event
	}
	return c
}

// describeOperation returns a predicate such as "read A = 100".
func (w *writer) describeOperation(op txntrace.Operation) string {
	switch {
	case op.Statement != nil:
		return w.describeAccess(op.Statement, op.Event)
	case op.Of.Ending.State == txntrace.Aborted && op.Of.Coordinator.AbortReason == view.ReasonRolledBack:
		return "rolled back"
	case op.Of.Ending.State == txntrace.Aborted:
		return "aborted"
	case op.Record == nil:
		return "committed"
	}
	return "committed " + timestamp.Format(op.Payload.CommitTS)
}

// quoteValue formats a value that follows an equals sign. An SQL row has equals signs of its own.
func quoteValue(value string) string {
	text := keyfit.Alone(kvtext.Quote(value))
	if strings.Contains(value, "=") && text == value {
		return "(" + value + ")"
	}
	return text
}

func (w *writer) describeAccess(statement, reply *txntrace.Event) string {
	key := w.quote(statement.Key())
	result := operation.Returned(reply.TraceView)
	op := operation.Submitted(statement.TraceView)
	d := operation.Of(op.Kind)
	switch {
	case operation.HasRejectedValue(reply.TraceView):
		return "read " + key + " in a failed " + d.Word
	case statement.Payload.NumKeys > 0:
		return "found " + phrase.Count(reply.Payload.NumPairs, "key") + " in a batched read of " + phrase.Number(statement.Payload.NumKeys)
	case d.Returns == operation.Pairs:
		return "found " + phrase.Count(reply.Payload.NumPairs, "key") + " in a scan " + w.describeSpan(statement.Payload.From, statement.Payload.To)
	case d.OnlyReads() && result.Exists:
		return "read " + key + " = " + quoteValue(result.Data)
	case d.OnlyReads():
		return "found no " + key
	}
	written := operation.Written(op, result)
	switch {
	case !written.Exists:
		return "deleted " + key
	case d.IsBlindWrite():
		return "wrote " + key + " = " + quoteValue(written.Data)
	}
	return "changed " + key + " to " + quoteValue(written.Data)
}

// describeSpan returns what follows "a scan", as in "of the prefix p". An empty bound is no bound.
func (w *writer) describeSpan(from, to string) string {
	last := len(from) - 1
	switch {
	case from == "" && to == "":
		return "of all keys"
	case from == "":
		return "up to " + w.quote(to)
	case to == "":
		return "from " + w.quote(from)
	case to == from+"\x00":
		return "for " + w.quote(from)
	case len(to) == len(from) && to[:last] == from[:last] && to[last] == from[last]+1:
		return "of the prefix " + w.quote(from)
	}
	return "from " + w.quote(from) + " up to " + w.quote(to)
}

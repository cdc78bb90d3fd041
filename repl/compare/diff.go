package compare

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// This file compares two runs of one script, each under its own configuration, and describes in a
// sentence the first statement whose results differ.

// location identifies a statement in a script, and execution its nth execution.
type (
	location struct {
		file               string
		line               int
		session, statement string
	}
	execution struct {
		location
		nth int
	}
)

func locationOf(res *session.Result) location {
	return location{res.File, res.Line, res.Session, res.Statement}
}

// in returns the location as a report on the named script gives it. A script without a name was made
// from flags, and has no lines.
func (loc location) in(file string) verdict.Statement {
	st := verdict.Statement{Text: loc.statement}
	if loc.file != "" {
		st.Line = loc.line
	}
	if loc.session != "main" {
		st.Session = loc.session
	}
	if loc.file != file {
		st.File = loc.file
	}
	return st
}

// response is the result of one execution of a statement.
type response struct {
	execution
	stmt     lang.Stmt
	value    string // the value returned
	outcome  string // see outcomeOf
	text     string // the result as the predicate of a sentence: "returns 3"
	blocked  bool   // it waited for another transaction
	untilTTL bool   // it waited for a Percolator lock to expire
	began    time.Duration
	// isAfterOverride means that its transaction, or an earlier one, did not have the configuration.
	isAfterOverride bool

	// The remaining fields describe a statement that has tried to commit.
	txn    uint64
	column string        // of the table, which counts it
	cost   txntrace.Cost // zero if the trace lacks the transaction's beginning
	// split says where a transaction has committed, and where not. It is "" if splitKind is NotSplit.
	split     string
	splitKind txntrace.SplitKind
}

// update records a result of the statement. Waiting for STEP does not count as blocking.
func (resp *response) update(r *session.Result) {
	resp.value, resp.outcome = r.Value.S, outcomeOf(r)
	switch {
	case r.Status == session.Waiting:
		resp.text = "is still waiting at the end"
		resp.blocked = r.WaitsFor.Reason != view.WaitStep && r.WaitsFor.Reason != view.WaitBreakpoint
		resp.untilTTL = resp.untilTTL || r.WaitsFor.Reason == view.WaitTTL
	case resp.blocked:
		resp.text = describe(r) + " after waiting"
	default:
		resp.text = describe(r)
	}
}

// waits counts the statements that were blocked at any time, however little virtual time passed.
func (r *run) waits() (n int) {
	for _, resp := range r.responses {
		if resp.blocked {
			n++
		}
	}
	return n
}

// describe returns a result as a predicate of a sentence, without timestamps.
func describe(r *session.Result) string {
	var list []string
	switch {
	case r.Anomalies != nil:
		for _, a := range r.Anomalies {
			list = append(list, a.Name)
		}
		return describeAnomalies(list)
	case outcomeOf(r) != "":
		return "returns " + outcomeOf(r)
	case r.HasValue && r.Value.Null:
		return "returns NIL"
	case r.HasValue:
		return "returns " + lang.Quote(r.Value.S, "NIL")
	case r.Pairs == nil && r.Rows == nil:
		return "returns ok"
	}
	for _, p := range r.Pairs {
		list = append(list, lang.Quote(p.Key)+"="+lang.Quote(p.Value))
	}
	if r.Rows != nil {
		list = append(list, r.Rows.Tuples()...)
	}
	if len(list) == 0 {
		return "finds nothing"
	}
	return "returns " + strings.Join(list, " ")
}

// outcomeOf returns the error code of a result, or else its transaction outcome in words, or "".
func outcomeOf(r *session.Result) string {
	if r.Error != nil {
		return r.Error.Code
	}
	return cmp.Or(outcomeWords[r.Outcome], r.Outcome)
}

var outcomeWords = map[string]string{"indoubt": "in doubt", "rolledback": "rolled back"}

func describeAnomalies(anomalies []string) string {
	if len(anomalies) == 0 {
		return "finds no anomaly"
	}
	return "reports " + phrase.And(anomalies)
}

// difference is an execution whose result differs between two runs.
type difference struct {
	execution
	here, there string // the response's text in this run and in the other
}

// differences lists the executions whose results differ between r and from.
func (r *run) differences(from *run) (list []difference) {
	theirs := make(map[execution]string, len(from.responses))
	for _, resp := range from.responses {
		theirs[resp.execution] = resp.text
	}
	const notRun = "does not run"
	for _, resp := range r.responses {
		there := cmp.Or(theirs[resp.execution], notRun)
		delete(theirs, resp.execution)
		if there != resp.text {
			list = append(list, difference{resp.execution, resp.text, there})
		}
	}
	for _, resp := range from.responses {
		if _, left := theirs[resp.execution]; left {
			list = append(list, difference{resp.execution, notRun, resp.text})
		}
	}
	return list
}

// maxQuoted is the maximum width of a result within a sentence.
const maxQuoted = 70

// sentence describes the difference. file is the name of the main script.
func (d difference) sentence(here, there *run, file string) string {
	return capitalize(fmt.Sprintf("%s, %v %s; %s it %s.", here.scopeOf(d.execution), d.in(file),
		phrase.Cut(d.here, maxQuoted), there.scopeOf(d.execution), phrase.Cut(d.there, maxQuoted)))
}

// scopeOf is scope for the result of an execution.
func (r *run) scopeOf(e execution) string {
	for _, resp := range r.responses {
		if resp.execution == e {
			return r.scope(resp.isAfterOverride)
		}
	}
	return r.wholeScope()
}

// capitalize is for a sentence that begins with a scope.
func capitalize(sentence string) string { return strings.ToUpper(sentence[:1]) + sentence[1:] }

// describeDiff says where r first differs from the first run, before[0], or returns "". An earlier
// run may already have been reported with the same first difference. To tell the two apart,
// describeDiff then also says where r differs from that run.
func (r *run) describeDiff(before []*run, file string) string {
	first := before[0]
	all := r.differences(first)
	if len(all) == 0 {
		if r.checkColumn() == first.checkColumn() {
			return ""
		}
		return fmt.Sprintf("%s, clients get the same results, but CHECK %s; %s it %s.",
			capitalize(r.wholeScope()), describeAnomalies(r.violations()),
			first.wholeScope(), describeAnomalies(first.violations()))
	}
	notes := all[0].sentence(r, first, file)
	for _, other := range slices.Backward(before[1:]) {
		if theirs := other.differences(first); len(theirs) == 0 || theirs[0] != all[0] {
			continue
		}
		if diffs := r.differences(other); len(diffs) > 0 {
			return notes + " " + diffs[0].sentence(r, other, file)
		}
		return notes + " All its results are the same as " + other.wholeScope() + "."
	}
	if more := len(all) - 1; more > 0 {
		notes += " " + phrase.Count(more, "later result differs", "later results differ") + ", too."
	}
	return notes
}

// describeUnfired says which crash set by KILL AT never happened, or returns "". Such a run faced
// fewer faults than the others.
func (r *run) describeUnfired() string {
	if len(r.unfired) == 0 {
		return ""
	}
	crash := r.unfired[0]
	return fmt.Sprintf("%s, %s does not crash at %s: it never reaches that point.",
		capitalize(r.wholeScope()), crash.Node, crash.Point)
}

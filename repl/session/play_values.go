package session

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// txnVariables holds the local variables of a session's open transaction, from which PLAY computes values.
type txnVariables struct {
	txn  uint64
	vars play.Variables
}

// variables returns the local variables of the open transaction.
func (c *client) variables() play.Variables {
	if c.Txn == nil { // the session has just disconnected
		return play.Variables{}
	}
	if c.locals.txn != c.Txn.ID() {
		c.locals = txnVariables{txn: c.Txn.ID(), vars: play.Variables{}}
	}
	return c.locals.vars
}

// Variables returns the local variables of a session's open transaction. The caller may change them.
func (t Tooling) Variables(session string) play.Variables {
	if c := t.sessions.clients.find(session); c != nil {
		return c.variables()
	}
	return play.Variables{}
}

// TrackVariables updates the local variables with a result of Drain, which does not do that itself.
func (t Tooling) TrackVariables(r *Result) { t.sessions.clients.find(r.Session).trackVariables(r) }

// ComputeWrite returns the PUT that performs a write step now. problem says why its value cannot be computed.
func (t Tooling) ComputeWrite(write play.Step) (put lang.Stmt, problem string) {
	e := play.Entry{Step: write}
	put, _ = computeStep(t.sessions.clients.find(write.Session()), &e)
	return put, e.Problem
}

// trackVariables records what a statement has read or written, whether PLAY has run it or the user.
func (c *client) trackVariables(r *Result) {
	if c.Txn == nil || r.Status != OK {
		return
	}
	switch st := r.Stmt.(type) {
	case lang.Get:
		c.variables()[st.Key] = play.Variable{Value: r.Value.S}
	case lang.MSet:
		for _, pair := range st.Pairs {
			c.variables().Store(pair.Key, pair.Value)
		}
	}
	if op, _ := stmt.OpOf(r.Stmt); operation.Of(op.Kind).Writes() {
		c.variables().Store(op.Key, writtenValue(op, r))
	}
	for _, pair := range r.Pairs {
		c.variables()[pair.Key] = play.Variable{Value: pair.Value}
	}
}

// computeStep sets the result of a write or an assignment of c, and returns the statement that performs
// the step. The note says why an assignment could not be computed.
func computeStep(c *client, e *play.Entry) (st lang.Stmt, note string) {
	switch e.Kind {
	case play.Assign:
		v := c.variables().Assign(e.Step)
		e.Result = cmp.Or(v.Value, "?")
		if v.Problem != nil {
			note = fmt.Sprintf("%s cannot be computed: %v", e.Item, v.Problem)
		}
		return lang.Say{Text: e.Item + " = " + e.Result}, note
	case play.Write:
		var err error
		e.Result, err = c.variables().ValueOf(e.Step)
		if err != nil {
			e.Problem = fmt.Sprintf("%v writes the text %s: %v", e.Step, c.Name, err)
		}
	}
	return lang.StatementOfStep(e.Performed()), note
}

// committedValue returns the latest committed value of a key, or "".
func committedValue(cluster *engine.Cluster, key string) string {
	for _, v := range slices.Backward(cluster.VersionViews(key)) {
		if v.CommitTS != 0 {
			return v.Value
		}
	}
	return ""
}

// describeCommitted returns the committed value of a key, or says why it is not known.
func describeCommitted(cluster *engine.Cluster, key string) string {
	for _, r := range cluster.RangeViews() {
		hasKey := r.From <= key && (r.To == "" || key < r.To)
		if hasKey && !slices.Contains(cluster.LiveNodes(), r.Node) {
			return "(" + r.Node + " is down)"
		}
	}
	value := committedValue(cluster, key)
	cluster.EachPreparedWrite(func(_ uint64, written, _ string) {
		if written == key {
			value = "(in doubt)"
		}
	})
	return value
}

// uncontrolledValues returns the textbook's final values of a schedule that computes values, or else nil.
func uncontrolledValues(cluster *engine.Cluster, steps []play.Entry) map[string]string {
	if !slices.ContainsFunc(steps, play.Entry.IsComputed) {
		return nil
	}
	return play.Uncontrolled(steps, func(item string) string { return committedValue(cluster, item) })
}

// describeTextbookSteps returns the textbook's values from the first step that has got another value, or "".
func describeTextbookSteps(steps []play.Entry) string {
	first := slices.IndexFunc(steps, play.Entry.DiffersFromTextbook)
	if first < 0 {
		return ""
	}
	var clauses []string
	for _, e := range steps[first:] {
		switch {
		case e.Textbook == "", e.Kind == play.Assign, e.Textbook == e.Result:
		case e.Kind == play.Abort:
			clauses = append(clauses, fmt.Sprintf("%v restores the old %s", e.Step, e.Textbook))
		default:
			clauses = append(clauses, play.Step{Kind: e.Kind, Txn: e.Txn, Item: e.Item}.String()+"="+e.Textbook)
		}
	}
	return ". In a textbook, " + phrase.Clip(strings.Join(clauses, ", "))
}

// describeValues compares the committed values with those that the schedule has without concurrency control.
func describeValues(cluster *engine.Cluster, uncontrolled map[string]string) string {
	format := func(valueOf func(item string) string) string {
		var pairs []string
		for _, item := range slices.Sorted(maps.Keys(uncontrolled)) {
			pairs = append(pairs, item+"="+phrase.Clip(cmp.Or(valueOf(item), "NIL")))
		}
		return strings.Join(pairs, " ")
	}
	committed := format(func(item string) string { return describeCommitted(cluster, item) })
	textbook := format(func(item string) string { return uncontrolled[item] })
	if committed == textbook {
		return committed
	}
	return textbook + " with no concurrency control; committed: " + committed
}

// writtenValue returns what op, a write with the result r, has stored. A deletion stores "".
func writtenValue(op engine.Op, r *Result) string {
	return operation.Written(&op, operation.Value{Data: r.Value.S, Exists: r.HasValue && !r.Value.Null}).Data
}

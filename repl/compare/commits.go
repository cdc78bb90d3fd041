package compare

import (
	"fmt"
	"slices"
	"strings"

	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// The table has the totals of a script, and the results that its clients got. This file adds what the models of
// its transactions show: the cost of the last commit alone, partial commits, and forced writes that were lost.

// readCommits completes the commits of the current cluster from its trace.
func (r *run) readCommits() {
	if r.numRead == len(r.commits) {
		return
	}
	index := txntrace.NewIndex(r.sessions.Cluster().Trace(0))
	for _, c := range r.commits[r.numRead:] {
		if model := txntrace.Read(index.Events(c.txn), c.txn); model.HasBegun {
			c.cost = model.Cost()
			c.split = why.PartialCommit(model)
			c.splitKind = model.SplitKind()
		}
	}
	r.numRead = len(r.commits)
}

// lastCommit returns the last COMMIT or write of many keys, or an empty response. Other writes only set
// the scene.
func (r *run) lastCommit() *response {
	for _, c := range slices.Backward(r.commits) {
		if _, isCommit := c.stmt.(lang.Commit); isCommit || writesManyKeys(c.stmt) {
			return c
		}
	}
	return &response{}
}

// writesManyKeys reports whether st is a key-value write of more than one operation, such as MSET or IMPORT.
func writesManyKeys(st lang.Stmt) bool {
	_, isOneOp := session.OpOf(st)
	row := lang.RowOf(st)
	return row.Does.Has(trait.Writes) && row.Group != lang.GroupSQL && !isOneOp
}

// describeSplitCommits returns a note on the run's first commit of a kind, for which the table has no column, or "".
func (r *run) describeSplitCommits(kind txntrace.SplitKind) string {
	commits := slices.DeleteFunc(slices.Clone(r.commits), func(c *response) bool { return c.splitKind != kind })
	if len(commits) == 0 {
		return ""
	}
	first := commits[0]
	note := fmt.Sprintf("%s, line %d is a %s. The table has its client's result: %s.",
		capitalize(r.scope(first.isAfterOverride)), first.line, first.split, first.column)
	if more := len(commits) - 1; more > 0 {
		note += " " + phrase.Count(more, "more "+kind.String()+" follows", "more "+kind.String()+"s follow") + "."
	}
	return note
}

// describeLostWrites says how many of the forced writes in the table never completed, or returns "".
func describeLostWrites(runs []*run) string {
	var parts []string
	for _, r := range runs {
		lost := 0
		for _, c := range r.commits {
			lost += c.cost.LostForcedWrites
		}
		if lost > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", lost, r.wholeScope()))
		}
	}
	if parts == nil {
		return ""
	}
	return "The column forced includes writes that a crash lost before their sync: " + phrase.And(parts) + "."
}

// describeCosts returns a note on the cost of the last commit under each configuration, or "" if the runs have
// no such statement in common, or if its cost is the same in all and has no repeats.
func describeCosts(runs []*run) string {
	var parts []string
	isNotable := false
	for i, r := range runs {
		c, first := r.lastCommit(), runs[0].lastCommit()
		if c.cost.Messages == 0 || c.execution != first.execution {
			return ""
		}
		isNotable = isNotable || c.cost != first.cost || c.cost.Repeats > 0
		messages, forced := fmt.Sprint(c.cost.ProtocolMessages()), fmt.Sprint(c.cost.ForcedWrites)
		if i == 0 {
			messages = phrase.Count(c.cost.ProtocolMessages(), "message")
			forced = phrase.Count(c.cost.ForcedWrites, "forced write")
		}
		parts = append(parts, fmt.Sprintf("%s%s and %s %s", messages, describeExtras(c.cost), forced,
			r.scope(c.isAfterOverride)))
	}
	if !isNotable {
		return ""
	}
	return fmt.Sprintf("The commit in line %d takes %s.", runs[0].lastCommit().line, strings.Join(parts, "; "))
}

// describeExtras returns what follows the count of the protocol's messages, such as
// " (plus 4 for inquiries, 3 repeats)", or "".
func describeExtras(cost txntrace.Cost) string {
	var parts []string
	if cost.Inquiries > 0 {
		parts = append(parts, fmt.Sprint(cost.Inquiries, " for inquiries"))
	}
	if cost.Repeats > 0 {
		parts = append(parts, phrase.Count(cost.Repeats, "repeat"))
	}
	if parts == nil {
		return ""
	}
	return " (plus " + strings.Join(parts, ", ") + ")"
}

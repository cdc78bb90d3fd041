package drive

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// withoutCrashNotes returns the notes of a result, except those on why a node is down, which its
// card and the divider report. Beside a caption they stay, because users' tapes wait for them.
func (d *Driver) withoutCrashNotes(notes []string) []string {
	if len(notes) == 0 || len(d.caption.lines) > 0 {
		return notes
	}
	notes = slices.Clone(notes)
	c := d.sess.Cluster()
	for _, node := range c.NodeNames() {
		summary, err := c.NodeSummary(node, engine.SummaryLimits{})
		if err == nil && summary.State == view.NodeDown {
			crashNote := node + " " + downReason(&nodeSummary{NodeSummary: summary})
			notes = slices.DeleteFunc(notes, func(note string) bool { return note == crashNote })
		}
	}
	return notes
}

// describeReplay returns the answer to a RECOVER of the latest step, such as "replayed 2 log
// records". It returns "" for any other result.
func (b *sceneBuilder) describeReplay(r *session.Result) string {
	stmt, isRecover := r.Stmt.(lang.Recover)
	if !isRecover || r.Error != nil {
		return ""
	}
	isOfOneNode := !stmt.All && stmt.Others == ""
	var parts []string
	for i := range b.summaries {
		node := b.summaries[i].Node
		n, isKnown := b.numReplayed(&b.summaries[i])
		replayed := "replayed " + phrase.Count(n, "log record")
		switch {
		case !isKnown, isOfOneNode && node != stmt.Node.Name(b.c.Tooling().Names()):
		case isOfOneNode && b.summaries[i].checkpoint > 0:
			return "loaded checkpoint, " + replayed
		case isOfOneNode:
			return replayed
		case parts == nil:
			parts = append(parts, replayed+" on "+node)
		default:
			parts = append(parts, fmt.Sprint(n, " on ", node))
		}
	}
	return strings.Join(parts, ", ")
}

// numReplayed returns how many records a node has replayed, if it has restarted exactly once in the
// latest step. Those are the records before its new RecordStart, unless a checkpoint has since
// dropped them.
func (b *sceneBuilder) numReplayed(summary *nodeSummary) (n int, isKnown bool) {
	var starts []uint64
	for _, v := range b.traceFrom(b.driver.stepStart) {
		isStart := v.EventKind() == engine.TraceAppend && v.RecordType() == view.RecordStart
		if isStart && v.Node == summary.Node {
			starts = append(starts, v.LSN)
		}
	}
	if len(starts) != 1 || len(summary.Log) == 0 || summary.State == view.NodeDown {
		return 0, false
	}
	first := summary.Log[0].LSN - summary.LogBefore
	if starts[0] < first {
		return 0, false
	}
	return int(starts[0] - first), true
}

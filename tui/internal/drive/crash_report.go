package drive

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/why"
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

// isRecoveryOfOneNode reports whether r is that of a RECOVER that names one node, and has restarted it.
func isRecoveryOfOneNode(r *session.Result) bool {
	stmt, _ := r.Stmt.(lang.Recover)
	return !stmt.All && stmt.Others == "" && len(r.Restarts) == 1
}

// describeReplay returns the answer to a RECOVER, such as "replayed 2 log records". It returns "" for any
// other result.
func describeReplay(r *session.Result) string {
	if isRecoveryOfOneNode(r) {
		return why.DescribeReplay(r.Restarts[0])
	}
	var parts []string
	for i, restart := range r.Restarts {
		count := fmt.Sprint(restart.NumReplayed)
		if i == 0 {
			count = "replayed " + phrase.Count(restart.NumReplayed, "log record")
		}
		parts = append(parts, count+" on "+restart.Node)
	}
	return strings.Join(parts, ", ")
}

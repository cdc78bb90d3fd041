package diagnosis

import (
	"fmt"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/util/text/phrase"
)

// A heuristic decision (RESOLVE) commits or aborts a transaction on one participant. If the real
// decision differs, the participant logs it but keeps its data as the heuristic decision left it
// (rule D7). So neither the outcome nor the log records alone say where the writes took effect.

// describeHeuristics returns a clause on a transaction's heuristic decisions, or "" if it has none.
// isWrong reports whether they contradict the real decision.
func describeHeuristics(status *engine.StatusView) (clause string, isWrong bool) {
	var committed, aborted []string
	for _, h := range status.Heuristics {
		if h.Commit {
			committed = append(committed, h.Participant)
		} else {
			aborted = append(aborted, h.Participant)
		}
	}
	switch {
	case status.Outcome == view.OutcomeCommitted && aborted != nil:
		return fmt.Sprintf("a heuristic decision aborted it on %s, so any writes there are lost",
			phrase.And(aborted)), true
	case status.Outcome == view.OutcomeAborted && committed != nil:
		return fmt.Sprintf("a heuristic decision committed it on %s, so any writes there remain",
			phrase.And(committed)), true
	}
	var parts []string
	if committed != nil {
		parts = append(parts, "committed it on "+phrase.And(committed))
	}
	if aborted != nil {
		parts = append(parts, "aborted it on "+phrase.And(aborted))
	}
	if parts == nil {
		return "", false
	}
	return "a heuristic decision " + strings.Join(parts, ", and another "), false
}

package repl

import (
	"cmp"
	"strings"

	"conclave/engine/protocol/anomaly"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// anomalyLines formats an anomaly in lines of at most w cells: its name and summary, then each edge
// of its cycle as an arrow and in words.
//
//	write skew (G2-item): a cycle with read-write anti-dependencies on keys
//	  T3 -rw y-> T4  T3 read y without T4's write
//	  T4 -rw x-> T3  T4 read x without T3's write
func anomalyLines(a *result.Anomaly, summary string, w int) []string {
	lines := phrase.Wrap(anomaly.Label(a.Name, textbookName(a))+": "+summary, w)
	arrowWidth := 0
	for _, step := range a.Cycle {
		if n := phrase.Width(lang.Escape(step)); n <= w/2 {
			arrowWidth = max(arrowWidth, n)
		}
	}
	for i, step := range a.Cycle {
		step = lang.Escape(step)
		words := ""
		if i < len(a.Words) {
			words = lang.Escape(a.Words[i])
		}
		line := "  " + string(pad([]byte(step), step, arrowWidth)) + "  "
		if words != "" && phrase.Width(line)+phrase.Width(words) <= w {
			lines = append(lines, line+words)
			continue
		}
		lines = append(lines, "  "+step)
		for _, part := range phrase.Wrap(words, max(w-4, 20)) {
			lines = append(lines, "    "+part)
		}
	}
	return lines
}

func textbookName(a *result.Anomaly) string {
	return cmp.Or(a.CommonName, a.TextbookName, verdict.CycleName(a.Name, nil))
}

// AnomalyPiece formats an anomaly for `conclave check`. summary explains the anomaly's name.
func AnomalyPiece(a *result.Anomaly, summary string) linear.Piece {
	format := func(a result.Anomaly) string {
		return strings.Join(anomalyLines(&a, summary, defaultWidth), "\n") + "\n"
	}
	return linear.Picture(format(*a), format(withoutArrows(*a)))
}

// appendAnomalies appends the anomalies that CHECK found.
func (t *Text) appendAnomalies(dst []byte, r *session.Result) []byte {
	head := label{red, r.Error.Code}
	for i, a := range anomaly.CausesFirst(r.Anomalies, func(a result.Anomaly) string { return a.Name }) {
		if t.IsLinear {
			a = withoutArrows(a)
		}
		width := max(t.width()-sentenceColumn, 20)
		for k, line := range anomalyLines(&a, anomaly.Lookup(a.Name).SummaryAfter(textbookName(&a)), width) {
			if i+k > 0 {
				dst = append(append(pad(dst, "", sentenceColumn), line...), '\n')
				continue
			}
			dst = t.appendLine(dst, head, line, nil)
		}
	}
	return t.appendNotes(dst, t.notesFor(r))
}

// withoutArrows returns an anomaly as linear text has it. An anomaly such as a partial commit has no edges but
// facts, whose sentences say all that their arrows do.
func withoutArrows(a result.Anomaly) result.Anomaly {
	if a.LinearCycle == nil {
		a.Cycle = a.Words
		a.Words = nil
		return a
	}
	a.Cycle = nil
	for _, edge := range a.LinearCycle {
		a.Cycle = append(a.Cycle, edge+":")
	}
	return a
}

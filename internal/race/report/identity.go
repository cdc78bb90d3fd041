package report

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// identity tells a finding from all others, and is the same in every search.
type identity struct {
	ID string // see Identify
	// Details narrows down the cause, as outcome.Comparer.Details does.
	Details []string
	Rows    []string // narrows it down further, as outcome.Comparer.RowNames does
	// Words narrows down the answer of a second call, as outcome.Answer.ConstantWords does. It is nil for other findings.
	Words []string

	in    *Report
	cause string
	// broadID is the ID without Rows and Words. Users have accepted it, since earlier versions printed it.
	broadID string
}

var port = lazy.Regexp(`:\d{2,5}\b`)

func normalize(list []string) string {
	return port().ReplaceAllString(strings.Join(slices.Sorted(slices.Values(list)), "\x00"), "")
}

func hash(commands, cause []string) string {
	return fmt.Sprintf("%.4x", sha256.Sum256([]byte(normalize(commands)+"\x01"+normalize(cause))))
}

// Identify sets the ID, from the kind, the commands that take part, and what tells the finding from
// others of those. It depends neither on the schedule nor on the order, ports or spacing of the commands.
func (f *Finding) Identify(in *Report, cause []string) {
	var spaced []string
	spacedCause := slices.Clone(cause)
	for command, line := range in.Commands {
		if f.Schedule.Commands().Has(command) {
			spaced = append(spaced, strings.Join(strings.Fields(line), " "))
			if i := slices.Index(cause, AnswerOf(line)); i >= 0 {
				spacedCause[i] = AnswerOf(spaced[len(spaced)-1])
			}
		}
	}
	f.in = in
	prefix := string(f.Kind) + "-"
	f.cause = normalize(cause)
	f.broadID = prefix + hash(spaced, slices.Concat(spacedCause, f.Details))
	parts := slices.Concat(spacedCause, f.Details, f.Rows)
	if f.Words != nil {
		parts = append(parts, strings.Join(f.Words, " "))
	}
	f.ID = prefix + hash(spaced, parts)
}

// DiffersOnlyInRows reports whether two findings have the same commands and columns.
func (f *Finding) DiffersOnlyInRows(other *Finding) bool {
	return f.broadID == other.broadID && slices.Equal(f.Words, other.Words)
}

// AnswerOf returns the element of a cause that stands for the answer of a command.
func AnswerOf(command string) string { return "answer of " + command }

// MatchAcceptedIDs lets the broad ID of a finding accept it, unless that ID stands for several sets of wrong rows.
// It adds a note for each accepted ID that no finding has.
func (r *Result) MatchAcceptedIDs() {
	all := r.findings()
	for _, id := range r.Accept {
		var related []string
		isOfAnswers := false
		for _, f := range all {
			if f.broadID == id {
				related = append(related, f.ID)
				isOfAnswers = f.Words != nil
			}
		}
		note := "The accepted ID " + id
		switch {
		case slices.ContainsFunc(all, func(f *Finding) bool { return f.ID == id }):
			continue
		case len(related) == 1, isOfAnswers:
			r.Accept = append(r.Accept, related...)
			note += " still matches. Replace it with " + phrase.And(related) + ", to cover only what differs now."
		case related != nil:
			note += " does not say which rows differ, and several do. If they are harmless, accept " +
				strings.Join(related, ", ") + "."
		default:
			note += " matches no finding of this search."
		}
		r.Notes = append(r.Notes, note)
	}
}

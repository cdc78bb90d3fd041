package report

import (
	"cmp"
	"slices"
	"strings"

	"conclave/explain/verdict"
	"conclave/util/draw/cells"
	"conclave/util/text/phrase"
)

// summary writes what follows the findings.
func (w *writer) summary(r *Result) {
	all := r.findings()
	if r.IsSuite || !slices.ContainsFunc(all, r.fails) {
		w.behaviours(r)
	}
	if r.IsSuite {
		w.caseTable(r)
	}
	w.totals(r, all)
	for _, limit := range slices.Concat(r.Limits, limitsOfSearches(r.cases())) {
		w.paragraph(verdict.Line(limit))
	}
	_, ignored := ignoredIn(r.Reports...)
	if len(r.Reports) > 0 && !r.Reports[0].EndsWithReplay() {
		w.coverage(r, ignored != nil)
	}
	if ignored != nil {
		ignored = append(ignored, "A wrong value or order there can pass. To check such a column, add --invariant "+
			"with a query that must return true after every run.")
	}
	for _, text := range append(ignored, r.notes()...) {
		w.paragraph(text)
	}
}

// behaviours shows what the commands do, so that the user can see that the search has meant something.
func (w *writer) behaviours(r *Result) {
	all, width := r.behaviours(), 0
	for _, b := range all {
		width = max(width, phrase.Width(phrase.Cut(oneLine(b.label), w.width/4)))
	}
	if len(all) == 0 {
		return
	}
	w.line(w.paint(cells.Heading, "In a serial run:"))
	for _, b := range all {
		label := phrase.Cut(oneLine(b.label), width)
		w.labelled(cells.Plain, "  "+label+phrase.Pad(label, width)+"  answers  ", b.AnswerText(w.width-width-13))
		w.labelled(cells.Plain, strings.Repeat(" ", width)+"    changes  ",
			cmp.Or(strings.Join(b.Tables, ", "), "no table"))
	}
	w.line("")
}

// caseTable lists each pair of a suite, and the faults of each command.
func (w *writer) caseTable(r *Result) {
	all, width, class := r.cases(), len("faults of"), ""
	for _, c := range all {
		width = max(width, min(phrase.Width(oneLine(c.name)), w.width/2))
	}
	for _, c := range all {
		if c.class != class {
			heading := map[string]string{"races": "pair", "faults": "faults of"}[c.class]
			w.line(w.paint(cells.Heading, heading+phrase.Pad(heading, width)+"  runs  result"))
			class = c.class
		}
		verdict, reason := r.verdictOn(c)
		tone := map[string]cells.Tone{failed: cells.Bad, noVerdict: cells.Bad, skipped: cells.Dim}[verdict]
		if verdict == passed {
			tone = map[bool]cells.Tone{true: cells.Good, false: cells.Doubt}[reason == "ok"]
		}
		name, runs := cutMiddle(oneLine(c.name), width), phrase.Number(c.in.Runs)
		w.line(name + phrase.Pad(name, width) + phrase.Pad(runs, 6) + runs + "  " +
			w.paint(tone, phrase.Cut(reason, w.width-width-8)))
	}
	w.line("")
}

// totals counts the findings that fail, the warnings and the accepted findings, each apart.
func (w *writer) totals(r *Result, all []*Finding) {
	unaccepted := slices.DeleteFunc(slices.Clone(all), r.accepts)
	failing := slices.DeleteFunc(slices.Clone(unaccepted), r.isWarning)
	warnings := slices.DeleteFunc(unaccepted, r.fails)
	tone, count, list := cells.Doubt, "No findings", ""
	if len(failing) > 0 {
		tone, count, list = cells.Bad, phrase.Count(len(failing), "finding"), ": "+r.countText(failing)
	} else if r.isComplete() && !slices.ContainsFunc(all, r.needsJudgement) {
		tone = cells.Good
	}
	w.labelled(tone, count+" ", "in "+phrase.Count(r.runs(), "run")+list+".")
	if len(warnings) > 0 {
		w.labelled(cells.Doubt, phrase.Count(len(warnings), "warning")+": ", r.countText(warnings)+".")
	}
	w.accepted(r, all)
}

// accepted writes a line for each of the findings that is accepted.
func (w *writer) accepted(r *Result, all []*Finding) {
	for _, f := range all {
		if r.accepts(f) {
			summary, _ := f.explain()
			w.labelled(cells.Dim, "Accepted: ", f.ID+": "+summary)
		}
	}
}

// coverage says whether the search was complete, and what it has tried.
func (w *writer) coverage(r *Result, hasIgnored bool) {
	verdict, parts := "The search was complete", []string{"the serial runs"}
	schedules, faults, hasRaces, hasFaults := 0, 0, false, false
	for _, report := range r.Reports {
		if report.Races != nil {
			schedules, hasRaces = schedules+report.Races.Tried, true
		}
		if report.Faults != nil {
			faults, hasFaults = faults+report.Faults.Tried, true
		}
	}
	if hasRaces {
		verdict += " up to " + phrase.Count(r.Reports[0].Preemptions, "preemption")
		parts = append(parts, phrase.Count(schedules, "other schedule"))
	}
	if hasFaults {
		parts = append(parts, phrase.Count(faults, "fault"))
	}
	if !r.isComplete() {
		verdict = "The search was incomplete"
	} else if hasIgnored {
		verdict += ", except for the values below"
	}
	w.paragraph(verdict + ".")
	w.paragraph("Tried: " + phrase.And(parts) + ".")
	if r.lacksVerdictForIncompleteSearch() {
		w.paragraph("There is no verdict. With --allow-incomplete, such a search passes.")
	}
}

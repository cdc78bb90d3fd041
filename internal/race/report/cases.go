package report

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"conclave/explain/verdict"
	"conclave/util/text/junit"
	"conclave/util/text/phrase"
)

// testCase is the races of some commands, or the faults of one.
type testCase struct {
	class, name string
	in          *Report
	search      *Search
	findings    []*Finding
	elapsed     time.Duration
}

// cases divides the reports into test cases: first the races, then the faults.
func (r *Result) cases() (all []testCase) {
	for _, report := range r.Reports {
		var own []testCase
		if report.Races != nil || report.EndsWithReplay() {
			own = append(own, testCase{class: "races", name: report.name(), in: report, search: report.Races})
		}
		for command, line := range report.Commands {
			// With --only races, a command of a suite still runs alone, which can go wrong.
			isNeeded := report.Faults != nil || own == nil && (report.Failure != "" || report.Findings != nil)
			if isNeeded && slices.Index(report.Commands, line) == command {
				own = append(own, testCase{class: "faults", name: report.Title(command), in: report,
					search: report.Faults})
			}
		}
		for _, f := range report.Findings {
			at := slices.IndexFunc(own, func(c testCase) bool {
				return c.class == "faults" && c.name == report.Title(f.Schedule.Segments[0].Command) &&
					len(f.Schedule.Segments) == 1
			})
			own[max(at, 0)].findings = append(own[max(at, 0)].findings, f)
		}
		for _, c := range own {
			c.elapsed = report.Elapsed / time.Duration(len(own))
			all = append(all, c)
		}
	}
	slices.SortStableFunc(all, func(a, b testCase) int { return strings.Compare(b.class, a.class) })
	return all
}

// The verdicts on a test case, as JSON has them.
const (
	passed    = "passed"
	failed    = "failed"
	skipped   = "skipped"
	noVerdict = "error"
)

// verdictOn returns the verdict on a test case, and the reason in a few words.
func (r *Result) verdictOn(c testCase) (word, reason string) {
	var parts []string
	if len(c.findings) > 0 {
		parts = append(parts, r.countText(c.findings))
	}
	isUntested := slices.Contains(c.in.Untested, c.name) || (c.class == "races" && c.in.Untested != nil)
	isComplete := c.search.isComplete() && !isUntested
	if !isComplete {
		parts = append(parts, incomplete)
	}
	needsJudgement := slices.ContainsFunc(c.findings, r.needsJudgement)
	if needsJudgement && !slices.ContainsFunc(c.findings, r.fails) {
		parts = append(parts, "no verdict")
	}
	word = passed
	switch {
	case slices.ContainsFunc(c.findings, r.fails):
		word = failed
	case c.in.Failure != "", r.Failure != "" && !r.IsSuite:
		return noVerdict, "no verdict"
	case !isComplete && r.onIncomplete() == verdict.Fail:
		word = failed
	case needsJudgement, !isComplete && r.onIncomplete() == verdict.None:
		word = noVerdict
	case c.in.Skipped != "":
		return skipped, "skipped: " + c.in.Skipped
	case parts == nil && c.class == "faults" && c.search != nil && c.search.Tried == 0:
		return skipped, "skipped: it only reads"
	}
	return word, cmp.Or(strings.Join(parts, "; "), "ok")
}

// countText counts findings by kind, as in "1 race, 2 partial failures".
func (r *Result) countText(all []*Finding) string {
	counts := map[bool]map[Kind]int{false: {}, true: {}} // by whether they are accepted
	for _, f := range all {
		counts[r.accepts(f)][f.Kind]++
	}
	var parts []string
	for _, suffix := range []string{"", " (accepted)"} {
		for _, kind := range kinds {
			if n := counts[suffix != ""][kind]; n > 0 {
				parts = append(parts, phrase.Count(n, kind.noun())+suffix)
			}
		}
	}
	return strings.Join(parts, ", ")
}

// limitsOf returns the limits of the result, and those of the searches of some test cases, each once.
func (r *Result) limitsOf(cases ...testCase) []verdict.Limit {
	limits := slices.Concat(r.Limits, limitsOfSearches(cases))
	for _, c := range cases {
		// All test cases have the same flags, so the first limit stands for the others.
		if c.search != nil && c.search.IsBounded {
			return append(limits, verdict.PreemptionBound{Preemptions: c.in.Preemptions})
		}
	}
	return limits
}

// qualifications returns the facts of the text report's summary that apply to a test case.
func (r *Result) qualifications(c testCase) string {
	w := &writer{width: junitWidth}
	w.accepted(r, c.findings)
	for _, limit := range r.limitsOf(c) {
		w.paragraph(verdict.Line(limit))
	}
	_, ignored := ignoredIn(c.in)
	for _, text := range slices.Concat(ignored, r.describeReplay(), r.Notes) {
		w.paragraph(text)
	}
	return w.String()
}

const junitWidth = 100

// JUnit returns the result as JUnit XML.
func (r *Result) JUnit() []byte {
	var all []junit.Case
	for _, c := range r.cases() {
		test := junit.Case{Class: "conclave.race." + c.class, Name: oneLine(c.name), Time: junit.Seconds(c.elapsed)}
		w := &writer{width: junitWidth}
		w.findings(r, c.findings)
		for _, note := range slices.Concat(c.in.Notes, r.askForJudgement(c.findings)) {
			w.paragraph(note)
		}
		switch verdict, reason := r.verdictOn(c); verdict {
		case failed:
			test.Failure = &junit.Problem{Type: incomplete, Message: reason, Text: w.String()}
			if i := slices.IndexFunc(c.findings, r.fails); i >= 0 {
				summary, _ := c.findings[i].explain()
				test.Failure.Type, test.Failure.Message = string(c.findings[i].Kind), oneLine(summary)
			}
		case noVerdict:
			text := cmp.Or(escapeLines(cmp.Or(c.in.Failure, r.Failure)), w.String())
			test.Error = &junit.Problem{Message: reason, Text: text}
		case skipped:
			test.Skipped = &junit.Problem{Message: reason}
		default:
			test.Output = w.String()
		}
		test.Output += r.qualifications(c)
		all = append(all, test)
	}
	if r.IsInterrupted || r.Failure != "" && (r.IsSuite || all == nil) {
		all = append(all, junit.Case{Class: "conclave.race", Name: "the whole search", Error: &junit.Problem{
			Message: "no verdict", Text: escapeLines(cmp.Or(r.Failure, "The search was interrupted.")),
		}})
	}
	return junit.XML("conclave race", all)
}

// The parts of the JSON report. Programs depend on their keys.
type (
	jsonFinding struct {
		Kind       Kind     `json:"kind"`
		Schedule   string   `json:"schedule"`
		Run        int      `json:"run"`
		Summary    string   `json:"summary"`
		Fix        string   `json:"fix"`
		Replay     string   `json:"replay"`
		ID         string   `json:"id"`
		Commands   []string `json:"commands"`
		IsWarning  bool     `json:"warning"`
		IsAccepted bool     `json:"accepted"`
	}
	jsonCommand struct {
		Name     string   `json:"name"`
		ExitCode int      `json:"exit_code"`
		Stdout   string   `json:"stdout"`
		Tables   []string `json:"tables"`
	}
	jsonCase struct {
		Search  string `json:"search"`
		Name    string `json:"name"`
		Verdict string `json:"verdict"`
		Reason  string `json:"reason"`
	}
)

// JSON returns the result as one object, on one line.
func (r *Result) JSON() string {
	object := struct {
		Runs     int               `json:"runs"`
		Complete bool              `json:"complete"`
		Findings []jsonFinding     `json:"findings"`
		Ignored  []string          `json:"ignored"`
		Notes    []string          `json:"notes"`
		Commands []jsonCommand     `json:"commands"`
		Cases    []jsonCase        `json:"cases"`
		Error    string            `json:"error,omitempty"`
		Warnings []verdict.Warning `json:"warnings,omitempty"`
	}{
		r.runs(), r.isComplete(), []jsonFinding{}, []string{}, r.notes(), []jsonCommand{}, []jsonCase{}, r.Failures(),
		verdict.Warnings(r.limitsOf(r.cases()...)),
	}
	for _, f := range r.findings() {
		summary, fix := f.explain()
		object.Findings = append(object.Findings, jsonFinding{
			f.Kind, f.Schedule.String(), f.Run, summary, fix, strings.Join(f.replayWords(), " "),
			f.ID, f.titles(), r.isWarning(f), r.accepts(f),
		})
	}
	ignored, _ := ignoredIn(r.Reports...)
	object.Ignored = append(object.Ignored, ignored...)
	for _, b := range r.behaviours() {
		object.Commands = append(object.Commands, jsonCommand{
			b.label, b.Answer.Code, phrase.Head(b.Answer.Stdout, 1000), append([]string{}, b.Tables...),
		})
	}
	for _, c := range r.cases() {
		verdict, reason := r.verdictOn(c)
		object.Cases = append(object.Cases, jsonCase{c.class, c.name, verdict, reason})
	}
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(object) // it has only strings and numbers
	return b.String()
}

// Package report describes the results of the lab's stages: as text of 80 columns, as a picture,
// and for graders. All that a student's program has written passes through clean.
package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/internal/lab/check"
	"conclave/internal/lab/wire"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

const (
	width        = 80
	longestInput = 8 << 10 // bytes
)

var ruleTexts = map[check.Rule]string{
	check.Agreement:       "All decisions on a transaction are equal.",
	check.Finality:        "No node changes its decision.",
	check.Consent:         "A commit needs ok at every participant.",
	check.NoNeedlessAbort: "With every ok and no fault, the transaction commits.",
	check.Termination:     "Once faults stop and all nodes are up, all decide.",
	check.Program:         "No exception, no malformed effect, no limit exceeded.",
	check.Determinism:     "The same input gets the same answer.",
	check.FiniteState:     "Even the narrowest search does not end.",
	check.TimeLimit:       "All stages must end within the time of --timeout.",
}

// text builds a report from paragraphs.
type text struct{ strings.Builder }

func (t *text) lines(lines ...string) {
	for _, line := range lines {
		t.WriteString(strings.TrimRight(line, " ") + "\n")
	}
}

func (t *text) wrap(format string, args ...any) {
	t.lines(phrase.Break(clean(fmt.Sprintf(format, args...)), width)...)
}

func (t *text) paragraph(format string, args ...any) {
	t.lines("")
	t.wrap(format, args...)
}

// split breaks text without losing a space, after one if it can. The first line begins with head, and the
// others with indent.
func split(head, indent, text string) (lines []string) {
	for text = clean(text); ; head = indent {
		part := phrase.NonEmptyHead(text, width-phrase.Width(head))
		if space := strings.LastIndex(part, " "); len(part) < len(text) && space > len(part)/3 {
			part = part[:space+1]
		}
		lines = append(lines, head+part)
		if text = text[len(part):]; text == "" {
			return lines
		}
	}
}

// Headline returns the line that says whether a stage has passed, and what was searched.
func Headline(r check.Result) string {
	verdict, detail := "FAIL", ""
	switch f := r.Failure; {
	case f == nil:
		verdict, detail = "PASS", fmt.Sprintf("%9s states, %s", phrase.Number(r.States), extent(r))
	case f.Run != nil && f.IsShortest:
		detail = "the shortest failing run has " + faultsText("", f.Faults)
	case f.Run != nil:
		detail = "a failing run has " + faultsText("", f.Faults)
	case f.Rule == check.TimeLimit:
		detail = "out of time"
	}
	line := fmt.Sprintf("%s  %d %-31s  %s", verdict, r.Stage.Number, r.Stage.Name, detail)
	return strings.TrimRight(line, " ") + "\n"
}

func faultsText(prefix string, faults int) string {
	if faults == 0 {
		return "no fault"
	}
	return prefix + phrase.Count(faults, "fault")
}

// Stage returns the headline of a stage, and the details of its failure.
func Stage(r check.Result) string { return stage(r, (*drawing).lines) }

// LinearStage is like Stage, but has sentences in place of the diagram, for a screen reader.
func LinearStage(r check.Result) string { return stage(r, (*drawing).sentences) }

func stage(r check.Result, render func(*drawing) []string) string {
	f, t := r.Failure, new(text)
	if f == nil {
		t.WriteString(Headline(r))
		t.coverage(r)
		return t.String()
	}
	if f.CannotRun {
		t.wrap("The lab cannot run: %s.", f.Summary)
	} else {
		t.WriteString(Headline(r))
		t.paragraph("%s", ruleLine(f))
		t.wrap("Here %s.", f.Summary)
	}
	if i := slices.IndexFunc(f.Run, func(s check.Step) bool { return s.Hint != "" }); i >= 0 {
		t.paragraph("%s", f.Run[i].Hint)
	}
	if drawn := draw(r.Stage, f.Run); len(drawn.rows) > 0 {
		t.lines("")
		t.lines(render(drawn)...)
		for _, note := range notes(r) {
			t.paragraph("%s", note)
		}
		t.nodes(f.Nodes)
	}
	t.output(f)
	if f.Advice != "" {
		t.paragraph("%s", f.Advice)
	}
	if len(f.Input) > longestInput {
		t.paragraph("The input of that step has %s bytes, and is not shown.", phrase.Number(len(f.Input)))
	} else if f.Input != "" {
		step := "the last step"
		if f.Rule == check.Termination {
			step += " of " + f.InputNode
		}
		t.paragraph("To repeat %s in a debugger, give your program this line:", step)
		t.lines(f.Input) // not broken, so that it can be copied
	}
	if lesson := lessonFor(r); lesson != "" {
		t.paragraph("This lesson explains the matter: conclave lesson %s", lesson)
	}
	return t.String()
}

func ruleLine(f *check.Failure) string {
	if f.Rule == check.FiniteState {
		return "Too many states. " + ruleTexts[f.Rule]
	}
	return fmt.Sprintf("Broken rule: %s. %s", f.Rule, ruleTexts[f.Rule])
}

// mentionsEffect matches debug output that may be meant as an effect.
var mentionsEffect = lazy.Regexp(`\{\s*["']?(log|send|decide)["']?\s*:`)

// notes returns what the diagram cannot show.
func notes(r check.Result) (notes []string) {
	f := r.Failure
	for _, s := range f.Run {
		name := r.Stage.Nodes()[s.Node]
		if len(s.CutOff) > 0 {
			notes = append(notes, fmt.Sprintf("The crash came before %s could %s.", name, effectsText(r.Stage, s.CutOff)))
		}
		if len(s.Aborts) > 0 {
			cause := "no record in its log mentioned it"
			if s.IsUnread {
				cause = "its answer to start recovers nothing of it from the log"
			}
			notes = append(notes, fmt.Sprintf("When %s crashed, it had not decided %s, and %s. So its work was "+
				"lost, which counts as an abort.", name, s.Aborts[0], cause))
		}
		if s.Hint == "" && slices.ContainsFunc(s.Prints, mentionsEffect().MatchString) {
			notes = append(notes, "Some of your output looks like an effect, but is none. An effect is JSON "+
				"on standard output, on a line of its own.")
		}
	}
	if most := mostTimeouts(f.Run); most > manyTimeouts {
		notes = append(notes, fmt.Sprintf("A node has %s in this run. However long another node is silent, "+
			"it may still come back.", phrase.Count(most, "timeout")))
	}
	if f.Rule == check.Termination {
		notes = append(notes, `The diagram ends after the first round of timeouts that brought no decision. `+
			`A node has decided when it has printed "decide"; a log record is not enough.`)
	}
	var distinct []string
	for _, note := range notes {
		if !slices.Contains(distinct, note) {
			distinct = append(distinct, note)
		}
	}
	return distinct
}

// manyTimeouts is the number of a node's timeouts above which a note counts them.
const manyTimeouts = 10

func mostTimeouts(run []check.Step) (most int) {
	counts := map[int]int{}
	for _, s := range run {
		if s.Event == check.Timeout {
			counts[s.Node]++
			most = max(most, counts[s.Node])
		}
	}
	return most
}

func effectsText(stage check.Stage, effects []wire.Effect) string {
	var texts []string
	for _, e := range effects {
		switch e.Kind {
		case wire.Log:
			texts = append(texts, "log "+labelOf(stage, e.Value))
		case wire.Send:
			texts = append(texts, "send "+labelOf(stage, e.Value)+" to "+e.To)
		case wire.Decide:
			texts = append(texts, withTxn(stage, "decide "+e.Value, e.Txn))
		}
	}
	return phrase.And(texts)
}

// nodes writes each node's decisions, state and log.
func (t *text) nodes(nodes []check.Node) {
	const indent, longest, mostRecords = "           ", 600, 12
	t.paragraph("At the end of the run:")
	for _, n := range nodes {
		state := phrase.Cut(n.State, longest)
		if n.IsDown {
			state = "none, as the node is down"
		}
		t.lines(fmt.Sprintf("%-3s %s", n.Name, phrase.And(n.Decisions)))
		t.lines(split("    state: ", indent, state)...)
		records := n.Log
		if extra := len(records) - mostRecords; extra > 1 {
			records = append(records[:mostRecords:mostRecords], fmt.Sprintf("and %d more records", extra))
		} else if len(records) == 0 {
			records = []string{"empty"}
		}
		head := "    log:   "
		for _, record := range records {
			t.lines(split(head, indent, phrase.Cut(record, longest))...)
			head = indent
		}
	}
}

// address matches what differs between two traces of the same exception.
var address = lazy.Regexp(`0x[0-9a-f]{8,}`)

// output writes the output of a step that did not end, or the two answers to one input.
func (t *text) output(f *check.Failure) {
	blocks := []struct {
		title string
		lines []string
	}{{"The program printed:", f.Output}, {"One answer:", f.Answers[0]}, {"Another answer:", f.Answers[1]}}
	for _, block := range blocks {
		if len(block.lines) > 0 {
			t.paragraph("%s", block.title)
		}
		for _, line := range block.lines {
			t.lines(split("  ", "    ", address().ReplaceAllString(phrase.Cut(line, 1000), "0x…"))...)
		}
	}
}

// SVG returns the failing run of a stage as a picture, or "" if the stage has none.
func SVG(r check.Result) string {
	f := r.Failure
	if f == nil {
		return ""
	}
	d := draw(r.Stage, f.Run).diagram(f.Txn)
	if d.Empty() {
		return ""
	}
	title := fmt.Sprintf("Stage %d, %s. %s", r.Stage.Number, r.Stage.Name, ruleLine(f))
	for _, note := range append([]string{title, "Here " + f.Summary + "."}, notes(r)...) {
		d.Notes = append(d.Notes, phrase.Break(clean(note), 100)...)
	}
	return d.SVG()
}

// reference is the cost of a run of presumed abort. Of its records, some must be forced to disk.
type reference struct {
	check.Cost
	forced int
}

// The costs in R* (Mohan, Lindsay and Obermarck, 1986) with two participants.
var (
	// Each participant has PREPARE, a vote, COMMIT and an acknowledgement, and forces PREPARED and
	// COMMIT. The coordinator forces COMMIT, and appends END.
	presumedAbortCommit = reference{check.Cost{Messages: 8, Records: 6}, 5}
	// One participant refuses, and gets no ABORT. Nothing is acknowledged. The other forces PREPARED, and
	// each of the three nodes appends ABORT.
	presumedAbortAbort = reference{check.Cost{Messages: 5, Records: 4}, 1}
)

// Summary returns the text that follows the stages if all of them have passed.
func Summary(results []check.Result) string {
	t := new(text)
	states, subject := 0, "All "+phrase.Count(len(results), "stage")+" pass"
	if len(results) == 1 {
		subject = fmt.Sprintf("Stage %d passes", results[0].Stage.Number)
	} else if len(results) < len(check.Stages) {
		subject = fmt.Sprintf("The %d chosen stages pass", len(results))
	}
	var measured *check.Result
	for _, r := range results {
		states += r.States
		if r.Stage.HasRefusals && r.Stage.IsBasic() {
			measured = cmp.Or(measured, &r)
		}
	}
	t.paragraph("%s. No rule is broken in %s states.", subject, phrase.Number(states))
	for _, r := range results {
		t.coverage(r)
	}
	if measured != nil {
		t.lines("", fmt.Sprintf(costsFormat, "Without faults", "your protocol", "presumed abort in R*"))
		t.costs("a commit", measured.Commit, presumedAbortCommit)
		t.costs("p2 refuses", measured.Abort, presumedAbortAbort)
		t.paragraph("Each of your records is forced: it is on disk before the next effect. R* forces no ABORT record, " +
			"and you may leave those out. It acknowledges only a commit, and then appends END, so that c can " +
			"forget the transaction.")
		if len(results) < len(check.Stages) {
			t.wrap("Your figures count only once all stages pass.")
		}
	}
	return t.String()
}

const costsFormat = "%-16s%-27s %s"

func (t *text) costs(name string, own check.Cost, ref reference) {
	format := func(c check.Cost) string {
		return phrase.Count(c.Messages, "message") + ", " + phrase.Count(c.Records, "log write")
	}
	t.lines(fmt.Sprintf(costsFormat, name, format(own), fmt.Sprintf("%s (%d forced)", format(ref.Cost), ref.forced)))
}

package tui

import (
	"cmp"
	"slices"
	"strings"

	"conclave/repl/course/webpage"
	"conclave/repl/result"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
	"conclave/util/text/phrase"
)

// This file words the latest step for a screen reader. The panel lists all sentences, and announces those
// that are new: an event once, and a state, such as an alarm, when it arises.

// addResults sets the results and the announcement of the view of s.
func (p *pageModel) addResults(view *webpage.View, s *scene.Scene) {
	sentences := p.describeStep(s)
	view.Results = webpage.Texts(sentences)
	// Playback is announced when a statement has a new result, and not at each message.
	isBetweenResults := view.IsPlaying && p.revision == p.shownRevision
	p.shownRevision = p.revision
	if !isBetweenResults && view.Overlay == nil && !view.IsWelcome {
		// An open question hides the alarms, which could give its answer away.
		p.page.Announce(sentences, p.dash.questions.unanswered() != nil)
	}
	view.Announcement = p.page.Announcement()
}

// stepSentences collects the sentences on one step.
type stepSentences struct {
	batch int // identifies the step
	list  []webpage.Sentence
}

// addStates adds sentences on states, which may last for many steps.
func (ss *stepSentences) addStates(texts ...string) {
	for _, text := range texts {
		ss.list = append(ss.list, webpage.Sentence{Text: text, Subject: text})
	}
}

// addEvents adds sentences on what has happened in this step. The next step may have the same ones.
func (ss *stepSentences) addEvents(texts ...string) {
	type event struct {
		batch int
		text  string
	}
	for _, text := range texts {
		ss.list = append(ss.list, webpage.Sentence{Text: text, Subject: event{ss.batch, text}})
	}
}

// addRows adds the statements of this step. An Answer is the short form of a result, such as "committed @7".
func (ss *stepSentences) addRows(rows []scene.Result) {
	type statement struct{ session, text string }
	type run struct {
		batch     int
		statement statement
		number    int // among the runs of the statement in this step
	}
	numRuns := map[statement]int{}
	for _, r := range rows {
		if !r.IsNew {
			continue
		}
		text := sentence(r.Session+" ran "+r.Statement+": "+r.Answer, r.Detail)
		if r.IsShownAbove {
			// The sentences of its output follow.
			text = sentence(r.Session + " ran " + r.Statement)
		}
		st := statement{r.Session, r.Statement}
		numRuns[st]++
		ss.list = append(ss.list, webpage.Sentence{Text: text, Subject: run{ss.batch, st, numRuns[st]}})
	}
}

// addOutputs adds the pictures and the tables of a step.
func (ss *stepSentences) addOutputs(step *scene.Step) {
	isTable := func(r *result.Result) bool { return slices.Contains(step.Tables, r) }
	pictures := slices.DeleteFunc(slices.Clone(step.Facts.PictureResults), isTable)
	for _, r := range append(pictures, step.Tables...) {
		ss.list = append(ss.list, webpage.Sentence{Text: describeOutput(r), Subject: r})
	}
}

// addScene adds the results of the latest step, its Raft messages, pictures and tables, the waiting
// sessions, the alarms, the warnings and a note.
func (ss *stepSentences) addScene(s *scene.Scene, note string) {
	facts := &s.Step.Facts
	ss.addRows(s.Step.Results)
	ss.addEvents(describeRaftView(s)...)
	ss.addOutputs(&s.Step)
	for _, client := range s.Sessions {
		if slices.Contains(s.Step.Waiting, client.Name) {
			ss.addStates(sentence(client.Name+" is at "+client.Statement+": "+client.Answer, client.More))
		}
	}
	for _, alarm := range s.Alarms {
		ss.addStates(sentence(cmp.Or(alarm.LinearWords, alarm.Words)))
	}
	// The failures of a paste are among the warnings.
	for _, warning := range facts.Warnings {
		ss.addEvents(sentence("Warning: " + warning))
	}
	if facts.Fix != "" {
		ss.addEvents("Fix: " + facts.Fix)
	}
	if s.Notice != "" || note != "" {
		ss.addEvents(sentence(s.Notice, note))
	}
}

// describeStep returns the sentences on the latest step, or else on the search that is running.
func (p *pageModel) describeStep(s *scene.Scene) []webpage.Sentence {
	ss, facts := stepSentences{batch: p.batch}, &s.Step.Facts
	if search := p.dash.describeSearch(); search != "" {
		ss.addStates(search)
		return ss.list
	}
	// The key e shows the steps of the account.
	if facts.Account != nil && p.dash.ui.State.ShowsSteps {
		ss.addStates(facts.Account.InWords().Text())
	}
	ss.addScene(s, cmp.Or(p.dash.prompt.partitionOrClockNote(), screen.StopSentence(s)))
	if loadState := p.describeLoad(); loadState != "" {
		ss.addStates(loadState)
	}
	// A screen reader cannot see the header.
	if rule := describeMissingRule(s); rule != nil && ss.list != nil {
		ss.list = append(ss.list, webpage.Sentence{Text: rule[0], IsReminder: true})
	}
	return ss.list
}

// describeOutput returns the output of a result as linear text, as the prompt prints it.
func describeOutput(r *result.Result) string {
	// Prose is wrapped to width. The row of a table is not, and is cut only if it has a very long value.
	const width, maxRowWidth, maxLines = 200, 2000, 200
	lines := screen.LinearLines(r, width)
	if numOmitted := len(lines) - maxLines; numOmitted > 0 {
		lines = append(lines[:maxLines], "Not read: "+phrase.Count(numOmitted, "more line")+".")
	}
	for i, line := range lines {
		lines[i] = phrase.Cut(line, maxRowWidth)
	}
	return strings.Join(lines, "\n")
}

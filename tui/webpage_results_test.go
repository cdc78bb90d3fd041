package tui

import (
	"io/fs"
	"slices"
	"strings"
	"testing"

	"conclave/repl/course/webpage"
	"conclave/repl/result"
	"conclave/scripts"
)

// listen returns what a screen reader speaks as a result of act.
func (p *pageHarness) listen(act func()) string {
	page := p.outer.(*pageModel).page
	last := p.panel().Announcement
	var spoken []string
	show := page.Show
	defer func() { page.Show = show }()
	page.Show = func(v webpage.View) {
		if v.Announcement.Number != last.Number {
			spoken = append(spoken, v.Announcement.Text)
		}
		last = v.Announcement
		show(v)
	}
	act()
	p.panel()
	return strings.Join(spoken, " ")
}

// lastResult returns the last result of the latest step, or nil.
func (p *pageHarness) lastResult() *result.Result {
	if results := p.m.scene.Step.Facts.StepResults; results != nil {
		return lastResultOf(results())
	}
	return nil
}

func (p *pageHarness) alarms() (sentences []string) {
	for _, alarm := range p.m.displayedScene().Alarms {
		if alarm.LinearWords == "" {
			sentences = append(sentences, sentence(alarm.Words))
		}
	}
	return sentences
}

func TestPageAnnouncesWhatEachStepOfEachLessonChanges(t *testing.T) {
	files, _ := fs.Glob(scripts.Lessons, "*.kv")
	numIdleQuestions := 0
	for _, file := range files {
		p := newPageHarness(t, strings.TrimSuffix(file, ".kv"), webpage.Page{})
		for range p.panel().Lesson.Steps {
			oldAlarms := p.alarms()
			oldResult := p.lastResult()
			spoken := p.listen(func() { p.send(webpage.Action{Name: "next"}) })
			if p.shown.Question != nil {
				spoken += p.listen(func() { p.send(webpage.Action{Name: "answer", Text: "x"}) })
			}
			hasRun := p.lastResult() != oldResult
			step := p.shown.Lesson.Step
			if isIdleQuestion := p.shown.Question != nil && !hasRun; isIdleQuestion {
				numIdleQuestions++
				if spoken != "" {
					t.Errorf("step %d of %s only asks, and announces: %s", step, file, spoken)
				}
			}
			for _, row := range p.m.scene.Step.Results {
				if hasRun && row.IsNew && !strings.Contains(spoken, row.Session+" ran "+row.Statement) {
					t.Errorf("step %d of %s does not announce %s: %s", step, file, row.Statement, spoken)
				}
			}
			for _, alarm := range p.alarms() {
				isNew := !slices.Contains(oldAlarms, alarm)
				if isNew && !strings.Contains(spoken, alarm) {
					t.Errorf("step %d of %s does not announce %q: %s", step, file, alarm, spoken)
				}
				// WHY may begin with the sentence of an alarm.
				if !isNew && p.m.scene.Step.Tables == nil && strings.Contains(spoken, ". "+alarm) {
					t.Errorf("step %d of %s announces %q again: %s", step, file, alarm, spoken)
				}
			}
		}
	}
	if numIdleQuestions == 0 {
		t.Error("no step of a lesson only asks")
	}
}

func TestPageAnnouncesEachRunOfAStatement(t *testing.T) {
	p := newPageHarness(t, "", webpage.Page{})
	const once = "main ran SHOW latency"
	for _, line := range []string{"SHOW latency", "SHOW latency", "SHOW latency; SHOW latency"} {
		spoken := p.listen(func() { p.enter(line) })
		checkRule(t, "the announcements of "+line, strings.Count(spoken, once), strings.Count(line, "SHOW"))
	}
}

func TestPageRemindsOfAMissingRule(t *testing.T) {
	p := newPageHarness(t, "", webpage.Page{})
	for _, line := range []string{"SET without forced-prepare", "GET joe"} {
		spoken := p.listen(func() { p.enter(line) })
		checkRule(t, "the end of "+spoken, strings.HasSuffix(spoken, "The rule forced-prepare is left out."), true)
	}
}

// This test sets webpage.Current, so it must not run in parallel.
func TestPageStoresASpreadBeforeItsCommitPlays(t *testing.T) {
	p := newPageHarness(t, "", webpage.Page{})
	var stored map[string]string
	webpage.Current = &webpage.Page{
		StoreWork: func() { stored, _ = p.m.world.Sessions.Tooling().SavedWork("work.kv") },
	}
	defer func() { webpage.Current = nil }()
	p.paste("MSET alice 100 bob 50; PUT later 1\n")
	p.enter("SPREAD")
	for _, want := range []string{"SPLIT alice bob", "PUT later 1"} {
		if !strings.Contains(stored["work.kv"], want) {
			t.Errorf("the stored work lacks %q:\n%s", want, stored["work.kv"])
		}
	}
}

package tui

import (
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/course/webpage"
)

// endlessSearch is a search that reports its progress until it is stopped, with the run before it.
const (
	runOfEndlessSearch = "CLUSTER SITES A=1 | B=1 | C=1; SET protocol three-phase; T1: BEGIN; INCR A; INCR B; INCR C; COMMIT"
	endlessSearch      = "EXPLORE CRASHES 2"
)

func TestRunningSearchShowsItsProgress(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.ticks = 10_000
	s.enter(runOfEndlessSearch).enter("LOCKS").shows("LOCKS")
	s.onUpdate = func(msg tea.Msg) {
		if _, isProgress := msg.(searchProgress); isProgress && !s.m.driver.Stopped() {
			s.shows("searching", endlessSearch, "states so far", "ctrl-c stops the search").hides("playing", "LOCKS")
			s.press("ctrl+c")
		}
	}
	s.enter(endlessSearch).shows("NOT_CHECKED").hides("searching", "states so far")
}

func TestPageAnnouncesTheStartAndTheEndOfASearch(t *testing.T) {
	p := newPageHarness(t, "", webpage.Page{})
	p.enter(runOfEndlessSearch)
	before := p.panel()
	var during []webpage.View
	p.onUpdate = func(msg tea.Msg) {
		if _, isProgress := msg.(searchProgress); isProgress {
			during = append(during, p.panel())
		}
		if len(during) == 2 {
			p.m.driver.Interrupt()
		}
	}
	p.enter(endlessSearch)
	want := []string{endlessSearch + " is searching. Control C stops it."}
	for _, view := range during[:2] {
		if !slices.Equal(view.Results, want) || view.Revision == before.Revision || view.IsPlaying {
			t.Errorf("during the search, the panel has %+v", view)
		}
	}
	after := p.panel()
	if after.Revision == during[1].Revision || !strings.Contains(strings.Join(after.Results, " "), "interrupted") {
		t.Errorf("after the search, the panel has %+v", after)
	}
}

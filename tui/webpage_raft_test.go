package tui

import (
	"regexp"
	"strings"
	"testing"

	"conclave/repl/course/webpage"
)

// announcementsOf returns what the page announces at each step of a lesson, by the step's number.
func announcementsOf(t *testing.T, lesson string) map[int]string {
	p := newPageHarness(t, lesson, webpage.Page{})
	steps := map[int]string{}
	for p.m.driver.Next() {
		p.m.refreshScene()
		steps[p.m.scene.Step.Number] = p.announcement()
	}
	return steps
}

func TestPageAnnouncesChangesOfRaftLogs(t *testing.T) {
	drawn := regexp.MustCompile(`(prev|last) \d+/\d+`)
	steps := announcementsOf(t, "figure-8")
	for step, text := range steps {
		if drawn.MatchString(text) {
			t.Errorf("step %d names an entry as index/term:\n%s", step, text)
		}
	}
	for step, want := range map[int]string{4: "the log now ends at index", 9: "the entry at index 2, term 2 is overwritten"} {
		if !strings.Contains(steps[step], want) {
			t.Errorf("step %d lacks %q:\n%s", step, want, steps[step])
		}
	}
}

func TestPageDoesNotRepeatRaftMessages(t *testing.T) {
	steps := announcementsOf(t, "raft-logs")
	for _, step := range []int{8, 12} {
		if !strings.Contains(steps[step-1], "AppendEntries prev") || strings.Contains(steps[step], "AppendEntries prev") {
			t.Errorf("step %d announces:\n%s\nand the next one:\n%s", step-1, steps[step-1], steps[step])
		}
	}
}

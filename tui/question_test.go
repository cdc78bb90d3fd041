package tui

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
	"conclave/scripts"
	"conclave/tui/internal/layout"
	"conclave/util/testutil/testsize"
)

// checkChoicesAreWhole checks that the screen has every word of the current question and its choices.
func checkChoicesAreWhole(s *harness, what string) {
	s.t.Helper()
	screen := s.root().View().Content
	compact := func(text string) string { return strings.Join(strings.Fields(strings.ReplaceAll(text, "┃", "")), "") }
	q := s.m.questions.current
	for _, text := range append([]string{q.Question}, q.Choices...) {
		if !strings.Contains(compact(screen), compact(text)) {
			s.t.Errorf("%s: the screen lacks %q:\n%s", what, text, screen)
			return
		}
	}
}

func TestChoicesOfTheLessonsFitTheSmallestScreen(t *testing.T) {
	files, _ := fs.Glob(scripts.Lessons, "*.kv")
	numQuestions := 0
	if !testsize.IsFull() {
		// These have the widest choices, and the longest caption before a question.
		files = []string{"snapshot.kv", "torn-log.kv"}
	}
	for _, file := range files {
		s := newHarness(t, strings.TrimSuffix(file, ".kv"), layout.LeastWidth, layout.LeastHeight)
		remaining := 0
		for _, st := range s.m.questions.script.Statements() {
			if _, isQuestion := st.Node.(lang.Ask); isQuestion {
				remaining++
			}
		}
		for step := 1; remaining > 0 && step <= s.m.scene.Step.Count; step++ {
			s.runCmd(s.m.seek(step))
			if s.m.questions.current != nil {
				checkChoicesAreWhole(s, fmt.Sprint(file, ", step ", step))
				remaining--
				numQuestions++
			}
		}
	}
	checkRule(t, "there are questions", numQuestions > len(files), true)
}

func TestLongChoicesAreWrapped(t *testing.T) {
	long := strings.Repeat("a long choice ", 7) + "ends here"
	wide := strings.Repeat("事务", 20) + "完"
	s := newHarness(t, fmt.Sprintf("SAY Which?\nASK CHOICES %q | %q | no ANSWER no\nPUT a 1\n", long, wide), 80, 24)
	s.press("space")
	for w := layout.LeastWidth; w <= 220; w++ {
		s.send(tea.WindowSizeMsg{Width: w, Height: 18})
		checkChoicesAreWhole(s, fmt.Sprint(w, " columns"))
	}
	s.shows("a) "+long, "b) "+wide)
}

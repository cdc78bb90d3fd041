package tui

import (
	"regexp"
	"strings"
	"testing"

	"conclave/tui/style"
)

// inksOf returns the escape sequence that is in effect at each match of a pattern on the screen.
func (s *harness) inksOf(pattern string) (inks []string) {
	s.t.Helper()
	screen := s.screen()
	for _, match := range regexp.MustCompile(pattern).FindAllStringIndex(screen, -1) {
		start := strings.LastIndex(screen[:match[0]], "\x1b[")
		inks = append(inks, screen[start:start+strings.IndexByte(screen[start:], 'm')+1])
	}
	if inks == nil {
		s.t.Fatalf("the screen lacks %s:\n%s", pattern, screen)
	}
	return inks
}

func (s *harness) wantInk(pattern string, ink style.Ink, want bool) *harness {
	s.t.Helper()
	for _, got := range s.inksOf(pattern) {
		if (got == s.m.styles.Open(ink)) != want {
			s.t.Errorf("%s has ink %d: got %t, want %t\n%s", pattern, ink, !want, want, s.screen())
		}
	}
	return s
}

func TestEndedRecordsAreDimBesideAPendingCommit(t *testing.T) {
	t.Parallel()
	const ended, pending = `[●○·] [A-Z]+ +T[12]\b`, `● (PREPARED|COMMIT) +T3\b`
	for _, theme := range []string{"dark", "light"} {
		s := newHarness(t, "", 120, 50)
		s.m.styles = style.New(theme, style.True)
		s.enter("MSET kim 1 zoe 1", "VOTE n3 NO", "BEGIN; PUT kim 2; PUT zoe 2; COMMIT")
		s.wantInk(ended, style.Dim, false)

		s.enter("BREAK decision.logged", "BEGIN; PUT kim 3; PUT zoe 3; COMMIT")
		s.wantInk(ended, style.Dim, true).wantInk(pending, style.Dim, false)
		for _, node := range []string{"n1", "n2", "n3"} {
			s.enter("KILL "+node).wantInk(ended, style.Dim, true).wantInk(pending, style.Dim, false)
		}
		s.enter("BREAK CLEAR", "RECOVER ALL", "RUN").wantInk(ended, style.Dim, false)
		s.enter("KILL n2").wantInk(ended, style.Dim, false)
	}
}

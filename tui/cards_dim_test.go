package tui

import (
	"regexp"
	"strings"
	"testing"

	"conclave/tui/internal/style"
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

// useTheme switches to a theme, as on a terminal with colours.
func (s *harness) useTheme(name string) *harness {
	s.m.profile = style.True
	s.m.chooseTheme(name)
	// The frames of an animation would only take time.
	s.m.profile = style.NoColour
	return s
}

func recordsOf(txns string) string { return `[●○·] [A-Z]+ +T[` + txns + `]\b` }

func TestRecordsOfEarlierTransactionsAreDim(t *testing.T) {
	t.Parallel()
	for _, theme := range []string{"dark", "plain"} {
		s := newHarness(t, "", 120, 50).withoutScenes().useTheme(theme)
		want := func(dim, bright string) {
			t.Helper()
			s.wantInk(recordsOf(dim), style.Dim, true).wantInk(recordsOf(bright), style.Dim, false)
		}
		// Only the last statement of a line is the latest.
		s.enter("MSET kim 1 zoe 1; MSET kim 2 zoe 2")
		want("1", "2")
		s.enter("BREAK votes.in", "BEGIN; PUT kim 3; PUT zoe 3; COMMIT")
		want("12", "3")
		for _, node := range []string{"n1", "n2", "n3"} {
			s.enter("KILL " + node)
			want("12", "3")
		}
		s.enter("BREAK CLEAR", "RECOVER ALL", "RUN")
		want("12", "3")
		s.enter("DIAGRAM T1")
		want("23", "1")
	}
}

func TestAllRecordsOfTheLatestStatementAreBright(t *testing.T) {
	t.Parallel()
	s := newHarness(t, "", 120, 60).withoutScenes().useTheme("dark")
	s.enter("SAGA s", "DO PUT zoe 1 UNDO PUT zoe 0", "DO PUT zoe 2 UNDO PUT zoe 1", "SAGA CANCEL")
	s.wantInk(recordsOf("123"), style.Dim, true).wantInk(recordsOf("4-9"), style.Dim, false)
}

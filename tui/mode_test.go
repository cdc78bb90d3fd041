package tui

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/repl/course/lesson"
	"conclave/repl/course/syllabus"
	"conclave/repl/lang"
	"conclave/scripts"
	"conclave/tui/internal/screen"
	"conclave/util/testutil/testsize"
)

// harnessesInEveryMode returns a dashboard for each name of a mode that it has turned on.
func harnessesInEveryMode(t *testing.T) map[string]*harness {
	prompt := func() *harness { return newHarness(t, "", 80, 24) }
	script := func() *harness { return newHarness(t, transferScript, 80, 24) }
	return map[string]*harness{
		"on an empty line":        prompt(),
		"at the prompt":           prompt().press("GET"),
		"while a statement plays": prompt().start("MSET bob 1 zoe 2", 1),
		"revisit":                 prompt().enter("MSET bob 1 zoe 2").press("left"),
		"SQL":                     prompt().enter("SELECT 1 +"),
		"quit dialog":             prompt().enter("PUT bob 1").press("esc", "q"),
		"playback":                script(),
		"command line":            script().press(":"),
		"filter":                  script().press("f"),
		"kill dialog":             script().press("K"),
		"overlay":                 script().press("enter"),
		"question": newHarness(t, `ASK "Which?" CHOICES a | b ANSWER a`+"\n", 80,
			24).press("space"),
	}
}

// A row is dead if an earlier row of its table takes one of its keys without a condition.
func TestNoBindingIsHidden(t *testing.T) {
	for name, s := range harnessesInEveryMode(t) {
		modes := s.m.modes()
		if !slices.ContainsFunc(modes, func(m mode) bool { return m.name == name && !m.isOff }) {
			t.Errorf("the mode %q is not on:\n%s", name, s.screen())
		}
		for _, m := range modes {
			isTaken := map[string]bool{}
			for _, b := range m.bindings {
				for k := range strings.FieldsSeq(b.keys) {
					if isTaken[k] {
						t.Errorf("the mode %q binds %q twice", m.name, k)
					}
					isTaken[k] = b.when == nil
				}
			}
		}
	}
}

func TestHelpListsTheKeysOfTheModes(t *testing.T) {
	for name, s := range harnessesInEveryMode(t) {
		if name != "playback" && name != "on an empty line" && name != "while a statement plays" {
			continue
		}
		sections := s.m.modes().help()
		checkRule(t, "the first section of keys", sections[0].Title, name)
		s.press("?")
		pages := s.screen()
		for screen.CanScroll(s.m.scene, &s.m.ui, s.m.w, s.m.h, true, s.m.styles) {
			pages += s.press("pgdown").screen()
		}
		for _, section := range sections {
			for _, h := range section.Keys {
				if !strings.Contains(squeeze(pages), h.Key+" "+h.Words) {
					t.Errorf("%s: the help lacks %v:\n%s", name, h, pages)
				}
			}
		}
		s.press("esc").hides(name)
	}
}

// visitTeachingScreens calls visit at 80x24 for each screen of the demo and of the core lessons.
func visitTeachingScreens(t *testing.T, visit func(s *harness)) {
	for _, l := range testsize.Sample(t,
		syllabus.Courses(lesson.Course(scripts.Lessons))[0].Lessons, 4) {
		s := newHarness(t, l.Name, 80, 24)
		for visit(s); !s.m.driver.Ended(); visit(s) {
			s.press("space")
		}
	}
	s := newHarness(t, "", 80, 24)
	visit(s)
	for _, line := range []string{
		"BEGIN", "PUT bob 7", "PUT joe 2", "PUT zoe 5", "COMMIT", "←", "KILL n1", "carol: GET joe",
		"RECOVER n1", "CHECK",
		"←", "←", "KILL n1; RECOVER n1",
	} {
		if line == "←" {
			visit(s.press("left"))
			continue
		}
		s.ticks = 0
		s.press(line, "enter")
		for visit(s); s.m.hasLineInFlight(); visit(s) {
			s.press("right")
		}
	}
	visit(s.press("esc", "e"))
}

var (
	// symbolPattern matches any character beyond ASCII, apart from those that only draw lines and
	// boxes.
	symbolPattern       = regexp.MustCompile(`[^[:ascii:]─│╭╮╰╯┌┐└┘├┤┬┼═╔╗╚╝╤╟╢┊┃▏]`)
	endOfPicturePattern = regexp.MustCompile(`^(──| [!✓] )`)
	capitalsPattern     = regexp.MustCompile(`\b[A-Z]{3,}\b`)
	jargonPattern       = regexp.MustCompile(
		`\b(seed|main|buffered|intent|\w+_ts|[mr]\d+|incarnation|epoch|single keys)\b`)

	// plainWords are in capitals, but mean what they say.
	plainWords = strings.Fields("DOWN RAM READ YES")
)

// termsToExplain returns the symbols and the jargon of a screen, and the words in capitals on its
// cards and its diagram. It leaves out the caption, which is prose, and the names of keys in the
// footer.
func (s *harness) termsToExplain() (terms []string) {
	rows := strings.Split(s.screen(), "\n")
	isDrawing := s.m.ui.Opening == nil && s.m.scene.Step.Tables == nil && s.m.scene.Timeline == nil
	for y, row := range rows {
		isDrawing = isDrawing && !endOfPicturePattern.MatchString(row)
		if strings.HasPrefix(strings.TrimSpace(row), "┃") {
			continue
		}
		terms = append(terms, jargonPattern.FindAllString(row, -1)...)
		if y < len(rows)-2 {
			terms = append(terms,
				symbolPattern.FindAllString(strings.ReplaceAll(row, " · ", " "), -1)...)
		}
		if isDrawing {
			terms = append(terms, capitalsPattern.FindAllString(row, -1)...)
		}
	}
	return slices.DeleteFunc(terms, func(term string) bool {
		return slices.Contains(plainWords, term) || slices.Contains(lang.Keywords(), term)
	})
}

func TestHelpExplainsTheScreenOnItsFirstPage(t *testing.T) {
	t.Parallel()
	digits := regexp.MustCompile(`\d+`)
	isReported := map[string]bool{}
	visitTeachingScreens(t, func(s *harness) {
		shown, wanted := s.screen(), s.termsToExplain()
		s.m.toggleHelp()
		page, names := squeeze(s.screen()), ""
		s.m.overlays.close()
		for _, term := range s.m.ui.State.Terms {
			names += " " + digits.ReplaceAllString(term.Key, "1")
			words := strings.Fields(term.Words)
			if !strings.Contains(page, term.Key+" "+words[0]) ||
				!strings.Contains(page, words[len(words)-1]) {
				t.Fatalf("the first page lacks %v:\n%s\n%s", term, shown, page)
			}
		}
		for _, term := range wanted {
			if !strings.Contains(names, digits.ReplaceAllString(term, "1")) && !isReported[term] {
				isReported[term] = true
				t.Errorf("the help does not explain %q:\n%s", term, shown)
			}
		}
	})
}

package e2e

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"unicode/utf8"

	"conclave/repl"
	"conclave/repl/course/lesson"
	"conclave/repl/course/syllabus"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/scripts"
)

// course returns the lessons in the repository.
func course(t *testing.T) []lesson.Lesson {
	t.Helper()
	all := lesson.Course(os.DirFS("scripts"))
	if len(all) == 0 {
		t.Fatal("there are no lessons")
	}
	return all
}

// TestCourseNumbering checks that lessons are numbered consecutively from 1, and that each title
// fits in the list.
func TestCourseNumbering(t *testing.T) {
	all := course(t)
	for i, l := range all {
		if l.Number != i+1 {
			t.Errorf("lesson %d is %s, whose heading has the number %d", i+1, l.Name, l.Number)
		}
		if !strings.HasSuffix(l.Title, ".") {
			t.Errorf("the title of %s does not end in a full stop: %q", l.Name, l.Title)
		}
	}
	for line := range strings.Lines(lesson.List(all)) {
		if utf8.RuneCountInString(line) > 81 {
			t.Errorf("too wide: %q", line)
		}
	}
}

// Limits for a lesson, set by the caption box on an 80-column screen and by an audience's
// attention.
const (
	maxCaptionWidth = 74  // columns in a SAY
	maxCaptionLines = 4   // consecutive SAY lines
	minSeconds      = 120 // seconds
	maxSeconds      = 360
)

// parsedLesson is a lesson split into its body and its closing suggestions.
type parsedLesson struct {
	*lesson.Lesson
	stmts       []lang.Statement
	body        []lang.Statement // the statements before "Try next:"
	suggestions []string         // the statements that it suggests
	seconds     float64
}

func parseLesson(t *testing.T, l *lesson.Lesson) *parsedLesson {
	t.Helper()
	stmts, syntaxErrs := lang.ParseFile(l.File(), l.Source)
	if len(syntaxErrs) > 0 {
		t.Fatal(syntaxErrs[0])
	}
	d := &parsedLesson{Lesson: l, stmts: stmts, body: stmts}
	for i, st := range stmts {
		say, ok := st.Node.(lang.Say)
		switch {
		case ok && say.Text == "Try next:":
			d.body = stmts[:i]
		case len(d.body) < len(stmts) && ok && strings.HasPrefix(say.Text, "  "):
			d.suggestions = append(d.suggestions, say.Text)
		case len(d.body) < len(stmts):
		case ok: // read aloud at about 150 words per minute
			d.seconds += float64(len(strings.Fields(say.Text))) * 60 / 150
		case st.Arrow:
		default: // time to look at the result
			d.seconds += 2
		}
	}
	return d
}

// TestLessonsSuitALecture checks that captions fit, that a question precedes each ASK, that a
// lesson takes two to six minutes, and that every result has an expectation.
func TestLessonsSuitALecture(t *testing.T) {
	for _, l := range course(t) {
		d := parseLesson(t, &l)
		if d.seconds < minSeconds || d.seconds > maxSeconds {
			t.Errorf("%s takes %.0f seconds", l.Name, d.seconds)
		}
		if _, ok := d.stmts[0].Node.(lang.Say); !ok {
			t.Errorf("%s does not start with SAY", l.Name)
		}
		d.checkCaptions(t)
		d.checkQuestions(t)
		d.checkExpectations(t)
	}
}

// checkCaptions checks the size of each caption, which is a run of non-empty SAY lines.
func (d *parsedLesson) checkCaptions(t *testing.T) {
	lines := 0
	for _, st := range d.stmts {
		say, ok := st.Node.(lang.Say)
		if !ok || say.Text == "" {
			lines = 0
			continue
		}
		if lines++; lines == maxCaptionLines+1 && st.Pos.Line <= d.body[len(d.body)-1].Pos.Line {
			t.Errorf("%s:%d: more than %d lines at a time", d.File(), st.Pos.Line, maxCaptionLines)
		}
		if n := utf8.RuneCountInString(say.Text); n > maxCaptionWidth {
			t.Errorf("%s:%d: %d columns", d.File(), st.Pos.Line, n)
		}
	}
}

// checkQuestions checks that a question precedes each ASK, and that there are at least two. No ASK
// may directly follow a WHY, which explains what will happen next.
func (d *parsedLesson) checkQuestions(t *testing.T) {
	questions, asked, afterWhy := 0, "", false
	for _, st := range d.body {
		switch node := st.Node.(type) {
		case lang.Say:
			if node.Text == "" {
				asked, afterWhy = "", false
			}
			asked += node.Text
		case lang.Pause:
			t.Errorf("%s:%d: PAUSE takes no answer: use ASK", d.File(), st.Pos.Line)
		case lang.Ask:
			if questions++; !strings.Contains(asked, "?") {
				t.Errorf("%s:%d: ASK without a preceding question", d.File(), st.Pos.Line)
			}
			if afterWhy {
				t.Errorf("%s:%d: WHY gives the answer away: ask first", d.File(), st.Pos.Line)
			}
			asked = ""
		default:
			_, afterWhy = node.(lang.Why)
			asked = ""
		}
	}
	if questions < 2 {
		t.Errorf("%s asks %d questions", d.Name, questions)
	}
}

// checkExpectations checks that each statement that returns data or an outcome is followed by an
// expectation.
func (d *parsedLesson) checkExpectations(t *testing.T) {
	for i, st := range d.body {
		switch st.Node.(type) {
		case lang.Get, lang.Scan, lang.Commit, lang.Status, lang.Locks, lang.Versions, lang.Wal,
			lang.Nodes, lang.Txns, lang.Messages, lang.Ranges, lang.Check:
		default:
			continue
		}
		if i+1 == len(d.body) {
			t.Errorf("%s:%d: not checked", d.File(), st.Pos.Line)
		} else if _, ok := d.body[i+1].Node.(lang.Expect); !ok {
			t.Errorf("%s:%d: not checked", d.File(), st.Pos.Line)
		}
	}
}

// TestLessonEndings checks that each lesson ends with its source, three statements to try, and the
// name of the next lesson of its course.
func TestLessonEndings(t *testing.T) {
	for _, c := range syllabus.Courses(course(t)) {
		for i, l := range c.Lessons {
			d := parseLesson(t, &l)
			if i+1 < len(c.Lessons) {
				next := "Next: LESSON " + c.Lessons[i+1].Name
				if say, _ := d.stmts[len(d.stmts)-1].Node.(lang.Say); say.Text != next {
					t.Errorf("%s does not end with %q", l.Name, next)
				}
			}
			if len(d.suggestions) != 3 {
				t.Errorf("%s has %d things to try", l.Name, len(d.suggestions))
			}
			d.checkSources(t)
		}
	}
}

// citesSection matches a section's number, or its title in quotes.
var citesSection = regexp.MustCompile(`§\d|section "[^"]+"`)

// checkSources checks that a caption names a source, and that each source has a section.
func (d *parsedLesson) checkSources(t *testing.T) {
	sources := 0
	for _, st := range d.body {
		if say, ok := st.Node.(lang.Say); ok && strings.HasPrefix(say.Text, "Source: ") {
			if sources++; !citesSection.MatchString(say.Text) {
				t.Errorf("%s:%d: the source has no section", d.File(), st.Pos.Line)
			}
		}
	}
	if sources == 0 {
		t.Errorf("%s has no line SAY Source: AUTHOR, TITLE, §SECTION.", d.Name)
	}
}

// TestLessonListFitsScreen checks that each lesson is in a course, and that LESSON names them all on
// 24 lines, of which the prompt takes two.
func TestLessonListFitsScreen(t *testing.T) {
	all := course(t)
	for _, c := range syllabus.Courses(all) {
		if c.Name == syllabus.Other {
			t.Errorf("add %s to a course in repl/course/syllabus", lesson.Names(c.Lessons))
		}
	}
	list := syllabus.List(all, "", lesson.Names(all)).Text()
	for _, l := range all {
		if !regexp.MustCompile(fmt.Sprintf(`\b%d +%s\s`, l.Number, l.Name)).MatchString(list) {
			t.Errorf("LESSON does not list %s", l.Name)
		}
		if syllabus.IsList(l.Name) {
			t.Errorf("the lesson %s has the name of a course", l.Name)
		}
	}
	if n := strings.Count(list, "\n"); n > 22 {
		t.Errorf("LESSON has %d lines:\n%s", n, list)
	}
}

// TestGlossaryLessonsExist checks that each term in HELP refers to an existing lesson.
func TestGlossaryLessonsExist(t *testing.T) {
	names := lesson.Names(course(t))
	for _, term := range lang.Terms() {
		if !slices.Contains(names, term.Lesson) {
			t.Errorf("HELP %s names lesson %s, which does not exist", term.Word, term.Lesson)
		}
	}
}

// screenTerm matches what may be the name of a column, a message or a log record.
var screenTerm = regexp.MustCompile(`\b([a-z]+_[a-z]+|[A-Z]{3,})\b`)

// TestCaptionsNameWhatThePromptShows checks that a caption names a column, a message or a log record
// only if the prompt prints it, in that lesson or in the one that teaches two-phase commit.
func TestCaptionsNameWhatThePromptShows(t *testing.T) {
	taught := termsAtPrompt(t, "two-phase")
	for _, l := range lesson.Course(scripts.Lessons) {
		printed := sync.OnceValue(func() []string { return termsAtPrompt(t, l.Name) })
		stmts, _ := lang.ParseFile(l.File(), l.Source)
		for _, st := range stmts {
			say, isCaption := st.Node.(lang.Say)
			if !isCaption || strings.HasPrefix(say.Text, " ") { // an indented line is a statement to try
				continue
			}
			for _, term := range screenTerm.FindAllString(say.Text, -1) {
				if !slices.Contains(taught, term) && isOutputTerm(term) && !slices.Contains(printed(), term) {
					t.Errorf("%s:%d: the prompt does not show %s", l.File(), st.Pos.Line, term)
				}
			}
		}
	}
}

// isOutputTerm reports whether HELP knows term as a column, a message or a log record, and not as a
// statement or an error.
func isOutputTerm(term string) bool {
	if slices.Contains(keywords, term) || slices.Contains(lang.Codes(), term) {
		return false
	}
	text, _ := lang.Help(term)
	isListedIn := func(page string) bool { return strings.Contains(oneLine(text), "Listed in HELP "+page) }
	return slices.ContainsFunc([]string{"COLUMNS", "MESSAGE-KINDS", "RECORD-TYPES"}, isListedIn)
}

// termsAtPrompt returns the terms in the statements and results of a lesson.
func termsAtPrompt(t *testing.T, name string) (terms []string) {
	s, err := session.New(session.Config{Lessons: scripts.Lessons})
	if err != nil {
		t.Fatal(err)
	}
	s.Stream(lang.Statement{Node: lang.Lesson{Name: name}}, session.Place{File: "-"}, func(r *session.Result) {
		switch r.Stmt.(type) {
		case lang.Say, lang.Ask:
		default:
			printed := r.Statement + " " + string(new(repl.Text).Append(nil, r))
			terms = append(terms, screenTerm.FindAllString(printed, -1)...)
		}
	})
	return terms
}

// Package webpage connects the prompt, the dashboard and the grader with the web page, which shows
// lessons and exercises in a panel beside its terminal. internal/web/page/types.d.ts has the same types.
package webpage

import (
	"path"
	"slices"
	"strings"

	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/lang/saveformat"
)

// Current is the page in which the program runs. The main function of internal/web/wasm supplies it, with
// every exported field set. It is nil outside a browser.
var Current *Page

// Page holds what the page asks of the program, and the functions that reach the page.
type Page struct {
	Place     Place // where the first lesson starts
	IsWelcome bool  // the dashboard plays WelcomeTransfer
	// ReducesMotion means that the visitor prefers no animation, so the welcome shows only its stops.
	ReducesMotion bool

	// LinkFiles has the absolute paths of the files that the page's link has brought, and LinkFormat is the link's format.
	LinkFiles  map[string]bool
	LinkFormat saveformat.Number

	Actions chan Action // for the dashboard
	// OriginalFolder has a copy of each file with which the program has started. The user's files do not replace those.
	OriginalFolder string
	// StoredWork is the script that the page has kept of an earlier visit, or "".
	StoredWork string
	// IsRevisit means that the dashboard has gone back into a commit. The sessions then lack the user's later
	// statements, so the page must not store them as the user's work.
	IsRevisit bool

	// SetForeground tells the page which *session.Sessions the terminal shows, for it to store and to link
	// to. The parameter cannot have that type, because package session imports this one.
	SetForeground func(sessions any)
	// DescribeNodes returns the state of each node of those sessions, in sentences.
	DescribeNodes func() []string

	// StoreWork has the page store the run now. Otherwise it does so whenever the program waits for input.
	StoreWork func()

	Show         func(View)
	ShowExercise func(Exercise)
	// StartLesson reports whether a lesson may replace the session's cluster. It does not return if the
	// page opens the lesson in a new run of the program instead.
	StartLesson func(name string, isTyped bool) bool
	// SwitchExercise replaces the start of the named exercise, or with "" the end of one. The page stops the
	// program and opens the work that it has stored. SwitchExercise returns only if the user declines.
	SwitchExercise func(name string)

	// reader is nil unless the page is reading the sessions.
	reader *reader

	// announcement is the latest result of Announce, and announced has the subjects that it does not repeat.
	announcement Announcement
	announced    map[any]bool
}

// FormatOf returns the format whose rules apply to a script or an imported file.
func (p *Page) FormatOf(file string) saveformat.Number {
	if p.LinkFiles[path.Join("/", file)] {
		return p.LinkFormat
	}
	return saveformat.Latest
}

// Place is the student's progress in a lesson, which the page restores after a reload.
type Place struct {
	Step    int            `json:"step"`
	Answers map[int]string `json:"answers"` // by the position of the question in the script
}

// TakePlace returns p.Place and clears it, so that a later lesson starts at its beginning.
func (p *Page) TakePlace() Place {
	place := p.Place
	p.Place = Place{}
	if place.Answers == nil {
		place.Answers = map[int]string{}
	}
	return place
}

// Action is a press on a button of the panel.
type Action struct {
	Name string `json:"name"` // next, back, play, return, restart, answer, run, choose, revisit or quit
	Text string `json:"text"` // the answer, or the statement to run; "" resumes
}

// Button is a button of the panel, with a label in plain words.
type Button struct {
	Label string `json:"label"`
	Action
}

// View is what the panel shows of the prompt or the dashboard. The zero View shows nothing.
type View struct {
	Lesson   *Lesson   `json:"lesson,omitempty"`
	Question *Question `json:"question,omitempty"`
	Results  []string  `json:"results,omitempty"` // of the latest step, in sentences
	Nodes    []string  `json:"nodes,omitempty"`   // the state of each, in sentences
	Buttons  []Button  `json:"offers,omitempty"`  // the faults of a pause or a click
	Account  *Account  `json:"account,omitempty"` // of what has happened after the user's own statements
	Welcome  *Welcome  `json:"welcome,omitempty"`

	// Overlay has the text of the box that covers the dashboard, such as the help, in sentences.
	Overlay []string `json:"overlay,omitempty"`
	// Revision changes with each new result or overlay, even if its text is that of the last, and when a
	// LOAD starts, pauses or resumes, or a long EXPLORE starts.
	Revision int `json:"revision"`
	// Announcement is what a screen reader is to speak of Results.
	Announcement Announcement `json:"announcement"`

	IsDashboard bool `json:"isDashboard"`
	IsPlaying   bool `json:"isPlaying"`
	IsWelcome   bool `json:"isWelcome"` // a letter leaves the welcome for the prompt
	UsesTab     bool `json:"usesTab"`   // otherwise the Tab key leaves the dashboard
}

// WelcomeTransfer is the line that the first page plays.
const WelcomeTransfer = "CLUSTER SITES bob=10 | joe=2; T1: BEGIN; PUT bob 3; PUT joe 9; COMMIT"

// Welcome is the state of the first page.
type Welcome struct {
	Caption    []string `json:"caption,omitempty"` // until there is an account
	Choices    []Button `json:"choices,omitempty"`
	HasStopped bool     `json:"hasStopped"` // nothing more happens without a choice
	Balances   string   `json:"balances"`   // a sentence, if HasStopped
}

// Account is the account of a transaction, as WHY prints it.
type Account struct {
	Summary string   `json:"summary"`
	Steps   []string `json:"steps,omitempty"`
	Rule    string   `json:"rule"`
	Lesson  string   `json:"lesson"`  // the name of the lesson on that rule, or ""
	Outcome string   `json:"outcome"` // committed or aborted, or "" until every participant knows one
}

// AccountOf returns what the panel shows of an account.
func AccountOf(a *why.Account) *Account {
	shown := &Account{Summary: a.Summary, Rule: a.Rule, Lesson: a.Lesson}
	for _, step := range a.Steps {
		shown.Steps = append(shown.Steps, step.Text)
	}
	if a.IsSettled && a.State == txntrace.Committed && !a.IsHarmed {
		shown.Outcome = "committed"
	} else if a.IsSettled && a.State == txntrace.Aborted {
		shown.Outcome = "aborted"
	}
	return shown
}

// Lesson is the state of a lesson, or of any other script that runs step by step.
type Lesson struct {
	Place
	Number   int      `json:"number"` // 0 if it has none
	Title    string   `json:"title"`
	Steps    int      `json:"steps"`
	Caption  []string `json:"caption,omitempty"`
	HasEnded bool     `json:"hasEnded"`
	Score    string   `json:"score"` // at the end, if it has questions
	Next     string   `json:"next"`  // the lesson that the caption recommends

	IsOffScript bool `json:"isOffScript"` // the student has changed the run
	// Counterexample is the text of the script if it is EXPLORE's, to which the page's address does not lead.
	Counterexample string `json:"counterexample,omitempty"`
}

// AddCaption adds lines to the caption. A line that recommends a lesson sets Next instead.
func (l *Lesson) AddCaption(lines ...string) {
	for _, line := range lines {
		if name, found := strings.CutPrefix(line, "Next: LESSON "); found && !strings.Contains(name, " ") {
			l.Next = name
		} else {
			l.Caption = append(l.Caption, line)
		}
	}
}

// Suggestions returns the captions from "Try next:" on. They still apply when the account of the user's own
// run has replaced the others.
func Suggestions(captions []string) []string {
	if i := slices.Index(captions, "Try next:"); i >= 0 {
		return captions[i:]
	}
	return nil
}

// Question is the ASK at which a script has stopped.
type Question struct {
	Text    string   `json:"text"`
	Choices []string `json:"choices,omitempty"`
	Picked  int      `json:"picked"` // the choice that the arrow keys have selected, or -1

	// These are set once the question is answered.
	Answer   string `json:"answer"`
	IsRight  bool   `json:"isRight"`
	Solution string `json:"solution"`
}

// Exercise is the task of an exercise, with the points that the run has earned.
type Exercise struct {
	Name     string      `json:"name"`
	Title    string      `json:"title"`
	Text     []string    `json:"text,omitempty"`
	Setup    []string    `json:"setup,omitempty"`
	Lessons  []string    `json:"lessons,omitempty"`
	Criteria []Criterion `json:"criteria"`
	Score    float64     `json:"score"`
	MaxScore float64     `json:"maxScore"`
	IsGraded bool        `json:"isGraded"`
}

// Criterion is a task of a rubric.
type Criterion struct {
	Name   string  `json:"name"`
	Points float64 `json:"points"`
	IsMet  bool    `json:"isMet"`
	Hint   string  `json:"hint"`
}

package session

import (
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/course/exercise"
	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/settings"
	"conclave/util/text/textfile"
)

// practice records that the statements after a point of the journal solve an exercise, or that they
// no longer do. It applies only while the journal has that point, so going back needs no change
// here. It is part of the Config, so that a replay refuses the same statements as the run did.
type practice struct {
	*exercise.Exercise // nil for the end of an exercise

	entries  int           // the length of the journal at that point, which is after the set-up
	lastID   uint64        // the ID of its last entry
	base     *journal.Base // tells the journal from one that has replaced it
	start    int           // the entry of the EXERCISE statement, or -1 if BACK cannot undo that
	previous *practice

	setup setupState
}

// markPractice declares that the statements from now on solve e or, if e is nil, no exercise.
func (s *Sessions) markPractice(e *exercise.Exercise, start int) {
	n := s.journal.Len()
	s.config.practice = &practice{e, n, s.journal.ID(n - 1), s.journal.Base, start, s.config.practice, s.asSetup()}
}

// practiceAt returns the exercise to which a journal entry belongs, or nil. -1 means the present.
func (s *Sessions) practiceAt(entry int) *practice {
	for p := s.config.practice; p != nil; p = p.previous {
		isInJournal := p.base == s.journal.Base && p.lastID == s.journal.ID(p.entries-1)
		if s.journal.Dropped || isInJournal && (entry < 0 || entry >= p.entries) {
			if p.Exercise == nil {
				return nil
			}
			return p
		}
	}
	return nil
}

// setupEntries returns the number of journal entries up to the end of the exercise's set-up, or 0.
func (s *Sessions) setupEntries() int {
	if p := s.practiceAt(-1); p != nil {
		return p.entries
	}
	return 0
}

// withoutSetup returns the part of a script that SOURCE runs. In an exercise or a submission the set-up has run
// already, so a saved answer continues from there. call is the SOURCE.
func (s *Sessions) withoutSetup(call *callState, src []byte) []byte {
	if p := s.practiceAt(-1); p != nil {
		rest, note := p.WithoutSetup(src)
		call.Note(note)
		return rest
	}
	if s.script.sandboxed {
		lines := strings.Split(lang.Migrate(string(textfile.Decode(src))), "\n")
		if exercise.BlankSetup(lines) {
			return []byte(strings.Join(lines, "\n"))
		}
	}
	return src
}

// StartExercise declares the statements so far to be the set-up of e. From now on, SCORE grades the
// script that SAVE would write. BACK cannot undo the set-up, and the other statements that Sandbox
// refuses are refused here too.
func (t Tooling) StartExercise(e *exercise.Exercise) { t.sessions.markPractice(e, -1) }

// IsInExercise reports whether the statements from now on solve an exercise.
func (t Tooling) IsInExercise() bool { return t.sessions.practiceAt(-1) != nil }

// Exercises provides the exercises of EXERCISE. Package grade implements it, and cannot be imported
// here because it runs its submissions on sessions.
type Exercises interface {
	// List returns the exercises in order.
	List() []exercise.Entry
	// Find returns the exercise with a name or number, or nil. Its Grade runs on clusters with the
	// given configuration.
	Find(name string, config Config) *exercise.Exercise
}

// listExercises returns the exercises that EXERCISE can start.
func (c *Config) listExercises() []exercise.Entry {
	if c.Tooling.Exercises == nil {
		return nil
	}
	return c.Tooling.Exercises.List()
}

// findExercise returns the exercise with a name or number, or nil.
func (c Config) findExercise(name string) *exercise.Exercise {
	if c.Tooling.Exercises == nil {
		return nil
	}
	c.practice = nil
	c.Tooling.RubricFile = ""
	return c.Tooling.Exercises.Find(name, c.forPlace(Place{IsLesson: true}))
}

// checkPractice returns an error for a statement that the submission to an exercise cannot contain.
// entry is the statement's index in the journal, or -1.
func (s *Sessions) checkPractice(st lang.Stmt, entry int) *Error {
	p := s.practiceAt(entry)
	if p == nil {
		return nil
	}
	switch st.(type) {
	case lang.Back, lang.Exercise, lang.ExerciseOff: // SAVE leaves out what these undo
		return nil
	}
	if err := checkSandbox(st, p.setup); err != nil {
		return err.Advise("BACK undoes a statement, and EXERCISE OFF leaves the exercise.")
	}
	return nil
}

// undoPoint returns where a BACK to journal entry first must stop. It never undoes only a part of a
// set-up, but all of its EXERCISE statement, and only if that has replaced earlier work.
func (s *Sessions) undoPoint(first int) (int, *Error) {
	switch p := s.practiceAt(-1); {
	case p == nil || first >= p.entries:
		return first, nil
	case p.start < 0:
		return 0, errs.New(errcode.Limit, "BACK cannot undo the set-up of the exercise.")
	default:
		return min(first, p.start), nil
	}
}

func handleExerciseList(s *Sessions, call *callState, _ lang.ExerciseList) *Error {
	call.Result.Text = exercise.Table(s.config.listExercises()) +
		"\nEXERCISE 1 starts the first. SCORE then shows your points."
	return nil
}

// handleExercise runs the set-up of an exercise on a new cluster, like `conclave exercise --start`.
func handleExercise(s *Sessions, call *callState, st lang.Exercise) *Error {
	e := s.config.findExercise(st.Name)
	if e == nil {
		return unknownExercise(st.Name, s.config.listExercises())
	}
	if webpage.Current != nil {
		return switchInPage(e.Name)
	}
	start := -1
	if _, changes := s.journal.FindUndo(lang.Back{N: lang.N(2)}, "-"); changes == 2 { // this is one
		start = call.entry
	}
	replacesWork := start >= 0 || s.Tooling().HasUnsavedWork()
	s.markPractice(nil, -1) // an earlier exercise would refuse the CLUSTER
	var failure *Error
	run := func(stmts ...lang.Statement) {
		for _, inner := range stmts {
			s.run(inner, Place{File: e.Name, IsLesson: true}, func(r *Result) {
				if failure == nil && r.Error != nil {
					failure = errs.New(r.Error.Code, "the set-up fails: %s", r.Error.Message)
				}
			})
		}
	}
	newCluster := lang.Statement{Node: lang.Cluster{}}
	run(newCluster) // the source of timestamps can change only on an unused cluster
	run(settings.Diff(s.settings, s.config.defaultSettings())...)
	run(newCluster) // SAVE starts here, with the default settings
	if run(e.Setup...); failure != nil {
		return failure
	}
	if replacesWork && call.isInJournal(s) {
		call.Note("BACK undoes this, and returns to your earlier work")
	} else if replacesWork {
		call.Note(lostWorkNote)
		start = -1
	}
	s.markPractice(e, start)
	call.Result.Text = e.Assignment
	return nil
}

// switchInPage hands over to the web page, and returns only if the user prefers to stay.
func switchInPage(name string) *Error {
	webpage.Current.SwitchExercise(name)
	return workNotStored()
}

func workNotStored() *Error {
	return errs.New(errcode.IO, "your work here is not stored.").Advise("SAVE it first.")
}

func unknownExercise(name string, known []exercise.Entry) *Error {
	var names []string
	for _, e := range known {
		names = append(names, e.Name)
	}
	err := errs.New(errcode.NoSuchLesson, "there is no exercise %s.", lang.Quote(name))
	if near := lang.Nearest(name, names); near != "" {
		return err.Advise("Did you mean %s?", near)
	}
	return err.Advise("EXERCISE lists them.")
}

func handleExerciseOff(s *Sessions, call *callState, _ lang.ExerciseOff) *Error {
	if s.practiceAt(-1) == nil {
		call.Tell("no exercise is open")
		return nil
	}
	if webpage.Current != nil {
		return switchInPage("")
	}
	s.markPractice(nil, -1)
	call.Tell("the exercise is closed: you can continue on its cluster")
	call.Note(s.Tooling().SetAsideNote())
	return nil
}

// handleScore grades the run so far. The tasks run on another cluster, so they change nothing here.
func handleScore(s *Sessions, call *callState, _ lang.Score) *Error {
	p := s.practiceAt(-1)
	if p == nil {
		return errs.New(CodeUnsupported, "SCORE needs an exercise.").
			Advise("EXERCISE lists them, and EXERCISE 1 starts the first.")
	}
	w, err := s.savedScript()
	if err != nil {
		return err
	}
	if len(w.attachments) > 0 {
		return errs.New(errcode.Limit, "the run has imported a file that is too large for SCORE.").
			Advise("SAVE the run, and use conclave grade.")
	}
	tasks, remarks, gradeErr := p.Grade([]byte(w.text.String()))
	if gradeErr != nil {
		return errs.New(errcode.IO, "%s", withFullStop(gradeErr))
	}
	call.Result.Rows, call.Result.Text = tasks, remarks
	return nil
}

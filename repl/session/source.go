package session

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/course/lesson"
	"conclave/repl/course/syllabus"
	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/keyspread"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
	"conclave/util/text/shellword"
)

// maxSourced limits the number of files that one SOURCE runs, directly or through others.
const maxSourced = 50_000

// sourceGuard bounds the work of the outermost SOURCE. The depth limit alone does not: after an
// error a script may continue, and a file that sources itself three times would run 3^16 times.
type sourceGuard struct {
	running []string        // the paths of the open files, outermost first
	count   int             // files started
	runaway map[string]bool // files that were open when the depth limit was reached
}

// enter admits a SOURCE of path at the given depth, or returns LIMIT. If it returns nil, the caller
// must call leave.
func (g *sourceGuard) enter(path string, depth int) *Error {
	if len(g.running) == 0 {
		*g = sourceGuard{runaway: map[string]bool{}}
	}
	path = filepath.Clean(path)
	switch {
	case depth >= lang.MaxSourceDepth:
		for _, open := range g.running {
			g.runaway[open] = true
		}
		fallthrough
	case g.runaway[path]:
		return errs.New(errcode.Limit, "SOURCE nests at most %d deep: does %s source itself?", lang.MaxSourceDepth,
			path)
	case g.count >= maxSourced:
		return errs.New(errcode.Limit, "one SOURCE runs at most %s, including nested ones.",
			phrase.Count(maxSourced, "file"))
	}
	g.running, g.count = append(g.running, path), g.count+1
	return nil
}

func (g *sourceGuard) leave() { g.running = g.running[:len(g.running)-1] }

// maxScript limits the size of a script, in bytes.
const maxScript = 64 << 20

// ReadScript reads a script from disk. Directories, devices, pipes and oversized files are errors,
// so it never blocks.
func ReadScript(path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	switch {
	case info.IsDir():
		return nil, errors.New("it is a directory, not a file")
	case !info.Mode().IsRegular():
		return nil, errors.New("it is not a regular file")
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	src, err := io.ReadAll(io.LimitReader(f, maxScript+1))
	if err == nil && len(src) > maxScript {
		err = fmt.Errorf("it is larger than %d MiB", maxScript>>20)
	}
	return src, err
}

// handleSource runs a file in the current cluster and sessions. The whole file is parsed first, so
// a syntax error anywhere in it changes nothing.
func handleSource(s *Sessions, call *callState, st lang.Source) *Error {
	path := stmt.Path(call.Place, st.File)
	if err := s.sources.enter(path, s.script.depth); err != nil {
		return err
	}
	defer s.sources.leave()
	src, err := s.config.ReadFile(path)
	if err != nil {
		return unreadableFile(path, err)
	}
	statements, syntaxErrs := lang.ParseFileFor(path, s.withoutSetup(call, src), s.names())
	if len(syntaxErrs) > 0 {
		return parseError(syntaxErrs)
	}
	hadWork := !call.Place.IsInFile() && s.Tooling().HasUnsavedWork()
	base := s.journal.Base
	failure := sourcedFile{s, call, path}.run(statements)
	lostJournal := s.journal.Dropped || s.journal.Base != base
	hasNewCluster := s.origin.entryID > call.entryID || (lostJournal && s.generation != call.generation)
	if hadWork && hasNewCluster {
		call.Note("the file has started a new cluster")
		call.noteReplacedWork(s, "file")
	}
	return failure
}

// sourcedFile is a file that a SOURCE or LESSON statement is running.
type sourcedFile struct {
	sessions *Sessions
	caller   *callState // the SOURCE or LESSON
	path     string
}

// run runs the file's statements, and returns the error of the SOURCE or LESSON itself.
func (f sourcedFile) run(statements []lang.Statement) *Error {
	s := f.sessions
	if s.script.depth == 0 && s.config.Policy == Prompt {
		defer s.script.setFailuresAside()()
	}
	numDifferences := s.script.saved.numDifferences
	s.script.depth++
	outer, outerFormat := s.sourcedAhead, s.format
	_, isLesson := f.caller.Result.Stmt.(lang.Lesson)
	at := Place{File: f.path, IsLesson: isLesson || f.caller.Place.IsLesson}
	for i, inner := range statements {
		s.sourcedAhead = outer + len(statements) - i
		if s.Left() || s.script.halted || s.cancelled() {
			s.script.leaveOut(statements[i:])
			break
		}
		if s.config.Sourced != nil {
			s.config.Sourced(statements[i:], isLesson)
			if s.Left() { // the user quit at a pause
				break
			}
		}
		s.run(inner, at, f.caller.emit)
	}
	s.sourcedAhead, s.format = outer, outerFormat
	isSaved := len(statements) > 0 && statements[0].IsSaved && !s.needsExactReplay
	if isSaved && s.script.notRun == 0 && !s.cancelled() {
		f.endSavedRun(numDifferences)
	}
	return f.finish()
}

// setFailuresAside hides the failures of a paused script from a file that the user sources meanwhile.
func (sc *script) setFailuresAside() (restore func()) {
	failures := sc.failures
	passed := sc.passed
	saved := sc.saved
	sc.failures = nil
	sc.passed = nil
	sc.saved = savedRun{}
	spread := sc.spread
	sc.spread = keyspread.Tracker{}
	return func() {
		sc.spread = spread
		sc.failures = failures
		sc.passed = passed
		sc.saved = saved
	}
}

// endSavedRun ends a saved file whose statements have all run. numEarlier is the number of differences
// before the file. A difference halts the script that has sourced the file, unless that is saved too.
func (f sourcedFile) endSavedRun(numEarlier int) {
	s := f.sessions
	isTyped := s.script.depth == 1 && s.config.Policy == Prompt
	// Only a script can go on to expect the open error of another session.
	if isTyped || f.caller.isSaved {
		s.closeErrors(s.clients.all...)
	} else {
		s.closeErrors(f.caller.client)
	}
	if isTyped || !f.caller.isSaved {
		s.endSavedRun(s.script.saved.numDifferences > numEarlier)
	}
}

// finish ends a sourced file. An open error, one that no EXPECT has matched yet, of the
// sourcing session becomes a failure, because the result of SOURCE replaces that session's last
// result. If the user has abandoned the file for another lesson, SOURCE has no result (silent).
func (f sourcedFile) finish() *Error {
	s := f.sessions
	if !s.script.halted && !s.cancelled() {
		s.closeErrors(f.caller.client)
	}
	s.script.depth--
	atPrompt := s.script.depth == 0 && s.config.Policy == Prompt
	s.script.changed = s.script.changed && !atPrompt
	if s.script.abandoned {
		f.caller.silent, s.script.abandoned = true, !atPrompt
		return nil
	}
	if atPrompt {
		return f.finishAtPrompt()
	}
	f.caller.silent = s.script.halted
	if s.cancelled() {
		return interruptedFile(f.path)
	}
	return nil
}

// finishAtPrompt turns the failure that stopped a file into the error of SOURCE, and lets the
// user continue.
func (f sourcedFile) finishAtPrompt() *Error {
	s := f.sessions
	s.passOpenErrors()
	report := s.scriptReport()
	for _, passed := range report.PassedErrors() {
		f.caller.Note(fmt.Sprintf("%s:%d: %s: %s", passed.File, passed.Line, passed.Code, passed.Message))
	}
	if _, isLesson := f.caller.Result.Stmt.(lang.Lesson); isLesson && !s.cancelled() {
		f.caller.Note(s.placementHint())
	}
	s.script.halted = false
	s.script.notRun = 0
	s.script.hasLeftOutQuit = false
	for _, c := range s.clients.all {
		c.openErrors = nil
	}
	if first := report.FirstDifference; first != nil {
		f.caller.Note(strings.Join(report.DescribeReplay(s.cancelled()), " "))
		return errs.New(first.Code, "%s:%d: %s", first.File, first.Line, first.Message)
	}
	if len(report.Failures) > 0 {
		first := report.Failures[0]
		err := errs.New(first.Code, "stopped at %s:%d: %s", first.File, first.Line, first.Message)
		return f.adviseAfterStop(err, report)
	}
	if s.cancelled() {
		return interruptedFile(f.path)
	}
	return nil
}

// adviseAfterStop adds to the error of a SOURCE how many statements were not run, and how to go on.
func (f sourcedFile) adviseAfterStop(err *Error, report ScriptReport) *Error {
	keepGoing := "run conclave -i --keep-going " + shellword.Quote(f.path)
	if !shellword.CanPaste(keepGoing) {
		keepGoing = "run the file with --keep-going"
	}
	lines := report.adviseAfterStop(false, keepGoing)
	if len(lines) == 0 {
		return err
	}
	if report.Failures[0].remedy != nil {
		return err.Advise("%s", joinAdvice(lines))
	}
	for i := range lines {
		lines[i] = strings.TrimSpace(lines[i])
	}
	return err.Advise("%s", strings.Join(lines, " "))
}

// unreadableFile returns the error of a statement that cannot read its file.
func unreadableFile(path string, err error) *Error {
	e := errs.New(errcode.IO, "cannot read %s: %s.", path, errs.Reason(err))
	if webpage.Current != nil && errors.Is(err, fs.ErrNotExist) {
		e.Advise("Press Add file, below the terminal, or drop the file on the page.")
	}
	return e
}

func interruptedFile(path string) *Error {
	return errs.New(errcode.Unavailable, "interrupted: the rest of %s did not run.", path)
}

// parseError returns the first syntax error of a file, with a count of the others.
func parseError(syntaxErrs []*lang.Error) *Error {
	first := syntaxErrs[0]
	err := errs.New(first.Code, "%s:%d:%d: %s", first.File, first.Pos.Line, first.Pos.Col,
		first.Message)
	if more := len(syntaxErrs) - 1; more > 0 {
		err.Message += fmt.Sprintf(" (and %s)", phrase.Count(more, "more error"))
	}
	return err.Advise("Nothing in the file was run.")
}

// handleLesson lists the lessons, or runs one on a new cluster. A lesson assumes three nodes,
// transactions numbered from T1 and default settings, so it starts with the statements of Clean.
// They are journaled like the lesson's own, and BACK can undo them.
func handleLesson(s *Sessions, call *callState, st lang.Lesson) *Error {
	if syllabus.IsList(st.Name) {
		call.Result.Text = syllabus.List(lesson.Course(s.config.Lessons), st.Name, nil).Text()
		return nil
	}
	path, isUsersFile := stmt.Path(call.Place, st.Name), false
	l, err := lesson.Open(s.config.Lessons, st.Name, func(string) ([]byte, error) {
		src, err := s.config.ReadFile(path)
		isUsersFile = err == nil
		return src, err
	})
	if err != nil {
		return errs.New(errcode.NoSuchLesson, "%s", withFullStop(err))
	}
	if !isUsersFile {
		path = l.File()
	}
	statements, syntaxErrs := lang.ParseFile(path, l.Source)
	if len(syntaxErrs) > 0 {
		return parseError(syntaxErrs)
	}
	page, isTyped := webpage.Current, call.Place.File == "-"
	if page != nil && s.config.Screen && !page.StartLesson(st.Name, isTyped) {
		return workNotStored()
	}
	replacesWork := s.Tooling().HasUnsavedWork()
	for _, st := range s.Clean() {
		s.run(st, Place{File: path}, func(*Result) {})
	}
	if s.external != nil {
		s.external.hasBegun = false // the lesson's own first statement may be a CLUSTER
	}
	canReturn := replacesWork && call.isInJournal(s)
	if canReturn {
		call.emit = withFirstNote(call.emit, "this lesson replaces your unsaved work: BACK can return to it")
	} else if replacesWork {
		call.emit = withFirstNote(call.emit, lostWorkNote)
	}
	name := l.Name
	if l.Number > 0 {
		name = fmt.Sprintf("lesson %d, %s", l.Number, l.Name)
	}
	call.Tell("end of " + name + ": you can continue on its cluster")
	// A built-in lesson shows its hidden lines, which say what the dashboard has on its cards.
	if isUsersFile {
		markHidden(statements, strings.Split(string(l.Source), "\n"))
	}
	failure := sourcedFile{s, call, path}.run(statements)
	if canReturn {
		call.noteReplacedWork(s, "lesson")
	}
	call.Note(s.Tooling().SetAsideNote())
	return failure
}

// markHidden sets IsHidden in the statements on the hidden lines of a lesson. Captions and questions are never hidden.
func markHidden(statements []lang.Statement, lines []string) {
	if !lesson.HasParagraphSteps(lines) {
		return
	}
	for i, st := range statements {
		switch st.Node.(type) {
		case lang.Say, lang.Ask, lang.Pause:
		default:
			statements[i].IsHidden = st.Pos.Line <= len(lines) && lesson.IsHidden(lines[st.Pos.Line-1])
		}
	}
}

// withFirstNote returns a function like emit that adds a note to the first result.
func withFirstNote(emit func(*Result), note string) func(*Result) {
	pending := []string{note}
	return func(r *Result) {
		r.Notes = append(r.Notes, pending...)
		pending = nil
		emit(r)
	}
}

// Clean returns the statements that set up the cluster and settings that a lesson assumes. They
// belong to the lesson, so the user's own settings return at the next RESET or CLUSTER.
func (s *Sessions) Clean() []lang.Statement {
	stmts := s.lessonSetup()
	for i := range stmts {
		stmts[i].IsOfLesson = true
	}
	return stmts
}

// lessonSetup returns the statements of Clean, without their author.
func (s *Sessions) lessonSetup() []lang.Statement {
	if s.external != nil {
		return settings.Diff(s.settings, s.config.defaultSettings())
	}
	line, _ := lang.ParseLine("CLUSTER NODES 3 SEED 1 SPLIT j s", 0)
	clean := append(settings.Diff(s.settings, s.config.defaultSettings()), line...)
	// These two settings can change only on an unused cluster.
	defaults := s.config.defaultSettings()
	if s.settings.Timestamps != defaults.Timestamps || s.settings.Without != defaults.Without {
		return append(line, clean...)
	}
	return clean
}

// withFullStop returns the text of err with a full stop, unless it is a question.
func withFullStop(err error) string {
	if s := err.Error(); strings.HasSuffix(s, "?") {
		return s
	}
	return err.Error() + "."
}

// AtHome expands a leading ~/ in path, as a shell does.
func AtHome(path string) string { return stmt.AtHome(path) }

// ResolvePath returns the path of the file that a statement of script calls name.
func ResolvePath(script, name string) string { return stmt.Path(Place{File: script}, name) }

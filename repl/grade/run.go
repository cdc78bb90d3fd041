package grade

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/lang/input"
	"conclave/repl/lang/saveformat"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
	"conclave/util/text/phrase"
	"conclave/util/text/textfile"
)

// One submission, a student's script, is graded on a new cluster in three steps: the rubric's
// set-up, the submission, and the rubric's tasks. A task passes if all its expectations hold, and it
// has no unexpected error (unexpected.go). An expectation (EXPECT, or "=> value") tests the result of
// the session's previous statement.

// Result is the grade of one submission. Its text is escaped.
type Result struct {
	File   string // not escaped
	Score  float64
	Tasks  []TaskResult // one for each task of the rubric
	Errors []string     // the first errors of the submission's lines
	// NumErrors counts all such errors.
	NumErrors int
	// NumScripts counts the scripts that the student has handed in, of which File is the best.
	NumScripts int
	IsEmpty    bool // the script has no statement of the student
	// Reason says why the submission scores 0 without its tasks having run, or is "".
	Reason string
	// Ungraded reports that Reason is not the submission's fault.
	Ungraded bool
	// Limit names a limit that may have cost points, although the tasks have run, or is "".
	Limit string
	// Notes say how the rubric differs from the one with which the submission was saved.
	Notes  []string
	Events []string // the event log, if the Grader asks for it
}

// Doubt returns why the score may be less than the submission deserves, or "".
func (res Result) Doubt() string { return cmp.Or(res.Reason, res.Limit) }

// TaskResult is the outcome of one task.
type TaskResult struct {
	Passed bool
	Output string // why it failed, for the student: the rubric's hint, if it has one
	Cause  string // the same for the author of the rubric: the expectation and its line
	// Unexpected names the rubric's line and the error code, if an unexpected error has failed the task.
	Unexpected string
	// Warnings says what a task that has passed could not see.
	Warnings []string
}

// Limits on the text that a submission can put into its result.
const (
	maxErrors       = 10
	maxMessageWidth = 300
)

// addPoints adds points without the binary rounding error that would show in 0.1 + 0.2.
func addPoints(a, b float64) float64 { return math.Round((a+b)*1e4) / 1e4 }

// zeroScore returns the result of a submission whose tasks did not run.
func (r *Rubric) zeroScore(file, reason string) Result {
	res := Result{File: file, Reason: clip(reason), Tasks: make([]TaskResult, len(r.Tasks))}
	for i := range res.Tasks {
		res.Tasks[i].Output = res.Reason
	}
	return res
}

func clip(message string) string { return phrase.Cut(lang.Escape(message), maxMessageWidth) }

// attempt is the run of one submission on its own cluster.
type attempt struct {
	rubric   *Rubric
	sess     *session.Sessions
	readFile func(string) ([]byte, error) // the rubric's access to files, or the submission's
	readOwn  func(string) ([]byte, error) // reads only the student's files
	shared   sharedFiles
	result   Result
	log      *eventLog // nil unless the rubric needs it

	errors    []lineError    // of the submission's lines
	lastError map[string]int // the index in errors of each session's last result, if that failed

	rubricErrors rubricErrors
}

// lineError is an error of a line of the submission.
type lineError struct {
	code, text string
	isExpected bool // an EXPECT of the submission has matched it
}

// start prepares the run of a submission.
func (r *Rubric) start(config session.Config) (a *attempt, err error) {
	a = &attempt{rubric: r, shared: slices.Clone(r.allowed), lastError: map[string]int{}}
	a.readFile = a.shared.readAndAdd
	config.ReadFile = func(path string) ([]byte, error) { return a.readFile(path) }
	config.WriteFile = func(string, []byte) error {
		return errors.New("no file is written during grading")
	}
	if len(r.patterns) > 0 || r.listsEvents {
		a.log = r.newEventLog()
	}
	config.Tooling.KeepsWholeHistory = true
	a.sess, err = r.runSetup(config, 0, a.log)
	return a, err
}

// runSetup creates a cluster and runs the rubric's set-up, which must not fail. A format other than 0 gives its rules
// to the statements that name none. log may be nil.
func (r *Rubric) runSetup(config session.Config, format saveformat.Number, log *eventLog) (*session.Sessions, error) {
	config.Policy = session.Stop
	sess, err := session.New(config)
	if err != nil {
		return nil, err
	}
	sess.Tooling().SetDefaultFormat(format)
	defer sess.Tooling().SetDefaultFormat(0)
	if log != nil {
		sess.Tooling().ObserveRowReads(log.noteRowRead)
	}
	sess.Tooling().SetExactReplay(true)
	for _, st := range r.setup {
		sess.Stream(st, session.Place{File: r.File}, func(r *session.Result) { log.record(sess, r) })
	}
	if sess.Quit() {
		return nil, r.errorAt(r.markerLine, "the set-up has stopped before its end")
	}
	// Pending lists the errors that no EXPECT has matched, and with the code EXPECTATION the crash
	// points that are set but have not fired. The latter are no failure: the submission may still
	// reach them.
	pending := slices.DeleteFunc(sess.Pending(), func(f session.Failure) bool {
		return f.Code == errcode.Expectation
	})
	if failures := slices.Concat(sess.Failures(), pending); len(failures) > 0 {
		f := failures[0]
		return nil, fmt.Errorf("%s:%d: the set-up fails: %s: %s", f.File, f.Line, f.Code, f.Message)
	}
	return sess, nil
}

// grade grades the submission src, which reads files through readFile. If src begins with a copy of the set-up, the
// better grade with or without that copy counts. counted is the script that has earned the grade.
func (r *Rubric) grade(config session.Config, file string, src []byte,
	readFile func(string) ([]byte, error)) (best Result, counted []byte, err error) {
	s := r.parseSubmission(config, textfile.Decode(src))
	for _, script := range s.variants() {
		a, err := r.start(config)
		if err != nil {
			return Result{}, nil, err
		}
		a.addNote(s.note)
		res := a.grade(file, script, readFile)
		hasFewerErrors := res.Score == best.Score && res.NumErrors < best.NumErrors
		if counted == nil || res.Score > best.Score || hasFewerErrors {
			best, counted = res, script
		}
		if best.Score == r.MaxScore() && best.NumErrors == 0 {
			break
		}
	}
	return best, counted, nil
}

// grade runs one variant of a submission, and then the tasks.
func (a *attempt) grade(file string, src []byte, readFile func(string) ([]byte, error)) Result {
	a.result.File = file
	a.readOwn, a.readFile = readFile, a.shared.after(readFile)
	options := session.SandboxOptions{KeepsInvariants: a.rubric.asksForInvariant()}
	a.log.beginSubmission(a.sess)
	late := a.sess.Tooling().Sandbox(options, func() {
		a.runSubmission(src)
		if a.log != nil {
			a.log.endSubmission(a.sess)
		}
	})
	a.log.recordCleanUp(a.sess, late)
	a.readFile = readRubricFile
	a.sess.SetPolicy(session.KeepGoing)
	a.runTask(Task{stmts: a.rubric.prologue}) // it earns no points, so its outcome is ignored
	for _, t := range a.rubric.Tasks {
		outcome := a.runTask(t)
		// After a blocked statement, the next task would fail with BUSY.
		if !outcome.Passed && a.sess.Standing().Waits {
			a.runRubricStatement(lang.Statement{Node: lang.Rollback{}})
		}
		a.result.Tasks = append(a.result.Tasks, outcome)
	}
	a.rubric.applyErrors(a.rubricErrors, a.result.Tasks)
	for i := range a.result.Tasks {
		a.result.Score = addPoints(a.result.Score, a.rubric.earned(a.result, i))
	}
	a.reportErrors()
	if a.rubric.listsEvents {
		a.log.update()
		for _, e := range a.log.events {
			a.result.Events = append(a.result.Events, clip(e.String()))
		}
	}
	return a.result
}

// runRubricStatement runs a statement that follows the submission, and returns its results.
func (a *attempt) runRubricStatement(st lang.Statement) []session.Result {
	results := a.sess.Execute(st, session.Place{File: a.rubric.File})
	a.log.recordConsequences(a.sess, results)
	return results
}

// reportErrors puts the submission's unexpected errors into its result. It omits those that are the outcome of a
// transaction, such as CONFLICT, because the homework may ask for them, and the tasks judge them.
func (a *attempt) reportErrors() {
	for _, e := range a.errors {
		if e.isExpected || errcode.IsTransient(e.code) {
			continue
		}
		a.result.NumErrors++
		if len(a.result.Errors) < maxErrors {
			a.result.Errors = append(a.result.Errors, e.text)
		}
	}
}

// runSubmission runs the lines of src as the prompt would.
func (a *attempt) runSubmission(src []byte) {
	lines := splitLines(src)
	var reader input.Reader
	a.result.IsEmpty = true
	for numDone := 0; numDone < len(lines) && !a.sess.Quit(); {
		reader.ContinueAfter(numDone)
		reader.SetNames(a.sess.Tooling().Names())
		unit := readUnit(&reader, lines[numDone:])
		if err := unit.FirstError(); err != nil && unit.Last > unit.First {
			numDone = lastRejectedLine(unit, lines)
			a.addRejection(unit.First, numDone, err)
			// In the postgres dialect, the error aborts the open transaction.
			a.sess.Execute(lang.Statement{Pos: err.Pos, Session: err.Session, Node: lang.Invalid{Err: err}}, a.place())
			continue
		}
		a.result.IsEmpty = a.result.IsEmpty && len(unit.Stmts) == 0
		a.runLine(unit.Stmts)
		numDone = unit.Last
	}
}

// readUnit returns the first unit of lines.
func readUnit(reader *input.Reader, lines []string) input.Unit {
	for unit := range reader.Read(lines) {
		return unit
	}
	return reader.End()
}

// lastRejectedLine returns the last line that the syntax error of a unit costs. That is its first line, because
// SQL without its semicolon has taken the student's next statements for its continuation. But the lines of a body
// must not run, so the error costs those too, and the following lines that are no statements by themselves, such as
// LANGUAGE sql.
func lastRejectedLine(unit input.Unit, lines []string) int {
	if !unit.HasBody() {
		return unit.First
	}
	last := unit.BodyEnd
	for i := last; i < unit.Last; i++ {
		stmts, errs := lang.ParseLine(lines[i], i+1)
		if len(errs) > 0 && lang.OpenSQL(lines[i]) == "" {
			last = i + 1
		} else if len(stmts) > 0 {
			break
		}
	}
	return last
}

// addRejection records the syntax error that has cost the lines from first to last. It names them before the
// message, which may be cut.
func (a *attempt) addRejection(first, last int, err *lang.Error) {
	message := err.Message
	if last > first {
		message = fmt.Sprintf("lines %d to %d were skipped: %s", first, last, message)
	}
	a.addError(first, err.Code, message)
}

// runLine runs one line of the submission.
func (a *attempt) runLine(stmts []lang.Statement) {
	a.sess.Line(stmts, func(rest []lang.Statement) bool {
		a.sess.Stream(rest[0], a.place(), a.trackError)
		return !a.sess.Quit()
	})
}

// trackError records the error of a statement, and marks it if an EXPECT then matches it. EXPECT
// tests the session's last result, so the error stands once another statement has replaced that
// result.
func (a *attempt) trackError(r *session.Result) {
	a.log.record(a.sess, r)
	a.noteChangedFile(r)
	_, isExpectation := r.Stmt.(lang.Expect)
	last, hasFailed := a.lastError[r.Session]
	switch {
	case r.File != a.result.File: // from a file that the submission has sourced
	case r.Error != nil && isExpectation:
		a.addError(r.Line, r.Error.Code, r.Error.Message)
	case r.Error != nil:
		a.lastError[r.Session] = len(a.errors)
		a.addError(r.Line, r.Error.Code, r.Error.Message)
	case isExpectation && hasFailed:
		a.errors[last].isExpected = true
	case !lang.RowOf(r.Stmt).Does.Has(trait.KeepsLastResult):
		delete(a.lastError, r.Session)
	}
}

// place returns the location of the submission's statements. Dir is explicit, because package
// session takes a file name that starts with -e for a script on the command line, whose paths are
// relative to the working directory.
func (a *attempt) place() session.Place {
	return session.Place{File: a.result.File, Dir: filepath.Dir(a.result.File)}
}

func (a *attempt) addError(line int, code, message string) {
	text := clip(fmt.Sprintf("line %d: %s: %s", line, code, message))
	a.errors = append(a.errors, lineError{code: code, text: text})
}

const taskNotRun = "the rubric has stopped before the end of this task."

// runTask runs all statements of a task. It fails if an expectation does not hold. Its errors are
// judged after the last task, since the next task may begin with their expectation.
func (a *attempt) runTask(t Task) TaskResult {
	outcome := TaskResult{Passed: true}
	checks := query{candidates: candidates{}}
	last := session.Result{Statement: "the previous line"}
	mayHaveMissedEvent := false
	for _, st := range t.stmts {
		fail := func(reason string) {
			if line := st.Pos.Line; reason != "" && outcome.Passed {
				outcome = TaskResult{Output: clip(cmp.Or(a.rubric.hints[line], reason)),
					Cause: clip(fmt.Sprintf("%s:%d: %s", a.rubric.File, line, reason))}
			}
		}
		if a.rubric.kinds[st.Pos.Line] != "" || variableIn(st) != "" {
			if outcome.Passed {
				fail(a.check(t, st, &checks, &last))
			}
			if a.rubric.kinds[st.Pos.Line] == kindNoEvent && a.log.hasGap {
				mayHaveMissedEvent = true
			}
			if _, isEvent := a.rubric.patterns[st.Pos.Line]; !isEvent {
				a.rubricErrors.expect(last.Session)
			}
			continue
		}
		results := a.runRubricStatement(st)
		isCutShort := a.sess.Quit() || (isExpect(st) && len(results) == 0)
		if isCutShort && outcome.Passed { // the student has made no mistake, so no hint applies
			outcome = TaskResult{Output: taskNotRun, Cause: clip(fmt.Sprintf("%s:%d: %s", a.rubric.File, st.Pos.Line, taskNotRun))}
		}
		for _, result := range results {
			r := &result
			if _, isExpectation := r.Stmt.(lang.Expect); isExpectation && r.Error != nil {
				fail(r.Error.Message)
			}
			a.rubricErrors.track(r)
			if outcome.Passed && failsTask(r) {
				a.rubricErrors.add(r, st.Pos.Line)
			}
			outcome.addLimitsOfCheck(r)
			if !r.Resumed && r.By == "" && !lang.RowOf(r.Stmt).Does.Has(trait.KeepsLastResult) {
				last = *r
			}
		}
	}
	if mayHaveMissedEvent && outcome.Passed {
		reason := verdict.Explain([]verdict.Limit{verdict.DroppedEvents{}}) + "."
		outcome = TaskResult{Output: reason, Cause: reason}
	}
	exceedsLimit := t.hasPatterns && (checks.steps > maxSteps || a.log.hasGap)
	if !outcome.Passed && exceedsLimit {
		a.result.Limit = "there are too many events to check a task"
	}
	return outcome
}

// check evaluates an expectation of task t that EXPECT cannot, and returns why it does not hold, or "". last
// is the result before it.
func (a *attempt) check(t Task, st lang.Statement, q *query, last *session.Result) (failure string) {
	r, log := a.rubric, a.log
	if t.hasPatterns {
		log.update()
	}
	kind, expect := r.kinds[st.Pos.Line], st.Node.(lang.Expect)
	problem := last.CheckNodes(expect)
	if kind == kindEvent || kind == kindNoEvent {
		problem = checkNodes(expect, log.names, nodeColumns...)
	}
	if problem != "" {
		return problem
	}
	switch kind {
	case kindNoRow:
		failure = findRow(expect, last)
	case kindEvent, kindNoEvent:
		failure = q.add(r.patterns[st.Pos.Line].forNodes(log.names), log.events)
	default: // a row of a table, with a variable
		if failure = q.candidates.narrow(st, last); failure != "" || !t.hasPatterns {
			return failure
		}
		// The transaction must also be one that the task's events allow.
		begins := []term{{column: colOp, relation: "=", value: "begin"}, {column: colTxn, relation: "=", value: variableIn(st)}}
		failure = q.add(pattern{alternatives: [][]term{begins}}, log.events)
	}
	if failure == "" {
		return ""
	}
	want := strings.TrimPrefix(lang.Canonical(expect), "EXPECT")
	return fmt.Sprintf("expected%s, but %s.", strings.TrimRight(" "+kind, " ")+want, failure)
}

package grade

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"conclave/engine/protocol/nodename"
	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/text/lazy"
	"conclave/util/text/textfile"
)

// A rubric is a .kv script that comments divide into parts. The statements before "# submission"
// are the set-up, and the student's script runs at that line. Each "# task (2 points): NAME" starts
// a task, whose expectations (EXPECT, or "=> value") test what the script has left behind.

// Rubric is a parsed rubric.
type Rubric struct {
	File   string
	Source []byte
	Tasks  []Task

	setup      []lang.Statement // before the submission
	prologue   []lang.Statement // between the submission and the first task
	markerLine int              // the line of `# submission`

	// By line:
	hints    map[int]string  // the hint in force
	kinds    map[int]string  // the keyword of an EVENT, NO EVENT or NO ROW
	patterns map[int]pattern // of an EVENT or NO EVENT

	// warnings has the mistakes with which the rubric of an old link still opens.
	warnings []string

	// listsEvents makes each Result include the event log.
	listsEvents bool
	allowed     sharedFiles // by --allow
}

// Task is a part of a rubric that earns its points if all of its expectations hold.
type Task struct {
	Name   string
	Points float64

	line        int // of its marker
	stmts       []lang.Statement
	hasPatterns bool
}

const taskSyntax = "# task (2 points): NAME"

var (
	submissionMarker = lazy.Regexp(`(?i)^#\s*submission\s*(#.*)?$`)
	taskMarker       = lazy.Regexp(
		`(?i)^#\s*task\s*\(\s*(\d{1,6}(?:\.\d{1,4})?)\s*points?\s*\)\s*:\s*(\S.*)$`)
	hintMarker = lazy.Regexp(`(?i)^#\s*hint\s*:\s*(\S.*)$`)
	// The pair after the keyword tells it from a line of SQL that starts with a column named event.
	patternKeyword = lazy.Regexp(`(?i)^[\s\pZ]*(event|no[\s\pZ]+(?:event|row))([\s\pZ]+\w+!?=.*)`)
)

// ParseRubric parses and checks a rubric. Each error starts with a position in the file.
func ParseRubric(file string, src []byte) (*Rubric, error) { return ParseRubricFor(file, src, "") }

// ParseRubricFor is ParseRubric for a rubric that starts on a cluster whose nodes have the given names.
func ParseRubricFor(file string, src []byte, names nodename.Table) (*Rubric, error) {
	src = textfile.Decode(src)
	r := &Rubric{File: file, Source: src, hints: map[int]string{}, kinds: map[int]string{},
		patterns: map[int]pattern{}}
	if bad := textfile.Check(src); bad != nil { // the parser does not see the lines of patterns
		return nil, r.errorAt(bad.Line, "%s", bad.Message())
	}
	stmts, syntaxErrs := lang.ParseFileFor(file, r.script(), names)
	if len(syntaxErrs) > 0 {
		errs := make([]error, len(syntaxErrs))
		for i, e := range syntaxErrs {
			errs[i] = e
		}
		return nil, errors.Join(errs...)
	}
	if err := r.readMarkers(); err != nil {
		return nil, err
	}
	if err := cmp.Or(r.checkComments(stmts), r.checkOKs(stmts), r.checkNodes(stmts)); err != nil {
		return nil, err
	}
	for _, st := range stmts {
		if st.Pos.Line > r.markerLine {
			st.Format = 0 // only the set-up can be a saved run
		}
		task := r.taskAt(st.Pos.Line)
		if err := r.checkAllowed(st); err != nil {
			return nil, err
		}
		switch {
		case st.Pos.Line < r.markerLine:
			r.setup = append(r.setup, st)
		case task >= 0:
			r.Tasks[task].stmts = append(r.Tasks[task].stmts, st)
		case isExpect(st):
			return nil, r.errorAt(st.Pos.Line, "this expectation is in no task: put `%s` above it",
				taskSyntax)
		default:
			r.prologue = append(r.prologue, st)
		}
	}
	for i, t := range r.Tasks {
		if !slices.ContainsFunc(t.stmts, r.mayExpect) {
			return nil, r.errorAt(t.line, "this task has no expectation: add one with =>")
		}
		if err := cmp.Or(r.checkVariables(t), r.readPatterns(&r.Tasks[i]), r.spellRows(t)); err != nil {
			return nil, err
		}
	}
	if err := r.checkPrologue(); err != nil {
		return nil, err
	}
	return r, nil
}

// lastUncheckedFormat is the last format of links whose rubrics were accepted with a line that cannot work.
const lastUncheckedFormat = 7

// refuse returns the error for a problem in a line, or nil for none. A student cannot correct the rubric of a link, so
// in one that an earlier release has made, the problem is only a warning.
func (r *Rubric) refuse(line int, problem error) error {
	if problem == nil {
		return nil
	}
	err := r.errorAt(line, "%v", problem)
	if page := webpage.Current; page != nil && page.FormatOf(r.File) <= lastUncheckedFormat {
		r.warnings = append(r.warnings, err.Error())
		return nil
	}
	return err
}

// walk returns the statements that stmts can run. The web page does not look into sourced files, since a student
// cannot correct the rubric of a link.
func (r *Rubric) walk(stmts ...lang.Statement) (all []lang.Statement) {
	var load lang.SourceLoader
	if webpage.Current == nil {
		load = session.SourceLoader(readRubricFile)
	}
	for _, st := range lang.Walk(r.File, stmts, load) {
		all = append(all, st)
	}
	return all
}

// checkAllowed refuses a statement that would end the grading, or replace the student's run.
func (r *Rubric) checkAllowed(outer lang.Statement) error {
	for file, st := range lang.Walk(r.File, []lang.Statement{outer}, session.SourceLoader(readRubricFile)) {
		_, isQuit := st.Node.(lang.Quit)
		var problem string
		switch {
		case isQuit:
			problem = "a rubric cannot QUIT"
		case outer.Pos.Line < r.markerLine || !lang.ReplaysRun(st.Node):
			continue
		case lang.Keyword(st.Node) == "BACK":
			problem = "a rubric cannot go BACK after the submission"
		default:
			problem = "a rubric cannot run " + lang.Keyword(st.Node) + " after the submission"
		}
		if file != r.File {
			problem += fmt.Sprintf(", also not through SOURCE (%s:%d)", lang.Escape(file), st.Pos.Line)
		}
		return r.refuse(outer.Pos.Line, errors.New(problem))
	}
	return nil
}

// checkPrologue refuses a CHECK that cannot cost points, because it is in no task and the first task does not begin
// with its expectation. The web page accepts it, since a student cannot correct the rubric of a link.
func (r *Rubric) checkPrologue() error {
	first := r.Tasks[0].stmts[0]
	_, isPattern := r.patterns[first.Pos.Line]
	for i, st := range r.prologue {
		isCheck := slices.ContainsFunc(r.walk(st), func(inner lang.Statement) bool {
			_, is := inner.Node.(lang.Check)
			return is
		})
		// A scheduled CHECK fails the statement during which it runs, which can be one of a task.
		_, isScheduled := st.Node.(lang.After)
		isTested := i == len(r.prologue)-1 && isExpect(first) && !isPattern
		if isCheck && !isScheduled && !isTested && webpage.Current == nil {
			return r.errorAt(st.Pos.Line, "this CHECK is in no task, so it cannot cost points: move it below a line `%s`",
				taskSyntax)
		}
	}
	return nil
}

// hasEventTerm reports whether some EVENT or NO EVENT has a term that satisfies is.
func (r *Rubric) hasEventTerm(is func(term) bool) bool {
	for _, p := range r.patterns {
		if p.hasTerm(is) {
			return true
		}
	}
	return false
}

// taskAt returns the index of the task that contains a line, or -1 if the line precedes the first task.
func (r *Rubric) taskAt(line int) int {
	next, _ := slices.BinarySearchFunc(r.Tasks, line, func(t Task, line int) int { return cmp.Compare(t.line, line) })
	return next - 1
}

// checkNodes refuses node=n2 for a named node. Left to the run, it would cost every student the task.
func (r *Rubric) checkNodes(stmts []lang.Statement) error {
	isAfterData := false // the latest result may have a column or a key that is called node
	for _, st := range stmts {
		expect, isExpect := st.Node.(lang.Expect)
		kind := r.kinds[st.Pos.Line]
		if !isExpect {
			isAfterData = lang.TreeOf(st.Node) != nil || !lang.RowOf(st.Node).Does.Has(lang.Inspects)
			continue
		}
		var columns []string
		if kind == kindEvent || kind == kindNoEvent {
			columns = nodeColumns
		} else if !isAfterData {
			columns = []string{"node"} // only a result shows which other columns hold nodes
		}
		if problem := checkNodes(expect, st.Names(), columns...); problem != "" {
			if err := r.refuse(st.Pos.Line, errors.New(problem)); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkOKs refuses a lower-case ok after a GET or a SELECT. Left to the run, it would cost every student the task.
func (r *Rubric) checkOKs(stmts []lang.Statement) error {
	current, isAfterRead := "", map[string]bool{} // by session
	for _, st := range stmts {
		name := cmp.Or(st.Session, current)
		switch node := st.Node.(type) {
		case lang.Use:
			current = node.Session
		case lang.Get, lang.Select:
			isAfterRead[name] = true
		default:
			if st.Spelling.HasLowerCaseOK && isAfterRead[name] {
				return r.errorAt(st.Pos.Line, "%s", result.AmbiguousOK)
			}
			isAfterRead[name] = isAfterRead[name] && lang.RowOf(node).Does.Has(trait.KeepsLastResult)
		}
	}
	return nil
}

// script returns the rubric with EXPECT in place of the keywords that only a rubric has, and
// records those in r.kinds.
func (r *Rubric) script() []byte {
	lines := r.linesWithMigratedSetup()
	for i, line := range lines {
		if m := patternKeyword().FindStringSubmatch(line); m != nil {
			r.kinds[i+1] = strings.ToUpper(strings.Join(strings.Fields(m[1]), " "))
			lines[i] = "EXPECT" + m[2]
		}
	}
	return []byte(strings.Join(lines, "\n"))
}

// linesWithMigratedSetup returns the lines of the rubric. If it began as a saved run, its set-up is migrated. The
// header of SAVE is removed, because the tasks must be met exactly.
func (r *Rubric) linesWithMigratedSetup() []string {
	lines := splitLines(r.Source)
	isMarker := func(line string) bool { return submissionMarker().MatchString(plainText(line)) }
	setup := lines[:max(0, slices.IndexFunc(lines, isMarker))]
	copy(setup, strings.Split(lang.WithoutHeader(lang.Migrate(strings.Join(setup, "\n"))), "\n"))
	return lines
}

// readPatterns parses the EVENT, NO EVENT and NO ROW lines of a task.
func (r *Rubric) readPatterns(t *Task) error {
	bound, lines := map[string]bool{}, splitLines(r.Source)
	for i, st := range t.stmts {
		line, kind := st.Pos.Line, r.kinds[st.Pos.Line]
		if kind == "" {
			bound[variableIn(st)] = true
			continue
		}
		if i > 0 && t.stmts[i-1].Pos.Line == line {
			return r.errorAt(line, "%s needs a line of its own", kind)
		}
		p, err := parsePattern(kind, st.Node.(lang.Expect), bound)
		if err != nil {
			return r.errorAt(line, "%v", err)
		}
		problem := checkBars(lines[line-1])
		if kind != kindNoRow {
			problem = cmp.Or(problem, p.spell())
			r.patterns[line], t.hasPatterns = p, true
		}
		if err := r.refuse(line, problem); err != nil {
			return err
		}
	}
	return nil
}

// plainText undoes what pasting from a web page or a word processor does to a line: it has spaces
// of other kinds, invisible characters and full-width punctuation.
func plainText(line string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case strings.ContainsRune("\u00ad\u200b\u200e\u200f\u2060\ufeff", r):
			return -1
		case strings.ContainsRune("（）：", r):
			return r - '：' + ':'
		}
		return r
	}, line))
}

func isExpect(st lang.Statement) bool {
	_, is := st.Node.(lang.Expect)
	return is
}

// mayExpect reports whether a statement is an expectation, or sources a file that has one or is not known.
func (r *Rubric) mayExpect(st lang.Statement) bool {
	all := r.walk(st)
	_, isSource := st.Node.(lang.Source)
	return slices.ContainsFunc(all, isExpect) || (isSource && len(all) == 1)
}

// readMarkers finds the submission marker, the tasks and the hints.
func (r *Rubric) readMarkers() error {
	hint := ""
	for i, line := range splitLines(r.Source) {
		line = plainText(line)
		if m := hintMarker().FindStringSubmatch(line); m != nil {
			hint = m[1]
		}
		r.hints[i+1] = hint
		switch task := taskMarker().FindStringSubmatch(line); {
		case submissionMarker().MatchString(line) && r.markerLine > 0:
			return r.errorAt(i+1, "`# submission` is already on line %d", r.markerLine)
		case submissionMarker().MatchString(line):
			r.markerLine = i + 1
		case task != nil && r.markerLine == 0:
			return r.errorAt(i+1, "a line `# submission` must come before the first task")
		case task != nil:
			points, _ := strconv.ParseFloat(task[1], 64) // the pattern admits only numbers
			r.Tasks = append(r.Tasks, Task{Name: task[2], Points: points, line: i + 1})
			hint = ""
		case nearTaskMarker().MatchString(line):
			return r.errorAt(i+1, "write a task marker as `%s`", taskSyntax)
		}
	}
	switch {
	case r.markerLine == 0:
		return r.errorAt(1, "the rubric has no line `# submission`")
	case len(r.Tasks) == 0:
		return r.errorAt(r.markerLine, "no task follows: start each with `%s`", taskSyntax)
	}
	return nil
}

func splitLines(src []byte) []string {
	return strings.Split(string(src), "\n")
}

func (r *Rubric) errorAt(line int, format string, args ...any) error {
	return fmt.Errorf("%s:%d: %s", lang.Escape(r.File), line, fmt.Sprintf(format, args...))
}

// MaxScore returns the sum of the points of all tasks.
func (r *Rubric) MaxScore() (sum float64) {
	for _, t := range r.Tasks {
		sum = addPoints(sum, t.Points)
	}
	return sum
}

func formatPoints(points float64) string { return strconv.FormatFloat(points, 'f', -1, 64) }

// earned returns the points that a result has for task i.
func (r *Rubric) earned(res Result, i int) float64 {
	if res.Tasks[i].Passed {
		return r.Tasks[i].Points
	}
	return 0
}

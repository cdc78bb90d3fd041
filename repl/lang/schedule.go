package lang

import (
	"fmt"
	"slices"
	"unicode/utf8"

	"conclave/repl/lang/notation"
	"conclave/repl/lang/play"
	"conclave/util/text/lazy"
)

// Schedule is SCHEDULE steps [TO file]. It has at least one step, and no step follows the commit or
// abort of its transaction.
type Schedule struct {
	Steps []Action
	File  string

	IsPartial bool // the steps end with an ellipsis

	// Begins holds the begin steps, which are not among Steps.
	Begins []BeginStep
}

// Action is a step of a schedule.
type Action struct {
	Kind byte // 'r', 'w', 'c' or 'a'; or 'S', 'X' or 'U' for a shared lock, an exclusive lock or an unlock
	Txn  int
	Item string // the data item of a step that is no commit or abort
}

// Ends reports whether a is a commit or an abort.
func (a Action) Ends() bool { return a.Kind == 'c' || a.Kind == 'a' }

// IsLocking reports whether a is a lock or an unlock.
func (a Action) IsLocking() bool {
	return a.Kind == play.LockShared || a.Kind == play.LockExclusive || a.Kind == notation.Unlock
}

// String returns the step in textbook notation.
func (a Action) String() string {
	if a.Ends() || a.Kind == play.Begin {
		return fmt.Sprintf("%c%d", a.Kind, a.Txn)
	}
	return fmt.Sprintf("%c%d(%s)", a.Kind, a.Txn, a.Item)
}

// MaxSteps is the maximum number of steps in a schedule.
const MaxSteps = notation.MaxSteps

// endOfSteps matches what ends the steps: =>, a comment, TO, or, in its group, another SCHEDULE.
var endOfSteps = lazy.Regexp(`=>|(?:^|[ \t;])(?:#|--(?:[^>]|$)|[Tt][Oo](?:[ \t]|$))|(;\s*(?:\w+:\s*)?(?i:SCHEDULE)\s[^:=])`)

// steps lexes the text after SCHEDULE or PLAY, including semicolons, as one token.
func (l *lexer) steps(t *token) {
	whole := l.src
	if end := endOfSteps().FindStringSubmatchIndex(whole[l.i:]); end != nil {
		startsStatement := end[2] >= 0
		if whole[l.i+end[0]] == ';' && !startsStatement {
			end[0]++
		}
		l.src = whole[:l.i+end[0]]
	}
	l.rest(t)
	l.src, l.afterSchedule = whole, false
}

func hasValidStatement(stmts []Statement) bool {
	return slices.ContainsFunc(stmts, func(st Statement) bool {
		_, isInvalid := st.Node.(Invalid)
		return !isInvalid
	})
}

// isBareSchedule reports whether a line, which has parsed to stmts, is a schedule without a keyword.
func isBareSchedule(line string, stmts []Statement) bool {
	isMisspeltSQL := func(st Statement) bool {
		bad, isInvalid := st.Node.(Invalid)
		return isInvalid && bad.Err.InSQL && bad.Err.Meant != ""
	}
	if hasValidStatement(stmts) || slices.ContainsFunc(stmts, isMisspeltSQL) || !notation.NamesTxn(line) {
		return false
	}
	steps, _ := notation.ParsePlay(line, "")
	return len(steps) > 1
}

// exerciseLine matches the header of a table of steps, and a line that has a step such as r1(A) or R(A).
var exerciseLine = lazy.Regexp(`^[\s|]*(?i:(?:time|step)[\s|]+)?T[0-9]+:?[\s|]+T[0-9]|(?:^|[\s|:])(?i:[rw]|read|write)[0-9]* ?\(\pL\w*\)`)

// isPartOfExercise reports whether a line, which has parsed to stmts, seems to be copied from an exercise.
func isPartOfExercise(line string, stmts []Statement) bool {
	bad, isInvalid := stmts[0].Node.(Invalid)
	if !isInvalid || bad.Err.InSQL || bad.Err.isStep {
		return false
	}
	return !hasValidStatement(stmts) && !hasKeyword().MatchString(line) && exerciseLine().MatchString(line)
}

var sentenceLine = lazy.Regexp(`^\s*\p{Lu}\p{Ll}+ .*\w[.?]\s*$`)

// isSentence reports whether a line, which has parsed to stmts, is prose.
func isSentence(line string, stmts []Statement) bool {
	bad, isInvalid := stmts[0].Node.(Invalid)
	return isInvalid && !bad.Err.InSQL && !hasValidStatement(stmts) && sentenceLine().MatchString(line)
}

var hasKeyword = lazy.Regexp(`\b(?:PLAY|SCHEDULE)\b|^\s*(?:\w+:\s*)?(?:play|schedule)\b`)

const splitSchedule = "the schedule above lacks these steps, so ignore its result: put all steps on one line. " + whereToPaste

const sentenceAfterSchedule = "the result of the schedule above does not take this sentence into account. " + whereToPaste

const whereToPaste = "Paste a whole exercise in the DASHBOARD, or run conclave schedule < FILE in a shell"

// endsInSchedule reports whether the last statement of a line is SCHEDULE or PLAY.
func endsInSchedule(stmts []Statement) bool {
	switch stmts[len(stmts)-1].Node.(type) {
	case Schedule, play.Stmt:
		return true
	}
	return false
}

// ParseSteps parses the steps of a schedule. at is the position of text, for errors.
func ParseSteps(text string, at Pos) (steps []Action, err *Error) {
	st, err := ParseSchedule(text, at)
	return st.Steps, err
}

// ParseSchedule is like ParseSteps, but also notes a final ellipsis.
func ParseSchedule(text string, at Pos) (Schedule, *Error) {
	parsed, err := notation.ParseSchedule(text)
	st := NewSchedule(parsed)
	st.IsPartial = notation.IsPartial(text)
	return st, locateStepError(err, text, at)
}

// locateStepError converts an error in the steps text, whose position is at. It returns nil for nil.
func locateStepError(err *notation.Error, text string, at Pos) *Error {
	if err == nil {
		return nil
	}
	if err.Word == "" {
		at.Col += utf8.RuneCountInString(text)
		return &Error{Pos: at, Code: CodeSyntax, Message: err.Problem}
	}
	at.Col += utf8.RuneCountInString(text[:err.Offset])
	return &Error{Pos: at, Code: CodeSyntax, Message: fmt.Sprintf("%s at column %d %s", clip(err.Word), at.Col, err.Problem)}
}

func (Schedule) read(c *cursor) Stmt {
	at := c.peek().pos
	s, err := ParseSchedule(c.rawText(nil), at)
	if err != nil {
		c.failf(err.Pos, "%s", err.Message)
	}
	if c.accept("TO") {
		s.File = c.name(kindOfName["file"])
	}
	return s
}

func (s Schedule) write(w *writer) {
	for _, step := range s.StepsWithBegins() {
		w.emit(step.String())
	}
	if s.IsPartial {
		w.emit("...")
	}
	if s.File != "" {
		w.emit("TO")
		w.data(s.File)
	}
}

func (s Schedule) limits(l *limits) {
	l.steps(len(s.Steps))
	for _, step := range s.Steps {
		l.prefix(step.Item)
	}
}

// steps checks the length of a schedule.
func (l *limits) steps(n int) {
	if n > MaxSteps {
		l.failf("a schedule can have at most %d steps, not %d", MaxSteps, n)
	}
}

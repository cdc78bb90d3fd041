// Package pasted reads the schedules of an exercise. Textbooks print a schedule as a list, or as a table with a
// column or a row for each transaction:
//
//	T1: read A      T1    | T2        T1: R(A)       W(A)
//	T2: write A     R(A)  |           T2:       W(A)
//	T1: write A           | W(A)
//	                W(A)  |
//
// The reader works in three passes:
//
//  1. It finds every step, with its line and column, by the parser of SCHEDULE (markup.go, tokens.go).
//  2. It gives each step a transaction and a block, which is a table or a list (table.go, lists.go).
//  3. It decides whether each block is a schedule, or only repeats steps of one (schedules.go).
//
// Prose is told from steps by its shape (sentences.go, prose.go). The reader takes no event from
// prose, and returns it so that the user sees what was not read (unread.go). It only looks there
// for premises such as initial values (premises.go).
//
// The reader refuses an exercise if a step is misspelt or left over, or if its transaction or its
// schedule would be a guess.
package pasted

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/lang/input"
	"conclave/repl/lang/notation"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// Exercise is what Read has found in a text.
type Exercise struct {
	Schedules []Schedule
	Notes     []string // what the reader has assumed
	Unread    []Unread
}

// Schedule is one schedule of an exercise.
type Schedule struct {
	Label string // a valid session name, unique in the exercise
	Line  int    // of the first step
	Stmt  lang.Stmt
}

// reader reads one exercise.
type reader struct {
	text        string // without markup
	lines       []*line
	scanner     scanner
	isPlay      bool
	isNarrated  bool     // the reads and writes are all in words, as in "T1 reads A"
	numAccesses int      // the reads, writes and locks in the text
	partialTerm string   // the words with which the text calls its schedules partial, or ""
	letters     string   // of the names such as TA, in the order of their numbers
	repeats     []*token // steps outside the schedules, which must also occur in one
	notes       []string // what the reader has assumed
	err         error    // the first refusal
}

func newReader(text string, isPlay bool) *reader {
	r := &reader{lines: plainLines(text), isPlay: isPlay}
	r.text = joinLines(r.lines)
	r.partialTerm = partialTerm().FindString(r.text)
	r.scanner = scanner{finder: notation.NewFinder(r.text, isPlay), hasTimes: upperName().MatchString(r.text)}
	for _, l := range r.lines {
		r.scanner.scan(l, 8)
	}
	accesses := sentence(filter(stepsIn(r.lines...), (*token).isAccess))
	r.numAccesses = len(accesses)
	r.isNarrated = !accesses.hasNotation() && !slices.ContainsFunc(r.lines, (*line).hasPrefixedStep)
	return r
}

// refuse records an error that quotes the line of t. The problem is the rest of a sentence that begins with t.
func (r *reader) refuse(t *token, problem string) {
	if r.err == nil {
		quoted := phrase.Cut(oneLine(t.line.source), 50)
		r.err = fmt.Errorf(`line %d, "%s": "%s" %s`, t.line.number, quoted, phrase.Cut(t.text, 30), problem)
	}
}

func (r *reader) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(r.notes, text) {
		r.notes = append(r.notes, text)
	}
}

// Read reads an exercise. The statement of each schedule is a lang.Schedule.
func Read(text string) (Exercise, error) {
	const maxSize = 64 << 10
	if len(text) > maxSize {
		return Exercise{}, fmt.Errorf("the exercise is larger than %d KiB: divide it", maxSize>>10)
	}
	r := newReader(text, false)
	schedules, err := r.read()
	return Exercise{Schedules: schedules, Notes: r.notes, Unread: r.unread()}, err
}

var (
	keyword = lazy.Regexp(`^(?: *|(.*?[;:]) *)(?i:(PLAY)|SCHEDULE)(?: |\b)`)
	// labelAtStart matches "Schedule B:", whose first word is both the keyword and a part of the label.
	labelAtStart = lazy.Regexp(`^ *Schedule +[A-SU-Z0-9][0-9]* *[:\n]`)
	// noStatement matches the start of a table row or a step, and that of a sentence such as "Why?" or "Select one".
	noStatement = lazy.Regexp(`^\s*(?:\w+: *)?(?:\w* *\||\pL[0-9]*[([]|\p{Lu}\p{Ll})`)
)

// Schedules returns one line with a statement for each schedule in a paste. typed is the line before the paste.
// It returns "" if the paste is something else, such as a script. The note says what was assumed or left out.
func Schedules(typed, paste string) (statements, note string, err error) {
	text := strings.TrimRight(typed+paste, "\n")
	var head, beforeKeyword string
	var isPlay bool
	if m := keyword().FindStringSubmatch(text); m != nil && !labelAtStart().MatchString(text) {
		head, beforeKeyword = m[0], m[1]
		isPlay = m[2] != ""
	}
	if (head == "" && strings.TrimSpace(typed) != "") || isScript(text) {
		return "", "", nil
	}
	r := newReader(text[len(head):], isPlay)
	steps := stepsIn(r.lines...)
	isExercise := (head != "" && len(steps) > 0) || len(filter(steps, (*token).isAccess)) > 1
	if !isExercise || slices.ContainsFunc(r.lines, (*line).isStatement) {
		hasOnlySteps := func(l string) bool { return notation.BeginsWithStep(l) && !isValid(l) }
		if head != "" && slices.ContainsFunc(strings.Split(text, "\n")[1:], hasOnlySteps) {
			err = errors.New("the paste mixes a schedule with statements: paste the schedule alone")
		}
		return "", "", err
	}
	if len(steps) > lang.MaxSteps {
		return "", "", fmt.Errorf("the paste has more than %d steps: paste one exercise at a time", lang.MaxSteps)
	}
	r.isPlay = isPlay || (head == "" && r.needsLockManager(steps))
	schedules, err := r.read()
	if err != nil {
		return "", "", err
	}
	if r.isPlay && len(schedules) > 1 {
		return "", "", errors.New("PLAY runs one schedule: paste one at a time")
	}
	setup := r.applyPremises(&schedules[0])
	var stmts []string
	for _, s := range schedules {
		stmt := lang.CanonicalFor(s.Stmt, "")
		if len(schedules) > 1 {
			stmt = s.Label + ": " + stmt
		}
		stmts = append(stmts, stmt)
	}
	statements = setup + strings.TrimSpace(beforeKeyword+" "+strings.Join(stmts, "; "))
	return statements, summarize(r.notes, r.unread()), nil
}

// isScript reports whether text has no syntax error. It stops at the first line that has one.
func isScript(text string) bool {
	var script input.Reader
	for unit := range script.Read(strings.Split(text, "\n")) {
		if unit.FirstError() != nil {
			return false
		}
	}
	return script.Held() == "" || isValid(lang.OneLine(script.Held()))
}

// isStatement reports whether l belongs to a script, and not to an exercise.
func (l *line) isStatement() bool {
	if !slices.ContainsFunc(l.tokens, (*token).isText) || noStatement().MatchString(l.source) {
		return false
	}
	if head := keyword().FindString(l.source); head != "" {
		return notation.BeginsWithStep(l.source[len(head):])
	}
	stmts, errs := lang.ParseLine(l.source, 1)
	return len(stmts) > 0 && len(errs) == 0 && !strings.HasSuffix(strings.TrimSpace(l.source), ":")
}

func isValid(line string) bool {
	_, errs := lang.ParseLine(line, 1)
	return len(errs) == 0
}

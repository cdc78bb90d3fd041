package lang

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"conclave/internal/sessionapi/play"
	"conclave/internal/text/lazy"
)

// This file parses schedules in the notations of textbooks and courses:
//
//	S1: r1(X); w2(X); c1.        T1:R(X), T2:W(X), T2:Commit
//	r1[x=50]...w2[x=10]...c2     $r_{1}(X) \to w_{2}(X)$

const (
	txnNumber = `([0-9]+|[₀-₉]+)`
	itemName  = `[\pL\pN_./:'-]+`
)

// endStep is the kind of a step such as e1 or end1, which is accepted and ignored.
const endStep = 'e'

var (
	// markup matches LaTeX. The first group holds the commands that separate steps.
	markup = lazy.Regexp(`^(?:(\\(?:[lc]?dots|to|(?:long)?rightarrow|q?quad|[lr]angle)\b|` +
		`\\[\\,;: ()[\]]|[$~&])|\\(?:math|text)[a-z]*|\\(?:left|right|operatorname|rm|it|bf)\b|` +
		`\\!|\\?[{}])`)
	stepGap = lazy.Regexp(`^(?:[\s,;→⟶.…⋯<>⟨⟩]|--?>)*`)
	// scheduleLabel matches the name or number before a schedule: "S1:", "History H =", "(a)", "1. ".
	scheduleLabel = lazy.Regexp(
		`^(?i:(?:schedule|history) *)?(?:[\pL\pN_'′]* *(?::=|[:=])|\(?[\pL\pN]\)|[0-9]+\. )`)
	// The parts of a step: txnPrefix matches the "T1:" of T1:R(X); stepVerb, stepTxn and stepArgs the
	// "r", "1" and "(X)" of r1(X); and txnArg the "T1," of r(T1, X).
	txnPrefix = lazy.Regexp(`^[Tt]_?` + txnNumber + ` *[:=]`)
	stepVerb  = lazy.Regexp(
		`^(?i:(?:read|write)(?:_item)?|commit|abort|rollback|begin|end|[rwcabe])`)
	stepTxn  = lazy.Regexp(`^ *_?(?:[Tt]_?)?` + txnNumber)
	stepArgs = lazy.Regexp(`^ *(?:\(((?:[^()]|\([^()]*\))*)\)|\[([^][]*)\])`)
	txnArg   = lazy.Regexp(`^[Tt]_?` + txnNumber + ` *(?:,|$)`)
	// itemArg matches an item with an optional value. After a comma that must be a number, so that
	// a second item is not ignored.
	itemArg = lazy.Regexp(`^(` + itemName + `?) *(?:(?::=|=|←|<-).+|, *[-+]?[0-9.]+)?$`)
	// secondAssignment matches the ", y=" of w1(x=1, y=2), which itemArg would take for a part of the value.
	secondAssignment = lazy.Regexp(`[,;] *` + itemName + ` *(?::=|=|←|<-)`)
	// numberArg matches what follows the item, if that is a number.
	numberArg = lazy.Regexp(`^ *(?::=|=|←|<-|,) *\+?(-?[0-9]+(?:\.[0-9]+)?)$`)
	stepWord  = lazy.Regexp(`^[^\s,;]+`)
)

// stepScanner reads the steps of a schedule from text without markup.
type stepScanner struct {
	text    string // the unread part of the source, without markup
	offsets []int  // the offset in the source of each byte of text, and of its end
	txn     string // the number in the latest prefix such as T1:, or ""

	acceptsLocks bool
}

func newStepScanner(source string) *stepScanner {
	s := new(stepScanner)
	var plain []byte
	for i := 0; i < len(source); {
		r, size := utf8.DecodeRuneInString(source[i:])
		var m []string
		if strings.ContainsRune(`\$~&{}`, r) {
			m = markup().FindStringSubmatch(source[i:])
		}
		switch {
		case strings.HasPrefix(source[i:], `\_`): // drop the backslash, and keep the underscore
		case m == nil:
			plain = utf8.AppendRune(plain, plainRune(r))
		case m[1] != "":
			plain = append(plain, ' ')
			size = len(m[0])
		default:
			size = len(m[0])
		}
		for len(s.offsets) < len(plain) {
			s.offsets = append(s.offsets, i)
		}
		i += size
	}
	s.text = string(plain)
	s.offsets = append(s.offsets, len(source))
	return s
}

// plainRune replaces Unicode spaces, full-width punctuation and the mathematical letters that
// are copied from a PDF.
func plainRune(r rune) rune {
	const firstMathLetter, lastMathLetter = 0x1d400, 0x1d6a3 // A to Z and a to z in each style
	switch {
	case unicode.Is(unicode.Zs, r):
		return ' '
	case strings.ContainsRune("（）［］，；：．＝", r):
		return r - '！' + '!'
	case r < firstMathLetter || r > lastMathLetter:
		return r
	case (r-firstMathLetter)%52 < 26:
		return 'A' + (r-firstMathLetter)%52
	}
	return 'a' + (r-firstMathLetter)%52 - 26
}

// offset returns the position of the unread text in the source.
func (s *stepScanner) offset() int { return s.offsets[len(s.offsets)-1-len(s.text)] }

// accept consumes a match of pattern, and returns it with its groups, or nil.
func (s *stepScanner) accept(pattern *regexp.Regexp) []string {
	m := pattern.FindStringSubmatch(s.text)
	if m != nil {
		s.text = s.text[len(m[0]):]
	}
	return m
}

// skipToStep skips separators and transaction prefixes, and reports whether text is left.
func (s *stepScanner) skipToStep() bool {
	for {
		s.accept(stepGap())
		m := s.accept(txnPrefix())
		if m == nil {
			return s.text != ""
		}
		s.txn = m[1]
	}
}

// ParseSteps parses the steps of a schedule. at is the position of text, for errors.
func ParseSteps(text string, at Pos) (steps []Action, err *Error) {
	parsed, err := parseSchedule(text, at, false)
	for _, step := range parsed {
		steps = append(steps, Action{Kind: step.Kind, Txn: step.Txn, Item: step.Item})
	}
	return steps, err
}

// parseSchedule is ParseSteps. For PLAY it also accepts locks, and keeps the begin steps.
func parseSchedule(text string, at Pos, isPlay bool) (steps []play.Step, err *Error) {
	s := newStepScanner(text)
	s.acceptsLocks = isPlay
	latest := map[int]play.Step{} // by transaction
	errorAt := func(offset int, format string, args ...any) *Error {
		at.Col += utf8.RuneCountInString(text[:offset])
		return &Error{Pos: at, Code: CodeSyntax, Message: fmt.Sprintf("%s at column %d %s",
			clip(stepWord().FindString(text[offset:])), at.Col, fmt.Sprintf(format, args...))}
	}
	// Skip the labels. "T1:" looks like one, but belongs to the first step.
	s.accept(stepGap())
	for !txnPrefix().MatchString(s.text) && s.accept(scheduleLabel()) != nil {
		s.accept(stepGap())
	}
	for s.skipToStep() {
		start := s.offset()
		step, problem := s.step()
		before, hasBegun := latest[step.Txn]
		switch {
		case problem != "":
			return nil, errorAt(start, "%s", problem)
		case step.Kind == endStep, step.Kind == play.Begin && (!isPlay || hasBegun):
			continue // a transaction begins with its first step
		case step.Kind == unlock && before.Ends():
			continue
		case step.Kind == unlock && strings.HasPrefix(strings.ToLower(text[start:]), "ul"):
			return nil, errorAt(start, updateLock) // textbooks use ul for an unlock or an update lock
		case step.Kind == unlock:
			return nil, errorAt(start, earlyUnlock)
		case before.Ends():
			return nil, errorAt(start, "comes after %v, which ended T%d", before, before.Txn)
		}
		steps = append(steps, step)
		latest[step.Txn] = step
	}
	if len(steps) == 0 {
		at.Col += utf8.RuneCountInString(text)
		return nil, &Error{Pos: at, Code: CodeSyntax, Message: "expected steps, as in r1(A) w2(A) c1 a2"}
	}
	return steps, nil
}

const notAStep = "is not a step: "

// usage returns the problem of a word that is no step at all.
func (s *stepScanner) usage() string {
	if s.acceptsLocks {
		return notAStep + "write r, w, S, X, c or a and a transaction number, as in r1(A) or c1. " +
			"The steps extend to the end of the line"
	}
	return notAStep + "write r, w, c or a and a transaction number, as in r1(A) or c1"
}

// verb consumes the verb of a step, and returns the step's kind or else the problem.
func (s *stepScanner) verb() (kind byte, problem string) {
	isLabel := scheduleLabel().MatchString(s.text)
	if !isLabel {
		lock := s.acceptLockVerb()
		switch {
		case lock == nil:
		case s.acceptsLocks:
			return lock.kind, lock.refusal
		case lock.kind == play.LockShared, lock.kind == play.LockExclusive:
			return 0, "is a lock: SCHEDULE classifies only reads and writes, but PLAY runs locks too"
		default:
			return 0, s.usage()
		}
	}
	verb := s.accept(stepVerb())
	switch {
	case verb == nil && isLabel:
		return 0, notAStep + "give one schedule at a time"
	case verb == nil:
		return 0, s.usage()
	case strings.EqualFold(verb[0], "rollback"):
		return play.Abort, ""
	}
	return lower(verb[0][0]), "" // a kind is the first letter of its verb
}

// step consumes a step, whose kind may also be unlock or endStep. If the step is not valid, it
// returns the problem as the rest of a sentence that begins with the step.
func (s *stepScanner) step() (step play.Step, problem string) {
	step.Kind, problem = s.verb()
	if problem != "" {
		return step, problem
	}
	number, args := s.txnAndArgs()
	if number == "" {
		number = s.txn
		next, _ := utf8.DecodeRuneInString(s.text)
		switch {
		case number == "" && step.Kind == unlock:
			return step, earlyUnlock
		case number == "", args == "" && unicode.IsLetter(next):
			return step, s.usage()
		}
	}
	n, err := strconv.ParseInt(strings.Map(plainDigit, number), 10, 32)
	step.Txn = int(n)
	hasItem := !step.Ends() && step.Kind != play.Begin && step.Kind != endStep
	item := itemArg().FindStringSubmatch(args)
	switch {
	case err != nil:
		return step, notAStep + "the transaction number is too large"
	case step.Kind == unlock: // it may name several items
	case !hasItem && args != "":
		return step, notAStep + "this step has no item: write " + step.String()
	case hasItem && (item == nil || secondAssignment().MatchString(args)):
		step.Item = "A" // for the example in the message
		return step, notAStep + "it needs one item in parentheses, as in " + step.String()
	case hasItem:
		step.Item = item[1]
	}
	if m := numberArg().FindStringSubmatch(args[len(step.Item):]); m != nil && step.Kind == play.Write {
		step.Value = m[1]
	}
	return step, ""
}

// plainDigit replaces a subscript digit.
func plainDigit(r rune) rune {
	if r >= '₀' {
		return r - '₀' + '0'
	}
	return r
}

// txnAndArgs consumes what follows the verb of a step. The transaction is given as in r1(A) or
// r(T1, A), or not at all.
func (s *stepScanner) txnAndArgs() (number, args string) {
	if !txnPrefix().MatchString(strings.TrimLeft(s.text, " ")) {
		if m := s.accept(stepTxn()); m != nil {
			number = m[1]
		}
	}
	if m := s.accept(stepArgs()); m != nil {
		args = strings.TrimSpace(m[1] + m[2])
	}
	m := txnArg().FindStringSubmatch(args)
	if m != nil && number == "" && s.txn == "" {
		return m[1], strings.TrimSpace(args[len(m[0]):])
	}
	return number, args
}

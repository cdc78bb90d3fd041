package lang

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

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

var (
	// markup matches LaTeX. The first group holds the commands that separate steps.
	markup = lazy.Regexp(`^(?:(\\(?:[lc]?dots|to|(?:long)?rightarrow|q?quad|[lr]angle)\b|` +
		`\\[\\,;: ()[\]]|[$~&])|\\(?:math|text)[a-z]*|\\(?:left|right|operatorname|rm|it|bf)\b|` +
		`\\!|\\?[{}])`)
	stepGap       = lazy.Regexp(`^(?:[\s,;→⟶.…⋯<>⟨⟩]|--?>)*`)
	scheduleLabel = lazy.Regexp(
		`^(?i:(?:schedule|history) *)?(?:[\pL\pN_'′]* *(?::=|[:=])|\(?[\pL\pN]\)|[0-9]+\. )`)
	txnPrefix = lazy.Regexp(`^[Tt]_?` + txnNumber + ` *[:=]`)
	stepVerb  = lazy.Regexp(
		`^(?i:(?:read|write)(?:_item)?|commit|abort|rollback|begin|end|[rwcabe])`)
	stepTxn  = lazy.Regexp(`^ *_?(?:[Tt]_?)?` + txnNumber)
	stepArgs = lazy.Regexp(`^ *(?:\(((?:[^()]|\([^()]*\))*)\)|\[([^][]*)\])`)
	txnArg   = lazy.Regexp(`^[Tt]_?` + txnNumber + ` *(?:,|$)`)
	// itemArg matches an item with an optional value. After a comma that must be a number, so that
	// a second item is not ignored.
	itemArg  = lazy.Regexp(`^(` + itemName + `?) *(?:(?::=|=|←|<-).+|, *[-+]?[0-9.]+)?$`)
	stepWord = lazy.Regexp(`^[^\s,;]+`)
)

// stepScanner reads the steps of a schedule from text without markup.
type stepScanner struct {
	text    string // the unread part of the source, without markup
	offsets []int  // the offset in the source of each byte of text, and of its end
	txn     string // the number in the latest prefix such as T1:, or ""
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
		case strings.HasPrefix(source[i:], `\_`):
		case m == nil:
			plain = utf8.AppendRune(plain, plainRune(r))
		case m[1] != "":
			plain, size = append(plain, ' '), len(m[0])
		default:
			size = len(m[0])
		}
		for len(s.offsets) < len(plain) {
			s.offsets = append(s.offsets, i)
		}
		i += size
	}
	s.text, s.offsets = string(plain), append(s.offsets, len(source))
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
	s, ends := newStepScanner(text), map[int]Action{}
	errorAt := func(offset int, format string, args ...any) *Error {
		at.Col += utf8.RuneCountInString(text[:offset])
		return &Error{Pos: at, Code: CodeSyntax, Message: fmt.Sprintf("%s at column %d %s",
			clip(stepWord().FindString(text[offset:])), at.Col, fmt.Sprintf(format, args...))}
	}
	for s.accept(stepGap()); !txnPrefix().MatchString(s.text) && s.accept(scheduleLabel()) != nil; {
		s.accept(stepGap())
	}
	for s.skipToStep() {
		start := s.offset()
		step, why := s.step()
		if why != "" {
			return nil, errorAt(start, "is not a step: %s", why)
		}
		if step.Kind == 'b' || step.Kind == 'e' {
			continue // a transaction begins with its first step
		}
		if end, ended := ends[step.Txn]; ended {
			return nil, errorAt(start, "comes after %v, which ended T%d", end, end.Txn)
		}
		if steps = append(steps, step); step.Ends() {
			ends[step.Txn] = step
		}
	}
	if len(steps) == 0 {
		at.Col += utf8.RuneCountInString(text)
		return nil, &Error{Pos: at, Code: CodeSyntax, Message: "expected steps, as in r1(A) w2(A) c1 a2"}
	}
	return steps, nil
}

// step consumes a step, whose kind may also be 'b' (begin) or 'e' (end). It returns a reason if the
// step is not valid.
func (s *stepScanner) step() (step Action, why string) {
	const usage = "write r, w, c or a and a transaction number, as in r1(A) or c1"
	isLabel := scheduleLabel().MatchString(s.text)
	verb := s.accept(stepVerb())
	if verb == nil && isLabel {
		return step, "give one schedule at a time"
	} else if verb == nil {
		return step, usage
	}
	step.Kind = lower(verb[0][0])
	if strings.EqualFold(verb[0], "rollback") {
		step.Kind = 'a'
	}
	number, args := s.txnAndArgs()
	if next, _ := utf8.DecodeRuneInString(s.text); number == "" {
		if number = s.txn; number == "" || args == "" && unicode.IsLetter(next) {
			return step, usage
		}
	}
	n, err := strconv.ParseInt(strings.Map(func(r rune) rune {
		if r >= '₀' {
			return r - '₀' + '0'
		}
		return r
	}, number), 10, 32)
	step.Txn = int(n)
	hasItem, item := step.Kind == 'r' || step.Kind == 'w', itemArg().FindStringSubmatch(args)
	switch {
	case err != nil:
		return step, "the transaction number is too large"
	case !hasItem && args != "":
		return step, fmt.Sprintf("this step has no item: write %c%d", step.Kind, n)
	case hasItem && item == nil:
		step.Item = "A"
		return step, "a read or a write needs one item in parentheses, as in " + step.String()
	case hasItem:
		step.Item = item[1]
	}
	return step, ""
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

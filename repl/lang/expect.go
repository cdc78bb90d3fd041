package lang

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang/trait"
	"conclave/util/text/kvtext"
)

// read parses the alternatives of EXPECT. With write and limits it implements customSyntax.
func (e Expect) read(c *cursor) Stmt {
	for {
		e.Alternatives = append(e.Alternatives, parseAlternative(c))
		if !c.more() || c.peek().kind != kPipe {
			// Record that | could have followed, for error messages and completion.
			c.want("|", "")
			return e
		}
		c.take()
	}
}

var expectWords = []ExpectWord{WordOK, WordCommitted, WordAborted, WordRolledBack, WordInDoubt,
	WordActive, WordUnknown, WordWaiting, WordNil, WordEmpty}

var expectOptions = append(ExpectWords(), "PASS", "ANOMALY")

// ExpectWords returns the keywords that can start an expectation.
func ExpectWords() []string {
	words := namesOf(expectWords, func(w ExpectWord) string { return string(w) })
	return append(words, "PHASES", "ROWS", "ERROR", "CHECK")
}

// parseAlternative consumes one alternative of EXPECT. A quoted word is always a value.
func parseAlternative(c *cursor) Expectation {
	t := c.peek()
	switch {
	case t.kind == kPair || isPair(t):
		return parsePairs(c)
	case t.kind == kQuoted && c.more():
		return ExpectValue(c.take().text)
	case t.kind != kWord || !c.more():
		c.failMissing(anExpectation)
		return nil
	}
	for _, w := range expectWords {
		if c.accept(string(w)) {
			return w
		}
	}
	switch {
	case c.accept("PHASES"):
		return ExpectPhases{c.num(&arg{description: "a number of phases", matches: aNumber.matches})}
	case c.accept("ROWS"):
		return ExpectRows{c.num(&arg{description: "a number of rows", matches: aNumber.matches})}
	case c.accept("ERROR"):
		return parseError(c)
	case c.accept("CHECK"):
		if c.oneOf("PASS", "ANOMALY") == "PASS" {
			return ExpectPass{}
		}
		return parseAnomaly(c)
	case foldIn(t.text, Codes()):
		return ExpectCode(c.take().text)
	}
	return ExpectValue(c.take().text)
}

// parseAnomaly consumes the name of an anomaly. A name of several words may be in quotes.
func parseAnomaly(c *cursor) Expectation {
	for _, name := range Anomalies() {
		words := strings.Fields(name)
		if c.peek().kind == kQuoted && len(words) > 1 {
			words = []string{name}
		}
		matches := func(t token, word string) bool { return t.isWord() && fold(t.text, word) }
		if strings.Contains(name, " ") && slices.EqualFunc(c.toks[:min(len(words), len(c.toks))], words, matches) {
			for range words {
				c.take()
			}
			return ExpectAnomaly(name)
		}
	}
	return ExpectAnomaly(c.enum("an anomaly", Anomalies()))
}

// isLowerCaseOK reports whether t is the keyword OK, not in capitals.
func isLowerCaseOK(t token) bool {
	return t.kind == kWord && t.text != string(WordOK) && strings.EqualFold(t.text, string(WordOK))
}

// parseError consumes the code after ERROR, if there is one.
func parseError(c *cursor) Expectation {
	if c.more() && c.peek().kind != kPipe {
		return ExpectError(c.enum("an error code", Codes()))
	}
	for _, code := range Codes() {
		c.want("", Offer(code))
	}
	return anyError
}

// anyError is ERROR without a code.
const anyError ExpectError = ""

// matches reports whether an error with the given code is the expected one. Without a code, ERROR means that
// the statement must fail, which a mistyped statement or name does not show.
func (e ExpectError) matches(code string) bool {
	if e != anyError {
		return string(e) == code
	}
	switch code {
	case errcode.Syntax, errcode.Unsupported, errcode.Expectation:
		return false
	}
	return !strings.HasPrefix(code, "NO_SUCH")
}

// isPair reports whether t is a bare word of the form key=value. A word that starts with = has no
// key, and is a value.
func isPair(t *token) bool { return t.kind == kWord && strings.Index(t.text, "=") > 0 }

// parsePairs consumes pairs up to the end of the alternative.
func parsePairs(c *cursor) Expectation {
	var pairs ExpectPairs
	for c.more() && c.peek().kind != kPipe {
		t := c.peek()
		switch {
		case t.kind == kPair:
			pairs = append(pairs, Pair{t.text, t.extra.value})
		case isPair(t):
			key, value, _ := strings.Cut(t.text, "=")
			pairs = append(pairs, Pair{key, value})
		default:
			c.want("another pair key=value", "")
			c.want("|", "")
			c.end()
		}
		c.take()
	}
	return pairs
}

func (w *writer) expectation(e Expectation) {
	switch e := e.(type) {
	case ExpectWord:
		w.emit(string(e))
	case ExpectPhases:
		w.emit("PHASES", e.N.String())
	case ExpectRows:
		w.emit("ROWS", e.N.String())
	case ExpectValue:
		w.value(string(e))
	case ExpectPairs:
		for _, p := range e {
			w.pair(p)
		}
	case ExpectError:
		w.emit("ERROR")
		w.emitIf(e != anyError, kw(e))
	case ExpectCode:
		w.emit(string(e))
	case ExpectPass:
		w.emit("CHECK", "PASS")
	case ExpectAnomaly:
		w.emit("CHECK", "ANOMALY", string(e))
	}
}

func (e Expect) write(w *writer) {
	for i, a := range e.Alternatives {
		w.emitIf(i > 0, kw("|"))
		w.expectation(a)
	}
}

func (e Expect) limits(l *limits) {
	for _, a := range e.Alternatives {
		switch a := a.(type) {
		case ExpectPhases:
			l.num("the number of phases", a.N, 0, math.MaxInt64)
		case ExpectRows:
			l.num("the number of rows", a.N, 0, math.MaxInt64)
		}
	}
}

// value writes an expected value, quoting it if it would parse as a pair, error code or keyword.
func (w *writer) value(s string) {
	if strings.Contains(s, "=") || foldIn(s, Codes()) {
		w.emit(kvtext.Quoted(s))
		return
	}
	w.data(s, ExpectWords()...)
}

// pair writes key=value, quoting each side as needed. kvtext.IsBareTail reports whether a value can follow
// the = without quotes.
func (w *writer) pair(p Pair) {
	key, value := quoteInStatement(p.Key), p.Value
	if strings.Contains(p.Key, "=") {
		key = kvtext.Quoted(p.Key)
	}
	if !kvtext.IsBareTail(value) {
		value = kvtext.Quoted(value)
	}
	w.emit(key + "=" + value)
}

// NextExpect returns the EXPECT in rest that compares the last result of session, or nil. current is the current
// session before rest.
func NextExpect(session, current string, rest []Statement) *Expect {
	for _, st := range rest {
		isOwn := cmp.Or(st.Session, current) == session
		switch node := st.Node.(type) {
		case Use:
			current = node.Session
		case Expect:
			if isOwn {
				return &node
			}
		default:
			if isOwn && !RowOf(node).Does.Has(trait.KeepsLastResult) {
				return nil
			}
		}
	}
	return nil
}

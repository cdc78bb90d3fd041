package parse

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file has the parser's operations on tokens. A peek method tests the next token, an accept
// method consumes it if it matches, and require fails if it does not. Each consumed token is
// appended to the canonical text: the statement on one line, with upper-case keywords and uniform
// spacing.

// Error is a syntax error. It has either a Message, or the token found and the alternatives wanted.
type Error struct {
	Pos     Pos
	Message string
	Found   string // "" at the end of the statement
	Wanted  []string
	State   string // the SQLSTATE, if it is not that of a syntax error

	feature string // what rejectUnsupported has rejected
}

// Elements of Error.Wanted other than keywords and punctuation.
const (
	ATable  = "a table"
	AColumn = "a column"
	AnIndex = "an index"
	aName   = "a name"
	aValue  = "a value"
)

// parser consumes the tokens of one statement, and builds the canonical text as it goes. After the
// first error it sees only the end of input.
type parser struct {
	lexer
	input    string     // the whole source
	st       *Statement // the outermost statement
	depth    int        // the nesting of queries
	isStored bool       // the text is a table's stored schema
	err      *Error
	text     []byte
	noSpace  bool    // no space precedes the next token in the canonical text
	free     []Expr  // preallocated nodes
	nodes    []*Expr // the nodes created so far, up to one more than maxShapeNodes
	spare    *Source // a preallocated source, or nil
	size     int     // the operators and parentheses in the current expression

	isAttempt bool // Try is parsing
	needsMore bool // the text has ended where a further token could have continued it

	templates *templateCache // kept when the parser is recycled

	// trackWanted turns on the recording of wanted, which only errors and completion need.
	trackWanted bool
	wanted      []string // what would have been valid at tok
}

// take consumes the next token, and appends the given spelling of it to the canonical text.
func (p *parser) take(spelling string) {
	if !p.noSpace && (len(spelling) != 1 || strings.IndexByte(",).[]", spelling[0]) < 0) &&
		spelling != "::" {
		p.text = append(p.text, ' ')
	}
	p.text, p.noSpace, p.wanted = append(p.text, spelling...), false, p.wanted[:0]
	switch spelling {
	case "(", ".", "[", "::":
		p.noSpace = true
	}
	p.next()
}

// want records alternatives that are valid at the next token, for errors and completion.
func (p *parser) want(what ...string) {
	for i := 0; p.trackWanted && i < len(what); i++ {
		if !slices.Contains(p.wanted, what[i]) {
			p.wanted = append(p.wanted, what[i])
		}
	}
}

// peekIs reports whether the next token is the given keyword or punctuation.
func (p *parser) peekIs(word string) bool {
	return len(p.tok.text) == len(word) && (p.tok.class == Word || p.tok.class == Sign) &&
		isKeyword(p.tok.text, word)
}

// accept consumes word if it is next, and then requires the others to follow.
func (p *parser) accept(word string, others ...string) bool {
	if !p.peekIs(word) {
		p.want(word)
		return false
	}
	p.take(word)
	p.require(others...)
	return true
}

// acceptSilently is accept for a word that errors and completion do not offer.
func (p *parser) acceptSilently(word string) bool { return p.peekIs(word) && p.accept(word) }

func (p *parser) require(words ...string) {
	for _, word := range words {
		if !p.accept(word) {
			p.unexpected()
		}
	}
}

// name consumes an identifier. what describes it in errors.
func (p *parser) name(what string) Name {
	n := Name{Is: p.tok.text, Pos: p.tok.pos}
	switch p.tok.class {
	case QuotedName:
		p.take(QuoteName(n.Is))
		return n
	case Word:
		n.Is = strings.ToLower(n.Is)
		if !isReserved(n.Is) {
			p.take(n.Is)
			return n
		}
		if what == aName {
			p.fail(n.Pos, `%s is a keyword: to use it as a name, write "%s"`, p.tok.text, n.Is)
		}
	}
	p.want(what)
	p.unexpected()
	return n
}

// columns consumes a comma-separated list of column names.
func (p *parser) columns() (names []Name) {
	for more := true; more; more = p.accept(",") {
		names = append(names, p.name(AColumn))
		if p.isWire && p.peekIs("[") {
			p.rejectUnsupported("assignments to an element of an array")
		} else if p.isWire && p.peekIs(".") {
			p.rejectUnsupported("fields of composite values")
		}
	}
	return names
}

const maxColumns = 1000

// requireDistinct fails if a name appears twice, or if there are too many.
func (p *parser) requireDistinct(names []Name) []Name {
	for i, n := range names {
		if i == maxColumns {
			p.fail(n.Pos, "a table can have at most %d columns", maxColumns)
			break
		}
		if slices.ContainsFunc(names[:i], func(o Name) bool { return o.Is == n.Is }) {
			p.failAs(sqlerr.DuplicateColumn, n.Pos, "the column %s appears twice", QuoteName(n.Is))
		}
	}
	return names
}

// unexpected fails because the next token is not one of the wanted alternatives.
func (p *parser) unexpected() {
	if p.err != nil {
		return
	}
	p.expectAt(p.tok)
	e := &Error{Pos: p.tok.pos, Found: p.tok.text, Wanted: slices.Clone(p.wanted)}
	switch p.tok.class {
	case tBad:
		e.Message = p.tok.text
		if p.isWire && p.hasControlInName {
			e.State = sqlerr.FeatureNotSupported
		}
	case String:
		e.Found = types.OfText(e.Found).Literal()
	case Word, Sign:
		if feature := p.unsupportedFeature(); feature != "" {
			p.rejectUnsupported(feature)
			return
		} else if p.tok.text == "==" {
			e.Message = "SQL compares with a single ="
		}
	}
	p.err, p.lexer = e, lexer{}
}

func (p *parser) fail(at Pos, format string, args ...any) { p.failAs("", at, format, args...) }

// failAs records the first error, with a SQLSTATE ("" for a syntax error). It also empties the
// lexer, so that the callers see the end of input and return without checking for an error.
func (p *parser) failAs(state string, at Pos, format string, args ...any) {
	if p.err == nil {
		p.err, p.lexer = &Error{Pos: at, Message: fmt.Sprintf(format, args...),
			State: state}, lexer{}
	}
}

// rejectUnsupported fails because the next token starts a feature that is not implemented.
func (p *parser) rejectUnsupported(feature string) {
	if p.err == nil {
		p.failAs(sqlerr.FeatureNotSupported, p.tok.pos, "conclave does not support %s", feature)
		p.err.feature = feature
	}
}

// rejectOtherForm is rejectUnsupported where another token would be supported. If the text ends here, it
// is therefore only incomplete.
func (p *parser) rejectOtherForm(feature string) {
	p.expectAt(p.tok)
	p.rejectUnsupported(feature)
}

// rejectAny is rejectUnsupported if the next token is one of the words.
func (p *parser) rejectAny(feature string, words ...string) {
	if p.peekAny(words...) {
		p.rejectUnsupported(feature)
	}
}

// rejectOnWire is fail for syntax that PostgreSQL rejects, but that scripts and stored schemas may
// use.
func (p *parser) rejectOnWire(format string, args ...any) {
	if p.isWire {
		p.fail(p.tok.pos, format, args...)
	}
}

// peekAny reports whether the next token is one of the words.
func (p *parser) peekAny(words ...string) bool { return slices.ContainsFunc(words, p.peekIs) }

// acceptAny consumes the next token if it is one of the words, and returns that word or "".
func (p *parser) acceptAny(words ...string) string {
	for _, word := range words {
		if p.acceptSilently(word) {
			return word
		}
	}
	return ""
}

// peekSecond returns the token after the next one.
func (p *parser) peekSecond() token {
	ahead := p.lexer
	ahead.next()
	return ahead.tok
}

// peekPair reports whether the next two tokens are the given keywords or punctuation.
func (p *parser) peekPair(first, second string) bool {
	if !p.peekIs(first) {
		return false
	}
	next := p.peekSecond()
	p.expectAt(next)
	return next.is(second)
}

// afterGap returns the source from the token after the next one. It is quicker than peekSecond.
func (p *parser) afterGap() string {
	if rest := strings.TrimPrefix(p.rest, " "); rest == "" || wordBytes[rest[0]] {
		return rest
	}
	ahead := lexer{rest: p.rest, isWire: p.isWire}
	ahead.skipSpace()
	return ahead.rest
}

// acceptPhrase is accept for a first word that is a keyword only if the second follows.
func (p *parser) acceptPhrase(first, second string, others ...string) bool {
	if !p.peekPair(first, second) {
		return false
	}
	p.require(first, second)
	p.require(others...)
	return true
}

func (t token) is(word string) bool {
	return (t.class == Word || t.class == Sign) && isKeyword(t.text, word)
}

// openParen consumes a parenthesis that directly follows a name.
func (p *parser) openParen() {
	p.noSpace = true
	p.require("(")
}

// columnList consumes distinct column names in parentheses.
func (p *parser) columnList() []Name {
	p.require("(")
	names := p.requireDistinct(p.columns())
	p.require(")")
	return names
}

// integer consumes a whole number with an optional minus.
func (p *parser) integer(what string) int64 {
	sign := p.acceptAny("-")
	n, err := strconv.ParseInt(sign+p.tok.text, 10, 64)
	p.want(what)
	if p.tok.class != Number || err != nil {
		p.unexpected()
	}
	p.take(p.tok.text)
	return n
}

// takeAny consumes a token of any class.
func (p *parser) takeAny() {
	switch t := p.tok; t.class {
	case tEnd, tBad:
		p.unexpected()
	case String:
		p.take(types.OfText(t.text).Literal())
	case QuotedName:
		p.take(QuoteName(t.text))
	case Parameter:
		p.take("$" + t.text)
	default:
		p.take(t.text)
	}
}

// QuoteName returns name as a SQL identifier, quoted only if necessary.
func QuoteName(name string) string {
	if name != "" && wordLen(name) == len(name) && !isDigit(name[0]) &&
		name == strings.ToLower(name) && !isReserved(name) {
		return name
	}
	return `"` + strings.ReplaceAll(name, `"`, `""`) + `"`
}

// isReserved reports whether a lower-case word must be quoted to be an identifier. Schemas are
// stored as SQL text in which only these words are quoted, so the list must not grow. Any other
// keyword is a keyword only where the grammar expects it.
func isReserved(word string) bool {
	switch word {
	case "select", "from", "where", "group", "order", "limit", "for", "as", "and", "or", "not",
		"null", "true", "false", "is", "in", "like", "primary", "check", "default", "table", "on",
		"into", "distinct", "case", "unique", "foreign", "constraint":
		return true
	}
	return false
}

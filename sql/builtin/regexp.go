package builtin

import (
	"regexp"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"

	"conclave/engine/errcode"
	"conclave/sql/sqlerr"
	"conclave/util/text/lazy"
)

// This file translates PostgreSQL's regular expressions for package regexp. Several escapes have
// another meaning there, and what it lacks is unsupported.

// need is what a caller uses of a match. The less it needs, the fewer patterns are refused.
type need uint8

const (
	needsExistence need = iota
	needsSpan
	needsGroups
)

// compile compiles a regular expression for a search in one text, with PostgreSQL's defaults: a dot
// matches a newline, and the longest match wins unless the quantifiers are non-greedy.
func (c *Context) compile(pattern, flags, text string, needs need) (*matcher, *sqlerr.Error) {
	const maxPattern, maxWork = 128 << 10, 1 << 24 // compiling cannot be interrupted
	alphabet := alphabetOf(text)
	if len(pattern) > maxPattern || len(pattern)*len(alphabet) > maxWork {
		return nil, sqlerr.New(sqlerr.InvalidRegexp, "the regular expression is too complex")
	}
	if m := embeddedFlags().FindStringSubmatch(pattern); m != nil {
		pattern, flags = pattern[len(m[0]):], flags+m[1]
	}
	switch {
	case strings.Trim(flags, "bceimnpqstwx") != "":
		return nil, sqlerr.New(sqlerr.InvalidParameter, "%.20q are not valid flags here", flags)
	case strings.Trim(flags, "cist") != "":
		return nil, unsupportedInRegexp("flags other than c, g and i")
	case strings.HasPrefix(pattern, "***"):
		return nil, unsupportedInRegexp("the prefix ***")
	}
	t := translation{rest: pattern, alphabet: alphabet}
	t.ignoresCase = strings.LastIndexByte(flags, 'i') > strings.LastIndexByte(flags, 'c')
	t.out.WriteString("(?s)")
	for t.rest != "" && t.err == nil {
		t.next()
	}
	if t.err != nil {
		return nil, t.err
	}
	re := c.lastMatcher
	if re == nil || re.String() != t.out.String() {
		var err *sqlerr.Error
		if re, err = newMatcher(t.out.String(), !t.hasLazy); err != nil {
			return nil, err
		}
		c.lastMatcher = re
	}
	if needs == needsExistence {
		return re, nil
	}
	return re, t.checkOrder(needs == needsGroups && re.NumSubexp() > 0)
}

// matcher is a compiled regular expression.
type matcher struct {
	*regexp.Regexp
	isLongest bool
}

// newMatcher compiles a pattern in the syntax of package regexp.
func newMatcher(pattern string, isLongest bool) (*matcher, *sqlerr.Error) {
	re, err := regexp.Compile(pattern)
	if e, ok := err.(*syntax.Error); ok {
		switch e.Code {
		case syntax.ErrInvalidRepeatSize, syntax.ErrLarge, syntax.ErrNestingDepth:
			return nil, unsupportedInRegexp("such large or nested repetitions").Advise("Use * and + for counts.")
		}
		return nil, invalidRegexp(e.Code.String())
	}
	if isLongest {
		re.Longest()
	}
	return &matcher{re, isLongest}, nil
}

func unsupportedInRegexp(what string) *sqlerr.Error {
	return sqlerr.Unsupported(what + " in regular expressions").WithCode(errcode.Type)
}

func invalidRegexp(why string) *sqlerr.Error {
	return sqlerr.New(sqlerr.InvalidRegexp, "invalid regular expression: %s", why)
}

var (
	embeddedFlags  = lazy.Regexp(`^\(\?([a-z]+)\)`)
	groupReference = lazy.Regexp(`\\[1-9]`)
	quantifier     = lazy.Regexp(`^(?:[*+?]|\{0*(\d+)(?:(,)(?:0*(\d+))?)?\})(\??)`)
	characterCode  = lazy.Regexp(`^\\(?:u[[:xdigit:]]{4}|U[[:xdigit:]]{8}|x[[:xdigit:]]+|0[0-7]{0,2})`)
)

// translation is the state of translating a pattern.
type translation struct {
	rest                    string
	alphabet                []rune // the distinct characters of the text, in order
	out                     strings.Builder
	ignoresCase, inBrackets bool
	hasLazy, hasGreedy      bool
	isAmbiguous             bool // see describe
	err                     *sqlerr.Error
}

// replace writes s in place of n bytes of the pattern.
func (t *translation) replace(n int, s string) {
	t.out.WriteString(s)
	t.rest = t.rest[n:]
}

func (t *translation) startsWith(prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(t.rest, p) })
}

func (t *translation) isAtQuantifier() bool {
	isCount := len(t.rest) > 1 && t.rest[0] == '{' && isASCIIDigit(rune(t.rest[1]))
	return isCount || t.startsWith("*", "+", "?")
}

// next translates one element of the pattern.
func (t *translation) next() {
	c := t.rest[0]
	switch {
	case t.inBrackets && c == ']':
		t.inBrackets = false
		t.replace(1, "]")
	case t.inBrackets && c == '-' && !t.startsWith("-]"):
		t.err = invalidRegexp("a range must be between two characters")
	case t.inBrackets:
		t.out.WriteString(t.members())
	case !t.ignoresCase && !strings.ContainsRune(`\[](){}|?*+^$:`, rune(c)):
		t.replace(1, t.rest[:1])
	case t.startsWith("[[:<:]]", "[[:>:]]", `\m`, `\M`):
		t.err = unsupportedInRegexp(`\m, \M, [[:<:]] and [[:>:]]`).Advise(`Write \y.`)
	case c == '[':
		t.inBrackets = true
		t.replace(1, "[")
		if t.startsWith("^") {
			t.replace(1, "^")
		}
		t.out.WriteString(t.members()) // a ] at the start closes nothing
	case t.startsWith("(?:"):
		t.replace(3, "(?:")
	case t.startsWith("(?=", "(?!", "(?<=", "(?<!", "(?#"):
		t.err = unsupportedInRegexp("lookahead, lookbehind and comments")
	case t.startsWith("(?"):
		t.err = invalidRegexp("(? must be followed by :")
	case t.isAtQuantifier():
		t.quantifier()
	case t.startsWith(`\y`, `\Y`) && slices.ContainsFunc(t.alphabet, isNonASCIIWordChar):
		t.err = unsupportedInRegexp(`\y and \Y on a text with letters outside ASCII`).
			Advise(`Write (^|\W) before a word, and (\W|$) after it.`)
	case t.startsWith("^", "$", `\A`, `\Z`, `\y`, `\Y`):
		t.constraint()
	case strings.IndexByte("().|", c) >= 0:
		t.hasGreedy = t.hasGreedy || c == '|'
		t.replace(1, t.rest[:1])
	default:
		t.out.WriteString("[" + t.members() + "]")
	}
}

// constraints has package regexp's spelling of what matches an empty string.
var constraints = map[string]string{`^`: `^`, `$`: `$`, `\A`: `^`, `\Z`: `$`, `\y`: `\b`, `\Y`: `\B`}

func (t *translation) constraint() {
	size := 1 + strings.Count(t.rest[:1], `\`)
	t.replace(size, constraints[t.rest[:size]])
	if t.isAtQuantifier() {
		t.err = invalidRegexp("a quantifier has nothing to repeat")
	}
}

func (t *translation) quantifier() {
	m := quantifier().FindStringSubmatch(t.rest)
	if m == nil {
		t.err = invalidRegexp("a { has no }")
		return
	}
	written := m[0]
	from := m[1]
	comma := m[2]
	to := m[3]
	lazyMark := m[4]
	if from == "" || comma != "" { // a fixed count has no preference
		t.hasLazy = t.hasLazy || lazyMark != ""
		t.hasGreedy = t.hasGreedy || lazyMark == ""
	}
	least, _ := strconv.Atoi(from) // 0 if there is none
	most, _ := strconv.Atoi(to)
	if max(least, most) > 255 || (to != "" && most < least) {
		t.err = invalidRegexp("counts must be in order, and at most 255")
	}
	if from != "" { // package regexp takes no leading zero
		written = "{" + from + comma + to + "}" + lazyMark
	}
	t.replace(len(m[0]), written)
}

package builtin

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"conclave/engine/errcode"
	"conclave/sql/sqlerr"
	"conclave/util/text/lazy"
)

// This file translates PostgreSQL's regular expressions for package regexp. Several escapes have
// another meaning there, and what it lacks is unsupported.

// compile compiles a regular expression with PostgreSQL's defaults: a dot matches a newline, and the
// longest match wins unless the quantifiers are non-greedy. needsSpan is false if it only matters
// whether there is a match.
func compile(pattern, flags string, needsSpan bool) (*matcher, *sqlerr.Error) {
	const maxPattern = 128 << 10 // compiling cannot be interrupted
	if len(pattern) > maxPattern {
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
	t := translation{rest: pattern}
	t.out.WriteString("(?s)")
	if strings.LastIndexByte(flags, 'i') > strings.LastIndexByte(flags, 'c') {
		t.out.WriteString("(?i)")
	}
	for t.rest != "" && t.err == nil {
		t.next()
	}
	if t.err == nil && needsSpan && t.hasLazy && t.hasGreedy {
		// PostgreSQL then chooses the whole match by the first of them, and the groups by other rules.
		t.err = unsupportedInRegexp("non-greedy quantifiers together with greedy ones or |")
	}
	if t.err != nil {
		return nil, t.err
	}
	return newMatcher(t.out.String(), !t.hasLazy)
}

// matcher is a compiled regular expression.
type matcher struct {
	*regexp.Regexp
	isLongest bool
}

// newMatcher compiles a pattern in the syntax of package regexp.
func newMatcher(pattern string, isLongest bool) (*matcher, *sqlerr.Error) {
	re, err := regexp.Compile(pattern)
	if err != nil {
		return nil, sqlerr.New(sqlerr.InvalidRegexp, "invalid regular expression: %.100v", err)
	}
	if isLongest {
		re.Longest()
	}
	return &matcher{re, isLongest}, nil
}

func unsupportedInRegexp(what string) *sqlerr.Error {
	return sqlerr.Unsupported(what + " in regular expressions").WithCode(errcode.Type)
}

var (
	embeddedFlags = lazy.Regexp(`^\(\?([a-z]+)\)`)
	quantifier    = lazy.Regexp(`^(?:[*+?]|\{\d+(,\d*)?\})(\??)`)
	characterCode = lazy.Regexp(`^(?:u[[:xdigit:]]{4}|U[[:xdigit:]]{8}|x[[:xdigit:]]+)`)
)

// translation is the state of translating a pattern.
type translation struct {
	rest               string
	out                strings.Builder
	inBrackets         bool
	hasLazy, hasGreedy bool
	err                *sqlerr.Error
}

// copy copies n bytes of the pattern.
func (t *translation) copy(n int) {
	t.out.WriteString(t.rest[:n])
	t.rest = t.rest[n:]
}

func (t *translation) startsWith(prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(t.rest, p) })
}

// next translates one element of the pattern.
func (t *translation) next() {
	switch c := t.rest[0]; {
	case c == '\\' && len(t.rest) > 1:
		t.escape()
	case t.inBrackets && t.startsWith("[.", "[=", "[:<:]", "[:>:]"):
		t.err = unsupportedInRegexp(t.rest[:2])
	case t.inBrackets && t.startsWith("[:") && strings.Contains(t.rest, ":]"):
		t.copy(strings.Index(t.rest, ":]") + 2)
	case t.inBrackets:
		t.inBrackets = c != ']'
		t.copy(1)
	case c == '[':
		t.inBrackets = true
		t.copy(1)
		for _, literal := range []string{"^", "]"} { // a ] at the start closes nothing
			if t.startsWith(literal) {
				t.copy(1)
			}
		}
	case t.startsWith("(?:"):
		t.copy(3)
	case t.startsWith("(?=", "(?!", "(?<=", "(?<!", "(?#"):
		t.err = unsupportedInRegexp("lookahead, lookbehind and comments")
	case t.startsWith("(?"):
		t.err = sqlerr.New(sqlerr.InvalidRegexp, "invalid regular expression: %.4s", t.rest)
	case strings.IndexByte("*+?{", c) >= 0 && quantifier().MatchString(t.rest):
		m := quantifier().FindStringSubmatch(t.rest)
		if c != '{' || m[1] != "" { // a fixed count has no preference
			t.hasLazy, t.hasGreedy = t.hasLazy || m[2] != "", t.hasGreedy || m[2] == ""
		}
		for count := range strings.SplitSeq(strings.Trim(m[0], "{}?*+"), ",") {
			if n, _ := strconv.Atoi(count); n > 255 { // 0 if there is none
				t.err = sqlerr.New(sqlerr.InvalidRegexp, "invalid regular expression: a count can be at most 255")
			}
		}
		t.copy(len(m[0]))
	default:
		t.hasGreedy = t.hasGreedy || c == '|'
		t.copy(1)
	}
}

// escapes has the escapes that package regexp spells differently.
var escapes = map[byte]string{'b': `\x08`, 'B': `\\`, 'e': `\x1b`, 'y': `\b`, 'Y': `\B`, 'Z': `\z`}

func (t *translation) escape() {
	c := t.rest[1]
	switch code := characterCode().FindString(t.rest[1:]); {
	case code != "":
		t.out.WriteString(`\x{` + code[1:] + `}`)
		t.rest = t.rest[1+len(code):]
	case escapes[c] != "":
		t.out.WriteString(escapes[c])
		t.rest = t.rest[2:]
	case strings.IndexByte("123456789mMc", c) >= 0:
		t.err = unsupportedInRegexp(t.rest[:2])
	case strings.IndexByte("CEpPQxz", c) >= 0:
		t.err = sqlerr.New(sqlerr.InvalidRegexp, "invalid regular expression: %s", t.rest[:2])
	case c >= 0x80: // such a character stands for itself
		t.rest = t.rest[1:]
	default:
		t.copy(2)
	}
}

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

// This file translates PostgreSQL's regular expressions for package regexp, and refuses those for which that
// package could give another result. regexp_classes.go translates what matches one character, and
// regexp_groups.go decides whether the groups are PostgreSQL's.

// need is what a caller uses of a match. The less it needs, the fewer patterns are refused.
type need uint8

const (
	needsExistence need = iota
	needsSpan
	needsGroups
)

// compile compiles a regular expression for a search in one text, with PostgreSQL's defaults: a dot matches
// a newline, and the longest match wins unless the quantifiers are non-greedy.
func compile(pattern, flags, text string, needs need) (*matcher, *sqlerr.Error) {
	// Compiling cannot be interrupted.
	const maxPattern, maxWork = 128 << 10, 1 << 26
	t := translation{alphabet: alphabetOf(text)}
	if len(pattern) > maxPattern || len(pattern)*len(t.alphabet) > maxWork {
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
	var letters substitution
	if strings.Contains(pattern, `\y`) || strings.Contains(pattern, `\Y`) {
		var ok bool
		if letters, ok = asciiLettersFor(t.alphabet); !ok {
			return nil, unsupportedInRegexp(`\y and \Y on a text with over 63 different letters and digits`).
				Advise(`Write (^|\W) before a word, and (\W|$) after it.`)
		}
		copied, _ := letters.apply(string(t.alphabet))
		t.alphabet = alphabetOf(copied)
		t.originals = letters.inverse()
	}
	t.rest = pattern
	t.ignoresCase = strings.LastIndexByte(flags, 'i') > strings.LastIndexByte(flags, 'c')
	whole := t.alternation()
	if t.rest != "" {
		t.invalid("a ) has no (")
	}
	if t.err == nil {
		t.err = t.checkSupported(whole, needs)
	}
	if t.err != nil {
		return nil, t.err
	}
	re, err := newMatcher("(?s)"+whole.text, !t.hasLazy)
	if err == nil {
		re.letters = letters
	}
	return re, err
}

// checkSupported returns an error if what the caller needs could differ from PostgreSQL's result.
func (t *translation) checkSupported(whole part, needs need) *sqlerr.Error {
	switch {
	case needs == needsExistence:
		return nil
	case t.hasLazy && t.hasGreedy:
		// PostgreSQL then chooses the whole match by the first of them, and the groups by other rules.
		return unsupportedInRegexp("non-greedy quantifiers together with greedy ones or |").
			Advise(`Use one kind: write "[^"]*" for ".*?".`)
	case t.hasLazy && !whole.isOrdered, needs == needsGroups && whole.hasAmbiguousGroups:
		return unsupportedInRegexp("alternatives or repeated groups that can divide a text in several ways").
			Advise("Begin each alternative, and each optional or repeated group, with a character of its own, " +
				`as in (\d+|[a-z]+) and \w+(,\w+)*.`)
	}
	return nil
}

// matcher is a compiled regular expression.
type matcher struct {
	*regexp.Regexp
	isLongest bool
	// letters must be applied to the text before a search.
	letters substitution
}

// newMatcher compiles a valid pattern in the syntax of package regexp, which limits its size.
func newMatcher(pattern string, isLongest bool) (*matcher, *sqlerr.Error) {
	re, err := regexp.Compile(pattern)
	if err != nil {
		return nil, unsupportedInRegexp("so many repetitions").Advise("Use smaller counts, or * and +.")
	}
	if isLongest {
		re.Longest()
	}
	return &matcher{Regexp: re, isLongest: isLongest}, nil
}

func unsupportedInRegexp(what string) *sqlerr.Error {
	return sqlerr.Unsupported(what + " in regular expressions").WithCode(errcode.Type)
}

var (
	embeddedFlags  = lazy.Regexp(`^\(\?([a-z]+)\)`)
	groupReference = lazy.Regexp(`\\[1-9]`)
	quantifier     = lazy.Regexp(`^(?:[*+?]|\{(\d+)(,?)(\d*)\})(\??)`)
)

// translation is the state of translating a pattern.
type translation struct {
	rest string
	// alphabet has the distinct characters of the text, in order.
	alphabet []rune
	// originals has the letters that characters of the alphabet replace; see regexp_words.go.
	originals   substitution
	ignoresCase bool
	depth       int // of parentheses

	hasLazy, hasGreedy bool
	err                *sqlerr.Error
}

// fail keeps the first error, and ends the translation.
func (t *translation) fail(err *sqlerr.Error) {
	if t.err == nil {
		t.err = err
	}
	t.rest = ""
}

func (t *translation) invalid(why string) {
	t.fail(sqlerr.New(sqlerr.InvalidRegexp, "invalid regular expression: %s", why))
}

func (t *translation) startsWith(prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(t.rest, p) })
}

// skip consumes a prefix, and reports whether it was there.
func (t *translation) skip(prefix string) (found bool) {
	t.rest, found = strings.CutPrefix(t.rest, prefix)
	return found
}

// alternation translates the pattern up to its end or a closing parenthesis.
func (t *translation) alternation() part {
	branches := []part{t.branch()}
	for t.skip("|") {
		t.hasGreedy = true
		branches = append(branches, t.branch())
	}
	return alternate(branches)
}

func (t *translation) branch() part {
	var pieces []part
	for t.rest != "" && !t.startsWith("|", ")") {
		pieces = append(pieces, t.piece())
	}
	return concatenate(pieces)
}

// constraints maps what matches an empty string to its spelling in package regexp.
var constraints = [...][2]string{{`^`, `^`}, {`$`, `$`}, {`\A`, `^`}, {`\Z`, `$`}, {`\y`, `\b`}, {`\Y`, `\B`}}

// piece translates a constraint, or an atom with its quantifier.
func (t *translation) piece() part {
	for _, spelling := range constraints {
		if t.skip(spelling[0]) {
			return emptyPart(spelling[1])
		}
	}
	atom := emptyPart("")
	switch {
	case t.isAtQuantifier():
		t.invalid("a quantifier has nothing to repeat")
	case t.startsWith(`\m`, `\M`, "[[:<:]]", "[[:>:]]"):
		t.fail(unsupportedInRegexp(`\m, \M, [[:<:]] and [[:>:]]`).Advise(`Write \y.`))
	case t.startsWith("(?=", "(?!", "(?<=", "(?<!", "(?#"):
		t.fail(unsupportedInRegexp("lookahead, lookbehind and comments"))
	case t.skip("("):
		atom = t.group()
	default:
		atom = t.oneOf(t.characterSet())
	}
	if t.isAtQuantifier() {
		return t.quantified(atom)
	}
	return atom
}

// group translates what follows an opening parenthesis.
func (t *translation) group() part {
	const maxDepth = 200
	captures := !t.skip("?:")
	if t.depth++; t.depth > maxDepth {
		t.fail(unsupportedInRegexp("so many nested parentheses"))
	}
	inner := t.alternation()
	t.depth--
	if !t.skip(")") {
		t.invalid("a ( has no )")
	}
	return parenthesize(inner, captures)
}

func (t *translation) isAtQuantifier() bool {
	isCount := len(t.rest) > 1 && t.rest[0] == '{' && isASCIIDigit(rune(t.rest[1]))
	return isCount || t.startsWith("*", "+", "?")
}

// quantified translates the quantifier that follows an atom.
func (t *translation) quantified(atom part) part {
	const maxCount = 255
	m := quantifier().FindStringSubmatch(t.rest)
	if m == nil {
		t.invalid("a { has no }")
		return atom
	}
	t.rest = t.rest[len(m[0]):]
	from, comma, to, lazyMark := m[1], m[2], m[3], m[4]
	least, _ := strconv.Atoi(from) // 0 if there is none
	most, _ := strconv.Atoi(to)
	if max(least, most) > maxCount || (to != "" && most < least) {
		t.invalid("counts must be in order, and at most 255")
		return atom
	}
	isFixed := from != "" && comma == ""
	switch {
	case m[0][0] == '+':
		least, most = 1, unbounded
	case m[0][0] == '?':
		most = 1
	case isFixed:
		most = least
	case to == "":
		most = unbounded
	}
	if !isFixed { // a fixed count has no preference
		t.hasLazy = t.hasLazy || lazyMark != ""
		t.hasGreedy = t.hasGreedy || lazyMark == ""
	}
	repeated := repeat(atom, least, most)
	if from == "" {
		repeated.text = atom.text + m[0]
	} else { // package regexp takes no leading zero
		repeated.text = atom.text + "{" + strconv.Itoa(least) + "," + formatCount(most) + "}" + lazyMark
	}
	return repeated
}

func formatCount(n int) string {
	if n == unbounded {
		return ""
	}
	return strconv.Itoa(n)
}

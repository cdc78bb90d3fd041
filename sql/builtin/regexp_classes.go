package builtin

import (
	"math/big"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"conclave/util/text/lazy"
)

// The classes of package regexp know only ASCII, and it folds case by other rules than PostgreSQL. So whatever
// matches one character is translated to the list of those characters of the text that it matches.

// charSet reports whether a character is in a set.
type charSet func(rune) bool

// alphabetOf returns the distinct characters of a text, in order.
func alphabetOf(text string) []rune {
	var isSeen [utf8.RuneSelf]bool
	all := make([]rune, 0, min(len(text), len(isSeen)))
	for _, r := range text {
		if r >= utf8.RuneSelf {
			all = append(all, r)
		} else if !isSeen[r] {
			isSeen[r] = true
			all = append(all, r)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// oneOf returns the part that matches one character of a set.
func (t *translation) oneOf(set charSet) part {
	members := new(big.Int)
	text := []byte{'['}
	for i := 0; i < len(t.alphabet); i++ {
		first := i
		for ; i < len(t.alphabet) && set(t.originals.of(t.alphabet[i])); i++ {
			members.SetBit(members, i, 1)
		}
		if i > first {
			text = appendQuoted(text, t.alphabet[first])
		}
		if i > first+1 {
			text = appendQuoted(append(text, '-'), t.alphabet[i-1])
		}
	}
	if members.Sign() == 0 {
		text = append(text, `^\s\S`...)
	}
	return characterPart(string(text)+"]", members)
}

// appendQuoted appends a character as it is written between brackets.
func appendQuoted(b []byte, r rune) []byte {
	if strings.ContainsRune(`\[]^-`, r) {
		b = append(b, '\\')
	}
	return utf8.AppendRune(b, r)
}

// The classes are those of PostgreSQL in a UTF-8 locale of the GNU C library.
var classes = map[string]charSet{
	"alpha": isAlphabetic,
	"digit": isASCIIDigit,
	"alnum": isAlphanumeric,
	"word":  isWordChar,
	"space": isBreakingSpace,
	"print": isPrintable,
	"graph": isVisible,
	"punct": func(r rune) bool { return isVisible(r) && !isAlphanumeric(r) },
	"upper": func(r rune) bool { return unicode.In(r, unicode.Lu, unicode.Lt, unicode.Other_Uppercase) },
	"lower": func(r rune) bool {
		return unicode.In(r, unicode.Ll, unicode.Other_Lowercase) || unicode.ToUpper(r) != r
	},
	"blank":  func(r rune) bool { return r == ' ' || r == '\t' },
	"cntrl":  unicode.IsControl,
	"ascii":  func(r rune) bool { return r < utf8.RuneSelf },
	"xdigit": func(r rune) bool { return unicode.Is(unicode.ASCII_Hex_Digit, r) },
}

// classEscapes has the classes of \d, \s and \w. The capital letter stands for the complement.
var classEscapes = map[rune]charSet{'d': isASCIIDigit, 's': isBreakingSpace, 'w': isWordChar}

func isASCIIDigit(r rune) bool { return '0' <= r && r <= '9' }
func isAlphabetic(r rune) bool { return isAlphanumeric(r) && !isASCIIDigit(r) }
func isWordChar(r rune) bool   { return isAlphanumeric(r) || r == '_' }
func isVisible(r rune) bool    { return isPrintable(r) && !isBreakingSpace(r) }
func isPrintable(r rune) bool  { return unicode.IsGraphic(r) || unicode.In(r, unicode.Cf, unicode.Co) }

func isAlphanumeric(r rune) bool {
	return unicode.IsLetter(r) || unicode.In(r, unicode.Nd, unicode.Nl, unicode.Other_Alphabetic)
}

func isBreakingSpace(r rune) bool {
	return unicode.IsSpace(r) && !strings.ContainsRune("\u0085\u00a0\u2007\u202f", r)
}

// characterSet reads a dot, a bracket expression, a class escape or a character.
func (t *translation) characterSet() charSet {
	switch {
	case t.skip("."):
		return func(rune) bool { return true }
	case t.skip("["):
		return t.brackets()
	}
	if class := t.classEscape(); class != nil {
		return class
	}
	c := t.character()
	return t.between(c, c)
}

// brackets reads what follows an opening bracket.
func (t *translation) brackets() charSet {
	isNegated := t.skip("^")
	sets := []charSet{t.bracketItem()} // a ] at the start closes nothing
	for t.err == nil && !t.skip("]") {
		if t.isAtRangeDash() {
			t.invalid("a range must be between two characters")
		}
		sets = append(sets, t.bracketItem())
	}
	return func(r rune) bool {
		return slices.ContainsFunc(sets, func(set charSet) bool { return set(r) }) != isNegated
	}
}

func (t *translation) isAtRangeDash() bool { return t.startsWith("-") && !t.startsWith("-]") }

// bracketItem reads a class, a range or a character.
func (t *translation) bracketItem() charSet {
	if class := t.bracketClass(); class != nil {
		return class
	}
	low := t.character()
	if !t.isAtRangeDash() {
		return t.between(low, low)
	}
	t.skip("-")
	isClass := t.bracketClass() != nil
	high := t.character()
	if isClass || high < low {
		t.invalid("a range must be between two characters, in order")
	}
	return t.between(low, high)
}

// bracketClass reads a class between brackets. It returns nil if there is none.
func (t *translation) bracketClass() charSet {
	if t.startsWith("[.", "[=") {
		t.fail(unsupportedInRegexp(t.rest[:2]))
	}
	if !t.skip("[:") {
		return t.classEscape()
	}
	name, rest, _ := strings.Cut(t.rest, ":]")
	t.rest = rest
	if t.ignoresCase && (name == "upper" || name == "lower") {
		name = "alpha"
	}
	if classes[name] == nil {
		t.invalid("a character class is unknown")
	}
	return classes[name]
}

// classEscape reads an escape such as \d. It returns nil if there is none.
func (t *translation) classEscape() charSet {
	if !t.startsWith(`\d`, `\s`, `\w`, `\D`, `\S`, `\W`) {
		return nil
	}
	letter := rune(t.rest[1])
	t.rest = t.rest[2:]
	class, isComplement := classEscapes[unicode.ToLower(letter)], unicode.IsUpper(letter)
	return func(r rune) bool { return class(r) != isComplement }
}

var characterCode = lazy.Regexp(`^(?:u[[:xdigit:]]{4}|U[[:xdigit:]]{8}|x[[:xdigit:]]+|0[0-7]{0,2})`)

var characterEscapes = map[rune]rune{
	'a': '\a', 'b': '\b', 'B': '\\', 'e': '\x1b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t', 'v': '\v',
}

// character reads one character, which may be an escape.
func (t *translation) character() rune {
	isEscape := t.skip(`\`)
	if t.rest == "" {
		t.invalid(`it ends after \ or within [ ]`)
	}
	if isEscape && characterCode().MatchString(t.rest) {
		return t.codedCharacter()
	}
	c, size := utf8.DecodeRuneInString(t.rest)
	t.rest = t.rest[size:]
	switch {
	case !isEscape || c >= utf8.RuneSelf || !isAlphanumeric(c):
	case characterEscapes[c] != 0:
		return characterEscapes[c]
	case isASCIIDigit(c) || c == 'c':
		t.fail(unsupportedInRegexp(`\` + string(c)))
	default:
		t.invalid(`\` + string(c))
	}
	return c
}

// codedCharacter reads a match of characterCode.
func (t *translation) codedCharacter() rune {
	code := characterCode().FindString(t.rest)
	t.rest = t.rest[len(code):]
	base := 16
	if code[0] == '0' {
		base = 8
	}
	n, err := strconv.ParseInt("0"+code[1:], base, 32)
	if err != nil {
		t.invalid("a character's code is too large")
	}
	return rune(n)
}

// between returns the set of the characters from low to high. If case is ignored, it also has their upper and
// lower case.
func (t *translation) between(low, high rune) charSet {
	isInRange := func(r rune) bool { return low <= r && r <= high }
	if !t.ignoresCase {
		return isInRange
	}
	return func(r rune) bool {
		// Folding does not lead to the Turkish dotted and dotless I.
		others := []rune{'İ', 'ı'}
		for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
			others = append(others, other)
		}
		return isInRange(r) || slices.ContainsFunc(others, func(other rune) bool {
			return isInRange(other) && (unicode.ToLower(other) == r || unicode.ToUpper(other) == r)
		})
	}
}

package builtin

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// The classes are those of PostgreSQL in a UTF-8 locale of the GNU C library.
var classes = map[string]func(rune) bool{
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

func isNonASCIIWordChar(r rune) bool { return r >= utf8.RuneSelf && isWordChar(r) }

// alphabetOf returns the distinct characters of a text, in order.
func alphabetOf(text string) []rune {
	var isSeen [utf8.RuneSelf]bool
	var others []rune
	for _, r := range text {
		if r < utf8.RuneSelf {
			isSeen[r] = true
		} else {
			others = append(others, r)
		}
	}
	all := make([]rune, 0, min(len(text), len(isSeen)))
	for r := range isSeen {
		if isSeen[r] {
			all = append(all, rune(r))
		}
	}
	slices.Sort(others)
	return append(all, slices.Compact(others)...)
}

// emptyClass matches no character.
const emptyClass = `\P{Any}`

// list writes the characters of the text that are in a set, for use between brackets. It replaces the
// classes of package regexp, which know only ASCII, and its case folding, which is not PostgreSQL's.
func (t *translation) list(isMember func(rune) bool) string {
	var b []byte
	for _, r := range t.alphabet {
		if isMember(r) {
			b = append(b, quoteRune(r)...)
		}
	}
	return string(b)
}

func quoteRune(r rune) string {
	if strings.ContainsRune(`\[]^-:`, r) {
		return `\` + string(r)
	}
	return string(r)
}

// class writes a class or its complement. Package regexp's own is right for ASCII, and lets the
// rows of a statement share a matcher.
func (t *translation) class(name string, isComplement bool) string {
	if !isComplement {
		return "[:" + name + ":]" + t.list(func(r rune) bool { return r >= utf8.RuneSelf && classes[name](r) })
	}
	if len(t.alphabet) == 0 || slices.Max(t.alphabet) < utf8.RuneSelf {
		return "[:^" + name + ":]"
	}
	return cmp.Or(t.list(func(r rune) bool { return !classes[name](r) }), emptyClass)
}

var classEscapes = map[rune]string{'d': "digit", 's': "space", 'w': "word"}

// members reads a class, a range or a character, and translates it for use between brackets.
func (t *translation) members() string {
	if t.startsWith(`\d`, `\s`, `\w`, `\D`, `\S`, `\W`) {
		letter := rune(t.rest[1])
		t.rest = t.rest[2:]
		return t.class(classEscapes[unicode.ToLower(letter)], unicode.IsUpper(letter))
	}
	if t.inBrackets && t.startsWith("[:") {
		name, rest, isClosed := strings.Cut(t.rest[2:], ":]")
		if t.ignoresCase && (name == "upper" || name == "lower") {
			name = "alpha"
		}
		if isClosed && classes[name] != nil {
			t.rest = rest
			return t.class(name, false)
		}
	}
	low := t.character()
	if !t.inBrackets || !t.startsWith("-") || t.startsWith("-]") {
		if t.ignoresCase {
			return quoteRune(unicode.ToLower(low)) + quoteRune(unicode.ToUpper(low))
		}
		return quoteRune(low)
	}
	t.rest = t.rest[1:]
	high := t.character()
	isOtherCase := func(r rune) bool { return t.ignoresCase && isCaseOfRange(r, low, high) }
	return quoteRune(low) + "-" + quoteRune(high) + t.list(isOtherCase)
}

// isCaseOfRange reports whether r is the upper or lower case of a character from low to high.
func isCaseOfRange(r, low, high rune) bool {
	others := []rune{'İ', 'ı'} // to which folding does not lead
	for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
		others = append(others, other)
	}
	return slices.ContainsFunc(others, func(c rune) bool {
		return low <= c && c <= high && (unicode.ToLower(c) == r || unicode.ToUpper(c) == r)
	})
}

var escapes = map[rune]rune{
	'a': '\a', 'b': '\b', 'B': '\\', 'e': '\x1b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t', 'v': '\v',
}

// character reads one character, which may be an escape.
func (t *translation) character() rune {
	if t.inBrackets && t.startsWith("[.", "[=") {
		t.err = unsupportedInRegexp(t.rest[:2])
	} else if t.rest == "" || t.rest == `\` || (t.inBrackets && t.startsWith("[:")) {
		t.err = invalidRegexp(`a class is unknown, or the pattern ends after \ or within [ ]`)
	}
	if code := characterCode().FindString(t.rest); code != "" {
		t.rest = t.rest[len(code):]
		base := 16
		if code[1] == '0' {
			base = 8
		}
		n, _ := strconv.ParseInt("0"+code[2:], base, 32)
		if !utf8.ValidRune(rune(n)) {
			t.err = unsupportedInRegexp("codes that are not Unicode characters")
		}
		return rune(n)
	}
	rest, isEscape := strings.CutPrefix(t.rest, `\`)
	c, size := utf8.DecodeRuneInString(rest)
	t.rest = rest[size:]
	switch {
	case !isEscape || c >= utf8.RuneSelf || !isAlphanumeric(c):
	case escapes[c] != 0:
		return escapes[c]
	case isASCIIDigit(c) || c == 'c':
		t.err = unsupportedInRegexp(`\` + string(c))
	default:
		t.err = invalidRegexp(`\` + string(c))
	}
	return c
}

package fault

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"conclave/util/text/lazy"
)

const whiteSpace = " \t\r\n"

var whiteSpaceRun = lazy.Regexp("[" + whiteSpace + "]+")

// fold returns s in lower case, without the quotes of identifiers, and with one space for each run of white space.
func fold(s string) string {
	s = strings.ReplaceAll(s, `"`, "")
	return whiteSpaceRun().ReplaceAllLiteralString(strings.ToLower(s), " ")
}

// containsFold reports whether fold(s) contains folded. It does not allocate if that is ASCII.
func containsFold(s, folded string) bool {
	for i := range len(folded) {
		if folded[i] >= utf8.RuneSelf {
			return strings.Contains(fold(s), folded)
		}
	}
	if len(s) < len(folded) {
		return false
	}
	starts, firsts := s[:len(s)-len(folded)+1], []byte(whiteSpace)
	if folded[0] != ' ' {
		firsts = append(firsts[:0], folded[0], byte(unicode.ToUpper(rune(folded[0]))))
	}
	for _, first := range firsts {
		for i := 0; ; i++ {
			n := strings.IndexByte(starts[i:], first)
			if n < 0 {
				break
			}
			i += n
			if hasPrefixFold(s[i:], folded) {
				return true
			}
			if folded[0] == ' ' { // the rest of this run would fail too
				i = min(len(starts), len(s)-len(strings.TrimLeft(s[i:], whiteSpace))) - 1
			}
		}
	}
	return false
}

// hasPrefixFold reports whether fold(s) starts with folded, which is ASCII.
func hasPrefixFold(s, folded string) bool {
	for _, c := range []byte(folded) {
		s = strings.TrimLeft(s, `"`)
		switch {
		case s == "":
			return false
		case c == ' ' && strings.IndexByte(whiteSpace, s[0]) >= 0:
			s = strings.TrimLeft(s, whiteSpace+`"`)
		case s[0] == c, 'a' <= c && c <= 'z' && s[0] == c-'a'+'A':
			s = s[1:]
		default:
			return false
		}
	}
	return true
}

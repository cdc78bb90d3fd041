package kvtext

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// escapeInvisible replaces the characters that have no glyph, so that different texts print differently.
// It keeps those that shape their neighbours: a joiner within a word or an emoji, and the tags of a flag.
func escapeInvisible(s string) string {
	if !strings.ContainsFunc(s, isInvisible) {
		return s
	}
	const blackFlag = '\U0001f3f4'
	var b strings.Builder
	var previous rune // 0 after an escape
	for i, r := range s {
		_, size := utf8.DecodeRuneInString(s[i:])
		next, _ := utf8.DecodeRuneInString(s[i+size:])
		isJoining := isJoiner(r) && isJoinable(previous) && isJoinable(next)
		isInFlag := isTag(r) && (previous == blackFlag || isTag(previous))
		if isInvisible(r) && !isJoining && !isInFlag {
			b.WriteString(EscapeRune(r, size, s[i]))
			previous = 0
		} else {
			b.WriteString(s[i : i+size])
			previous = r
		}
	}
	return b.String()
}

// isInvisible reports whether r is a format character without a glyph, or a filler.
func isInvisible(r rune) bool {
	return unicode.In(r, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point) &&
		!unicode.Is(unicode.Prepended_Concatenation_Mark, r)
}

// isJoiner reports whether r is the zero-width non-joiner or joiner, or the Mongolian vowel separator.
func isJoiner(r rune) bool { return r == 0x200c || r == 0x200d || r == 0x180e }

func isTag(r rune) bool { return r >= 0xe0020 && r <= 0xe007f }

// isJoinable reports whether r can be a part of a word or of an emoji.
func isJoinable(r rune) bool {
	isSymbol := r > unicode.MaxASCII && r != utf8.RuneError && unicode.IsSymbol(r)
	return (isSymbol || unicode.In(r, unicode.Letter, unicode.Mark)) && !isInvisible(r)
}

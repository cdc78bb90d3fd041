package excerpt

import (
	"unicode"
	"unicode/utf8"
)

// token is a piece of a text that is shown whole or not at all: a word, a number, a part of a very
// long word, or any other character.
type token struct {
	lo, hi int // in bytes
	isWord bool
}

const (
	maxWordRunes = 12 // a longer word, such as a hash, is divided
	partRunes    = 4  // of each part of such a word
)

// appendTokens appends the tokens of a text.
func appendTokens(tokens []token, text string) []token {
	for lo := 0; lo < len(text); {
		hi, numRunes := lo, 0
		for hi < len(text) {
			r, size := utf8.DecodeRuneInString(text[hi:])
			if !isInWord(r) {
				break
			}
			hi += size
			numRunes++
		}
		switch {
		case numRunes == 0:
			_, size := utf8.DecodeRuneInString(text[lo:])
			hi = lo + size
			tokens = append(tokens, token{lo, hi, false})
		case numRunes <= maxWordRunes && hi-lo <= 2*maxWordRunes:
			// The limit on bytes is for scripts with wide characters and no spaces.
			tokens = append(tokens, token{lo, hi, true})
		default:
			tokens = appendParts(tokens, text, lo, hi, numRunes)
		}
		lo = hi
	}
	return tokens
}

// appendParts divides the word from lo to hi. It counts from the end, where numbers differ.
func appendParts(tokens []token, text string, lo, hi, numRunes int) []token {
	start := lo
	var previous rune
	for i, r := range text[lo:hi] {
		isJoined := unicode.IsMark(r) || r == zeroWidthJoiner || previous == zeroWidthJoiner
		if i > 0 && numRunes%partRunes == 0 && !isJoined {
			tokens = append(tokens, token{start, lo + i, true})
			start = lo + i
		}
		previous = r
		numRunes--
	}
	return append(tokens, token{start, hi, true})
}

const zeroWidthJoiner = '\u200d'

// isInWord reports whether r is a letter, a digit, a mark or an emoji.
func isInWord(r rune) bool {
	if r < utf8.RuneSelf {
		lower := r | ' '
		return ('a' <= lower && lower <= 'z') || ('0' <= r && r <= '9')
	}
	return !unicode.IsPunct(r) && !unicode.IsSpace(r)
}

package warning

import (
	"strings"

	"conclave/util/text/kvtext"
	"conclave/util/text/lazy"
)

// This file has the only rule that guesses from other stored keys. A guess may be wrong, so it has no fix.

const codeSimilarKey = "SIMILAR_KEY"

// ForNewCounter returns a warning if key, which an INCR creates, is one typo from an existing key that
// holds a number.
func ForNewCounter(key string, existing []string, valueOf func(key string) string) Warning {
	const minLenToLoseLetter = 6
	for _, other := range existing {
		// Pairs such as car and cart, or order and orders, are usually intended.
		isExtension := strings.HasPrefix(key, other) || strings.HasPrefix(other, key)
		isShort := max(len(key), len(other)) < minLenToLoseLetter
		mayBeIntended := len(key) != len(other) && (isExtension || isShort) && !doublesLetter(key, other)
		isTypo := differsInSeparators(key, other) || (IsMisspelling(key, other) && !mayBeIntended)
		if isTypo && integer().MatchString(valueOf(other)) {
			return newf(codeSimilarKey, "%s is a new key, and not the key %s", kvtext.Clip(key), kvtext.Clip(other))
		}
	}
	return Warning{}
}

// separator matches the punctuation between a word and what follows it in a key.
var separator = lazy.Regexp(`(\pL\pL)[:_./-]([\pL\pN])`)

// differsInSeparators reports whether two keys are like user:1 and user1.
func differsInSeparators(a, b string) bool {
	isComparable := a != b && a[0] == b[0] && a[len(a)-1] == b[len(b)-1]
	return isComparable && separator().ReplaceAllString(a, "$1$2") == separator().ReplaceAllString(b, "$1$2")
}

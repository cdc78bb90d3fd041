package warning

import (
	"slices"
	"strings"

	"conclave/internal/text/kvtext"
	"conclave/internal/text/lazy"
	"conclave/internal/text/phrase"
)

// This file has the rules that compare a write with the keys that exist. They apply only if its own key
// has no value, except for ForReference.

const codeSimilarKey = "SIMILAR_KEY"

// ForNewKey returns a warning if a write creates a key that looks like a misspelling of one of existing.
// withKey returns the statement with another key. isIncrement means that the write builds on the key's value.
func ForNewKey(key string, existing []string, isIncrement bool, withKey func(string) string, f Fixer) Warning {
	const minLenToLoseLetter = 6
	for _, other := range existing {
		// Pairs such as car and cart, or order and orders, are usually intended.
		isExtension := strings.HasPrefix(key, other) || strings.HasPrefix(other, key)
		isShort := max(len(key), len(other)) < minLenToLoseLetter
		mayBeIntended := len(key) != len(other) && (isExtension || isShort)
		if isIncrement && doublesLetter(key, other) {
			mayBeIntended = false
		}
		if differsInSeparators(key, other) || (IsMisspelling(key, other) && !mayBeIntended) {
			return newf(codeSimilarKey, "%s is a new key, and not the key %s", kvtext.Clip(key), kvtext.Clip(other)).
				withFix(f.Instead(withKey(other)))
		}
	}
	return Warning{}
}

// ForDeletedKey returns a warning if a DELETE that removes nothing was probably meant for some of existing.
func ForDeletedKey(key string, existing []string, f Fixer) Warning {
	parts := strings.Split(key, ",")
	meant := slices.DeleteFunc(slices.Clone(existing), func(other string) bool {
		return !slices.Contains(parts, other) && !differsInSeparators(key, other) && !IsMisspelling(key, other)
	})
	if len(meant) == 0 || len(meant) > len(parts) {
		return Warning{}
	}
	var names, statements []string
	for _, other := range meant {
		names = append(names, kvtext.Clip(other))
		statements = append(statements, "DELETE "+quote(other))
	}
	return newf(codeSimilarKey, "there is no key %s, so nothing is deleted: %s still there",
		kvtext.Clip(key), shorten(phrase.Who(names, "is", "are"))).
		withFix(f.Instead(strings.Join(statements, "; ")))
}

// separator matches the punctuation between a word and what follows it in a key.
var separator = lazy.Regexp(`(\pL\pL)[:_./-]([\pL\pN])`)

// differsInSeparators reports whether two keys are like user:1 and user1.
func differsInSeparators(a, b string) bool {
	isComparable := a != b && a[0] == b[0] && a[len(a)-1] == b[len(b)-1]
	return isComparable && separator().ReplaceAllString(a, "$1$2") == separator().ReplaceAllString(b, "$1$2")
}

// ForSwappedPut returns a warning for a PUT such as PUT 20 a, if the key a holds a number.
func ForSwappedPut(key, value string, valueOf Lookup, f Fixer) Warning {
	if !integer().MatchString(key) || integer().MatchString(value) || !valueOf.holdsInteger(value) {
		return Warning{}
	}
	return newf(codeSimilarKey, "%s is a new key, with the value %s: the key comes first",
		kvtext.Clip(key), kvtext.Clip(value)).withFix(f.Instead("PUT " + quote(value) + " " + key))
}

// ForReference returns a warning for a PUT whose value names a key as a variable: $a, ${a}, or a bare a
// where a number is expected.
func ForReference(key, value string, valueOf Lookup) Warning {
	name := strings.Trim(value, "${}")
	if integer().MatchString(name) || valueOf(name) == "" {
		return Warning{}
	}
	// PUT owner alice is intended, even if the key alice holds a number.
	areVariables := len(key) == 1 && len(name) == 1 && !integer().MatchString(key)
	copiesNumber := valueOf.holdsInteger(value) && (areVariables || valueOf.holdsInteger(key))
	if !copiesNumber && !strings.HasPrefix(value, "$") {
		return Warning{}
	}
	return newf(codeNotEvaluated, "the value is the text %s, not the value of the key %s",
		kvtext.Clip(value), kvtext.Clip(name))
}

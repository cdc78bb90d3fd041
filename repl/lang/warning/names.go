package warning

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"conclave/util/text/phrase"
)

// This file has the warnings on a name that is read as something else than its user may think.

const (
	codeAmbiguousName = "AMBIGUOUS_NAME"
	codeOutsideTxn    = "OUTSIDE_TXN"
)

// OtherReading is for a word that is read as one kind of thing, such as "a key", and is also the name
// of another kind, such as "node".
func OtherReading(word, readAs, kind, advice string) Warning {
	return newf(codeAmbiguousName, "%s is read as %s, not as the %s: %s", word, readAs, kind, advice)
}

// KeyOrRange is for a statement that selects the range holder by a key that is the name of a range.
// asKey and asRange are its unambiguous spellings.
func KeyOrRange(word, holder, asKey, asRange string) Warning {
	return newf(codeAmbiguousName,
		"%s is ambiguous: write %s for the range, or %s for the key, which is in %s",
		word, asRange, asKey, holder)
}

// KeyOrName is KeyOrRange for a statement that cannot take the range or the node of that name.
func KeyOrName(word, holder, asKey, kind, advice string) Warning {
	return newf(codeAmbiguousName,
		"%s is ambiguous: write %s for the key, which is in %s. For the %s, %s",
		word, asKey, holder, kind, advice)
}

// RangeWithoutName is for a statement whose key is the word RANGE.
func RangeWithoutName(key string) Warning {
	return newf(codeAmbiguousName, "%s is read as a key, because no name follows it: RANGES lists the names", key)
}

// SessionIsNotNode is for a transaction that begins in a session named after a node.
func SessionIsNotNode(session, node string) Warning {
	return newf(codeAmbiguousName,
		"%s is a session here, not the node: BEGIN ON %s starts a transaction there", session, node)
}

// Stray describes a statement that runs in a session without a transaction, while another session has one.
type Stray struct {
	Session     string
	Holder, Txn string // the other session, and its transaction
	Fix         *Fix   // runs the statement in Holder instead; it may be nil
}

// NamedAfterTxn is for T1: PUT, while T1 is open in another session.
func (s Stray) NamedAfterTxn() Warning {
	return newf(codeOutsideTxn, "this session is not the transaction %s, which is open in session %s",
		s.Txn, s.Holder).WithFix(
		s.Fix)

}

// Misspelt is for the first statement of a session whose name resembles that of Holder.
func (s Stray) Misspelt() Warning {
	return newf(codeOutsideTxn, "%s is not %s, but a new session: this ran outside %[2]s's transaction %s",
		s.Session, s.Holder, s.Txn).WithFix(
		s.Fix)

}

// lettersAsDigits replaces the letters that look like a digit.
var lettersAsDigits = strings.NewReplacer("l", "1", "O", "0")

// IsMisspelling reports whether two different names differ only in case, in a letter that looks like a
// digit, or by one letter that is doubled, left out or swapped with the next. Names such as acct1 and
// acct2, or tom and tim, are intended.
func IsMisspelling(a, b string) bool {
	const shortest, longest = 3, 40
	looksAlike := len(a) == len(b) && len(a) > 1 && lettersAsDigits.Replace(a) == lettersAsDigits.Replace(b)
	if looksAlike || strings.EqualFold(a, b) {
		return a != b
	}
	if doublesLetter(a, b) {
		return true
	}
	if min(len(a), len(b)) < shortest || max(len(a), len(b)) > longest {
		return false
	}
	if strings.ContainsAny(a+b, "0123456789") || !phrase.IsWithinOneEdit(a, b) {
		return false
	}
	sorted := func(s string) []byte { return slices.Sorted(slices.Values([]byte(s))) }
	return len(a) != len(b) || slices.Equal(sorted(a), sorted(b))
}

// doublesLetter reports whether typed is name with its last letter twice.
func doublesLetter(typed, name string) bool {
	last, size := utf8.DecodeLastRuneInString(name)
	return len(typed) == len(name)+size && unicode.IsLetter(last) && typed == name+string(last)
}

package outcome

import (
	"slices"
	"strings"

	"conclave/util/text/lazy"
)

// An answer mixes a message with values, as in "saved, name is bob". Every number counts as a value. A word
// or a NULL that comes from the database is one too. A Mask writes those as numbers, so that the comparisons
// of numbers.go apply to them.

// Mask rewrites an output.
type Mask func(stdout string) string

// Unmasked is the Mask that changes nothing.
func Unmasked(stdout string) string { return stdout }

// Masked returns the answer with its output rewritten.
func (a *Answer) Masked(mask Mask) *Answer { return &Answer{Code: a.Code, Stdout: mask(a.Stdout)} }

// WordSet is a set of words in lower case.
type WordSet map[string]bool

var (
	word = lazy.Regexp(`[\pL\pM\pN]+`)
	// nullWord matches the ways in which languages print a NULL, or a column of a missing row.
	nullWord = lazy.Regexp(`<nil>|\b(None|null|NULL|nil|undefined|NaN)\b`)
	// markedValue matches a value of one or more marked words, such as a name or an address, with its quotes.
	markedValue = lazy.Regexp(`["']?` + mark + `([ '@.,_/-]{1,2}` + mark + `)*["']?`)
)

const (
	mark = "\x00"
	// placeholder is no row count or HTTP status, and does not merge with a number after a comma.
	placeholder = "0.5"
)

// WordsOf returns the words of some texts, without numbers. It also leaves out NULL, and the truth values,
// which tell whether a command has succeeded.
func WordsOf(texts ...string) WordSet {
	words := WordSet{}
	for _, text := range texts {
		for _, w := range word().FindAllString(strings.ToLower(text), -1) {
			if hasLetter(w) && !slices.Contains([]string{"t", "f", "true", "false", "null"}, w) {
				words[w] = true
			}
		}
	}
	return words
}

// AddedWords returns the words of the rows that have been inserted or updated.
func (all Changes) AddedWords() WordSet {
	var values []string
	for _, c := range all {
		values = append(values, slices.Concat(c.Added...)...)
	}
	return WordsOf(values...)
}

// MaskEach is a Mask that writes each of the words as a number.
func (w WordSet) MaskEach(stdout string) string { return w.replace(stdout, placeholder) }

// MaskValues is a Mask that writes each NULL, and each series of the words, as one number. An output that is
// only a NULL stays, since it says that there is no result.
func (w WordSet) MaskValues(stdout string) string {
	if nullWord().FindString(stdout) == strings.TrimSpace(stdout) {
		return stdout
	}
	marked := w.replace(nullWord().ReplaceAllString(stdout, mark), mark)
	return markedValue().ReplaceAllString(marked, placeholder)
}

// MaskWithoutNulls is like MaskValues, but leaves each NULL out.
func (w WordSet) MaskWithoutNulls(stdout string) string {
	return w.MaskValues(nullWord().ReplaceAllString(stdout, ""))
}

func (w WordSet) replace(text, replacement string) string {
	return word().ReplaceAllStringFunc(text, func(found string) string {
		if w[strings.ToLower(found)] {
			return replacement
		}
		return found
	})
}

package outcome

import (
	"slices"
	"strings"

	"conclave/util/text/lazy"
)

var number = lazy.Regexp(`-?\d+(,\d{3}\b)*(\.\d+)?`)

// Numbers returns the numbers in the output, as they are written.
func (a *Answer) Numbers() []string { return number().FindAllString(a.Stdout, -1) }

// SameExceptNumbers reports whether two answers of a command differ, after a mask, only in the numbers that
// they print, and in what varies by itself.
func (c *Comparer) SameExceptNumbers(command int, a, b *Answer, mask Mask) bool {
	if a.Code != b.Code {
		return false
	}
	first, second := zeroNumbers(mask(a.Stdout)), zeroNumbers(mask(b.Stdout))
	for _, p := range c.answers[c.classes[command]].patterns {
		if p.matches(b.Stdout, 0) && p.masked(mask).withZeroNumbers().matches(first, 0) {
			return true
		}
	}
	return slices.Equal(strings.Fields(first), strings.Fields(second)) // padding follows a number's width
}

// OmitsNumbersOf reports whether a is the usual answer with numbers left out, as in "ok, balance ". That is
// false for an empty list and for output without words, which are ways to say that there is no result.
func (a *Answer) OmitsNumbersOf(usual *Answer) bool {
	if a.Code != usual.Code || !hasLetter(a.Stdout) || strings.Contains(a.Stdout, "[]") {
		return false
	}
	got, want := a.Numbers(), usual.Numbers()
	isNew := func(n string) bool { return !slices.Contains(want, n) }
	return len(got) < len(want) && slices.Equal(a.words(), usual.words()) && !slices.ContainsFunc(got, isNew)
}

func (a *Answer) words() []string { return strings.Fields(number().ReplaceAllString(a.Stdout, "")) }

func zeroNumbers(text string) string { return number().ReplaceAllString(text, "0") }

// masked returns the pattern for the results of a mask.
func (p outputPattern) masked(mask Mask) pattern {
	var samples []string
	for _, sample := range p.samples {
		samples = append(samples, mask(sample))
	}
	return learnPattern(samples, 0)
}

// withZeroNumbers returns the pattern for the results of zeroNumbers.
func (p pattern) withZeroNumbers() pattern {
	result := pattern{kind: p.kind, text: p.text}
	if p.kind == literal {
		result.text = zeroNumbers(p.text)
	}
	for _, part := range p.head {
		result.head = append(result.head, part.withZeroNumbers())
	}
	for _, part := range p.tail {
		result.tail = append(result.tail, part.withZeroNumbers())
	}
	return result
}

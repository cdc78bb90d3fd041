// Package quiz holds what the prompt and the dashboard share about the questions of a lesson (ASK):
// how a typed line is read as an answer, the score, and the file that lists the finished lessons.
package quiz

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// Kind classifies a line that was typed at a question.
type Kind uint8

// The kinds of lines.
const (
	Skip      Kind = iota // the line is empty
	Answer                // it is an answer, right or wrong
	Statement             // it is a statement, which may have a syntax error
	Unclear               // it matches no choice, or several
)

// Read classifies a line typed at q. For an Answer it also returns the choice that the line names,
// or the line itself if q has no choices.
//
// A choice is named by its text, its letter, or the beginnings of some of its words. A word such as
// "commit" can be both an answer and a statement. It is an answer if it is the whole of a choice,
// or if it is not typed in upper case.
func Read(q lang.Ask, line string) (answer string, kind Kind) {
	if line = strings.TrimSpace(line); line == "" {
		return "", Skip
	}
	stmts, errs := lang.ParseLine(line, 1)
	isValid := len(errs) == 0 && len(stmts) > 0
	first, _, _ := strings.Cut(line, " ")
	isKeyword := slices.Contains(lang.Keywords(), strings.ToUpper(first))
	// A semicolon or a session prefix ("a: ...") marks a statement, unless it is the right answer.
	if isValid && strings.ContainsAny(line, ";:") && !containsFold(q.Answers, line) {
		return "", Statement
	}
	if choice := exactChoice(q, line); choice != "" {
		return choice, Answer
	}
	if q.Choices == nil && IsRight(q, line) {
		return line, Answer
	}
	matches := partialChoices(q, line)
	switch {
	case len(matches) == 1 && !(isValid && isKeyword && first == strings.ToUpper(first)):
		return matches[0], Answer
	case len(matches) > 1 && !isKeyword:
		return "", Unclear
	case isValid || isKeyword || len(stmts) > 0 && stmts[0].Session != "":
		return "", Statement
	case q.Choices == nil:
		return line, Answer
	}
	return "", Unclear
}

func containsFold(list []string, s string) bool {
	return slices.ContainsFunc(list, func(e string) bool { return strings.EqualFold(e, s) })
}

// Label returns the letter of choice i.
func Label(i int) string { return string(rune('a' + i)) }

// exactChoice returns the choice whose text or letter is line, or "". If no choice contains a
// digit, the choices can also be counted from 1.
func exactChoice(q lang.Ask, line string) string {
	for _, choice := range q.Choices {
		if strings.EqualFold(choice, line) {
			return choice
		}
	}
	typed := words(line)
	for _, choice := range q.Choices {
		if len(typed) > 0 && slices.Equal(typed, words(choice)) {
			return choice
		}
	}
	canCount := !strings.ContainsAny(strings.Join(q.Choices, ""), "0123456789")
	label := strings.ToLower(strings.TrimRight(line, ")."))
	for i, choice := range q.Choices {
		if label == Label(i) || canCount && label == strconv.Itoa(i+1) {
			return choice
		}
	}
	return ""
}

// partialChoices returns the choices that begin with the words of line or, if there are none, that
// contain them.
func partialChoices(q lang.Ask, line string) []string {
	typed := words(line)
	if len(typed) == 0 {
		return nil
	}
	var atStart, elsewhere []string
	for _, choice := range q.Choices {
		all := words(choice)
		for i := 0; i+len(typed) <= len(all); i++ {
			if !slices.EqualFunc(all[i:i+len(typed)], typed, isAbbreviation) {
				continue
			}
			if i == 0 {
				atStart = append(atStart, choice)
			} else {
				elsewhere = append(elsewhere, choice)
			}
			break
		}
	}
	if atStart != nil {
		return atStart
	}
	return elsewhere
}

// isAbbreviation reports whether typed stands for word. A number must be typed in full.
func isAbbreviation(word, typed string) bool {
	rest, isPrefix := strings.CutPrefix(word, typed)
	return isPrefix && (rest == "" || !unicode.IsDigit(rune(rest[0])))
}

var numerals = strings.Fields("zero one two three four five six seven eight nine ten")

// words splits text into lower-case words without the punctuation around them. Small numbers are
// written as digits.
func words(text string) (list []string) {
	for word := range strings.FieldsSeq(strings.ToLower(text)) {
		word = strings.Trim(word, `.,:!?"'()`)
		if n := slices.Index(numerals, word); n >= 0 {
			word = strconv.Itoa(n)
		}
		if word != "" {
			list = append(list, word)
		}
	}
	return list
}

// IsRight reports whether answer, as Read returns it, is a right answer to q.
func IsRight(q lang.Ask, answer string) bool {
	typed := words(answer)
	return containsFold(q.Answers, answer) || q.Choices == nil && len(typed) > 0 &&
		slices.ContainsFunc(q.Answers, func(a string) bool { return slices.Equal(words(a), typed) })
}

// Feedback returns "right" or "wrong", and the text that follows it.
func Feedback(q lang.Ask, answer string) (verdict, text string) {
	if IsRight(q, answer) {
		return "right", lang.Escape(answer)
	}
	return "wrong", "the answer is: " + lang.Escape(q.Answers[0])
}

// Score counts the questions of one run of a script.
type Score struct{ Right, Wrong, Skipped int }

// Add counts a question with its answer, which is "" if it was skipped.
func (s *Score) Add(q lang.Ask, answer string) {
	switch {
	case answer == "":
		s.Skipped++
	case IsRight(q, answer):
		s.Right++
	default:
		s.Wrong++
	}
}

// String returns a sentence such as "1 of 3 right, 1 skipped".
func (s Score) String() string {
	text := fmt.Sprintf("%d of %d right", s.Right, s.Right+s.Wrong+s.Skipped)
	if s.Skipped > 0 {
		text += ", " + phrase.Number(s.Skipped) + " skipped"
	}
	return text
}

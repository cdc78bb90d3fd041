package warning

import (
	"strconv"
	"strings"

	"conclave/internal/text/kvtext"
)

// This file has the rules for arithmetic in a key or a value, which is stored as text. Words such as
// user-1 are common, so each rule also asks whether the operands are numbers.

const codeNotEvaluated = "NOT_EVALUATED"

// Expression is a word such as max-5, a+b, +=5 or n++.
type Expression struct {
	Left, Right string // Left is "" in +5 and +=5
	Operator    byte
}

// ParseExpression splits a word at its last operator. It reports false if there is none, and for a
// negative number.
func ParseExpression(word string) (e Expression, ok bool) {
	const longest = 80
	if len(word) > longest {
		return e, false
	}
	at := len(word) - 1
	for at >= 0 && !isOperator(word[at]) {
		at--
	}
	if at < 0 {
		return e, false
	}
	e.Left = strings.TrimLeft(word[:at], "$(")
	e.Operator = word[at]
	e.Right = strings.Trim(word[at+1:], "=$)")
	if left, isDoubled := strings.CutSuffix(e.Left, word[at:]); isDoubled && e.Right == "" {
		e.Left = left
		e.Right = "1"
	}
	isNegativeNumber := at == 0 && e.Operator == '-' && !strings.HasPrefix(word, "-=")
	return e, e.Right != "" && !isNegativeNumber
}

func isOperator(c byte) bool { return c == '+' || c == '-' || c == '*' || c == '/' }

// MayBeName reports whether e looks like user-1 or img/2, unless key is one of its operands.
func (e Expression) MayBeName(key string) bool {
	usesKey := e.Left == key || e.Right == key || e.Left == ""
	return !usesKey && (e.Operator == '-' || e.Operator == '/')
}

// Increment returns the INCR that assigns e to key, or "" if there is none.
func (e Expression) Increment(key string) string {
	if e.Operator == '+' && e.Right == key {
		e.Left, e.Right = e.Right, e.Left
	}
	_, err := strconv.ParseUint(e.Right, 10, 63)
	switch {
	case err != nil, e.Left != key && e.Left != "":
		return ""
	case e.Operator == '+':
		return "INCR " + quote(key) + " " + e.Right
	case e.Operator == '-':
		return "INCR " + quote(key) + " -" + e.Right
	}
	return ""
}

// Lookup returns the value of a key, or "" if it has none or cannot be read.
type Lookup func(key string) string

func (valueOf Lookup) holdsInteger(key string) bool {
	return key != "" && integer().MatchString(valueOf(key))
}

// ForPutValue returns a warning if the unquoted value of a PUT, whose parts are e, looks like arithmetic.
func ForPutValue(key, value string, e Expression, valueOf Lookup, f Fixer) Warning {
	const minPhoneDigits = 7
	isPhoneNumber := e.Left == "" && len(e.Right) >= minPhoneDigits
	if isPhoneNumber || (e.MayBeName(key) && !valueOf.holdsInteger(key)) {
		return Warning{}
	}
	// In PUT bob 10-7, the user has copied the value of bob.
	if e.Left == "" || e.Left == valueOf(key) {
		e.Left = key
	}
	hasKey := false
	for _, operand := range []string{e.Left, e.Right} {
		isKey := valueOf.holdsInteger(operand) || (operand == key && e.Operator == '+')
		if !isKey && !integer().MatchString(operand) {
			return Warning{}
		}
		hasKey = hasKey || isKey
	}
	if isNewNumber := integer().MatchString(value) && valueOf(key) == ""; isNewNumber || !hasKey {
		return Warning{}
	}
	increment := e.Increment(key)
	return newf(codeNotEvaluated, "the value is the text %s: %s", kvtext.Clip(value), e.advice(increment)).
		withFix(f.Instead(increment))
}

// ForIncrKey returns a warning if the unquoted key of an INCR without an amount, whose parts are e, is
// new and looks like another key with the amount.
func ForIncrKey(key string, e Expression, valueOf Lookup, f Fixer) Warning {
	increment := e.Increment(e.Left)
	if increment == "" || !valueOf.holdsInteger(e.Left) || valueOf(key) != "" {
		return Warning{}
	}
	return newf(codeNotEvaluated, "the key is %s: %s", kvtext.Clip(key), e.advice(increment)).
		withFix(f.Instead(increment))
}

func (e Expression) advice(increment string) string {
	switch {
	case increment == "":
		return "to store a result, compute it yourself"
	case e.Operator == '-':
		return increment + " subtracts"
	}
	return increment + " adds"
}

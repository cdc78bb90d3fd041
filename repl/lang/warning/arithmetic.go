package warning

import (
	"strconv"
	"strings"

	"conclave/util/text/kvtext"
)

// This file has the rule for a value that computes with its own key, as in PUT max max-5, and is
// stored as text.

const codeNotEvaluated = "NOT_EVALUATED"

// LostUpdateExample ends the advice on arithmetic. The author of a script may want to show a lost update,
// which an atomic INCR cannot cause. The whole advice must fit the three rows of an error on a small dashboard.
const LostUpdateExample = "A lost update: PUT b 100; SET isolation read committed; " +
	"PLAY r1(b) r2(b) w1(b=b+100) c1 w2(b=b-10) c2"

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

// Assignment is a write of an unquoted value.
type Assignment struct{ Key, Value string }

// IsArithmetic reports whether the value is an expression on the key, such as n+1 or +=1. A number with a
// sign is not, and neither is a name such as user-admin.
func (a Assignment) IsArithmetic() bool {
	e, ok := ParseExpression(a.Value)
	if !ok {
		return false
	}
	isCompound := e.Left == "" && a.Value[1] == '='
	usesKey := isCompound || e.Left == a.Key || e.Right == a.Key
	return usesKey && !integer().MatchString(a.Key) && (e.hasNumber() || e.Operator == '+')
}

func (e Expression) hasNumber() bool {
	return integer().MatchString(e.Left) || integer().MatchString(e.Right)
}

// ForArithmetic returns a warning on an assignment that IsArithmetic. old is the value of its key, or "".
// isAlone means that its statement does nothing else, so that an INCR can replace the statement.
func ForArithmetic(a Assignment, old string, isAlone bool) Warning {
	e, _ := ParseExpression(a.Value)
	isCounter := integer().MatchString(old)
	// PUT job job-1 stores a name, unless job holds a number.
	if addsNumber := e.Operator == '+' && e.hasNumber(); !isCounter && !addsNumber {
		return Warning{}
	}
	increment := e.Increment(a.Key)
	w := newf(codeNotEvaluated, "the value is the text %s: %s. %s",
		kvtext.Clip(a.Value), e.advice(increment), LostUpdateExample)
	if isAlone && (isCounter || old == "") {
		return w.WithFix(Instead(increment))
	}
	return w
}

func (e Expression) advice(increment string) string {
	switch {
	case increment == "":
		return "to store a result, write the computed number"
	case e.Operator == '-':
		return increment + " subtracts, or write the computed number"
	}
	return increment + " adds, or write the computed number"
}

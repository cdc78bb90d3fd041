package lang

import (
	"slices"
	"strings"

	"conclave/engine/operation"
	"conclave/repl/lang/warning"
	"conclave/util/text/lazy"
)

// This file words the error of a write whose value is an expression of several words, as in PUT b x + 100.
// Quotes would store the expression as text, so they are never offered as its fix.

// operand is a number or a name, with any parentheses and spaces around it. A name may be that of a key such as acct/a-1.
const operand = `[( ]*-?\$?[\pL\d_.][\pL\d_./-]*[) ]*`

// expressionPattern matches operands that are joined by operators. The word -x is a flag, and /x a path.
var expressionPattern = lazy.Regexp(`^=?` + operand + `(?:(?:[+*]| [-/] )` + operand + `| -\d+)+$`)

// explainArithmetic words err if the statement toks writes an expression, and reports whether it does.
func (p *Parser) explainArithmetic(toks []token, err *Error) bool {
	at := slices.IndexFunc(toks, isWriteKeyword)
	if at < 0 {
		return false
	}
	value := bareValue(toks[at:])
	if len(value) < 2 {
		return false
	}
	key := toks[at+1].text
	isPlainPut := at == 0 && fold(toks[0].text, "PUT")
	if e, ok := warning.ParseExpression(strings.TrimPrefix(strings.Join(value, ""), "=")); ok && isPlainPut {
		err.Meant = p.reparse(e.Increment(key))
	}
	computesWithKey := value[0] == key && strings.IndexAny(value[1], "+-*/") == 0
	var alternative string
	switch {
	case err.Meant != "":
		alternative = Escape(err.Meant)
	case computesWithKey, expressionPattern().MatchString(strings.Join(value, " ")):
		alternative = "quote a text"
	default:
		return false
	}
	err.Message = "a value is text: write the computed number, or " + alternative + ". " +
		warning.LostUpdateExample
	return true
}

// bareValue returns the words that stand for the value of the write with which toks begins. It returns nil
// if that write does not end in a value, or if one of the words is quoted.
func bareValue(toks []token) (words []string) {
	op := operation.Named(upper(toks[0].text))
	start := len(op.Operands) + 1 // after the keyword, the key and the other operands
	if !op.EndsInValue() || start >= len(toks) {
		return nil
	}
	for _, t := range toks[start : len(toks)-1] {
		if t.kind != kWord && t.kind != kEqual {
			return nil
		}
		if foldIn(t.text, []string{"&", "UNDO", "ELSE"}) { // the next write of a DO or a WHEN
			break
		}
		words = append(words, t.text)
	}
	return words
}

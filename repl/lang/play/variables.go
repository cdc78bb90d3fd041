package play

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"conclave/sql/parse"
	"conclave/sql/types"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// The patterns of the operands in an expression.
const (
	NamePattern   = `\pL[\pL\pN_']*(?:\.\pL[\pL\pN_]*)*`
	NumberPattern = `[0-9]*\.?[0-9]+`
)

var (
	token  = lazy.Regexp(`(` + NamePattern + `)|(` + NumberPattern + `)|.`)
	number = lazy.Regexp(`^-?` + NumberPattern + `$`)
)

var errNotArithmetic = errors.New("a value can only have numbers, items, + - * / and brackets")

// Variables are the local variables of a transaction, as in textbooks: read(A) copies the item A to the
// variable A, an assignment changes a variable, and write(A) copies it back.
type Variables map[string]Variable

// Variable is a local variable.
type Variable struct {
	Value      string // "" if the item has no value
	IsAssigned bool   // an assignment has set it since the item was last read
	Problem    error  // why that assignment could not be computed, or nil
}

// Assign performs an assignment step, and returns its variable.
func (vars Variables) Assign(step Step) Variable {
	value, err := vars.evaluate(step.Value)
	vars[step.Item] = Variable{Value: value, IsAssigned: true, Problem: err}
	return vars[step.Item]
}

// Store records that the transaction has written an item.
func (vars Variables) Store(item, value string) {
	vars[item] = Variable{Value: value, IsAssigned: vars[item].IsAssigned}
}

// ValueOf returns the number that a write stores. It returns "" if the write has no value, and follows no
// assignment to its item.
func (vars Variables) ValueOf(write Step) (string, error) {
	if write.Value != "" {
		return vars.evaluate(write.Value)
	}
	if v := vars[write.Item]; v.IsAssigned {
		return v.Value, v.Problem
	}
	return "", nil
}

// evaluate computes an expression as SQL does with NUMERIC operands, so 0.1 is exact and 1/2 is 0.5. The
// operands become parameters, because SQL would fold the case of a name, or take it for a keyword.
func (vars Variables) evaluate(expr string) (string, error) {
	if number().MatchString(expr) {
		return expr, nil
	}
	var words, operands []string
	for _, m := range token().FindAllStringSubmatch(expr, -1) {
		word := m[0]
		if isOperand := m[1] != "" || m[2] != ""; isOperand {
			operands = append(operands, word)
			word = fmt.Sprint("$", len(operands))
		}
		words = append(words, word)
	}
	tree := parse.StoredExpr("(" + strings.Join(words, " ") + ")")
	if tree == nil {
		return "", errNotArithmetic
	}
	value, err := vars.compute(tree, operands)
	if value.Scale() > 0 {
		return strings.TrimSuffix(strings.TrimRight(value.S, "0"), "."), err
	}
	return value.S, err
}

func (vars Variables) compute(e *parse.Expr, operands []string) (types.Value, error) {
	switch e.Op {
	case parse.Param:
		return vars.operand(operands[e.Value.N-1])
	case parse.Neg:
		return vars.applyTo(types.OfInt(0), parse.Sub, e.L, operands)
	case parse.Add, parse.Sub, parse.Mul, parse.Div:
		left, err := vars.compute(e.L, operands)
		if err != nil {
			return left, err
		}
		return vars.applyTo(left, e.Op, e.R, operands)
	}
	return types.Value{}, errNotArithmetic
}

// applyTo applies an operator to left and to the value of e.
func (vars Variables) applyTo(left types.Value, op parse.Op, e *parse.Expr, operands []string) (types.Value, error) {
	right, err := vars.compute(e, operands)
	if err != nil {
		return right, err
	}
	value, sqlErr := types.DecimalOp(op.String()[0], left, right)
	if sqlErr != nil {
		return value, errors.New(strings.TrimSuffix(sqlErr.What, "."))
	}
	return value, nil
}

// operand returns the value of a number or a variable.
func (vars Variables) operand(word string) (types.Value, error) {
	v, isKnown := vars[word]
	switch {
	case number().MatchString(word):
		v.Value = word
	case !isKnown:
		return types.Value{}, fmt.Errorf("%[1]s is not set in this transaction; first add a step such as read(%[1]s) or %[1]s:=5", word)
	case v.Problem != nil:
		return types.Value{}, v.Problem
	case v.Value == "":
		return types.Value{}, fmt.Errorf("%s has no value", word)
	}
	value, sqlErr := types.Parse(v.Value, types.Of(types.Numeric), time.UTC)
	if sqlErr != nil {
		return value, fmt.Errorf("%s is %q, which is not a number", phrase.Clip(word), phrase.Clip(v.Value))
	}
	return value, nil
}

// Uncontrolled returns the final values of the written items if the steps run as in a textbook, without
// concurrency control: no step waits, a read sees the last write, and an abort restores the old values.
// It sets the Textbook of the steps, and returns nil at a write whose value cannot be computed.
func Uncontrolled(steps []Entry, initial func(item string) string) map[string]string {
	written := map[string]string{}
	current := func(item string) string {
		if value, isWritten := written[item]; isWritten {
			return value
		}
		return initial(item)
	}
	variables := map[int]Variables{}
	beforeImages := map[int]map[string]string{}
	for i, step := range steps {
		if variables[step.Txn] == nil {
			variables[step.Txn] = Variables{}
			beforeImages[step.Txn] = map[string]string{}
		}
		vars := variables[step.Txn]
		switch step.Kind {
		case Read:
			vars[step.Item] = Variable{Value: current(step.Item)}
			vars[step.Variable()] = vars[step.Item]
			if number().MatchString(current(step.Item)) {
				steps[i].Textbook = current(step.Item)
			}
		case Assign:
			steps[i].Textbook = vars.Assign(step.Step).Value
		case Write:
			value, _ := vars.ValueOf(step.Step)
			if value == "" {
				return nil
			}
			if _, isSaved := beforeImages[step.Txn][step.Item]; !isSaved {
				beforeImages[step.Txn][step.Item] = current(step.Item)
			}
			written[step.Item] = value
			steps[i].Textbook = value
			vars.Store(step.Item, value)
		case Abort:
			maps.Copy(written, beforeImages[step.Txn])
			steps[i].Textbook = phrase.And(slices.Sorted(maps.Keys(beforeImages[step.Txn])))
		}
	}
	return written
}

package remote

import (
	"strconv"

	"conclave-stores/driver"
	"conclave/engine"
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// modifier returns the value that a read-modify-write stores, or nil to delete the key. r has the
// value that was read, which the client receives unless the modifier replaces it.
type modifier func(op *engine.Op, r *engine.Result) (*string, error)

// modifiers has the read-modify-write operations. This module cannot import conclave's internal
// table of operations, so a test compares the results with those of the built-in engine.
var modifiers = map[engine.OpKind]modifier{
	engine.OpCPut: compareAndSwap,
	engine.OpIncr: increment,
}

func compareAndSwap(op *engine.Op, r *engine.Result) (*string, error) {
	var current *string
	if r.Found {
		current = &r.Value
	}
	if r.Found != (op.Old != nil) || (r.Found && r.Value != *op.Old) {
		return nil, driver.Errorf(engine.ErrConditionFailed, "%s is %s, not %s.", op.Key,
			formatValue(current), formatValue(op.Old))
	}
	r.Value, r.Found = "", false
	if op.New != nil {
		r.Value, r.Found = *op.New, true
	}
	return op.New, nil
}

func increment(op *engine.Op, r *engine.Result) (*string, error) {
	n, err := strconv.ParseInt(r.Value, 10, 64)
	if r.Found && err != nil {
		return nil, driver.Errorf(engine.ErrNotInteger, "%s is %s, which is not a 64-bit integer.",
			op.Key, formatValue(&r.Value))
	}
	// The sum has overflowed if it moved in the direction opposite to the sign of the increment.
	if (n+op.By > n) != (op.By > 0) {
		return nil, driver.Errorf(engine.ErrNotInteger, "%s is %d: adding %d overflows 64 bits.",
			op.Key, n, op.By)
	}
	sum := strconv.FormatInt(n+op.By, 10)
	r.Value, r.Found = sum, true
	return &sum, nil
}

func formatValue(value *string) string {
	if value == nil {
		return "NIL"
	}
	return phrase.Cut(lang.Quote(*value), 40)
}

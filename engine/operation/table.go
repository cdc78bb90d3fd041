package operation

import (
	"strconv"

	"conclave/engine/view"
)

// table has a row for each operation that runs within a transaction. COMMIT and the other kinds
// that end a transaction have none.
var table = [...]Descriptor{
	view.OpGet:  {Word: "GET", Reads: true, Returns: OldValue},
	view.OpScan: {Word: "SCAN", Reads: true, Returns: Pairs},

	view.OpPut:    {Word: "PUT", Operands: []Operand{FieldValue}, update: put},
	view.OpDelete: {Word: "DELETE", update: remove},
	view.OpCPut: {
		Word: "CPUT", Operands: []Operand{FieldOld, FieldNew},
		Reads: true, Returns: NewValue, update: compareAndSwap,
	},
	view.OpIncr: {
		Word: "INCR", Operands: []Operand{FieldBy},
		Reads: true, Returns: NewValue, update: increment,
	},

	view.OpLock:       {Word: "LOCK"},
	view.OpSavepoint:  {Word: "SAVEPOINT"},
	view.OpRollbackTo: {Word: "ROLLBACK TO"},
	view.OpRelease:    {Word: "RELEASE"},
}

func put(op *view.Op, _ Value) (Value, Failure) { return Some(op.Value), OK }

func remove(*view.Op, Value) (Value, Failure) { return Value{}, OK }

func compareAndSwap(op *view.Op, old Value) (Value, Failure) {
	if old != optional(op.Old) {
		return Value{}, ConditionFailed
	}
	return optional(op.New), OK
}

// increment counts a missing value as 0.
func increment(op *view.Op, old Value) (Value, Failure) {
	n := int64(0)
	if old.Exists {
		var err error
		n, err = strconv.ParseInt(old.Data, 10, 64)
		if err != nil {
			return Value{}, NotInteger
		}
	}
	sum := n + op.By
	// The sum has overflowed if it moved in the opposite direction to the amount.
	if (sum > n) != (op.By > 0) {
		return Value{}, NotInteger
	}
	return Some(strconv.FormatInt(sum, 10)), OK
}

package remote

import (
	"context"
	"strconv"

	"conclave-stores/driver"
	"conclave/engine"
	"conclave/engine/operation"
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// modify runs a read-modify-write. The engine's table of operations computes the new value.
func (t *txn) modify(ctx context.Context, tk *ticket, r *engine.Result) error {
	op := &tk.op
	snapshot, err := t.read(ctx, tk, r)
	if err != nil {
		return err
	}
	old := operation.Value{Data: r.Value, Exists: r.Found}
	value, failure := operation.Apply(op, old)
	if failure != operation.OK {
		return failureError(op, old, failure)
	}
	if operation.Of(op.Kind).Returns == operation.NewValue {
		r.Value, r.Found = value.Data, value.Exists
	}
	w := driver.Write{Key: op.Key, After: snapshot, LockTimeout: tk.lockTimeout}
	if value.Exists {
		w.Value = &value.Data
	}
	return t.write(ctx, w)
}

// failureError returns the error of an operation that has rejected the value old.
func failureError(op *engine.Op, old operation.Value, failure operation.Failure) error {
	switch failure {
	case operation.ConditionFailed:
		return driver.Errorf(engine.ErrConditionFailed, "%s is %s, not %s.", op.Key,
			formatValue(old), formatValue(operation.FieldOld.In(op)))
	case operation.NotInteger:
		if n, err := strconv.ParseInt(old.Data, 10, 64); err == nil {
			return driver.Errorf(engine.ErrNotInteger, "%s is %d: adding %d overflows 64 bits.",
				op.Key, n, op.By)
		}
		return driver.Errorf(engine.ErrNotInteger, "%s is %s, which is not a 64-bit integer.",
			op.Key, formatValue(old))
	}
	return driver.Errorf(engine.ErrLimit, "the new value of %s would be longer than %d bytes.",
		op.Key, operation.MaxValue)
}

func formatValue(value operation.Value) string {
	if !value.Exists {
		return "NIL"
	}
	return phrase.Cut(lang.Quote(value.Data), 40)
}

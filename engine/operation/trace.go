package operation

import (
	"strconv"
	"strings"

	"conclave/engine/view"
)

// Submitted returns the kind, the key and the operands of the operation that a client submits in a
// trace event. The kind is 0 for any other event.
func Submitted(e *view.Trace) *view.Op {
	op := &view.Op{Kind: kindNamed(e.Statement()), Key: e.Key()}
	rest := e.Value() // the result of FormatOperands
	for _, o := range Of(op.Kind).Operands {
		switch o {
		case FieldBy:
			var digits string
			digits, rest, _ = strings.Cut(rest, " ")
			op.By, _ = strconv.ParseInt(digits, 10, 64)
		case FieldOld:
			if expected := e.Payload.Expected; !e.Payload.ExpectsNil {
				op.Old = &expected
			}
			rest = strings.TrimPrefix(rest, o.In(op).String()+" ")
		case FieldNew:
			if writes := view.Items(e.Payload.Writes); len(writes) > 0 && !writes[0].Deleted {
				op.New = &writes[0].Value
			}
		case FieldValue:
			op.Value = rest
		}
	}
	return op
}

// Returned returns the value in the trace event of a reply to a client.
func Returned(reply *view.Trace) Value {
	if reply.ReplyType() != view.ReplyValue {
		return Value{}
	}
	return Some(reply.Value())
}

// HasRejectedValue reports whether the trace event of a reply to a client has a Failure. The
// operation has then read its key, and has not written it.
func HasRejectedValue(reply *view.Trace) bool {
	switch reply.Reason() {
	case view.ReasonConditionFailed, view.ReasonNotInteger, ReasonTooLong:
		return true
	}
	return false
}

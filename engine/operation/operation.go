// Package operation describes the operations of a transaction, in one table that the engine, the
// language and the readers of the trace share. Code that depends on an operation tests a property
// of its Descriptor instead of listing kinds or words.
//
//	                    Reads  Writes
//	read                yes    no      GET, SCAN
//	blind write         no     yes     PUT, DELETE
//	read-modify-write   yes    yes     CPUT, INCR
//	any other           no     no      LOCK, SAVEPOINT, COMMIT
//
// table.go has the rows, and trace.go reads an operation and its result back from the trace.
// autocommit.go has the retry policy of an operation that runs in its own transaction.
//
// "Adding an operation" in docs/internals/contributing.md has the steps for a new one.
package operation

import "conclave/engine/view"

// MaxValue is the size limit of a value, in bytes.
const MaxValue = 1 << 20

// Descriptor holds the word and the properties of an operation.
type Descriptor struct {
	// Word is the keyword of the operation's statement, and its name in the trace.
	Word string
	// Operands lists the fields of view.Op that a write uses besides Key, in the order of the
	// statement. FieldValue or FieldNew must be the last.
	Operands []Operand
	// Reads is true if the result or the written value depends on stored data.
	Reads bool
	// Returns says what the client receives. It is Nothing exactly if Reads is false.
	Returns Result

	// update computes the key's new value from its old one, which is zero unless Reads is true. It
	// must be a pure function. It is nil if the operation does not write.
	update func(op *view.Op, old Value) (Value, Failure)
}

// Result is the kind of result of an operation.
type Result uint8

// The kinds of result.
const (
	Nothing  Result = iota
	OldValue        // the value that was read
	NewValue        // the value that was written
	Pairs           // the keys and values in a span
)

// Failure says why an operation has rejected the value that it read. The operation then counts as a
// read, and its transaction stays open.
type Failure uint8

// The failures, each with its error code.
const (
	OK              Failure = iota
	ConditionFailed         // CONDITION_FAILED
	NotInteger              // NOT_INTEGER, which includes overflow
	TooLong                 // LIMIT; Apply checks this for every operation
)

// ReasonTooLong is the trace's reason for TooLong. Package view has the other reasons.
const ReasonTooLong = "value too long"

// Value is the value of a key. The zero Value means that the key has none.
type Value struct {
	Data   string
	Exists bool
}

// Some returns the Value of a key that holds data.
func Some(data string) Value { return Value{Data: data, Exists: true} }

func optional(data *string) Value {
	if data == nil {
		return Value{}
	}
	return Some(*data)
}

// String returns the data, or NIL.
func (v Value) String() string {
	if !v.Exists {
		return "NIL"
	}
	return v.Data
}

// Of returns the descriptor of a kind, which the caller must not modify. A kind without a row has
// an empty descriptor, which neither reads nor writes.
func Of(kind view.OpKind) *Descriptor {
	if int(kind) >= len(table) {
		kind = 0
	}
	return &table[kind]
}

// Named is Of for the operation with the given Word.
func Named(word string) *Descriptor { return Of(kindNamed(word)) }

func kindNamed(word string) view.OpKind {
	for kind := range table {
		if table[kind].Word == word {
			return view.OpKind(kind)
		}
	}
	return 0
}

// AccessesKeys reports whether operations of a kind read, write or lock keys.
func AccessesKeys(kind view.OpKind) bool {
	d := Of(kind)
	return d.Reads || d.Writes() || kind == view.OpLock
}

// Writes reports whether the operation writes its key, if it succeeds.
func (d *Descriptor) Writes() bool { return d.update != nil }

// OnlyReads reports whether the operation reads and does not write.
func (d *Descriptor) OnlyReads() bool { return d.Reads && !d.Writes() }

// IsBlindWrite reports whether the operation writes its key without reading it.
func (d *Descriptor) IsBlindWrite() bool { return d.Writes() && !d.Reads }

// IsReadModifyWrite reports whether the operation reads its key and then writes it.
func (d *Descriptor) IsReadModifyWrite() bool { return d.Reads && d.Writes() }

// ReadsOneKey reports whether the operation reads a single key, and so returns a single value.
func (d *Descriptor) ReadsOneKey() bool { return d.Reads && d.Returns != Pairs }

// Apply returns the value that op, a write, stores in a key whose value is old.
func Apply(op *view.Op, old Value) (Value, Failure) {
	value, failure := Of(op.Kind).update(op, old)
	if len(value.Data) > MaxValue {
		return Value{}, TooLong
	}
	return value, failure
}

// Written returns the value that op has stored, given that it has succeeded and returned result.
func Written(op *view.Op, result Value) Value {
	if Of(op.Kind).Returns == NewValue {
		return result
	}
	value, _ := Apply(op, result)
	return value
}

package jepsen

import (
	"errors"
	"fmt"
	"io"
	"strconv"

	"conclave/internal/check/edn"
)

// reader parses a history one entry at a time.
type reader struct {
	*edn.Reader
	h        *History
	open     map[int32]int32 // each process's uncompleted transaction
	clock    int32
	last     []int32 // by key: 1 + the index in History.ops of its latest operation
	before   []int32 // by operation of this transaction: the previous one on its key, or -1
	workload workload
	buf      []byte // reused buffer for the text of a form
	entry
}

// workload records which kinds of operations and values the history has contained so far.
type workload struct{ appends, writes, lists, values bool }

// entry is the map that is being parsed.
type entry struct {
	line     int
	typ      string // :invoke, :ok, :fail or :info
	process  int32
	nemesis  bool // not a client's entry
	ops      []op
	lists    []int32 // the elements of all lists that were read
	first    []int32 // by operation: where its elements begin in lists
	invalid  error   // set if :value is not a transaction
	versions []int32 // :versions
}

// Read parses a history. Errors include the line number.
func Read(in io.Reader) (*History, error) {
	r := &reader{Reader: edn.NewReader(in), h: &History{}, open: map[int32]int32{}}
	for {
		t, err := r.Next()
		switch {
		case err != nil:
			return nil, err
		case t.Kind == edn.End && len(r.h.txns) == 0:
			return nil, errors.New("the history has no transactions: expected lines like " + example)
		case t.Kind == edn.End:
			r.h.isLists = r.workload.appends || r.workload.lists
			if r.h.isLists && r.h.versioned {
				return nil, errors.New("only an rw-register history can have :versions")
			}
			return r.h, nil
		case t.Kind == edn.Tag, t.Kind == edn.Close, t.Kind == edn.Open && t.Text[0] != '{':
			continue // the entries may be wrapped in a vector
		case t.Kind != edn.Open:
			return nil, fmt.Errorf("line %d: %s is not a history entry: expected %s", t.Line, t.Text,
				example)
		}
		if err := r.readEntry(t.Line); err != nil {
			return nil, err
		}
		if err := r.addEntry(); err != nil {
			return nil, err
		}
	}
}

const example = "{:type :ok, :process 0, :f :txn, :value [[:r :x [1]] [:append :x 2]]}"

// readEntry parses a map, after its opening brace.
func (r *reader) readEntry(line int) error {
	r.entry = entry{line: line, process: -1, ops: r.ops[:0], lists: r.lists[:0], first: r.first[:0],
		versions: r.versions[:0]}
	for {
		t, err := r.Next()
		if err != nil || t.Kind == edn.Close {
			return err
		}
		name := string(t.Text)
		if err := r.Skip(t); err != nil {
			return err
		}
		if t, err = r.Next(); err == nil && t.Kind == edn.Close {
			err = fmt.Errorf("line %d: the last key of the map has no value", t.Line)
		}
		if err != nil {
			return err
		}
		if err := r.readField(name, t); err != nil {
			return err
		}
	}
}

// readField parses the value, which begins with t, of the entry's key with the given name.
func (r *reader) readField(name string, t edn.Token) error {
	switch name {
	case ":value":
		return r.readValue(t)
	case ":versions":
		return r.readVersions(t)
	case ":type":
		r.typ = string(t.Text)
	case ":process":
		r.nemesis = t.Kind == edn.Keyword
		if t.Kind == edn.Number || t.Kind == edn.String {
			r.process = r.h.processes.intern(t.Text)
		}
	}
	return r.Skip(t)
}

// readValue parses a transaction. If the value is not one, the error is deferred, because the entry
// may turn out to be the nemesis's.
func (r *reader) readValue(t edn.Token) (err error) {
	for t.Kind == edn.Tag && err == nil {
		t, err = r.Next()
	}
	if err != nil || string(t.Text) == "nil" {
		return err
	}
	depth := r.Depth()
	if !isList(t) {
		r.invalid = r.errNotOp(t)
		return r.Skip(t)
	}
	for {
		t, err := r.Next()
		if err != nil || t.Kind == edn.Close {
			return err
		}
		if !isList(t) {
			r.invalid = r.errNotOp(t)
		} else if err := r.readOp(); err != nil {
			return err
		}
		if r.invalid != nil {
			return r.Leave(depth - 1)
		}
	}
}

// readVersions parses :versions, which SAVE HISTORY adds to give the version that each operation
// read or wrote.
func (r *reader) readVersions(t edn.Token) error {
	if !isList(t) {
		return r.Skip(t)
	}
	for {
		t, err := r.Next()
		if err != nil || t.Kind == edn.Close {
			return err
		}
		version, err := r.internValue(t)
		if err != nil {
			return err
		}
		r.versions = append(r.versions, version)
	}
}

func isList(t edn.Token) bool {
	return t.Kind == edn.Open && (t.Text[0] == '[' || t.Text[0] == '(')
}

func (r *reader) errNotOp(t edn.Token) error {
	return fmt.Errorf("line %d: %q is not a transaction operation: expected "+
		"[:r key value], [:append key value] or [:w key value]. Only list-append and "+
		"rw-register histories can be checked", t.Line, t.Text)
}

// readOp parses an operation, after its opening bracket.
func (r *reader) readOp() error {
	t, err := r.Next()
	if err != nil {
		return err
	}
	o := op{value: nilValue}
	switch string(t.Text) {
	// A read is the zero kind.
	case ":r":
	case ":append":
		o.kind, r.workload.appends = write, true
	case ":w":
		o.kind, r.workload.writes = write, true
	default:
		r.invalid = r.errNotOp(t)
		return nil
	}
	if t, err = r.Next(); err != nil {
		return err
	}
	if t.Kind == edn.Close {
		r.invalid = fmt.Errorf("line %d: an operation has no key: [:r key value]", t.Line)
		return nil
	}
	r.buf, err = r.Append(r.buf[:0], t)
	if err != nil {
		return err
	}
	o.key = r.h.keyNames.intern(r.buf)
	if int(o.key) == len(r.h.keys) {
		r.h.keys, r.last = append(r.h.keys, key{}), append(r.last, 0)
	}
	first := int32(len(r.lists))
	if t, err = r.Next(); err != nil {
		return err
	}
	if t.Kind != edn.Close {
		if err = r.readOperand(&o, t); err != nil {
			return err
		}
		if t, err = r.Next(); err != nil {
			return err
		}
	}
	if t.Kind != edn.Close {
		r.invalid = fmt.Errorf("line %d: an operation has more than a name, a key and a value", t.Line)
	}
	r.ops, r.first = append(r.ops, o), append(r.first, first)
	return nil
}

// readOperand parses the value that an operation wrote or read.
func (r *reader) readOperand(o *op, t edn.Token) (err error) {
	if o.kind == write || !isList(t) {
		o.value, err = r.internValue(t)
		r.workload.values = r.workload.values || o.kind == read && o.value != nilValue
		return err
	}
	r.workload.lists = true
	for {
		if t, err = r.Next(); err != nil || t.Kind == edn.Close {
			return err
		}
		o.value, err = r.internValue(t)
		if err != nil {
			return err
		}
		o.length++
		r.lists = append(r.lists, o.value)
	}
}

// firstInterned is the first number given to a value from the table History.valueNames. A
// non-negative integer of up to nine digits is below it, and represents itself.
const firstInterned = 1 << 30

// internValue returns the number that represents a value.
func (r *reader) internValue(t edn.Token) (n int32, err error) {
	isPlain := t.Kind == edn.Number && (t.Text[0] > '0' || len(t.Text) == 1) // no sign or leading 0
	if isPlain && len(t.Text) < 10 {
		if n, err := strconv.Atoi(string(t.Text)); err == nil {
			return int32(n), nil
		}
	}
	if string(t.Text) == "nil" {
		return nilValue, nil
	}
	r.buf, err = r.Append(r.buf[:0], t)
	if err != nil {
		return 0, err
	}
	return firstInterned + r.h.valueNames.intern(r.buf), nil
}

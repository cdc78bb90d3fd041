package jepsen

import (
	"math"
	"slices"
)

// History is a parsed Jepsen history.
type History struct {
	isLists      bool // list-append, as opposed to rw-register
	versioned    bool // operations carry :versions
	txns         []txn
	ops          []op // of all transactions
	keys         []key
	keyNames     interner
	valueNames   interner // values other than small integers
	processes    interner
	incompatible []badRead
	// internal is the first read that contradicts its own transaction, or nil.
	internal *badRead
}

// outcome is how a transaction ended.
type outcome uint8

const (
	unknown outcome = iota // :info, or never completed
	committed
	aborted
)

// txn is a transaction. Times are positions in the sequence of client entries.
type txn struct {
	began, ended int32 // began is 0 if unknown; ended is never unless it completed with :ok
	line         int32 // of its completion, or else of its invocation
	process      int32
	ops, count   int32 // its range in History.ops
	outcome      outcome
}

// never is the end time of a transaction that did not complete with :ok.
const never = math.MaxInt32

// op is one operation of a transaction.
type op struct {
	key   int32
	value int32 // for a list read, its last element; nilValue if there is none
	// length is the length of the list for a read. For an append it is the element's 1-based
	// position in the key's order, or 0 if no read saw it. For a register with :versions it is the
	// version number, or nilValue if unknown.
	length int32
	txn    int32
	kind   kind
}

type kind uint8

const (
	read        kind = iota
	write            // or an append
	unknownRead      // a read whose result is unknown
)

// nilValue represents nil, and the last element of an empty list.
const nilValue = int32(-1)

// key holds the longest list that was read from a key, and the transaction that read it.
type key struct {
	order  []int32
	reader int32
}

// badRead is a read that is incompatible with another read of its key, or with an earlier operation
// of its transaction.
type badRead struct {
	txn, key int32
	list     []int32
	other    int32 // the transaction of the incompatible read
	value    int32 // for a register, the value read
	earlier  op    // the transaction's earlier operation
}

// interner assigns consecutive numbers to strings.
type interner struct {
	numbers map[string]int32
	texts   []string
}

func (in *interner) intern(text []byte) int32 {
	i, known := in.numbers[string(text)]
	if !known {
		if in.numbers == nil {
			in.numbers = map[string]int32{}
		}
		i = int32(len(in.texts))
		in.texts = append(in.texts, string(text))
		in.numbers[in.texts[i]] = i
	}
	return i
}

// opsOf returns the operations of a transaction.
func (h *History) opsOf(t int32) []op {
	return h.ops[h.txns[t].ops : h.txns[t].ops+h.txns[t].count]
}

// Txns returns the number of transactions.
func (h *History) Txns() int { return len(h.txns) }

// HasCommittedOp reports whether a transaction with an operation has completed with :ok.
func (h *History) HasCommittedOp() bool {
	return slices.ContainsFunc(h.txns, func(t txn) bool { return t.outcome == committed && t.count > 0 })
}

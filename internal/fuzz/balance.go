package fuzz

import (
	"cmp"
	"strconv"

	"conclave/repl/lang"
	"conclave/repl/session"
)

// balanceChange tracks a transaction's net effect on the keys of the INVARIANT, as its client sees
// it. A failed INVARIANT is an engine bug only if every committed transaction preserves the sum,
// and shrinking can produce transactions that do not.
type balanceChange struct {
	readCommitted bool // a value that was read may be stale unless its key is locked
	blindWrite    bool // it overwrote a key that it had not reliably read
	locked        map[string]bool
	read          map[string]int64 // values that a PUT may be computed from
	sum           int64            // net amount added
}

func (bc *balanceChange) begin(l *ledger, st lang.Begin) {
	bc.readCommitted = cmp.Or(st.Isolation, l.defaultLevel) == lang.ReadCommitted
	bc.locked, bc.read = map[string]bool{}, map[string]int64{}
}

// onResult records the result of a data statement.
func (bc *balanceChange) onResult(l *ledger, r *session.Result) {
	if !hasTakenEffect(r) {
		return
	}
	switch st := r.Stmt.(type) {
	case lang.Lock:
		if bc.locked != nil {
			bc.locked[st.Key] = true
		}
	case lang.Get:
		n, err := strconv.ParseInt(r.Value.S, 10, 64)
		if bc.read != nil && err == nil && (!bc.readCommitted || bc.locked[st.Key]) {
			bc.read[st.Key] = n
		}
	case lang.Put:
		n, err := strconv.ParseInt(st.Value, 10, 64)
		had, known := bc.read[st.Key]
		if l.invariantKeys[st.Key] {
			bc.blindWrite = bc.blindWrite || !known || err != nil
			bc.sum += n - had
		}
		if known {
			bc.read[st.Key] = n
		}
	case lang.Incr:
		if l.invariantKeys[st.Key] {
			bc.sum += st.By.V
			delete(bc.read, st.Key)
		}
	default:
		if key, writes := writtenKey(st); writes && l.invariantKeys[key] {
			bc.blindWrite = true
		}
	}
}

// trackInvariant starts tracking a newly declared INVARIANT, ignoring earlier transactions. An
// INVARIANT that is false when declared is never reported.
func (l *ledger) trackInvariant(st lang.Invariant, holds bool) {
	l.invariantKeys, l.invariantHeld = map[string]bool{}, holds
	for _, key := range st.Keys {
		l.invariantKeys[key] = true
	}
	for _, entry := range l.all {
		entry.balance.sum, entry.balance.blindWrite = 0, false
	}
}

// preservesSum reports whether every transaction that may have committed preserves the sum.
func (l *ledger) preservesSum() bool {
	if !l.invariantHeld {
		return false
	}
	for _, entry := range l.all {
		if entry.reported != reportedAborted && (entry.balance.blindWrite || entry.balance.sum != 0) {
			return false
		}
	}
	return true
}

package history

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strconv"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// This file writes a history in EDN, the data notation of Clojure, for Jepsen's checker Elle. The
// package comment describes the format.

// AppendEDN appends a history in Elle's format. It also returns warnings about the operations that
// Elle cannot interpret exactly.
func AppendEDN(dst []byte, h *engine.History) (edn []byte, warnings []string) {
	h = engine.UsedReads(h)
	w := &ednWriter{
		dst: dst, keys: keysOf(h), numbers: map[version]int{}, deletions: map[string][]deletion{},
	}
	w.numberVersions(h)
	w.quoteKeys = slices.ContainsFunc(w.keys, func(key string) bool { return !isNumber(key) })
	w.quoteValues = hasNonNumericValue(h)
	for _, b := range boundaries(h) {
		w.writeEntry(&h.Txns[b.txn], b.ends)
	}
	return w.dst, elleWarnings(h)
}

// boundary is the invocation or completion of a transaction.
type boundary struct {
	at   uint64
	txn  int
	ends bool
}

// boundaries returns all invocations and completions in time order. If the history has no times,
// transactions are invoked in order and complete at the end.
func boundaries(h *engine.History) []boundary {
	var list []boundary
	last := uint64(0)
	for i := range h.Txns {
		last = max(last, h.Txns[i].Began, h.Txns[i].Ended)
	}
	for i := range h.Txns {
		t := &h.Txns[i]
		end := t.Ended
		if end == 0 {
			end = max(t.Began, last+1) // the client never got a result
		}
		began := t.Began
		if t.AsOf { // it reads the past, so no transaction may precede it in real time
			began = 0
		}
		list = append(list, boundary{began, i, false}, boundary{end, i, true})
	}
	slices.SortStableFunc(list, func(a, b boundary) int { return cmp.Compare(a.at, b.at) })
	return list
}

// keysOf returns all keys of a history, sorted.
func keysOf(h *engine.History) []string {
	var keys []string
	for i := range h.Txns {
		for k := range h.Txns[i].Ops {
			op := &h.Txns[i].Ops[k]
			if op.Kind != engine.HistoryScan {
				keys = append(keys, op.Key)
			}
			for f := range op.Found {
				keys = append(keys, op.Found[f].Key)
			}
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// version identifies a version of a key by its writer.
type version struct {
	key string
	txn uint64
}

// deletion is a tombstone and its version number.
type deletion struct {
	ts     uint64
	number int
}

// numberVersions numbers the versions of each key from 1.
func (w *ednWriter) numberVersions(h *engine.History) {
	count := map[string]int{}
	for i := range h.Installs {
		v := &h.Installs[i]
		if id := (version{v.Key, v.Txn}); w.numbers[id] == 0 {
			count[v.Key]++
			w.numbers[id] = count[v.Key]
			if v.None {
				w.deletions[v.Key] = append(w.deletions[v.Key], deletion{v.TS, count[v.Key]})
			}
		}
	}
}

// absentVersion returns the version number for a read that found no value: the newest tombstone in
// its snapshot, or 0 for the initial state.
func (w *ednWriter) absentVersion(key string, readTS uint64) int {
	deletions := w.deletions[key]
	if readTS != 0 {
		firstLater := sort.Search(len(deletions), func(i int) bool { return deletions[i].ts > readTS })
		deletions = deletions[:firstLater]
	}
	if len(deletions) == 0 {
		return 0
	}
	return deletions[len(deletions)-1].number
}

type ednWriter struct {
	dst         []byte
	keys        []string
	quoteKeys   bool // some key is not a number; Elle sorts keys, so all must have one type
	quoteValues bool // some value is not a number
	index       int
	numbers     map[version]int
	deletions   map[string][]deletion
	ops         []microOp // the buffer of microOps
}

// microOp is a read or a write of one key, the only operations that Elle has.
type microOp struct {
	version // its txn is 0 for a read that found no value
	isRead  bool
	value   *string // nil for a delete, and for a read that found no value
	readTS  uint64
}

// microOps converts the operations of a transaction. The result is valid until the next call.
func (w *ednWriter) microOps(t *engine.HistoryTxn) []microOp {
	w.ops = w.ops[:0]
	deletedBy := map[string]uint64{}
	for i := range t.Ops {
		op := &t.Ops[i]
		m := microOp{version: version{op.Key, t.ID}, value: &op.Value}
		switch op.Kind {
		case engine.HistoryScan:
			w.addScan(op, deletedBy)
			continue
		case engine.HistoryDelete:
			deletedBy[op.Key] = t.ID
		case engine.HistoryRead:
			m.isRead, m.txn, m.readTS = true, op.From.Txn, op.At
		}
		if op.Kind == engine.HistoryDelete || m.isRead && op.None {
			m.value = nil
		}
		w.ops = append(w.ops, m)
	}
	return w.ops
}

// addScan adds a read of each known key in a scan's range to w.ops. deletedBy has the scanning
// transaction's ID for each key that it has deleted: there the scan reads its own tombstone.
func (w *ednWriter) addScan(op *engine.HistoryOp, deletedBy map[string]uint64) {
	from, _ := slices.BinarySearch(w.keys, op.Range.Lo)
	rest := op.Found
	for _, key := range w.keys[from:] {
		if !op.Range.Contains(key) {
			return
		}
		for len(rest) > 0 && rest[0].Key < key {
			rest = rest[1:]
		}
		m := microOp{version: version{key, deletedBy[key]}, isRead: true, readTS: op.At}
		if len(rest) > 0 && rest[0].Key == key {
			m.txn, m.value = rest[0].Txn, &rest[0].Value
		}
		w.ops = append(w.ops, m)
	}
}

// writeEntry writes a transaction's completion, or its invocation, in which reads have no values.
func (w *ednWriter) writeEntry(t *engine.HistoryTxn, ends bool) {
	word := "info"
	switch {
	case !ends:
		word = "invoke"
	case t.Answer == engine.HistoryCommitted:
		word = "ok"
	case t.Answer == engine.HistoryAborted:
		word = "fail"
	}
	w.dst = fmt.Appendf(w.dst, "{:index %d, :type :%s, :process %d, :f :txn, :value [", w.index, word,
		t.ID)
	w.index++
	ops := w.microOps(t)
	for _, op := range ops {
		if op.isRead {
			w.writeElement("[:r ")
		} else {
			w.writeElement("[:w ")
		}
		w.writeAtom(op.key, w.quoteKeys)
		w.dst = append(w.dst, ' ')
		if op.value == nil || op.isRead && !ends {
			w.dst = append(w.dst, "nil"...)
		} else {
			w.writeAtom(*op.value, w.quoteValues)
		}
		w.dst = append(w.dst, ']')
	}
	if ends && len(w.numbers) > 0 {
		w.dst = append(w.dst, "], :versions ["...)
		for _, op := range ops {
			w.writeElement(w.versionOf(op))
		}
	}
	w.dst = append(w.dst, "]}\n"...)
}

// versionOf returns the number of the version that op read or wrote, or "nil" if that version was
// never installed.
func (w *ednWriter) versionOf(op microOp) string {
	if op.txn == 0 {
		return strconv.Itoa(w.absentVersion(op.key, op.readTS))
	}
	if n := w.numbers[op.version]; n > 0 {
		return strconv.Itoa(n)
	}
	return "nil"
}

// writeElement starts the next element of a vector with text.
func (w *ednWriter) writeElement(text string) {
	if w.dst[len(w.dst)-1] != '[' {
		w.dst = append(w.dst, ' ')
	}
	w.dst = append(w.dst, text...)
}

// writeAtom appends a key or value, as a string if quoted is set and otherwise as a number.
func (w *ednWriter) writeAtom(s string, quoted bool) {
	if quoted {
		w.dst = lang.AppendJSON(w.dst, s, true)
	} else {
		w.dst = append(w.dst, s...)
	}
}

func isNumber(s string) bool {
	n, err := strconv.ParseInt(s, 10, 64)
	return err == nil && strconv.FormatInt(n, 10) == s
}

// hasNonNumericValue reports whether any value in the history is not a number.
func hasNonNumericValue(h *engine.History) bool {
	for i := range h.Txns {
		for k := range h.Txns[i].Ops {
			op := &h.Txns[i].Ops[k]
			hasValue := op.Kind == engine.HistoryWrite || op.Kind == engine.HistoryRead && !op.None
			nonNumeric := func(v engine.HistoryItem) bool { return !isNumber(v.Value) }
			if hasValue && !isNumber(op.Value) || slices.ContainsFunc(op.Found, nonNumeric) {
				return true
			}
		}
	}
	return false
}

// elleWarnings describes the operations that Elle misinterprets or cannot see.
func elleWarnings(h *engine.History) (sentences []string) {
	type write struct{ key, value string }
	seen := map[write]bool{}
	repeats, deletes, scans := 0, 0, 0
	for i := range h.Txns {
		for k := range h.Txns[i].Ops {
			switch op := &h.Txns[i].Ops[k]; op.Kind {
			case engine.HistoryWrite:
				w := write{op.Key, op.Value}
				if seen[w] {
					repeats++
				}
				seen[w] = true
			case engine.HistoryDelete:
				deletes++
			case engine.HistoryScan:
				scans++
			}
		}
	}
	warn := func(n int, what, why string) {
		if n > 0 {
			sentences = append(sentences, phrase.Count(n, what)+why)
		}
	}
	warn(repeats, "write", " of a value that the key already had: Elle cannot tell the two apart.")
	warn(deletes, "delete", ", written as nil: Elle treats that as the initial state.")
	warn(scans, "scan", ", written as reads of the known keys: Elle cannot see phantoms.")
	return sentences
}

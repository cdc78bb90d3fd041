package jepsen

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"conclave/engine/cycles"
	"conclave/explain/verdict"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// This file turns what the checker finds into Anomaly values, and formats their text. Transactions,
// keys and values are int32 indexes into the tables of History. The report methods take the
// anomaly's name, such as "G1a".

// txnName returns the name of a transaction: T1 is the first in the file.
func txnName(t int32) string { return phrase.Txn(uint64(t) + 1) }

// keyText returns a key as written in the file.
func (ck *checker) keyText(k int32) string { return ck.keyNames.texts[k] }

// report records an anomaly. cycle holds its edges in short notation, and sentences the same in
// words. Only one example of each anomaly is kept: the one with the fewest transactions.
func (ck *checker) report(name string, cycle, sentences []string, txns ...int32) {
	if old := ck.found[name]; old != nil && len(old.Txns) <= len(txns) {
		return
	}
	a := &Anomaly{Name: name, Cycle: cycle, Words: sentences}
	for _, t := range txns {
		tx := &ck.txns[t]
		a.Txns = append(a.Txns, Txn{
			Name: txnName(t), Line: int(tx.line), Process: ck.process(tx.process), Ops: ck.opsText(t),
		})
	}
	ck.found[name] = a
}

// reportTxn reports an anomaly within transaction t. format takes t's name, followed by args.
func (ck *checker) reportTxn(name string, t int32, format string, args ...any) {
	if ck.found[name] == nil {
		words := fmt.Sprintf(format, append([]any{txnName(t)}, args...)...)
		ck.report(name, []string{txnName(t)}, []string{words}, t)
	}
}

// reportEdge reports an anomaly that consists of one dependency from a to b. format takes the names
// of a, b and the key.
func (ck *checker) reportEdge(name string, a, b int32, edge cycles.Kind, key int32, format string) {
	if ck.found[name] == nil {
		ck.report(name, []string{ck.edgeText(cycles.Edge{From: a, To: b, Key: key, Kind: edge})},
			[]string{fmt.Sprintf(format, txnName(a), txnName(b), ck.keyText(key))}, a, b)
	}
}

// reportPair reports an anomaly of two transactions that has no direction. format takes the names
// of a, b and the key.
func (ck *checker) reportPair(name string, a, b, key int32, format string) {
	if ck.found[name] == nil {
		ck.report(name, []string{txnName(a) + ", " + txnName(b)},
			[]string{fmt.Sprintf(format, txnName(a), txnName(b), ck.keyText(key))}, a, b)
	}
}

// reportLostUpdate reports that a and b read the same version of a key and both wrote the key.
func (ck *checker) reportLostUpdate(a, b, key int32) {
	ck.reportPair(lostUpdate, a, b, key, "%s and %s read the same version of %s, and both "+
		"wrote it")
}

// reportInternal reports the anomaly that Elle calls internal: a read that contradicts an earlier
// operation of its own transaction.
func (ck *checker) reportInternal(bad *badRead) {
	result, earlierVerb := ck.valueText(bad.value), "read"
	if ck.isLists {
		result = ck.listText(bad.list)
	}
	if bad.earlier.kind == write {
		earlierVerb = "written"
	}
	earlierValue := ck.valueText(bad.earlier.value)
	if ck.isLists && bad.earlier.kind == read {
		earlierValue = "a list that ends in " + earlierValue
	}
	ck.reportTxn(internal, bad.txn, "%s read %s in %s, where it had %s %s", result,
		ck.keyText(bad.key), earlierVerb, earlierValue)
}

// reportCycle reports a dependency cycle.
func (ck *checker) reportCycle(name string, edges []cycles.Edge) {
	var arrows, words []string
	var txns []int32
	for _, e := range edges {
		arrows, words = append(arrows, ck.edgeText(e)), append(words, ck.edgeSentence(e))
		txns = append(txns, e.From)
	}
	previous := ck.found[name]
	ck.report(name, arrows, words, txns...)
	if a := ck.found[name]; a != previous {
		a.TextbookName = verdict.CycleName(name, edges)
		for _, e := range edges {
			a.LinearCycle = append(a.LinearCycle, linear.Edge(txnName(e.From), txnName(e.To), ck.edgeLabel(e)))
		}
	}
}

// edgeText formats an edge as CHECK does: "T1 -rw x-> T2".
func (ck *checker) edgeText(e cycles.Edge) string {
	return fmt.Sprintf("%s -%s-> %s", txnName(e.From), ck.edgeLabel(e), txnName(e.To))
}

// edgeLabel returns the kind of an edge and its key, if it has one: "rw x".
func (ck *checker) edgeLabel(e cycles.Edge) string {
	if e.Kind == cycles.Before {
		return e.Kind.String()
	}
	return e.Kind.String() + " " + ck.keyText(e.Key)
}

// edgeSentence describes an edge in words.
func (ck *checker) edgeSentence(e cycles.Edge) string {
	from, to, key := txnName(e.From), txnName(e.To), ck.keyNames.texts[e.Key]
	switch e.Kind {
	case cycles.WW:
		if ck.isLists {
			return fmt.Sprintf("%s appended to %s before %s did", from, key, to)
		}
		return fmt.Sprintf("%s overwrote %s's write to %s", to, from, key)
	case cycles.WR:
		return fmt.Sprintf("%s read what %s wrote to %s", to, from, key)
	case cycles.RW:
		return fmt.Sprintf("%s read %s without %s's write", from, key, to)
	}
	return fmt.Sprintf("%s ended before %s began", from, to)
}

// maxOpsText is the length after which a transaction's operations are abbreviated.
const maxOpsText = 120

// opsText returns a transaction's operations in the file's notation.
func (ck *checker) opsText(t int32) string {
	var b strings.Builder
	for i, o := range ck.opsOf(t) {
		if b.Len() > maxOpsText {
			b.WriteString(" ...")
			break
		}
		if i > 0 {
			b.WriteByte(' ')
		}
		word, value := ":r", "nil"
		switch {
		case o.kind == write && ck.isLists:
			word, value = ":append", ck.valueText(o.value)
		case o.kind == write:
			word, value = ":w", ck.valueText(o.value)
		case o.kind == read && ck.isLists && o.value != nilValue:
			value = ck.readText(t, &o)
		case o.kind == read:
			value = ck.valueText(o.value)
		}
		fmt.Fprintf(&b, "[%s %s %s]", word, ck.keyText(o.key), value)
	}
	return b.String()
}

// readText formats the list that an operation of t read. The history stores only the length of that
// list, because it is normally a prefix of the key's version order. The exceptions are stored
// whole, in incompatible.
func (ck *checker) readText(t int32, o *op) string {
	for i := range ck.incompatible {
		if bad := &ck.incompatible[i]; bad.txn == t && bad.key == o.key &&
			len(bad.list) == int(o.length) {
			return ck.listText(bad.list)
		}
	}
	return ck.listText(ck.keys[o.key].order[:min(int(o.length), len(ck.keys[o.key].order))])
}

// listText formats a list. Of a list longer than limit, it shows the first two and the last five
// elements.
func (ck *checker) listText(list []int32) string {
	const limit = 8
	var words []string
	for i, v := range list {
		switch {
		case len(list) <= limit, i < 2, i >= len(list)-limit+3:
			words = append(words, ck.valueText(v))
		case i == 2:
			words = append(words, "...")
		}
	}
	return "[" + strings.Join(words, " ") + "]"
}

// caveats describes what could not be checked.
func (ck *checker) caveats() (sentences []string) {
	add := func(n int, what, rest string) {
		if n > 0 {
			sentences = append(sentences, phrase.Count(n, what)+rest)
		}
	}
	add(ck.duplicateWrites, "write", " of a value that the key already had: its readers are ambiguous")
	add(ck.unwrittenReads, "read", " of a value that no transaction in the history wrote")
	add(ck.unorderedKeys, "key", " whose write order cannot be inferred from the reads")
	add(ck.truncatedKeys, "key",
		" with so many unordered reads and writes that not all pairs of them were compared")
	return slices.Clip(sentences)
}

// process returns a process as written in the file, or "nil" if the entry had none.
func (h *History) process(p int32) string {
	if p < 0 {
		return "nil"
	}
	return h.processes.texts[p]
}

// valueText returns a value as written in the file. A small integer represents itself; any other
// value is an index in valueNames, offset by firstInterned.
func (h *History) valueText(v int32) string {
	switch {
	case v == nilValue:
		return "nil"
	case v >= firstInterned:
		return h.valueNames.texts[v-firstInterned]
	}
	return strconv.Itoa(int(v))
}

package check

import (
	"fmt"
	"strings"

	"conclave/engine/cycles"
	"conclave/engine/internal/base"
	"conclave/engine/protocol/keyspan"
	"conclave/engine/protocol/timestamp"
)

// edgeOf returns the edge of a step.
func (an *analysis) edgeOf(s *step) Edge {
	e := Edge{From: an.txns[s.From].ID, To: an.txns[s.To].ID, Label: "ts"}
	if s.Kind == cycles.Before {
		e.Label = s.Kind.String()
	} else if s.Kind < committedFirst {
		e.Kind, e.Key, e.Label = s.Kind, an.keys[s.Key], s.Kind.String()+" "+an.keys[s.Key]
	}
	if s.Kind == cycles.Before || s.Kind >= committedFirst {
		e.order = s.Kind
		e.fromTS, e.toTS = s.fromTS, s.toTS
	}
	if key := an.readKey(s.Edge); key != s.Key {
		e.entry = an.keys[key]
	}
	if s.Kind == cycles.RWRange {
		e.Scan = "scanned " + an.describeScan(s)
	}
	return e
}

// Describe explains an edge that concerns a key in a sentence.
func (e Edge) Describe() string { return e.DescribeNamed(txnName) }

// DescribeNamed is like Describe, with the given names for transactions. An edge orders
// versions, and not events: a snapshot read can miss a write that has long been committed. So no
// sentence says "before".
func (e Edge) DescribeNamed(name func(txn uint64) string) string {
	from, to := name(e.From), name(e.To)
	switch {
	case e.Kind == cycles.WW:
		return fmt.Sprintf("%s overwrote %s's write to %s", to, from, e.Key)
	case e.Kind == cycles.WR:
		return fmt.Sprintf("%s read %s's write to %s", to, from, e.Key)
	case e.Kind == cycles.RWRange:
		return fmt.Sprintf("%s %s without %s's write to %s", from, e.Scan, to, e.Key)
	case e.From == e.To:
		return fmt.Sprintf("%s wrote %s but did not read its own write", from, e.Key)
	}
	return fmt.Sprintf("%s read %s without %s's write", from, e.Key, to)
}

// Format returns the edge as "T1 -rw x-> T2", with the given names for transactions.
func (e Edge) Format(name func(txn uint64) string) string {
	return fmt.Sprintf("%s -%s-> %s", name(e.From), e.Label, name(e.To))
}

func txnName(id uint64) string { return base.TxnID(id).String() }

// Explain returns the edge's sentence in Anomaly.Words, with the given names for transactions.
func (e Edge) Explain(name func(txn uint64) string) string {
	from, to := name(e.From), name(e.To)
	fromTS, toTS := timestamp.Format(e.fromTS), timestamp.Format(e.toTS)
	var text string
	switch e.order {
	case cycles.Before:
		text = fmt.Sprintf("%s ended before %s began", from, to)
	case committedFirst:
		text = fmt.Sprintf("%s committed %s, and %s's snapshot is %s", from, fromTS, to, toTS)
	case snapshotFirst:
		text = fmt.Sprintf("%s's snapshot is %s, and %s committed %s", from, fromTS, to, toTS)
	default:
		text = e.DescribeNamed(name)
	}
	if d := e.heuristic; d.Txn != 0 {
		text += fmt.Sprintf(", because of the heuristic decision to commit %s on %s", name(d.Txn), d.Node)
	}
	return text
}

// describeScan describes the span of the scan at which a step starts.
func (an *analysis) describeScan(s *step) string {
	key := an.keys[an.readKey(s.Edge)]
	ops, _ := an.opsOf(s.From)
	for i := range ops {
		if ops[i].Kind != Scan || !an.scans[ops[i].key].Contains(key) {
			continue
		}
		r := &an.scans[ops[i].key]
		// A scan that a LIMIT has ended includes its last key.
		last, isInclusive := strings.CutSuffix(r.Hi, "\x00")
		switch {
		case keyspan.IsPrefix(r.Lo, r.Hi):
			return keyspan.Describe(r.Lo, r.Hi)
		case isInclusive && r.Lo != "":
			return r.Lo + " through " + last
		case isInclusive:
			return "through " + last
		case r.Lo != "" && r.Hi != "":
			return r.Lo + " to " + r.Hi
		case r.Lo != "":
			return "from " + r.Lo + " on"
		case r.Hi != "":
			return "up to " + r.Hi
		}
	}
	return "all"
}

package check

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Tests write histories in the notation of Adya's thesis:
//
//	w1(x)              T1 writes x
//	r2(x1) r3(x0)      T2 reads T1's version of x; T3 reads the initial state
//	r2(x1)2            T2 reads T1's second write of x
//	d1(x) r2(x1!)      T1 deletes x; T2 reads the tombstone
//	s2[a,z)(x1,y1)     T2 scans [a,z) and finds these versions
//	b2@7               T2 begins with snapshot 7
//	c1@5 c1 a1 u1      T1 commits at 5, commits, aborts, or ends with an unknown outcome
//	x: 2 1             at the end: the version order of x, which defaults to commit order
//	T3=snapshot        T3 runs at a level of its own
var (
	opNotation      = regexp.MustCompile(`^([rwd])(\d+)\((\w+?)(\d*)(!?)\)(\d*)$`)
	scanNotation    = regexp.MustCompile(`^s(\d+)\[(\w*),(\w*)\)\(([^)]*)\)$`)
	itemNotation    = regexp.MustCompile(`^(\w+?)(\d+)$`)
	endNotation     = regexp.MustCompile(`^([bcaou])(\d+)(?:@(\d+))?$`)
	levelNotation   = regexp.MustCompile(`^T(\d+)=(\S+)$`)
	installNotation = regexp.MustCompile(`^(\w+):$`)
)

// parseHistory parses a history whose transactions run at level by default.
func parseHistory(t testing.TB, text string, level Level) *History {
	t.Helper()
	n := &historyParser{t: t, level: level, txns: map[uint64]*Txn{}, orders: map[string][]uint64{}}
	for word := range strings.FieldsSeq(text) {
		n.parseToken(word)
	}
	return n.history()
}

type historyParser struct {
	t       testing.TB
	level   Level
	txns    map[uint64]*Txn
	commits []uint64
	orders  map[string][]uint64
	key     string // the key whose version order is being parsed
}

func number(s string) uint64 {
	n, _ := strconv.ParseUint(s, 10, 64)
	return n
}

func (n *historyParser) txn(s string) *Txn {
	id := number(s)
	if n.txns[id] == nil {
		n.txns[id] = &Txn{ID: id, Level: n.level}
	}
	return n.txns[id]
}

// valueOf returns the value of a transaction's nth write of a key.
func valueOf(id uint64, nth int) string { return fmt.Sprintf("%d.%d", id, nth) }

func (n *historyParser) parseToken(word string) {
	if m := installNotation.FindStringSubmatch(word); m != nil {
		n.key = m[1]
		return
	}
	if n.key != "" {
		n.orders[n.key] = append(n.orders[n.key], number(word))
		return
	}
	if m := levelNotation.FindStringSubmatch(word); m != nil {
		levels := map[string]Level{
			"rc": ReadCommitted, "snapshot": Snapshot, "serializable": Serializable,
		}
		n.txn(m[1]).Level = levels[m[2]]
		return
	}
	if m := endNotation.FindStringSubmatch(word); m != nil {
		n.end(n.txn(m[2]), m[1], number(m[3]))
		return
	}
	if m := scanNotation.FindStringSubmatch(word); m != nil {
		op := Op{Kind: Scan, Range: &Range{Lo: m[2], Hi: m[3]}}
		for f := range strings.SplitSeq(m[4], ",") {
			if i := itemNotation.FindStringSubmatch(f); i != nil {
				id := number(i[2])
				op.Found = append(op.Found, Item{
					Key: i[1], Value: n.lastWritten(id, i[1]), Txn: id,
				})
			}
		}
		t := n.txn(m[1])
		op.At = t.Start
		t.Ops = append(t.Ops, op)
		return
	}
	m := opNotation.FindStringSubmatch(word)
	if m == nil {
		n.t.Fatalf("cannot parse %q", word)
	}
	n.op(m)
}

// op adds the operation in m, the submatches of opNotation: 1 is the kind, 2 the transaction, 3 the
// key, 4 the writer, 5 the mark of a tombstone, and 6 the number of the write.
func (n *historyParser) op(m []string) {
	t := n.txn(m[2])
	switch m[1] {
	case "w":
		nth := 1
		for i := range t.Ops {
			if t.Ops[i].Kind == Write && t.Ops[i].Key == m[3] {
				nth++
			}
		}
		t.Ops = append(t.Ops, Op{Kind: Write, Key: m[3], Value: valueOf(t.ID, nth)})
	case "d":
		t.Ops = append(t.Ops, Op{Kind: Delete, Key: m[3]})
	case "r":
		op := Op{Kind: Read, Key: m[3], From: Version{Txn: number(m[4])}, At: t.Start}
		op.None = op.From.Txn == 0 || m[5] != ""
		if !op.None {
			op.Value = n.lastWritten(op.From.Txn, op.Key)
			if m[6] != "" {
				op.Value = valueOf(op.From.Txn, int(number(m[6])))
			}
		}
		t.Ops = append(t.Ops, op)
	}
}

// lastWritten returns the last value that a transaction has written to key so far.
func (n *historyParser) lastWritten(id uint64, key string) (value string) {
	if t := n.txns[id]; t != nil {
		for i := range t.Ops {
			if t.Ops[i].Key == key && t.Ops[i].Kind == Write {
				value = t.Ops[i].Value
			}
		}
	}
	return value
}

func (n *historyParser) end(t *Txn, how string, ts uint64) {
	switch how {
	case "b":
		t.Start = ts
	case "c":
		t.Answer, t.Commit = Committed, ts
		n.commits = append(n.commits, t.ID)
	case "a":
		t.Answer = Aborted
	case "u":
		t.Answer = Unknown
	}
}

// history returns the parsed history. Keys without an explicit version order are installed in
// commit order.
func (n *historyParser) history() *History {
	h := &History{}
	ids := make([]uint64, 0, len(n.txns))
	for id := range n.txns {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	for _, id := range ids {
		h.Txns = append(h.Txns, *n.txns[id])
	}
	install := func(id uint64, key string) {
		t := n.txns[id]
		for i := len(t.Ops) - 1; i >= 0; i-- {
			if op := &t.Ops[i]; op.Key == key && (op.Kind == Write || op.Kind == Delete) {
				h.Installs = append(h.Installs, Install{"n1", Item{
					key, op.Value, op.Kind == Delete, Version{id, t.Commit},
				}})
				return
			}
		}
	}
	for key, order := range n.orders {
		for _, id := range order {
			install(id, key)
		}
	}
	for _, id := range n.commits {
		seen := map[string]bool{}
		for i := range n.txns[id].Ops {
			op := &n.txns[id].Ops[i]
			if op.Kind != Read && op.Kind != Scan && !seen[op.Key] && n.orders[op.Key] == nil {
				seen[op.Key] = true
				install(id, op.Key)
			}
		}
	}
	for i := range h.Txns { // give each read the timestamp of its version
		for k := range h.Txns[i].Ops {
			op := &h.Txns[i].Ops[k]
			if w := n.txns[op.From.Txn]; w != nil {
				op.From.TS = w.Commit
			}
			for f := range op.Found {
				if w := n.txns[op.Found[f].Txn]; w != nil {
					op.Found[f].TS = w.Commit
				}
			}
		}
	}
	return h
}

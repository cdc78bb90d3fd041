package check

import (
	"fmt"
	"slices"
	"testing"

	"conclave/engine/cycles"

	"pgregory.net/rapid"
)

// bruteForce is a slow reference checker. It tries every order of the transactions' begin and
// commit events, and looks for one that explains the reads and the version order:
//
//	SERIALIZABLE     every read is current at the commit
//	SNAPSHOT         every read is current at the begin, and no concurrent transaction
//	                 wrote one of its keys
//	READ COMMITTED   every version read was committed before the reader committed
type bruteForce struct {
	h      *History
	orders map[string][]uint64 // per key: its writers in version order
	times  map[uint64][2]int   // per transaction: the times of its begin and commit
}

// hasValidOrder reports whether some order of events explains the history.
func (b *bruteForce) hasValidOrder(level Level) bool {
	if level != OwnLevel {
		h := *b.h
		h.Txns = slices.Clone(h.Txns)
		for i := range h.Txns {
			h.Txns[i].Level = level
		}
		b.h = &h
	}
	b.orders, b.times = map[string][]uint64{}, map[uint64][2]int{}
	for _, v := range b.h.Installs {
		b.orders[v.Key] = append(b.orders[v.Key], v.Txn)
	}
	return b.search(0)
}

// search tries every event as the next one after time now, recursively.
func (b *bruteForce) search(now int) bool {
	left := false
	for i := range b.h.Txns {
		t := &b.h.Txns[i]
		at := b.times[t.ID]
		switch {
		case t.Answer != Committed || at[1] != 0:
			continue
		case at[0] == 0:
			at[0] = now + 1
			if t.Level != Snapshot { // only its commit time matters
				at[1] = now + 1
			}
		default:
			at[1] = now + 1
		}
		left = true
		old := b.times[t.ID]
		b.times[t.ID] = at
		if b.search(now + 1) {
			return true
		}
		b.times[t.ID] = old
	}
	return !left && b.isValid()
}

func (b *bruteForce) isValid() bool {
	for _, order := range b.orders {
		for i := 1; i < len(order); i++ {
			if b.times[order[i-1]][1] > b.times[order[i]][1] {
				return false
			}
		}
	}
	for i := range b.h.Txns {
		t := &b.h.Txns[i]
		if t.Answer == Committed && !b.isValidTxn(t) {
			return false
		}
	}
	return true
}

func (b *bruteForce) isValidTxn(t *Txn) bool {
	own := map[string]bool{}
	seen := func(key string, writer uint64) bool {
		return own[key] || b.isValidRead(t, key, writer)
	}
	for i := range t.Ops {
		op := &t.Ops[i]
		switch op.Kind {
		case Write, Delete:
			own[op.Key] = true
		case Read:
			if !seen(op.Key, op.From.Txn) {
				return false
			}
		case Scan:
			for key := range b.orders {
				at := slices.IndexFunc(op.Found, func(f Item) bool { return f.Key == key })
				writer := uint64(0)
				if at >= 0 {
					writer = op.Found[at].Txn
				}
				if op.Range.Contains(key) && !seen(key, writer) {
					return false
				}
			}
		}
	}
	if t.Level != Snapshot {
		return true
	}
	for key := range own { // first committer wins
		for _, w := range b.orders[key] {
			if c := b.times[w][1]; w != t.ID && c > b.times[t.ID][0] && c < b.times[t.ID][1] {
				return false
			}
		}
	}
	return true
}

// isValidRead reports whether t may read writer's version of key. Writer 0 is the initial state.
func (b *bruteForce) isValidRead(t *Txn, key string, writer uint64) bool {
	order := b.orders[key]
	i := slices.Index(order, writer) // -1 for the initial state
	if i < 0 && writer != 0 {
		return false
	}
	at := b.times[t.ID][0]
	if i >= 0 && b.times[writer][1] >= at {
		return false
	}
	if t.Level == ReadCommitted || i+1 == len(order) {
		return true
	}
	next := order[i+1]
	return next == t.ID && t.Level == Serializable || b.times[next][1] > at
}

// randomHistory returns a small history with arbitrary reads, writes and version orders.
func randomHistory(t *rapid.T, levels []Level) *History {
	keys := []string{"x", "y", "z"}
	h := &History{}
	n := rapid.IntRange(2, 4).Draw(t, "transactions")
	writers := map[string][]uint64{}
	for id := uint64(1); id <= uint64(n); id++ {
		tx := Txn{ID: id, Answer: Committed, Level: rapid.SampledFrom(levels).Draw(t, "level")}
		for range rapid.IntRange(1, 3).Draw(t, "operations") {
			key := rapid.SampledFrom(keys).Draw(t, "key")
			kinds := []Kind{Read, Read, Write, Write, Scan}
			op := Op{Kind: rapid.SampledFrom(kinds).Draw(t, "kind"), Key: key}
			switch op.Kind {
			case Write:
				op.Value = fmt.Sprint(id)
				if !slices.Contains(writers[key], id) {
					writers[key] = append(writers[key], id)
				}
			case Scan:
				ends := append([]string{""}, keys[slices.Index(keys, key)+1:]...)
				op.Key, op.Range = "", &Range{Lo: key, Hi: rapid.SampledFrom(ends).Draw(t, "end")}
			}
			tx.Ops = append(tx.Ops, op)
		}
		h.Txns = append(h.Txns, tx)
	}
	for _, key := range keys {
		writers[key] = rapid.Permutation(writers[key]).Draw(t, "installs")
		for _, id := range writers[key] {
			h.Installs = append(h.Installs, Install{"n1", Item{
				Key: key, Value: fmt.Sprint(id), Txn: id,
			}})
		}
	}
	for i := range h.Txns {
		own := map[string]bool{}
		for k := range h.Txns[i].Ops {
			drawReads(t, &h.Txns[i], &h.Txns[i].Ops[k], keys, writers, own)
		}
	}
	return h
}

// drawReads chooses the versions that op reads. A transaction always reads its own writes.
func drawReads(
	t *rapid.T, tx *Txn, op *Op, keys []string, writers map[string][]uint64, own map[string]bool,
) {
	from := func(key string) uint64 {
		if own[key] {
			return tx.ID
		}
		list := []uint64{0}
		for _, w := range writers[key] {
			if w != tx.ID {
				list = append(list, w)
			}
		}
		return rapid.SampledFrom(list).Draw(t, "from")
	}
	switch op.Kind {
	case Write:
		own[op.Key] = true
	case Read:
		op.From.Txn = from(op.Key)
		op.None, op.Value = op.From.Txn == 0, fmt.Sprint(op.From.Txn)
	case Scan:
		for _, key := range keys {
			if w := from(key); op.Range.Contains(key) && w != 0 {
				op.Found = append(op.Found, Item{
					Key: key, Value: fmt.Sprint(w), Txn: w,
				})
			}
		}
	}
}

// Anomalies agrees with the reference checker, at each level and with mixed levels.
func TestAgainstBruteForce(t *testing.T) {
	all := []Level{ReadCommitted, Snapshot, Serializable}
	var good, bad [4]int
	rapid.Check(t, func(t *rapid.T) {
		for range 20 { // one in fifteen has an anomaly under READ COMMITTED
			h := randomHistory(t, all)
			for _, level := range append(all, OwnLevel) {
				if compareCheckers(t, h, level) {
					good[level]++
				} else {
					bad[level]++
				}
			}
		}
	})
	for _, level := range append(all, OwnLevel) {
		if good[level] == 0 || bad[level] == 0 {
			t.Errorf("%v: %d histories without an anomaly and %d with one, want some of each",
				level, good[level], bad[level])
		}
	}
	t.Log("without and with anomalies, by level", good, bad)
}

// compareCheckers fails the test if the two checkers disagree, and reports whether h is correct.
func compareCheckers(t *rapid.T, h *History, level Level) (good bool) {
	found := Anomalies(h, level)
	good = (&bruteForce{h: h}).hasValidOrder(level)
	if good && len(found) > 0 {
		t.Fatalf("%v: found %s, but the reference checker accepts the history", level, formatAnomalies(found))
	}
	if !good && len(found) == 0 {
		t.Fatalf("%v: found nothing, but the reference checker rejects the history", level)
	}
	return good
}

// Every reported cycle is closed and has the edges that its name requires.
func TestCycleShapesMatchNames(t *testing.T) {
	seen := map[string]int{}
	rapid.Check(t, func(t *rapid.T) {
		h := randomHistory(t, []Level{ReadCommitted, Snapshot, Serializable})
		an := &analysis{Checker: checkerFor(h), found: map[string]*Anomaly{}}
		an.buildIndex()
		for _, c := range an.graph().Shortest() {
			seen[c.Name]++
			if wrong := checkShape(c.Edges, c.Name); wrong != "" {
				t.Fatalf("%s: %v: %s", c.Name, c.Edges, wrong)
			}
		}
	})
	t.Log(seen)
}

func checkShape(cycle []cycles.Edge, name string) string {
	count := map[bool]int{} // true: anti-dependencies
	adjacent, ranges, reads := false, false, false
	for i, e := range cycle {
		next := cycle[(i+1)%len(cycle)]
		if e.To != next.From {
			return "the cycle is not closed"
		}
		count[e.Kind.Overtaken()]++
		adjacent = adjacent || e.Kind.Overtaken() && next.Kind.Overtaken()
		ranges = ranges || e.Kind == cycles.RWRange
		reads = reads || e.Kind == cycles.WR
	}
	n := count[true]
	is := map[string]bool{
		G0: n == 0 && !reads, G1c: n == 0 && reads, GSingle: n == 1,
		GNonadjacent: n > 1 && !adjacent, G2Item: n > 1 && adjacent && !ranges,
		G2: n > 1 && adjacent && ranges,
	}
	if !is[name] {
		return "the edges do not match the name"
	}
	return ""
}

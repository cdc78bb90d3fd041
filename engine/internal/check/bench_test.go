package check

import (
	"fmt"
	"testing"

	"conclave/util/testutil/testsize"
)

// serialHistory returns a correct, serial history. Each transaction reads and writes two keys, and
// some also scan a few.
func serialHistory(txns, keys int) *History {
	h := &History{Txns: make([]Txn, 0, txns)}
	names := make([]string, keys)
	for i := range names {
		names[i] = fmt.Sprintf("key%06d", i)
	}
	newest := make([]Item, keys)
	for i := range newest {
		newest[i] = Item{Key: names[i], None: true}
	}
	random := uint64(1)
	draw := func() int {
		random = random*6364136223846793005 + 1442695040888963407
		return int(random>>33) % keys
	}
	for id := uint64(1); id <= uint64(txns); id++ {
		t := Txn{
			ID: id, Level: []Level{ReadCommitted, Snapshot, Serializable}[id%3],
			Start: 2 * id, Answer: Committed, Commit: 2*id + 1,
		}
		a := draw()
		b := (a + 1 + draw()%(keys-1)) % keys
		for _, key := range []int{a, b} {
			v := newest[key]
			t.Ops = append(t.Ops, Op{
				Kind: Read, Key: v.Key, Value: v.Value, None: v.None, From: v.Version, At: t.Start,
			})
		}
		if id%16 == 0 {
			lo := min(a, keys-10)
			op := Op{Kind: Scan, At: t.Start, Range: &Range{Lo: names[lo], Hi: names[lo+9]}}
			for _, v := range newest[lo : lo+9] {
				if !v.None {
					op.Found = append(op.Found, v)
				}
			}
			t.Ops = append(t.Ops, op)
		}
		for _, key := range []int{a, b} {
			v := Item{Key: names[key], Value: "v", Version: Version{id, t.Commit}}
			t.Ops = append(t.Ops, Op{Kind: Write, Key: v.Key, Value: v.Value, At: t.Start})
			newest[key] = v
			h.Installs = append(h.Installs, Install{"n1", v})
		}
		h.Txns = append(h.Txns, t)
	}
	h.State = []Range{{Node: "n1", Versions: nil, Cut: 1 << 62}}
	for i := range newest {
		if !newest[i].None {
			h.State[0].Versions = append(h.State[0].Versions, newest[i])
		}
	}
	return h
}

// The target is 100,000 transactions in under 2 seconds.
func BenchmarkCheck(b *testing.B) {
	for _, size := range []int{1_000, 10_000, 100_000} {
		h := serialHistory(size, size/10)
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			for b.Loop() {
				if found := Anomalies(h, Serializable); found != nil {
					b.Fatal(formatAnomalies(found))
				}
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*size), "ns/txn")
		})
	}
}

// worstCaseHistory returns a history in which every transaction reads the initial state and
// overwrites it.
func worstCaseHistory(txns int) *History {
	h := serialHistory(txns, max(20, txns/10))
	for i := range h.Txns {
		h.Txns[i].Start = 1
		for k := range h.Txns[i].Ops {
			h.Txns[i].Ops[k].At = 0
			if h.Txns[i].Ops[k].Kind == Read {
				h.Txns[i].Ops[k].From, h.Txns[i].Ops[k].None = Version{}, true
			}
		}
	}
	return h
}

func BenchmarkCheckWorstCase(b *testing.B) {
	for _, size := range []int{10_000, 100_000} {
		h := worstCaseHistory(size)
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			for b.Loop() {
				if found := Anomalies(h, Serializable); found == nil {
					b.Fatal("found no anomaly")
				}
			}
		})
	}
}

// counterHistory returns a history in which every transaction reads and writes the same key, as
// INCR does.
func counterHistory(txns int) *History {
	h := &History{Txns: make([]Txn, 0, txns), State: []Range{{Node: "n1"}}}
	newest := Item{Key: "a", None: true}
	for id := uint64(1); id <= uint64(txns); id++ {
		at := 2 * id
		t := Txn{ID: id, Level: Snapshot, Start: at, Answer: Committed, Commit: at + 1}
		read := Op{
			Kind: Read, Key: "a", Value: newest.Value, None: newest.None, From: newest.Version, At: at,
		}
		newest = Item{Key: "a", Value: fmt.Sprint(id), Version: Version{id, at + 1}}
		t.Ops = []Op{read, {Kind: Write, Key: "a", Value: newest.Value, At: at}}
		h.Txns = append(h.Txns, t)
		h.Installs = append(h.Installs, Install{"n1", newest})
		h.State[0].Versions = append(h.State[0].Versions, newest)
	}
	return h
}

// The cost per transaction must not grow with the number of versions of a key.
func BenchmarkCheckOneKey(b *testing.B) {
	for _, size := range []int{10_000, 100_000} {
		h := counterHistory(size)
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			for b.Loop() {
				if found := Anomalies(h, Serializable); found != nil {
					b.Fatal(formatAnomalies(found))
				}
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*size), "ns/txn")
		})
	}
}

// This test would take minutes if the checker compared every pair of versions.
func TestOneKeyWrittenManyTimes(t *testing.T) {
	testsize.NeedFull(t)
	if found := Anomalies(counterHistory(200_000), OwnLevel); found != nil {
		t.Error(formatAnomalies(found))
	}
}

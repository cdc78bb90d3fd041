package check

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
)

// oddValues is the filter of a scan that selects the values that end in an odd digit.
type oddValues struct{}

func (oddValues) Matters(_ string, read, other *string) bool {
	isOdd := func(value *string) bool { return value != nil && *value != "" && (*value)[len(*value)-1]%2 == 1 }
	return isOdd(read) || isOdd(other)
}

// noValues is a filter that selects nothing.
type noValues struct{}

func (noValues) Matters(string, *string, *string) bool { return false }

// existence is the filter of a foreign key's check.
type existence struct{}

func (existence) Matters(_ string, read, other *string) bool { return (read == nil) != (other == nil) }

// scanHistory builds a history in which transaction n commits at timestamp 2n, and reads the state
// of an earlier timestamp.
type scanHistory struct {
	History
	keys []string // sorted
}

func newScanHistory(numKeys int) *scanHistory {
	h := new(scanHistory)
	for i := range numKeys {
		h.keys = append(h.keys, fmt.Sprintf("k%05d", i))
	}
	return h
}

// begin adds a committed transaction that overlaps the given number of earlier ones.
func (h *scanHistory) begin(level Level, overlap int) *Txn {
	id := len(h.Txns) + 1
	start, commit := uint64(max(2*(id-overlap)-1, 1)), uint64(2*id)
	h.Txns = append(h.Txns, Txn{
		ID: uint64(id), Level: level, Answer: Committed, Start: start, Commit: commit, Began: start, Ended: commit,
	})
	return &h.Txns[id-1]
}

func (h *scanHistory) write(t *Txn, kind Kind, key int) {
	item := Item{Key: h.keys[key], Value: fmt.Sprint(t.ID), None: kind == Delete, Version: Version{t.ID, t.Commit}}
	t.Ops = append(t.Ops, Op{Kind: kind, Key: item.Key, Value: item.Value})
	h.Installs = append(h.Installs, Install{"n1", item})
}

// visibleAt returns the newest version of a key at a timestamp, or t's own.
func (h *scanHistory) visibleAt(t *Txn, key string, ts uint64) (newest Item, exists bool) {
	for _, v := range h.Installs {
		if v.Key == key && (v.TS <= ts || v.Txn == t.ID) {
			newest, exists = v.Item, true
		}
	}
	return newest, exists
}

// scan adds a scan of the keys from first to last.
func (h *scanHistory) scan(t *Txn, first, last int) *Op {
	visible := map[string]Item{}
	for _, v := range h.Installs {
		if v.TS <= t.Start || v.Txn == t.ID {
			visible[v.Key] = v.Item
		}
	}
	op := Op{Kind: Scan, At: t.Start, Range: &Range{Lo: h.keys[first], Hi: h.keys[last] + "\x00"}}
	for _, key := range h.keys[first : last+1] {
		if item, exists := visible[key]; exists && !item.None {
			op.Found = append(op.Found, item)
		}
	}
	t.Ops = append(t.Ops, op)
	return &t.Ops[len(t.Ops)-1]
}

// read adds a read of one key at a timestamp.
func (h *scanHistory) read(t *Txn, key int, ts uint64) *Op {
	op := Op{Kind: Read, Key: h.keys[key], None: true, At: ts}
	if item, exists := h.visibleAt(t, op.Key, ts); exists {
		op.Value, op.None, op.From = item.Value, item.None, item.Version
	}
	t.Ops = append(t.Ops, op)
	return &t.Ops[len(t.Ops)-1]
}

// randomScans returns a history of overlapping scans, point reads, writes and deletes. Half of the reads
// have a filter. As in SQL, a writer reads the version that it overwrites.
func randomScans(r *rand.Rand) *scanHistory {
	h := newScanHistory(2 + r.IntN(1+r.IntN(12)))
	randomFilter := func() Filter {
		return []Filter{nil, nil, nil, nil, oddValues{}, oddValues{}, existence{}, noValues{}}[r.IntN(8)]
	}
	for range 3 + r.IntN(10) {
		t := h.begin(ReadCommitted+Level(r.IntN(4)), r.IntN(4))
		for _, key := range r.Perm(len(h.keys))[:2] {
			first := r.IntN(len(h.keys))
			switch r.IntN(4) {
			case 0, 1:
				h.scan(t, first, first+r.IntN(len(h.keys)-first)).Filter = randomFilter()
			case 2:
				h.read(t, first, t.Start).Filter = randomFilter()
			}
			if r.IntN(2) == 0 {
				h.read(t, key, t.Commit-1).Filter = randomFilter()
				h.write(t, Write+Kind(r.IntN(2)), key)
			}
		}
	}
	return h
}

// numberByBegin gives the transactions their IDs in the order in which they began, as the engine does.
// They then end in another order than that of their IDs.
func (h *scanHistory) numberByBegin(r *rand.Rand) {
	r.Shuffle(len(h.Txns), func(i, j int) { h.Txns[i], h.Txns[j] = h.Txns[j], h.Txns[i] })
	slices.SortStableFunc(h.Txns, func(a, b Txn) int { return cmp.Compare(a.Began, b.Began) })
	newID := map[uint64]uint64{}
	for i := range h.Txns {
		newID[h.Txns[i].ID] = uint64(i + 1)
	}
	for i := range h.Txns {
		t := &h.Txns[i]
		t.ID = newID[t.ID]
		for k := range t.Ops {
			op := &t.Ops[k]
			op.From.Txn = newID[op.From.Txn]
			for n := range op.Found {
				op.Found[n].Txn = newID[op.Found[n].Txn]
			}
		}
	}
	for i := range h.Installs {
		h.Installs[i].Txn = newID[h.Installs[i].Txn]
	}
}

// shortened returns a history that is numbered by begin without its first n transactions. As in the
// engine, it has the versions that were installed after the next one began, whoever wrote them.
func (h *scanHistory) shortened(n int) History {
	isEarlier := func(v Install) bool { return v.TS < h.Txns[n].Began }
	return History{Txns: h.Txns[n:], Installs: slices.DeleteFunc(slices.Clone(h.Installs), isEarlier), Partial: true}
}

// disorderlyScans returns a history of randomScans that is numbered by begin, and that may be shortened or
// damaged.
func disorderlyScans(r *rand.Rand) *scanHistory {
	h := randomScans(r)
	h.numberByBegin(r)
	if r.IntN(3) == 0 {
		h.History = h.shortened(r.IntN(len(h.Txns) - 2))
	}
	for range r.IntN(3) {
		h.damage(r)
	}
	return h
}

// damage makes one change that a faulty store or an incomplete record could cause.
func (h *scanHistory) damage(r *rand.Rand) {
	i := r.IntN(len(h.Txns))
	t := &h.Txns[i]
	switch r.IntN(8) {
	case 0: // a stale snapshot
		t.Began = t.Ended - 1
	case 1:
		t.Start = 1
	case 2:
		t.Answer = Aborted
	case 3:
		h.Txns = slices.Delete(h.Txns, i, i+1)
		h.Partial = true
	case 4:
		slices.Reverse(h.Installs[r.IntN(len(h.Installs)+1):])
	case 5:
		for k := range t.Ops {
			t.Ops[k].Found = nil
		}
	case 6:
		for k := range t.Ops {
			t.Ops[k].At = 0
		}
	case 7: // a version that is installed twice
		if n := len(h.Installs); n > 0 {
			first := r.IntN(n)
			h.Installs = slices.Insert(h.Installs, first+r.IntN(n-first+1), h.Installs[first])
		}
	}
}

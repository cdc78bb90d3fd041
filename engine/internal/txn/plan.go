package txn

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/ranges"
)

// plan divides a transaction's writes, reads and locks into one batch per range, in key order. The
// writes and locks must be sorted. It appends to parts, which must be empty and have zeroed spare
// capacity.
func plan(d *ranges.Directory, all *msg.Batch, parts []Participant) []Participant {
	parts = splitWrites(d, all, parts)
	if len(all.Reads) == 0 && len(all.Locks) == 0 {
		return parts
	}
	p := planner{directory: d, start: all.Start, parts: parts}
	for _, r := range all.Reads {
		p.addRead(r)
	}
	for locks := all.Locks; len(locks) > 0; {
		r, n := d.Locate(locks[0].Key), 1
		for n < len(locks) && r.Span.Contains(locks[n].Key) {
			n++
		}
		p.batch(r).Locks, locks = locks[:n:n], locks[n:]
	}
	for i := range p.parts {
		b := &p.parts[i].Batch
		b.Reads = sortReads(b.Reads)
	}
	return p.parts
}

// splitWrites divides the sorted writes by range, without copying them.
func splitWrites(d *ranges.Directory, all *msg.Batch, parts []Participant) []Participant {
	for writes := all.Writes; len(writes) > 0; {
		r := d.Locate(writes[0].Key)
		n := 1
		for n < len(writes) && (r.Span.Hi == "" || writes[n].Key < r.Span.Hi) {
			n++
		}
		parts = slices.Grow(parts, 1)[:len(parts)+1] // the spare capacity is zeroed
		p := &parts[len(parts)-1]
		p.Addr, p.Batch.Start, p.Batch.Writes = r.Addr(), all.Start, writes[:n:n]
		writes = writes[n:]
	}
	return parts
}

// planner assigns reads and locks to participants.
type planner struct {
	directory *ranges.Directory
	start     base.TS
	parts     []Participant
	startKeys []string // the first key of each participant's range; built on demand
}

func (p *planner) addRead(r base.Read) {
	if r.Point {
		b := p.batch(p.directory.Locate(r.Span.Lo))
		b.Reads = append(b.Reads, r)
		return
	}
	for _, d := range p.directory.Overlapping(r.Span) {
		b := p.batch(&d)
		b.Reads = append(b.Reads, base.Read{Span: r.Span.Intersect(d.Span), ScanTS: r.ScanTS})
	}
}

// batch returns the batch for a range, inserting a new participant in key order if necessary.
func (p *planner) batch(d *ranges.Descriptor) *msg.Batch {
	for i := len(p.parts) - 1; i >= 0; i-- {
		if p.parts[i].Addr.Range == d.ID {
			return &p.parts[i].Batch
		}
	}
	if p.startKeys == nil {
		for i := range p.parts {
			p.startKeys = append(p.startKeys, p.directory.Locate(p.parts[i].Batch.Writes[0].Key).Span.Lo)
		}
	}
	i := len(p.parts)
	for i > 0 && p.startKeys[i-1] > d.Span.Lo {
		i--
	}
	p.startKeys = slices.Insert(p.startKeys, i, d.Span.Lo)
	part := Participant{Addr: d.Addr(), Batch: msg.Batch{Start: p.start}}
	p.parts = slices.Insert(p.parts, i, part)
	return &p.parts[i].Batch
}

// sortReads sorts reads and removes duplicates.
func sortReads(reads []base.Read) []base.Read {
	if len(reads) < 2 {
		return reads
	}
	slices.SortFunc(reads, func(x, y base.Read) int {
		switch {
		case x.Span.Lo != y.Span.Lo:
			return strings.Compare(x.Span.Lo, y.Span.Lo)
		case x.Point != y.Point && x.Point:
			return -1
		case x.Point != y.Point:
			return 1
		}
		return cmp.Or(strings.Compare(x.Span.Hi, y.Span.Hi), cmp.Compare(x.ScanTS, y.ScanTS))
	})
	return slices.Compact(reads)
}

// Plan determines the participants and their batches from the current range directory.
func (t *Txn) Plan(d *ranges.Directory) {
	all := msg.Batch{Start: t.Start, Writes: t.writes.all(), Reads: t.reads, Locks: t.heldLocks()}
	if len(all.Writes) == 0 && !t.Locking {
		all.Reads = nil // a transaction without writes has read one snapshot (P1)
	}
	t.setParts(plan(d, &all, t.partStorage()))
}

// IsSingleRange reports whether there is exactly one participant, and no other range may hold a
// lock of the transaction.
func (t *Txn) IsSingleRange() bool {
	if len(t.Parts) != 1 {
		return false
	}
	for _, a := range t.lockRanges {
		if a.Range != t.Parts[0].Addr.Range {
			return false
		}
	}
	return true
}

// heldLocks returns the transaction's locks in key order.
func (t *Txn) heldLocks() []base.HeldLock {
	locks := t.lockState.all()
	if len(locks) == 0 {
		return nil
	}
	held := slices.Grow(t.storage.locking.batchLocks[:0], len(locks))
	for _, l := range locks {
		held = append(held, base.HeldLock{Key: l.key, Grant: l.grant})
	}
	slices.SortFunc(held, func(x, y base.HeldLock) int { return strings.Compare(x.Key, y.Key) })
	return held
}

// setParts sets the participants, and the list of their addresses that PREPARE carries.
func (t *Txn) setParts(parts []Participant) {
	t.Parts = parts
	var addrs []base.Addr
	if t.storage != nil && t.Addrs == nil { // otherwise sent messages refer to the old list
		addrs = t.addrStorage()
	}
	t.unanswered = 0
	for i := range parts {
		addrs = append(addrs, parts[i].Addr)
		if !parts[i].Answered {
			t.unanswered++
		}
	}
	t.Addrs = addrs
}

// Replan closes p's request and divides its batch again, after its range was split (rule X1 in
// protocol.md). Keys that moved to other ranges get new participants. The original remains a
// participant even if its batch becomes empty, because other participants may have its address and
// ask it when they are in doubt (D4).
func (t *Txn) Replan(p *Participant, out *effect.List) {
	p.Close(out)
	r, d := p.Addr.Range, out.RoutingTable()
	parts := []Participant{{Request: p.Request, Batch: msg.Batch{Start: t.Start}}}
	parts[0].Addr.Epoch = d.ByID(r).Epoch
	for _, piece := range plan(d, &p.Batch, nil) {
		if piece.Addr.Range == r {
			parts[0].Batch = piece.Batch
		} else {
			parts = append(parts, piece)
		}
	}
	i := slices.IndexFunc(t.Parts, func(p Participant) bool { return p.Addr.Range == r })
	t.setParts(slices.Concat(t.Parts[:i], parts, t.Parts[i+1:]))
}

// HasLeftRange reports whether splits have moved all keys of p's batch to other ranges.
func (t *Txn) HasLeftRange(p *Participant, d *ranges.Directory) bool {
	pieces := plan(d, &p.Batch, nil)
	isSame := func(piece Participant) bool { return piece.Addr.Range == p.Addr.Range }
	return len(pieces) > 0 && !slices.ContainsFunc(pieces, isSame)
}

// ReplacePart is Replan for a participant for which HasLeftRange is true. The original is removed,
// so no other participant may have its address.
func (t *Txn) ReplacePart(r base.RangeID, d *ranges.Directory) {
	i := slices.IndexFunc(t.Parts, func(p Participant) bool { return p.Addr.Range == r })
	t.setParts(slices.Concat(t.Parts[:i], plan(d, &t.Parts[i].Batch, nil), t.Parts[i+1:]))
}

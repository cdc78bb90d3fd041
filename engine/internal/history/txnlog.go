package history

import (
	"slices"

	"conclave/engine/blobs"
	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/txn"
	"conclave/engine/operation"
	"conclave/engine/view"
)

// recorder records the operations and results that clients see.
//
// Transactions are stored in chunks, by serial number. A full chunk whose transactions have all
// ended is packed into bytes, and is decoded on each read.
type recorder struct {
	chunks  []*chunk
	full    []*chunk     // full but not packed, because a transaction is still open
	first   uint64       // serial number of the first transaction
	count   int          // number of transactions
	limit   int          // transactions to retain; 0 is unlimited
	partial bool         // earlier transactions are missing
	clock   uint64       // logical clock; ticks when a transaction begins or ends
	packed  blobs.List   // the packed chunks
	spare   []check.Txn  // buffer of a packed chunk, for reuse
	scratch []byte       // in which chunks are packed
	budget  *budget      // may be nil
	dropped *droppedTxns // nil until CheckAndDrop has dropped some

	results     sharedResults
	scratchRefs []opRefs // for chunk.takeRefs
	reserved    base.ReservedIDs
}

// chunkSize is the number of transactions in a full chunk.
const chunkSize = 64

type chunk struct {
	live    []check.Txn // nil once packed
	shared  bool        // a caller refers to live, so it must not be reused
	dropped bool        // no longer part of the history
	open    int         // number of transactions that have not ended
	first   uint64      // serial number of its first transaction
	began   uint64      // the logical clock when the chunk was started
	packed  int         // its index in recorder.packed
	refs    []opRefs    // what its operations have that is not packed
	budget  *budget     // the recorder's
	// results is the recorder's.
	results sharedResults
	// These are budget.spent and recorder.packed.End() when the chunk was started.
	spentBefore  int64
	packedBefore int
	oversize     []oversizeTxn
}

var checkLevels = [...]check.Level{
	base.Snapshot: check.Snapshot, base.ReadCommitted: check.ReadCommitted,
	base.Serializable: check.Serializable,
}

// levelOf returns the level that a transaction's options guarantee. Two-phase locking without
// SERIALIZABLE prevents every anomaly but phantoms (rule L12 in protocol.md).
func levelOf(o *txn.Options) check.Level {
	if o.Locking && o.Isolation != base.Serializable {
		return check.RepeatableRead
	}
	return checkLevels[o.Isolation]
}

// TxnLog records what the client of an open transaction sees. The zero value records nothing.
type TxnLog struct {
	chunk       *chunk
	index       int32           // in the chunk
	bytes       int32           // charged to the budget for keys and values, or oversize
	filterBytes int32           // charged to the budget for filters
	savepoints  *txn.Savepoints // positions in its operations; nil before the first
}

func (l *TxnLog) txn() *check.Txn { return &l.chunk.live[l.index] }

// IsRecorded reports whether the transaction is part of the history.
func (l *TxnLog) IsRecorded() bool { return l.chunk != nil && !l.chunk.dropped }

// SetLevel records a change of isolation level.
func (l *TxnLog) SetLevel(o *txn.Options) {
	if l.IsRecorded() {
		l.txn().Level = levelOf(o)
	}
}

// SetStart records a new snapshot.
func (l *TxnLog) SetStart(ts base.TS) {
	if l.IsRecorded() {
		l.txn().Start = uint64(ts)
	}
}

// begin starts the log of a transaction.
func (r *recorder) begin(t *txn.Txn) TxnLog {
	if r.count == 0 {
		r.first = uint64(r.reserved.Serial(t.ID))
	}
	if r.count%chunkSize == 0 {
		r.startChunk(uint64(r.reserved.Serial(t.ID)))
	}
	r.clock++
	r.count++
	c := r.chunks[len(r.chunks)-1]
	c.live = slices.Grow(c.live, 1)[:len(c.live)+1]
	c.open++
	entry := &c.live[len(c.live)-1] // zero, except for the capacity of Ops
	entry.ID, entry.Level, entry.Began = uint64(t.ID), levelOf(&t.Options), r.clock
	entry.AsOf = t.AsOf != 0
	if !t.Locking {
		entry.Start = uint64(t.Snapshot())
	}
	return TxnLog{chunk: c, index: int32(len(c.live) - 1)}
}

// startChunk starts a new chunk, and packs the full chunks that have no open transaction.
func (r *recorder) startChunk(first uint64) {
	if n := len(r.chunks); n > 0 {
		r.full = append(r.full, r.chunks[n-1])
	}
	kept := r.full[:0]
	for _, c := range r.full {
		if c.open > 0 {
			kept = append(kept, c)
		} else {
			r.pack(c)
		}
	}
	clear(r.full[len(kept):])
	r.full = kept
	if r.spare == nil && r.count > 0 { // the first chunk grows on demand: most runs are short
		r.spare = make([]check.Txn, chunkSize)
	}
	if r.results == nil {
		r.results = sharedResults{}
	}
	c := &chunk{live: r.spare[:0], first: first, began: r.clock, budget: r.budget}
	c.results = r.results
	c.packedBefore = r.packed.End()
	if r.budget != nil {
		c.spentBefore = r.budget.spent
	}
	r.chunks, r.spare = append(r.chunks, c), nil
}

// pack encodes a chunk as bytes, and keeps its buffer for the next chunk.
func (r *recorder) pack(c *chunk) {
	// The scratch buffer has grown in earlier calls, so the list allocates at most once. maxScratch
	// suffices for SQL transactions of a few hundred rows each.
	const maxScratch = 4 << 20
	if c.shared {
		c.live = cloneTxns(c.live) // takeRefs changes the operations
	}
	c.takeRefs(&r.scratchRefs)
	b, prev := r.scratch[:0], c.began
	for i := range c.live {
		t := &c.live[i]
		b, prev = packTxn(b, t, prev), t.Began
	}
	c.packed = r.packed.End()
	r.packed.Close(append(r.packed.Open(), b...))
	if cap(b) <= maxScratch {
		r.scratch = b[:0]
	}
	if !c.shared {
		r.spare = resetForReuse(c.live)
	}
	c.live = nil
}

// cloneTxns copies transactions with their lists of operations.
func cloneTxns(txns []check.Txn) []check.Txn {
	txns = slices.Clone(txns)
	for i := range txns {
		txns[i].Ops = slices.Clone(txns[i].Ops)
	}
	return txns
}

// resetForReuse zeroes txns, keeping the capacity of short operation lists.
func resetForReuse(txns []check.Txn) []check.Txn {
	const maxOps = 1024 // larger lists are not kept
	for i := range txns {
		ops := txns[i].Ops
		clear(ops)
		txns[i] = check.Txn{}
		if cap(ops) <= maxOps {
			txns[i].Ops = ops[:0]
		}
	}
	return txns
}

// dropOldest drops the oldest chunks while the remaining ones hold at least limit transactions, or
// while the budget is exceeded and there is a newer chunk. It reports whether it dropped any.
func (r *recorder) dropOldest() bool {
	dropped := 0
	for r.limit > 0 && r.count-chunkSize >= r.limit ||
		r.count > chunkSize && r.budget.isExceededSince(r.chunks[dropped]) {
		dropped++
		r.count -= chunkSize
	}
	if dropped == 0 {
		return false
	}
	for _, c := range r.chunks[:dropped] {
		c.dropped = true
	}
	r.chunks = append([]*chunk(nil), r.chunks[dropped:]...)
	r.first = r.chunks[0].first
	oldest := r.packed.End()
	for _, c := range r.chunks {
		if c.packedBefore >= oldest { // so c and the later chunks have higher indexes
			break
		}
		if c.live == nil {
			oldest = min(oldest, c.packed)
		}
	}
	r.packed.Drop(oldest)
	r.full = slices.DeleteFunc(r.full, func(c *chunk) bool { return c.first < r.first })
	r.partial = true
	clear(r.results) // it must not keep the lists of dropped transactions
	return true
}

// size returns the approximate memory use of the recorded transactions.
func (r *recorder) size() int64 {
	bytes, counted := r.packed.Bytes(), map[*check.Item]bool{}
	for _, c := range r.chunks {
		bytes += int64(len(c.live))*unpackedTxnBytes + c.refBytes(counted)
	}
	return bytes
}

// unpackedTxnBytes is the approximate size of a transaction that is not packed.
const unpackedTxnBytes = 200

// each calls fn for each transaction, in order. If buf is nil, the transactions remain valid as
// long as the history does. Otherwise buf is reused, and each is valid only during the call.
func (r *recorder) each(fn func(*check.Txn), buf []check.Op) {
	for _, c := range r.chunks {
		c.shared = c.shared || buf == nil
		for i := range c.live {
			fn(withSingleReads(&c.live[i]))
		}
		if c.live != nil {
			continue
		}
		d, prev := codec.NewDecoder(r.packed.At(c.packed)), c.began
		refs := c.refs
		for i := range uint64(chunkSize) {
			t := unpackTxn(d, uint64(r.reserved.ID(base.TxnID(c.first+i))), prev, buf)
			for ; len(refs) > 0 && refs[0].txn == int32(i); refs = refs[1:] {
				refs[0].restore(&t)
			}
			prev = t.Began
			fn(withSingleReads(&t))
		}
	}
}

// RecordOp records an operation that ran at snapshot, with its result. A read-modify-write that
// failed because of the key's value still counts as a read.
func (l *TxnLog) RecordOp(op *txn.Op, reply *txn.Reply, snapshot base.TS) {
	if reply.Failure.Code != msg.None && !reply.HasRejectedValue() {
		return
	}
	if l.chunk.budget != nil && !l.charge(op, reply) {
		return
	}
	ops, readTS := l.txn().Ops, uint64(snapshot)
	d := operation.Of(op.Kind)
	switch {
	case op.Keys != nil:
		ops = append(ops, l.chunk.batchOf(*op.Keys, reply, readTS))
	case op.Reverse && op.IfLocked != view.SkipLocked:
		forward, forwardReply := forwardScanOf(op, reply)
		ops = append(ops, l.chunk.scanOf(forward, forwardReply, readTS))
	case op.Kind == view.OpScan:
		if op.IfLocked != view.SkipLocked {
			ops = append(ops, l.chunk.scanOf(op, reply, readTS))
			break
		}
		for _, p := range reply.Pairs { // it has not read the skipped keys
			ops = append(ops, readOf(p.Key, p.Version(), readTS))
		}
	case d.OnlyReads(), reply.HasRejectedValue():
		if reply.Found || op.IfLocked != view.SkipLocked {
			ops = append(ops, readOf(op.Key, reply.Version, readTS))
		}
	case d.Writes():
		written := operation.Written((*view.Op)(op), reply.Value())
		write := check.Op{Kind: check.Write, Key: op.Key, Value: written.Data}
		if !written.Exists {
			write.Kind = check.Delete
		}
		if d.Reads {
			ops = append(ops, readOf(op.Key, reply.Previous, readTS))
			write.At = readTS
		}
		ops = append(ops, write)
	case op.Kind.OnSavepoint():
		ops = l.applySavepointOp(op)
	}
	filtersReads := op.Filter != nil && !d.IsBlindWrite()
	for i := len(l.txn().Ops); filtersReads && i < len(ops); i++ {
		ops[i].Filter = op.Filter
	}
	l.txn().Ops = ops
}

func readOf(key string, v base.Version, readTS uint64) check.Op {
	return check.Op{
		Kind: check.Read, Key: key, Value: v.Value.Data, None: v.Txn == 0 || v.Value.Tombstone,
		From: check.Version{Txn: uint64(v.Txn), TS: uint64(v.TS)}, At: readTS,
	}
}

// end records the outcome that is reported to the transaction's client.
func (r *recorder) end(log *TxnLog, outcome check.Outcome, ts base.TS) {
	if r.dropped != nil && log.chunk != nil {
		r.dropped.end(log.txn().ID, outcome)
	}
	if log.IsRecorded() {
		log.chunk.open--
		r.clock++
		t := log.txn()
		t.Answer, t.Commit, t.Ended = outcome, uint64(ts), r.clock
	}
	*log = TxnLog{} // its slot will be reused
}

package participant

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
)

// The canonical encoding of a whole participant covers both its durable and its volatile state. It
// contains everything that affects future behaviour, exactly once:
//
//	identity   range ID, epoch, span, node, incarnation
//	table      the watermark, the GC threshold, and all remembered transactions by ID
//	versions   by key
//	inquiries  the inquiry state of each prepared transaction, by ID; the forwardings' timers
//	holders    the lock holders by ID, each with its locks in grant order and its inquiry (L4)
//	queues     by key, each in queue order, with the message of every waiter
//	points     the crash points that wait for a sync, and the record and grant counters
//
// Derived state is omitted. Intents and read intents follow from the prepared transactions, a key
// without versions or lock table entry does not exist, and outcomes expire in order of start_ts.
// The list of queues to serve is empty between steps.
//
// Only whether a timer is running is encoded; its deadline belongs to the scheduler. After
// decoding, Timers lists the running timers so that they can be registered again.

// AppendState appends the canonical encoding of the participant.
func (p *Participant) AppendState(b []byte) []byte {
	b = codec.AppendAddr(b, p.Addr())
	b = codec.AppendSpan(b, p.Span)
	b = codec.AppendUint(b, uint64(p.Node))
	b = codec.AppendUint(b, uint64(p.incarnation))
	b = codec.AppendUint(b, uint64(p.txnWatermark))
	b = codec.AppendUint(b, uint64(p.gcThreshold))
	table := base.ValuesInto(&p.txns, make([]*txn, base.SmallTable))
	b = p.keys.AppendVersions(codec.AppendList(b, table, p.appendTxn))
	for _, t := range table {
		if t.phase == prepared {
			b = t.appendLockAge(t.appendTermination(t.inquiry.append(b)))
		}
	}
	for _, f := range base.Values(&p.forwardings) {
		b = f.appendTimer(b)
	}
	b = codec.AppendUint(b, p.locks.grants)
	b = codec.AppendList(b, base.Values(&p.locks.holders), appendLockHolder)
	b = p.appendQueues(b)
	b = p.appendTxnRecords(b)
	b = codec.AppendUint(b, p.appended)
	return codec.AppendList(b, p.pendingPoints, func(b []byte, l pendingPoint) []byte {
		b = append(codec.AppendUint(b, l.position), byte(l.point))
		return codec.AppendUint(b, uint64(l.txn))
	})
}

// DecodeState builds a participant that behaves exactly like the one that AppendState encoded.
func DecodeState(d *codec.Decoder) *Participant {
	a, span := codec.Addr(d), codec.Span(d)
	r := New(a.Range, a.Epoch, span, base.NodeID(d.Uint32()), base.Incarnation(d.Uint32()))
	r.decodeTable(d)
	r.keys.DecodeVersions(d)
	for _, t := range r.preparedTxns() {
		if d.Err() != nil || !r.placeDecoded(t) {
			d.Fail(errState)
			return r
		}
		t.inquiry.decode(d)
		t.decodeTermination(d)
		t.decodeLockAge(d)
	}
	for _, f := range base.Values(&r.forwardings) {
		f.decodeTimer(d)
	}
	r.locks.grants = d.Uint()
	last := base.TxnID(0)
	for i, n := 0, d.Count(); i < n && d.Err() == nil; i++ {
		l := r.decodeLockHolder(d)
		if i > 0 && l.id <= last {
			d.Fail(errState)
		}
		last = l.id
	}
	r.decodeQueues(d)
	r.DecodeTxnRecords(d)
	r.appended = d.Uint()
	r.pendingPoints = codec.List(d, func(d *codec.Decoder) pendingPoint {
		l := pendingPoint{position: d.Uint(), point: crashpoint.ID(d.Byte()), txn: d.Txn()}
		if l.point >= crashpoint.Count {
			d.Fail(errState)
		}
		return l
	})
	return r
}

// Timers calls fn for each running timer, in a fixed order, with the kind and argument to pass to
// HandleTimer when it fires. A timer that was just decoded has no handle yet.
func (p *Participant) Timers(fn func(kind uint8, arg uint64, t *effect.Timer)) {
	visit := func(kind uint8, id base.TxnID, t *effect.Timer) {
		if t.Running {
			fn(kind, uint64(id), t)
		}
	}
	for _, t := range p.preparedTxns() {
		visit(timerInquiry, t.id, &t.inquiry.timer)
		visit(timerTTL, t.id, &t.age.timer)
	}
	for _, d := range base.Values(&p.txnRecords) {
		visit(TimerNotify, d.txn, &d.timer)
	}
	for _, f := range base.Values(&p.forwardings) {
		visit(TimerForward, f.txn, &f.timer)
	}
	for _, l := range base.Values(&p.locks.holders) {
		visit(timerHolder, l.id, &l.inquiryTimer)
		visit(timerLease, l.id, &l.lease)
	}
}

func (q *inquiry) append(b []byte) []byte {
	b = codec.AppendBool(append(b, byte(q.stage)), q.timer.Running)
	b = codec.AppendUint(b, uint64(q.backoff))
	if q.stage != askingPeers {
		return b
	}
	b = codec.AppendUint(b, uint64(q.attempts))
	return codec.AppendList(b, q.unanswered, func(b []byte, r base.RangeID) []byte {
		return codec.AppendUint(b, uint64(r))
	})
}

func (q *inquiry) decode(dec *codec.Decoder) {
	q.stage, q.timer.Running = stage(dec.Byte()), dec.Bool()
	q.backoff = base.Time(dec.Uint())
	if q.stage > following || q.backoff < 0 {
		dec.Fail(errState)
	}
	if q.stage == askingPeers {
		q.attempts = dec.Uint32()
		q.unanswered = codec.List(dec, func(dec *codec.Decoder) base.RangeID {
			return base.RangeID(dec.Uint32())
		})
	}
}

// placeDecoded places the intents and read intents of a decoded prepared transaction. It returns
// false if they conflict with another transaction's, or contain a duplicate.
func (p *Participant) placeDecoded(t *txn) bool {
	if t.prepare.HasNoIntents {
		return true
	}
	p.writeRecords = p.writeRecords[:0]
	for i := range t.prepare.Writes {
		key := t.prepare.Writes[i].Key
		rec := p.keys.Find(key)
		if i > 0 && key <= t.prepare.Writes[i-1].Key || rec != nil && p.locks.heldByOther(rec, t.id) {
			return false
		}
		p.writeRecords = append(p.writeRecords, rec)
	}
	for i, read := range t.prepare.Reads {
		if slices.Contains(t.prepare.Reads[:i], read) {
			return false
		}
	}
	p.locks.placeIntents(t, p.writeRecords)
	return true
}

func appendLockHolder(b []byte, l *lockHolder) []byte {
	b = codec.AppendUint(b, uint64(l.id))
	b = codec.AppendUint(b, uint64(l.coordinator))
	b = codec.AppendList(b, l.records, func(b []byte, rec *record) []byte {
		h := holdOf(rec, l.id)
		b = codec.AppendUint(codec.AppendString(b, rec.Key), h.grant.Number)
		b = codec.AppendBool(codec.AppendUint(b, h.seq), entryOf(rec).exclusive)
		if entryOf(rec).exclusive {
			b = codec.AppendBool(b, entryOf(rec).isTableLock)
		}
		return b
	})
	b = codec.AppendBool(b, l.lease.Running)
	b = codec.AppendBool(b, l.inquiryTimer.Running)
	if l.inquiryTimer.Running {
		b = codec.AppendBool(codec.AppendUint(b, uint64(l.backoff)), l.inquiring)
		b = codec.AppendBool(b, l.blockedSplit)
	}
	return b
}

// decodeLockHolder restores a lock holder and its locks, all of which were granted in the current
// incarnation.
func (p *Participant) decodeLockHolder(d *codec.Decoder) *lockHolder {
	l := &lockHolder{id: d.Txn(), coordinator: base.NodeID(d.Uint32())}
	p.locks.holders.Put(l.id, l)
	last := uint64(0)
	for i, n := 0, d.Count(); i < n && d.Err() == nil; i++ {
		rec := p.keys.Ensure(d.String())
		number, seq, exclusive := d.Uint(), d.Uint(), d.Bool()
		entry := p.locks.ensureEntry(rec)
		// The lock conflicts with one that was decoded earlier, or repeats it.
		taken := entry.exclusive || exclusive && len(entry.holds) > 0 || holdOf(rec, l.id) != nil
		if number <= last || number > p.locks.grants || taken {
			d.Fail(errState)
			return l
		}
		entry.addHold(hold{l, base.Grant{Incarnation: p.incarnation, Number: number}, seq}, exclusive)
		if exclusive {
			entry.isTableLock = d.Bool()
		}
		l.records = append(l.records, rec)
		last = number
	}
	l.lease.Running = d.Bool()
	l.inquiryTimer.Running = d.Bool()
	if l.inquiryTimer.Running {
		l.backoff, l.inquiring, l.blockedSplit = base.Time(d.Uint()), d.Bool(), d.Bool()
	}
	if len(l.records) == 0 || l.backoff < 0 {
		d.Fail(errState)
	}
	return l
}

func (p *Participant) appendQueues(b []byte) []byte {
	keys := uint64(0)
	if p.locks.waiters.Len() > 0 {
		p.eachQueue(func(*record) { keys++ })
	}
	b = codec.AppendUint(b, keys)
	if keys == 0 {
		return b
	}
	p.eachQueue(func(rec *record) {
		queue := &entryOf(rec).queue
		b = codec.AppendString(b, rec.Key)
		b = codec.AppendUint(b, uint64(queue.Len()))
		for w := queue.Front(); w != nil; w = w.Next() {
			b = msg.Append(b, w.Value.m)
			last := w.Value.lastResult
			b = append(codec.AppendUint(b, uint64(last.holder)), byte(last.stage))
		}
	})
	return b
}

func (p *Participant) eachQueue(fn func(*record)) {
	p.keys.Ascend(base.Span{}, func(rec *record) bool {
		if entry := entryOf(rec); entry != nil && entry.queue.Len() > 0 {
			fn(rec)
		}
		return true
	})
}

func (p *Participant) decodeQueues(d *codec.Decoder) {
	last := ""
	for i, keys := 0, d.Count(); i < keys && d.Err() == nil; i++ {
		key, n := d.String(), d.Count()
		if n == 0 || i > 0 && key <= last {
			d.Fail(errState)
			return
		}
		last = key
		rec := p.keys.Ensure(key)
		for ; n > 0 && d.Err() == nil; n-- {
			p.decodeWaiter(rec, d)
		}
	}
}

// decodeWaiter appends a decoded request to a key's queue.
func (p *Participant) decodeWaiter(rec *record, d *codec.Decoder) {
	m := msg.Decode(d)
	switch m.(type) {
	case *msg.Read, *msg.Scan, *msg.Lock, *msg.Prepare, *msg.OnePhase:
	default:
		d.Fail(errState)
		return
	}
	id := m.Head().Txn
	if p.locks.waiters.Get(id) != nil {
		d.Fail(errState)
		return
	}
	w := p.locks.enqueue(rec, m)
	w.lastResult = inquiryResult{d.Txn(), stage(d.Byte())}
	if w.Next() != nil { // the queue was not in order of priority
		d.Fail(errState)
	}
}

// Normalize clears the backoff intervals, which are irrelevant to the model checker.
func (p *Participant) Normalize() {
	for _, t := range p.preparedTxns() {
		t.inquiry.backoff = 0
	}
	for _, l := range base.Values(&p.locks.holders) {
		l.backoff = 0
	}
	for _, f := range base.Values(&p.forwardings) {
		f.backoff = 0
	}
}

package participant

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
)

// UnchangedSince reports whether key has no version newer than ts.
func (p *Participant) UnchangedSince(key string, ts base.TS) bool {
	rec := p.keys.Find(key)
	if rec == nil {
		return true
	}
	v, found := rec.Newest()
	return !found || v.TS <= ts
}

// EachHolder calls fn for each transaction that holds a lock or an intent here, or waits to acquire
// one.
func (p *Participant) EachHolder(fn func(id base.TxnID)) {
	for _, t := range p.preparedTxns() {
		fn(t.id)
	}
	for _, l := range base.Values(&p.locks.holders) {
		fn(l.id)
	}
	for _, w := range base.Values(&p.locks.waiters) {
		if !w.IsReader {
			fn(w.m.Head().Txn)
		}
	}
}

// EachAccess calls fn for each span that a transaction holds here or waits for: intents, read
// intents, locks and queued requests. The model checker uses it to find conflicts.
func (p *Participant) EachAccess(fn func(id base.TxnID, s base.Span, writes bool)) {
	forTxn := func(id base.TxnID) func(base.Span, bool) {
		return func(s base.Span, writes bool) { fn(id, s, writes) }
	}
	for _, t := range p.preparedTxns() {
		b := msg.Batch{Writes: t.prepare.Writes, Reads: t.prepare.Reads}
		b.EachAccess(forTxn(t.id))
	}
	for _, l := range base.Values(&p.locks.holders) {
		for _, rec := range l.records {
			fn(l.id, base.KeySpan(rec.Key), true)
		}
	}
	for _, w := range base.Values(&p.locks.waiters) {
		msg.EachAccess(w.m, forTxn(w.m.Head().Txn))
	}
}

// IsQueued reports whether a request of the transaction waits here.
func (p *Participant) IsQueued(id base.TxnID) bool { return p.locks.waiters.Get(id) != nil }

// EachQueued calls fn for each request that waits here.
func (p *Participant) EachQueued(fn func(m msg.Message)) {
	for _, w := range base.Values(&p.locks.waiters) {
		fn(w.m)
	}
}

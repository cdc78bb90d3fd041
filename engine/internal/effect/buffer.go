package effect

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/wal"
)

// buffer is the Sink that stores a step's effects (a state machine's sends, log appends and timers)
// in its List, for package node to apply later. The other Sink, the fast path, applies each effect
// at once.
type buffer List

// add appends an effect of kind k for the caller to fill in, and makes l buffer all later effects.
// The slot is not cleared: fields that k does not use keep stale values.
func (l *List) add(k Kind) *Effect {
	n := len(l.Effects)
	if n == cap(l.Effects) {
		l.Effects = slices.Grow(l.Effects, 8)
	}
	l.Effects = l.Effects[:n+1]
	l.StartBuffering()
	e := &l.Effects[n]
	e.Kind, e.Background = k, l.Priority.Background
	return e
}

func (l *buffer) add(k Kind) *Effect { return (*List)(l).add(k) }

func (l *buffer) Append(rec wal.Record, decision bool) {
	e := l.add(Append)
	e.Record, e.Decision = rec, decision
	e.Repair = nil
}

func (l *buffer) AppendRepair(rec wal.Record, repair *base.Repair) {
	e := l.add(Append)
	e.Record = rec
	e.Decision = true
	e.Repair = repair
}

func (l *buffer) Send(m msg.Message) { l.add(Send).Msg = m }

func (l *buffer) Answer(txn base.TxnID) { l.add(Answer).Txn = txn }

func (l *buffer) ReportWait(txn base.TxnID) { l.add(ReportWait).Txn = txn }

func (l *buffer) Forget(txn base.TxnID) { l.add(Forget).Txn = txn }

func (l *buffer) ReachPoint(p crashpoint.ID, txn base.TxnID) {
	e := l.add(Trace)
	e.Point, e.Txn = p, txn
}

func (l *buffer) ReachEntryCommit(txn base.TxnID, id base.RangeID, index uint64) {
	e := l.add(Trace)
	e.Point = crashpoint.EntryCommitted
	e.Txn = txn
	e.Range = id
	e.Arg = index
}

func (l *buffer) Trace(what What, txn base.TxnID, f *base.Facts) {
	e, facts := l.add(Trace), *f
	e.Point = crashpoint.None
	e.What = what
	e.Txn = txn
	e.Facts = &facts
}

func (l *buffer) SetTimer(
	t *Timer, kind uint8, arg uint64, after base.Time, background bool,
) {
	e := l.add(SetTimer)
	e.Timer, e.TimerKind, e.Arg, e.Delay, e.Background = t, kind, arg, after, background
}

func (l *buffer) StopTimer(t *Timer) { l.add(StopTimer).Timer = t }

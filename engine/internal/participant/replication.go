package participant

import (
	"strings"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mvcc"
	"conclave/engine/internal/wal"
)

// This file supports replicated ranges, in which the leader's log records become Raft entries that
// the followers apply (package replication).

// firstTerm is the offset at which a replicated participant stores its Raft term in the field
// incarnation, which otherwise counts the node's restarts. It exceeds any such count, so a lock
// granted in a term is never mistaken for one granted in an incarnation.
const firstTerm base.Incarnation = 1 << 24

// TermOf returns the term in which a lock was granted, or 0 if its range was not a Raft group.
func TermOf(g base.Grant) uint64 { return uint64(max(g.Incarnation, firstTerm) - firstTerm) }

// BecomeLeader makes the participant serve requests in a Raft term, which its lock grants then
// carry (rules L5, Q5 in protocol.md). Another replica, which knows only the log, may take
// over at any time, so from now on aborts are logged too (Q8a).
func (p *Participant) BecomeLeader(term uint64) {
	p.SetIncarnation(firstTerm + base.Incarnation(term))
}

// isReplicated reports whether the participant serves as the leader of a Raft group.
func (p *Participant) isReplicated() bool { return p.incarnation >= firstTerm }

// ApplyEntries applies the records of committed Raft entries (Q3).
func (p *Participant) ApplyEntries(records []wal.Record) {
	// The first key of each record is prefetched into the processor's cache.
	keys := make([]string, 0, mvcc.MaxPrefetch)
	for _, rec := range records {
		if writes := wal.WritesOf(rec); len(writes) > 0 {
			keys = append(keys, writes[0].Key)
		}
	}
	p.keys.Prefetch(keys)
	for _, rec := range records {
		p.Replay(rec)
	}
}

// Replay is Apply for any record of the range, including those of its transaction records.
func (p *Participant) Replay(rec wal.Record) {
	switch rec := rec.(type) {
	case *wal.AnchorCommit:
		p.applyAnchorCommit(rec)
	case *wal.AnchorEnd:
		if d := p.txnRecords.Get(rec.Txn); d != nil {
			p.txnRecords.Delete(rec.Txn)
			p.txnRecordPool.Free(d)
			p.txnRecordPool.Recycle()
		}
	default:
		p.txnPool.Recycle()
		p.preparedPool.Recycle()
		p.Apply(rec)
	}
}

// logAborted appends ABORTED with its reason, so that the next leader gives the same reply to a
// resent request. The crash point, if any, is reached when the record is durable.
func (p *Participant) logAborted(
	rec *wal.Aborted, reason msg.Code, point crashpoint.ID, out *effect.List,
) {
	rec.Reason = uint8(reason)
	out.AppendDecision(rec)
	p.noteAppended(out, point, rec.Txn)
	p.applyAborted(rec)
}

// rejectOnePhase aborts a one-phase request. In a replicated range the request may be resent to
// another leader, which could accept it, so the abort is logged before it is reported (Q9).
func (p *Participant) rejectOnePhase(
	id base.TxnID, start base.TS, reason msg.Code, out *effect.List,
) {
	if !p.isReplicated() {
		p.reject(id, start, reason, out)
		return
	}
	p.logAborted(&wal.Aborted{Range: p.ID, Txn: id, StartTS: start}, reason, crashpoint.None, out)
	p.locks.releaseLocks(id, out)
}

// AppendSnapshot appends what AppendDurable does, followed by the transaction records: the commit
// decisions that this range stores for whole transactions, as their anchor range (rule Q7). They
// are separate from the transaction table, which has this range's own part of each transaction.
func (p *Participant) AppendSnapshot(b []byte, flush codec.Flusher) []byte {
	return p.appendTxnRecords(p.AppendDurable(b, flush))
}

// Snapshot returns the result of AppendSnapshot as one string. It joins flushed pieces, because
// growing a single slice would allocate five times the final size.
func (p *Participant) Snapshot() string {
	var pieces []string
	flush := func(b []byte) []byte {
		pieces = append(pieces, string(b))
		return b[:0]
	}
	flush(p.AppendSnapshot(nil, flush))
	return strings.Join(pieces, "")
}

// DecodeSnapshot builds a participant from what AppendSnapshot wrote.
func DecodeSnapshot(d *codec.Decoder, n base.NodeID) *Participant {
	r := DecodeDurable(d, n, 0)
	r.DecodeTxnRecords(d)
	return r
}

// WithoutTxnTable returns a participant with only the versions. It exists for the mutant whose
// snapshots omit the transaction table.
func (p *Participant) WithoutTxnTable() *Participant {
	bare := New(p.ID, p.Epoch, p.Span, p.Node, 0)
	bare.keys, bare.txnWatermark, bare.gcThreshold = p.keys, p.txnWatermark, p.gcThreshold
	return bare
}

func (p *Participant) appendTxnRecords(b []byte) []byte {
	return codec.AppendList(b, base.Values(&p.txnRecords), func(b []byte, d *txnRecord) []byte {
		return wal.AppendRecord(b, &wal.Commit{
			Txn: d.txn, StartTS: d.start, CommitTS: d.commitTS, Participants: d.unacked,
		})
	})
}

// DecodeTxnRecords reads the transaction records that AppendSnapshot wrote after the rest.
func (p *Participant) DecodeTxnRecords(d *codec.Decoder) {
	last := base.TxnID(0)
	for i := range d.Count() {
		rec := wal.ReadRecord(d, wal.TypeCommit).(*wal.Commit)
		if i > 0 && rec.Txn <= last {
			d.Fail(errState)
			return
		}
		last = rec.Txn
		p.txnRecords.Put(rec.Txn, &txnRecord{
			txn: rec.Txn, start: rec.StartTS, commitTS: rec.CommitTS, unacked: rec.Participants,
		})
	}
}

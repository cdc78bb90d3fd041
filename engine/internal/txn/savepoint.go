package txn

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/view"
)

// Until COMMIT, writes exist only in the buffer (rule B1 in protocol.md), so savepoints need
// no messages. While a savepoint exists, each write appends the entry that it replaces to an undo
// log. A savepoint is a position in that log:
//
//	PUT a 1; SAVEPOINT s; PUT a 2; PUT b 3        buffer  a=2 b=3
//	                                              undo    s: a was 1, b was not written
//
// A rollback to a savepoint keeps the locks and the read set, because the client has seen what it
// read and may act on it. With Op.NoLock the undo log records grants too, and the rollback releases
// them, as in PostgreSQL. A read that only its lock protects must outlast that; see keepRead.

// Savepoint is a named position in an undo log.
type Savepoint struct {
	Name string
	At   int
}

// Savepoints lists a transaction's savepoints, oldest first.
type Savepoints []Savepoint

// Apply updates the list for SAVEPOINT, ROLLBACK TO or RELEASE, given the current length of the
// undo log. It returns the position of the named savepoint, and false if there is none. A savepoint
// shadows older ones of the same name.
func (s *Savepoints) Apply(op *Op, length int) (at int, found bool) {
	if op.Kind == view.OpSavepoint {
		*s = append(*s, Savepoint{op.Key, length})
	}
	for i, point := range slices.Backward(*s) {
		if point.Name != op.Key {
			continue
		}
		*s = (*s)[:i+1]
		if op.Kind == view.OpRelease {
			*s = (*s)[:i]
		}
		return point.At, true
	}
	return 0, false
}

// undoLog exists while a transaction has a savepoint.
type undoLog struct {
	points        Savepoints
	entries       []undoEntry
	releasesLocks bool // a savepoint was set with NoLock
}

// undoEntry is what the buffer held for a key before a write, or the key's lock before a grant.
type undoEntry struct {
	base.Write
	written bool
	isGrant bool
	mode    view.LockMode
}

// recordLock saves the mode in which a key is locked before a grant.
func (u *undoLog) recordLock(key string, mode view.LockMode) {
	if u.releasesLocks {
		u.entries = append(u.entries, undoEntry{Key: key, isGrant: true, mode: mode})
	}
}

// record saves the buffer's entry for key before it is overwritten.
func (u *undoLog) record(b *buffer, key string) {
	old, written := b.get(key)
	old.Key = key
	u.entries = append(u.entries, undoEntry{Write: old, written: written})
}

// keepRead is called for a key that was read under a lock, and is not in the read set. It keeps the
// read protected after a rollback to a savepoint: two-phase locking retains a shared lock (L11),
// and any other SERIALIZABLE transaction validates the key at COMMIT (P2.5).
func (t *Txn) keepRead(key string) {
	switch {
	case t.undo == nil || !t.undo.releasesLocks: // no rollback can release the lock
	case t.Locking:
		if h := t.locks().find(key); h != nil {
			h.protectsRead = true
		}
	case t.tracksReads():
		t.reads = append(t.reads, base.Read{Point: true, Span: base.Span{Lo: key}})
	}
}

// applySavepointOp executes SAVEPOINT, ROLLBACK TO or RELEASE.
func (t *Txn) applySavepointOp(op *Op, out *effect.List) {
	if t.undo == nil {
		t.undo = new(undoLog)
	}
	undo, reply := t.undo, t.NewReply(out)
	switch at, found := undo.points.Apply(op, len(undo.entries)); {
	case !found:
		reply.Failure = msg.Reason{Code: msg.NoSavepoint, Key: op.Key}
	case op.Kind == view.OpSavepoint:
		undo.releasesLocks = undo.releasesLocks || op.NoLock
	case op.Kind == view.OpRollbackTo:
		t.revert(undo.entries[at:], out)
		undo.entries = slices.Delete(undo.entries, at, len(undo.entries))
	}
	if len(undo.points) == 0 {
		t.undo = nil
	}
}

// revert undoes writes and grants.
func (t *Txn) revert(entries []undoEntry, out *effect.List) {
	modes := map[string]view.LockMode{}
	for _, old := range slices.Backward(entries) {
		if old.isGrant {
			modes[old.Key] = old.mode
			if h := t.lockState.find(old.Key); h != nil && h.protectsRead {
				modes[old.Key] = max(old.mode, view.Shared)
			}
			continue
		}
		t.writes.remove(old.Key)
		if old.written {
			t.writes.put(old.Key, old.Value, old.CheckTS)
		}
	}
	if l := t.lockState; len(modes) > 0 {
		l.acquired, l.rangesBefore = modes, len(t.lockRanges)
		t.statement.releaseUnused(nil, out)
		l.acquired, l.rangesBefore = nil, 0
	}
}

// append appends the canonical encoding. u may be nil.
func (u *undoLog) append(b []byte) []byte {
	b = codec.AppendBool(b, u != nil)
	if u == nil {
		return b
	}
	b = codec.AppendList(b, u.entries, func(b []byte, old undoEntry) []byte {
		b = codec.AppendBool(codec.AppendWrite(b, &old.Write), old.written)
		return append(codec.AppendBool(b, old.isGrant), byte(old.mode))
	})
	b = codec.AppendBool(b, u.releasesLocks)
	return codec.AppendList(b, u.points, func(b []byte, p Savepoint) []byte {
		return codec.AppendUint(codec.AppendString(b, p.Name), uint64(p.At))
	})
}

func decodeUndoLog(d *codec.Decoder) *undoLog {
	if !d.Bool() {
		return nil
	}
	undo, last := new(undoLog), 0
	undo.entries = codec.List(d, func(d *codec.Decoder) undoEntry {
		return undoEntry{codec.Write(d), d.Bool(), d.Bool(), decodeMode(d)}
	})
	undo.releasesLocks = d.Bool()
	undo.points = codec.List(d, func(d *codec.Decoder) Savepoint {
		p := Savepoint{d.String(), decodeInt(d)}
		if p.At < last || p.At > len(undo.entries) {
			d.Fail(errState)
		}
		last = p.At
		return p
	})
	return undo
}

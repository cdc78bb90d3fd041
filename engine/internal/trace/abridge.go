package trace

import (
	"slices"

	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/wal"
)

// The trace is limited by its number of events, so no event may be as large as the data: a scan or
// a commit can carry a million keys. Of such a message or record, the trace keeps a copy with the
// first items of its lists, followed by the facts of the original and the lengths of its lists.

// maxItems is the largest number of keys with which a message or a record is traced in full.
const maxItems = 64

// firstItems returns as many items of a list as a description of it shows.
func firstItems[T any](list []T) []T { return list[:min(len(list), 5)] }

func abridgeBatch(b *msg.Batch) msg.Batch {
	return msg.Batch{Writes: firstItems(b.Writes), Reads: firstItems(b.Reads)}
}

// IsLarge reports whether a record has too many keys to be traced in full, or holds a snapshot.
func IsLarge(rec wal.Record) bool {
	switch rec := rec.(type) {
	case *wal.Prepared:
		return len(rec.Writes)+len(rec.Reads) > maxItems
	case *wal.Committed:
		return len(rec.Writes) > maxItems
	case *wal.RaftEntry:
		return IsLarge(rec.Record)
	case *wal.Snapshot:
		return true
	}
	return false
}

// abridgeRecord returns a short copy of a large record, and any other record unchanged.
func abridgeRecord(rec wal.Record) wal.Record {
	if !IsLarge(rec) {
		return rec
	}
	switch rec := rec.(type) {
	case *wal.Prepared:
		short := *rec
		short.Writes, short.Reads = firstItems(rec.Writes), firstItems(rec.Reads)
		return &short
	case *wal.Committed:
		short := *rec
		short.Writes = firstItems(rec.Writes)
		return &short
	case *wal.RaftEntry:
		short := *rec
		short.Record = abridgeRecord(rec.Record)
		return &short
	}
	short := *rec.(*wal.Snapshot)
	short.State = ""
	return &short
}

// abridgeMessage returns a short copy of a large message, or nil if m is small.
func abridgeMessage(m msg.Message) msg.Message {
	isLarge := func(b *msg.Batch) bool { return len(b.Writes)+len(b.Reads)+len(b.Locks) > maxItems }
	switch m := m.(type) {
	case *msg.Scan:
		if len(m.OwnWrites) > maxItems || len(m.Keys) > maxItems {
			short := *m
			short.OwnWrites, short.Keys = nil, m.Keys[:min(len(m.Keys), maxItems)]
			return &short
		}
	case *msg.Prepare:
		if isLarge(&m.Batch) {
			return withHeader(&msg.Prepare{Batch: abridgeBatch(&m.Batch), Participants: m.Participants}, m)
		}
	case *msg.OnePhase:
		if isLarge(&m.Batch) {
			return withHeader(&msg.OnePhase{Batch: abridgeBatch(&m.Batch)}, m)
		}
	case *msg.Validate:
		if isLarge(&m.Batch) {
			return withHeader(new(msg.Validate), m)
		}
	case *raft.InstallSnapshot:
		short := *m
		short.Snapshot = abridgeRecord(m.Snapshot).(*wal.Snapshot)
		return &short
	case *raft.AppendEntries:
		if slices.ContainsFunc(m.Entries, func(e *wal.RaftEntry) bool { return IsLarge(e) }) {
			short := *m
			short.Entries = slices.Clone(m.Entries)
			for i, e := range m.Entries {
				short.Entries[i] = abridgeRecord(e).(*wal.RaftEntry)
			}
			return &short
		}
	}
	return nil
}

// appendScanReply appends m without its pairs, and then their number, which is all that the trace
// shows of them.
func (r *Recorder) appendScanReply(b []byte, m *msg.ScanReply) []byte {
	short := &r.scanReply
	short.Header = m.Header
	short.Seq = m.Seq
	return codec.AppendUint(msg.Append(b, short), uint64(len(m.Pairs)))
}

func readNumPairs(d *codec.Decoder, e *effect.Event) {
	e.IsAbridged = true
	e.Facts = msg.PairsFacts(d.Uint())
}

// withHeader gives an empty message the header of another, and returns it.
func withHeader(empty, other msg.Message) msg.Message {
	*empty.Head() = *other.Head()
	return empty
}

// appendOriginal appends what follows an abridged message or record. e holds the original.
func appendOriginal(b []byte, e *effect.Event) []byte {
	f := e.Details()
	b = appendFacts(b, &f)
	writes, reads := e.Data()
	return codec.AppendUint(codec.AppendUint(b, uint64(len(writes))), uint64(len(reads)))
}

func readOriginal(d *codec.Decoder, e *effect.Event) {
	e.IsAbridged = true
	e.Facts = readFacts(d)
	e.Payload.NumWrites = int(d.Uint())
	e.Payload.NumReads = int(d.Uint())
}

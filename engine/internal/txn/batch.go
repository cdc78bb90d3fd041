package txn

import (
	"slices"
	"strings"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/view"
)

// A batched read is a scan of only some keys of its span (rule R7 in protocol.md). It skips the
// ranges that have none of them, and it waits, locks and is validated like a GET of each key.
//
// A locking scan must read to find its keys. A batch knows them, so it first locks them all, with
// or without a value, and then reads once.

func (o *Op) batchKeys() []string { return (*view.Op)(o).BatchKeys() }

// keysIn returns the keys of a batched read that lie in a span.
func (o *Op) keysIn(span base.Span) []string {
	keys := o.batchKeys()
	if span.Hi != "" {
		end, _ := slices.BinarySearch(keys, span.Hi)
		keys = keys[:end]
	}
	start, _ := slices.BinarySearch(keys, span.Lo)
	return keys[start:]
}

// writtenOf returns those of the keys that have a buffered write.
func (b *buffer) writtenOf(keys []string) (written []string) {
	if b.len() == 0 {
		return nil
	}
	for _, key := range keys {
		if _, isWritten := b.get(key); isWritten {
			written = append(written, key)
		}
	}
	return written
}

// beginLockingBatch requests the lock of the first key.
func (s *statement) beginLockingBatch(out *effect.List) {
	keys := s.op.batchKeys()
	if s.txn.lockState.batch != nil { // that request locks the others too
		keys = keys[:1]
	}
	s.found = make([]msg.Pair, len(keys))
	for i, key := range keys {
		s.found[i].Key = key
	}
	s.startRequest(out)
}

// continueBatch requests the next lock or the keys of the next range, or replies to the client.
func (s *statement) continueBatch(out *effect.List) {
	if len(s.found) > 0 { // the first of them has just been locked
		s.found = s.found[1:]
	}
	unread := s.op.keysIn(s.rest)
	switch {
	case len(s.found) > 0:
		s.locked = false
		s.startRequest(out)
	case s.needsRescan: // it must see what the previous holders of the locks wrote
		s.needsRescan = false
		s.runAtNewSnapshot(out)
	case s.done || len(unread) == 0:
		s.finishBatch(out)
	default:
		s.rest.Lo = unread[0]
		s.startRequest(out)
	}
}

// receiveBatch takes the reply of one range.
func (s *statement) receiveBatch(m *msg.ScanReply, out *effect.List) {
	// Clip keeps a later append from changing the message, which the network may have duplicated.
	if s.results == nil {
		s.results = slices.Clip(m.Pairs)
	} else {
		s.results = append(s.results, m.Pairs...)
	}
	s.tombstones = append(s.tombstones, m.Tombstones...)
	s.done = s.piece.Hi == s.rest.Hi
	s.rest.Lo = s.piece.Hi
	s.continueBatch(out)
}

// finishBatch adds the transaction's own writes to the result (R1) and the other keys to the read
// set, and replies to the client.
func (s *statement) finishBatch(out *effect.List) {
	t := s.txn
	t.uncertainty.hasRead = true
	pairs, tombstones := s.results, s.tombstones
	for _, key := range s.op.batchKeys() {
		w, isOwn := t.writes.get(key)
		switch {
		case !isOwn:
			t.trackRead(key)
		case w.Value.Tombstone:
			tombstones = append(tombstones, msg.Pair{Key: key, Txn: t.ID})
		default:
			pairs = append(pairs, msg.Pair{Key: key, Value: w.Value.Data, Txn: t.ID})
		}
	}
	compareKeys := func(a, b msg.Pair) int { return strings.Compare(a.Key, b.Key) }
	if len(pairs) > len(s.results) {
		slices.SortFunc(pairs, compareKeys)
	}
	slices.SortFunc(tombstones, compareKeys)
	if pairs == nil {
		pairs = []msg.Pair{} // nil would mean that this was not a scan
	}
	s.results, s.tombstones = nil, nil
	t.SetReply(Reply{Pairs: pairs, Tombstones: tombstones}, out)
}

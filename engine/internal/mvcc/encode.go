package mvcc

import (
	"errors"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
)

// ErrNotCanonical reports bytes that AppendVersions cannot have written: keys or versions out of
// order, a key without a version, or a transaction ID out of range.
var ErrNotCanonical = errors.New("mvcc: versions are not in canonical form")

// AppendVersions appends the canonical encoding of all versions: keys in ascending order, and the
// versions of each key in ascending order. Keys without a version are omitted. The caller encodes
// each record's State.
func (s *Store) AppendVersions(b []byte) []byte { return s.StreamVersions(b, nil) }

// StreamVersions is like AppendVersions, but passes the buffer to spill after each batch of keys,
// so that a large store need not be encoded in one piece.
func (s *Store) StreamVersions(b []byte, spill codec.Flusher) []byte {
	b = codec.AppendUint(b, s.index.countVersioned())
	s.AscendBatches(base.Span{}, s.Len(), func(records []*Record) bool {
		s.prefetchValueEnds(records)
		b = spill.MaybeFlush(appendRecords(b, records))
		return true
	})
	return b
}

// appendRecords appends the encoding of each record that has a version.
func appendRecords(b []byte, records []*Record) []byte {
	for _, r := range records {
		if !r.HasVersion() {
			continue
		}
		older := r.older.live()
		b = codec.AppendString(b, r.Key)
		b = codec.AppendUint(b, uint64(len(older)+1))
		for i := range older {
			b = older[i].append(b)
		}
		b = r.newest.append(b)
	}
	return b
}

func (v *Packed) append(b []byte) []byte {
	b = codec.AppendUint(b, uint64(v.ts))
	b = codec.AppendUint(b, v.txnFlags>>flagBits)
	return codec.AppendValue(b, v.value())
}

// DecodeVersions reads the output of AppendVersions into a store that has no versions. Existing
// records keep their State. On malformed input it sets the decoder's error, and the store holds the
// versions read so far.
func (s *Store) DecodeVersions(d *codec.Decoder) {
	keys, isNew := d.Count(), s.Len() == 0
	if isNew && keys > slots {
		s.index.resize(keys)
	}
	var batch [maxBatch]*Record // the new records that are not yet in the index
	last, n := "", 0
	for i := 0; i < keys && d.Err() == nil; i++ {
		key, count := d.StringBytes(), d.Count()
		if count == 0 || i > 0 && string(key) <= last {
			d.Fail(ErrNotCanonical)
			break
		}
		var r *Record
		if isNew { // the keys ascend, so neither the index nor the tree has to be searched
			r = newRecord(key)
			treeOf(s).PushBack(r)
			if batch[n], n = r, n+1; n == len(batch) {
				s.addAll(batch[:])
				n = 0
			}
		} else {
			r = s.Ensure(string(key))
		}
		r.decode(d, count, &s.garbage)
		last = r.Key
	}
	s.addAll(batch[:n])
}

// addAll adds up to maxBatch records to the index. It first loads their buckets in a tight loop, so
// that the CPU overlaps the cache misses.
func (s *Store) addAll(records []*Record) {
	var hashes [maxBatch]uint64
	for i, r := range records {
		hashes[i] = hash(r.Key)
	}
	buckets, sum := s.index.buckets, 0
	for _, h := range hashes[:len(records)] {
		sum += int(buckets[h&uint64(len(buckets)-1)].tags[0])
	}
	s.prefetchSink = sum
	for i, r := range records {
		s.index.add(hashes[i], r)
	}
}

func (r *Record) decode(d *codec.Decoder, count int, g *garbage) {
	g.needsScan = g.needsScan || count > 1
	for ; count > 0; count-- {
		v := base.Version{TS: d.TS(), Txn: d.Txn()}
		v.Value.Tombstone = d.Bool()
		if !v.Value.Tombstone {
			v.Value.Data = d.String()
		}
		if d.Err() != nil {
			return
		}
		if v.Txn > maxTxn {
			d.Fail(ErrNotCanonical)
			return
		}
		p := pack(v)
		if r.HasVersion() && p.compare(&r.newest) <= 0 {
			d.Fail(ErrNotCanonical)
			return
		}
		r.install(p, &g.histories)
		g.needsScan = g.needsScan || v.Value.Tombstone
	}
}

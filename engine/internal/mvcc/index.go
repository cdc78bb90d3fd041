package mvcc

import (
	"encoding/binary"
	"hash/maphash"
	"math/bits"
)

// index is an open-addressing hash table from key to record. Each bucket is one cache line with
// seven record pointers and a one-byte hash tag for each, which rules out most other records
// without loading them. The key is stored in the record, which the caller loads anyway, so a lookup
// costs one cache line. A Swiss table (Kulukundis 2017) stores tags and entries apart, and would
// cost two.
type index struct {
	buckets []bucket // the length is a power of two
	count   int      // number of records
}

// bucket holds the records whose hash maps to it. Overflow goes to the next bucket.
type bucket struct {
	tags [8]uint8 // one per slot, or emptyTag; the last byte counts overflowed records
	recs [slots]*Record
}

const (
	slots       = 7
	emptyTag    = 0
	overflowAt  = slots // index in tags of the overflow count
	maxOverflow = 255   // the count saturates: lookups then always probe the next bucket
)

// seed differs between processes, like the seed of a Go map. This does not affect determinism,
// because nothing is ever listed in index order.
var seed = maphash.MakeSeed()

func hash(key string) uint64 { return maphash.String(seed, key) }

// tagOf returns the tag of a hash: its high byte, with the top bit set so that it differs from
// emptyTag. The low bits of the hash select the bucket.
func tagOf(h uint64) uint8 { return uint8(h>>56) | 1<<7 }

func newIndex() index { return index{buckets: make([]bucket, 1)} }

// byteOnes has a 1 in each byte.
const byteOnes = 0x0101010101010101

// match compares all tags at once, and returns a mask with the top bit of byte i set if slot i has
// the tag. It may also flag a higher slot whose tag differs in the lowest bit, so the caller must
// compare keys.
func (b *bucket) match(tag uint8) uint64 {
	x := binary.LittleEndian.Uint64(b.tags[:]) ^ uint64(tag)*byteOnes
	// A matching byte of x is zero. This is the usual test for zero bytes in a word.
	return (x - byteOnes) &^ x & (byteOnes << 7) &^ (1 << 63) // ignore the overflow count
}

func (x *index) find(h uint64, key string) *Record {
	tag, mask := tagOf(h), uint64(len(x.buckets)-1)
	for i := range x.buckets {
		b := &x.buckets[(h+uint64(i))&mask]
		for m := b.match(tag); m != 0; m &= m - 1 {
			if r := b.recs[bits.TrailingZeros64(m)/8]; r.Key == key {
				return r
			}
		}
		if b.tags[overflowAt] == 0 {
			break
		}
	}
	return nil
}

// add inserts a record whose key is not in the index.
func (x *index) add(h uint64, r *Record) {
	if x.count >= len(x.buckets)*slots/4*3 {
		x.rebuild()
	}
	x.count++
	for i := h; ; i++ {
		b := &x.buckets[i&uint64(len(x.buckets)-1)]
		for at, tag := range b.tags[:slots] {
			if tag == emptyTag {
				b.tags[at], b.recs[at] = tagOf(h), r
				return
			}
		}
		if b.tags[overflowAt] < maxOverflow {
			b.tags[overflowAt]++
		}
	}
}

// remove deletes r and reports whether it was in the index.
func (x *index) remove(h uint64, r *Record) bool {
	mask := uint64(len(x.buckets) - 1)
	if x.find(h, r.Key) != r {
		return false
	}
	for i := h & mask; ; i = (i + 1) & mask {
		b := &x.buckets[i]
		for at := range b.recs {
			if b.recs[at] == r {
				b.tags[at], b.recs[at] = emptyTag, nil
				x.count--
				return true
			}
		}
		if b.tags[overflowAt] < maxOverflow { // r had overflowed from this bucket
			b.tags[overflowAt]--
		}
	}
}

// rebuild resizes the table so that at most half of the slots are used.
func (x *index) rebuild() { x.resize(x.count) }

// resize resizes the table so that count records use at most half of the slots.
func (x *index) resize(count int) {
	old := x.buckets
	size := 1
	for size*slots < 2*count {
		size *= 2
	}
	*x = index{buckets: make([]bucket, size)}
	for i := range old {
		for _, r := range old[i].recs {
			if r != nil {
				x.add(hash(r.Key), r)
			}
		}
	}
}

// MaxPrefetch is the number of keys that one call of Prefetch handles.
const MaxPrefetch = 64

// Prefetch loads the buckets and records of keys into the CPU cache, ahead of their lookup. Each
// pass is a tight loop, so that the CPU overlaps the cache misses.
func (s *Store) Prefetch(keys []string) {
	var buf [MaxPrefetch]uint64
	hashes, sum := buf[:min(len(keys), MaxPrefetch)], 0
	buckets, mask := s.index.buckets, uint64(len(s.index.buckets)-1)
	for i := range hashes {
		hashes[i] = hash(keys[i])
	}
	for _, h := range hashes {
		sum += int(buckets[h&mask].tags[overflowAt])
	}
	for _, h := range hashes {
		b := &buckets[h&mask]
		if m := b.match(tagOf(h)); m != 0 {
			r := b.recs[bits.TrailingZeros64(m)/8]
			sum += len(r.Key) + len(r.newest.data)
		}
	}
	s.prefetchSink = sum
}

// countVersioned returns the number of records that have a version. This loop is quicker than the
// tree's iterator, because it lets the CPU overlap the cache misses of the records.
func (x *index) countVersioned() (count uint64) {
	for i := range x.buckets {
		for _, r := range &x.buckets[i].recs {
			if r != nil && r.HasVersion() {
				count++
			}
		}
	}
	return count
}

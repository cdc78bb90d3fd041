package mvcc

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/util/testutil/fuzzseed"
)

func put(ts base.TS, data string) base.Version {
	return base.Version{TS: ts, Txn: base.TxnID(ts), Value: base.Value{Data: data}}
}

func del(ts base.TS) base.Version {
	return base.Version{TS: ts, Txn: base.TxnID(ts), Value: base.Value{Tombstone: true}}
}

// historyOf formats a record's versions, as in "@3=a @7x"; x marks a tombstone.
func historyOf(r *Record) string {
	var parts []string
	r.Versions(func(v base.Version) bool {
		text := v.TS.String() + "=" + v.Value.Data
		if v.Value.Tombstone {
			text = v.TS.String() + "x"
		}
		parts = append(parts, text)
		return true
	})
	return strings.Join(parts, " ")
}

// install adds versions without pruning.
func install(r *Record, versions ...base.Version) {
	for _, v := range versions {
		New().Install(r, v, 0)
	}
}

// prune prunes one record.
func prune(r *Record, low base.TS) bool { return r.prune(low, new(base.Pool[history])) }

func TestPackageDocExample(t *testing.T) {
	s := New()
	alice, bob, carol := s.Ensure("alice"), s.Ensure("bob"), s.Ensure("carol")
	for _, step := range []struct {
		r *Record
		v base.Version
	}{
		{alice, put(3, "10")}, {bob, put(5, "2")}, {bob, del(7)}, {alice, put(9, "7")},
		{carol, put(9, "10")},
	} {
		install(step.r, step.v)
	}
	seen := func(ts base.TS) string {
		var parts []string
		s.Ascend(base.Span{}, func(r *Record) bool {
			if v, ok := r.At(ts); ok && !v.Value.Tombstone {
				parts = append(parts, r.Key+"="+v.Value.Data)
			}
			return true
		})
		return strings.Join(parts, " ")
	}
	if got, want := seen(5), "alice=10 bob=2"; got != want {
		t.Errorf("a snapshot at @5 sees %s, want %s", got, want)
	}
	if got, want := seen(9), "alice=7 carol=10"; got != want {
		t.Errorf("a snapshot at @9 sees %s, want %s", got, want)
	}
	if !prune(alice, 9) || !prune(bob, 9) || prune(carol, 9) {
		t.Error("pruning at @9 must drop versions of alice and bob, and none of carol")
	}
	if bob.HasVersion() || historyOf(alice) != "@9=7" || historyOf(carol) != "@9=10" {
		t.Errorf("after pruning: alice %s, bob %s, carol %s",
			historyOf(alice), historyOf(bob), historyOf(carol))
	}
}

func TestPruneShrinksLongHistory(t *testing.T) {
	r := New().Ensure("k")
	for ts := base.TS(1); ts <= 1000; ts++ {
		install(r, put(ts, "v"))
	}
	prune(r, 998)
	if got := cap(r.older.all); got >= minShrinkCap {
		t.Errorf("capacity is still %d for %s", got, historyOf(r))
	}
}

func TestVersionsStopsEarly(t *testing.T) {
	r := New().Ensure("k")
	install(r, put(1, "a"), put(2, "b"))
	for _, stop := range []int{1, 2} {
		n := 0
		r.Versions(func(base.Version) bool { n++; return n < stop })
		if n != stop {
			t.Errorf("visited %[2]d versions, want %[1]d", stop, n)
		}
	}
}

func TestRemovePanicsOnMisuse(t *testing.T) {
	s, other := New(), New()
	full := s.Ensure("full")
	install(full, put(1, "a"))
	gone := s.Ensure("gone")
	s.Remove(gone)
	s.Ensure("gone")
	for name, r := range map[string]*Record{
		"with versions": full, "removed before": gone, "of another store": other.Ensure("full"),
	} {
		func() {
			defer func() {
				if recover() == nil {
					t.Errorf("Remove of a record %s did not panic", name)
				}
			}()
			s.Remove(r)
		}()
	}
}

func TestOversizedTxnIDPanics(t *testing.T) {
	r := New().Ensure("k")
	install(r, base.Version{TS: 1, Txn: maxTxn})
	if v, _ := r.Newest(); v.Txn != maxTxn || v.Value.Tombstone {
		t.Errorf("got %+v back", v)
	}
	defer func() {
		if recover() == nil {
			t.Error("no panic")
		}
	}()
	install(r, base.Version{TS: 2, Txn: maxTxn + 1})
}

func TestRemoveClearsBuckets(t *testing.T) {
	s := New()
	for n := range 100 {
		s.Remove(s.Ensure(fmt.Sprintf("k%d", n)))
	}
	for _, b := range s.index.buckets {
		if b != (bucket{}) {
			t.Errorf("a bucket still holds %v", b)
		}
	}
	if s.Len() != 0 {
		t.Errorf("%d keys", s.Len())
	}
}

// The size of the index must follow the number of present keys, however many were inserted and
// removed.
func TestIndexUnderChurn(t *testing.T) {
	const held, rounds = 300, 30_000
	s, random := New(), rand.New(rand.NewPCG(1, 2))
	present := map[string]*Record{}
	keys := make([]string, 0, held)
	for n := range rounds {
		key := fmt.Sprintf("k%d", n)
		present[key] = s.Ensure(key)
		keys = append(keys, key)
		if len(keys) == held {
			i := random.IntN(held)
			if s.Find(keys[i]) != present[keys[i]] {
				t.Fatalf("%s is not found", keys[i])
			}
			s.Remove(present[keys[i]]) // the record that Find has cached
			delete(present, keys[i])
			if s.Find(keys[i]) != nil {
				t.Fatalf("%s is still found", keys[i])
			}
			keys[i] = keys[len(keys)-1]
			keys = keys[:len(keys)-1]
		}
		if n%500 != 0 {
			continue
		}
		for _, key := range keys {
			if s.Find(key) != present[key] {
				t.Fatalf("round %d: %s is not found", n, key)
			}
		}
	}
	got := len(s.index.buckets) * slots
	if got > 4*held || s.index.count*4 > got*3 || s.index.count != len(keys) {
		t.Errorf("%d live of %d slots, for %d keys", s.index.count, got, len(keys))
	}
	checkOverflowCounts(t, &s.index)
}

// checkOverflowCounts recomputes the overflow count of every bucket.
func checkOverflowCounts(t *testing.T, x *index) {
	mask, want, sum := len(x.buckets)-1, make([]int, len(x.buckets)), 0
	for i := range x.buckets {
		for _, r := range x.buckets[i].recs {
			if r != nil {
				for j := int(hash(r.Key)) & mask; j != i; j = (j + 1) & mask {
					want[j]++
					sum++
				}
			}
		}
	}
	for i := range x.buckets {
		if got := int(x.buckets[i].tags[overflowAt]); got != want[i] {
			t.Errorf("bucket %d: overflow count is %d, want %d", i, got, want[i])
		}
	}
	if sum == 0 {
		t.Error("no bucket overflowed: the test is too small")
	}
}

// match may report a false positive, but never an empty slot, and must not miss a tag.
func TestBucketMatch(t *testing.T) {
	random := rand.New(rand.NewPCG(7, 8))
	for range 100_000 {
		var b bucket
		for i := range b.tags {
			if random.IntN(3) > 0 {
				b.tags[i] = tagOf(uint64(random.IntN(3)) << 56)
			}
		}
		tag := tagOf(uint64(random.IntN(3)) << 56)
		found := b.match(tag)
		for i, has := range b.tags[:slots] {
			if hit := found>>(8*i+7)&1 == 1; has == tag && !hit || has == emptyTag && hit {
				t.Fatalf("%x in %x: %x", tag, b.tags, found)
			}
		}
		// Only the top bits of the seven slots' bytes may be set.
		if found&^(1<<7*(byteOnes>>8)) != 0 {
			t.Fatalf("%x in %x: %x", tag, b.tags, found)
		}
	}
}

// encodeRaw encodes its arguments in order. The format of a store is the number of keys; for each,
// the key and its number of versions; and for each version, its timestamp, its transaction, whether
// it is a tombstone, and if not its value.
func encodeRaw(parts ...any) []byte {
	var b []byte
	for _, part := range parts {
		switch p := part.(type) {
		case int:
			b = codec.AppendUint(b, uint64(p))
		case uint64:
			b = codec.AppendUint(b, p)
		case string:
			b = codec.AppendString(b, p)
		case bool:
			b = codec.AppendBool(b, p)
		}
	}
	return b
}

func TestDecodeRejectsNonCanonical(t *testing.T) {
	good := encodeRaw(2, "a", 2, 1, 1, false, "x", 2, 2, true, "b", 1, 3, 3, false, "")
	if err := decodeErr(good); err != nil {
		t.Fatalf("good bytes: %v", err)
	}
	for n := range good {
		if err := decodeErr(good[:n]); !errors.Is(err, codec.ErrTruncated) {
			t.Errorf("truncated to %d bytes: %v", n, err)
		}
	}
	if err := decodeErr(append(good, 0)); !errors.Is(err, codec.ErrTrailing) {
		t.Errorf("with a trailing byte: %v", err)
	}
	if err := decodeErr(encodeRaw(1, "a", 1, 1, uint64(maxTxn), true)); err != nil {
		t.Errorf("with the largest transaction ID: %v", err)
	}
	for name, b := range map[string][]byte{
		"keys descending":     encodeRaw(2, "b", 1, 1, 1, true, "a", 1, 1, 1, true),
		"a key twice":         encodeRaw(2, "a", 1, 1, 1, true, "a", 1, 2, 2, true),
		"the empty key twice": encodeRaw(2, "", 1, 1, 1, true, "", 1, 2, 2, true),
		"versions descending": encodeRaw(1, "a", 2, 2, 2, true, 1, 1, true),
		"a version twice":     encodeRaw(1, "a", 2, 1, 1, true, 1, 1, true),
		"no version":          encodeRaw(1, "a", 0, 0, 0, 0),
		"transaction":         encodeRaw(1, "a", 1, 1, uint64(maxTxn)+1, true),
	} {
		if err := decodeErr(b); !errors.Is(err, ErrNotCanonical) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func decodeErr(b []byte) error {
	d := codec.NewDecoder(b)
	New().DecodeVersions(d)
	return d.Done()
}

// FuzzDecodeVersions checks that any input either fails to decode or round-trips.
func FuzzDecodeVersions(tf *testing.F) {
	f := fuzzseed.New(tf)
	f.Add(encodeRaw(2, "a", 2, 1, 1, false, "x", 2, 2, true, "b", 1, 3, 3, false, ""))
	f.Add(encodeRaw(1, "", 1, 0, uint64(maxTxn), true))
	f.Fuzz(func(t *testing.T, b []byte) {
		d, s := codec.NewDecoder(b), New()
		s.DecodeVersions(d)
		if d.Done() != nil {
			return
		}
		once := s.AppendVersions(nil)
		d, s = codec.NewDecoder(once), New()
		s.DecodeVersions(d)
		if err := d.Done(); err != nil {
			t.Fatalf("decoding the encoded store: %v", err)
		}
		if twice := s.AppendVersions(nil); string(twice) != string(once) {
			t.Fatalf("%q, then %q", once, twice)
		}
	})
}

func TestDecodeKeepsState(t *testing.T) {
	from := New()
	install(from.Ensure("k"), put(1, "a"))
	from.Ensure("no version") // a record without versions is not encoded
	s := New()
	r := s.Ensure("k")
	state := unsafe.Pointer(new(int))
	r.State = state
	s.DecodeVersions(codec.NewDecoder(from.AppendVersions(nil)))
	if s.Len() != 1 || s.Find("k") != r || r.State != state || historyOf(r) != "@1=a" {
		t.Errorf("%d records, k: State %p, %s", s.Len(), r.State, historyOf(r))
	}
}

// The keys differ on both sides of the 8th and the 16th byte, and some look like the padding of others.
func TestRecordsAreOrderedByKey(t *testing.T) {
	var keys []string
	s := New()
	for n := range 19 {
		for _, suffix := range []string{"\xff", "a", "\x00\xff", "\x00\x00", "\x00", "k"} {
			keys = append(keys, s.Ensure(strings.Repeat("k", n)+suffix).Key)
		}
	}
	slices.Sort(keys)
	for i, from := range keys {
		var got []string
		s.Ascend(base.Span{Lo: from}, func(r *Record) bool {
			got = append(got, r.Key)
			return true
		})
		if !slices.Equal(got, keys[i:]) {
			t.Fatalf("from %q on, got %q, want %q", from, got, keys[i:])
		}
	}
}

func TestShortKeyIsInline(t *testing.T) {
	if size := unsafe.Sizeof(Record{}); size != 80 {
		t.Errorf("a record takes %d bytes", size)
	}
	s := New()
	for _, key := range []string{"", "k", "sixteen bytes ok", "one more than that"} {
		r := s.Ensure(key)
		at, from := uintptr(unsafe.Pointer(unsafe.StringData(r.Key))), uintptr(unsafe.Pointer(r))
		inside := at >= from && at < from+unsafe.Sizeof(*r)
		if r.Key != key || s.Find(key) != r || inside != (len(key) <= 16) {
			t.Errorf("%q: record has key %q, inline: %v", key, r.Key, inside)
		}
	}
}

func TestCommonPathsDoNotAllocate(t *testing.T) {
	s, ts := loadedStore(2000, false)
	r, open := s.Find(benchKey(1000)), s.Find(benchKey(1001))
	for name, fn := range map[string]func(){
		"Find":              func() { s.Find(r.Key) },
		"Ensure":            func() { s.Ensure(r.Key) },
		"At":                func() { r.At(1) },
		"Visible":           func() { r.Visible(1) },
		"one version kept":  func() { ts++; s.Install(r, put(ts, "v"), ts) },
		"two versions kept": func() { ts++; s.Install(open, put(ts, "v"), ts-1) },
		"Ascend": func() {
			n := 0
			s.Ascend(base.Span{Lo: r.Key}, func(*Record) bool { n++; return n < 100 })
		},
		"Ascend with a bound": func() {
			n := 0
			span := base.Span{Lo: r.Key, Hi: benchKey(1100)}
			s.Ascend(span, func(*Record) bool { n++; return true })
		},
	} {
		if allocs := testing.AllocsPerRun(100, fn); allocs != 0 {
			t.Errorf("%s: %v allocations", name, allocs)
		}
	}
}

// The memory per key, excluding the value, covers the record, the tree and the index.
func TestBytesPerKey(t *testing.T) {
	for _, shuffled := range []bool{false, true} {
		for _, n := range []int{30_000, 50_000} { // an index that has just grown, and a full one
			if got := overheadPerKey(n, shuffled); got < 80 || got > 131 {
				t.Errorf("%d keys, shuffled %v: %d bytes a key", n, shuffled, got)
			}
		}
	}
}

// overheadPerKey is measured after three rewrites with gc on.
func overheadPerKey(n int, shuffled bool) int {
	benchKey(n)
	before := heapBytes()
	s, ts := loadedStore(n, shuffled)
	for range 3 {
		s.Ascend(base.Span{}, func(r *Record) bool {
			ts++
			s.Install(r, put(ts, benchValue), ts)
			return true
		})
	}
	after := heapBytes()
	runtime.KeepAlive(s)
	return (after - before) / n
}

func heapBytes() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

func TestIndexSurvivesSaturatedOverflowCount(t *testing.T) {
	records := make([]Record, maxOverflow+3*slots)
	x := newIndex()
	x.resize(len(records))
	for i := range records {
		records[i].Key = benchKey(i)
		x.add(0, &records[i]) // all collide
	}
	for i := range records {
		if !x.remove(0, &records[i]) {
			t.Fatalf("record %d is lost", i)
		}
	}
}

func TestInstallIgnoresDuplicates(t *testing.T) {
	r := New().Ensure("a")
	for range 2 {
		install(r, put(3, "c"), put(1, "a"), put(2, "b"))
	}
	if got := historyOf(r); strings.Count(got, "=") != 3 {
		t.Errorf("history = %s, want three versions", got)
	}
}

func TestRetimestampLeavesOtherWriters(t *testing.T) {
	s := New()
	r, v := s.Ensure("a"), put(3, "c")
	s.Install(r, v, 0)
	want := historyOf(r)
	s.Retimestamp(v.Txn+1, 3, 5)
	if got := historyOf(r); got != want {
		t.Errorf("history = %s, want %s", got, want)
	}
}

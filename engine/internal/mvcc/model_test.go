package mvcc

import (
	"bytes"
	"fmt"
	"slices"
	"sort"
	"testing"

	"pgregory.net/rapid"

	_ "conclave/engine/enginetest/steady" // fixes the seed of rapid
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
)

// model is the reference implementation: a map of sorted version lists. An empty list stands for a
// record without versions.
type model map[string][]base.Version

func before(a, b base.Version) bool { return a.TS < b.TS || a.TS == b.TS && a.Txn < b.Txn }

func (m model) install(key string, v base.Version) {
	for _, old := range m[key] {
		if old.TS == v.TS && old.Txn == v.Txn {
			return
		}
	}
	if v.Value.Tombstone {
		v.Value.Data = ""
	}
	list := append(slices.Clone(m[key]), v)
	sort.Slice(list, func(i, j int) bool { return before(list[i], list[j]) })
	m[key] = list
}

func (m model) at(key string, ts base.TS) (found base.Version, ok bool) {
	for _, v := range m[key] {
		if v.TS <= ts {
			found, ok = v, true
		}
	}
	return found, ok
}

// prune keeps the versions that a read at or above low can return.
func (m model) prune(key string, low base.TS) bool {
	var keep []base.Version
	for i, v := range m[key] {
		if i+1 == len(m[key]) || m[key][i+1].TS > low {
			keep = append(keep, v)
		}
	}
	if len(keep) == 1 && keep[0].Value.Tombstone && keep[0].TS <= low {
		keep = nil
	}
	cut := len(keep) < len(m[key])
	m[key] = keep
	return cut
}

func (m model) keys(span base.Span) []string {
	var keys []string
	for key := range m {
		if span.Contains(key) {
			keys = append(keys, key)
		}
	}
	sort.Strings(keys)
	return keys
}

// harness holds a store, its model, and the record that Ensure first returned for each key.
type harness struct {
	store   *Store
	model   model
	records map[string]*Record
}

var (
	anyKey = rapid.OneOf(
		rapid.SampledFrom([]string{"", "a", "a\x00", "b", "\xff", "\xff\xff"}),
		rapid.Custom(func(t *rapid.T) string {
			return fmt.Sprintf("k%d", rapid.IntRange(0, 11).Draw(t, "k"))
		}))
	anyTS = rapid.Custom(func(t *rapid.T) base.TS {
		return base.TS(rapid.IntRange(0, 40).Draw(t, "ts"))
	})
	anyVersion = rapid.Custom(func(t *rapid.T) base.Version {
		return base.Version{
			TS:  1 + anyTS.Draw(t, "at"),
			Txn: base.TxnID(rapid.Uint64Range(0, 3).Draw(t, "txn")),
			Value: base.Value{
				Data:      rapid.StringN(0, 3, -1).Draw(t, "data"),
				Tombstone: rapid.IntRange(0, 2).Draw(t, "dead") == 0,
			},
		}
	})
)

func (h *harness) ensure(t *rapid.T, key string) *Record {
	r := h.store.Ensure(key)
	if old := h.records[key]; old != nil && old != r || r.Key != key {
		t.Fatalf("Ensure(%q) returned a different record", key)
	}
	h.records[key] = r
	if _, known := h.model[key]; !known {
		h.model[key] = nil
	}
	return r
}

// compare checks every accessor of every record against the model.
func (h *harness) compare(t *rapid.T) {
	if h.store.Len() != len(h.model) {
		t.Fatalf("Len %d, want %d", h.store.Len(), len(h.model))
	}
	for key, want := range h.model {
		r := h.store.Find(key)
		if r == nil || r != h.records[key] {
			t.Fatalf("Find(%q) = %p, want %p", key, r, h.records[key])
		}
		var got []base.Version
		r.Versions(func(v base.Version) bool { got = append(got, v); return true })
		if !slices.Equal(got, want) {
			t.Fatalf("%q has %v, want %v", key, got, want)
		}
		newest, has := r.Newest()
		if has != (len(want) > 0) || has != r.HasVersion() || has && newest != want[len(want)-1] {
			t.Fatalf("%q: Newest %v %v, Has %v, want the last of %v",
				key, newest, has, r.HasVersion(), want)
		}
		if r.NewestTS() != newest.TS {
			t.Fatalf("%q: NewestTS %v of %v", key, r.NewestTS(), newest)
		}
		for ts := base.TS(0); ts <= 42; ts++ {
			got, ok := r.At(ts)
			want, wantOK := h.model.at(key, ts)
			if got != want || ok != wantOK {
				t.Fatalf("%q at %v: %v %v, want %v %v", key, ts, got, ok, want, wantOK)
			}
			data, visible := r.Visible(ts)
			if visible != (ok && !got.Value.Tombstone) || data != got.Value.Data {
				t.Fatalf("%q at %v: %q %v is visible of %v %v", key, ts, data, visible, got, ok)
			}
		}
	}
	checkHistories(t, h.store)
}

// checkHistories checks that no history retains a pruned version.
func checkHistories(t *rapid.T, s *Store) {
	s.Ascend(base.Span{}, func(r *Record) bool {
		h := r.older
		if h == nil {
			return true
		}
		if len(h.live()) == 0 || len(h.live()) <= h.pruned {
			t.Fatalf("%q: %d live versions after %d pruned", r.Key, len(h.live()), h.pruned)
		}
		rest := h.all[:cap(h.all)]
		for i, v := range rest {
			if (i < h.pruned || i >= len(h.all)) && v != (Packed{}) {
				t.Fatalf("%q: slot %d still holds %v", r.Key, i, v)
			}
		}
		return true
	})
}

func (h *harness) ascend(t *rapid.T, span base.Span, limit int) {
	want := h.model.keys(span)
	want = want[:min(limit, len(want))]
	var got []string
	if limit > 0 {
		h.store.Ascend(span, func(r *Record) bool {
			if r != h.records[r.Key] {
				t.Fatalf("Ascend returned a different record for %q", r.Key)
			}
			got = append(got, r.Key)
			return len(got) < limit
		})
	}
	if !slices.Equal(got, want) {
		t.Fatalf("Ascend(%q) = %q, want %q", span, got, want)
	}
	got = nil
	expected := rapid.IntRange(0, 20).Draw(t, "expected")
	h.store.AscendBatches(span, expected, func(batch []*Record) bool {
		if len(got) >= limit {
			t.Fatal("AscendBatches continued after fn returned false")
		}
		for _, r := range batch {
			got = append(got, r.Key)
		}
		return len(got) < limit
	})
	if got = got[:min(limit, len(got))]; !slices.Equal(got, want) {
		t.Fatalf("AscendBatches(%q, %d) = %q, want %q", span, expected, got, want)
	}
}

// checkEncoding checks that the encoding round-trips, and does not depend on insertion order.
func (h *harness) checkEncoding(t *rapid.T) {
	b := h.store.AppendVersions([]byte("before"))[len("before"):]
	d, loaded := codec.NewDecoder(b), New()
	loaded.DecodeVersions(d)
	if err := d.Done(); err != nil {
		t.Fatalf("decode: %v", err)
	}
	if again := loaded.AppendVersions(nil); !bytes.Equal(again, b) {
		t.Fatalf("decoded and encoded again:\n%q, was\n%q", again, b)
	}
	built := New()
	keys := h.model.keys(base.Span{})
	for _, key := range rapid.Permutation(keys).Draw(t, "order") {
		r := built.Ensure(key)
		for _, v := range rapid.Permutation(h.model[key]).Draw(t, "versions") {
			install(r, v)
		}
	}
	if other := built.AppendVersions(nil); !bytes.Equal(other, b) {
		t.Fatalf("built in another order:\n%q, was\n%q", other, b)
	}
}

// split splits the store, checks both halves, and continues with one of them.
func (h *harness) split(t *rapid.T, at string, low bool) {
	high := &harness{store: h.store.Split(at), model: model{}, records: map[string]*Record{}}
	for _, key := range h.model.keys(base.Span{Lo: at}) {
		high.model[key], high.records[key] = h.model[key], h.records[key]
		delete(h.model, key)
		delete(h.records, key)
	}
	high.compare(t)
	high.ascend(t, base.Span{}, 1000)
	h.compare(t)
	h.ascend(t, base.Span{}, 1000)
	if !low {
		*h = *high
	}
}

// collect checks that NextGarbage returns exactly the keys that the model prunes.
func (h *harness) collect(t *rapid.T, low base.TS) {
	var got, want []string
	for r := h.store.NextGarbage(low); r != nil; r = h.store.NextGarbage(low) {
		got = append(got, r.Key)
	}
	for _, key := range h.model.keys(base.Span{}) {
		if h.model.prune(key, low) {
			want = append(want, key)
		}
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Fatalf("low watermark %v: prunable keys are %q, got %q", low, want, got)
	}
}

func (h *harness) removable() []string {
	return slices.DeleteFunc(h.model.keys(base.Span{}), func(key string) bool {
		return len(h.model[key]) > 0
	})
}

func TestStoreMatchesModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := &harness{store: New(), model: model{}, records: map[string]*Record{}}
		checkPrune := func(name string, cut func(key string, low base.TS) (got, want bool)) {
			key, low := anyKey.Draw(t, "key"), anyTS.Draw(t, "low")
			if got, want := cut(key, low); got != want {
				t.Fatalf("%s(%q, %v) = %v, want %v", name, key, low, got, want)
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"ensure": func(t *rapid.T) { h.ensure(t, anyKey.Draw(t, "key")) },
			"install": func(t *rapid.T) {
				key, v := anyKey.Draw(t, "key"), anyVersion.Draw(t, "version")
				h.store.Install(h.ensure(t, key), v, 0)
				h.model.install(key, v)
			},
			"prune": func(t *rapid.T) {
				checkPrune("prune", func(key string, low base.TS) (got, want bool) {
					r := h.ensure(t, key)
					return prune(r, low), h.model.prune(key, low)
				})
			},
			"install and prune": func(t *rapid.T) {
				v := anyVersion.Draw(t, "version")
				checkPrune("Install", func(key string, low base.TS) (got, want bool) {
					got = h.store.Install(h.ensure(t, key), v, low)
					h.model.install(key, v)
					return got, h.model.prune(key, low)
				})
			},
			"collect": func(t *rapid.T) { h.collect(t, anyTS.Draw(t, "low")) },
			"remove": func(t *rapid.T) {
				keys := h.removable()
				if len(keys) == 0 {
					t.Skip("every record has versions")
				}
				key := rapid.SampledFrom(keys).Draw(t, "key")
				h.store.Remove(h.records[key])
				delete(h.model, key)
				delete(h.records, key)
			},
			"ascend": func(t *rapid.T) {
				span := base.Span{Lo: anyKey.Draw(t, "lo"), Hi: anyKey.Draw(t, "hi")}
				h.ascend(t, span, rapid.IntRange(1, 50).Draw(t, "limit"))
			},
			"split": func(t *rapid.T) {
				h.split(t, anyKey.Draw(t, "at"), rapid.Bool().Draw(t, "low"))
			},
			"encode": h.checkEncoding,
			"":       h.compare, // rapid runs this after every action
		})
	})
}

// One key gets enough versions for its history to be compacted and shrunk.
func TestLongHistoryMatchesModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := &harness{store: New(), model: model{}, records: map[string]*Record{}}
		r, now, low := h.ensure(t, "k"), base.TS(0), base.TS(0)
		for range rapid.IntRange(1, 12).Draw(t, "rounds") {
			for range rapid.IntRange(0, 60).Draw(t, "installs") {
				now += base.TS(rapid.IntRange(1, 2).Draw(t, "step"))
				v := put(now, "v")
				if rapid.IntRange(0, 9).Draw(t, "dead") == 0 {
					v = del(now)
				}
				h.model.install("k", v)
				if rapid.IntRange(0, 9).Draw(t, "also prune") > 0 {
					install(r, v)
					continue
				}
				low = base.TS(rapid.Uint64Range(uint64(low), uint64(now)).Draw(t, "low"))
				if got, want := h.store.Install(r, v, low), h.model.prune("k", low); got != want {
					t.Fatalf("Install(%v, %v) = %v, want %v", v, low, got, want)
				}
			}
			low = base.TS(rapid.Uint64Range(uint64(low), uint64(now)).Draw(t, "low"))
			if got, want := prune(r, low), h.model.prune("k", low); got != want {
				t.Fatalf("prune(%v) = %v, want %v", low, got, want)
			}
			h.compare(t)
			for ts := range now + 2 {
				got, ok := r.At(ts)
				if want, wantOK := h.model.at("k", ts); got != want || ok != wantOK {
					t.Fatalf("at %v: %v %v, want %v %v", ts, got, ok, want, wantOK)
				}
			}
		}
	})
}

// At unpacks the version that a GET at ts reads.
func (r *Record) At(ts base.TS) (v base.Version, found bool) {
	found = r.PackedAt(ts).UnpackInto(&v)
	return v, found
}

// Visible returns the value that a SCAN at ts reads; ok is false for no version or a tombstone.
func (r *Record) Visible(ts base.TS) (data string, ok bool) {
	v := r.PackedAt(ts)
	return v.Data(), !v.IsAbsent()
}

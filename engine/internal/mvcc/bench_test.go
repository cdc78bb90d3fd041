package mvcc

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
)

var benchSizes = []int{1_000, 100_000, 1_000_000}

// benchKeys is allocated once, so that key bytes do not count toward a store's size.
var benchKeys []string

func benchKey(i int) string {
	for n := len(benchKeys); n <= i; n++ {
		benchKeys = append(benchKeys, fmt.Sprintf("key%013d", n))
	}
	return benchKeys[i]
}

var benchValue = string(make([]byte, 100))

// loadedStore returns a store of n keys with one version each, inserted in key order or shuffled,
// and the last timestamp used.
func loadedStore(n int, shuffled bool) (*Store, base.TS) {
	order := rand.New(rand.NewPCG(1, 2)).Perm(n)
	benchKey(n)
	s, ts := New(), base.TS(0)
	for i := range n {
		if shuffled {
			i = order[i]
		}
		ts++
		s.Install(s.Ensure(benchKey(i)), put(ts, benchValue), 0)
	}
	return s, ts
}

// forEachSize runs fn on a store of each size, with random keys to look up.
func forEachSize(b *testing.B, shuffled bool,
	fn func(b *testing.B, s *Store, ts base.TS, probes []string)) {
	for _, n := range benchSizes {
		s, ts := loadedStore(n, shuffled)
		random, probes := rand.New(rand.NewPCG(3, 4)), make([]string, 1<<16)
		for i := range probes {
			probes[i] = string([]byte(benchKey(random.IntN(n)))) // a copy, as a client would pass
		}
		b.Run(fmt.Sprintf("keys=%d/shuffled=%v", n, shuffled), func(b *testing.B) {
			b.ReportAllocs()
			fn(b, s, ts, probes)
		})
	}
}

func BenchmarkFind(b *testing.B) {
	forEachSize(b, true, func(b *testing.B, s *Store, _ base.TS, probes []string) {
		sum := base.TS(0)
		for i := range b.N {
			sum += s.Find(probes[i%len(probes)]).newest.ts
		}
	})
}

// BenchmarkEnsure builds a whole store per iteration and reports ns/key.
func BenchmarkEnsure(b *testing.B) {
	for _, n := range benchSizes {
		for _, shuffled := range []bool{false, true} {
			b.Run(fmt.Sprintf("keys=%d/shuffled=%v", n, shuffled), func(b *testing.B) {
				benchKey(n)
				order := rand.New(rand.NewPCG(1, 2)).Perm(n)
				for b.Loop() {
					s := New()
					for i := range n {
						if shuffled {
							i = order[i]
						}
						s.Ensure(benchKeys[i])
					}
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*n), "ns/key")
			})
		}
	}
}

func BenchmarkInstall(b *testing.B) {
	forEachSize(b, true, func(b *testing.B, s *Store, ts base.TS, probes []string) {
		for i := range b.N {
			ts++
			s.Install(s.Find(probes[i%len(probes)]), put(ts, benchValue), ts)
		}
	})
}

// BenchmarkInstallHot writes one key while an old snapshot stays open, so that its history keeps
// growing, and reads the key at that snapshot.
func BenchmarkInstallHot(b *testing.B) {
	b.ReportAllocs()
	s := New()
	r := s.Ensure("k")
	install(r, put(1, benchValue))
	for i := range b.N {
		s.Install(r, put(base.TS(i+2), benchValue), 1)
		if v, _ := r.At(1); v.TS != 1 {
			b.Fatal(v)
		}
	}
}

func BenchmarkRemoveEnsure(b *testing.B) {
	forEachSize(b, true, func(b *testing.B, s *Store, ts base.TS, probes []string) {
		for i := range b.N {
			ts += 2
			r := s.Find(probes[i%len(probes)])
			if s.Install(r, del(ts), ts); !r.HasVersion() {
				s.Remove(r)
			}
			s.Install(s.Ensure(r.Key), put(ts+1, benchValue), 0)
		}
	})
}

func BenchmarkAscend100(b *testing.B) {
	for _, shuffled := range []bool{false, true} {
		forEachSize(b, shuffled, func(b *testing.B, s *Store, ts base.TS, probes []string) {
			benchAscend(b, s, ts, probes, "")
		})
	}
}

// BenchmarkAscend100Bound scans with an upper bound.
func BenchmarkAscend100Bound(b *testing.B) {
	forEachSize(b, true, func(b *testing.B, s *Store, ts base.TS, probes []string) {
		benchAscend(b, s, ts, probes, benchKey(s.Len()-1))
	})
}

func benchAscend(b *testing.B, s *Store, ts base.TS, probes []string, hi string) {
	sum := 0
	for i := range b.N {
		n := 0
		s.Ascend(base.Span{Lo: probes[i%len(probes)], Hi: hi}, func(r *Record) bool {
			if data, ok := r.Visible(ts); ok {
				sum += len(data)
				n++
			}
			return n < 100
		})
	}
}

// BenchmarkAscend100At scans with At instead of Visible.
func BenchmarkAscend100At(b *testing.B) {
	forEachSize(b, true, func(b *testing.B, s *Store, ts base.TS, probes []string) {
		sum := 0
		for i := range b.N {
			n := 0
			s.Ascend(base.Span{Lo: probes[i%len(probes)]}, func(r *Record) bool {
				if v, ok := r.At(ts); ok && !v.Value.Tombstone {
					sum += len(v.Value.Data)
					n++
				}
				return n < 100
			})
		}
	})
}

// BenchmarkAscend100Used reads a byte of each key and value, as a client would, with and without
// prefetching.
func BenchmarkAscend100Used(b *testing.B) {
	for _, prefetch := range []bool{false, true} {
		b.Run(fmt.Sprintf("prefetch=%v", prefetch), func(b *testing.B) {
			forEachSize(b, true, func(b *testing.B, s *Store, ts base.TS, probes []string) {
				sum, n := 0, 0
				use := func(r *Record) bool {
					if v := r.PackedAt(ts); !v.IsAbsent() {
						sum += int(r.Key[len(r.Key)-1]) + int(v.Data()[0])
						n++
					}
					return n < 100
				}
				for i := range b.N {
					n = 0
					if span := (base.Span{Lo: probes[i%len(probes)]}); prefetch {
						s.AscendBatches(span, 100, func(records []*Record) bool {
							for _, r := range records {
								if !use(r) {
									return false
								}
							}
							return true
						})
					} else {
						s.Ascend(span, use)
					}
				}
			})
		})
	}
}

func BenchmarkSplit(b *testing.B) {
	for b.Loop() {
		b.StopTimer()
		s, _ := loadedStore(100_000, true)
		b.StartTimer()
		s.Split(benchKey(50_000))
	}
}

func BenchmarkEncodeDecode(b *testing.B) {
	s, _ := loadedStore(100_000, true)
	encoded := s.AppendVersions(nil)
	b.Run("encode", func(b *testing.B) {
		for b.Loop() {
			s.AppendVersions(encoded[:0])
		}
		b.SetBytes(int64(len(encoded)))
	})
	b.Run("decode", func(b *testing.B) {
		for b.Loop() {
			New().DecodeVersions(codec.NewDecoder(encoded))
		}
		b.SetBytes(int64(len(encoded)))
	})
}

// BenchmarkBytesPerKey reports the memory per key, excluding the value.
func BenchmarkBytesPerKey(b *testing.B) {
	for _, n := range benchSizes {
		for _, shuffled := range []bool{false, true} {
			b.Run(fmt.Sprintf("keys=%d/shuffled=%v", n, shuffled), func(b *testing.B) {
				benchKey(n)
				bytes := 0
				for b.Loop() {
					bytes = overheadPerKey(n, shuffled)
				}
				b.ReportMetric(float64(bytes), "B/key")
			})
		}
	}
}

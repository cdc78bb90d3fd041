package sim

import (
	"hash/fnv"
	"math/bits"

	"conclave/engine/internal/base"
)

// Rand is a deterministic stream of random numbers. Each purpose (network, disk, faults, workload)
// has its own stream derived from the same seed, so an extra draw in one does not change the others
// (rule S1 in protocol.md).
//
// The generator is SplitMix64 (Steele, Lea and Flood 2014, "Fast splittable pseudorandom number
// generators"): a counter with an odd increment, passed through a mixing function. The increment is
// derived from the stream's name, so different streams are different sequences.
type Rand struct {
	state uint64
	step  uint64 // always odd
}

// NewRand returns the named stream for seed.
func NewRand(seed uint64, stream string) *Rand {
	hash := fnv.New64a()
	hash.Write([]byte(stream))
	name := hash.Sum64()
	return &Rand{state: mix(seed ^ mix(name)), step: mixStep(name)}
}

// Uint64 returns a uniformly distributed number.
func (r *Rand) Uint64() uint64 {
	r.state += r.step
	return mix(r.state)
}

// IntN returns a uniformly distributed number in [0, n). It panics if n < 1.
func (r *Rand) IntN(n int) int {
	if n < 1 {
		panic("sim: IntN argument must be positive")
	}
	return int(r.below(uint64(n)))
}

// Between returns a uniformly distributed time in [lo, hi]. If hi <= lo it returns lo without
// advancing the stream.
func (r *Rand) Between(lo, hi base.Time) base.Time {
	if hi <= lo {
		return lo
	}
	return lo + base.Time(r.below(uint64(hi-lo)+1))
}

// below returns a number in [0, n) by Lemire's method (2019, "Fast random integer generation in an
// interval"): it takes the high word of a product, and rejects the few low words that would bias
// it. n == 0 means 2^64.
func (r *Rand) below(n uint64) uint64 {
	if n == 0 {
		return r.Uint64()
	}
	high, low := bits.Mul64(r.Uint64(), n)
	if low < n {
		for threshold := -n % n; low < threshold; {
			high, low = bits.Mul64(r.Uint64(), n)
		}
	}
	return high
}

// mix is the finalizer of SplitMix64 (Stafford's variant 13 of MurmurHash3's).
func mix(z uint64) uint64 {
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// mixStep derives an odd increment with enough bit transitions (mixGamma in the paper). With too
// few, consecutive outputs would be correlated.
func mixStep(z uint64) uint64 {
	z = (z ^ z>>33) * 0xff51afd7ed558ccd
	z = (z ^ z>>33) * 0xc4ceb9fe1a85ec53
	z = (z ^ z>>33) | 1
	if bits.OnesCount64(z^z>>1) < 24 {
		z ^= 0xaaaaaaaaaaaaaaaa
	}
	return z
}

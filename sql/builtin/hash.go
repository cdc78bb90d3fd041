package builtin

import (
	"encoding/binary"
	"math/bits"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// defineHashes defines the functions with which programs derive the key of an advisory lock from a name.
func (r registry) defineHashes() {
	r.def("hashtext", "text > int4", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return types.OfInt(int64(int32(hashText(a[0].S, 0)))), nil
	})
	r.def("hashtextextended", "text int8 > int8", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return types.OfInt(int64(hashText(a[0].S, uint64(a[1].N)))), nil
	})
}

// hashText returns the hash that PostgreSQL computes on a little-endian machine. It is Bob Jenkins's
// lookup3, with another initial state, and with the last block laid out as in his lookup2.
func hashText(text string, seed uint64) uint64 {
	const goldenRatio, offset = 0x9e3779b9, 3923095
	initial := goldenRatio + offset + uint32(len(text))
	state := hashState{initial, initial, initial}
	if seed != 0 {
		state[0] += uint32(seed >> 32)
		state[1] += uint32(seed)
		state.mix()
	}
	var block [hashBlockSize]byte
	for ; len(text) >= hashBlockSize; text = text[hashBlockSize:] {
		copy(block[:], text)
		state.add(block)
		state.mix()
	}
	// The rest is padded with zeros, and skips the lowest byte of the third word.
	clear(block[:])
	n := copy(block[:8], text)
	copy(block[9:], text[n:])
	state.add(block)
	state.finish()
	return uint64(state[1])<<32 | uint64(state[2])
}

// hashState holds the three words of lookup3. Each step of mix and finish changes the next word in turn.
type hashState [3]uint32

const hashBlockSize = 12

func (s *hashState) add(block [hashBlockSize]byte) {
	for i := range s {
		s[i] += binary.LittleEndian.Uint32(block[4*i:])
	}
}

func (s *hashState) mix() {
	for i, rotation := range [...]int{4, 6, 8, 16, 19, 4} {
		word, next, previous := i%3, (i+1)%3, (i+2)%3
		s[word] -= s[previous]
		s[word] ^= bits.RotateLeft32(s[previous], rotation)
		s[previous] += s[next]
	}
}

func (s *hashState) finish() {
	for i, rotation := range [...]int{14, 11, 25, 16, 4, 14, 24} {
		word, previous := (i+2)%3, (i+1)%3
		s[word] ^= s[previous]
		s[word] -= bits.RotateLeft32(s[previous], rotation)
	}
}

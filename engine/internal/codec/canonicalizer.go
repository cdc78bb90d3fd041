package codec

import (
	"crypto/sha256"
	"encoding/binary"
	"math/bits"
	"slices"

	"conclave/engine/internal/base"
)

// Canonicalizer builds the canonical encoding of a cluster state, by which the model checker
// recognizes states that it has visited. Timestamps are replaced by their ranks (see Ranks) and
// transactions are renumbered, consistently across all parts of the state.
//
//	AddRaw         bytes that contain no timestamp or transaction ID
//	AddPart        the encoding of one component, such as a participant
//	AddUnordered   a part whose position is irrelevant, such as a message in flight
//
// Components encode their timestamps and IDs unchanged. Each part is therefore decoded once to find
// them, and once more to re-encode it with their replacements. The results are cached, because
// nearly all parts are the same from one state to the next.
type Canonicalizer struct {
	out      []byte // the raw bytes, with a gap for the digest of each part or unordered set
	parts    []part
	inSet    bool // out ends with the gap of an unordered set
	ranks    Ranks
	renumber func(base.TxnID) base.TxnID
	used     []*symbol // the symbols that occur in the current state

	abstract   bool
	liveStarts []base.TS   // see SetStarts
	scanning   *cachedPart // the part whose symbols are being collected, or nil

	cache      map[string]*cachedPart // by format number and encoding
	symbols    map[number]*symbol
	cacheBytes int // the approximate size of the cache
	text       []byte
	reencoded  []byte
}

// Format describes one kind of part. Its function decodes a part, drops what is irrelevant to the
// model checker, and appends the encoding of the rest. The result must depend only on the input.
type Format struct {
	reencode func(*Decoder, []byte) []byte
	number   byte
}

var numFormats byte

// NewFormat registers a format. It must be called only to initialize a package-level variable.
func NewFormat(reencode func(*Decoder, []byte) []byte) *Format {
	numFormats++
	return &Format{reencode, numFormats}
}

// part is an occurrence of a cachedPart in the current state.
type part struct {
	*cachedPart
	gap int // offset in Canonicalizer.out at which its digest goes
}

// cachedPart is a part that has been decoded, with the timestamps and transaction IDs in it.
type cachedPart struct {
	key      string // its key in Canonicalizer.cache
	symbols  []*symbol
	live     []base.TxnID // see Decoder.MarkLive
	hasGrant bool         // see Decoder.MarkGrant
	last     partDigest   // the most recently used of digests
	digests  []partDigest
	format   *Format
	text     string // the encoding that format decodes
}

// number is a value that the canonical encoding replaces.
type number struct {
	raw  uint64
	kind numberKind
}

type numberKind uint8

const (
	timestamp numberKind = iota
	txnID
	watermark    // only in an abstract encoding
	snapshot     // the same
	grantCounter // the same
)

// symbol is a number and its replacement in the current state: a rank or a new transaction ID.
type symbol struct {
	number
	used  bool
	value uint64
}

// partDigest is the 128-bit digest of a part for one assignment of values to its symbols. The field
// values is a hash of that assignment.
type partDigest struct{ values, low, high uint64 }

const (
	digestSize      = 16
	maxCacheBytes   = 8 << 20
	cachedPartBytes = 200 // bytes of a cachedPart without its text
)

// Reset starts a new state. The function renumber maps transaction IDs, and readers lists the
// timestamps of read-only transactions in ascending order (see Ranks).
func (c *Canonicalizer) Reset(renumber func(base.TxnID) base.TxnID, readers []base.TS) {
	for _, s := range c.used {
		s.used = false
	}
	c.renumber, c.ranks = renumber, Ranks{readers: readers, seen: c.ranks.seen[:0]}
	c.out, c.parts, c.used, c.inSet = c.out[:0], c.parts[:0], c.used[:0], false
	if c.cacheBytes > maxCacheBytes || c.cache == nil {
		c.cache, c.symbols, c.cacheBytes, c.parts = map[string]*cachedPart{}, map[number]*symbol{}, 0, nil
	}
}

// AddRaw adds the bytes that fn appends, unchanged.
func (c *Canonicalizer) AddRaw(fn func(b []byte) []byte) { c.out, c.inSet = fn(c.out), false }

// AddPart adds the part that fn appends, which has the given format.
func (c *Canonicalizer) AddPart(format *Format, fn func(b []byte) []byte) {
	c.add(c.lookup(format, fn, nil), false)
}

// AddUnordered is like AddPart, but the order of consecutive AddUnordered calls does not affect the
// result.
func (c *Canonicalizer) AddUnordered(format *Format, fn func(b []byte) []byte) {
	c.add(c.lookup(format, fn, nil), true)
}

// AddDerived is like AddPart for an expensive fn whose output depends only on what source appends;
// fn is called only on a cache miss. A format must be used either always or never with AddDerived.
func (c *Canonicalizer) AddDerived(format *Format, source, fn func(b []byte) []byte) {
	c.add(c.lookup(format, source, fn), false)
}

func (c *Canonicalizer) add(cached *cachedPart, unordered bool) {
	if !unordered || !c.inSet {
		// Leave a gap of digestSize zero bytes, which Bytes fills in.
		c.out = binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(c.out, 0), 0)
	}
	c.parts, c.inSet = append(c.parts, part{cached, len(c.out) - digestSize}), unordered
	for _, s := range cached.symbols {
		if !s.used {
			s.used, c.used = true, append(c.used, s)
		}
	}
}

// lookup returns the cache entry of a part, creating it if necessary. It first tries the part that
// the previous state had at the same position.
func (c *Canonicalizer) lookup(format *Format, source, derive func([]byte) []byte) *cachedPart {
	c.text = source(append(c.text[:0], format.number))
	// Reset only truncates parts, so the previous state's parts are still in its spare capacity.
	if last := c.parts[len(c.parts):cap(c.parts)]; len(last) > 0 && last[0].cachedPart != nil &&
		last[0].key == string(c.text) {
		return last[0].cachedPart
	}
	if cached := c.cache[string(c.text)]; cached != nil {
		return cached
	}
	cached := &cachedPart{key: string(c.text), format: format}
	cached.text = cached.key[1:]
	if derive != nil {
		cached.text = string(derive(c.text[:0]))
	}
	c.cache[cached.key], c.cacheBytes = cached, c.cacheBytes+cachedPartBytes+len(cached.key)
	c.scanning = cached
	c.reencode(cached)
	c.scanning = nil
	return cached
}

// replace returns the value of a number in the current state. The first pass over a part only
// collects its symbols, and leaves the numbers unchanged.
func (c *Canonicalizer) replace(n number) uint64 {
	s := c.symbols[n]
	if s == nil {
		s = &symbol{number: n}
		c.symbols[n] = s
	}
	if c.scanning == nil {
		return s.value
	}
	if !slices.Contains(c.scanning.symbols, s) {
		c.scanning.symbols = append(c.scanning.symbols, s)
	}
	return s.raw
}

// reencode decodes a part and encodes it into c.reencoded, with each symbol replaced by its value.
func (c *Canonicalizer) reencode(cached *cachedPart) {
	d := NewSharedDecoder([]byte(cached.text))
	d.canon = c
	d.MapTimestamps(func(ts base.TS) base.TS {
		return base.TS(c.replace(number{uint64(ts), timestamp}))
	})
	c.reencoded = cached.format.reencode(d, c.reencoded[:0])
	if err := d.Done(); err != nil {
		panic("codec: cannot decode a freshly encoded part: " + err.Error())
	}
}

// Bytes returns the canonical encoding, which is valid until Reset. A part is represented by its
// digest, and an unordered set by the sum of its digests.
func (c *Canonicalizer) Bytes() []byte {
	c.assignValues()
	for _, p := range c.parts {
		d, gap := c.digest(p.cachedPart), c.out[p.gap:][:digestSize]
		binary.LittleEndian.PutUint64(gap, binary.LittleEndian.Uint64(gap)+d.low)
		binary.LittleEndian.PutUint64(gap[8:], binary.LittleEndian.Uint64(gap[8:])+d.high)
	}
	c.parts = c.parts[:0]
	return c.out
}

// assignValues assigns each symbol of the current state its rank or its new transaction ID.
func (c *Canonicalizer) assignValues() {
	for _, s := range c.used {
		if s.kind == timestamp {
			c.ranks.Add(base.TS(s.raw))
		}
	}
	hasGrant := slices.ContainsFunc(c.parts, func(p part) bool { return p.hasGrant })
	for _, s := range c.used {
		switch {
		case s.kind == grantCounter && !hasGrant:
			s.value = 1
		case s.kind == snapshot:
			s.value = uint64(c.rankSnapshot(base.TS(s.raw)))
		case s.kind == watermark:
			s.value = uint64(c.rankWatermark(base.TS(s.raw)))
		case s.kind == timestamp:
			s.value = uint64(c.ranks.Rank(base.TS(s.raw)))
		case s.kind == txnID && c.renumber != nil:
			s.value = uint64(c.renumber(base.TxnID(s.raw)))
		default:
			s.value = s.raw
		}
	}
}

// digest returns the digest of a part under the symbol values of the current state.
func (c *Canonicalizer) digest(cached *cachedPart) partDigest {
	const odd = 0x9e3779b97f4a7c15 // 2^64 divided by the golden ratio, a hash multiplier
	values := uint64(odd)          // 64 bits suffice to distinguish the few assignments of one part
	for _, s := range cached.symbols {
		high, low := bits.Mul64(values^s.value, odd)
		values = high ^ low
	}
	if cached.last.values == values {
		return cached.last
	}
	for i := len(cached.digests) - 1; i >= 0; i-- {
		if cached.digests[i].values == values {
			cached.last = cached.digests[i]
			return cached.last
		}
	}
	c.reencode(cached)
	sum := sha256.Sum256(c.reencoded)
	low, high := binary.LittleEndian.Uint64(sum[:]), binary.LittleEndian.Uint64(sum[8:])
	cached.last = partDigest{values, low, high}
	cached.digests, c.cacheBytes = append(cached.digests, cached.last), c.cacheBytes+2*digestSize
	return cached.last
}

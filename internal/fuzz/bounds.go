package fuzz

import (
	"fmt"
	"slices"
)

// A comparison with the bound of a span can be wrong only for the key that equals the bound. So the
// bounds of scans and ranges are often keys that clients write. These choices use plan.bounds, a
// random stream of their own.

// boundKey returns one of the keys that clients write, for use as a bound.
func (p *plan) boundKey() string {
	return pick(p.bounds, p.letters...) + pick(p.bounds, "1", "2", "c", "m")
}

// scanNear returns a SCAN of all keys that start with letter, or of a span that starts among
// them and ends at a key. The span may be empty, or cross into other ranges.
func (p *plan) scanNear(letter string) string {
	if p.bounds.IntN(3) == 0 {
		return "SCAN PREFIX " + letter
	}
	from, to := letter+pick(p.bounds, "", "1", "1", "2"), letter+"2"
	if p.bounds.IntN(2) == 0 {
		to = max(from, p.boundKey())
	}
	return "SCAN " + from + " " + to
}

// moveSplitsToKeys replaces about half of the split keys with keys that clients write.
func (p *plan) moveSplitsToKeys(splits []string) {
	for i := range splits {
		if key := p.boundKey(); p.bounds.IntN(2) == 0 && !slices.Contains(splits, key) {
			splits[i] = key
		}
	}
}

// planAdjacentSpans scans from a key up to the next one and writes the first, for each letter. The
// span of such a transaction ends at the key that another one writes, so the two do not conflict,
// and can be prepared at the same time.
func (c *client) planAdjacentSpans() {
	digit := 1 + c.IntN(3)
	for _, letter := range c.letters {
		from, to := fmt.Sprint(letter, digit), fmt.Sprint(letter, digit+1)
		c.remaining = append(c.remaining,
			fixed("SCAN %s %s", from, to), fixed("PUT %s %s", from, c.freshValue()))
	}
}

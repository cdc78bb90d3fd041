package catalog

import "conclave/sql/schema"

// progression is consecutive values of a sequence: lowest, lowest + step, and so on up to highest. The step is
// positive, even if the sequence descends.
type progression struct{ lowest, highest, step int64 }

// newProgression returns the values from first on that are not beyond limit, and whether there are any.
func newProgression(first, limit, step int64) (p progression, exists bool) {
	p = progression{lowest: min(first, limit), highest: max(first, limit), step: max(step, -step)}
	last := first + int64(p.numSteps())*step
	p.lowest, p.highest = min(first, last), max(first, last)
	return p, !isBeyond(first, limit, step)
}

// appendValues appends the values that the sequence of col gives while its counter moves from one count to
// another. There are none if setval has moved the counter back.
func appendValues(list []progression, col *schema.Column, from, to int64) []progression {
	first, _ := col.NthValue(from + 1)
	last, _ := col.NthValue(to)
	if p, exists := newProgression(first, last, col.Sequence.Step); exists && from != to {
		return append(list, p)
	}
	return list
}

// numSteps returns the number of values after the lowest. Their distance fits in 64 bits only without a sign.
func (p progression) numSteps() uint64 { return uint64(p.highest-p.lowest) / uint64(p.step) }

func (p progression) contains(value int64) bool {
	return p.lowest <= value && value <= p.highest && uint64(value-p.lowest)%uint64(p.step) == 0
}

// intersects reports whether two progressions have a value in common.
func (p progression) intersects(q progression) bool {
	if p.numSteps() > q.numSteps() {
		p, q = q, p
	}
	for n := range p.numSteps() + 1 {
		if q.contains(p.lowest + int64(n)*p.step) {
			return true
		}
	}
	return false
}

// end returns the last value of p in the direction of a step.
func (p progression) end(step int64) int64 {
	if step < 0 {
		return p.lowest
	}
	return p.highest
}

// isBeyond reports whether a sequence with a step reaches value after it has reached other.
func isBeyond(value, other, step int64) bool {
	if step < 0 {
		return value < other
	}
	return value > other
}

package schema

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// A sequence is stored as a counter of the values that it has given. The nth value is
// Start + Offset + (n-1)*Step.

// setval can move a sequence by a remainder that is less than its step. The counter then holds that
// remainder too, above its n, so that INCR can still advance it:
//
//	counter = withRemainder + remainder<<countBits + n
//
// No sequence with a step above 1 reaches withRemainder by counting.
const (
	withRemainder = 3 << 61
	countBits     = 40
	maxRemainder  = 1 << 20
)

// splitCounter returns the n and the remainder of a counter.
func splitCounter(counter, step int64) (n, remainder int64) {
	if counter < withRemainder || step == 1 || step == -1 {
		return counter, 0
	}
	// n is negative if setval has moved the sequence before its start. It has then borrowed from the
	// remainder, so the low bits are read as a signed number, and subtracted first.
	const otherBits = 64 - countBits
	packed := counter - withRemainder
	n = packed << otherBits >> otherBits
	return n, (packed - n) >> countBits
}

// SequenceKey returns the key of the counter of a column's sequence.
func (t *Table) SequenceKey(c *Column) string {
	key := t.CounterOf(c)
	if c.Sequence.Epoch != 0 {
		key += "/" + strconv.FormatInt(c.Sequence.Epoch, 10)
	}
	return key
}

// CounterOf returns the SequenceKey of epoch 0, with which those of the other epochs start.
func (t *Table) CounterOf(c *Column) string {
	if c.Sequence.Counter != "" {
		return c.Sequence.Counter
	}
	return t.SequencePrefix() + escaper.Replace(c.Name)
}

// ColumnWithCounter returns the column of t, which may be nil, whose sequence has a counter, or -1.
func ColumnWithCounter(t *Table, key string) int {
	for i := 0; t != nil && i < len(t.Columns); i++ {
		if col := &t.Columns[i]; col.Sequence != nil && t.SequenceKey(col) == key {
			return i
		}
	}
	return -1
}

// SequencePrefix returns the prefix of the keys of the table's sequences.
func (t *Table) SequencePrefix() string { return t.Name + "#/" }

// IsSequenceKey reports whether a key has the form of a SequenceKey.
func IsSequenceKey(key string) bool {
	table, _, hasSlash := strings.Cut(key, "/")
	return hasSlash && strings.HasSuffix(table, "#")
}

// SequenceName returns the name of a column's sequence in its schema.
func (t *Table) SequenceName(c *Column) string {
	if !t.IsTable() {
		return t.LocalName()
	}
	return cmp.Or(c.Sequence.Name, t.LocalName()+"_"+c.Name+"_seq")
}

// SequenceType returns the type of a column's sequence: that of the column, unless AS has changed it.
func SequenceType(c *Column) types.Type {
	if c.Sequence != nil && parse.SequenceKind(c.Sequence) != 0 {
		return types.Of(parse.SequenceKind(c.Sequence))
	}
	return c.Decl
}

// Limit returns the greatest value of an integer column's SequenceType.
func (c *Column) Limit() int64 { return math.MaxInt64 >> (64 - 8*SequenceType(c).Size()) }

// HaveSameValues reports whether each count stands for the same value in the sequences of two columns.
func HaveSameValues(a, b *Column) bool {
	x, y := a.Sequence, b.Sequence
	return x.Step == y.Step && x.Start+x.Offset == y.Start+y.Offset
}

// Position returns the last value that a column's sequence has given at a count. If it has given none,
// Position returns the next value, and false. Draws that have failed at the bound do not count.
func Position(c *Column, count int64) (value int64, isDrawn bool) {
	if last, ok := c.NthValue(count); ok && count != 0 {
		return last, true
	}
	if next, ok := c.NthValue(count + 1); ok {
		return next, false
	}
	s := c.Sequence
	_, remainder := splitCounter(count, s.Step)
	first := s.Start + s.Offset + remainder
	lowest, highest := c.Bounds()
	// The distance from the first value to the bound fits in 64 bits only without a sign.
	switch {
	case first < lowest || first > highest:
		return first, false
	case s.Step < 0:
		return lowest + int64(uint64(first-lowest)%uint64(-s.Step)), true
	}
	return highest - int64(uint64(highest-first)%uint64(s.Step)), true
}

// Bounds returns the least and the greatest value of a column's sequence.
func (c *Column) Bounds() (lowest, highest int64) {
	s := c.Sequence
	lowest, highest = min(1, s.Start), c.Limit()
	if s.Step < 0 {
		lowest, highest = -highest-1, max(-1, s.Start)
	}
	if s.HasMin {
		lowest = s.Min
	}
	if s.HasMax {
		highest = s.Max
	}
	return lowest, highest
}

// ValidateSequence fails unless the options of a column's sequence agree with each other.
func (c *Column) ValidateSequence() *sqlerr.Error {
	if SequenceType(c).Kind.Class() != types.Int {
		return sqlerr.New(sqlerr.InvalidParameter, "a sequence must have an integer type")
	}
	lowest, highest := c.Bounds()
	limit := c.Limit()
	switch {
	case lowest >= highest || highest > limit || lowest < -limit-1:
		return sqlerr.New(sqlerr.InvalidParameter, "MINVALUE %d and MAXVALUE %d are invalid for %s",
			lowest, highest, SequenceType(c))
	case c.Sequence.Start < lowest || c.Sequence.Start > highest:
		return sqlerr.New(sqlerr.InvalidParameter, "START %d is not between %d and %d",
			c.Sequence.Start, lowest, highest)
	}
	return nil
}

// NthValue returns the nth value of a column's sequence, or false if that is beyond its bounds.
func (c *Column) NthValue(n int64) (int64, bool) {
	s := c.Sequence
	lowest, highest := c.Bounds()
	n, remainder := splitCounter(n, s.Step)
	first := s.Start + s.Offset + remainder
	v, err := types.IntOp('*', n-1, s.Step, types.Int)
	if err == nil {
		v, err = types.IntOp('+', v.N, first, types.Int)
	}
	if isInside := err == nil && lowest <= v.N && v.N <= highest; isInside || !s.Cycles {
		return v.N, isInside
	}
	if s.Step < 0 {
		lowest, highest = highest, lowest
	}
	// countFrom is the number of values from one up to the bound, which can exceed 64 bits.
	countFrom := func(from int64) *big.Int {
		steps := new(big.Int).Sub(big.NewInt(highest), big.NewInt(from))
		return steps.Quo(steps, big.NewInt(s.Step)).Add(steps, big.NewInt(1))
	}
	steps := new(big.Int).Sub(big.NewInt(n-1), countFrom(first))
	return lowest + steps.Mod(steps, countFrom(lowest)).Int64()*s.Step, true
}

// CountBefore returns the counter with which v is the next value of a column's sequence.
func (c *Column) CountBefore(v int64) (int64, *sqlerr.Error) {
	s := c.Sequence
	lowest, highest := c.Bounds()
	distance, overflow := types.IntOp('-', v, s.Start+s.Offset, types.Int)
	if overflow != nil || v < lowest || v > highest {
		return 0, sqlerr.New(sqlerr.OutOfRange, "%d is out of range for the sequence of %s", v,
			FormatName(c.Name))
	}
	n, remainder := distance.N/s.Step, distance.N%s.Step
	if remainder < 0 { // round the distance down
		remainder += max(s.Step, -s.Step)
		n = (distance.N - remainder) / s.Step
	}
	const maxCount = 1 << (countBits - 2) // half of the signed range, so that n can still grow
	switch {
	case remainder == 0:
		return n, nil
	case remainder >= maxRemainder || max(n, -n) >= maxCount:
		return 0, sqlerr.Unsupported("moving a sequence this far by other than a multiple of its INCREMENT").
			Advise("ALTER SEQUENCE ... RESTART WITH moves it anywhere.")
	}
	return withRemainder + remainder<<countBits + n, nil
}

// renderOptions returns the options of a sequence as a descriptor has them.
func renderOptions(s *Sequence) string {
	text := fmt.Sprintf("START %d INCREMENT %d EPOCH %d", s.Start, s.Step, s.Epoch)
	if s.Offset != 0 {
		text += fmt.Sprint(" OFFSET ", s.Offset)
	}
	if s.HasMin {
		text += fmt.Sprint(" MINVALUE ", s.Min)
	}
	if s.HasMax {
		text += fmt.Sprint(" MAXVALUE ", s.Max)
	}
	if s.Cycles {
		text += " CYCLE"
	}
	if kind := parse.SequenceKind(s); kind != 0 {
		text += " TYPE " + (&Column{Decl: types.Of(kind)}).TypeText()
	}
	if s.FirstName != "" {
		text += " NAME " + parse.QuoteName(s.FirstName)
	}
	if s.Counter != "" {
		text += " COUNTER " + literal(s.Counter)
	}
	if s.Name != "" {
		text += " SEQUENCE NAME " + parse.QuoteName(s.Name)
	}
	return text
}

// SequencesIn returns the texts that name a sequence in the calls of nextval in e, which may be nil.
// A name that is cast to text is looked up only when the call runs, and is omitted.
func SequencesIn(e *parse.Expr) (literals []*parse.Expr) {
	e.Find(func(e *parse.Expr) bool {
		if e.Op == parse.Call && e.Name == "nextval" && len(e.List) == 1 && e.List[0].Op != parse.Cast {
			if l := e.List[0].Find(func(e *parse.Expr) bool { return e.Op == parse.Literal }); l != nil {
				literals = append(literals, l)
			}
		}
		return false
	})
	return literals
}

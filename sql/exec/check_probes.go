package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/types"
)

// probes tells CHECK on which rows of its table a hash join or a semi-join depends. They are the rows on which
// lookups would depend: those with a key that was looked for. A semi-join needs only the first row with each key.
type probes struct {
	keys []*bind.Expr
	// witnesses has, for each key that was looked for, the key of the only row that matters. With noWitness,
	// every row with that key does. It is empty once numKeys exceeds maxProbes.
	witnesses hashTable[string]
	numKeys   int
	// terms has the join's other conditions, and outer the slots of the left row that they read. Both are nil
	// once numOuterRows exceeds maxProbes.
	terms []*bind.Expr
	outer []slotValue
	// outerRows has, for each key, the values of outer for one left row after another.
	outerRows    hashTable[[]slotValue]
	numOuterRows int
	// rightKeys is set if CHECK ignores the left rows without a partner among these keys; see addJoin. A row with
	// another key then matters, because its writer may also have made a left row refer to it.
	rightKeys *hashTable[bool]
}

const (
	// noWitness is no key of a row.
	noWitness = "/"
	// maxProbes limits the size of probes, because the history keeps them. With more keys, every row matters
	// that satisfies the scan's filter.
	maxProbes = 2000
)

// attachProbes gives probes to the scan from whose rows a join computes the keys of its right side, o. It returns
// nil if there is no such scan.
func attachProbes(o operator, keys []*bind.Expr) *probes {
	switch o := o.(type) {
	case *scan:
		if !slices.ContainsFunc(keys, func(key *bind.Expr) bool { return !isFunctionOfRow(key, o.Range) }) {
			o.probes = &probes{keys: keys}
		}
		return o.probes
	case *filter:
		return attachProbes(o.input.operator, keys)
	case *project:
		keys = slices.Clone(keys)
		for i, key := range keys {
			if output := slices.Index(o.Query.Out, key.Slot); key.Op == bind.Slot && output >= 0 {
				keys[i] = o.Query.Outputs[output]
			}
		}
		return attachProbes(o.input.operator, keys)
	case *join:
		if !o.returnsUnmatchedRight() {
			return attachProbes(o.left, keys)
		}
	}
	return nil
}

// setTerms adds the conditions that a join tests for each pair of a left row and a row in some slots.
func (p *probes) setTerms(r *Executor, terms []*bind.Expr, row bind.Range) {
	pair := predicate{row: row, terms: slices.DeleteFunc(slices.Clone(terms), needsRun)}
	pair.copyOuterSlots(r, pair.terms)
	p.terms, p.outer = pair.terms, pair.outer
}

// add records that a key was looked for, on behalf of the row in the slots. p may be nil.
func (p *probes) add(r *Executor, key types.Row, witness string) {
	if p == nil || p.numKeys > maxProbes || slices.Contains(key, null) {
		return
	}
	if p.witnesses.get(r, key) == "" {
		p.witnesses.set(r, key, witness)
		p.numKeys++
	}
	if p.numKeys > maxProbes {
		p.witnesses = hashTable[string]{}
	}
	if p.outer != nil {
		p.addOuterRow(r, key)
	}
}

func (p *probes) addOuterRow(r *Executor, key types.Row) {
	rows := p.outerRows.get(r, key)
	for _, outer := range p.outer {
		rows = append(rows, slotValue{outer.slot, r.slots[outer.slot]})
	}
	p.outerRows.set(r, key, rows)
	p.numOuterRows++
	if p.numOuterRows > maxProbes {
		p.terms, p.outer = nil, nil
		p.outerRows = hashTable[[]slotValue]{}
	}
}

// dependOn reports whether the result depends on the row in the slots, which has the given key, if that
// satisfies the scan's filter. p may be nil.
func (p *probes) dependOn(r *Executor, rowKey string) bool {
	if p == nil || p.numKeys > maxProbes {
		return true
	}
	key := r.evalAll(p.keys)
	witness := p.witnesses.get(r, key)
	switch {
	case p.rightKeys != nil && !p.rightKeys.get(r, key):
		return true
	case witness != noWitness:
		return witness == rowKey
	case p.outer == nil:
		return true
	}
	for outerRow := range slices.Chunk(p.outerRows.get(r, key), len(p.outer)) {
		for _, outer := range outerRow {
			r.slots[outer.slot] = outer.value
		}
		if r.allTrue(p.terms) {
			return true
		}
	}
	return false
}

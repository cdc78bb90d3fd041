package exec

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/internal/sql/catalog"
	"conclave/internal/sql/schema"
	"conclave/internal/sql/types"
)

// IsCopyCurrent implements catalog.Validator. Like a read refresh in CockroachDB, it reads the spans of the
// copy again. It then examines the rows of the keys that differ.
func (v *validator) IsCopyCurrent(c *catalog.Catalog, o *catalog.Original, order []*catalog.Txn) (bool, error) {
	image, err := v.preview(c, o.Table.Name, order)
	if err != nil {
		return false, err
	}
	current := image.pairs
	for key, value := range image.indexKeys {
		current = append(current, engine.Pair{Key: key, Value: value})
	}
	slices.SortFunc(current, func(a, b engine.Pair) int { return strings.Compare(a.Key, b.Key) })
	for _, set := range o.ReadSets {
		if hasMissedChange(o, set, current) {
			return false, nil
		}
	}
	return true, nil
}

// hasMissedChange reports whether the removal of an original loses a change that one statement has not seen.
// current has the sorted keys of the table.
func hasMissedChange(o *catalog.Original, set *catalog.ReadSet, current []engine.Pair) bool {
	t := o.Table
	latest := latestRows(t, set.Reads)
	for _, read := range set.Reads {
		for _, key := range differingKeys(read.Pairs, pairsIn(current, read.From, read.To)) {
			if hasKey(read.OwnKeys, key) {
				continue
			}
			index := indexWithEntry(t, key)
			if index != nil {
				key = t.RowKeyOf(index, key)
			}
			span := t.SpanAround(key)
			// A row that this read has found may have been read again, under its lock.
			var was []engine.Pair
			if index != nil || len(pairsIn(read.Pairs, span.From, span.To)) > 0 {
				was = latest[span.From]
			}
			if losesChange(o, set, was, pairsIn(current, span.From, span.To)) {
				return true
			}
		}
	}
	return false
}

// latestRows returns the pairs of each row as they were last read, by the first key of the row's span.
func latestRows(t *schema.Table, reads []catalog.SpanRead) map[string][]engine.Pair {
	rows := map[string][]engine.Pair{}
	for _, read := range reads {
		if !t.IsRowKey(read.From) {
			continue
		}
		// A GET that finds nothing also replaces what an earlier read has found.
		first := t.SpanAround(read.From).From
		rows[first] = slices.DeleteFunc(rows[first], func(p engine.Pair) bool { return read.From <= p.Key && p.Key < read.To })
		for _, pair := range read.Pairs {
			row := t.SpanAround(pair.Key).From
			if at, isKnown := slices.BinarySearchFunc(rows[row], pair.Key, compareKey); isKnown {
				rows[row][at] = pair
			} else {
				rows[row] = slices.Insert(rows[row], at, pair)
			}
		}
	}
	return rows
}

// losesChange reports whether it matters that a row, which was read with the pairs was, has the pairs now.
func losesChange(o *catalog.Original, set *catalog.ReadSet, was, now []engine.Pair) bool {
	var versions [2]types.Row
	isSelected := false
	for i, pairs := range [][]engine.Pair{was, now} {
		if len(pairs) == 0 {
			continue
		}
		versions[i] = make(types.Row, len(o.Table.Columns))
		if _, isValid := o.Table.DecodeRow(pairs, versions[i]); !isValid {
			return true
		}
		for _, filter := range set.Filters {
			isSelected = isSelected || filter.Matches(versions[i])
		}
	}
	switch {
	case !isSelected:
		return false
	case len(now) == 0:
		// If the rows remain, so does the effect of a DELETE.
		return o.IsRemovedWithRows
	}
	return len(was) == 0 || differIn(o.Part, versions[0], versions[1])
}

func compareKey(p engine.Pair, key string) int { return strings.Compare(p.Key, key) }

// pairsIn returns those of some sorted pairs whose keys are in [from, to).
func pairsIn(pairs []engine.Pair, from, to string) []engine.Pair {
	first, _ := slices.BinarySearchFunc(pairs, from, compareKey)
	n, _ := slices.BinarySearchFunc(pairs[first:], to, compareKey)
	return pairs[first : first+n]
}

// differingKeys returns the keys of the pairs that only one of two sorted lists has. It may repeat a key.
func differingKeys(a, b []engine.Pair) (keys []string) {
	addMissing := func(pairs, others []engine.Pair) {
		for _, pair := range pairs {
			if at, exists := slices.BinarySearchFunc(others, pair.Key, compareKey); !exists || others[at] != pair {
				keys = append(keys, pair.Key)
			}
		}
	}
	addMissing(a, b)
	addMissing(b, a)
	return keys
}

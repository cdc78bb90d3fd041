package exec

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/sql/catalog"
	"conclave/sql/internal/lazymap"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// IsCopyCurrent implements catalog.Validator. Like a read refresh in CockroachDB, it reads the spans of the
// copy again. It then examines the rows of the keys that differ.
func (v *validator) IsCopyCurrent(
	c *catalog.Catalog, t *catalog.Txn, o *catalog.Original, others []*catalog.Txn,
) (bool, error) {
	image, err := v.preview(c, o.Table.Name, others)
	if err != nil {
		return false, err
	}
	current := image.pairs
	for key, value := range image.indexKeys {
		current = append(current, engine.Pair{Key: key, Value: value})
	}
	slices.SortStableFunc(current, func(a, b engine.Pair) int { return strings.Compare(a.Key, b.Key) })
	check := copyCheck{original: o, current: current, written: v.writtenRows(o.Table.Name, t)}
	return !slices.ContainsFunc(o.ReadSets, check.hasMissedChange), nil
}

// copyCheck is the state of IsCopyCurrent.
type copyCheck struct {
	original *catalog.Original
	// current has the sorted keys of the table.
	current []engine.Pair
	// written has the sorted keys of its rows that the transaction writes or deletes.
	written []string
	// caughtUp has the rows whose changes each statement is taken to have copied.
	caughtUp map[*catalog.ReadSet]map[string]bool
}

// hasMissedChange reports whether the removal of the original loses a change that one statement has not seen.
func (check *copyCheck) hasMissedChange(set *catalog.ReadSet) bool {
	o, current := check.original, check.current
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
			now := pairsIn(current, span.From, span.To)
			// A new row that the transaction leaves alone is not lost. IsSound decides whether it may stay.
			if len(was) == 0 && len(now) > 0 && !hasKey(check.written, now[0].Key) {
				continue
			}
			if losesChange(o, set, was, now) && !check.isCaughtUp(set, was, now) {
				return true
			}
		}
	}
	return false
}

// isCaughtUp reports whether a later statement has made up for the change of a row from was to now, which one has
// missed. It must have read that row and those columns again, and have written the same table. It must also have
// written a row for each such change, which ON CONFLICT DO NOTHING does not do for an update. If a query has missed
// the change, any later read of the row suffices, because it is unknown what the client stores.
func (check *copyCheck) isCaughtUp(missed *catalog.ReadSet, was, now []engine.Pair) bool {
	o, isDeleted := check.original, len(now) == 0
	pairs := now
	if isDeleted {
		pairs = was
	}
	for _, c := range o.All {
		lacksColumn := slices.ContainsFunc(o.Part, func(column int) bool { return !slices.Contains(c.Columns, column) })
		for _, later := range c.ReadSets {
			isSameSchema := c.Table.Descriptor() == o.Table.Descriptor()
			switch {
			case later.Since <= missed.Since || !isSameSchema || !hasSelected(later, c.Table, pairs):
				continue
			case o.IsQuery:
				return true
			case later.Target != missed.Target || (lacksColumn && !isDeleted):
				continue
			case isDeleted && missed.IsErased:
				return true
			}
			numWritten := later.NumStored
			if isDeleted {
				numWritten = later.NumDeleted
			}
			if check.assign(pairs[0].Key, later, numWritten) {
				return true
			}
		}
	}
	return false
}

// assign counts a row as copied by a statement, unless that would exceed a limit.
func (check *copyCheck) assign(key string, set *catalog.ReadSet, limit int) bool {
	rows := check.caughtUp[set]
	if !rows[key] && len(rows) >= limit {
		return false
	}
	lazymap.Set(&rows, key, true)
	lazymap.Set(&check.caughtUp, set, rows)
	return true
}

// hasSelected reports whether a statement has read the committed version of a row of t, and its conditions admit it.
func hasSelected(set *catalog.ReadSet, t *schema.Table, pairs []engine.Pair) bool {
	key := pairs[0].Key
	hasRow := func(read catalog.SpanRead) bool {
		return read.From <= key && key < read.To && !hasKey(read.OwnKeys, key)
	}
	row := make(types.Row, len(t.Columns))
	_, isValid := t.DecodeRow(pairs, row)
	return isValid && slices.ContainsFunc(set.Reads, hasRow) && matchesAny(set, row)
}

// matchesAny reports whether a row satisfies the condition of one of a statement's scans.
func matchesAny(set *catalog.ReadSet, row types.Row) bool {
	for _, filter := range set.Filters {
		if filter.Matches(row) {
			return true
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
		isSelected = isSelected || matchesAny(set, versions[i])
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

package check

// scan is the compact form of a Scan's span and result.
type scan struct {
	Range
	// results has a Read for each key that was found. Scans that share their Op.Found share it too.
	results []op
}

// listID identifies an Op.Found by its memory.
type listID struct {
	first  *Item
	length int
}

// minLongResult is the length from which the checker looks for an earlier scan with the same list.
const minLongResult = 32

func (c *Checker) addScan(o *Op) {
	c.numResults += len(o.Found)
	c.scans = append(c.scans, scan{Range{Lo: o.Range.Lo, Hi: o.Range.Hi}, c.resultsOf(o.Found)})
}

// resultsOf returns the compact form of a scan's result.
func (c *Checker) resultsOf(found []Item) []op {
	if len(found) < minLongResult {
		return c.addResults(found)
	}
	id := listID{&found[0], len(found)}
	results, isKnown := c.longResults[id]
	if !isKnown {
		results = c.addResults(found)
		c.longResults[id] = results
	}
	return results
}

func (c *Checker) addResults(found []Item) []op {
	results := make([]op, len(found))
	for i := range found {
		f := &found[i]
		results[i] = op{
			Kind: Read, none: f.None, key: c.internKey(f.Key), value: hash(f.Value), From: f.Version,
		}
	}
	c.results = append(c.results, results)
	return results
}

// numOps returns the number of operations, with each key that a scan has found as one more.
func (c *Checker) numOps() int64 { return int64(len(c.ops) + c.numResults) }

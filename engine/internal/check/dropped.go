package check

import "slices"

// Dropped is what the checks at the cuts of a history have found. A later check may ask for any
// level, so each cut is checked at all of them. The zero value has found nothing.
type Dropped struct {
	byLevel [StrictSerializable + 1]findings
}

// findings is the result of the checks at one level.
type findings struct {
	anomalies             []Anomaly
	hasUntestedVersions   bool
	unevaluatedStatements []string
}

// levelChains has all levels. A history that passes one level passes the rest of its chain.
var levelChains = [][]Level{
	{StrictSerializable, Serializable, RepeatableRead},
	{StrictSnapshot, Snapshot, ReadCommitted},
	{OwnLevel},
}

// Add checks a history at a cut, as AnomaliesAtCut does. It returns the transactions that span the
// cut at some level.
func (d *Dropped) Add(c *Checker, firstKept uint64) (spanning []uint64) {
	for _, chain := range levelChains {
		for _, level := range chain {
			f := &d.byLevel[level]
			if len(f.anomalies) > 0 {
				continue
			}
			anomalies, ids := c.AnomaliesAtCut(level, firstKept)
			spanning = append(spanning, ids...)
			f.anomalies = anomalies
			f.hasUntestedVersions = f.hasUntestedVersions || c.hasUntestedVersions
			f.unevaluatedStatements = union(f.unevaluatedStatements, c.unevaluatedStatements)
			if len(anomalies)+len(c.unevaluatedStatements) == 0 && !c.hasUntestedVersions {
				break
			}
		}
	}
	return spanning
}

// Continue makes Anomalies include the findings of the transactions that were dropped.
func (c *Checker) Continue(d Dropped) { c.dropped = &d }

// withDropped adds the findings of the dropped transactions to those of the latest check.
func (c *Checker) withDropped(level Level, found []Anomaly) []Anomaly {
	if c.dropped == nil || level > StrictSerializable || c.isCancelled {
		return found
	}
	earlier := c.dropped.byLevel[level]
	c.hasUntestedVersions = c.hasUntestedVersions || earlier.hasUntestedVersions
	c.unevaluatedStatements = union(earlier.unevaluatedStatements, c.unevaluatedStatements)
	all := slices.Concat(earlier.anomalies, found)
	slices.SortStableFunc(all, func(a, b Anomaly) int {
		return slices.Index(reportOrder, a.Name) - slices.Index(reportOrder, b.Name)
	})
	return slices.CompactFunc(all, func(a, b Anomaly) bool { return a.Name == b.Name })
}

// union returns the distinct texts of two lists, sorted.
func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

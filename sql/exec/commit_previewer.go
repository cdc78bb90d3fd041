package exec

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/sql/catalog"
	"conclave/sql/schema"
)

// previewer returns the source of the data that COMMIT validates. It returns nil if the store offers none.
func (j *Job) previewer() catalog.Previewer {
	if j.Simulated != nil {
		return clusterPreviewer{j.Simulated}
	}
	store, _ := j.Catalog.Store.(catalog.Previewer)
	return store
}

// writtenKeys returns the sorted keys of a span that the transaction has written, as far as they are known.
func (j *Job) writtenKeys(span schema.Span) []string {
	if store := j.previewer(); store != nil {
		return store.WrittenKeys(span.From, span.To, j.Txn.ID)
	}
	return nil
}

// rowsOf returns the span of the rows of a table.
func rowsOf(table string) schema.Span { return schema.PrefixSpan(table + "/") }

// hasKey reports whether a key is among some sorted keys.
func hasKey(sorted []string, key string) bool {
	_, isFound := slices.BinarySearch(sorted, key)
	return isFound
}

// clusterPreviewer implements catalog.Previewer and catalog.Timestamps on a simulated cluster. It sends no message.
type clusterPreviewer struct{ cluster *engine.Cluster }

// Preview implements catalog.Previewer. It fails if a crash hides the data.
func (p clusterPreviewer) Preview(from, to string, txns []uint64) (map[string]string, error) {
	values, isKnown := p.cluster.Tooling().Preview(from, to, txns)
	if !isKnown {
		return nil, engine.ErrUnavailable
	}
	return values, nil
}

// WrittenKeys implements catalog.Previewer.
func (p clusterPreviewer) WrittenKeys(from, to string, txn uint64) []string {
	return p.cluster.Tooling().WrittenKeys(txn, from, to)
}

// StartTS implements catalog.Timestamps.
func (p clusterPreviewer) StartTS(txn uint64) uint64 {
	return p.cluster.Tooling().StartTS(txn)
}

// LastTS implements catalog.Timestamps.
func (p clusterPreviewer) LastTS() uint64 { return p.cluster.LastTS() }

// AreSkewed implements catalog.Timestamps.
func (p clusterPreviewer) AreSkewed() bool {
	source, clocks := p.cluster.Clocks()
	byOffset := func(a, b view.Clock) int { return cmp.Compare(a.Offset, b.Offset) }
	skew := slices.MaxFunc(clocks, byOffset).Offset - slices.MinFunc(clocks, byOffset).Offset
	if source == engine.LocalClocks {
		return skew > 0
	}
	return skew > p.cluster.Tooling().MaxOffset()
}

// WouldRefuse implements catalog.Previewer.
func (p clusterPreviewer) WouldRefuse(txns []uint64) bool {
	for i, t := range txns {
		if slices.ContainsFunc(txns[i+1:], func(later uint64) bool { return p.mustFollow(t, later) }) {
			return true
		}
	}
	return p.cluster.Tooling().WouldRefuse(txns)
}

// mustFollow reports whether t waits for a lock of holder, and so cannot commit first.
func (p clusterPreviewer) mustFollow(t, holder uint64) bool {
	for _, wait := range p.cluster.Tooling().WaitsOf(t) {
		if slices.ContainsFunc(wait.Holders, func(h view.Holder) bool { return h.Txn == holder }) {
			return true
		}
	}
	return false
}

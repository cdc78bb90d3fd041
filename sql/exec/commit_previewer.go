package exec

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/sql/catalog"
	"conclave/sql/schema"
)

// previewer returns the source of the data that a commit would leave. It returns nil if the store offers none.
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
	values, err := p.cluster.Tooling().Preview(from, to, txns)
	if err != nil {
		return nil, engine.ErrUnavailable
	}
	return values, nil
}

// WrittenKeys implements catalog.Previewer.
func (p clusterPreviewer) WrittenKeys(from, to string, txn uint64) []string {
	return p.cluster.Tooling().WrittenKeys(from, to, txn)
}

// SnapshotTS implements catalog.Timestamps.
func (p clusterPreviewer) SnapshotTS(txn uint64) uint64 { return p.cluster.Tooling().SnapshotTS(txn) }

// CommitTS implements catalog.Timestamps.
func (p clusterPreviewer) CommitTS(txn uint64) uint64 {
	status, _ := p.cluster.Status(txn) // a transaction that is forgotten has no timestamp
	return cmp.Or(status.CommitTS, p.cluster.LastTS())
}

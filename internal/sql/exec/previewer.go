package exec

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/engineapi/enginehook"
	"conclave/internal/sql/catalog"
)

// previewer returns the source of the data that COMMIT validates. It returns nil if the store offers none.
func (j *Job) previewer() catalog.Previewer {
	if j.Simulated != nil {
		return clusterPreviewer{j.Simulated}
	}
	store, _ := j.Catalog.Store.(catalog.Previewer)
	return store
}

// clusterPreviewer implements catalog.Previewer on a simulated cluster. It sends no message.
type clusterPreviewer struct{ cluster *engine.Cluster }

// Preview implements catalog.Previewer. It fails if a crash hides the data.
func (p clusterPreviewer) Preview(from, to string, txns []uint64) (map[string]string, map[string]bool, error) {
	keys, isKnown := enginehook.Engine.Preview(p.cluster, from, to, txns)
	if !isKnown {
		return nil, nil, engine.ErrUnavailable
	}
	return keys.Values, keys.Written, nil
}

// WouldRefuse implements catalog.Previewer.
func (p clusterPreviewer) WouldRefuse(txns []uint64) bool {
	for i, t := range txns {
		if slices.ContainsFunc(txns[i+1:], func(later uint64) bool { return p.mustFollow(t, later) }) {
			return true
		}
	}
	return enginehook.Engine.WouldRefuse(p.cluster, txns)
}

// mustFollow reports whether t waits for a lock of holder, and so cannot commit first.
func (p clusterPreviewer) mustFollow(t, holder uint64) bool {
	for _, wait := range enginehook.Engine.WaitsOf(p.cluster, t) {
		if slices.ContainsFunc(wait.Holders, func(h view.Holder) bool { return h.Txn == holder }) {
			return true
		}
	}
	return false
}

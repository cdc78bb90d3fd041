package journal

import "conclave/repl/session/internal/settings"

// Spread is the effect of a SPREAD on a journal: one cluster of the run starts with other ranges. The
// entries stay as they are, so BACK undoes a SPREAD by replaying them without it. It is never modified.
type Spread struct {
	// EntryID is the entry of the SPREAD, which a replay does not run. CommitID is that of the statement
	// whose keys it has divided.
	EntryID, CommitID uint64
	// ClusterID is the entry that creates the cluster. It is 0 if the journal starts with that cluster.
	ClusterID uint64
	Splits    []string
	// Earlier is the previous SPREAD of the run, or nil.
	Earlier *Spread
}

// TopologyAt returns the topology with which entry i, or else the start of the journal, creates a cluster.
// That is requested, unless a SPREAD has changed it.
func (j *Journal) TopologyAt(i int, requested settings.Topology) settings.Topology {
	for spread := j.Spread; spread != nil; spread = spread.Earlier {
		if spread.ClusterID == j.ID(i) {
			requested.Splits = spread.Splits
			requested.OneRange = false
			break
		}
	}
	return requested
}

// SpreadBefore returns the SPREAD that is in effect once the entries from i on are undone, or nil.
func (j *Journal) SpreadBefore(i int) *Spread {
	spread := j.Spread
	for spread != nil && j.IndexAfter(spread.EntryID) > i {
		spread = spread.Earlier
	}
	return spread
}

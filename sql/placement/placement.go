// Package placement decides which nodes of the simulated cluster hold a table, by splitting key
// ranges. A table t keeps its descriptor (its schema) at the key "t", and its rows under the prefix
// "t/". An exec.Cut is one split: the first key of the new range, and its node.
package placement

import (
	"slices"

	"conclave/engine"
	"conclave/sql/exec"
	"conclave/sql/parse"
)

// Placer places the table of one statement.
type Placer struct {
	Cluster *engine.Cluster
	Planner *exec.Cluster // the ranges as they were when the statement began
	// OneRange and Splits say how the cluster was created.
	OneRange bool
	Splits   []string
}

// MayCreateTable reports whether job is a CREATE TABLE, or an IMPORT, which may create one.
func MayCreateTable(job *exec.Job) bool {
	return job.File != nil || job.Statement != nil && job.Statement.Kind == parse.CreateTable
}

// hasKeys reports whether any key starts with prefix.
func (p *Placer) hasKeys(prefix string) bool { return len(p.Cluster.Keys(prefix, 1)) > 0 }

// Spread returns the run that splits the key range of a new table across the nodes, or nil. It must
// end before the transaction writes, because only an empty range without locks can move to another
// node.
func (p *Placer) Spread(job *exec.Job) *Run {
	st, o, c := job.Statement, &job.Txn.Options, p.Cluster
	if p.OneRange || o.ReadOnly || o.AsOf != 0 {
		return nil
	}
	if job.File != nil && job.Catalog.Look(job.Txn, job.Name) == nil {
		st, _ = job.File.Create(job.Name) // the IMPORT reports an error itself
	}
	if st == nil || st.Kind != parse.CreateTable {
		return nil
	}
	name := exec.StoredNameOfNew(*job, st.Table)
	hasDescriptor := slices.Contains(c.Keys(name, 1), name)
	if name == "" || hasDescriptor || p.hasKeys(name+"/") || job.Catalog.Look(job.Txn, name) != nil {
		return nil // the table, or its keys, exist already
	}
	nodes := c.Tooling().DataNodes()
	splits := p.Splits
	if len(splits) != len(nodes)-1 { // the cluster has grown or shrunk
		splits = nil
	}
	named := *st
	named.Table.Is = name
	cuts := p.Planner.Cuts(&named, nodes, splits)
	if job.Env.Postgres {
		// This dialect puts each table whole on one node, and assigns the nodes round-robin.
		node := nodes[len(job.Catalog.Tables(job.Txn))%len(nodes)]
		cuts = p.Planner.Spread(name, node, p.hasKeys)
	}
	return &Run{cluster: c, cuts: cuts}
}

// Split returns the run of ALTER TABLE ... SPLIT AT: the rows from each key on go to the next node.
func (p *Placer) Split(job *exec.Job, answer *exec.Answer) *Run {
	answer.Tag = "ALTER TABLE"
	keys, err := exec.SplitKeys(*job)
	r := &Run{cluster: p.Cluster, answer: answer, Err: err}
	for _, key := range keys {
		r.cuts = append(r.cuts, exec.Cut{Key: key})
	}
	return r
}

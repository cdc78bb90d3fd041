package exec

import (
	"conclave/engine"
	"conclave/sql/catalog"
	"conclave/sql/schema"
)

// A finished statement tells the catalog what it has done to each table, so that COMMIT can find the
// conflicts that the store does not see (catalog/conflicts.go).

// recordWrites reports the row writes of an INSERT, UPDATE, DELETE or COPY.
func (r *Executor) recordWrites() {
	for _, k := range r.rebuilds {
		k.record(r)
	}
	for _, t := range r.tables {
		since := r.since
		if t.Name == r.target {
			since = max(since, r.targetSince)
		}
		r.Catalog.WroteRows(r.Txn, t, since)
	}
}

// recordParents reports the tables in which the statement has found parents. No table lock keeps a fixed snapshot
// from having a parent that DDL has removed since.
func (r *Executor) recordParents() {
	if r.hasStatementSnapshots() {
		return
	}
	for _, fk := range r.checkedKeys {
		r.Catalog.DependsOn(r.Txn, fk.Parent, catalog.RewritesRows, r.since)
	}
}

// recordEffects reports what an edit has done to an existing object, and to the tables that are linked to it.
func (d *definer) recordEffects(e *edit) {
	effects := e.effects()
	if effects == 0 {
		return
	}
	since := d.Catalog.SinceOf(d.Txn, e.before, d.since)
	d.Catalog.Changed(d.Txn, e.name, effects, since, d.Txn.LockOf(e.name) == engine.Exclusive)
	if effects&catalog.RewritesRows != 0 {
		d.Catalog.Rewrote(d.Txn, e.name)
	}
	if !e.isOtherSide {
		d.Catalog.ChangedLinks(d.Txn, since, d.usesTableLocks(), e.before, e.after)
	}
}

// recordTakenPrefixes reports a key under the prefix of a new table or index that the edit's probes have missed,
// because its writer has committed after the snapshot, or is committing. Later writers respect the new schema.
func (d *definer) recordTakenPrefixes(e *edit) {
	// Another change of the same schema has a conflict of its own.
	if d.Simulated == nil || e.after == nil || d.Catalog.HasNewSchema(e.name, d.since) {
		return
	}
	cluster := d.Simulated.Tooling()
	for _, probe := range e.probes() {
		values, _ := cluster.Preview(probe.Key, probe.To, cluster.Committing(probe.Key, probe.To))
		if len(values) == 0 {
			continue
		}
		own := d.writtenKeys(schema.Span{From: probe.Key, To: probe.To})
		for key := range values {
			if !hasKey(own, key) {
				d.Txn.FoundPrefixTaken(probe.Key)
				return
			}
		}
	}
}

// effects returns 0 if the edit creates its object, or leaves it alone.
func (e *edit) effects() catalog.Effects {
	switch {
	case e.before == nil:
		return 0
	case e.after == nil || e.truncates:
		return catalog.ChangesTable | catalog.RewritesRows | catalog.RemovesRows
	case e.rewrites:
		return catalog.ChangesTable | catalog.RewritesRows
	case e.changesDescriptor(), e.validates, e.counts != nil, e.isOtherSide:
		return catalog.ChangesTable
	}
	return 0
}

// recordTableLock reports a LOCK TABLE for which writers do not wait.
func (d *definer) recordTableLock(t *schema.Table) {
	d.Catalog.Changed(d.Txn, t.Name, catalog.LocksTable, d.since, true)
	d.Catalog.ChangedLinks(d.Txn, d.since, false, t)
}

// noteSnapshot tells the catalog the timestamp of the statement's snapshot, unless it has done so.
func (r *Executor) noteSnapshot() {
	if !r.hasNotedSnapshot {
		r.hasNotedSnapshot = true
		r.Catalog.NoteSnapshot(r.Txn)
	}
}

// useClocks tells the catalog if timestamps come from clocks.
func (r *Executor) useClocks() {
	if r.Simulated == nil {
		return
	}
	if source, _ := r.Simulated.Clocks(); source != engine.Oracle {
		r.Catalog.SetTimestamps(clusterPreviewer{r.Simulated})
	}
}

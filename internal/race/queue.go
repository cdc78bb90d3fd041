package race

import (
	"context"
	"maps"
	"slices"
	"strings"

	"conclave/internal/race/gate"
	"conclave/internal/race/outcome"
)

// Workers that share a queue through SKIP LOCKED have outcomes that no serial order has. Such an outcome is
// right if it is only another division of the same work. The evidence is a reference run, in which the
// workers claim in the same order, but each job is done before the next is claimed.

func isClaim(r *gate.Request) bool {
	return r != nil && slices.ContainsFunc(r.Statements, (*gate.Statement).SkipsLocked)
}

// claimers returns the command of each step with SKIP LOCKED.
func claimers(steps []*gate.Request) (commands []int) {
	for _, r := range steps {
		if isClaim(r) {
			commands = append(commands, r.Command)
		}
	}
	return commands
}

// byClaims returns the baseline in which workers claim jobs in the order of a run, or nil if the run
// has fewer than two workers.
func (b *baselines) byClaims(ctx context.Context, r *run) (*baseline, error) {
	claims := claimers(r.steps)
	if len(slices.Compact(slices.Clone(claims))) < 2 {
		return nil, nil
	}
	return b.get(ctx, &baseline{order: b.orders(b.everyone())[0], claims: claims}, false)
}

// work returns how many rows a run has written with each kind of statement.
func (r *run) work() map[string]int {
	rows := map[string]int{}
	for _, st := range r.committed() {
		if names := slices.Collect(st.Names()); hasChangedRows(st) {
			n, _ := st.Changed()
			rows[strings.Join(names[:min(len(names), 4)], " ")] += max(n, st.RowCount) // as in "update jobs set state"
		}
	}
	return rows
}

// isSound reports whether the outcome of a reference run is right. It need not be, since a worker can act
// on what it has read before another worker's job.
func (b *baselines) isSound(reference *run, serial []*baseline) bool {
	_, d := b.nearest(reference.outcome, serial)
	for _, column := range d.Columns(reference.outcome.Changes) {
		if _, found := overwriter(reference, column); found {
			return false
		}
	}
	hasSameWork := func(base *baseline) bool { return maps.Equal(base.samples[0].work(), reference.work()) }
	return slices.ContainsFunc(serial, hasSameWork) || !reference.hasUnprotectedRead()
}

// onlyReordersJobs reports whether a run differs from its reference run only in the order in which the jobs
// have ended. d is their difference.
func onlyReordersJobs(r, reference *run, d outcome.Difference) bool {
	return claimsExclusively(r) && !r.hasUnprotectedRead() && writesAtomically(r, d.Tables) &&
		maps.Equal(r.work(), reference.work()) && r.outcome.Changes.TouchSameRows(reference.outcome.Changes)
}

// claimsExclusively reports whether workers have claimed no row twice, have met no error, and have
// otherwise selected nothing without a lock that another writes.
func claimsExclusively(r *run) bool {
	owners := map[string]int{}
	for _, step := range r.steps {
		for _, st := range step.Statements {
			isLocking := st.SkipsLocked() || st.HasLockingClause() && step.InTxn
			if st.Err != nil || st.HasName("select") && !isLocking && r.isContended(step) {
				return false
			}
			for _, row := range st.Rows {
				if !st.SkipsLocked() || len(row) == 0 || row[0].IsNull() {
					continue
				}
				if owner, isClaimed := owners[row[0].String()]; isClaimed && owner != step.Command {
					return false
				}
				owners[row[0].String()] = step.Command
			}
		}
	}
	return true
}

// hasUnprotectedRead reports whether a statement has read what another command writes, and no lock has
// covered that.
func (r *run) hasUnprotectedRead() bool {
	for _, step := range r.steps {
		for _, st := range step.Statements {
			keepsRows := step.InTxn || st.HasName("set") || st.HasName("delete") // by a lock, or by a write
			isLocking := st.HasLockingClause() && keepsRows
			isProtected := !st.IsRead() || isLocking && (st.SkipsLocked() || !r.mayMissRows(step, st))
			if (st.ReadsUnlocked || !isProtected) && r.isContended(step) {
				return true
			}
		}
	}
	return false
}

// mayMissRows reports whether a locking read can depend on a row that another command adds to its result.
func (r *run) mayMissRows(step *gate.Request, read *gate.Statement) bool {
	insertsThere := func(st *gate.Statement) bool {
		return strings.HasPrefix(st.Tag, "INSERT") && read.HasName(st.Target())
	}
	return read.RowCount == 0 || slices.ContainsFunc(gate.Aggregates, read.HasName) ||
		slices.ContainsFunc(r.steps, func(other *gate.Request) bool {
			return other.Command != step.Command && slices.ContainsFunc(other.Statements, insertsThere)
		})
}

// isContended reports whether a step conflicts with a step of another command.
func (r *run) isContended(step *gate.Request) bool {
	return slices.ContainsFunc(r.steps, func(other *gate.Request) bool {
		return other.Command != step.Command && r.footprints[other].Conflicts(r.footprints[step])
	})
}

// writesAtomically reports whether each job updates the shared rows of some tables in one transaction. The
// locks of those transactions then put the jobs in an order. Claimed rows and new ones are not shared.
func writesAtomically(r *run, tables []outcome.TableDifference) bool {
	claims, txns := map[int]*gate.Statement{}, map[int]int{} // of each command's present job
	for _, step := range r.steps {
		for _, st := range step.Statements {
			if st.SkipsLocked() {
				claims[step.Command] = st
				delete(txns, step.Command)
			}
			isShared := func(t outcome.TableDifference) bool {
				claim := claims[step.Command]
				return st.HasName(t.BareName()) && (claim == nil || !claim.HasName(t.BareName()))
			}
			if !hasChangedRows(st) || !st.HasName("set") || !slices.ContainsFunc(tables, isShared) {
				continue
			}
			if txn, hasWritten := txns[step.Command]; hasWritten && txn != step.Txn {
				return false
			}
			txns[step.Command] = step.Txn
		}
	}
	return true
}

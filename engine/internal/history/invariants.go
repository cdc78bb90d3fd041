package history

import (
	"fmt"
	"math"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/trace"
	"conclave/engine/internal/wal"
	"conclave/engine/safety"
	"conclave/engine/view"
)

// invariants checks the INVARIANT statements, each of which requires the values of some keys to add
// up to a sum. It feeds committed writes to one check.Monitor for each. It reads them from the
// decision log, a copy of all nodes' prepare and decision records, once the decision is durable. It
// thus knows of a commit no later than the client does.
type invariants struct {
	monitors []*check.Monitor
	next     int                     // all entries before this index have been applied
	applied  map[trace.Position]bool // entries after that index that have been applied
	prepared map[base.TxnID][]*wal.Prepared
	// unchecked has the commits that have been applied, and that CheckInvariants has not seen.
	unchecked []uncheckedCommit
	// numCrashes is the cluster's count when the monitors were created.
	numCrashes int64
}

// SetInvariant checks v from now on, at every commit that writes one of its keys. It replaces an
// invariant of the same name. ErrInvariant means that v is set but does not hold now. ErrNotInteger
// means that a value is not an integer and v is not set. The history must have been recorded since
// the cluster started.
func (st *Store) SetInvariant(v check.Invariant) error {
	if st.recorder == nil || st.recorder.partial {
		return view.Errorf(view.ErrLimit,
			"an invariant needs the complete history, and that is not recorded.")
	}
	if err := st.checkRecoveredReadable(); err != nil {
		return err
	}
	var oldList []*check.Monitor
	if st.invariants != nil {
		st.checkUnacknowledged()
		oldList = st.invariants.monitors
	}
	now := uint64(st.World.Shared.Oracle.Last())
	added := &check.Monitor{Invariant: v, Since: now}
	newList := slices.Clone(oldList)
	index := slices.IndexFunc(oldList, func(old *check.Monitor) bool { return old.Name == v.Name })
	if index >= 0 {
		newList[index] = added
	} else {
		index, newList = len(newList), append(newList, added)
	}
	st.resetMonitors(newList)
	sum, badKey, holds := st.invariants.monitors[index].SumAt(now)
	switch {
	case badKey != "":
		st.resetMonitors(oldList)
		return &view.Error{
			Kind: view.ErrNotInteger, Key: badKey,
			Message: fmt.Sprintf("the value of %s is not an integer: %s is not set.", badKey, v.Name),
		}
	case !holds:
		return view.Errorf(view.ErrInvariant,
			"%s is set, but does not hold: the sum is %s, not %d.", v.Name, sum, v.Sum)
	}
	return nil
}

// RemoveInvariant stops checking the invariant with a name, if there is one.
func (st *Store) RemoveInvariant(name string) {
	if st.invariants == nil {
		return
	}
	hasName := func(m *check.Monitor) bool { return m.Name == name }
	st.invariants.monitors = slices.DeleteFunc(st.invariants.monitors, hasName)
}

// resetMonitors creates a new monitor for each one in list, and replays all commits so far.
func (st *Store) resetMonitors(list []*check.Monitor) {
	var unchecked []uncheckedCommit
	if st.invariants != nil {
		unchecked = st.invariants.unchecked
	}
	st.invariants = nil
	if len(list) == 0 {
		return
	}
	st.invariants = &invariants{
		next: st.World.DecisionLog.First(), applied: map[trace.Position]bool{},
		prepared: map[base.TxnID][]*wal.Prepared{}, numCrashes: st.World.Counters.Crashes,
	}
	for _, old := range list {
		m := check.NewMonitor(old.Invariant)
		m.Since = old.Since
		st.addRecoveredVersions(m)
		st.invariants.monitors = append(st.invariants.monitors, m)
	}
	st.catchUp()
	st.invariants.unchecked = unchecked
}

// catchUp applies the records that have become durable since the last call.
func (st *Store) catchUp() {
	if st.invariants.numCrashes != st.World.Counters.Crashes {
		st.replayIfRuleOmitted()
	}
	inv, log := st.invariants, st.World.DecisionLog
	for i := inv.next; i < log.End(); i++ {
		if pos, _ := log.PositionAt(i); !inv.applied[pos] && st.isDurable(pos) {
			inv.applied[pos] = true
			st.applyToMonitors(log.At(i).Record)
		}
	}
	// Nodes sync independently, so entries become durable out of order. Advance next over the
	// prefix that has been applied.
	for ; inv.next < log.End(); inv.next++ {
		pos, _ := log.PositionAt(inv.next)
		if !inv.applied[pos] {
			break
		}
		delete(inv.applied, pos)
	}
}

// isDurable reports whether the record at a position is durable. Whatever remains in the log of a
// crashed node is. Without a rule that forces a record, the protocol acts on unsynced ones too.
func (st *Store) isDurable(pos trace.Position) bool {
	log := st.World.Nodes[pos.Node].Log()
	isSynced := log == nil || pos.IsReplicated() || pos.LSN <= log.SyncedLSN()
	return isSynced || st.World.Shared.Settings.UnforcingRule() != safety.Nothing
}

// applyToMonitors applies a record. A two-phase transaction has its writes in PREPARED records,
// which precede its COMMIT. A heuristic decision applies to only one of those records.
func (st *Store) applyToMonitors(rec wal.Record) {
	inv, id := st.invariants, rec.TxnID()
	switch rec := rec.(type) {
	case *wal.Prepared:
		inv.prepared[id] = append(inv.prepared[id], rec)
	case *wal.Commit:
		st.applyCommit(id, rec.CommitTS)
	case *wal.AnchorCommit:
		st.applyCommit(id, rec.CommitTS)
	case *wal.Committed:
		st.applyWrites(id, rec.CommitTS, rec.Writes)
		p := inv.prepared[id]
		mayLackDecision := len(p) > 0 && (p[0].Protocol.Describe().CanTerminate || st.omitsRule())
		if mayLackDecision && !rec.Heuristic {
			st.applyCommit(id, rec.CommitTS) // committed without the coordinator (rule H4)
		}
		if p := inv.removePrepared(id, rec.Range); p != nil && rec.Heuristic {
			st.applyWrites(id, rec.CommitTS, p.Writes)
		}
	case *wal.Aborted:
		inv.removePrepared(id, rec.Range)
	}
}

// applyCommit applies all prepared writes of a transaction.
func (st *Store) applyCommit(id base.TxnID, ts base.TS) {
	inv := st.invariants
	for _, p := range inv.prepared[id] {
		st.applyWrites(id, ts, p.Writes)
	}
	delete(inv.prepared, id)
}

// removePrepared removes and returns a transaction's PREPARED record for a range, or nil.
func (inv *invariants) removePrepared(id base.TxnID, rangeID base.RangeID) *wal.Prepared {
	for i, p := range inv.prepared[id] {
		if p.Range == rangeID {
			inv.prepared[id] = append(inv.prepared[id][:i:i], inv.prepared[id][i+1:]...)
			if len(inv.prepared[id]) == 0 {
				delete(inv.prepared, id)
			}
			return p
		}
	}
	return nil
}

func (st *Store) applyWrites(id base.TxnID, ts base.TS, writes []base.Write) {
	inv := st.invariants
	if st.omitsRule() {
		writes = st.withoutLostWrites(id, ts, writes)
	}
	if len(writes) > 0 {
		inv.removeUnchecked(id)
		inv.unchecked = append(inv.unchecked, uncheckedCommit{id, ts})
	}
	for _, monitor := range inv.monitors {
		for _, w := range writes {
			monitor.AddWrite(uint64(id), uint64(ts), w.Key, w.Value.Data, w.Value.Tombstone)
		}
	}
}

// CheckInvariants returns ErrInvariant if the transaction that has just committed at ts left an
// invariant violated.
func (st *Store) CheckInvariants(id base.TxnID, ts base.TS) error {
	if st.invariants == nil {
		return nil
	}
	return st.checkInvariants(id, ts)
}

func (st *Store) checkInvariants(id base.TxnID, ts base.TS) error {
	st.catchUp()
	st.invariants.removeUnchecked(id)
	for _, monitor := range st.invariants.monitors {
		if !monitor.WasWrittenBy(uint64(id), uint64(ts)) {
			continue
		}
		if err := checkMonitor(monitor, id, ts); err != nil {
			return err
		}
	}
	return nil
}

// VerifyInvariants returns ErrInvariant if a commit has left an invariant violated, whether or not
// its client was told, or if an invariant does not hold now.
func (st *Store) VerifyInvariants() error {
	if st.invariants == nil {
		return nil
	}
	st.replayIfRuleOmitted()
	st.catchUp()
	for _, monitor := range st.invariants.monitors {
		if id, ts, found := monitor.FirstViolation(); found {
			return checkMonitor(monitor, base.TxnID(id), base.TS(ts))
		}
		if sum, badKey, holds := monitor.SumAt(math.MaxUint64); !holds {
			return &view.Error{
				Kind: view.ErrInvariant, Key: badKey,
				Message: fmt.Sprintf("%s does not hold: %s.", monitor.Name, describeSum(monitor, sum, badKey)),
			}
		}
	}
	return nil
}

// checkMonitor returns ErrInvariant if the invariant does not hold at ts, where id has committed.
func checkMonitor(monitor *check.Monitor, id base.TxnID, ts base.TS) error {
	sum, badKey, holds := monitor.SumAt(uint64(ts))
	if holds {
		return nil
	}
	return &view.Error{
		Kind: view.ErrInvariant, Txn: uint64(id), Key: badKey,
		Message: fmt.Sprintf("%s does not hold at %v: %s. %v has committed anyway.",
			monitor.Name, ts, describeSum(monitor, sum, badKey), id),
	}
}

// describeSum says why the results of SumAt violate the invariant.
func describeSum(monitor *check.Monitor, sum, badKey string) string {
	if badKey != "" {
		return fmt.Sprintf("the value of %s is not an integer", badKey)
	}
	return fmt.Sprintf("the sum is %s, not %d", sum, monitor.Sum)
}

package inspect

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// NodeSummary returns a summary of a node, within the given limits.
func NodeSummary(
	sched *scheduler.Scheduler, name string, limits view.SummaryLimits,
) (view.NodeSummary, error) {
	n, err := sched.Node(name)
	if err != nil {
		return view.NodeSummary{}, err
	}
	v := view.NodeSummary{
		Node: name, State: n.State.String(), Incarnation: uint64(n.Incarnation()), Fell: n.DownReason(),
		CrashPoint: n.DownPoint(),
	}
	switch n.Disk().Mode() {
	case sim.DiskFull:
		v.Disk = view.DiskIsFull
	case sim.DiskFail:
		v.Disk = view.DiskIsFailing
	}
	for _, d := range sched.World.Shared.Directory.All() {
		if d.Node == n.ID {
			v.Ranges = append(v.Ranges, Range(sched.World.Shared.Names, &d))
		}
	}
	v.Armed = armedOn(sched, n)
	v.Parts = append(coordinatorRoles(sched, n), participantRoles(sched, n)...)
	if limits.Records+limits.Keys > 0 {
		tail, _ := fillLog(sched, &v, n, limits)
		fillKeys(&v, n, visibleStates(sched, n), limits, tail)
	}
	return v, nil
}

// fillLog fills in the last log records of a summary. It returns a tail of the log that is long
// enough for recentKeys, and the last LSN that a checkpoint has dropped.
func fillLog(
	sched *scheduler.Scheduler, v *view.NodeSummary, n *node.Node, limits view.SummaryLimits,
) (tail []wal.Entry, checkpointLSN uint64) {
	log := scheduler.LogOf(n)
	if log == nil {
		return nil, 0
	}
	tail = log.AbridgedTail(max(limits.Records, recentRecords))
	shown := tail[max(len(tail)-limits.Records, 0):]
	v.Log = slices.Grow(v.Log, len(shown))
	for _, e := range shown {
		v.Log = append(v.Log, recordView(sched, n.ID, e))
	}
	v.LogBefore = uint64(log.Len() - len(shown))
	return tail, uint64(log.LastLSN()) - uint64(log.Len())
}

// maxBufferedWrites is how many buffered writes of an open transaction a summary lists.
const maxBufferedWrites = 4

// coordinatorRoles returns the transactions that n coordinates, by ID.
func coordinatorRoles(sched *scheduler.Scheduler, n *node.Node) (roles []view.TxnRole) {
	for _, t := range n.Coordinators() {
		if t.Phase == txn.Ended {
			continue
		}
		v := view.TxnRole{
			Txn: uint64(t.ID), Coordinator: true, Phase: t.PhaseName(), Home: n.Name(), Since: -1,
			All: t.NumParticipants(),
		}
		if t.Phase == txn.Active {
			v.Snapshot = uint64(t.Snapshot())
			v.UncertaintyLimit = uint64(t.UncertaintyLimit())
		}
		if t.InCommitWait() {
			v.CommitTS = uint64(t.CommitTS())
			v.CommitWait = view.Duration(sched.World.Shared.Oracle.Source.CommitWait(n.ID, t.CommitTS()))
		}
		if t.IsDecided() {
			v.CommitTS = uint64(t.CommitTS())
		}
		unanswered := t.Unanswered()
		v.Missing = nodesOf(sched, unanswered)
		v.Yes = v.All - len(unanswered)
		var writes []base.Write
		writes, v.MoreUnsent = t.BufferedWrites(maxBufferedWrites)
		for _, w := range writes {
			v.Unsent = append(v.Unsent, view.Write{Key: w.Key, Value: w.Value.Data,
				Deleted: w.Value.Tombstone})
		}
		roles = append(roles, v)
	}
	return roles
}

// participantRoles returns the transactions that are prepared, waiting or holding locks on n.
func participantRoles(sched *scheduler.Scheduler, n *node.Node) (roles []view.TxnRole) {
	since := preparedSince(sched, n)
	for _, r := range n.Participants() {
		for _, d := range r.InDoubt() {
			roles = append(roles, view.TxnRole{
				Txn: uint64(d.Txn), Phase: view.PhasePrepared, Stage: d.Stage,
				Home: sched.World.Name(d.Coordinator), Since: since[d.Txn], CommitTS: uint64(d.Precommit),
			})
		}
		for _, w := range r.QueuedRequests() {
			v := view.TxnRole{
				Txn: uint64(w.Txn), Phase: view.PhaseWaiting, Home: sched.World.Name(w.Coordinator), Key: w.Key,
				Request: w.Kind, Since: -1,
			}
			for _, h := range w.Holders {
				v.Holders = append(v.Holders, uint64(h.Txn))
			}
			roles = append(roles, v)
		}
		for _, l := range r.LockHolders() {
			roles = append(roles, view.TxnRole{
				Txn: uint64(l.Txn), Phase: view.PhaseHoldingLocks, Home: sched.World.Name(l.Coordinator),
				All: l.Locks, Since: -1,
			})
		}
	}
	return roles
}

// fillKeys fills in the keys of a summary: first those with a lock, an intent or a waiter, then
// those recently written, newest first, then the others with a value, and then the deleted ones.
func fillKeys(
	v *view.NodeSummary, n *node.Node, states []*participant.Participant, limits view.SummaryLimits,
	tail []wal.Entry,
) {
	seen := map[string]bool{}
	for _, r := range states {
		v.AllKeys += r.NumKeys()
		busy, more := r.KeysInUse(max(limits.Keys-len(v.Keys), 0), limits.Versions)
		v.MoreBusy += more
		for _, k := range busy {
			seen[k.Name] = true
			v.Keys = append(v.Keys, keyView(n, &k))
			for _, h := range k.Holds {
				v.Locks = append(v.Locks, lockView(n, &h))
			}
		}
	}
	add := func(r *participant.Participant, key string) (more bool) {
		if !seen[key] && len(v.Keys) < limits.Keys {
			if k, found := r.ViewKey(key, limits.Versions); found {
				seen[key] = true
				v.Keys = append(v.Keys, keyView(n, &k))
			}
		}
		return len(v.Keys) < limits.Keys
	}
	for _, key := range recentKeys(tail) {
		for _, r := range states {
			if r.Span.Contains(key) && !add(r, key) {
				return
			}
		}
	}
	for _, r := range states {
		r.KeysFrom(r.Span.Lo, func(key string) bool { return add(r, key) })
	}
	for _, r := range states {
		r.EachKey(func(key string) bool { return add(r, key) })
	}
	// A replica that has yet to apply a split shares its keys with the replica of the right half.
	if len(v.Keys) < limits.Keys {
		v.AllKeys = len(v.Keys)
	}
}

// recentRecords is how many log records a summary searches for recently written keys.
const recentRecords = 32

// recentKeys returns the keys written by the last records of tail, newest first. It may contain
// duplicates.
func recentKeys(tail []wal.Entry) (keys []string) {
	tail = tail[max(len(tail)-recentRecords, 0):]
	for _, e := range slices.Backward(tail) {
		writes := wal.WritesOf(wal.Inner(e.Record))
		for _, w := range writes[:min(len(writes), recentRecords)] {
			keys = append(keys, w.Key)
		}
	}
	return keys
}

func keyView(n *node.Node, k *participant.KeyView) view.Key {
	v := view.Key{
		Key: k.Name, Node: n.Name(), Older: k.Older, Intent: uint64(k.Intent),
		Value: k.IntentValue.Data, Deleted: k.IntentValue.Tombstone,
	}
	for _, ver := range k.Versions {
		v.Versions = append(v.Versions, versionView(n.Name(), k.Name, ver))
	}
	return v
}

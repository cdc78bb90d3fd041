package inspect

import (
	"cmp"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/diagnose"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/node"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/sim"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
)

// Changes returns the committed writes under prefix with timestamps above after. The list is
// complete for the same reason as a snapshot read (rule R2 in protocol.md): every committed
// write is present as a version or as an intent. With a limit above 0, it returns only that many
// writes, and none at or below the GC threshold.
func Changes(sched *scheduler.Scheduler, prefix string, after base.TS,
	limit int) (v view.Changes, err error) {
	if sched.World.Shared.Oracle.Source != nil {
		return v, view.Errorf(view.ErrUnsupported, "a change feed needs the timestamp oracle: with "+
			"clocks, a commit can appear below a position that was already read.")
	}
	span, last := base.PrefixSpan(prefix), sched.World.Shared.Oracle.Last()
	v.UpTo = uint64(last)
	endBefore := func(id base.TxnID, ts base.TS, key string) {
		if uint64(ts) <= v.UpTo && !mutant.Active(mutant.ChangesPassUndecided) {
			v.UpTo, v.Undecided, v.Key = uint64(ts)-1, uint64(id), key
		}
	}
	var replicas []*participant.Participant
	for _, d := range sched.World.Shared.Directory.Overlapping(span) {
		r, unsynced := sched.World.ReadableState(d.ID)
		if r == nil {
			return view.Changes{Key: max(prefix, d.Span.Lo, "\x00")}, unavailableError(sched, d.Node, d.ID)
		}
		// The right half of a split has no range until the directory lists it.
		right := base.Span{Lo: r.Span.Hi, Hi: d.Span.Hi}
		if r.Epoch > d.Epoch && right.Overlaps(span) {
			return view.Changes{Key: max(prefix, right.Lo)}, splitError(d.ID)
		}
		for _, in := range r.IntentsIn(span) {
			if ts, isKnown := percolatorOutcome(sched.World, &in); !isKnown {
				endBefore(in.Txn, in.Start, in.Writes[0].Key)
			} else if ts != 0 {
				v.List = appendIntents(v.List, r, &in, ts)
			}
		}
		for _, id := range unsynced { // a crash could still lose their versions (rule W4)
			if ts, committed, _ := r.Outcome(id); committed {
				endBefore(id, ts, "")
			}
		}
		replicas, v.Cut = append(replicas, r), max(v.Cut, uint64(r.GCThreshold()))
	}
	if limit > 0 {
		after = max(after, base.TS(v.Cut))
	}
	if v.UpTo <= uint64(after) {
		v.List = nil
		return v, nil
	}
	v.List = slices.DeleteFunc(v.List, func(c view.Change) bool {
		return c.TS <= uint64(after) || c.TS > v.UpTo
	})
	add := func(key string, w base.Version, old base.Value) {
		v.List = append(v.List, newChange(key, w, old))
	}
	for _, r := range replicas {
		if limit > 0 {
			r.FirstVersions(span, after, base.TS(v.UpTo), last, limit, add)
		} else {
			r.VersionsBetween(span, after, base.TS(v.UpTo), last, add)
		}
	}
	slices.SortFunc(v.List, func(a, b view.Change) int {
		return cmp.Or(cmp.Compare(a.TS, b.TS), cmp.Compare(a.Key, b.Key))
	})
	if limit > 0 {
		v.List = v.List[:min(limit, len(v.List))]
	}
	return v, nil
}

// percolatorOutcome returns what a request would find at the primary of Percolator locks (E3):
// their commit timestamp, or 0 if they will be rolled back. The feed cannot wait for such a
// request, because none may ever come (E2). isKnown is false for the intents of other protocols.
func percolatorOutcome(w *node.World, in *participant.Intents) (commitTS base.TS, isKnown bool) {
	if in.Primary == 0 {
		return 0, false
	}
	primary, unsynced := w.ReadableState(in.Primary)
	if primary == nil || slices.Contains(unsynced, in.Txn) {
		return 0, false
	}
	if commitTS, isDecided := primary.Decision(in.Txn, in.Start); isDecided {
		return commitTS, true
	}
	// Only DECIDE can commit the transaction, and only its coordinator sends that.
	isDecide := func(e *sim.Event) bool {
		m, is := e.Msg.(*msg.Decide)
		return is && m.Txn == in.Txn
	}
	return 0, in.IsExpired && w.Nodes[in.Coordinator].Coordinator(in.Txn) == nil &&
		w.Sim.Find(isDecide) == nil
}

// appendIntents appends the changes that intents of r will be once they are rolled forward.
func appendIntents(
	list []view.Change, r *participant.Participant, in *participant.Intents, commitTS base.TS,
) []view.Change {
	for _, w := range in.Writes {
		old, found := r.NewestVersion(w.Key)
		old.Value.Tombstone = old.Value.Tombstone || !found
		version := base.Version{TS: commitTS, Txn: in.Txn, Value: w.Value}
		list = append(list, newChange(w.Key, version, old.Value))
	}
	return list
}

func newChange(key string, w base.Version, old base.Value) view.Change {
	return view.Change{
		TS: uint64(w.TS), Txn: uint64(w.Txn), Key: key, Old: dataOf(old), New: dataOf(w.Value),
	}
}

// NewestVersion returns the last element of Versions(key), without visiting the others.
func NewestVersion(sched *scheduler.Scheduler, key string) (view.Version, bool) {
	for _, d := range sched.World.Shared.Directory.Overlapping(base.KeySpan(key)) {
		if r := participantOf(sched, d); r != nil {
			v, found := r.NewestVersion(key)
			return versionView(sched.World.Name(d.Node), key, v), found
		}
	}
	return view.Version{}, false
}

func unavailableError(sched *scheduler.Scheduler, n base.NodeID, r base.RangeID) error {
	e := view.Errorf(view.ErrUnavailable, "%v has no leader, so its changes cannot be read.", r)
	e.Outage = repair.Outage{LeaderlessRange: r.String()}
	if scheduler.IsDown(sched.World.Nodes[n]) {
		e.Message = sched.World.Name(n) + " is down, so its changes cannot be read."
		e.Outage = repair.Outage{DownNode: sched.World.Name(n)}
	}
	e.Node = sched.World.Name(n)
	w := sched.World
	need := repair.Need{Ranges: diagnose.RangeNames(r)}
	return diagnose.Explain(w, node.ExplainOutage(w, e), repair.Down, need)
}

// splitError returns the error for the changes of a range that is being split.
func splitError(r base.RangeID) error {
	e := view.Errorf(view.ErrUnavailable, "%v is being split, so its changes cannot be read.", r)
	e.Outage = repair.Outage{SplittingRange: r.String()}
	return e
}

func dataOf(v base.Value) *string {
	if v.Tombstone {
		return nil
	}
	return &v.Data
}

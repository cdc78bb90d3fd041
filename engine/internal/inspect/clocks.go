package inspect

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/scheduler"
	"conclave/engine/view"
)

// Clocks returns the clocks of all nodes, in order.
func Clocks(sched *scheduler.Scheduler) (views []view.Clock) {
	clocks := sched.World.Shared.Clocks
	for _, n := range sched.World.Members() {
		views = append(views, view.Clock{
			Node: n.Name(), Offset: view.Duration(clocks.Offset(n.ID)), Rate: clocks.Rate(n.ID),
			Physical: view.Duration(clocks.Physical(n.ID).Time()),
			Logical:  view.Duration(clocks.Logical(n.ID).Time()),
			LastTS:   uint64(clocks.LastTS(n.ID)),
		})
	}
	return views
}

// clockStats returns the counters of the features of time that are in use.
func clockStats(sched *scheduler.Scheduler) (views []view.Stat) {
	shared := &sched.World.Shared
	count := shared.Clocks.Counters
	if shared.Oracle.Source != nil {
		views = append(views,
			view.Stat{Name: view.StatUncertaintyRestarts, Value: count.UncertaintyRestarts},
			view.Stat{Name: view.StatCommitWaits, Value: count.CommitWaits})
	}
	if shared.Settings.LeaderLease > 0 || count.LeaseReads > 0 {
		views = append(views, view.Stat{Name: view.StatLeaseReads, Value: count.LeaseReads})
	}
	return views
}

// PercolatorLocks returns the Percolator locks of the live nodes, by node and transaction.
func PercolatorLocks(sched *scheduler.Scheduler) (views []view.PercolatorLock) {
	w := sched.World
	var deadlines map[uint64]base.Time // by timer handle
	for _, n := range w.Nodes[1:] {
		for _, r := range n.Participants() {
			for _, d := range r.InDoubt() {
				if !d.IsPercolator {
					continue
				}
				if deadlines == nil {
					deadlines = map[uint64]base.Time{}
					for _, e := range w.Sim.Timers() {
						deadlines[e.ID] = e.At
					}
				}
				v := view.PercolatorLock{
					Txn: uint64(d.Txn), Node: n.Name(), Key: d.FirstKey, IsPrimary: d.Anchor == r.ID,
					PrimaryNode: w.Name(w.Shared.Directory.NodeOf(d.Anchor)),
					TTL:         view.Duration(max(0, deadlines[d.TTLTimer]-w.Sim.Now())),
				}
				v.Decision, v.PrimaryKey = primaryState(w.CommittedState(d.Anchor), d.Txn)
				views = append(views, v)
			}
		}
	}
	return views
}

// IsAbandoned reports whether a transaction has expired Percolator locks, and can no longer commit
// before the next request that meets them rolls them back.
func IsAbandoned(sched *scheduler.Scheduler, id base.TxnID) bool {
	for _, n := range sched.World.Nodes[1:] {
		for _, r := range n.Participants() {
			d, isInDoubt := r.FindInDoubt(id)
			if !isInDoubt || !d.IsExpired {
				continue
			}
			locks := participant.Intents{
				Txn: id, Start: d.Start, Coordinator: d.Coordinator, Primary: d.Anchor, IsExpired: true,
			}
			if commitTS, isKnown := percolatorOutcome(sched.World, &locks); isKnown {
				return commitTS == 0
			}
		}
	}
	return false
}

// primaryState returns a transaction's decision at its primary, which may be nil, and the key of
// the primary lock if that still exists.
func primaryState(primary *participant.Participant, id base.TxnID) (decision, key string) {
	if primary == nil {
		return view.DecisionUnknown, ""
	}
	committed, known := realOutcome(primary, id)
	switch {
	case committed:
		return view.DecisionCommit, ""
	case known:
		return view.DecisionAbort, ""
	}
	lock, _ := primary.FindInDoubt(id)
	return view.DecisionUndecided, lock.FirstKey
}

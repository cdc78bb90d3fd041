package engine

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"conclave/engine/view"
)

// The following checks of TestViewsOfRandomRuns cover committed data.

func firstN[T any](list []T, n int) []T { return list[:min(n, len(list))] }

// newestValues returns the newest version of each key, unless that is a deletion.
func newestValues(versions []VersionView) (newest []VersionView) {
	for i, v := range versions {
		isNewest := i+1 == len(versions) || versions[i+1].Key != v.Key
		if isNewest && !v.Deleted {
			newest = append(newest, v)
		}
	}
	return newest
}

func (r *viewRun) isSynced() bool {
	return !slices.ContainsFunc(r.LiveNodes(), func(name string) bool { return int(r.node(name).syncedLSN) < len(r.node(name).log) })
}

// isDurable reports whether each range is served, and each record is synced and committed.
func (r *viewRun) isDurable() bool {
	return r.Counters().AllUp && r.isSynced() && !slices.ContainsFunc(r.Groups(), func(g GroupView) bool {
		return !g.Serves || slices.ContainsFunc(g.Copies, func(v ReplicaView) bool { return v.Last > g.Committed })
	})
}

func (r *viewRun) checkVersions() {
	all := r.VersionViews("")
	key := oneOf(r.workload, r.keys...)
	hasKey := func(v VersionView) bool { return v.Key == key }
	r.expect("the versions of one key", r.VersionViews(key), where(all, hasKey))
	newest, _ := r.NewestVersion(key)
	r.expect("the newest version", newest.CommitTS, lastOf(all, hasKey).CommitTS)

	after := oneOf(r.workload, all...).CommitTS
	later := where(all, func(v VersionView) bool { return v.CommitTS > after && isBetween(v.Key, "a2", "z1") })
	next, found := r.Cluster.Tooling().NextVersion("a2", "z1", after)
	r.expect("a span has a next version", found, later != nil)
	if found {
		byTS := func(a, b VersionView) int { return cmp.Compare(a.CommitTS, b.CommitTS) }
		r.expect("the next version is the oldest of all ranges", next, slices.MinFunc(later, byTS))
	}

	prefix := oneOf(r.workload, "", key[:1])
	limit := 1 + r.IntN(6)
	var keys []string
	var pairs, wantPairs []Pair
	for _, v := range newestValues(all) {
		wantPairs = append(wantPairs, Pair{Key: v.Key, Value: v.Value})
		if strings.HasPrefix(v.Key, prefix) {
			keys = append(keys, v.Key)
		}
	}
	r.expect("the first keys with a prefix and a value", r.Keys(prefix, limit), firstN(keys, limit))
	if r.isDurable() {
		r.EachValue(func(key, value string) { pairs = append(pairs, Pair{Key: key, Value: value}) })
		r.expect("EachValue", pairs, wantPairs)
	}
}

func (r *viewRun) checkChanges(prefix string) {
	all, err := r.Changes("", 0)
	if err != nil {
		r.require("a feed needs only the oracle and its ranges", !r.isDurable() || r.options.Settings.Timestamps != Oracle, err)
		return
	}
	if r.options.KeepVersions && !r.mayBreakAtomicity() && all.UpTo >= r.feed.UpTo {
		r.expect("a feed never changes up to UpTo", where(all.List, func(c Change) bool { return c.TS <= r.feed.UpTo }), r.feed.List)
		r.feed = all
	}
	for _, c := range all.List[max(0, len(all.List)-3):] {
		rest, _ := r.Changes("", c.TS)
		r.expect("a feed continues after its position", rest.List, where(all.List, func(o Change) bool { return o.TS > c.TS }))
	}
	if !r.isDurable() || r.PercolatorLocks() != nil {
		return
	}
	want := Changes{UpTo: r.LastTS()}
	for _, p := range r.preparedParts() {
		for _, w := range view.Items(p.Payload.Writes) {
			if start := r.txn(p.Txn).StartTS(); strings.HasPrefix(w.Key, prefix) && start <= want.UpTo {
				want = Changes{UpTo: start - 1, Undecided: p.Txn}
			}
		}
	}
	after := oneOf(r.workload, 0, oneOf(r.workload, all.List...).TS)
	want.List = where(changesOf(r.VersionViews("")), func(c Change) bool {
		return strings.HasPrefix(c.Key, prefix) && after < c.TS && c.TS <= want.UpTo
	})
	got, _ := r.Changes(prefix, after)
	r.expect("R2: a feed ends before the oldest intent", []uint64{got.UpTo, got.Undecided}, []uint64{want.UpTo, want.Undecided})
	if want.Undecided != 0 {
		span := lastOf(r.RangeViews(), func(v RangeView) bool { return isBetween(got.Key, v.From, v.To) })
		r.expect("a feed names the first intent of a range", got.Key, r.txn(want.Undecided).writesBetween(max(prefix, span.From), "")[0].Key)
	}
	r.expect("a feed has each version with the value before it", got.List, want.List)
	limit := 1 + r.IntN(5)
	first, _ := r.FirstChanges(prefix, after, limit)
	r.expect("a page of a feed begins above the GC threshold", first.List,
		firstN(where(want.List, func(c Change) bool { return c.TS > got.Cut }), limit))
	if !r.options.KeepVersions {
		byCut := func(a, b HistoryRange) int { return cmp.Compare(a.Cut, b.Cut) }
		r.expect("a feed has the highest GC threshold", all.Cut, slices.MaxFunc(r.History().State, byCut).Cut)
	}
}

func changesOf(versions []VersionView) (changes []Change) {
	values := map[string]*string{}
	for _, v := range versions {
		c := Change{TS: v.CommitTS, Txn: v.Txn, Key: v.Key, Old: values[v.Key]}
		if !v.Deleted {
			c.New = &v.Value
		}
		values[v.Key] = c.New
		changes = append(changes, c)
	}
	slices.SortStableFunc(changes, func(a, b Change) int { return cmp.Compare(a.TS, b.TS) })
	return changes
}

// checkSummaryKeys checks the keys of a node in an unreplicated cluster.
func (r *viewRun) checkSummaryKeys(got NodeSummary, limits SummaryLimits) {
	versions := where(r.VersionViews(""), func(v VersionView) bool { return v.Node == got.Node })
	locks, _ := r.LockViews(got.Node)
	waits := where(r.Waits(), func(w WaitView) bool { return w.Node == got.Node })
	busy := where(workloadKeys, func(key string) bool {
		return slices.ContainsFunc(locks, func(l LockView) bool { return l.Key == key }) ||
			slices.ContainsFunc(waits, func(w WaitView) bool { return w.Key == key })
	})
	r.expect("a summary counts the omitted keys in use", got.MoreBusy, max(0, len(busy)-limits.Keys))

	var listed []string
	var wantLocks []LockView
	for i, k := range got.Keys {
		r.require("a summary has each key once", !slices.Contains(listed, k.Key), got.Keys)
		r.expect("the keys in use come first", slices.Contains(busy, k.Key), i < len(busy))
		listed = append(listed, k.Key)
		own := where(versions, func(v VersionView) bool { return v.Key == k.Key })
		slices.Reverse(own)
		want := KeyView{Key: k.Key, Node: got.Node, Versions: firstN(own, limits.Versions), Older: max(0, len(own)-limits.Versions)}
		for _, l := range where(locks, func(l LockView) bool { return l.Key == k.Key }) {
			wantLocks = append(wantLocks, l)
			if l.Mode == view.LockIntent {
				w := r.txn(l.Txn).writesBetween(k.Key, "")[0]
				want.Intent = l.Txn
				want.Value, want.Deleted = w.Value, w.Deleted
			}
		}
		r.expect("a key has its newest versions and its intent", k, want)
	}
	r.expect("a summary has the locks of its keys", got.Locks, wantLocks)

	stored := where(workloadKeys, func(key string) bool {
		return slices.Contains(busy, key) || slices.ContainsFunc(versions, func(v VersionView) bool { return v.Key == key })
	})
	r.expect("a summary counts the keys of all ranges", got.AllKeys, len(stored))
	r.expect("a summary omits no key within its limit", len(listed), min(limits.Keys, len(stored)))
	order := slices.Clone(firstN(listed, len(busy)))
	records, _ := r.Records(got.Node, 32)
	for _, record := range slices.Backward(records) {
		for _, w := range view.Items(record.Payload.Writes) {
			if slices.Contains(stored, w.Key) && !slices.Contains(order, w.Key) {
				order = append(order, w.Key)
			}
		}
	}
	r.expect("recently written keys follow, newest first", firstN(listed, len(order)), firstN(order, limits.Keys))
}

// checkReplicaSummary checks that a node shows the keys of all its replicas, and only a leader's locks.
func (r *viewRun) checkReplicaSummary(node string) {
	got, _ := r.Cluster.Tooling().ReplicaSummary(node, SummaryLimits{Keys: 99, Versions: 1})
	locks, _ := r.LockViews(node)
	r.expect("a follower has no locks", len(got.Locks), len(where(locks, func(l LockView) bool { return l.Key[0] != '[' })))
	r.expect("a replica lists the keys that it counts", len(got.Keys), got.AllKeys)
	for _, v := range newestValues(r.VersionViews("")) {
		replicas := r.ReplicaViews(v.Key)
		own := lastOf(replicas, func(o ReplicaView) bool { return o.Node == node })
		isBehind := slices.ContainsFunc(replicas, func(o ReplicaView) bool { return o.Last > own.Committed })
		if r.isUp(node) && !isBehind {
			v.Node = node
			r.expect("a replica shows its keys", lastOf(got.Keys, func(k KeyView) bool { return k.Key == v.Key }).Versions, []VersionView{v})
		}
	}
}

// checkInvariants sets invariants at the end of a run, which makes them replay all decisions.
func (r *viewRun) checkInvariants() {
	if !r.isDurable() || r.InDoubt() != nil || r.mayBreakAtomicity() {
		return
	}
	for _, span := range []HistoryRange{{}, {Lo: "a2", Hi: "z"}} {
		invariant := Invariant{Name: "from " + span.Lo, Range: span}
		for _, v := range newestValues(r.VersionViews("")) {
			if n, _ := strconv.ParseInt(v.Value, 10, 64); isBetween(v.Key, span.Lo, span.Hi) {
				invariant.Sum += n
			}
		}
		err := r.SetInvariant(invariant)
		r.require("an invariant adds up the committed values", err == nil, err)
		invariant.Sum++
		r.expect("an invariant replaces the one of its name", errors.Is(r.SetInvariant(invariant), ErrInvariant), true)
	}
}

// The following checks of TestViewsOfRandomRuns cover locks, queues and deadlocks.

func isSnapshotRead(w WaitView) bool { return w.Request == view.MsgRead || w.Request == view.MsgScan }

// waitEvent returns the event with which a request has joined its queue.
func (r *viewRun) waitEvent(w WaitView) *TraceView {
	return lastOf(r.eventsOf[w.Txn], func(e *TraceView) bool { return e.EventKind() == TraceWait && e.Key() == w.Key })
}

// queueOf returns the requests that wait at a key, in the order of rules L1, L7 and L10.
func (r *viewRun) queueOf(waits []WaitView, node, key string) []WaitView {
	queue := where(waits, func(w WaitView) bool { return w.Node == node && w.Key == key })
	locks, _ := r.LockViews(node)
	positionOf := func(w WaitView) int {
		seq := r.waitEvent(w).Seq
		// The trace has no modes. The holder of an exclusive lock waits for a read intent, and not for an upgrade.
		isExclusive := func(l LockView) bool { return l.Key == key && l.Txn == w.Txn && l.Mode == view.LockExclusive }
		if slices.ContainsFunc(locks, isExclusive) {
			return int(seq)
		}
		return r.queuePosition[seq]
	}
	slices.SortFunc(queue, func(a, b WaitView) int {
		return cmp.Or(cmp.Compare(r.txn(b.Txn).options.Priority, r.txn(a.Txn).options.Priority),
			cmp.Compare(positionOf(a), positionOf(b)))
	})
	return queue
}

func (r *viewRun) checkLocks() {
	if r.Replicas() > 1 { // the trace does not show that a leader has dropped its locks
		return
	}
	waits := r.Waits()
	var want []LockView
	add := func(l LockView, queue []WaitView) {
		for _, w := range queue {
			l.Waiters = append(l.Waiters, fmt.Sprint("T", w.Txn))
		}
		want = append(want, l)
	}
	for name, n := range r.nodes {
		for l := range n.locks {
			add(LockView{Node: name, Key: l.key, Txn: l.txn}, r.queueOf(waits, name, l.key))
		}
	}
	for _, p := range r.preparedParts() {
		for _, w := range view.Items(p.Payload.Writes) {
			add(LockView{Node: p.Node, Key: w.Key, Txn: p.Txn, Mode: view.LockIntent}, r.queueOf(waits, p.Node, w.Key))
		}
		for _, span := range view.Items(p.Payload.Reads) {
			l := LockView{Node: p.Node, Key: span.From, Txn: p.Txn, Mode: view.LockReadIntent}
			queue := r.queueOf(waits, p.Node, span.From)
			if span.To != span.From+"\x00" {
				l.Key = fmt.Sprintf("[%s, %s)", span.From, span.To)
				queue = where(waits, func(w WaitView) bool { return !isSnapshotRead(w) && isBetween(w.Key, span.From, span.To) })
			}
			add(l, queue)
		}
	}
	got, _ := r.LockViews("")
	previous := map[string]string{} // by node
	for i, l := range got {
		if slices.Contains(workloadKeys, l.Key) {
			r.require("the locks of a node are in key order", previous[l.Node] <= l.Key, got)
			previous[l.Node] = l.Key
		}
		if l.Mode == view.LockShared || l.Mode == view.LockExclusive {
			got[i].Mode = "" // the trace has no modes
		}
	}
	order := func(a, b LockView) int {
		return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Txn, b.Txn), cmp.Compare(a.Mode, b.Mode))
	}
	slices.SortFunc(got, order)
	slices.SortFunc(want, order)
	r.expect("LOCKS has the grants and the prepared keys, with their queues", got, want)
}

// holdersOf returns the transactions that hold the key of a request. writer is the one with an intent
// or an exclusive lock, or 0.
func (r *viewRun) holdersOf(w WaitView, parts []TraceView) (holders []HolderView, writer uint64) {
	add := func(txn uint64, isPrepared bool) {
		h := HolderView{Txn: txn, Coordinator: r.txn(txn).options.Node, Prepared: isPrepared}
		if txn != w.Txn && !slices.Contains(holders, h) {
			holders = append(holders, h)
		}
	}
	locks, _ := r.LockViews(w.Node)
	for _, l := range where(locks, func(l LockView) bool { return l.Key == w.Key && l.Mode != view.LockReadIntent }) {
		if l.Mode == view.LockIntent || !isSnapshotRead(w) {
			add(l.Txn, l.Mode == view.LockIntent)
		}
		if l.Mode != view.LockShared {
			writer = l.Txn
		}
	}
	for _, p := range parts {
		for _, span := range view.Items(p.Payload.Reads) {
			if isBetween(w.Key, span.From, span.To) && !isSnapshotRead(w) {
				add(p.Txn, true)
			}
		}
	}
	return holders, writer
}

func (r *viewRun) checkWaits() {
	if r.Replicas() > 1 && r.hasFaults {
		return
	}
	waits, parts := r.Waits(), r.preparedParts()
	edges := map[uint64][]uint64{}
	for _, w := range waits {
		holders, writer := r.holdersOf(w, parts)
		byTxn := func(a, b HolderView) int { return cmp.Compare(a.Txn, b.Txn) }
		slices.SortFunc(holders, byTxn)
		r.expect("a request lists all holders of its key", slices.SortedFunc(slices.Values(w.Holders), byTxn), holders)
		r.expect("a request has the kind that was queued", w.Request, r.waitEvent(w).WaitingRequest())
		var blockers []uint64
		if w.Shared && writer == 0 {
			queue := r.queueOf(waits, w.Node, w.Key)
			for _, ahead := range queue[:slices.IndexFunc(queue, func(o WaitView) bool { return o.Txn == w.Txn })] {
				if !ahead.Shared && !isSnapshotRead(ahead) {
					blockers = append(blockers, ahead.Txn)
				}
			}
			r.expect("L7: a shared request is behind the first exclusive one", []uint64{w.Behind}, firstN(blockers, 1))
		} else {
			for _, h := range holders {
				blockers = append(blockers, h.Txn)
			}
		}
		r.require("L1: a request that nothing blocks is served", blockers != nil, w)
		edges[w.Txn] = append(edges[w.Txn], blockers...)
		if !r.hasFaults && r.IsQuiescent() {
			r.checkPrevention(w, blockers)
		}
	}
	if !r.hasFaults && r.IsQuiescent() {
		r.checkBlockedClients(waits, edges)
	}
}

// isOlder compares the ages of two transactions (rule L17).
func (r *viewRun) isOlder(a, b uint64) bool {
	ageA, ageB := cmp.Or(r.txn(a).options.RetryOf, a), cmp.Or(r.txn(b).options.RetryOf, b)
	return ageA < ageB || (ageA == ageB && a > b)
}

func (r *viewRun) checkPrevention(w WaitView, blockers []uint64) {
	for _, id := range blockers {
		policy := r.options.Settings.Deadlock
		switch {
		case r.txn(id).op.Kind.Commits():
		case policy == WaitDie:
			r.expect("L14: only an older transaction waits", r.isOlder(w.Txn, id), true)
		case policy == WoundWait:
			r.expect("L15: only a younger transaction waits", r.isOlder(id, w.Txn), true)
		}
	}
}

// checkBlockedClients checks the wait-for graph of a cluster without faults or pending events.
func (r *viewRun) checkBlockedClients(waits []WaitView, edges map[uint64][]uint64) {
	for _, x := range r.open {
		if x.State() != view.TxnWaiting || edges[x.ID()] == nil {
			continue
		}
		wait, _ := x.ticket.Waits()
		w := lastOf(waits, func(w WaitView) bool { return w.Txn == x.ID() && w.Key == wait.Key })
		isHolder := slices.ContainsFunc(w.Holders, func(h HolderView) bool { return h.Txn == wait.Txn })
		r.expect("a ticket names a present holder of its key", isHolder, true)
		reached := slices.Clone(edges[x.ID()])
		for i := 0; i < len(reached); i++ {
			reached = append(reached, where(edges[reached[i]], func(id uint64) bool { return !slices.Contains(reached, id) })...)
		}
		r.require("L3: no wait-for cycle remains", !slices.Contains(reached, x.ID()), edges)
	}
}

func (r *viewRun) checkVictim(e *TraceView) {
	if e.EventKind() != TraceDeadlock {
		return
	}
	victim := r.txn(e.Txn)
	isByPriority := false
	cycle := view.Items(e.Payload.Path)
	for i, id := range cycle {
		order := cmp.Compare(r.txn(id).options.Priority, victim.options.Priority)
		isByPriority = isByPriority || order > 0
		if id != e.Txn {
			r.expect("L3: the victim is the youngest of the lowest priority", order > 0 || (order == 0 && r.isOlder(id, e.Txn)), true)
		} else if err, is := victim.result.Err.(*Error); is && err.Kind == ErrDeadlock {
			r.expect("DEADLOCK names the transaction that the victim waits for", err.Other, cycle[(i+1)%len(cycle)])
		}
	}
	r.expect("a deadlock says whether a priority chose its victim", e.Reason() != "", isByPriority)
}

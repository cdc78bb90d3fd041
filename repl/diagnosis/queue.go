package diagnosis

import (
	"cmp"
	"maps"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/waitfor"
	"conclave/explain/why"
	"conclave/util/text/phrase"
)

// This file writes the sentences of WHY on the queue of a key, from the lock table as it is now.

// explainPriorities says how priorities affect a wait: which waiters are ahead because theirs is
// higher, and that a holder of a lower priority keeps its lock.
func (e *explanation) explainPriorities(wait *engine.WaitView) {
	priorities := e.priorities()
	rank := priorities.rank
	var ahead []uint64
	for _, other := range e.queuedAhead(wait) {
		if rank(other.Txn) > rank(wait.Txn) {
			ahead = append(ahead, other.Txn)
		}
	}
	name := e.name(wait.Txn)
	if n := len(ahead); n > 0 {
		e.addf("%s has %s priority, so %s %s ahead of it in the queue.", name, cmp.Or(priorities[wait.Txn], "normal"),
			e.listTxns(ahead), phrase.Form(n, "is", "are"))
	}
	// The priority of a prepared holder is unknown once its coordinator has crashed.
	if holder := wait.Holders[0]; !holder.Prepared && rank(holder.Txn) < rank(wait.Txn) {
		e.addf("%s has a higher priority than %s, but a priority takes no lock away from its holder.",
			name, e.name(holder.Txn))
	}
}

// priorities has the priority of each transaction, which is "" if it is normal.
type priorities map[uint64]string

func (p priorities) rank(txn uint64) int { return slices.Index([]string{"low", "", "high"}, p[txn]) }

func (e *explanation) priorities() priorities {
	all := priorities{}
	for _, v := range e.Cluster.TxnViews() {
		all[v.Txn] = v.Priority
	}
	return all
}

// explainOtherBlockers names the transactions that must end before a wait does, apart from the first holder.
func (e *explanation) explainOtherBlockers(wait *engine.WaitView) {
	var holders []uint64
	isHolder := map[uint64]bool{}
	for _, h := range wait.Holders {
		if !isHolder[h.Txn] {
			isHolder[h.Txn] = true
			holders = append(holders, h.Txn)
		}
	}
	if others := holders[1:]; len(others) > 0 {
		e.addf("%s must end too, because %s %s as well.", e.listTxns(others),
			phrase.Form(len(others), "it holds", "they hold"), e.quoteKey(wait.Key))
	}
	var ahead []uint64
	for _, other := range e.queuedAhead(wait) {
		conflicts := !other.Shared || !wait.Shared
		if conflicts && other.Request == view.MsgLock && !isHolder[other.Txn] {
			ahead = append(ahead, other.Txn)
		}
	}
	if len(ahead) > 0 {
		e.explainNextHolders(wait, ahead)
	}
}

// explainNextHolders says what becomes of the requests that are ahead of a waiting one. Wait-die and wound-wait
// compare the ages again whenever the key gets a new holder (rule L16), which can abort any of them.
func (e *explanation) explainNextHolders(wait *engine.WaitView, ahead []uint64) {
	queue := append(slices.Clone(ahead), wait.Txn)
	for i, first := range ahead {
		next := queue[i+1]
		var effect string
		switch {
		case e.Deadlock == engine.WaitDie && e.isOlder(first, next):
			effect = "the younger " + e.name(next) + " dies"
		case e.Deadlock == engine.WoundWait && e.isOlder(next, first):
			effect = "the older " + e.name(next) + " wounds it"
		default:
			continue
		}
		e.addf("%s %s ahead in the queue; if %s gets the lock and blocks %s, %s.", e.listTxns(ahead),
			phrase.Form(len(ahead), "is", "are"), e.name(first), e.name(next), effect)
		return
	}
	// If the holder commits a write, a request with an older snapshot is refused the lock (rule L2).
	if e.modelOf(wait.Holders[0].Txn).HasWritten(wait.Key) && e.modelOf(ahead[0]).KeepsSnapshot() {
		e.addf("%s %s ahead in the queue, and must end too.", e.listTxns(ahead), phrase.Form(len(ahead), "is", "are"))
		return
	}
	e.addf("Then %s the lock first, and must end too.", e.listTxns(ahead)+phrase.Form(len(ahead), " gets", " get"))
}

// queuedAhead returns the requests that are served before a waiting one, in order. A plain read waits for no other
// request, and delays none. An upgrade is served as soon as the other holders have gone (rules L7, L10).
func (e *explanation) queuedAhead(wait *engine.WaitView) (ahead []engine.WaitView) {
	locks, _ := e.Cluster.LockViews(wait.Node)
	lock := findView(locks, func(l engine.LockView) bool { return l.Key == wait.Key })
	isUpgrade := slices.ContainsFunc(locks, func(l engine.LockView) bool { return l.Txn == wait.Txn && l.Key == wait.Key })
	if lock == nil || isUpgrade || isPlainRead(wait) {
		return nil
	}
	requests := map[string]engine.WaitView{}
	for _, other := range e.Cluster.Waits() {
		if other.Node == wait.Node && other.Key == wait.Key {
			requests[phrase.Txn(other.Txn)] = other
		}
	}
	for _, name := range lock.Waiters {
		other := requests[name]
		if other.Txn == wait.Txn {
			break
		}
		if !isPlainRead(&other) {
			ahead = append(ahead, other)
		}
	}
	return ahead
}

// describeQueues names the requests that are queued at the locks of a holder, as in "T2 waits for it; T3 is
// queued behind T2".
func (e *explanation) describeQueues(holder uint64, locks []engine.LockView) string {
	isLocked := map[string]bool{}
	for _, l := range locks {
		isLocked[l.Key] = true
	}
	blockers := map[string]uint64{} // the holder, or else the request that is ahead
	for _, wait := range e.Cluster.Waits() {
		if slices.Contains(waitfor.Blockers(&wait), holder) {
			blockers[phrase.Txn(wait.Txn)] = holder
		} else if wait.Behind != 0 && isLocked[wait.Key] {
			blockers[phrase.Txn(wait.Txn)] = wait.Behind
		}
	}
	waiters := map[uint64][]string{}
	for _, l := range locks {
		for _, name := range l.Waiters {
			if blocker, isBlocked := blockers[name]; isBlocked {
				waiters[blocker] = append(waiters[blocker], name)
				delete(blockers, name)
			}
		}
	}
	text := "no transaction waits for it"
	if names := waiters[holder]; names != nil {
		text = phrase.Who(names, "waits", "wait") + " for it"
	}
	delete(waiters, holder)
	for _, ahead := range slices.Sorted(maps.Keys(waiters)) {
		text += "; " + phrase.Who(waiters[ahead], "is", "are") + " queued behind " + phrase.Txn(ahead)
	}
	return text
}

// contendersFor returns the transactions that hold a key now, and then those that are queued for it.
func (e *explanation) contendersFor(key string) (txns []uint64) {
	locks, _ := e.Cluster.LockViews("")
	var queue []string
	isHolder := map[uint64]bool{}
	for _, l := range locks {
		if l.Key == key {
			isHolder[l.Txn] = true
			txns = append(txns, l.Txn)
			queue = l.Waiters
		}
	}
	for _, name := range queue {
		if txn, _ := phrase.ParseTxn(name); !isHolder[txn] {
			txns = append(txns, txn)
		}
	}
	return txns
}

func isPlainRead(wait *engine.WaitView) bool {
	return wait.Request == view.MsgRead || wait.Request == view.MsgScan
}

// isOlder compares the ages of two transactions. A retry has the age of its first attempt (rule L17).
func (e *explanation) isOlder(txn, other uint64) bool {
	if c, isEngine := e.Cluster.(*engine.Cluster); isEngine {
		return c.Tooling().IsOlder(txn, other)
	}
	return txn < other
}

// addRuleOfWait adds the rule by which the deadlock policy lets a request wait.
func (e *explanation) addRuleOfWait(wait *engine.WaitView) {
	facts := why.Wait{Policy: e.Deadlock, IsBehindRequest: wait.Behind != 0}
	if isPlainRead(wait) {
		locks, _ := e.describeLocks(wait.Txn)
		facts.ReadsWithoutLocks = locks == ""
	}
	for _, blocker := range waitfor.Blockers(wait) {
		if e.isOlder(blocker, wait.Txn) {
			facts.HasOlderBlocker = true
		} else {
			facts.HasYoungerBlocker = true
		}
	}
	facts.HasPreparedBlocker = wait.Behind == 0 && wait.Holders[0].Prepared
	if rule := why.RuleOfWait(facts); rule != "" {
		e.addParagraph(rule)
	}
}

package fuzz

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

const (
	covShared = "a lock had several holders"
	covLocked = "a statement returned LOCKED"
	covUndone = "ROLLBACK TO undid a write"
)

// This scenario covers shared locks, locking reads, lock timeouts and savepoints.
var lockScenario = &scenario{
	name: "locks", events: []string{covShared, covLocked, covUndone},
	plan: func(p *plan, _ *rand.Rand) { p.locks = true },
	setup: func(p *plan, r *rand.Rand, lines []string) []string {
		lines = maybeReplicate(p, r, lines)
		return append(lines, "SET lock-timeout "+[]string{"0s", "30ms", "1s"}[r.IntN(3)])
	},
	begin: beginLocking,
	checkers: checkers{func() checker {
		c := &lockChecker{savepoints: map[string][]savepoint{}, undone: map[[2]string]bool{}}
		return checker{onResult: c.onResult, onEnd: c.onEnd}
	}},
}

// maybeReplicate sets REPLICAS 3 in half of the clusters that have enough nodes.
func maybeReplicate(p *plan, r *rand.Rand, lines []string) []string {
	if p.nodes >= 3 && r.IntN(2) == 0 {
		return withReplicas(lines, 3)
	}
	return lines
}

// beginLocking plans a transaction of locking statements and returns its BEGIN. In 250 of 1000
// cases it returns "", which asks for an ordinary transaction.
func beginLocking(c *client) string {
	if c.chance(250) {
		return ""
	}
	for range 2 + c.IntN(6) {
		c.remaining = append(c.remaining, c.lockingStatement)
	}
	return "BEGIN ON " + c.anyNode() +
		c.oneOf("", " READ COMMITTED", " READ COMMITTED", " SERIALIZABLE") +
		c.oneOf("", "", " PESSIMISTIC")
}

// lockingStatement returns a random statement for a transaction begun by beginLocking.
func (c *client) lockingStatement() string {
	switch n := c.IntN(12); {
	case n < 4:
		return c.read() + c.oneOf(" FOR SHARE", " FOR SHARE", " FOR UPDATE") +
			c.oneOf("", "", " NOWAIT", " SKIP LOCKED")
	case n < 5:
		return "LOCK " + c.scratchKey() + c.oneOf("", " SHARED") + c.oneOf("", " NOWAIT")
	case n < 7:
		name := c.oneOf("s", "t")
		c.remaining = append(c.remaining, c.write, c.read, func() string {
			return c.oneOf("ROLLBACK TO ", "ROLLBACK TO ", "RELEASE ") + name
		})
		return "SAVEPOINT " + name
	case n < 8:
		return c.read()
	}
	return c.write()
}

// lockChecker checks mutual exclusion of locks, and tracks savepoints.
type lockChecker struct {
	savepoints map[string][]savepoint // by transaction
	undone     map[[2]string]bool     // a transaction, and a key that it had written at a ROLLBACK TO
	held       []lockedRead
}

type savepoint struct {
	name  string
	wrote map[string]bool
}

// lockedRead records a key that a transaction read under a lock, and the timestamp of the key's
// newest version at that time.
type lockedRead struct {
	by  *txnEntry
	key string
	ts  uint64
	// lastSeenTS is the timestamp of the key's newest version at the transaction's latest operation.
	lastSeenTS uint64
}

// wasHeldAt reports whether the key's version at ts was written between the read and its transaction's
// commit.
func (h lockedRead) wasHeldAt(sim *simulation, ts uint64) bool {
	// Under protocol none, a range releases its locks before the last one commits.
	if ts <= h.ts || h.by.commitTS == 0 || h.by.isSplit {
		return false
	}
	// Skewed local clocks order only the versions of one key (rule K3). A writer that has waited for the
	// lock can get a lower timestamp than the holder.
	if sourceOf(sim) == engine.LocalClocks && !sim.clocks.isWithinBound(sim) {
		return ts <= h.lastSeenTS
	}
	return ts < h.by.commitTS
}

func (c *lockChecker) onResult(sim *simulation, r *session.Result) {
	op, isOp := session.OpOf(r.Stmt)
	// The ledger records what clients were told. t is nil outside a transaction.
	t := sim.ledger.open[r.Session]
	if isOp && t != nil && r.Status == session.OK {
		c.observeLockedKeys(sim, t)
	}
	switch {
	// The statement is not an operation of a transaction.
	case !isOp:
	case r.Status == session.Waiting:
		// Here a nonzero IfLocked is NOWAIT or SKIP LOCKED, which must not wait for a lock holder.
		if op.IfLocked != 0 && r.WaitsFor.Txn != 0 {
			sim.fail("NOWAIT", "%s waits for %s", r.Statement, phrase.Txn(r.WaitsFor.Txn))
		}
	case r.Error != nil && r.Error.Code == errcode.Locked:
		sim.covered[covLocked]++
	case r.Error != nil && r.Error.Code == errcode.Deadlock && op.IfLocked != 0 &&
		!sim.ledger.settingsUsed["deadlock wound-wait"]: // a wound is for the locks that it holds
		sim.fail("NOWAIT", "%s is aborted as a deadlock victim", r.Statement)
	// A failed or autocommitted statement leaves no lock or savepoint to track.
	case r.Error != nil || t == nil:
	case op.Kind.OnSavepoint():
		c.applySavepoint(sim, t, op)
	case op.Locks():
		c.recordLocks(sim, t, r)
	}
}

// observeLockedKeys records the newest version of each key that an open transaction has locked.
func (c *lockChecker) observeLockedKeys(sim *simulation, t *txnEntry) {
	for i, h := range c.held {
		if h.by == t {
			newest, _ := sim.Cluster().NewestVersion(h.key)
			c.held[i].lastSeenTS = max(h.lastSeenTS, newest.CommitTS)
		}
	}
}

// applySavepoint mirrors SAVEPOINT, ROLLBACK TO and RELEASE on the transaction's set of written
// keys. op.Key is the savepoint's name.
func (c *lockChecker) applySavepoint(sim *simulation, t *txnEntry, op engine.Op) {
	stack := c.savepoints[t.txn]
	if op.Kind == engine.OpSavepoint {
		c.savepoints[t.txn] = append(stack, savepoint{op.Key, maps.Clone(t.wrote)})
		return
	}
	for i, point := range slices.Backward(stack) {
		if point.name != op.Key {
			continue
		}
		c.savepoints[t.txn] = stack[:i]
		if op.Kind == engine.OpRollbackTo {
			if sim.ledger.settingsUsed["dialect postgres"] { // there it releases locks
				c.held = slices.DeleteFunc(c.held, func(h lockedRead) bool { return h.by == t })
			}
			for key := range t.wrote {
				c.undone[[2]string{t.txn, key}] = true
			}
			sim.covered[covUndone] += min(1, len(t.wrote)-len(point.wrote))
			c.savepoints[t.txn], t.wrote = stack[:i+1], maps.Clone(point.wrote)
		}
		return
	}
	sim.fail("savepoint", "%s has no savepoint %s, but the statement succeeded", t.txn, op.Key)
}

// recordLocks records the keys that a statement locked, and checks that an exclusive lock or write
// intent has only one holder.
func (c *lockChecker) recordLocks(sim *simulation, t *txnEntry, r *session.Result) {
	pairs := r.Pairs
	if get, is := r.Stmt.(lang.Get); is && !r.Value.Null {
		pairs = []session.Pair{{Key: get.Key}}
	}
	for _, pair := range pairs {
		if all := sim.Cluster().VersionViews(pair.Key); len(all) > 0 {
			c.held = append(c.held, lockedRead{by: t, key: pair.Key, ts: all[len(all)-1].CommitTS})
		}
	}
	locks, _ := sim.Cluster().LockViews("")
	locks = slices.DeleteFunc(locks, func(l engine.LockView) bool {
		return l.Mode == view.LockReadIntent
	})
	// The holders of one key are adjacent in the list.
	for i := 1; i < len(locks); i++ {
		switch x, y := locks[i-1], locks[i]; {
		case x.Key != y.Key || x.Node != y.Node:
		case x.Mode == view.LockShared && y.Mode == view.LockShared:
			sim.covered[covShared]++
		default:
			sim.fail("lock", "%s is held by %s (%s) and %s (%s)",
				x.Key, phrase.Txn(x.Txn), x.Mode, phrase.Txn(y.Txn), y.Mode)
		}
	}
}

// onEnd checks that no key was written between being locked and the commit of the lock holder, and
// that no write undone by ROLLBACK TO is visible.
func (c *lockChecker) onEnd(sim *simulation) {
	// A heuristic decision (RESOLVE) is allowed to damage data.
	if sim.ledger.heuristicUsed {
		return
	}
	for _, v := range sim.Cluster().VersionViews("") {
		wrote := fmt.Sprintf("%s wrote %s @%d", phrase.Txn(v.Txn), v.Key, v.CommitTS)
		if t := sim.ledger.byTxn[phrase.Txn(v.Txn)]; t != nil && c.undone[[2]string{t.txn, v.Key}] &&
			!t.wrote[v.Key] {
			sim.fail("savepoint", "%s, but had rolled that write back", wrote)
		}
		for _, h := range c.held {
			if h.key == v.Key && h.wasHeldAt(sim, v.CommitTS) {
				sim.fail("lock", "%s while %s held its lock", wrote, h.by.txn)
			}
		}
	}
}

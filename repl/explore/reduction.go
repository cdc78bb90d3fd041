package explore

import (
	"slices"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/engine/safety"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
)

// This file is the script's side of partial-order reduction. The engine decides whether a
// transition commutes with all others, but it cannot know the statements that are still to come.
// They are summarized for it in an engine.PendingInput.

// findIndependent returns an enabled transition that commutes with everything that can happen
// before it, if there is one. The search then takes only that transition (partial-order reduction).
func (run *runner) findIndependent() (tr transition, found bool) {
	if run.reductions.On {
		if tr, found = run.findFailing(); found {
			return tr, true
		}
	}
	// With two or more crashes left, any node may crash, so nothing is independent.
	if run.limits.crashes-run.used.crashes > 1 || run.mayCancel() {
		return tr, false
	}
	p := run.pendingInput()
	for i := range run.threads {
		if run.canRunNext(i) && run.isNextIndependent(i, p) {
			return transition{kind: runStatement, thread: uint8(i)}, true
		}
	}
	if m, found := run.cluster.Explorer().FirstIndependent(p); found {
		return pack(m, run.program.names), true
	}
	return tr, false
}

// mayCancel reports whether a client may cancel its current or next statement with ROLLBACK. The
// result of that ROLLBACK depends on how far the statement has got, so the order of all its events
// matters, even that of a log sync (rule W4 in docs/internals/protocol.md).
func (run *runner) mayCancel() bool {
	for i := range run.threads {
		t := &run.threads[i]
		rest := run.program.threads[i].stmts[t.next:]
		if len(rest) > 0 && t.busy && rollsBack(&rest[0]) || len(rest) > 1 && rollsBack(&rest[1]) {
			return true
		}
	}
	return false
}

func rollsBack(st *step) bool {
	_, is := st.Node.(lang.Rollback)
	return is
}

// pendingInput summarizes the statements and faults that are still to come: the keys that will be
// accessed (Claims), whether a message may be lost or duplicated (Lossy), and the node that may
// crash (Victim).
func (run *runner) pendingInput() *engine.PendingInput {
	p := &run.pendingBuf
	*p = engine.PendingInput{
		Claims: p.Claims[:0],
		Lossy:  run.isLossy(),
	}
	if run.crashTarget != 0 {
		p.Victim = run.program.names.Name(int(run.crashTarget))
	}
	for i := range run.threads {
		t := &run.threads[i]
		txn := uint64(0)
		if t.open {
			txn = run.txnOf(i)
		}
		rest := run.program.threads[i].stmts[t.next:]
		for k := range rest {
			txn = rest[k].addClaims(p, i, txn)
		}
	}
	return p
}

// footprint is the part of a statement's effect that is the same in every state.
type footprint struct {
	op               engine.Op          // zero unless the statement is a single operation
	accesses         []engine.KeyAccess // a zero span stands for all keys
	boundary         lang.Boundary
	mayBeIndependent bool // it can be independent inside an open transaction
}

// computeFootprint sets the footprint. locksReads means that the statement may run under two-phase locking.
func (st *step) computeFootprint(locksReads bool) {
	st.KeepText() // caches the statement's canonical text, which every execution needs
	st.boundary = lang.BoundaryOf(st.Node)
	ops, mayAccessAny := session.AccessOf(st.Node)
	for _, op := range ops {
		// A lock conflicts as a write does, and can be on a wait-for cycle.
		writes := locksReads || op.Locks() || !operation.Of(op.Kind).OnlyReads()
		access := engine.KeyAccess{From: op.Key, To: op.Key + "\x00", Writes: writes}
		if op.Kind == engine.OpScan {
			access.To = op.To
		}
		st.accesses = append(st.accesses, access)
	}
	if mayAccessAny {
		st.accesses = append(st.accesses, engine.KeyAccess{Writes: true})
	}
	st.op, _ = session.OpOf(st.Node)
	if _, commits := st.Node.(lang.Commit); commits {
		st.op = engine.Op{Kind: engine.OpCommit}
	}
	st.mayBeIndependent = st.op.Kind != 0 && len(st.before) == 0 && lang.CheckLimits(st.Node) == ""
}

// writes reports whether the statement may write or lock a key.
func (f *footprint) writes() bool {
	return slices.ContainsFunc(f.accesses, func(a engine.KeyAccess) bool { return a.Writes })
}

// addClaims adds to p what the statement will do: the keys that it accesses (Claims), whether it
// allocates a timestamp (Draws), and whether it may cancel a waiting statement (Fickle). txn is the
// transaction that is open before the statement, or 0; the result is the one that is open after it.
func (st *step) addClaims(p *engine.PendingInput, client int, txn uint64) uint64 {
	for _, c := range st.accesses {
		c.Txn, c.Client = txn, client
		p.Draws, p.Claims = p.Draws || txn == 0, append(p.Claims, c)
	}
	p.Draws = p.Draws || st.boundary.Begins
	p.Fickle = p.Fickle || rollsBack(st)
	if st.boundary.Ends {
		return 0
	}
	return txn
}

// isNextIndependent reports whether the next statement of session i is an independent transition.
func (run *runner) isNextIndependent(i int, p *engine.PendingInput) bool {
	t := &run.threads[i]
	st := &run.program.threads[i].stmts[t.next]
	return t.open && !t.mustRollBack && st.mayBeIndependent &&
		run.cluster.Explorer().OpIndependent(run.txnOf(i), st.op, p)
}

// isReducible reports whether partial-order reduction applies: the program only runs transactions,
// with no faults or range changes of its own.
func (p *Program) isReducible() bool {
	if p.missingRule() != safety.Nothing {
		return false // the reductions rely on the rules, such as that a prepared transaction guards its keys
	}
	for _, st := range p.setup {
		if set, is := st.Node.(lang.Set); is && set.Name == "lock-timeout" {
			return false // a wait can time out at any moment
		}
		if lang.RowOf(st.Node).Does.Has(trait.ForcesOutcome | trait.DisturbsMessages) {
			return false // VOTE, DROP and DUP hit the first request to come along, whatever its keys
		}
		if createsTable(st.Node) {
			return false // the write of a column also reads and writes others, to check its row
		}
	}
	for _, t := range p.threads {
		for i := range t.stmts {
			switch t.stmts[i].Node.(type) {
			case lang.Begin, lang.Commit, lang.Rollback:
				// The event that ends a transaction would allocate the timestamp of the chained one.
				if t.stmts[i].boundary.Chains() {
					return false
				}
				continue
			}
			if op, is := session.OpOf(t.stmts[i].Node); !is || op.Lock != 0 || op.IfLocked != 0 {
				return false
			}
		}
	}
	return !p.contains(preventsDeadlocks) && !p.hasOwnFaults() && !p.hasBackgroundWork()
}

func createsTable(st lang.Stmt) bool {
	file, isImport := st.(lang.Import)
	return lang.TreeOf(st) != nil || (isImport && file.Table != "")
}

// preventsDeadlocks reports whether st selects wait-die or wound-wait, or is a BEGIN RETRY. The reductions
// assume that only a cycle aborts a waiter, and that an aborted transaction leaves nothing behind.
func preventsDeadlocks(st lang.Stmt) bool {
	switch st := st.(type) {
	case lang.Begin:
		return st.Retry
	case lang.Set:
		return st.Name == "deadlock" && st.Word != "detect"
	}
	return false
}

// selectsLocking reports whether st selects two-phase locking. To the reductions, every read of such a program
// is a LOCK followed by a read under READ COMMITTED. They do not use that shared locks are compatible.
func selectsLocking(st lang.Stmt) bool {
	switch st := st.(type) {
	case lang.Begin:
		return st.Mode == lang.TwoPhaseLocking
	case lang.Set:
		return st.Word == string(lang.TwoPhaseLocking)
	}
	return false
}

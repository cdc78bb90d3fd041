package explore

import (
	"slices"

	"conclave/engine"
	"conclave/engine/operation"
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
	// A VOTE decides which request is refused by the moment at which it runs.
	if run.mayAnyNodeCrash() || run.mayCancel() || run.willRun(trait.ForcesOutcome) {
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

// runningCompound returns the compound statement that session i has started and that may start another operation,
// or nil.
func (run *runner) runningCompound(i int) *step {
	t := &run.threads[i]
	if !t.busy {
		return nil
	}
	st := &run.program.threads[i].stmts[t.next-1]
	if !st.isCompound || run.isOnlyCommitting(i) {
		return nil
	}
	return st
}

// isOnlyCommitting reports whether the statement that session i waits for has nothing left to do but commit. That is
// true of a COMMIT, and of an autocommit MSET of the only writer: its writes take no lock, and it is never retried
// (hasOneWriter).
func (run *runner) isOnlyCommitting(i int) bool {
	t := &run.threads[i]
	st := &run.program.threads[i].stmts[t.next-1]
	if _, isMSet := st.Node.(lang.MSet); isMSet {
		return !t.open && run.reductions.OneWriter
	}
	return st.op.Kind == engine.OpCommit && !st.isCompound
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
		Claims:   p.Claims[:0],
		Compound: p.Compound[:0],
		Lossy:    run.isLossy(),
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
		if st := run.runningCompound(i); st != nil {
			p.Compound = append(p.Compound, run.txnOf(i))
			// A statement that only reads is not retried, so its operations are those of one transaction.
			if !t.open && !st.writes() {
				st.addClaims(p, i, run.txnOf(i))
			} else {
				txn = st.addClaims(p, i, txn)
			}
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
	does             lang.Traits
	mayBeIndependent bool // it can be independent inside an open transaction
	// isCompound means that the event that completes one of its operations can start another, as in MGET, and in
	// COMMIT AND CHAIN. The engine's footprint of that event does not include the next operation.
	isCompound bool
}

// computeFootprints sets the footprint of each statement of the threads.
func (p *Program) computeFootprints() {
	locksReads, isPostgres := p.contains(selectsLocking), p.contains(selectsPostgres)
	for _, t := range p.threads {
		for i := range t.stmts {
			st := &t.stmts[i]
			st.computeFootprint(locksReads)
			// In that dialect, COMMIT rolls a failed block back, and ROLLBACK TO releases locks.
			if isPostgres && (st.op.Kind == engine.OpCommit || st.op.Kind == engine.OpRollbackTo) {
				st.mayBeIndependent = false
			}
		}
	}
}

// computeFootprint sets the footprint. locksReads means that the statement may run under two-phase locking.
func (st *step) computeFootprint(locksReads bool) {
	st.KeepText() // caches the statement's canonical text, which every execution needs
	st.boundary = lang.BoundaryOf(st.Node)
	st.does = lang.RowOf(st.Node).Does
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
	// A locking scan alternates between reads and locks, and a wait policy can give up locks.
	hasSeveralRequests := (st.op.Kind == engine.OpScan && st.op.Locks()) || st.op.IfLocked != 0
	st.isCompound = (st.op.Kind == 0 && len(st.accesses) > 0) || hasSeveralRequests || st.boundary.Chains()
	st.mayBeIndependent = st.op.Kind != 0 && !st.isCompound && len(st.before) == 0 && lang.CheckLimits(st.Node) == ""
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

func selectsPostgres(st lang.Stmt) bool {
	set, _ := st.(lang.Set)
	return set.Name == "dialect" && set.Word == "postgres"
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

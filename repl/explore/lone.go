package explore

import (
	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// lone is a choice that need not be put off, if there is one: it makes no difference what else
// happens before it.
func (y *player) lone() (ch choice, found bool) {
	if y.limits.crashes-y.used.crashes > 1 || y.impatient() {
		return ch, false
	}
	p := y.prospect()
	for i := range y.threads {
		if y.speaks(i) && y.saysAlone(i, p) {
			return choice{kind: say, thread: uint8(i)}, true
		}
	}
	if m, found := y.cluster.Chooser().FirstAlone(p); found {
		return choiceOf(m), true
	}
	return ch, false
}

// impatient reports whether a client may give up a statement, its last one or its next: then it
// matters what makes that wait, if only for the moment in which a log is synced (W4).
func (y *player) impatient() bool {
	for i := range y.threads {
		t := &y.threads[i]
		rest := y.program.threads[i].stmts[t.next:]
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

// prospect is what is still to come from outside of the cluster.
func (y *player) prospect() *engine.Prospect {
	p := &y.ahead
	*p = engine.Prospect{
		Claims: p.Claims[:0],
		Lossy:  y.used.drops < y.limits.drops || y.used.dups < y.limits.dups,
	}
	if y.victim != 0 {
		p.Victim = nodeName(y.victim)
	}
	for i := range y.threads {
		t := &y.threads[i]
		txn := uint64(0)
		if t.open {
			txn = y.txnOf(i)
		}
		rest := y.program.threads[i].stmts[t.next:]
		for k := range rest {
			txn = rest[k].claims(p, i, txn)
		}
	}
	return p
}

// foreseen is what a statement will do, as far as that is the same in every state.
type foreseen struct {
	op      engine.Op
	onData  bool
	claim   engine.Claim
	mayLone bool // in an open transaction it may be alone
}

func (st *step) foresee() {
	st.KeepText()
	st.op, st.onData = session.OpOf(st.Node)
	st.claim.From, st.claim.To = st.op.Key, st.op.Key+"\x00"
	st.claim.Writes = st.op.Kind != engine.OpGet
	if st.op.Kind == engine.OpScan {
		st.claim.To, st.claim.Writes = st.op.To, false
	}
	_, commits := st.Node.(lang.Commit)
	if commits {
		st.op = engine.Op{Kind: engine.OpCommit}
	}
	st.mayLone = (st.onData || commits) && len(st.before) == 0 && lang.CheckLimits(st.Node) == ""
}

// claims adds what a statement will touch; txn is the transaction that is open before it, 0 for
// none that has begun, and the one behind it is returned.
func (st *step) claims(p *engine.Prospect, client int, txn uint64) uint64 {
	switch st.Node.(type) {
	case lang.Begin:
		p.Draws = true
		return txn
	case lang.Rollback:
		p.Fickle = true
		return 0
	case lang.Commit:
		return 0
	}
	if st.onData {
		c := st.claim
		c.Txn, c.Client = txn, client
		p.Draws, p.Claims = p.Draws || txn == 0, append(p.Claims, c)
	}
	return txn
}

// saysAlone reports whether the next statement of a session is a choice that need not be put off.
func (y *player) saysAlone(i int, p *engine.Prospect) bool {
	t := &y.threads[i]
	st := &y.program.threads[i].stmts[t.next]
	return t.open && st.mayLone && y.cluster.Chooser().SaysAlone(y.txnOf(i), st.op, p)
}

// plain reports whether a program does nothing but transactions: no fault, no change of ranges.
func (p *Program) plain() bool {
	for _, st := range p.scene {
		if set, is := st.Node.(lang.Set); is && set.Name == "lock-timeout" {
			return false // a wait may end at any moment
		}
	}
	for _, t := range p.threads {
		for i := range t.stmts {
			switch t.stmts[i].Node.(type) {
			case lang.Begin, lang.Commit, lang.Rollback:
				continue
			}
			if op, is := session.OpOf(t.stmts[i].Node); !is || op.Lock != 0 || op.IfLocked != 0 {
				return false
			}
		}
	}
	return !p.cuts() && !p.kills && !p.actsByItself()
}

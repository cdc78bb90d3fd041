package session

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"time"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/operation"
	"conclave/engine/view"
	"conclave/explain/txnname"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/keyguard"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
	"conclave/sql/catalog"
	sqlexec "conclave/sql/exec"
	"conclave/util/text/phrase"
)

// priorities maps lang.Begin.Priority to the engine's type. Any other value is the normal priority.
var priorities = map[string]engine.Priority{"high": engine.PriorityHigh, "low": engine.PriorityLow}

// secondBeginError refuses a BEGIN in a session whose transaction is open. At the prompt, the user may
// want two transactions at once, so the advice names a session that has none.
func (s *Sessions) secondBeginError(call *callState) *Error {
	advice := "COMMIT or ROLLBACK it first."
	if call.client.terminal != nil {
		advice += " To open another beside it, use another terminal."
	} else if s.isAtPrompt(call.Place) {
		name := "alice"
		for n := 2; !s.clients.findOrIdle(name).accepts(lang.Begin{}); n++ {
			name = "alice" + strconv.Itoa(n)
		}
		advice += " To open another beside it, write " + name + ": BEGIN"
	}
	return errs.New(errcode.TxnOpen, "%s is open.", call.client.TxnID()).Advise("%s", advice)
}

// handleBegin starts a transaction. It only draws a timestamp; no event runs.
func handleBegin(s *Sessions, call *callState, st lang.Begin) *Error {
	c := call.client
	if c.Txn != nil {
		return s.secondBeginError(call)
	}
	var err *Error
	o := call.client.txnOptions(s)
	if st.Retry {
		if o, err = retryOptions(s, c); err != nil {
			return err
		}
	}
	if st.Isolation != "" {
		o.Isolation = settings.EngineIsolation(st.Isolation)
	}
	if st.Mode != "" {
		settings.SetMode(&o, st.Mode)
	}
	if st.Priority != "" {
		o.Priority = priorities[st.Priority]
	}
	if st.ReadOnly {
		o.ReadOnly = true
	} else if slices.Contains(st.Order, lang.BeginReadOnly) { // READ WRITE
		o.ReadOnly, o.AsOf = false, 0
	}
	if st.HasAsOf {
		if !st.AsOf.In(1, math.MaxInt64) {
			return errs.New(errcode.Limit, "AS OF takes a timestamp of 1 or more, not %s.", st.AsOf)
		}
		o.AsOf = uint64(st.AsOf.V)
	}
	var note string
	if st.HasNode {
		o.Node, err = liveNode(s, st.Node)
	} else if o.Node == "" {
		o.Node, note, err = s.coordinatorFor(&c.Client)
	}
	if err != nil {
		return err
	}
	if err = c.begin(s, o); err != nil {
		return err
	}
	call.Note(note)
	if c.Name == "T0" && s.origin.Topology.Sites != nil {
		call.Note("only the sessions T1 to T99 give their names to transactions")
	}
	if st.Retry {
		call.Note(takeAborted(s, c))
	}
	call.Result.Begun = &result.Begun{StartTS: c.Txn.StartTS(), AsOf: o.AsOf, Node: c.Txn.Node()}
	return nil
}

// begin opens the session's transaction.
func (c *client) begin(s *Sessions, o engine.TxnOptions) *Error {
	txn, err := beginNamed(s, c.Name, o)
	if err != nil {
		return errs.From(err)
	}
	c.Txn = txn
	c.protocol = s.settings.Protocol
	c.conn.Begin()
	c.conn.Txn.ID, c.conn.Txn.Options, c.conn.Txn.Start = txn.ID(), o, s.sqlNow()
	s.catalog.Begin(&c.conn.Txn)
	s.recordOwner(&c.Client, txn)
	return nil
}

// endAndChain ends the session's transaction after COMMIT or ROLLBACK. With chains it then begins
// one with the same options, and says so in r.
func (c *client) endAndChain(s *Sessions, r *Result, committed, chains bool) {
	o := c.conn.Txn.Options
	o.RetryOf = 0
	c.endTxn(committed)
	if !chains || c.successor != nil {
		return
	}
	if err := c.begin(s, o); err != nil {
		r.Notes = append(r.Notes, "no transaction has begun: "+err.Message)
		return
	}
	r.Notes = append(r.Notes, r.Mentions.Sprintf("%s has begun", c.TxnID()))
}

// liveNode returns the name of a node that exists and is up, or an error.
func liveNode(s *Sessions, id lang.NodeID) (string, *Error) {
	node, err := stmt.NodeName(s.store, s.names(), id)
	if err != nil {
		return "", err
	}
	switch {
	case slices.Contains(s.store.LiveNodes(), node):
		return node, nil
	case s.cluster == nil:
		return "", errs.New(errcode.NodeDown, "%s is down.", node)
	}
	return "", errs.WithAlternative(s.cluster.Tooling().CheckCoordinator(node), "begin on another node")
}

// runData runs a read or write, in the open transaction or in autocommit mode.
func (s *Sessions) runData(call *callState, op engine.Op) *Error {
	if st := s.readAsSQL(call.client, &op); st != nil {
		call.Result.Stmt = lang.SQLStatement(st)
		return s.runSQL(call, sqlexec.Job{Statement: st}, nil)
	}
	if op.Kind == engine.OpScan {
		op.To = s.enlisted.scanEnd(op.Key, op.To)
	}
	admitted := [...]engine.Op{op}
	var rowCheck keyguard.RowCheck
	if err := s.admitKeyOps(call.client, admitted[:], &rowCheck); err != nil {
		return err
	}
	op = admitted[0]
	// An external store commits an autocommit write without asking the catalog.
	isExternalWrite := s.cluster == nil && call.client.Txn == nil && operation.Of(op.Kind).Writes()
	if !rowCheck.IsEmpty() || (isExternalWrite && s.catalog.MayOwn(op.Key)) {
		b := &batch{ops: []engine.Op{op}, rowCheck: rowCheck}
		b.makeAtomic(call.client, "statement")
		return b.run(s, call, call.client.txnOptions(s))
	}
	if op.Kind == engine.OpRollbackTo && call.client.conn.Txn.HasRolledBackCounters() {
		// ROLLBACK TO gives back no value of a sequence, and no SQL statement may follow before COMMIT.
		b := &batch{ops: append([]engine.Op{op}, sqlexec.CounterRestores(&call.client.conn.Txn)...)}
		return b.run(s, call, call.client.conn.Txn.Options)
	}
	if call.client.Txn != nil {
		s.trackOp(call.client.Txn, &call.client.conn.Txn, op.Kind, op.Key)
		return s.submit(call, call.client.Txn.Submit(op))
	}
	if op.Kind.OnSavepoint() {
		return errs.New(errcode.NoTxn, "a savepoint needs an open transaction.").
			Advise("BEGIN one first.")
	}
	if op.Locks() {
		return errs.New(errcode.NoTxn, "a lock needs an open transaction.").
			Advise("BEGIN one first.")
	}
	o := call.client.txnOptions(s)
	node, note, err := s.coordinatorFor(&call.client.Client)
	if err != nil {
		return err
	}
	call.Note(note)
	o.Node = node
	return s.submit(call, s.submitAuto(o, op))
}

// handleCommit commits the open transaction. A failed transaction is ended too, with an error.
func handleCommit(s *Sessions, call *callState, _ lang.Commit) *Error {
	c := call.client
	s.incomplete.track(c)
	switch {
	case c.Txn == nil:
		err := errs.New(errcode.NoTxn, "%s has no open transaction.", phrase.Session(c.Name))
		if advice := preparedAdvice(s, c, "COMMIT"); advice != "" {
			return err.Advise("%s", advice)
		}
		return call.withPrefixAdvice(s, err, "BEGIN one; a statement outside a transaction autocommits.")
	case c.conn.HasFailed():
		id := c.TxnID()
		s.rollBackQuietly(c)
		c.clearTxn()
		return errs.New(errcode.TxnAborted, "%s had failed, and has changed nothing.", id).
			Advise("BEGIN again and retry.")
	case len(c.enlisted) > 0:
		return s.commitEnlisted(call, c.enlisted.participants())
	}
	return s.submit(call, s.submitCommit(c, engine.Op{Kind: engine.OpCommit}))
}

// handleRollback rolls back the open transaction, and cancels a blocked statement.
func handleRollback(s *Sessions, call *callState, st lang.Rollback) *Error {
	c := call.client
	if w := c.waiting(); w != nil && !w.isAdmin() {
		return s.cancel(call, w, st)
	} else if w != nil && s.detachAdminOps(call) {
		return nil
	}
	switch {
	case c.Txn == nil:
		err := errs.New(errcode.NoTxn, "%s has no open transaction to roll back.", phrase.Session(c.Name))
		if advice := preparedAdvice(s, c, "ROLLBACK"); advice != "" {
			return err.Advise("%s", advice)
		}
		return call.withPrefixAdvice(s, err, "")
	case c.conn.HasFailed():
		s.rollBackQuietly(c)
		c.endAndChain(s, &call.Result, false, st.Chain)
		call.Result.Outcome = stmt.RolledBack
		return nil
	}
	return s.submit(call, c.Txn.Submit(engine.Op{Kind: engine.OpRollback}))
}

// rollBackQuietly rolls back the session's transaction, and ignores the result. A failed
// transaction is only acknowledged by that: its locks were released at the error.
func (s *Sessions) rollBackQuietly(c *client) {
	s.settle(c.Txn.Submit(engine.Op{Kind: engine.OpRollback}))
}

// recordOwner records that c began t.
func (s *Sessions) recordOwner(c *stmt.Client, t Txn) {
	id := t.ID()
	s.owners.add(id, c.Name)
	if s.settings.History > 0 && !s.config.Tooling.KeepsWholeHistory {
		s.owners.trim(int(s.settings.History))
	}
	c.LastTxn, c.LastNode = id, t.Node()
}

// submit runs events until the statement's ticket, the future for its submitted operation, is done
// or blocked. A blocked statement is registered, and gets its final result when it is resumed.
func (s *Sessions) submit(call *callState, ticket Ticket) *Error {
	noneBlocked := len(s.waiting) == 0 // else the cost would include the statements it resumes
	completed := s.settle(ticket)
	done, err := s.takeResult(call.client, &call.Result, ticket)
	switch {
	case done:
		call.after, call.hasAfter = s.completion.Now, true
		call.reportCost = noneBlocked && (call.Result.HasAuto || call.Result.HasPhases)
		return err
	case !completed:
		return s.abortInterrupted(call, ticket)
	}
	s.waiting.block(call, ticket)
	if w := sessionDeadlockVictim(s); w != nil && w.ticket == ticket {
		s.waiting.remove(w)
		call.Result.Status, call.Result.WaitsFor = OK, nil
		ticket.(*chain).failAsVictim()
		return s.submit(call, ticket)
	}
	return nil
}

// takeResult fills r from a ticket, if that is done, and updates the session's transaction.
// Immediate and resumed results both pass through here. A transaction that violated an INVARIANT
// has committed, so it has both values and an error.
func (s *Sessions) takeResult(c *client, r *Result, ticket Ticket) (done bool, err *Error) {
	begun := ticket.Txn() != nil
	auto := s.trackAutocommit(c, r, ticket)
	outcome := &s.completion
	if !ticket.Take(outcome) {
		return false, nil
	}
	r.Time = time.Duration(outcome.At)
	if outcome.Err != nil {
		err = errorFor(s, r, outcome.Err)
	}
	switch {
	case isAdminOp(r.Stmt):
		s.admin.Describe(r, ticket, err)
		return true, err
	case !begun:
		r.Time = time.Duration(s.store.Now()) // rejected before a transaction began
	}
	s.trackOutcome(c, outcome)
	if _, isSingle := ticket.(clusterTicket); isSingle && auto && begun && s.catalog.MayHaveTables() {
		s.catalog.EndApproved(c.LastTxn, catalog.OutcomeOf(outcome.Err, &outcome.Commit, false))
	}
	if err == nil || errs.BrokeInvariant(outcome.Err) {
		s.applyResult(c, r, &outcome.Result, auto, nil)
		if chain, is := ticket.(*chain); is && chain.program != nil && chain.endOp == nil {
			chain.fill(r)
		}
		if auto && err != nil { // it did commit, so report that as a COMMIT would
			stmt.FillCommit(r, &outcome.Result, nil)
		}
		return true, err
	}
	s.applyResult(c, r, &outcome.Result, auto, err)
	if auto && outcome.Commit.Phases == 1 && len(outcome.Commit.Participants) > 1 {
		stmt.FillCommit(r, &outcome.Result, err) // under protocol none, some parts may have committed
	}
	if outcome.Commit.Phases > 1 && err.Code != errcode.OutcomeUnknown {
		s.admin.ExplainAbort(r, outcome.Commit.Participants, c.LastNode)
	}
	trackAbort(s, c, ticket, auto, err)
	tellSkippedRows(r, ticket, err)
	if s.adviseOfCommittedParts(r, err) {
		return true, err
	}
	if auto && !r.Torn() && operation.IsNoVote(outcome.Err) { // it was not retried
		return true, err.Advise("Nothing has changed.")
	}
	if !r.Torn() && errors.Is(outcome.Err, operation.ErrVotedNoWithReason) { // a retry is no remedy
		return true, err.Advise("%s has changed nothing.", txnname.ID(ownTxnName(r)))
	}
	// In the postgres dialect, any error fails the transaction.
	if err.Code == errcode.Locked && c.Txn != nil && s.isPostgres() {
		return true, err.Advise("%s has failed: %s", txnname.ID(ownTxnName(r)), s.recoveryAdvice(c))
	}
	addAdvice(err, r, auto, c.conn.HasFailed())
	return true, err
}

// applyResult applies an operation's outcome to its session and to r. err is nil on success.
func (s *Sessions) applyResult(c *client, r *Result, outcome *engine.Result, auto bool,
	err *Error) {
	switch st := r.Stmt.(type) {
	case lang.Commit:
		stmt.FillCommit(r, outcome, err)
		c.warnOfRestart(r)
		s.admin.ExplainCommit(r, c.LastNode)
		c.endAndChain(s, r, err == nil, st.Chain && err == nil)
		return
	case lang.Prepare, lang.CommitPrepared, lang.RollbackPrepared:
		applyPreparedResult(s, c, r, outcome, err)
		return
	case lang.Rollback:
		c.endAndChain(s, r, false, st.Chain && err == nil)
		if err == nil {
			r.Outcome = stmt.RolledBack
		}
		return
	}
	if c.Txn != nil && c.Txn.State() == view.TxnFailed {
		c.conn.SetFailed(true)
	}
	if err != nil {
		return
	}
	if len(c.enlisted) > 0 {
		c.enlisted = c.enlisted.after(r.Stmt, s.isPostgres())
	}
	fillValues(r, outcome)
	if auto {
		r.HasAuto = true
		r.Auto = outcome.Commit
		s.admin.ExplainAutocommit(r, c.LastNode)
	}
}

// trackAutocommit reports whether ticket belongs to an autocommit statement, and if so records its
// current transaction in r and c.
func (s *Sessions) trackAutocommit(c *client, r *Result, ticket Ticket) bool {
	if c.Txn != nil || isDecision(r.Stmt) {
		return false
	}
	if t := ticket.Txn(); t != nil {
		s.recordOwner(&c.Client, t)
		r.Txn = phrase.Txn(t.ID())
	}
	return true
}

// fillValues copies the values that a data statement read into r.
func fillValues(r *Result, outcome *engine.Result) {
	op, _ := stmt.OpOf(r.Stmt)
	switch operation.Of(op.Kind).Returns {
	case operation.OldValue, operation.NewValue:
		r.HasValue = true
		r.Value = result.Optional{Null: !outcome.Found, S: outcome.Value}
	case operation.Pairs:
		r.Pairs = outcome.Pairs
		if r.Pairs == nil {
			r.Pairs = []Pair{}
		}
	}
}

// changeable is a Txn whose options can be changed before its first read or write.
type changeable interface {
	SetIsolation(engine.Isolation) error
	SetReadOnly() error
}

// handleSetTransaction changes the options of the open transaction.
func handleSetTransaction(s *Sessions, call *callState, st lang.SetTransaction) *Error {
	c := call.client
	t, can := c.Txn.(changeable)
	var err error
	switch {
	case c.Txn == nil:
		return errs.New(errcode.NoTxn,
			"SET TRANSACTION changes the open transaction, and %s has none.",
			c.Name).
			Advise("BEGIN one first; SET isolation changes the default level.")
	case !can:
		return errs.New(CodeUnsupported, "this store cannot change an open transaction.").
			Advise("Give the options in BEGIN.")
	case st.Isolation != "":
		if err = t.SetIsolation(settings.EngineIsolation(st.Isolation)); err == nil {
			c.conn.Txn.Options.Isolation = settings.EngineIsolation(st.Isolation)
			call.Tell(call.Result.Mentions.Sprintf("%s has isolation level %s", c.TxnID(), st.Isolation))
			if o := &c.conn.Txn.Options; o.Locking && o.AsOf == 0 {
				call.Tell("mode locking reads the latest values, not a snapshot")
			}
		}
	}
	if err == nil && st.ReadOnly {
		if err = t.SetReadOnly(); err == nil {
			c.conn.Txn.Options.ReadOnly = true
			call.Tell(call.Result.Mentions.Sprintf("%s is read-only", c.TxnID()))
		}
	}
	c.conn.SetFailed(c.Txn.State() == view.TxnFailed)
	if err != nil {
		return errs.From(err)
	}
	if c.conn.Txn.Options.ReadOnly && !st.ReadOnly {
		call.Note(call.Result.Mentions.Sprintf("%s stays read-only: only a new transaction can be READ WRITE", c.TxnID()))
	}
	return nil
}

package session

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/explain/rafttrace"
	"conclave/explain/txnname"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/diagnosis"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/inspect"
	"conclave/util/text/phrase"
)

// handleWhy explains a session, a saga, a service, a transaction or a range.
func handleWhy(s *Sessions, call *callState, st lang.Why) *Error {
	r := &call.Result
	if st.HasTxn {
		return explainID(s, r, st.Txn)
	}
	name := cmp.Or(st.Session, call.client.Name)
	isBare := st.Session == "" && call.prefix == ""
	subject := s.clients.subjectFor(call.client)
	if isBare && s.clients.find(subject.session) != nil {
		name = subject.session
	}
	r.Text = s.jobs.Why(name)
	if r.Text != "" {
		return nil
	}
	if isBare && subject.explain(s, r) {
		return nil
	}
	if c := s.clients.find(name); c != nil {
		return explainSession(s, r, c)
	}
	for _, node := range s.cluster.NodeViews() {
		if strings.EqualFold(node.Node, name) || strings.EqualFold(s.names().Default(node.Node), name) {
			return explainNode(s, call, node)
		}
	}
	txn, relation := inspect.TxnAt(s.cluster, name)
	if txn == 0 {
		if named, isRange := findRange(s.cluster, name); isRange {
			return explainRange(s, r, named.Range)
		}
		return errs.New(errcode.NoSuchSession, "no session, node, range, prepared transaction or written key is known by the name %s.",
			phrase.Cut(lang.Quote(name), 60)).
			Advise("Sessions: %s.", s.clients.describe())
	}
	call.Note(txnname.Namer(s.txnName).Full(txn) + " " + relation)
	return explainTxn(s, r, txn)
}

// explainRange explains the Raft group of a range.
func explainRange(s *Sessions, r *Result, name string) *Error {
	g := rafttrace.Group(s.cluster, name)
	if g == nil {
		return errs.New(errcode.NoSuchSession, "%s is a range without replicas, so it has no election to explain.", name).
			Advise("RANGES and RAFT RANGE %s show its state.", name)
	}
	account := why.OfRange(s.cluster, g)
	r.Subject = name
	r.Text = account.Text()
	r.Account = resultAccount(account)
	return nil
}

// explainID explains WHY T2. That means the session T2 first, and then the transaction with that ID.
func explainID(s *Sessions, r *Result, id lang.TxnID) *Error {
	c := s.clients.namesakeOf(id.String())
	if c == nil || c.LastTxn == uint64(id) || explainSession(s, r, c) != nil {
		return explainTxn(s, r, uint64(id))
	}
	var other Result
	if explainTxn(s, &other, uint64(id)) == nil {
		r.Subject = other.Subject
		result.Surround(&other, "\nAnother transaction has the ID "+other.Subject+". ", "")
		result.SetPieces(r, slices.Concat(result.PiecesOf(r), result.PiecesOf(&other))...)
	}
	return nil
}

// explainSession explains the waiting statement of a session, or else its latest transaction.
func explainSession(s *Sessions, r *Result, c *client) *Error {
	if client := c.explainView(); client.On != nil {
		r.Subject = phrase.Txn(client.On.Txn)
		setExplanation(r, s.explainer().ExplainStatement(client))
		return nil
	}
	if c.LastTxn == 0 {
		return errs.New(errcode.NoTxn, "%s has had no transaction yet, and is not waiting.", phrase.Session(c.Name)).
			Advise("WHY T1 names one.")
	}
	explainIdleTxn(s, r, c.LastTxn)
	if unfinished := s.jobs.WhyUnfinished(c.Name); unfinished != "" {
		result.Surround(r, "", "\n"+strings.TrimSpace(unfinished))
	}
	return nil
}

// explainTxn explains a transaction, or its statement if that is waiting.
func explainTxn(s *Sessions, r *Result, txn uint64) *Error {
	if _, err := s.inspector().StatusOf(txn); err != nil {
		return err
	}
	if c := s.clients.find(s.Owner(txn)); c != nil {
		if waiting := c.explainView().On; waiting != nil && waiting.Txn == txn {
			return explainSession(s, r, c)
		}
	}
	explainIdleTxn(s, r, txn)
	return nil
}

// explainIdleTxn explains a transaction that has no waiting statement, beginning with an error that it has survived.
func explainIdleTxn(s *Sessions, r *Result, txn uint64) {
	r.Subject = phrase.Txn(txn)
	world := s.explainerOf(txn)
	c := s.clients.find(s.Owner(txn))
	isOpen := c != nil && c.Txn != nil && c.Txn.ID() == txn
	if isOpen && c.survived.txn != r.Subject && !c.conn.HasFailed() {
		world.TxnWithoutError = txn
	}
	if c != nil && c.last != nil && c.last.Error != nil && c.last.Txn == r.Subject {
		world.TxnWithError = txn
		world.NeedOfError = result.DiagnosisOf(c.last.Error).Need
	}
	setExplanation(r, world.ExplainTransaction(txn))
	if c == nil || c.survived.txn != r.Subject {
		return
	}
	model := txntrace.Of(s.cluster, txn)
	isLatest := c.last != nil && c.last.Error != nil
	isPartialRollback := func(e *txntrace.Event) bool { return e.Statement() == "ROLLBACK TO" }
	var sequel string
	switch {
	case model.Ending.State == txntrace.Committed && slices.ContainsFunc(model.Events, isPartialRollback):
		sequel = "the transaction went on"
	case model.Ending.State == txntrace.Committed:
		sequel = "the others were committed"
	case model.Ending.State == txntrace.Open && isLatest && !model.HasFailedLastStatement():
		sequel = "the transaction went on"
	default: // the account has the error, or something more recent
		return
	}
	preface := fmt.Sprintf("In %s, %s. That error undid only its own statement, so %s.\n",
		txnname.Namer(s.txnName).Full(txn), c.survived.reason, sequel)
	result.Surround(r, preface, "")
}

func setExplanation(r *Result, e diagnosis.Explanation) {
	r.Text = e.Text
	r.Pieces = e.Pieces
	r.Account = nil
	if e.Summary != "" {
		r.Account = &result.Account{Summary: e.Summary, Steps: e.Steps, Rule: e.Rule}
	}
}

// txnFailure is the error of a statement in a transaction.
type txnFailure struct {
	txn    string
	reason string // it can follow "because"
}

// trackFailure keeps the first error that has ended or failed the session's transaction, and the latest that has not.
func (c *client) trackFailure(r *Result, causes rollbackCauses) {
	canGoOn := c.Txn != nil && !c.conn.HasFailed()
	switch {
	case canGoOn && r.Error != nil && lang.RowOf(r.Stmt).Does.Has(lang.Transactional):
		c.survived = txnFailure{r.Txn, DescribeAsCause(r.Error)}
	case canGoOn: // ROLLBACK TO has undone the failure, if there was one
		delete(causes, c.Txn.ID())
	case r.Error != nil && r.Txn != "":
		txn, _ := phrase.ParseTxn(r.Txn)
		causes.add(txn, DescribeAsCause(r.Error))
	}
}

// DescribeAsCause words the error of a statement so that it can follow "because".
func DescribeAsCause(err *Error) string {
	reason := "a statement failed with " + err.Code
	if err.Code == errcode.ReadOnly {
		reason += ", as a read-only transaction may neither write nor lock"
	} else if message, _, _ := strings.Cut(errs.Symptom(err), "\n"); message != "" {
		const maxWidth = 160
		reason += ": " + phrase.Cut(strings.TrimSuffix(message, "."), maxWidth)
	}
	return reason
}

// explainView returns the session in the form that package diagnosis reads. Its On is the blocked
// statement, if any.
func (c *client) explainView() diagnosis.Client {
	v := diagnosis.Client{Name: c.Name}
	if c.Txn != nil {
		v.Txn = c.Txn.ID()
	}
	if w := c.waiting(); w != nil {
		v.On = &diagnosis.Statement{Text: w.result.Statement, For: *w.waitsFor()}
		if t := w.ticket.Txn(); t != nil { // each retry of an autocommit statement has a new one
			v.On.Txn = t.ID()
		}
		if ch, is := w.ticket.(*chain); is && ch.inSideTxn && ch.ticket.Txn() != nil {
			v.On.Txn = ch.ticket.Txn().ID()
		}
	}
	return v
}

// explainer returns the state from which package diagnosis builds its explanations.
func (s *Sessions) explainer() *diagnosis.World {
	now := s.effectiveSettings()
	// Vanished holds the transactions of disconnected clients, with the time of their rollback.
	world := diagnosis.World{
		Cluster: s.cluster, Owner: s.Owner, Names: s.txnName, Vanished: s.leases.expiries(),
		Inquiry: now.Inquiry, LockLease: now.LockLease, VoteTimeout: now.VoteTimeout,
	}
	for _, c := range s.clients.all {
		world.Clients = append(world.Clients, c.explainView())
	}
	world.Deadlock = s.settings.Engine().Deadlock
	world.MaxOffset = now.MaxOffset
	world.IsPostgres = s.isPostgres()
	world.IsPlaybackPaused = s.isPlayingBack != nil && s.isPlayingBack()
	return &world
}

// explainerOf is like explainer, and adds the cause for which a transaction was rolled back.
func (s *Sessions) explainerOf(txn uint64) *diagnosis.World {
	world := s.explainer()
	cause, hasCause := s.rollbackCauses[txn]
	if !hasCause {
		return world
	}
	owner := s.Owner(txn)
	i := slices.IndexFunc(world.Clients, func(c diagnosis.Client) bool { return c.Name == owner })
	if i < 0 { // its connection has closed
		i = len(world.Clients)
		world.Clients = append(world.Clients, diagnosis.Client{Name: owner})
	}
	world.Clients[i].FailedTxn = txn
	world.Clients[i].Failure = cause
	return world
}

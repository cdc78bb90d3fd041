package session

import (
	"conclave/engine"
	"conclave/explain/txnname"
	"conclave/repl/diagnosis"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/result"
	"conclave/repl/session/internal/background"
	"conclave/repl/session/internal/keyguard"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
	"conclave/sql/builtin"
	"conclave/sql/catalog"
	"conclave/sql/schema"
)

// host adapts Sessions to the callback interfaces of the cluster's alarm, package admin and package
// background, without adding to the exported methods of Sessions. The interfaces document the
// methods. A turn is the time that background work gets between two events, and a job is a saga or
// a service.
type host Sessions

func (h *host) sessions() *Sessions { return (*Sessions)(h) }

// Ring runs one background turn. due reports whether the alarm's time has been reached.
func (h *host) Ring(due bool) {
	s := h.sessions()
	s.ready = s.takeResumed()
	if due {
		s.expireLeases(s.store.Now())
		s.runTimer()
	}
	s.jobs.Advance()
	s.ready = s.takeResumed()
	s.reportWaiting()
	if s.ensureFeed() {
		s.Publish()
	}
	s.jobs.React()
	s.setAlarm()
}

func (h *host) Settle(ticket Ticket) bool      { return h.sessions().settle(ticket) }
func (h *host) RecordStop(completed bool) bool { return h.sessions().recordStop(completed) }
func (h *host) Format() saveformat.Number      { return h.format }
func (h *host) SetAlarm()                      { h.sessions().setAlarm() }
func (h *host) Settings() settings.Settings    { return h.sessions().effectiveSettings() }
func (h *host) Explainer() *diagnosis.World    { return h.sessions().explainer() }

func (h *host) TxnName(txn uint64) txnname.Name { return h.sessions().txnName(txn) }

func (h *host) CanSpread() bool { return h.sessions().canSpread() }

func (h *host) TableOf(key string) *schema.Table {
	return h.sessions().tableOfKey(new(catalog.Txn), key)
}

func (h *host) Listen(ticket Ticket, l interface{ OnDone() }) {
	if h.cluster != nil {
		engineTicket(ticket).SetListener(l)
	}
}

func (h *host) Session(name string) (*stmt.Client, bool) {
	if c := h.clients.find(name); c != nil {
		return &c.Client, c.waiting() != nil
	}
	return nil, false
}

func (h *host) AddSession(name string) *stmt.Client {
	c, _ := h.clients.resolve(name)
	return &c.Client
}

func (h *host) FirstInTxn() *stmt.Client {
	for _, c := range h.clients.all {
		if c.Txn != nil {
			return &c.Client
		}
	}
	return nil
}

// IsBusy is true if the session is blocked, or is in the middle of a transactional statement.
func (h *host) IsBusy(session string, st lang.Stmt) bool {
	c := h.clients.find(session)
	if h.inTxnStatement() && h.active.client == c {
		return usesTxn(st)
	}
	return c.waiting() != nil && needsUnblockedSession(st)
}

func (h *host) IsIdle() bool {
	s := h.sessions()
	return s.cluster.IsQuiescent() && !s.inTxnStatement() && !s.hasWorkInFlight() &&
		(s.cluster.Auto() || !s.clients.hasPaused())
}

func (h *host) KeyGuard(txn Txn) keyguard.Guard {
	return h.sessions().keyGuardWith(new(builtin.Env), txn)
}

func (h *host) BeginJobTxn(c *stmt.Client, key string, cause, retryOf uint64) (
	txn Txn, note string, err error,
) {
	s := h.sessions()
	o := s.settings.TxnOptions()
	o.RetryOf = retryOf
	if o.Isolation == engine.ReadCommitted {
		o.Isolation = engine.Snapshot // exactly-once needs write conflicts on key (see package once)
	}
	if s.external != nil {
		s.external.Use(key) // a separate connection, because the job may outlive its statement
	}
	o.Node, note, _ = s.coordinatorNow(c) // if no node is up, Begin fails
	if txn, err = s.store.Begin(o); err == nil {
		s.recordOwner(c, txn)
		if s.config.Tooling.KeepsWholeHistory {
			s.jobKeys.add(txn.ID(), key)
			s.addJobCause(txn.ID(), cause)
		}
	}
	return txn, note, err
}

// JobKey returns the key in which the saga or service that has begun txn keeps its state, or "" for
// any other transaction. It needs ToolingConfig.KeepsWholeHistory.
func (t Tooling) JobKey(txn uint64) string { return t.sessions.jobKeys.of(txn) }

func (s *Sessions) addJobCause(txn, cause uint64) {
	if s.jobCauses == nil {
		s.jobCauses = map[uint64]uint64{}
	}
	s.jobCauses[txn] = cause
}

// JobCause returns the transaction to whose change a service reacts in txn, or 0 if txn is no reaction.
// It needs ToolingConfig.KeepsWholeHistory.
func (t Tooling) JobCause(txn uint64) uint64 { return t.sessions.jobCauses[txn] }

func (h *host) SagaReturned(run *background.SagaRun) {
	w := h.waiting[run]
	if w == nil {
		return
	}
	h.waiting.remove(w)
	w.result.Resumed, w.result.WaitsFor = !w.unreported, nil
	if err := run.Fill(&w.result); err != nil {
		w.result.Status, w.result.Error = Failed, err
	}
	h.enqueue(w)
}

func (h *host) Report(service string, st lang.Stmt, at Place, fill func(*Result) *Error) {
	s := h.sessions()
	call := s.newBackgroundCall(s.clients.find(service), st, at, result.ByService)
	s.finishBackgroundCall(call, fill(&call.Result))
}

func (h *host) Lease(service string, txn Txn) {
	c := &client{Name: service, Txn: txn}
	h.leases.add(c, h.store.Now(), h.settings.Keepalive)
}

package session

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/explain/waitfor"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/util/text/phrase"
)

// PLAY puts its steps into a queue. A step starts whenever the cluster is idle: during PLAY, or after
// a later statement that has ended a wait. With AUTO OFF, each step needs a STEP. So the steps depend
// only on journaled statements, and BACK, SAVE and the dashboard treat PLAY like any of them.
//
// The result of PLAY is the order: the steps as they took effect (play.Queue.Order). It is reported
// when the schedule has run as far as it can, and again if a later statement lets more steps run:
//
//	statement             result                         isActive  owesResult  isReported
//	PLAY w1(X) w2(X) c2   order w1(X)                    true      false       true
//	T1: COMMIT            order w1(X) c1 w2(X) c2        false     false       true
//	PLAY, with AUTO OFF   Waiting, until the last STEP   true      true        false
//
// Transaction 2 of a schedule runs in session T2. Its number is unrelated to its ID in the engine.
// A transaction has failed (conn.HasFailed) if it is still open but cannot go on, as after an error
// in PostgreSQL. It has ended once its session no longer has it open.

// noJournalEntry is the journal index of a result that belongs to no journaled statement.
const noJournalEntry = -1

// playState is the state of the latest PLAY.
type playState struct {
	queue play.Queue
	txns  []*playedTxn // in the order of their first steps, and then those that were left open

	isActive   bool   // a step is unfinished, or the order has not been reported
	isReported bool   // nothing has changed since the order was reported
	lacksEnd   bool   // the reported order lacks an outcome that STATUS did not know
	owesResult bool   // PLAY has returned Waiting, and has yet to deliver its final result
	result     Result // of PLAY, as it was when PLAY started
	place      Place  // the source location of PLAY, which its steps report as theirs
	running    int    // the number of the transaction whose step started last, or -1
	numResends int    // the calls of awaitResend since then

	ids              []uint64 // of all transactions that the schedule has had
	from             uint64   // the sequence number of the first trace event of the latest step
	hasFailedByFault bool     // that step has failed, and not because of concurrency control

	uncontrolled map[string]string // see uncontrolledValues
}

// isWatching reports whether a statement can start a step, or change the order.
func (ps *playState) isWatching() bool { return ps.isActive || ps.lacksEnd }

// playedTxn is a transaction of the schedule.
type playedTxn struct {
	number        int     // in the schedule: 2 for r2(A)
	client        *client // nil before its first step
	id            uint64  // the open transaction in which its steps run, or 0
	unknownID     uint64  // the transaction whose commit has returned OUTCOME_UNKNOWN, until STATUS knows
	needsRollback bool    // its commit or abort was skipped, so PLAY must roll it back
	abortedID     uint64  // the latest transaction whose abort is in the order, or preceded this PLAY

	// detachedIDs has the transactions that have left the session without an outcome, as after PREPARE.
	detachedIDs []uint64

	hadFailed bool // it had failed before this PLAY, so no result says why its steps are skipped
}

func (txn *playedTxn) hasUnknownOutcome() bool {
	return txn.unknownID != 0 || len(txn.detachedIDs) > 0
}

// hasLeftSession reports whether a statement of the user has ended or prepared the transaction txn.id.
func (txn *playedTxn) hasLeftSession() bool {
	return txn.client.Txn == nil || txn.client.Txn.ID() != txn.id
}

// player runs the steps of PLAY.
type player struct {
	sess *Sessions
	emit func(*Result)
}

// handlePlay runs a schedule as far as it can. It continues the unfinished steps of an earlier PLAY.
func handlePlay(s *Sessions, call *callState, st play.Stmt) *Error {
	if s.play.owesResult {
		return errs.New(errcode.Busy, "the previous PLAY has steps left.").Advise("RUN runs them.")
	}
	queue := s.play.queue
	queue.Add(st.Steps)
	txns := playedTxns(s, &queue)
	s.play = playState{queue: queue, txns: txns, isActive: true, result: call.Result, place: call.Place, running: -1}
	s.play.from = s.cluster.TraceTotal() + 1
	for _, txn := range txns {
		if txn.id != 0 {
			s.play.ids = append(s.play.ids, txn.id)
		}
	}
	if s.play.ids == nil { // no transaction has run a part of the schedule before
		s.play.uncontrolled = uncontrolledValues(s.cluster, queue.Entries[len(queue.Entries)-len(st.Steps):])
	}
	p := player{s, call.emit}
	warnOfItems(&call.Result, st.Steps)
	p.runSteps(newResultBuffer(&s.play, call.emit))
	if p.isOver() {
		p.fillOrder(&call.Result)
		return nil
	}
	s.play.owesResult = true
	call.Result.Status = Waiting
	call.Result.WaitsFor = &result.WaitsFor{Reason: view.WaitStep}
	if s.cluster.Paused() {
		call.Result.WaitsFor.Reason = view.WaitBreakpoint
	}
	return nil
}

// playedTxns returns the transactions of a new PLAY: those of its queue, and those that the previous PLAY
// has left open, because the new steps can wound them.
func playedTxns(s *Sessions, queue *play.Queue) (txns []*playedTxn) {
	var sessions []string
	for _, e := range queue.Entries {
		sessions = append(sessions, e.Session())
	}
	for _, txn := range s.play.txns {
		if name := play.Session(txn.number); s.TxnOf(name) != 0 {
			sessions = append(sessions, name)
		}
	}
	isListed := map[int]bool{}
	for _, name := range sessions {
		number := numberOf(name)
		if isListed[number] {
			continue
		}
		isListed[number] = true
		txn := &playedTxn{number: number, client: s.clients.find(name)}
		if txn.client != nil && txn.client.Txn != nil {
			txn.id = txn.client.Txn.ID()
			txn.hadFailed = txn.client.conn.HasFailed()
		}
		if txn.hadFailed && txn.client.Txn.State() != view.TxnActive {
			txn.abortedID = txn.id
		}
		txns = append(txns, txn)
	}
	return txns
}

// orPlayStep wraps a handler of STEP, which runs events. If the cluster is idle and STEP names no node,
// the wrapper starts the next step of PLAY instead.
func orPlayStep(step binding) binding {
	return binding{step.kind, func(s *Sessions, call *callState, st lang.Stmt) *Error {
		p := player{s, call.emit}
		if onNode, _ := st.(lang.Step); onNode.HasNode || !p.isDue() {
			return step.run(s, call, st)
		}
		if !p.hasStep() {
			p.awaitResend()
			call.Tell("waited for the queued requests to be resent")
			return nil
		}
		next := p.startNext()
		if next.State == play.Deferred {
			call.Tell(fmt.Sprintf("%v is deferred: %s is waiting", next.Step, next.Session()))
		} else {
			call.Tell("started " + next.String())
		}
		return nil
	}}
}

// continueAfter runs the steps that st has made possible, and reports the order if it has changed.
// It flushes results, which holds those that st has caused.
func (p player) continueAfter(st lang.Stmt, results *resultBuffer) {
	if isReadOnly(st) || p.sess.interrupted {
		results.flush()
		return
	}
	if _, isRun := st.(lang.Run); isRun && !p.sess.cluster.Auto() {
		p.sess.cluster.SetAuto(true)
		defer p.sess.cluster.SetAuto(false)
		// SetAuto has run the events of any statement that was started in the background after RUN.
		p.sess.deliverResumed(results.add)
	}
	if p.sess.play.isActive {
		p.runSteps(results)
	} else {
		p.completeOrder()
		results.flush()
	}
	if p.sess.play.isReported || !p.isOver() {
		return
	}
	// The order is the resumed result of a waiting PLAY, or else an extra result from the background.
	r := p.sess.play.result
	r.Notes = nil
	r.Warnings = nil
	r.Resumed = p.sess.play.owesResult
	if !r.Resumed {
		r.By = play.By
	}
	p.fillOrder(&r)
	p.sess.deliver(p.sess.clients.find(r.Session), &r, noJournalEntry, p.emit)
}

// isIdle reports whether all events of the previous step have run.
func (p player) isIdle() bool {
	return !p.sess.cluster.Paused() && p.sess.cluster.IsQuiescent() && !p.sess.clients.hasPaused()
}

// hasStep reports whether a step can start, or be deferred, once the cluster is idle.
func (p player) hasStep() bool { return p.sess.play.queue.Next(p.isWaiting) >= 0 }

// hasNext reports whether PLAY has more to do once the cluster is idle.
func (p player) hasNext() bool { return p.sess.play.isActive && (p.hasStep() || p.mayResolveWait()) }

// mayResolveWait reports whether a wait may end without another step. With latency, a probe can miss
// a cycle that the next resend finds (rule P5 in protocol.md), and a grant can be in flight in the
// background.
func (p player) mayResolveWait() bool {
	const maxResends = 3
	isExhausted := p.sess.play.isReported || p.sess.play.numResends >= maxResends
	if isExhausted || p.sess.settings.Engine().LatencyMax == 0 || p.sess.play.queue.In(play.Waiting) == nil {
		return false
	}
	isOfTxn := func(m engine.MessageView) bool { return m.Txn != 0 }
	return slices.ContainsFunc(p.sess.cluster.Messages(), isOfTxn) || waitfor.HasCycle(p.sess.cluster.Waits())
}

// awaitResend advances time until every queued request has been resent.
func (p player) awaitResend() {
	p.sess.play.numResends++
	p.sess.recordStop(p.sess.cluster.Advance(p.sess.settings.Inquiry)) // the retransmission interval
}

// isDue reports whether PLAY can go on now, with a step or with awaitResend.
func (p player) isDue() bool { return p.hasNext() && p.isIdle() }

// isOver reports whether the schedule has run as far as it can.
func (p player) isOver() bool { return !p.hasNext() && (p.isIdle() || p.sess.interrupted) }

func (p player) isWaiting(txn int) bool {
	c := p.sess.clients.find(play.Session(txn))
	return c != nil && c.waiting() != nil
}

// numberOf returns the number that the schedule gives to the transactions of a session.
func numberOf(session string) int {
	number, _ := strconv.Atoi(strings.TrimPrefix(session, "T"))
	return number
}

// txnOf returns the transaction whose steps a session runs, or nil.
func (p player) txnOf(session string) *playedTxn {
	number := numberOf(session)
	i := slices.IndexFunc(p.sess.play.txns, func(txn *playedTxn) bool { return txn.number == number })
	if i < 0 {
		return nil
	}
	return p.sess.play.txns[i]
}

// runSteps runs steps until none can start. With AUTO OFF it starts none, but still calls handleEarlyEnds.
func (p player) runSteps(results *resultBuffer) {
	p.emit = results.add
	defer results.flush()
	for p.isIdle() && !p.sess.interrupted {
		if p.handleEarlyEnds() {
			continue
		}
		p.sess.play.queue.Order.Settle(p.endEvent)
		results.flush()
		if !p.sess.cluster.Auto() || !p.hasNext() {
			return
		}
		if p.hasStep() {
			p.startNext()
		} else {
			p.awaitResend()
			p.sess.deliverResumed(p.emit)
		}
	}
	if p.sess.interrupted {
		p.sess.play.queue.SkipRest()
	}
}

// startNext starts or defers the next step, and returns it.
func (p player) startNext() play.Entry {
	next, _ := p.sess.play.queue.Take(p.isWaiting)
	p.sess.play.isReported = false
	p.sess.play.from = p.sess.cluster.TraceTotal() + 1
	p.sess.play.hasFailedByFault = false
	if next.State == play.Deferred {
		return next
	}
	txn := p.txnOf(next.Session())
	txn.client, _ = p.sess.clients.resolve(next.Session())
	p.sess.play.running = next.Txn
	p.sess.play.numResends = 0
	if txn.client.Txn != nil { // a statement of the user may have begun it
		txn.id = txn.client.Txn.ID()
	} else if next.Kind != play.Begin {
		p.runStep(txn, play.Step{Kind: play.Begin, Txn: next.Txn}, lang.Begin{}, "")
	}
	if e := p.sess.play.queue.Started(next.Txn); e != nil { // BEGIN has not failed
		st, note := computeStep(txn.client, e)
		p.runStep(txn, next.Step, st, note)
	}
	return next
}

// runStep runs the statement of a step as Sessions.run would, but without a journal entry.
func (p player) runStep(txn *playedTxn, step play.Step, st lang.Stmt, note string) {
	call := p.sess.newBackgroundCall(txn.client, st, p.sess.play.place, play.By)
	call.Result.Subject = step.String()
	call.Note(note)
	if step.Kind == play.Begin {
		call.Note(p.noteOnAge(txn))
	}
	// The step runs inside PLAY or a later statement, whose state is restored at the end.
	outerCall := p.sess.active
	outerCounters := p.sess.startCounters
	p.sess.active = call
	p.sess.startCounters = call.before
	err := p.sess.perform(call, st)
	p.sess.active = nil
	call.finish(p.sess, err)
	p.sess.advanceCoordinator(call)
	if p.sess.alarmSet || p.sess.jobs.HasNotes() {
		p.sess.finishBackground(call)
	}
	p.sess.deliverInOrder(call, p.emit)
	p.sess.active = outerCall
	p.sess.startCounters = outerCounters
}

// noteOnAge returns a note if txn begins after one with a higher number, and a policy compares ages.
// Most exams take T1 to be the oldest.
func (p player) noteOnAge(txn *playedTxn) string {
	i := slices.IndexFunc(p.sess.play.txns, func(o *playedTxn) bool { return o.id != 0 && o.number > txn.number })
	if i < 0 || p.sess.settings.Engine().Deadlock == engine.DetectDeadlocks {
		return ""
	}
	older := p.sess.play.txns[i].number
	return fmt.Sprintf("T%d is younger than T%d; to change that, start the schedule with b%d", txn.number,
		older, txn.number)
}

// isPlayedStep reports whether r is the result of a step of PLAY.
func isPlayedStep(r *Result) bool { return r.By == play.By && r.Subject != "" }

// isBackground reports whether r is a result of background work. No session receives it, so no EXPECT
// compares it.
func isBackground(r *Result) bool { return r.By != "" && !isPlayedStep(r) }

// isPlayedVictim reports whether r says that concurrency control has aborted a transaction of PLAY.
// That is an outcome of the schedule, and no failure of a script.
func isPlayedVictim(r *Result) bool {
	isAbort := r.Error != nil && (r.Error.Code == errcode.Deadlock || r.Error.Code == errcode.Conflict)
	return isAbort && isPlayedStep(r)
}

// fillOrder makes r the result of PLAY: the order as its value, and a row for each step.
func (p player) fillOrder(r *Result) {
	queue := &p.sess.play.queue
	r.HasValue = true
	r.Value.S = queue.Order.String()
	r.Time = time.Duration(p.sess.store.Now())
	r.Rows = result.NewTable("step", "state")
	for _, e := range queue.Entries {
		r.Rows.Add(e.String(), string(e.State))
		if e.Problem != "" && e.State == play.Done {
			r.Told = append(r.Told, e.Problem)
		}
	}
	if values := p.sess.play.uncontrolled; len(values) > 0 {
		r.Told = append(r.Told, describeValues(p.sess.cluster, values)+describeTextbookSteps(queue.Entries))
	}
	r.Notes = append(r.Notes, describeConcurrencyControl(&p.sess.settings))
	r.Notes = append(r.Notes, p.describeUnended()...)
	if p.sess.interrupted {
		r.Notes = append(r.Notes, "interrupted")
	}
	p.sess.play.isReported = true
	p.sess.play.owesResult = false
	p.sess.play.isActive = !queue.IsFinished()
	p.sess.play.lacksEnd = slices.ContainsFunc(p.sess.play.txns, (*playedTxn).hasUnknownOutcome)
}

// describeUnended returns notes on the transactions that have no commit or abort in the order.
func (p player) describeUnended() (notes []string) {
	var open, unknown []string
	skipped := p.sess.play.queue.In(play.Skipped)
	byNumber := func(a, b *playedTxn) int { return a.number - b.number }
	for _, txn := range slices.SortedFunc(slices.Values(p.sess.play.txns), byNumber) {
		isOfTxn := func(step play.Step) bool { return step.Txn == txn.number }
		switch {
		case txn.id == 0:
		case !txn.client.conn.HasFailed() && txn.abortedID != txn.id:
			open = append(open, txn.client.Name)
		case txn.hadFailed && slices.ContainsFunc(skipped, isOfTxn):
			notes = append(notes, txn.client.Name+" had failed before. "+adviseRetry(txn.client.Name))
		}
		if txn.unknownID != 0 {
			unknown = append(unknown, txn.client.Name)
		}
	}
	if open != nil {
		notes = append(notes, phrase.Clip("still open: "+strings.Join(open, ", ")))
	}
	if unknown != nil {
		notes = append(notes, phrase.Clip("outcome unknown: "+strings.Join(unknown, ", ")))
	}
	return notes
}

// stop ends PLAY at the end of a run, and returns a note on the steps that have not started.
func (ps *playState) stop() (notes []string) {
	if left := slices.Concat(ps.queue.In(play.Deferred), ps.queue.In(play.Pending)); len(left) > 0 {
		notes = append(notes, "PLAY has not run "+phrase.Clip(play.Format(left)))
	}
	*ps = playState{}
	return notes
}

// Playing returns the state of the latest PLAY. Its entries are valid until the next statement.
func (t Tooling) Playing() play.View {
	s := t.sessions
	p := player{sess: s}
	queue := &s.play.queue
	v := play.View{
		Entries: queue.Entries, Next: -1, Running: -1, IsOver: !s.play.isActive,
		Session: s.play.result.Session, Txns: s.play.ids, Policy: s.settings.Engine().Deadlock,
		From: s.play.from, HasFailedByFault: s.play.hasFailedByFault,
	}
	if p.isDue() {
		v.Next = queue.Next(p.isWaiting)
	} else if s.play.isActive && !p.isIdle() {
		v.Running = slices.IndexFunc(v.Entries, func(e play.Entry) bool {
			return e.Txn == s.play.running && e.State == play.Waiting
		})
	}
	return v
}

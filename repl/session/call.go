package session

import (
	"time"

	"conclave/engine"
	"conclave/repl/explain"
	"conclave/repl/lang"
)

// call is one statement on its way through.
type call struct {
	c      *client
	at     Place
	r      Result
	emit   func(*Result)
	ticket Ticket       // the first that it has let run
	prefix string       // the session that was named, or ""
	before engine.Tally // how far the cluster had come
	after  engine.Tally // and how far it has come with what the statement did
	over   bool         // after is known: its ticket has ended
	pays   bool         // all that was spent meanwhile is its cost
	era    int          // in which it began
	entry  int          // its own in the journal; -1 if it has none
	id     uint64       // of that entry
	silent bool         // a failure stopped it that was not its own: it has no answer
}

func (x *call) note(notes ...string) {
	for _, n := range notes {
		if n != "" {
			x.r.Notes = append(x.r.Notes, n)
		}
	}
}

// tell says what the statement did, in sentences: the first one beside the answer, others under
// it.
func (x *call) tell(told ...string) { x.r.Told = append(x.r.Told, told...) }

// run is the way of every statement, sourced ones included.
func (s *Sessions) run(st lang.Statement, at Place, emit func(*Result)) {
	if s.quit || s.script.halted {
		return
	}
	if s.server != nil {
		var done func()
		emit, done = s.follow(st, emit)
		defer done()
	}
	s.prepareBack()
	c, notes := s.client(st.Session)
	switch {
	case aside(st.Node):
	case !s.tracks():
		c.open = nil // a person may have come between a script and its EXPECT
	case len(c.open) > 0 && !s.closeErrors(c):
		return
	}
	if at.Line == 0 {
		at.Line = st.Pos.Line
	}
	x := s.call()
	x.c, x.at, x.prefix, x.emit, x.before, x.era = c, at, st.Session, emit, s.tally(), s.era
	x.r.File, x.r.Line, x.r.Session, x.r.Txn = at.File, at.Line, c.name, c.openTxn()
	x.r.Statement, x.r.Status, x.r.Stmt = st.Canonical(), OK, st.Node
	x.r.Time, x.r.Real, x.r.Notes = -1, s.server != nil, notes
	x.note(st.Remark)
	full := s.journal.full
	x.entry, x.id = s.enter(&Entry{Statement: st, At: at}, x.r.Statement, c)
	if s.journal.full && !full {
		x.note(s.dropped())
	}
	s.running, s.began = x.entry, x.before
	s.active, s.stopped, s.agenda.fired = x, false, nil
	err := s.perform(x, st.Node)
	s.active = nil
	if x.silent {
		return
	}
	s.refresh(x)
	x.finish(s, err)
	if (s.alarmed || s.news != nil) && !idle(st.Node) {
		s.catchUp(x)
	}
	own := &x.r
	var late []*wait
	if x.after.Resumed || len(s.heard) > 0 {
		late = s.resumed()
	}
	for len(late) > 0 && late[0].result.Time < own.Time {
		s.deliver(late[0].c, &late[0].result, late[0].entry, emit)
		late = late[1:]
	}
	s.deliver(x.c, own, x.entry, emit)
	s.retire(x)
	for _, w := range late {
		s.deliver(w.c, &w.result, w.entry, emit)
	}
}

// call is room for a statement on its way through: that of an earlier one, if it is free. It is
// filled in where it stands, for it has half a kilobyte.
func (s *Sessions) call() *call {
	x := s.spare
	if s.spare = nil; x == nil {
		return new(call)
	}
	*x = call{}
	return x
}

// retire lets go of a call that is over. Its result may be the last of its session: then the one
// before it is free. That saves half of what a PUT would allocate.
func (s *Sessions) retire(x *call) {
	if c := x.c; c.last == &x.r && !outward(x.r.Stmt) { // else the journal has it, too
		s.spare, c.own = c.own, x
	}
}

// lend gives the last result to somebody who keeps it.
func (c *client) lend() *Result {
	c.own = nil
	return c.last
}

// Drain tells the results of the statements that waited and have ended since, where somebody has
// moved the cluster on without a statement. The sessions keep no result, so no EXPECT may follow.
func (s *Sessions) Drain(emit func(*Result)) {
	for _, w := range s.resumed() {
		emit(&w.result)
	}
	for _, c := range s.clients {
		if c.own != nil {
			*c.own, s.spare = call{}, c.own
		}
		c.last, c.own, c.open = nil, nil, nil
	}
}

// perform lets a statement do what it does, and says besides what has come of a KILL ... AT and
// of a BREAK meanwhile.
func (s *Sessions) perform(x *call, st lang.Stmt) *Error {
	x.after = x.before
	if err := s.gate(x); err != nil {
		return err
	}
	if s.server != nil {
		if done, err := s.onServer(x, st); done {
			return err
		}
	}
	s.mended = s.mended || len(s.jobs) > 0 && mends(st)
	before := s.traps(x.before.Held)
	err := s.dispatch(x, st)
	if !x.over {
		x.after = s.tally()
	}
	if x.pays {
		x.r.Cost = cost(&x.before, &x.after)
	}
	if x.era == s.era {
		s.sprung(x, before)
	}
	return err
}

// refresh finds the session that a result belongs to where another state has taken the place of
// the one in which the statement began: the current one, or the one that a prefix named.
func (s *Sessions) refresh(x *call) {
	if x.era == s.era {
		return
	}
	x.c, _ = s.client(x.prefix)
	x.r.Txn = ""
	if x.entry >= 0 && s.journal.id(x.entry) != x.id {
		x.entry = -1 // a BACK inside of the file has undone its SOURCE
	}
}

// finish completes a statement's own result.
func (x *call) finish(s *Sessions, err *Error) {
	if err != nil {
		x.r.Status, x.r.Error = Failed, err
	}
	if x.r.Txn == "" {
		x.r.Txn = x.c.openTxn()
	}
	if x.r.Time < 0 {
		x.r.Time = time.Duration(s.store.Now())
	}
}

// deliver makes a result the last of its session, and hands it out.
func (s *Sessions) deliver(c *client, r *Result, entry int, emit func(*Result)) {
	switch {
	case r.By != "":
	case c.heir != nil: // it has vanished during this statement, whose error is no failure
		c.heir.last, c.heir.lastEntry = r, entry
	default:
		s.answered(c, r, entry)
	}
	emit(r)
}

// gate turns away what may not run now, in the order of language.md: what is not the language,
// then BUSY, then a failed transaction, then what is out of bounds.
func (s *Sessions) gate(x *call) *Error {
	st := x.r.Stmt
	if bad, is := st.(lang.Invalid); is {
		if e := bad.Err; e.InSQL {
			return fail(e.Code, "%s (line %d, column %d)", e.Message, e.Pos.Line, e.Pos.Col)
		}
		return fail(bad.Err.Code, "%s", bad.Err.Message)
	}
	does := lang.RowOf(st).Does
	if w := x.c.waiting(); w != nil && does.Has(lang.Begins|lang.Works|lang.Ends) {
		return s.busy(w)
	}
	if x.c.failed && does.Has(lang.Begins|lang.Works) {
		return fail(codeAborted, "%s has failed.", x.c.openTxn()).
			Todo("ROLLBACK it, then BEGIN again.")
	}
	if wrong := lang.CheckLimits(st); wrong != "" {
		return fail(codeLimit, "%s.", wrong)
	}
	return nil
}

// busy tells that a session waits, and what to do about it.
func (s *Sessions) busy(w *wait) *Error {
	on := w.now()
	err := fail(codeBusy, "%s still waits %s.", w.result.Statement, explain.Wait(*on))
	if on.Reason == "step" || on.Reason == "break" {
		return err
	}
	return err.Todo("ROLLBACK cancels it; AWAIT %s lets time go on.", w.c.name)
}

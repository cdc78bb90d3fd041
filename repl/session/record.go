package session

import (
	"time"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/internal/journal"
)

// Entry is one statement of the journal. Every change to a cluster is made by a journaled
// statement, so replaying the journal on an identical cluster gives identical results.
type Entry struct {
	Statement lang.Statement // Session is always set, even if there was no prefix
	Named     bool           // the statement had a session prefix
	At        Place
	Sourced   bool // run by a SOURCE, which has its own earlier entry
	Steered   bool // run by Control, in no session

	// Stops lists where the user interrupted the statement, as the cluster's event count at each
	// interruption.
	Stops []uint64
}

// Journal returns the statements that have run and not been undone, in order. It parses every
// entry; use Entered to count them.
func (s *Sessions) Journal() []Entry {
	entries := make([]Entry, s.journal.Len())
	for i := range entries {
		e := s.journal.Entry(i)
		entries[i] = Entry{e.Statement, e.Named, e.At, e.Sourced, e.Steered, nil}
		for _, stop := range e.Stops {
			entries[i].Stops = append(entries[i].Stops, stop.Events)
		}
	}
	return entries
}

// Entered returns the number of journal entries.
func (s *Sessions) Entered() int { return s.journal.Len() }

// record appends a statement with the given canonical text to the journal, and returns its index
// and ID. The index is -1 if the statement is not journaled. BACK never is: the journal reads as if
// neither it nor the undone statements had run. The statement's format applies from here on, and its entry keeps it.
func (s *Sessions) record(e *journal.Entry, text string, c *client) (entry int, id uint64) {
	if s.replaying {
		return s.runningEntry, s.journal.ID(s.runningEntry)
	}
	if !e.Steered {
		s.useFormatOf(&e.Statement, e.At)
	}
	if _, is := e.Statement.Node.(lang.Back); is {
		return -1, 0
	}
	if s.journal.Dropped || !e.Steered && s.journal.IsFull(s.settings.Journal) {
		// A statement that a user interface runs to step through events (Steered) is exempt from
		// the limit, because Unsteer will remove it.
		s.dropJournal()
		return -1, 0
	}
	s.lastEntryID++
	e.ID, e.Named, e.Sourced = s.lastEntryID, e.Statement.Session != "", s.script.depth > 0
	e.Statement.Session, e.Names = c.Name, s.names()
	e.Statement.Format = s.format
	s.journal.Append(e, text)
	return s.journal.Len() - 1, e.ID
}

// recordSession journals that a statement has created its session, unless the statement's own entry
// shows that. BACK has no entry, and that of EXERCISE precedes the cluster of its set-up. The new
// entry is an EXPECT, of which a replay only resolves the session.
func (s *Sessions) recordSession(call *callState) {
	_, isBack := call.Result.Stmt.(lang.Back)
	_, isExercise := call.Result.Stmt.(lang.Exercise)
	if !isBack && (!isExercise || call.generation == s.generation) {
		return
	}
	expect := lang.Expect{Alternatives: []lang.Expectation{lang.WordOK}}
	e := journal.Entry{Statement: lang.Statement{Session: call.prefix, Node: expect}, At: call.Place}
	s.record(&e, lang.Canonical(expect), call.client)
}

// recordResult stores the result of a statement that a replay does not run, and returns the index
// of its entry. SOURCE and LESSON get a second entry for it, after the statements of their file.
func (s *Sessions) recordResult(r *Result, entry int) int {
	if entry < 0 || entry >= s.journal.Len() || s.replaying || !journal.IsExternal(r.Stmt) {
		return entry
	}
	switch r.Stmt.(type) {
	case lang.Source, lang.Lesson:
		s.lastEntryID++
		end := s.journal.Entry(entry)
		end.ID = s.lastEntryID
		s.journal.Append(&end, lang.CanonicalFor(end.Statement.Node, end.Names))
		entry = s.journal.Len() - 1
	}
	s.journal.Extra(entry).Result = r
	return entry
}

// recordStop journals the point at which a run of events was interrupted, if completed is false. It
// returns completed.
func (s *Sessions) recordStop(completed bool) bool {
	if !completed {
		s.appendStop(journal.Stop{})
	}
	return completed
}

// appendStop marks the running statement as interrupted, and journals stop with the current event count.
func (s *Sessions) appendStop(stop journal.Stop) {
	s.interrupted = true
	if s.replaying || s.runningEntry < 0 {
		return
	}
	e, now := s.journal.Extra(s.runningEntry), s.counters()
	if len(e.Stops) == 0 {
		e.Elapsed = journal.Elapsed{
			Events: now.Events - s.startCounters.Events, Time: time.Duration(now.Now - s.startCounters.Now),
		}
	}
	stop.Events = now.Events
	e.Stops = append(e.Stops, stop)
}

// recordLateInterrupt journals whether a statement of a transaction has succeeded despite an interrupt.
func (call *callState) recordLateInterrupt(s *Sessions) {
	if call.entry >= 0 && !s.replaying && usesTxn(call.Result.Stmt) {
		r := &call.Result
		s.journal.Extra(call.entry).CameTooLate = r.Error == nil || r.Error.Code == errcode.Invariant
	}
}

// settle runs events until the ticket, the handle of a submitted operation, is done or blocked.
// With a nil ticket it runs until only background events remain. It returns false if it was
// interrupted.
func (s *Sessions) settle(ticket Ticket) bool {
	if call := s.active; call != nil && call.ticket == nil {
		call.ticket = ticket
	}
	return s.recordStop(drive(s.store, ticket, Store.Settle))
}

// dropJournal discards the journal, and every index into it.
func (s *Sessions) dropJournal() {
	if s.journal.Dropped {
		return
	}
	s.journal, s.snapshots = journal.Journal{Dropped: true}, snapshots{}
	s.renumberEntries(func(int) int { return -1 })
}

// renumberEntries replaces every stored index into the journal by newIndex of it.
func (s *Sessions) renumberEntries(newIndex func(entry int) int) {
	for _, c := range s.clients.all {
		c.lastEntry = newIndex(c.lastEntry)
		for i, f := range c.openErrors {
			c.openErrors[i].entry = newIndex(f.entry)
		}
		for _, w := range c.waits {
			w.entry = newIndex(w.entry)
		}
	}
	for i, f := range s.script.failures {
		s.script.failures[i].entry = newIndex(f.entry)
	}
}

// startFrom creates the cluster on which a journal starts. A nil base keeps the initial one.
func (s *Sessions) startFrom(b *journal.Base) error {
	if b == nil {
		return nil
	}
	s.useDeclarations(*b)
	return s.startCluster(b.Topology)
}

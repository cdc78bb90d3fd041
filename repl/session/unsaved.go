package session

import "fmt"

// lostWorkNote is for a statement that has replaced unsaved work, if BACK cannot undo that.
const lostWorkNote = "your earlier work is discarded, and no journal is kept that could restore it"

// HasUnsavedWork reports whether the cluster has changes that no file holds. Without a journal,
// nothing can be saved, so any data counts.
func (t Tooling) HasUnsavedWork() bool {
	s := t.sessions
	switch {
	case s.external != nil || s.dir != nil:
		return false
	case s.journal.Dropped:
		return len(s.cluster.Keys("", 1)) > 0 || !s.counters().AllUp
	}
	return s.journal.HasOwnChanges(s.savedEntryID)
}

// isInJournal reports whether the journal still has the statement, so that BACK can undo it.
func (call *callState) isInJournal(s *Sessions) bool {
	return call.entry >= 0 && s.journal.ID(call.entry) == call.entryID
}

// noteReplacedWork says how to return to the work that a lesson or a file has replaced.
func (call *callState) noteReplacedWork(s *Sessions, what string) {
	if !call.isInJournal(s) {
		call.Note(lostWorkNote)
	} else if n := s.journal.CountUndo(call.entry); n > 0 {
		call.Note(fmt.Sprintf("BACK %d undoes the %s, and returns to your earlier work", n, what))
	}
}

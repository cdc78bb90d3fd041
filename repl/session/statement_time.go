package session

import "time"

// TimeInStatements replays the run, and returns the virtual time that its finished statements on data have taken.
// COMPARE needs that for a SPREAD, whose own replay reports no results. It returns 0 if the run cannot be replayed.
func (t Tooling) TimeInStatements() (total time.Duration) {
	s := t.sessions
	if s.journal.Dropped {
		return 0
	}
	began := map[string]time.Duration{} // by session
	s.observeReplay = func(replay *Sessions, r *Result) {
		if r.By != "" || !usesTxn(r.Stmt) {
			return
		}
		if !r.Resumed {
			began[r.Session] = time.Duration(replay.startCounters.Now)
		}
		if r.Status != Waiting {
			total += r.Time - began[r.Session]
		}
	}
	defer func() { s.observeReplay = nil }()
	if _, err := s.replayFromStart(s.journal); err != nil {
		return 0
	}
	return total
}

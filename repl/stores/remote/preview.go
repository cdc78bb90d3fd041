package remote

import (
	"context"
	"slices"

	"conclave-stores/driver"
	"conclave/engine"
)

// If a schema change overlaps another transaction of this run, the SQL layer validates the tables as a COMMIT
// would leave them. It finds the two methods of this file by a type assertion.

// Preview returns the values that the keys in [from, to) would have if the given transactions committed in
// that order, and all keys that the last transaction writes or deletes. It reads the committed keys in a
// transaction that has no ID and is not in the history. An empty span sends no request.
func (s *Server) Preview(from, to string, txns []uint64) (
	values map[string]string, written map[string]bool, err error,
) {
	span := driver.Query{From: from, To: to, Range: true}
	isEmpty := to != "" && to <= from
	var rows []driver.Row
	if !isEmpty {
		err = s.interruptible(func(ctx context.Context) (err error) {
			rows, err = s.readUnrecorded(ctx, s.session, span)
			return err
		})
	}
	if err != nil {
		return nil, nil, err
	}
	values = map[string]string{}
	for _, row := range rows {
		values[row.Key] = row.Value
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range txns {
		t := s.txns[id]
		if t == nil {
			return nil, nil, driver.Errorf(engine.ErrNoSuchTxn, "there is no transaction T%d in this run.", id)
		}
		written = map[string]bool{}
		// ROLLBACK TO has removed the writes that it undid from the steps.
		for _, step := range t.steps {
			if !step.writes {
				continue
			}
			written[step.From] = true
			if step.value == nil {
				delete(values, step.From)
			} else if !isEmpty && span.Covers(step.From) {
				values[step.From] = *step.value
			}
		}
	}
	return values, written, nil
}

// lateChecker is a driver.Txn whose conflicts are not detected before Commit, as on etcd.
type lateChecker interface {
	// WouldRefuse reports whether Commit is certain to fail.
	WouldRefuse(context.Context) bool
}

// WouldRefuse reports whether one of the given transactions is certain not to commit. It returns false if
// that is unknown, as when the server does not reply.
func (s *Server) WouldRefuse(txns []uint64) bool {
	return slices.ContainsFunc(txns, func(id uint64) bool {
		var t *txn
		s.locked(func() { t = s.txns[id] })
		return t != nil && t.isDoomed()
	})
}

// isDoomed reports whether the transaction is certain not to commit.
func (t *txn) isDoomed() (isDoomed bool) {
	// The backend belongs to the goroutine of an operation in flight, such as a COMMIT.
	if slices.ContainsFunc(t.server.running(), func(tk *ticket) bool { return tk.current() == t }) {
		return false
	}
	if state := t.State(); state != active {
		return state == failed || state == aborted
	}
	if checker, checksLate := t.backend.(lateChecker); checksLate {
		_ = t.server.interruptible(func(ctx context.Context) error {
			isDoomed = checker.WouldRefuse(ctx)
			return nil
		})
	}
	return isDoomed
}

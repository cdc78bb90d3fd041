package remote

import (
	"context"
	"slices"

	"conclave-stores/driver"
)

// If a schema change overlaps another transaction of this run, the SQL layer validates the tables as a COMMIT
// would leave them. It finds the exported methods of this file by a type assertion.

// Preview returns the values that the keys in [from, to) would have if the given transactions committed in
// that order. It reads the committed keys in a transaction that has no ID and is not in the history.
func (s *Server) Preview(from, to string, txns []uint64) (map[string]string, error) {
	span := driver.Query{From: from, To: to, Range: true}
	var rows []driver.Row
	err := s.interruptible(func(ctx context.Context) (err error) {
		rows, err = s.readUnrecorded(ctx, s.session, span)
		return err
	})
	if err != nil {
		return nil, err
	}
	values := map[string]string{}
	for _, row := range rows {
		values[row.Key] = row.Value
	}
	for _, id := range txns {
		for _, write := range s.writesIn(span, id) {
			if write.value == nil {
				delete(values, write.From)
			} else {
				values[write.From] = *write.value
			}
		}
	}
	return values, nil
}

// WrittenKeys returns the sorted keys in [from, to) that a transaction writes or deletes. It sends no request.
func (s *Server) WrittenKeys(from, to string, txn uint64) (keys []string) {
	for _, write := range s.writesIn(driver.Query{From: from, To: to, Range: true}, txn) {
		keys = append(keys, write.From)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// writesIn returns the writes of a transaction to a span, in order, without those that ROLLBACK TO has undone.
func (s *Server) writesIn(span driver.Query, id uint64) (writes []step) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.txns[id]
	for i := 0; t != nil && i < len(t.steps); i++ {
		if t.steps[i].writes && span.Covers(t.steps[i].From) {
			writes = append(writes, t.steps[i])
		}
	}
	return writes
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

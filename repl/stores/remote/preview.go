package remote

import (
	"context"
	"slices"

	"conclave-stores/driver"
)

// Before some schema changes commit, the SQL layer reads the keys as that COMMIT would leave them.
// It finds the exported methods of this file by a type assertion.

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

package remote

import (
	"context"
	"errors"
	"math/big"
	"slices"
	"strconv"

	"conclave-stores/driver"
	"conclave/engine"
)

// SetInvariant checks the invariant now, and again after each commit that writes one of its keys.
func (s *Server) SetInvariant(v engine.Invariant) error {
	var sum *big.Int
	err := s.interruptible(func(ctx context.Context) (err error) {
		sum, err = s.sum(ctx, s.session, v)
		return err
	})
	if err != nil {
		return err
	}
	s.locked(func() {
		same := func(old engine.Invariant) bool { return old.Name == v.Name }
		s.invariants = append(slices.DeleteFunc(slices.Clone(s.invariants), same), v)
	})
	if sum.Cmp(big.NewInt(v.Sum)) != 0 {
		return driver.Errorf(engine.ErrInvariant,
			"%s is set, but does not hold: the sum is %v, not %d.", v.Name, sum, v.Sum)
	}
	return nil
}

// invariantQueries returns the queries that read an invariant's keys.
func invariantQueries(v engine.Invariant) (queries []driver.Query) {
	if v.Keys == nil {
		return []driver.Query{{From: v.Range.Lo, To: v.Range.Hi, Range: true}}
	}
	for _, key := range slices.Compact(slices.Sorted(slices.Values(v.Keys))) {
		queries = append(queries, driver.Query{From: key})
	}
	return queries
}

func (s *Server) sum(ctx context.Context, session string, v engine.Invariant) (*big.Int, error) {
	rows, err := s.readUnrecorded(ctx, session, invariantQueries(v)...)
	sum := new(big.Int)
	for _, r := range rows {
		// The database does not tell which transaction has written a value.
		if v.Skips != nil && v.Skips(engine.CommittedValue{Key: r.Key, Value: r.Value}) {
			continue
		}
		n, err := strconv.ParseInt(r.Value, 10, 64)
		if err != nil {
			return nil, driver.Errorf(engine.ErrNotInteger, "the value of %s is not an integer.", r.Key)
		}
		sum.Add(sum, big.NewInt(n))
	}
	return sum, err
}

// checkInvariants runs after a commit. It returns ErrInvariant on a violation; the transaction
// remains committed.
func (t *txn) checkInvariants(ctx context.Context) error {
	var invariants []engine.Invariant
	t.server.locked(func() { invariants = t.server.invariants })
	for _, v := range invariants {
		if !slices.ContainsFunc(invariantQueries(v), t.wroteInto) {
			continue
		}
		const suffix = " T%d committed anyway."
		var why *engine.Error
		if sum, err := t.server.sum(ctx, t.Session, v); errors.As(err, &why) {
			return driver.Errorf(engine.ErrInvariant, "%s cannot be summed: %s"+suffix,
				v.Name, why.Message, t.id)
		} else if sum.Cmp(big.NewInt(v.Sum)) != 0 {
			return driver.Errorf(engine.ErrInvariant, "%s does not hold: the sum is %v, not %d."+suffix,
				v.Name, sum, v.Sum, t.id)
		}
	}
	return nil
}

func (t *txn) wroteInto(q driver.Query) bool {
	return slices.ContainsFunc(t.steps, func(s step) bool { return s.writes && q.Covers(s.From) })
}

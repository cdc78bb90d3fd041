package exec

import (
	"errors"

	"conclave/engine"
	"conclave/sql/advisory"
	"conclave/sql/bind"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// advisoryState is the call of an advisory lock function that is in progress.
type advisoryState struct {
	request   advisory.Request
	isWaiting bool // its operation has been queued
	isRefused bool // that has found the key locked
}

// LocksForSession reports whether the latest operation takes an advisory lock for the session. It must
// then run in the transaction that holds such locks.
func (r *Executor) LocksForSession() bool { return r.locksAdvisory && r.advisory.request.Session }

// eval runs a function on an advisory lock. Taking a lock halts the run, and takes a second call.
func (s *advisoryState) eval(r *Executor, e *bind.Expr, args []types.Value) types.Value {
	if r.Advisory == nil || r.Simulated == nil {
		r.fail(sqlerr.Unsupported("advisory locks on this store"))
		return null
	}
	if !r.snapshotBeforeWait() {
		return null
	}
	f := bind.AdvisoryFunctionOf(e)
	void := types.OfText("")
	if len(args) == 0 {
		r.Advisory.UnlockAll()
		return void
	}
	ids := []int64{args[0].N, args[len(args)-1].N}
	key := advisory.Key(r.Env.Database, ids[:len(args)]...)
	if f.Unlocks {
		had := r.Advisory.Unlock(key, f.Mode)
		if !had {
			r.Warnings = append(r.Warnings, "you don't own this advisory lock")
		}
		return types.OfBool(had)
	}
	isGranted := s.lock(r, advisory.Request{Key: key, Mode: f.Mode, ForTxn: f.ForTxn, NoWait: f.Tries})
	if f.Tries {
		return types.OfBool(isGranted)
	}
	return void
}

func (s *advisoryState) lock(r *Executor, request advisory.Request) bool {
	if s.isWaiting && s.isRefused {
		s.isWaiting = false
		r.Advisory.Tidy(request.Key)
		return false
	} else if s.isWaiting {
		s.granted(r)
		return true
	}
	isHeld, err := r.Advisory.Holds(&request, r.needsHolders() || r.Txn.Options.AsOf != 0)
	r.fail(err)
	if isHeld {
		r.Advisory.Granted(&request)
	}
	if isHeld || err != nil {
		return isHeld
	}
	op := engine.Op{Kind: engine.OpLock, Key: request.Key, Lock: request.Mode}
	if request.NoWait {
		op.IfLocked = engine.NoWait
	}
	*s = advisoryState{request: request, isWaiting: true}
	r.enqueue(op)
	r.locksAdvisory = true
	return false
}

// granted records that the operation of the request has succeeded.
func (s *advisoryState) granted(r *Executor) {
	s.isWaiting = false
	r.Advisory.Granted(&s.request)
}

// absorbs takes the error of the lock's operation, and reports whether the statement goes on.
func (s *advisoryState) absorbs(r *Executor, err error) bool {
	s.isRefused = s.request.NoWait && !r.locksTable && errors.Is(err, engine.ErrLocked)
	if !s.isRefused {
		r.Advisory.Tidy(s.request.Key)
	}
	return s.isRefused
}

// UnlockAll returns the call that releases the advisory locks of a session.
func UnlockAll() *Call {
	st, _ := parse.Postgres("SELECT 1 WHERE pg_advisory_unlock_all() IS NULL") // the text is valid
	return &Call{Prepared: &Prepared{Statement: st}}
}

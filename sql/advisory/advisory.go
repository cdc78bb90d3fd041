// Package advisory keeps the advisory locks of a session. A lock is a key in the engine's lock table.
//
// A lock of transaction scope is taken by the session's transaction, like a row lock. One of session
// scope outlives that, so it gets a transaction of its own, its holder, which is coordinated by the
// node of the key and does nothing else. The engine does not know that a holder ends only when its
// session goes on, so FindVictim looks for the deadlocks that involve one.
package advisory

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/sql/internal/lazymap"
	"conclave/sql/sqlerr"
)

// prefix starts the key of a lock, after that of its database. No table has a name with a #.
const prefix = "#advisory/"

// Key returns the key of the lock that one or two numbers identify.
func Key(database string, ids ...int64) string {
	key := database + prefix + strconv.FormatInt(ids[0], 10)
	if len(ids) > 1 {
		key += "/" + strconv.FormatInt(ids[1], 10)
	}
	return key
}

// ParseKey is the inverse of Key. ids is nil if the key is not that of an advisory lock.
func ParseKey(key string) (database string, ids []int64) {
	database, numbers, found := strings.Cut(key, prefix)
	for text := range strings.SplitSeq(numbers, "/") {
		id, err := strconv.ParseInt(text, 10, 64)
		if !found || err != nil {
			return "", nil
		}
		ids = append(ids, id)
	}
	return database, ids
}

// IsKey reports whether a key is that of an advisory lock.
func IsKey(key string) bool {
	_, ids := ParseKey(key)
	return ids != nil
}

// Request is a call of one of the locking functions.
type Request struct {
	Key     string
	Mode    engine.LockMode
	ForTxn  bool // it has transaction scope
	NoWait  bool
	Session bool // the holder takes it, and not the session's transaction
}

// Locks holds the locks of one session. The zero value has none. It is plain data.
type Locks struct {
	held  map[string]*lock
	inTxn map[string]engine.LockMode // those that the open transaction has taken itself
}

// lock is a key for which the session has a holder.
type lock struct {
	holder *engine.Txn
	mode   engine.LockMode // in which the holder has the key; 0 while it asks for it
	counts counts          // of the locks of session scope
	forTxn bool            // it is also needed until the open transaction ends
}

// counts has a number for each lock mode.
type counts [engine.Exclusive + 1]int

// maxLocks bounds the holders of a session.
const maxLocks = 10_000

// Holds reports whether the session already has what a request asks for. Otherwise the request's
// operation must run, and Holds has set r.Session. isReadOnly says that the open transaction cannot
// take locks.
func (s *Locks) Holds(r *Request, isReadOnly bool) (bool, *sqlerr.Error) {
	l, own := s.held[r.Key], s.inTxn[r.Key]
	r.Session = !r.ForTxn && own == 0 || isReadOnly || l != nil
	switch {
	case l != nil && l.mode >= r.Mode:
		return true, nil
	case own != 0 && (r.Session || !r.ForTxn):
		if own == engine.Shared && r.Mode == engine.Shared {
			r.Session = true
			return false, nil
		}
		return false, sqlerr.Unsupported("a session's advisory lock on a key that its transaction has locked").
			Advise("Take the lock of the session first.")
	case l == nil && r.Session && len(s.held) >= maxLocks:
		return false, sqlerr.New(sqlerr.ProgramLimitExceeded, "more than %d advisory locks", maxLocks)
	}
	return false, nil
}

// Holder returns the transaction that takes a lock of session scope, and begins it if necessary.
func (s *Locks) Holder(key string, cluster *engine.Cluster, fallback string) (*engine.Txn, error) {
	if l := s.held[key]; l != nil {
		return l.holder, nil
	}
	o := engine.TxnOptions{Node: view.RangeOf(cluster.RangeViews(), key).Node,
		Isolation: engine.ReadCommitted, Pessimistic: true}
	holder, err := cluster.Begin(o)
	if err != nil { // that node is down, and another may take its range over
		o.Node = fallback
		holder, err = cluster.Begin(o)
	}
	if err != nil {
		return nil, err
	}
	lazymap.Set(&s.held, key, &lock{holder: holder})
	return holder, nil
}

// Granted records a request that has succeeded.
func (s *Locks) Granted(r *Request) {
	if !r.Session {
		lazymap.Set(&s.inTxn, r.Key, max(s.inTxn[r.Key], r.Mode))
		return
	}
	l := s.held[r.Key]
	l.mode, l.forTxn = max(l.mode, r.Mode), l.forTxn || r.ForTxn
	if !r.ForTxn {
		l.counts[r.Mode]++
	}
}

// Share has a holder ask for a shared lock on a key that the session does not have, and keep it until
// the open transaction ends. The session need not wait for the ticket.
func (s *Locks) Share(key string, cluster *engine.Cluster, fallback string) (*engine.Ticket, error) {
	holder, err := s.Holder(key, cluster, fallback)
	if err != nil {
		return nil, err
	}
	s.Granted(&Request{Key: key, Mode: engine.Shared, ForTxn: true, Session: true})
	return holder.Submit(engine.Op{Kind: engine.OpLock, Key: key, Lock: engine.Shared}), nil
}

// KeepsForTxn reports whether a holder has an advisory lock of transaction scope.
func (s *Locks) KeepsForTxn() bool { return len(s.KeptForTxn()) > 0 }

// KeptForTxn returns the keys of the advisory locks of transaction scope that holders have, in order.
func (s *Locks) KeptForTxn() []string {
	return slices.DeleteFunc(s.keys(), func(key string) bool { return !IsKey(key) || !s.held[key].forTxn })
}

// Has reports whether the session has a holder for a key.
func (s *Locks) Has(key string) bool { return s != nil && s.held[key] != nil }

// Unshare undoes Share.
func (s *Locks) Unshare(key string) {
	if s.Has(key) {
		s.held[key].forTxn = false
		s.Tidy(key)
	}
}

// Unlock gives up one lock of session scope, and reports whether the session had it.
func (s *Locks) Unlock(key string, mode engine.LockMode) bool {
	l := s.held[key]
	if l == nil || l.counts[mode] == 0 {
		return false
	}
	l.counts[mode]--
	s.Tidy(key)
	return true
}

// UnlockAll gives up all locks of session scope.
func (s *Locks) UnlockAll() {
	for _, key := range s.keys() {
		s.held[key].counts = counts{}
		s.Tidy(key)
	}
}

// EndTxn gives up what the session has kept only for its transaction.
func (s *Locks) EndTxn() {
	s.inTxn = nil
	for _, key := range s.keys() {
		s.held[key].forTxn = false
		s.Tidy(key)
	}
}

// Tidy ends the holder of a key, unless the session needs it. That takes effect when events run.
func (s *Locks) Tidy(key string) {
	if l := s.held[key]; l != nil && l.counts == (counts{}) && !l.forTxn {
		l.holder.Submit(engine.Op{Kind: engine.OpRollback})
		delete(s.held, key)
	}
}

func (s *Locks) keys() []string {
	if len(s.held) == 0 {
		return nil
	}
	return slices.Sorted(maps.Keys(s.held))
}

// Holders returns the IDs of the session's holders.
func (s *Locks) Holders() (ids []uint64) {
	for _, key := range s.keys() {
		ids = append(ids, s.held[key].holder.ID())
	}
	return ids
}

// Len returns the number of keys that the session has locked.
func (s *Locks) Len() int { return len(s.held) }

// Verify fails if a crash or a new leader has taken a lock from the session, which then loses all
// its locks. Others may have had the key since, so the session must not go on as if it held it.
func (s *Locks) Verify(cluster *engine.Cluster) *sqlerr.Error {
	if len(s.held) == 0 {
		return nil
	}
	ranges, granted := cluster.RangeViews(), grantedLocks(cluster)
	for _, key := range s.keys() {
		l := s.held[key]
		if !IsKey(key) || // see Share
			l.holder.State() == view.TxnActive &&
				granted[grant{view.RangeOf(ranges, key).Node, key, l.holder.ID()}] {
			continue
		}
		s.UnlockAll()
		s.EndTxn()
		return sqlerr.New(sqlerr.CrashShutdown, "the advisory lock %s was lost with its node", key).
			WithCode(errcode.Unavailable).Advise("The session has no advisory locks now: take them again.")
	}
	return nil
}

// grant is an entry of a node's lock table.
type grant struct {
	node, key string
	txn       uint64
}

func grantedLocks(cluster *engine.Cluster) map[grant]bool {
	locks, _ := cluster.LockViews("") // only an unknown node is an error
	granted := map[grant]bool{}
	for _, l := range locks {
		granted[grant{l.Node, l.Key, l.Txn}] = true
	}
	return granted
}

// Fingerprint encodes the counts of the locks, for the model checker.
func (s *Locks) Fingerprint() (text string) {
	for _, key := range s.keys() {
		n := s.held[key].counts
		text += key + " " + strconv.Itoa(n[engine.Shared]) + " " + strconv.Itoa(n[engine.Exclusive]) + " "
	}
	return text
}

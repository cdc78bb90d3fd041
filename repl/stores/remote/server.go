package remote

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"conclave-stores/driver"
	"conclave-stores/internal/progress"
	"conclave/engine"
	"conclave/repl/session"
)

// Server is one run of sessions on a database. Its methods, except Interrupt, must be called from
// one goroutine.
type Server struct {
	db          driver.DB
	run         string // the prefix of its transactions' names
	began       time.Time
	session     string
	lockTimeout time.Duration
	// tickets holds the handles of the operations that are still running, or that finished after a
	// wait and have not yet been returned by Finished.
	tickets    []*ticket
	interrupt  chan struct{}
	ticketDone chan struct{} // signalled when a ticket finishes

	mu         sync.Mutex // guards the following fields, and the marked fields of txn and ticket
	txns       map[uint64]*txn
	last       uint64 // the ID of the latest transaction
	clock      uint64 // logical time, which ticks when a transaction begins or commits
	forgotten  uint64 // transactions up to this ID are removed from txns, unless undecided
	first      uint64 // the first transaction in the history
	keep       int    // the maximum length of the history; negative means unlimited
	invariants []engine.Invariant
}

// New starts a run on db.
func New(db driver.DB) *Server {
	return &Server{
		db: db, run: driver.Unique(), began: time.Now(), txns: map[uint64]*txn{}, first: 1, keep: -1,
		interrupt: make(chan struct{}, 1), ticketDone: make(chan struct{}, 1),
	}
}

// Name returns the product name of the database.
func (s *Server) Name() string { return s.db.Name() }

// Where describes where the keys are stored, without any password.
func (s *Server) Where() string { return s.db.Where() }

// Now returns the real time since the connection was opened, in nanoseconds.
func (s *Server) Now() int64 { return int64(time.Since(s.began)) }

// Interrupt stops the running statement. It may be called from any goroutine.
func (s *Server) Interrupt() { signal(s.interrupt) }

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Use is called before each statement. It discards an interrupt that came too late for the previous
// one.
func (s *Server) Use(session string) {
	s.session = session
	select {
	case <-s.interrupt:
	default:
	}
}

var errInterrupted = driver.Errorf(engine.ErrUnavailable, "interrupted: nothing was changed.")

// interruptible runs a call that does not wait for locks. It is cancelled by Interrupt, or when the
// server has been silent for the timeout.
func (s *Server) interruptible(call func(context.Context) error) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	silence := time.AfterFunc(s.db.Timeout(), cancel)
	defer silence.Stop()
	ctx = progress.WithCallback(ctx, func() { silence.Reset(s.db.Timeout()) })
	done := make(chan error, 1)
	go func() { done <- call(ctx) }()
	select {
	case err := <-done:
		return err
	case <-s.interrupt:
	}
	cancel()
	s.Interrupt() // keep it pending for the rest of the statement
	if <-done != nil {
		return errInterrupted
	}
	return nil
}

// HasLocks reports whether transactions can take locks. Without them, SQL uses conditional writes.
func (s *Server) HasLocks() bool {
	return s.db.Supports(engine.TxnOptions{Pessimistic: true}) == nil
}

// Set applies the settings that the database supports; see session.Server.
func (s *Server) Set(defaults engine.TxnOptions, settings engine.Settings, history int) error {
	if err := s.db.Supports(defaults); err != nil {
		return err
	}
	if settings.Deadlock != engine.DetectDeadlocks {
		return driver.Unsupported("the server handles deadlocks in its own way.", "SET deadlock detect.")
	}
	s.lockTimeout = settings.LockTimeout
	s.mu.Lock()
	defer s.mu.Unlock()
	s.keep = history
	s.trimHistory()
	return nil
}

// Members queries the state of the database's nodes.
func (s *Server) Members() (members []session.Member) {
	_ = s.interruptible(func(ctx context.Context) error {
		members = s.db.Members(ctx)
		return nil
	})
	for i := range members {
		members[i].Node = fmt.Sprintf("n%d", i+1)
	}
	return members
}

// NodeNames and LiveNodes report the whole database as one node that is always up, because the
// client library fails over between members.
func (s *Server) NodeNames() []string { return []string{"n1"} }

// LiveNodes returns NodeNames.
func (s *Server) LiveNodes() []string { return s.NodeNames() }

// Status returns the outcome that the client received, and asks the server if that was unknown.
func (s *Server) Status(id uint64) (engine.StatusView, error) {
	s.mu.Lock()
	t, last := s.txns[id], s.last
	s.mu.Unlock()
	// Phases is -1 because the number of commit phases on a server is not known.
	view := engine.StatusView{Txn: id, Outcome: unknown, Phases: -1}
	if id == 0 || id > last {
		return view, driver.Errorf(engine.ErrNoSuchTxn, "there is no transaction T%d in this run.", id)
	}
	if t == nil {
		return view, nil
	}
	if why, ok := errors.AsType[*engine.Error](s.interruptible(t.resolve)); ok {
		view.Records = []engine.NodeRecord{{Node: s.Name(), Record: why.Message}}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	view.Outcome, view.CommitTS = t.state, t.commit.TS
	if t.state == failed {
		view.Outcome = aborted
	}
	return view, nil
}

// Keys returns keys for Tab completion, with a short timeout.
func (s *Server) Keys(prefix string, limit int) (keys []string) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	rows, _ := s.readUnrecorded(ctx, s.session,
		driver.Query{From: prefix, To: prefix + "\xff", Range: true, Limit: limit})
	for _, r := range rows {
		keys = append(keys, r.Key)
	}
	return keys
}

// ScanPrefix returns the committed keys with a prefix, and their values. The read is not in the
// history.
func (s *Server) ScanPrefix(prefix string) (pairs []engine.Pair, err error) {
	err = s.interruptible(func(ctx context.Context) error {
		rows, err := s.readUnrecorded(ctx, s.session,
			driver.Query{From: prefix, To: prefix + "\xff", Range: true})
		for _, r := range rows {
			pairs = append(pairs, engine.Pair{Key: r.Key, Value: r.Value})
		}
		return err
	})
	return pairs, err
}

// Peek returns the value of a key, or nil. The read is not in the history. It runs in the transaction with the
// given ID if that is open, so that a session needs only one connection.
func (s *Server) Peek(txn uint64, key string) (value *string, err error) {
	query, open := driver.Query{From: key}, s.openBackend(txn)
	err = s.interruptible(func(ctx context.Context) (err error) {
		var rows []driver.Row
		if open != nil {
			rows, _, err = open.Read(ctx, query)
		} else {
			rows, err = s.readUnrecorded(ctx, s.session, query)
		}
		if len(rows) > 0 {
			value = &rows[0].Value
		}
		return err
	})
	return value, err
}

// openBackend returns the driver's transaction for an ID, or nil unless that can read without effect. At
// SERIALIZABLE it cannot, because the store would count the read in its search for conflicts.
func (s *Server) openBackend(id uint64) driver.Txn {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.txns[id]
	isOpen := t != nil && t.state == active && t.backend != nil && !t.backend.Failed()
	if !isOpen || t.Isolation == engine.Serializable {
		return nil
	}
	return t.backend
}

// readUnrecorded runs queries in one snapshot, in a transaction that has no ID and is not in the
// history.
func (s *Server) readUnrecorded(ctx context.Context, session string,
	queries ...driver.Query) (all []driver.Row, err error) {
	t, err := s.db.Begin(ctx, driver.Options{
		ReadOnly: true, Session: session,
		IsPointRead: len(queries) == 1 && !queries[0].Range,
	})
	if err != nil {
		return nil, err
	}
	defer t.Rollback()
	for _, q := range queries {
		rows, _, err := t.Read(ctx, q)
		if err != nil {
			return nil, err
		}
		all = append(all, rows...)
	}
	return all, nil
}

// Load writes initial values. Its transactions have no IDs, and are not in the history.
func (s *Server) Load(pairs []engine.Pair) error {
	const batchSize = 100 // etcd allows 128 operations in a transaction
	for batch := range slices.Chunk(pairs, batchSize) {
		if err := s.interruptible(func(ctx context.Context) error { return s.writeUnrecorded(ctx, batch) }); err != nil {
			return err
		}
	}
	return nil
}

func (s *Server) writeUnrecorded(ctx context.Context, pairs []engine.Pair) error {
	t, err := s.db.Begin(ctx, driver.Options{Session: s.session, Name: driver.Unique()})
	if err != nil {
		return err
	}
	for _, pair := range pairs {
		if _, err := t.Write(ctx, driver.Write{Key: pair.Key, Value: &pair.Value}); err != nil {
			t.Rollback()
			return err
		}
	}
	_, err = t.Commit(ctx)
	return err
}

// Close ends the run. The database stays open.
func (s *Server) Close() {
	for _, tk := range s.running() {
		_ = tk.Cancel() // there is no client left to receive the error
	}
	for _, t := range s.txns {
		t.abort(aborted)
	}
}

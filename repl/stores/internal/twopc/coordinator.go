package twopc

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"
	"unicode/utf8"

	"conclave-stores/driver"
	"conclave-stores/internal/rpc"
	"conclave-stores/remote"
	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// Participant is a service that implements transaction.proto. *rpc.Client is one.
type Participant interface {
	Call(context.Context, rpc.Request) (rpc.Reply, error)
}

// Config configures a Coordinator.
type Config struct {
	Participants map[string]Participant // by name
	// Timeout is the deadline of each call, and the longest wait for acknowledgements in Close.
	Timeout time.Duration
	// DB is the database of the sessions, or nil if they use the simulated cluster.
	DB driver.DB
	// IsEmpty means that the store is new, so that there is nothing to recover.
	IsEmpty bool
	// IsVolatile means that the store's keys are lost when the process exits.
	IsVolatile bool
}

// Coordinator coordinates the transactions of one run of sessions.
type Coordinator struct {
	config Config
	prefix string // of its keys

	ctx        context.Context // ends with Close
	cancel     context.CancelFunc
	goroutines sync.WaitGroup

	mu          sync.Mutex     // guards the following fields, and those of transaction and branch
	changed     chan struct{}  // closed and replaced after each change
	txns        []*transaction // unfinished, oldest first
	isRecovered bool           // the transactions of earlier runs have been read into txns
	logErr      error          // why the latest pass of updateLog failed, or nil
	logFailures int            // consecutive passes that failed
}

// The prefixes of the keys. Each sorts after every key that a user is likely to write. PostgreSQL
// accepts only UTF-8, in which U+10FFFF is the last character.
const (
	binaryPrefix = "\xff\xff2pc/"
	textPrefix   = "\U0010FFFF2pc/"
)

// New starts a coordinator. On a real database it also starts the recovery.
func New(config Config) *Coordinator {
	c := &Coordinator{
		config: config, prefix: binaryPrefix, changed: make(chan struct{}), isRecovered: config.IsEmpty,
	}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	if config.DB == nil {
		return c
	}
	if config.DB.Name() == "PostgreSQL" {
		c.prefix = textPrefix
	}
	server := remote.New(config.DB)
	server.Use("coordinator")
	_ = server.Set(engine.TxnOptions{}, engine.Settings{}, 0) // every store supports the defaults
	context.AfterFunc(c.ctx, server.Interrupt)
	c.updateLog(server)
	c.goroutines.Go(func() { c.keepUpdatingLog(server) })
	return c
}

// update changes the state under the mutex, and wakes the callers of waitUntil.
func (c *Coordinator) update(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
	close(c.changed)
	c.changed = make(chan struct{})
}

// waitUntil waits until cond, which is called under the mutex, is true, or ctx ends.
func (c *Coordinator) waitUntil(ctx context.Context, cond func() bool) {
	for {
		c.mu.Lock()
		holds, changed := cond(), c.changed
		c.mu.Unlock()
		if holds {
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// waitAtMost is waitUntil with a time limit.
func (c *Coordinator) waitAtMost(limit time.Duration, cond func() bool) {
	ctx, cancel := context.WithTimeout(c.ctx, limit)
	defer cancel()
	c.waitUntil(ctx, cond)
}

// KeyPrefix implements session.Coordinator.
func (c *Coordinator) KeyPrefix() string { return c.prefix }

// Check implements session.Coordinator.
func (c *Coordinator) Check(st lang.Enlist) error {
	if c.config.Participants[st.Participant] == nil {
		err := &session.Error{Code: errcode.NoSuchParticipant,
			Message: "there is no participant " + phrase.Cut(lang.Quote(st.Participant), 200) + "."}
		names := slices.Sorted(maps.Keys(c.config.Participants))
		return err.Advise("--participant has named %s.", phrase.And(names))
	}
	if !utf8.ValidString(st.Operation) {
		return driver.Errorf(engine.ErrLimit, "an operation must be UTF-8: put bytes into the payload.")
	}
	return nil
}

// Advance implements session.Coordinator.
func (c *Coordinator) Advance(cluster session.Store) (notes []string) {
	c.updateLogAround(cluster, c.awaitFirstAttempts)
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range c.txns {
		if names := t.unacknowledged(); t.isDecided() && !t.isReported && names != nil {
			t.isReported = true
			notes = append(notes, fmt.Sprintf("%s not acknowledged %s yet: see UNACKNOWLEDGED",
				phrase.Who(names, "has", "have"), t.method()))
		}
	}
	return notes
}

// updateLogAround calls wait, which waits for participants. If cluster is not nil, it settles
// transactions before, so that their calls start, and deletes the acknowledged ones afterwards.
func (c *Coordinator) updateLogAround(cluster session.Store, wait func()) {
	isAvailable := cluster != nil && c.updateLog(cluster)
	wait()
	if isAvailable {
		c.updateLog(cluster)
	}
}

// Unacknowledged implements session.Coordinator.
func (c *Coordinator) Unacknowledged() (*result.Table, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.isRecovered {
		return nil, driver.Errorf(engine.ErrUnavailable, "%s.", c.describeNoRecovery())
	}
	table := result.NewTable("tx_id", "participant", "decision", "attempts:n", "error")
	for _, t := range c.txns {
		for _, b := range t.branches {
			if !b.isAcknowledged {
				table.Add(b.txID, b.name, t.state, b.attempts, c.obstacle(t, b))
			}
		}
	}
	return table, nil
}

// obstacle returns the table cell that says why a branch is not acknowledged.
func (c *Coordinator) obstacle(t *transaction, b *branch) any {
	switch {
	case b.participant == nil:
		return "not named by --participant"
	case t.state == unknown && c.logErr != nil:
		return message(c.logErr)
	case b.lastError != "":
		return b.lastError
	}
	return nil
}

func (c *Coordinator) describeNoRecovery() string {
	text := "the transactions of earlier runs have not been recovered"
	if c.logErr != nil {
		text += ": " + message(c.logErr)
	}
	return text
}

// Discard implements session.Coordinator. The calls of decided transactions continue.
func (c *Coordinator) Discard(replace func() error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range c.txns {
		if !t.isDecided() {
			return driver.Errorf(engine.ErrBusy, "a new cluster would lose the decision that %s "+
				"waiting for. End its COMMIT or RECOVER the nodes; UNACKNOWLEDGED shows the state.",
				phrase.Who(t.unacknowledged(), "is", "are"))
		}
	}
	if err := replace(); err != nil {
		return err
	}
	for _, t := range c.txns {
		t.isDiscarded = true
	}
	return nil
}

// DryRun implements session.Coordinator.
func (c *Coordinator) DryRun() session.Coordinator {
	participants := map[string]Participant{}
	for name := range c.config.Participants {
		participants[name] = alwaysSucceeds{}
	}
	return New(Config{Participants: participants, Timeout: c.config.Timeout, IsEmpty: true})
}

type alwaysSucceeds struct{}

func (alwaysSucceeds) Call(context.Context, rpc.Request) (rpc.Reply, error) {
	return rpc.Reply{Success: true}, nil
}

// Close implements session.Coordinator.
func (c *Coordinator) Close(cluster session.Store) (notes []string) {
	c.updateLogAround(cluster, func() {
		c.waitAtMost(c.config.Timeout, func() bool {
			return !slices.ContainsFunc(c.txns, (*transaction).isDelivering) &&
				(c.config.DB == nil || !c.hasLogWork())
		})
	})
	c.cancel()
	c.goroutines.Wait()

	if !c.isRecovered {
		notes = append(notes, c.describeNoRecovery())
	}
	for _, t := range c.txns {
		names := t.unacknowledged()
		if names == nil {
			continue
		}
		what, next := "the outcome", "the next start with --participant finishes it"
		if t.isDecided() {
			what = string(t.method())
		}
		if c.config.IsVolatile || t.isDiscarded {
			next = "the decision is lost with this cluster, which --data or --store would prevent"
		}
		notes = append(notes, fmt.Sprintf("%s not acknowledged %s of %s: %s",
			phrase.Who(names, "has", "have"), what, t.id, next))
	}
	return notes
}

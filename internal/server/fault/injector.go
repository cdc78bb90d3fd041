package fault

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// maxArmed and maxListed bound the armed faults, and the injected ones that FAULTS lists.
const (
	maxArmed  = 1000
	maxListed = 10_000
)

// Config configures an Injector.
type Config struct {
	Faults []Fault // armed at the start, and again by Reset
	Seed   uint64
	// History is the number of transactions that Injector.History keeps.
	History int
	// HasNoCluster makes FAULT refuse the kind Crash.
	HasNoCluster bool
	// Ignore names the tables, or the columns as table.column, in which a repeated change is no duplicate.
	Ignore []string
}

// Injector decides which transactions faults hit, and keeps what the report needs. It and its
// transactions are safe for concurrent use.
type Injector struct {
	mu           sync.Mutex // also guards the unexported fields of each Txn
	initial      []*armed   // from Config
	armed        []*armed
	usage        []*usage // of each distinct fault that was ever armed
	isSuspended  bool
	hasNoCluster bool
	includesDDL  bool
	spares       func(text string) bool // or nil; see Spare
	random       *rand.Rand
	injected     []injection // the latest maxListed, oldest first

	history      History
	historyLimit int
	undecided    []*Txn // their commits ended with an unknown outcome; see Resolve
	duplicates   duplicates
	totals       totals
}

// armed is an armed fault.
type armed struct {
	Fault
	folded string // fold(Fault.text)
	seen   int    // transactions that it could have hit since its last hit
	usage  *usage
}

func (in *Injector) newArmed(f Fault) *armed {
	i := slices.IndexFunc(in.usage, func(u *usage) bool { return u.fault == f })
	u := &usage{fault: f}
	if i >= 0 {
		u = in.usage[i]
	} else if len(in.usage) < maxArmed {
		in.usage = append(in.usage, u)
	}
	return &armed{Fault: f, folded: fold(f.text), usage: u}
}

// injection is a fault that has hit a transaction.
type injection struct {
	txn  *Txn
	kind Kind
}

// NewInjector returns an Injector with the configured faults armed.
func NewInjector(config Config) *Injector {
	in := &Injector{random: rand.New(rand.NewPCG(config.Seed, 0)), historyLimit: config.History}
	in.hasNoCluster, in.duplicates.now = config.HasNoCluster, time.Now
	in.duplicates.ignored = config.Ignore
	for _, f := range config.Faults {
		in.initial = append(in.initial, in.newArmed(f))
	}
	in.armed = slices.Clone(in.initial)
	return in
}

// Reset forgets the transactions of a database that is discarded, and arms the configured faults
// again. Open transactions must not be used afterwards. The report keeps its findings.
//
// The random source and the counts of EVERY are not reset. Otherwise, with a RESET before each
// test, faults would hit the same positions in every test.
func (in *Injector) Reset() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.armed, in.injected = slices.Clone(in.initial), nil
	in.history, in.undecided = nil, nil
	in.duplicates.reset()
}

// IncludeDDL lets faults hit transactions with DDL, which they otherwise spare for the sake of
// migrations.
func (in *Injector) IncludeDDL() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.includesDDL = true
}

// Spare keeps faults from the transactions that have a statement whose text matches. They do not count
// toward EVERY either.
func (in *Injector) Spare(matches func(text string) bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.spares = matches
}

// Suspend keeps all faults from firing until Resume.
func (in *Injector) Suspend() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.isSuspended = true
}

// Resume ends Suspend. The report does not count the transactions so far.
func (in *Injector) Resume() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.isSuspended, in.totals = false, totals{}
}

// active returns the faults that can fire.
func (in *Injector) active() []*armed {
	if in.isSuspended {
		return nil
	}
	return in.armed
}

// Exposure says where the injector needs to be asked about a transaction.
type Exposure struct {
	AtStatement, AtCommit bool
	// InReads says that even a write by a plain query matters, which a view can hide.
	InReads bool
}

// Expose adds to e the places where a fault could hit a transaction with the given statement. It is
// for a back end that must pay for the chance to inject a fault, and returns the present moment.
func (in *Injector) Expose(e *Exposure, text string) Moment {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, f := range in.active() {
		if f.folded == "" || containsFold(text, f.folded) {
			e.AtCommit = e.AtCommit || f.kind.isAtCommit()
			e.AtStatement = e.AtStatement || !f.kind.isAtCommit()
			e.InReads = true
		}
	}
	now := in.duplicates.moment()
	if now.isWatched() { // the report needs to know whether it has written
		e.AtCommit, e.InReads = true, e.InReads || in.duplicates.watchesReads
	}
	return now
}

// Now returns the present moment, for Txn.SetStart.
func (in *Injector) Now() Moment {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.duplicates.moment()
}

// IntN returns a number below n from the seeded random source.
func (in *Injector) IntN(n int) int {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.random.IntN(n)
}

// Begin starts the log of a transaction. IDs must increase. isolation is the level's name in SQL,
// or "" if it is not known.
func (in *Injector) Begin(id uint64, session, isolation string) *Txn {
	in.mu.Lock()
	defer in.mu.Unlock()
	t := &Txn{ID: id, Session: session, Isolation: isolation, injector: in, outcome: Unknown}
	t.start = in.duplicates.moment()
	t.WantsRows = len(in.active()) > 0 || t.start.isWatched()
	if in.historyLimit > 0 {
		if len(in.history) > in.historyLimit {
			in.history[0] = nil
			in.history = in.history[1:]
		}
		in.history = append(in.history, t)
	}
	return t
}

// draw returns the fault that hits a transaction at a write or at its commit, or nil. Each fault
// has one chance at a transaction, which counts toward EVERY. A ONCE fault that hits is disarmed.
func (in *Injector) draw(t *Txn, atCommit, canCrash bool) (hit *armed) {
	if !t.hasChanges() {
		return nil
	}
	for _, f := range in.active() {
		if !t.isTarget(f, atCommit) || f.kind == Crash && !canCrash {
			continue
		}
		if !atCommit {
			t.drawn = append(t.drawn, f)
		}
		f.seen++
		f.usage.chances++
		due := f.isOnce() || f.every > 0 && f.seen >= f.every
		if !due && f.percent > 0 {
			due = in.random.Float64()*100 < f.percent || f.usage.isOverdue()
		}
		f.usage.misses++
		if due && hit == nil {
			hit = f
			f.seen = 0
			f.usage.misses = 0
		}
	}
	if hit != nil && hit.isOnce() {
		in.armed = slices.DeleteFunc(in.armed, func(f *armed) bool { return f == hit })
	}
	return hit
}

// list adds a fault that has hit a transaction to those that FAULTS lists.
func (in *Injector) list(t *Txn, f *armed) {
	if len(in.injected) == maxListed {
		in.injected = in.injected[1:]
	}
	in.injected = append(in.injected, injection{t, f.kind})
	in.totals.faults++
	f.usage.hits++
	t.isListed = true
}

// Count counts a prepared transaction that has been committed or rolled back.
func (in *Injector) Count(o Outcome) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.totals.count(o)
}

// Resolve asks outcomeOf about each transaction that has ended with the outcome Unknown. It reports
// whether all outcomes are known now.
func (in *Injector) Resolve(outcomeOf func(id uint64) Outcome) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.undecided = slices.DeleteFunc(in.undecided, func(t *Txn) bool {
		t.outcome = outcomeOf(t.ID)
		in.totals.count(t.outcome)
		return t.outcome != Unknown
	})
	return len(in.undecided) == 0
}

// History holds the latest transactions, ordered by ID.
type History []*Txn

// History returns a copy of the history.
func (in *Injector) History() History {
	in.mu.Lock()
	defer in.mu.Unlock()
	return slices.Clone(in.history)
}

// Find returns the transaction with the given ID, or nil.
func (h History) Find(id uint64) *Txn {
	i, found := slices.BinarySearchFunc(h, id, func(t *Txn, id uint64) int {
		return cmp.Compare(t.ID, id)
	})
	if !found {
		return nil
	}
	return h[i]
}

// Package database shares one simulated cluster among the connections of `conclave serve`.
//
// The cluster is single-threaded. One mutex guards it, and the goroutine of a connection holds that
// only while its statement computes. A statement that blocks releases the mutex, and is woken by
// whichever goroutine runs the event that it waits for.
//
//	database.go   the mutex, RESET, shutdown
//	holder.go     ending a long wait for events when its client is interrupted
//	clock.go      virtual time, which follows the wall clock while the mutex is free
//	tracing.go    pausing the trace under load
//	datadir.go    group commit, and what else differs with --data
//	sequences.go  counters that are stored ahead, with --data
//	conn.go       one connection, and what the system catalog reads of it
//	aliases.go    the names that reach the default database
//	statement.go  running a SQL statement on the engine; txn.go has its transaction
//	failure.go    failed statements
//	wait.go       blocking, cancelling, and sharing the mutex
//	tablelocks.go waiting for the table locks of other connections
//	command.go    conclave's own statements; console.go has the interfaces to their language
//	terminal.go   the connections of `conclave connect`; terminal_txns.go counts their transactions
//	inject.go     how a fault is injected
//	report.go     the anomalies that CHECK and --check report
//	parts.go      checking the history before it is dropped, for --check
//	spanning.go   the transactions that span two of those parts
//	overlap.go    whether the clients' transactions have overlapped at all
//	values.go     saving and restoring all keys, for `conclave race`
package database

import (
	"sync"
	"sync/atomic"
	"time"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/explain/verdict"
	"conclave/internal/server/fault"
	"conclave/repl/session/traffic"
	"conclave/sql/exec"
	"conclave/sql/memory"
	"conclave/sql/sqlerr"
	"conclave/sql/tablelock"
)

// HistoryLimit is the number of transactions that CHECK and the statement log cover.
const HistoryLimit = 20_000

// Config configures a DB.
type Config struct {
	Language Language
	Faults   []fault.Fault
	Ignore   []string // see fault.Config
	// Level is the isolation level at which the history is checked. If Check is set, that happens
	// before transactions are dropped from it, before each RESET, and at Close.
	Level  Level
	Check  bool
	Memory *memory.Budget // of all connections; nil for no limit
	// AllowsKeyWrites lets every user write and lock the keys that belong to no table.
	AllowsKeyWrites bool
	// UsesDefaultDatabase is for `conclave race`, which compares only the tables of the default database. Every name
	// that was never created reaches that, and a \connect of Init stays in it.
	UsesDefaultDatabase bool
	// Folder is the data folder of the cluster, or "".
	Folder string
	// Backups is the folder in which BACKUP creates its folders, or "" to refuse it.
	Backups string
	// Init fills a new DB, at the start and for each RESET. It may be nil. It does not run on
	// the cluster of an existing data folder.
	Init func(*DB) error
}

// DB is a cluster with its connections. It is safe for concurrent use.
type DB struct {
	config    Config
	aliases   *aliases
	closed    chan struct{} // closed by Close
	hasClosed atomic.Bool   // says the same, and is quicker to read

	longStatements atomic.Int32 // the connections with isLong

	// checkTurn holds a value while no CHECK runs. It serializes them, which bounds their memory.
	// Unlike the wait for a mutex, the wait for it can be cancelled.
	checkTurn chan struct{}

	backingUp sync.Mutex    // serializes BACKUP, which bounds its memory
	resetting sync.Mutex    // serializes RESET, and guards the next two fields
	spare     Console       // initialized for the next RESET, or nil
	buildTime time.Duration // how long the latest initialization took

	mu           sync.Mutex
	holder       lockHolder
	console      Console
	plans        *exec.PlanCache
	conns        []*Conn // by ID
	lastID       uint32  // the latest Conn.ID
	blocked      int     // connections whose statement is waiting
	tableLocks   tablelock.Manager
	sequences    reservations
	commands     int // statements of the language that are in progress
	hasDashboard bool
	meter        traffic.Meter
	clock        clock
	tracing      tracing
	prepared     map[string]preparedBy // by global ID
	faults       *fault.Injector
	crashed      string       // the node that a crash fault has taken down, or ""
	recoverAt    int64        // when it restarts, in virtual time
	findings     findings     // of the clusters that RESET has discarded
	parts        *partChecker // nil without Config.Check
	overlap      overlapTracker

	// namesWithTables has the keys of the names under which clients have created tables in the default database.
	// It is nil during Config.Init, and with Config.UsesDefaultDatabase.
	namesWithTables map[string]bool

	disk     diskWatch
	accesses map[uint32][]Access // by Conn.ID; nil until RecordAccesses
	written  map[string]bool     // the keys of their writes
	// racingCreate is the result of the next TakeRacingCreate.
	racingCreate string
}

// Open starts a cluster and initializes it.
func Open(config Config) (*DB, error) {
	db := newDB(config)
	var err error
	if db.console, err = db.build(); err != nil {
		return nil, err
	}
	if err := db.aliases.open(config.Folder, db.console.Recovered() != ""); err != nil {
		_ = db.console.Close() // the first error is the one to report
		return nil, err
	}
	if !config.UsesDefaultDatabase {
		db.namesWithTables = map[string]bool{}
		if db.console.Recovered() != "" { // the folder does not say who has created its tables
			db.namesWithTables = db.aliases.keys()
		}
	}
	numLogged := HistoryLimit + HistoryLimit/50 // the engine keeps a few more than its limit
	if config.Check {
		numLogged += HistoryLimit * maxGrowth / 100
	}
	db.faults = fault.NewInjector(fault.Config{
		Faults: config.Faults, Ignore: config.Ignore, Seed: db.console.Seed(), History: numLogged,
	})
	db.parts = db.newPartChecker()
	db.clock.start(db.tick)
	db.adoptPrepared()
	db.startSyncs()
	return db, nil
}

func newDB(config Config) *DB {
	db := &DB{
		config: config, closed: make(chan struct{}), plans: exec.NewPlanCache(),
		prepared: map[string]preparedBy{}, checkTurn: make(chan struct{}, 1), aliases: new(aliases),
	}
	db.checkTurn <- struct{}{}
	return db
}

// build returns a newly initialized cluster. It runs Init on a private DB, which has no faults.
func (db *DB) build() (Console, error) {
	defer func(start time.Time) { db.buildTime = time.Since(start) }(time.Now())
	console, err := db.config.Language.Start()
	if err != nil {
		return nil, err
	}
	if db.config.Check {
		console.KeepHistory()
	}
	private := newDB(Config{Language: db.config.Language, UsesDefaultDatabase: db.config.UsesDefaultDatabase})
	private.aliases = db.aliases
	private.console, private.faults = console, fault.NewInjector(fault.Config{})
	private.clock.start(private.tick)
	defer private.clock.timer.Stop()
	if db.config.Init != nil && console.Recovered() == "" {
		err = db.config.Init(private)
	}
	private.mu.Lock() // waits for a tick in progress
	defer private.mu.Unlock()
	private.markClosed()
	if err == nil {
		err = console.Establish()
	}
	if err != nil {
		_ = console.Close() // the first error is the one to report
		return console, err
	}
	console.Cluster().Tooling().Tune(tooling.Tuning{Server: &db.holder})
	return console, nil
}

// Source runs a .kv script. It is for Config.Init.
func (db *DB) Source(file string) error {
	db.lock()
	defer db.unlock()
	return db.console.Source(file)
}

// InitLimits returns the limits of the cluster settings that Config.Init has made.
func (db *DB) InitLimits() []verdict.Limit {
	db.lock()
	defer db.unlock()
	return db.console.InitLimits()
}

// EndSetup says that the transactions so far were not those of the program under test.
func (db *DB) EndSetup() {
	db.lock()
	defer db.unlock()
	db.overlap.endSetup()
}

// LockForDashboard takes the mutex, and returns the cluster, which RESET may replace after
// UnlockForDashboard. From then on, the sessions get the outcomes of their statements.
func (db *DB) LockForDashboard() Console {
	db.lock()
	db.hasDashboard = true
	db.tracing.keep(db)
	return db.console
}

// UnlockForDashboard frees the mutex.
func (db *DB) UnlockForDashboard() { db.unlock() }

// lock takes the mutex and brings virtual time up to date.
func (db *DB) lock() { db.lockFor(nil) }

// lock is DB.lock for the connection's own goroutine.
func (c *Conn) lock() { c.db.lockFor(c) }

func (db *DB) lockFor(holder *Conn) {
	db.mu.Lock()
	db.holder.conn = holder
	if !db.isClosed() {
		db.catchUp()
	}
}

// unlock frees the mutex, and schedules a tick if something waits for time to pass.
func (db *DB) unlock() {
	if db.parts != nil {
		db.parts.maybeCut()
	}
	db.disk.check(db)
	db.clock.release(db.needsTicks())
	db.holder.conn = nil
	db.mu.Unlock()
}

func (db *DB) isClosed() bool {
	return db.hasClosed.Load()
}

func (db *DB) markClosed() {
	db.hasClosed.Store(true)
	close(db.closed)
}

func (db *DB) cluster() *engine.Cluster { return db.console.Cluster() }

// reset replaces the cluster by a newly initialized one. The open transactions of all connections
// fail. Like the settings, the invariants become those of the start, and notes names the others.
func (db *DB) reset() (notes []string, _ *sqlerr.Error) {
	if err := db.checkReset(); err != nil {
		return nil, err
	}
	db.resetting.Lock()
	defer db.resetting.Unlock()
	console, err := db.spare, error(nil)
	db.spare = nil
	if console == nil {
		if console, err = db.build(); err != nil {
			return nil, sqlerr.New(sqlerr.InternalError, "RESET failed: %v", err)
		}
	}
	if db.buildTime < maxSpareBuildTime {
		go db.buildSpare()
	}
	db.lock()
	defer db.unlock()
	db.findings.add(db.finalFindings())
	db.tracing.resume(db)
	notes = describeDroppedInvariants(db.cluster(), console.Cluster())
	db.console = console
	db.parts = db.newPartChecker()
	for gid := range db.prepared {
		db.forgetPrepared(gid)
	}
	db.faults.Reset()
	clear(db.namesWithTables)
	db.tableLocks.Reset()
	for _, c := range db.conns {
		c.reattach()
	}
	return notes, nil
}

// describeDroppedInvariants returns a sentence for each invariant that a new cluster lacks.
func describeDroppedInvariants(old, replacement *engine.Cluster) (notes []string) {
	isKept := map[string]bool{}
	for _, v := range replacement.Tooling().Invariants() {
		isKept[v.Name] = true
	}
	for _, v := range old.Tooling().Invariants() {
		if !isKept[v.Name] {
			notes = append(notes, "invariant "+v.Name+" is dropped: a server keeps only those of --init")
		}
	}
	return notes
}

// maxSpareBuildTime keeps a large cluster from getting a spare, which would double its memory.
const maxSpareBuildTime = time.Second

// buildSpare initializes the cluster for the next RESET. One RESET is usually followed by a test and
// another, which then need not wait for Init.
func (db *DB) buildSpare() {
	db.resetting.Lock()
	defer db.resetting.Unlock()
	if db.spare == nil && !db.isClosed() {
		if console, err := db.build(); err == nil { // the next RESET would report an error
			db.spare = console
		}
	}
}

// Close wakes all waiting connections with an error, closes the data folder, and returns the final
// report. failed is set if the report has an anomaly, or the folder could not be closed.
func (db *DB) Close() (report string, outcome verdict.Verdict) {
	db.lock()
	defer db.mu.Unlock()
	db.sequences.giveBackAll()
	db.markClosed()
	db.clock.timer.Stop()
	db.findings.add(db.finalFindings())
	// This limit concerns the whole run, so maxLimits does not apply to it.
	db.findings.limits = append(db.findings.limits, db.overlap.limits(len(db.findings.anomalies) == 0)...)
	// The history also has transactions that no client began, such as those of sequences and of Init.
	db.findings.checked = int(db.overlap.numBegun)
	faults := db.faults.Report()
	report = faults.Totals + db.findings.text(db.config.Level, db.config.Check) + faults.Warnings
	if notice := db.console.ClosingGCNotice(); notice != "" {
		report += notice + "\n"
	}
	if err := db.console.Close(); err != nil {
		return report + db.disk.closingLine(err), verdict.Fail
	}
	if !db.config.Check {
		return report, verdict.Pass
	}
	return report, db.findings.verdict()
}

func errShutdown() *sqlerr.Error {
	return sqlerr.New(sqlerr.AdminShutdown, "the server is shutting down")
}

func errReset() *sqlerr.Error {
	return sqlerr.New(sqlerr.SerializationFailure, "RESET has discarded the transaction")
}

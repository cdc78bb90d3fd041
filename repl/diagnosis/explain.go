package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/protocol/nodename"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
	"conclave/explain/txnname"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/lang"
	"conclave/util/text/keyfit"
	"conclave/util/text/linear"
)

// Cluster is the read-only part of *engine.Cluster that explanations use.
type Cluster interface {
	Auto() bool
	PausedAt() (engine.BreakpointView, bool)
	Now() int64
	LiveNodes() []string
	Replicas() int
	Groups() []engine.GroupView
	Reaches(from, to string) bool
	Messages() []engine.MessageView
	Waits() []engine.WaitView
	LockViews(node string) ([]engine.LockView, error)
	InDoubt() []engine.InDoubtView
	PreparedByID(txn uint64) (engine.PreparedView, bool)
	TxnViews() []engine.TxnView
	CommitProgress(txn uint64) (engine.CommitProgressView, bool)
	Status(txn uint64) (engine.StatusView, error)
	Trace(n int) []engine.TraceView
	TraceTotal() uint64
}

// World is the input of an explanation. It is never modified.
type World struct {
	Cluster Cluster
	Clients []Client
	Owner   func(txn uint64) string // returns the client that began txn, or ""
	Names   txnname.Namer           // if it is nil, Owner alone names the transactions
	// Vanished maps each open transaction whose client was killed to the time at which it will be
	// rolled back.
	Vanished map[uint64]time.Duration

	Inquiry, LockLease, VoteTimeout time.Duration // the timeouts that can end a wait

	// IsPlaybackPaused means that the dashboard, and not the user, has switched AUTO off.
	IsPlaybackPaused bool

	// Deadlock and MaxOffset are the settings on which the rules of waits and clocks depend.
	Deadlock  engine.DeadlockPolicy
	MaxOffset time.Duration
	// IsPostgres is set in the postgres dialect, in which ROLLBACK TO releases locks.
	IsPostgres bool

	// TxnWithoutError is an open transaction of which no statement has failed, whatever the engine
	// has replied, or 0.
	TxnWithoutError uint64
	// TxnWithError is the transaction whose client has just got an error, or 0. NeedOfError is what a
	// retry of the failed statement needs; the trace shows only how far that statement has got.
	TxnWithError uint64
	NeedOfError  repair.Need
}

// Client is a client session.
type Client struct {
	Name string
	Txn  uint64     // its open transaction, or 0
	On   *Statement // its waiting statement, or nil

	// The client has rolled back FailedTxn for a reason that the engine may not know, such as a violated
	// constraint. Failure gives that reason, and can follow "because".
	FailedTxn uint64
	Failure   string
}

// Statement is a waiting statement.
type Statement struct {
	Text string
	Txn  uint64      // its transaction, or 0
	For  engine.Wait // what it waits for
}

// Wait describes in a few words what a statement waits for, as in "for bob: T3 holds it".
func Wait(on engine.Wait) string { return WaitNamed(on, nil) }

// WaitNamed is like Wait, with the given names for transactions.
func WaitNamed(on engine.Wait, names txnname.Namer) string {
	key := keyfit.Alone(lang.Quote(on.Key))
	switch {
	case on.Reason == view.WaitStep:
		return "for STEP or RUN"
	case on.Reason == view.WaitBreakpoint:
		return "at a BREAK, for STEP or RUN"
	case on.Reason == view.WaitSync:
		return "for a sync of the log"
	case on.Reason == view.WaitRetry && on.DownNode != "":
		return fmt.Sprintf("for RECOVER %s: the saga retries", on.DownNode)
	case on.Reason == view.WaitRetry:
		return "for an unavailable node: the saga retries"
	case on.Key == "" && on.Txn == 0:
		return "for a reply"
	case on.Key == "":
		return "for " + names.Short(on.Txn)
	case on.Txn == 0:
		return "for " + key
	case on.Reason == view.WaitTTL:
		return fmt.Sprintf("for %s: %s is undecided, and its lock has not expired", key,
			names.Short(on.Txn))
	case on.Reason == view.WaitInDoubt:
		return fmt.Sprintf("for %s: %s is in doubt", key, names.Short(on.Txn))
	}
	return fmt.Sprintf("for %s: %s holds it", key, names.Short(on.Txn))
}

// quoteKey formats a key for use in a sentence. A key that has to be cut is told from all others of
// the trace.
func (e *explanation) quoteKey(key string) string {
	if e.keys == nil {
		quote := func(key string) string { return lang.Quote(key) }
		e.keys = keyfit.Lazy(func() []string { return txntrace.KeysOf(e.Cluster.Trace(0), quote) })
	}
	return e.keys.Fit(lang.Quote(key), keyfit.Width)
}

// Explanation is the result of WHY.
type Explanation struct {
	Text string // everything, in paragraphs

	// The parts of the account that Text tells: that of the transaction, or that of the in-doubt
	// transaction for which its statement waits. They are empty if it tells none.
	Summary string
	Steps   []string
	Rule    string

	// Pieces has Text with its words for linear text. It is nil if Text draws nothing.
	Pieces linear.Pieces
}

// explanation accumulates the paragraphs of one WHY. Each of its methods queries the cluster itself,
// so they can be combined freely.
type explanation struct {
	*World
	client    string // the client whose statement is explained; "" when explaining a transaction
	text      string
	separator string // precedes the next sentence
	account   *why.Account
	models    map[uint64]*txntrace.Txn // caches modelOf
	keys      *keyfit.Set              // see quoteKey

	isLinear   bool // text gets words in place of time axes and wait-for cycles
	hasPicture bool
}

// explain returns what write adds to a new explanation. If that has a picture, write runs again for linear text.
func (w *World) explain(client string, write func(*explanation)) Explanation {
	drawn := &explanation{World: w, client: client, models: map[uint64]*txntrace.Txn{}}
	write(drawn)
	result := drawn.result()
	if drawn.hasPicture {
		worded := &explanation{World: w, client: client, models: drawn.models, isLinear: true}
		write(worded)
		result.Pieces = linear.Pieces{linear.Picture(drawn.text, worded.text)}
	}
	return result
}

func (e *explanation) addf(format string, args ...any) {
	e.text += e.separator + fmt.Sprintf(format, args...)
	e.separator = " "
}

// addParagraph adds text on lines of its own.
func (e *explanation) addParagraph(text string) {
	e.text = strings.TrimPrefix(e.text+"\n"+text, "\n")
	e.separator = "\n"
}

// accountOf returns the account of a transaction.
func (e *explanation) accountOf(txn uint64) *why.Account {
	a := why.From(e.modelOf(txn), e.namer())
	if e.isLinear {
		return a.InWords()
	}
	e.hasPicture = e.hasPicture || a.InWords() != a
	return a
}

// modelOf returns the model of a transaction. The cluster does not change during a WHY, so each is read once.
func (e *explanation) modelOf(txn uint64) *txntrace.Txn {
	if e.models[txn] == nil {
		e.models[txn] = e.readModel(txn)
		e.models[txn].AreErrorsHandled = txn == e.TxnWithoutError
	}
	return e.models[txn]
}

// nodeNames returns the names of the nodes, which also give their order.
func (e *explanation) nodeNames() nodename.Table {
	if c, isEngine := e.Cluster.(*engine.Cluster); isEngine {
		return c.Tooling().Names()
	}
	return txntrace.NamesOf(e.Cluster.Trace(1))
}

func (e *explanation) readModel(txn uint64) *txntrace.Txn {
	if c, isEngine := e.Cluster.(*engine.Cluster); isEngine {
		return txntrace.Of(c, txn)
	}
	return txntrace.Read(e.Cluster.Trace(0), txn)
}

// addAccount adds an account, with what only the client and the logs know.
func (e *explanation) addAccount(a *why.Account) {
	if c := e.ownerState(a.Txn); a.IsRolledBack && c.FailedTxn == a.Txn {
		a.Summary = e.txnWithOwner(a.Txn) + " was rolled back, because " + c.Failure
		if inserter := e.modelOf(a.Txn).EarlierInserter(); inserter != 0 {
			a.Summary += "; " + e.txnWithOwner(inserter) + " had committed the same key first"
		}
		a.Summary += "."
		a.Rule = "" // the engine's rules have not caused it
	}
	e.account = a
	e.addParagraph(a.Text())
	if a.IsTruncated {
		status, _ := e.Cluster.Status(a.Txn)
		heuristics, _ := describeHeuristics(&status)
		if split := cmp.Or(heuristics, describeSplit(&status)); split != "" {
			e.addf("The logs show that %s.", split)
		}
		e.addf("The trace begins with this run of conclave. SET trace keeps more of its events.")
	}
}

func (e *explanation) result() Explanation {
	result := Explanation{Text: e.text}
	if a := e.account; a != nil {
		result.Summary = a.Summary
		result.Rule = a.Rule
		for _, step := range a.Steps {
			result.Steps = append(result.Steps, step.Text)
		}
	}
	return result
}

func (w *World) namer() txnname.Namer {
	if w.Names != nil {
		return w.Names
	}
	return func(txn uint64) txnname.Name { return txnname.Name{Session: w.Owner(txn)} }
}

func (e *explanation) name(txn uint64) string { return e.namer().Short(txn) }

// txnWithOwner names a transaction and its client, as in "T4 of alice".
func (e *explanation) txnWithOwner(txn uint64) string { return e.namer().Full(txn) }

// ownerState returns the current state of the client that began a transaction.
func (e *explanation) ownerState(txn uint64) (c Client) {
	name := e.Owner(txn)
	if i := slices.IndexFunc(e.Clients, func(c Client) bool { return c.Name == name }); i >= 0 {
		c = e.Clients[i]
	}
	return c
}

func (e *explanation) isUp(node string) bool { return slices.Contains(e.Cluster.LiveNodes(), node) }

// whyUnreachable returns "down" or "partitioned" for a node that does not reply.
func (e *explanation) whyUnreachable(node string) string {
	if e.isUp(node) {
		return "partitioned"
	}
	return "down"
}

// isPaused reports whether events happen only by STEP and RUN.
func (e *explanation) isPaused() bool {
	_, held := e.Cluster.PausedAt()
	return held || !e.Cluster.Auto()
}

// suggestNext says which statement makes the cluster progress.
func (e *explanation) suggestNext() {
	_, held := e.Cluster.PausedAt()
	switch {
	case held:
		e.addf("The cluster is paused at a BREAK: STEP runs the next event, RUN continues.")
	case e.IsPlaybackPaused:
		e.addf("Playback is paused: space resumes it.")
	case !e.Cluster.Auto() && len(e.Cluster.Messages()) > 0:
		e.addf("AUTO is OFF: STEP runs the next event, and RUN delivers the messages in flight.")
	case !e.Cluster.Auto():
		e.addf("AUTO is OFF: STEP TIMER runs the next event or timer, and ADVANCE 1s lets time pass.")
	default:
		e.addf("If no reply arrives, the vote-timeout (%s) ends the wait: %s.", e.VoteTimeout, advance(e.VoteTimeout))
	}
}

// findView returns the first view that matches, or nil.
func findView[V any](views []V, matches func(V) bool) *V {
	if i := slices.IndexFunc(views, matches); i >= 0 {
		return &views[i]
	}
	return nil
}

// Package admin runs the statements that act on the simulated cluster rather than on its data:
// fault injection, breakpoints, control of virtual time, and replica placement.
//
// Most finish at once. RECOVER, HEAL, LEAD, MOVE, REBALANCE and REMOVE NODE take messages, so their
// methods return a ticket that the session waits for.
package admin

import (
	"time"

	"conclave/engine"
	"conclave/engine/protocol/nodename"
	"conclave/explain/txnname"
	"conclave/repl/lang"
	"conclave/repl/lang/warning"
	"conclave/repl/result"
	"conclave/repl/session/internal/backend"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
	"conclave/sql/schema"
	"conclave/util/text/phrase"
)

// Host is what an Admin needs from the sessions.
type Host interface {
	// Settle runs events until no foreground work remains and k, if not nil, is done or blocked. It
	// returns false if it was interrupted.
	Settle(k backend.Ticket) bool
	// RecordStop journals an interruption if completed is false, and returns completed.
	RecordStop(completed bool) bool
	// FirstInTxn returns the first session that has an open transaction, or nil.
	FirstInTxn() *stmt.Client
	// Settings returns the settings that are in force.
	Settings() settings.Settings
	// TableOf returns the SQL table to which a key belongs, or nil.
	TableOf(key string) *schema.Table
	// CanSpread reports whether SPREAD can repeat the run, as far as that is known without a trial.
	CanSpread() bool
	// TxnName is the txnname.Namer of the sessions.
	TxnName(txn uint64) txnname.Name
}

// Admin runs the administrative statements of one cluster. It is plain data, so it can be
// snapshotted.
type Admin struct {
	Host Host

	cluster     *engine.Cluster // nil on a real database, where no statement reaches an Admin
	replicated  bool
	crashPoints []crashPoint // every KILL ... AT, in the order of engine.ArmedCrashPointView.Number
	breakpoints []warning.Trigger
	restarted   []string // the nodes of the latest RECOVER ALL
	noVoter     string   // the node of the latest VOTE NO
	hintChecks  int      // the commits that PlacementHint has examined

	// needsNoRuleWarning is true once a commit has found no rule left out, or has been warned that it is kept.
	needsNoRuleWarning bool

	hasPointedToWhy bool // a sentence on a new leader has named WHY

	// stagedLogs is zero until a LOGS has succeeded.
	stagedLogs stagedLogs

	// heuristicCommits holds the names of the transactions that RESOLVE was told to commit.
	heuristicCommits map[string]bool
}

// New returns the Admin of a cluster with the given replicas per range. The caller must set Host.
func New(cluster *engine.Cluster, replicas int) Admin {
	return Admin{cluster: cluster, replicated: replicas > 1, heuristicCommits: map[string]bool{}}
}

// names returns the names of the nodes.
func (a *Admin) names() nodename.Table { return a.cluster.Tooling().Names() }

// name returns the name of a node.
func (a *Admin) name(id lang.NodeID) string { return id.Name(a.names()) }

// Describe completes the result of a statement that has waited for ticket, and whose error is err.
func (a *Admin) Describe(r *result.Result, ticket backend.Ticket, err *result.Error) {
	switch st := r.Stmt.(type) {
	case lang.Rebalance, lang.RemoveNode:
		a.describeSteps(r, ticket.(interface{ Steps() []engine.RebalanceStep }).Steps(), err)
	case lang.Lead:
		if err == nil {
			r.Told = []string{a.describeElection(st.Key, a.name(st.Node))}
		}
	case lang.Move:
		if err == nil {
			replicas := a.cluster.ReplicaViews(st.Key)
			r.Told = []string{replicas[0].Range + " is on " + phrase.And(stmt.NodesOf(replicas))}
		}
	default:
		a.describeRecovery(r, err)
	}
}

// act applies an instantaneous action to the cluster, and then runs the foreground events that it
// causes.
func (a *Admin) act(x *stmt.Call, do func() error) *result.Error {
	x.Result.Time = time.Duration(a.cluster.Now())
	before := a.Nodes()
	if cause := do(); cause != nil {
		err := errs.From(cause)
		a.ReportChanges(&x.Result, err, before)
		return err
	}
	if !a.Host.Settle(nil) {
		x.Note("interrupted: its effects continue with the next statement")
	}
	a.ReportChanges(&x.Result, nil, before)
	return nil
}

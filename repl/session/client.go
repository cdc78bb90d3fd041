package session

import (
	"slices"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session/internal/admin"
	"conclave/repl/session/internal/stmt"
	"conclave/sql/conn"
	"conclave/util/text/phrase"
)

// mainSession is the name of the initial session.
const mainSession = "main"

// client is one session: a client of the cluster, like one database connection.
type client struct {
	stmt.Client
	// conn has the session's transaction block, and all else that SQL keeps between statements.
	conn  conn.Conn
	waits []*wait // at most one data statement, and any number of admin operations
	// successor is set only on the orphaned copy that keeps a transaction after a disconnect.
	successor *client
	// terminal is nil unless the session is that of a `conclave connect`.
	terminal *terminalState

	locals   txnVariables    // for PLAY
	enlisted enlistments     // the external participants of the open transaction
	protocol engine.Protocol // the commit protocol under which the open transaction began

	source catalogSource // what conn's pg_catalog describes

	// survived is the latest error that has undone only its own statement.
	survived txnFailure
	missing  missingWrites
	// crashedParticipant is a node that has crashed since the open transaction wrote one of its keys, or "".
	crashedParticipant string

	last       *Result    // the result that EXPECT compares; nil before the first
	lastCall   *callState // the call that contains last, if it may be reused
	lastEntry  int        // journal index of the statement that produced last, or -1
	openErrors []Failure  // errors since its last statement began that no EXPECT has matched
}

// clientSet is the set of sessions.
type clientSet struct {
	all          []*client // in order of creation
	byName       map[string]*client
	current      *client // runs the statements that have no session prefix
	lastPrefixed *client // of the latest statement of a transaction that had a prefix; nil after USE
	subject      whySubject
	hasTxnName   bool // a session has a name such as T2
	numChecked   int  // the statements of transactions so far, up to maxChecked

	hasUsedAdvisoryLocks bool
	// numInSideTxn counts the statements whose operation in flight runs in a side transaction of SQL.
	numInSideTxn int
}

// mayHideDeadlock reports whether sessions can wait for each other in a way that the engine does not see.
func (c *clientSet) mayHideDeadlock() bool { return c.hasUsedAdvisoryLocks || c.numInSideTxn > 0 }

// wait is a blocked statement. Its ticket is the future for the result.
type wait struct {
	client     *client
	ticket     Ticket
	entry      int    // journal index, or -1
	unreported bool   // no Waiting result was emitted, so the final one is not marked Resumed
	result     Result // the final result, filled in as far as it is known
	isExpected bool   // an EXPECT has matched the wait, so the script may end during it
	// nodesBefore is the state of the nodes when an admin operation began. It is nil for other statements.
	nodesBefore *admin.Nodes
}

// waiting returns the session's blocked statement, preferring a data statement, or nil.
func (c *client) waiting() *wait {
	for _, w := range c.waits {
		if !w.isAdmin() {
			return w
		}
	}
	if len(c.waits) > 0 {
		return c.waits[0]
	}
	return nil
}

// isAdmin reports whether the statement is an admin operation (RECOVER, HEAL, LEAD, MOVE), which
// belongs to no transaction.
func (w *wait) isAdmin() bool { return isAdminOp(w.result.Stmt) }

// isAdminOp reports whether st waits for messages between nodes, outside any transaction.
func isAdminOp(st lang.Stmt) bool { return lang.RowOf(st).Does.Has(trait.AdminOp) }

// resolve returns the named session, or the current one for "". It creates a missing session, and
// then also returns a note that says so.
func (cs *clientSet) resolve(name string) (*client, []string) {
	if name == "" {
		return cs.current, nil
	}
	if c := cs.find(name); c != nil {
		return c, nil
	}
	return cs.add(name), []string{"new session " + name}
}

// find returns the named session, or nil.
func (cs *clientSet) find(name string) *client { return cs.byName[name] }

func (cs *clientSet) add(name string) *client {
	c := &client{Name: name}
	cs.all = append(cs.all, c)
	cs.byName[name] = c
	cs.hasTxnName = cs.hasTxnName || phrase.Session(name) != name
	return c
}

func (cs *clientSet) has(name string) bool { return cs.find(name) != nil }

// endTxn forgets the transaction.
func (c *client) endTxn(committed bool) {
	if !committed && c.Txn != nil {
		c.conn.RecordAbort(c.conn.Txn.ID, c.conn.Txn.Options)
	}
	c.Txn, c.enlisted = nil, nil
	c.missing = missingWrites{}
	c.crashedParticipant = ""
	c.conn.Advisory.EndTxn()
	c.conn.End(committed)
}

// clearTxn forgets a transaction that is not known to have committed.
func (c *client) clearTxn() { c.endTxn(false) }

// coordinatorFor returns the node that coordinates a session's next transaction. That is its home
// node (USE ... ON) or, with a note, the next live one if the home node is down.
func (s *Sessions) coordinatorFor(c *stmt.Client) (node, note string, err *Error) {
	home := c.Home
	if home == "" {
		home = s.names().Name(1)
	}
	if s.startCounters.HasRetiredNode {
		home, note = activeHome(s.cluster, home)
	}
	if s.startCounters.AllUp {
		return home, note, nil
	}
	live := s.store.LiveNodes()
	if s.startCounters.HasRetiredNode {
		active := s.cluster.ActiveNodes()
		live = slices.DeleteFunc(live, func(n string) bool { return !slices.Contains(active, n) })
	}
	switch {
	case len(live) == 0:
		return "", "", s.noNodeError()
	case live[0] == home:
		return home, note, nil
	}
	node = nextLive(s.store.NodeNames(), live, home)
	if node != home {
		note = home + " is down: " + node + " coordinates"
	}
	return node, note, nil
}

// coordinatorNow is coordinatorFor for a transaction that begins after events have run, so that the
// nodes may have changed since the statement began.
func (s *Sessions) coordinatorNow(c *stmt.Client) (node, note string, err *Error) {
	now := s.counters()
	s.startCounters.AllUp, s.startCounters.HasRetiredNode = now.AllUp, now.HasRetiredNode
	return s.coordinatorFor(c)
}

// activeHome returns home, or the first active node if home is draining or has been removed.
func activeHome(cluster *engine.Cluster, home string) (node, note string) {
	active := cluster.ActiveNodes()
	switch {
	case slices.Contains(active, home):
		return home, ""
	case slices.Contains(cluster.NodeNames(), home):
		note = home + " is draining: " + active[0] + " coordinates"
	}
	return active[0], note
}

// nextLive returns home if it is live, or else the next live node, wrapping around.
func nextLive(all, live []string, home string) string {
	start := slices.Index(all, home)
	for i := range all {
		node := all[(start+i)%len(all)]
		if slices.Contains(live, node) {
			return node
		}
	}
	return live[0]
}

// handleUse makes a session the current one, and sets its home node if one is given.
func handleUse(s *Sessions, call *callState, st lang.Use) *Error {
	home := ""
	if st.HasNode {
		var err *Error
		if home, err = stmt.NodeName(s.store, s.names(), st.Node); err != nil {
			return err
		}
	}
	c, notes := s.clients.resolve(st.Session)
	call.Note(notes...)
	if st.HasNode {
		c.Home = home
		if !slices.Contains(s.store.LiveNodes(), home) {
			call.Note(home + " is down: the next live node coordinates meanwhile")
		}
	}
	s.clients.current = c
	return nil
}

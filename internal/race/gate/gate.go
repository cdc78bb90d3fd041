// Package gate holds the statements of PostgreSQL clients, and passes them to a server one at a time.
//
//	client ─▸ [ queued ─▸ Held ───Pass──▸ Running ─▸ Answered ───Pass──▸ ] ─▸ client
//	                                         │          ▴
//	                                         ▾  server ─╯
//
// The unit is the Request: the messages that run one statement. A query of several statements, or a
// pipeline, is divided into several. Only a step is held, which is a request that can affect another
// connection. The others, such as BEGIN, SET and a driver's catalog queries, pass at once, so a
// schedule does not depend on whether a connection is new or comes from a pool.
//
//	gate.go       the API, and which command a request belongs to
//	conn.go       sockets and the login
//	requests.go   the client's messages; query.go divides a simple query
//	autocommit.go single statements that are held before their commit
//	replies.go    the server's messages
//	statement.go  what is recorded of a statement; resolve.go finds what it runs; clauses.go looks into that
//	isolation.go  the isolation level of a client's transaction
//	background.go the statements that belong to no command
package gate

import (
	"net"
	"sync"
	"time"

	"conclave/internal/race/search"
	"conclave/internal/server/frame"
)

// Shared is the owner of a port whose requests belong to the current command, as an application
// server's do.
const Shared = -1

// State says how far a request has come.
type State uint8

// The states of a request, in order.
const (
	queued   State = iota // behind another request of its connection
	Held                  // waits for Pass
	Running               // the server has it
	Answered              // its reply waits for Pass
	Done
)

// Request is a part of what a client has sent, with at most one step. Its exported fields may be read
// once Pending has returned it; those that describe the reply, once it is Answered.
type Request struct {
	Command    int
	PID        uint32 // the server's process ID of the connection
	Txn        int    // equal for the steps of one transaction
	Statements []*Statement
	ArrivedAt  time.Time
	Before     []*Statement // BEGIN, SAVEPOINT and the like, since the connection's previous step
	IsPrelude  bool         // it is not a step, but takes the snapshot for the next one, and is held until that step's turn
	Level      Level        // of its transaction, if it is a step

	Err       *Error           // or nil
	InTxn     bool             // the transaction is still open after the reply
	Footprint search.Footprint // set by the caller

	conn      *conn
	state     State
	isStep    bool
	messages  []byte
	endsReady bool        // ReadyForQuery ends its reply
	expected  int         // otherwise, the number of messages whose replies are outstanding
	describes []*prepared // the subjects of its unanswered Describe messages
	parsed    *prepared   // of its latest Parse
	completed int         // statements that have succeeded
	isPartial bool        // the client expects no reply before the next request has run
	isOwn     bool        // a statement of the gate, of which the client sees only an error
	isDivided bool        // it is what is left of a simple query after divide
	query     *query      // set for a simple query
}

// Activity is what a command has done since Begin.
type Activity struct {
	Statements int          // all, including those that are not steps
	Failed     []*Statement // those that have got an error
	HasDDL     bool
}

// Gate relays connections to a server.
type Gate struct {
	// IsMalformed reports whether the server would refuse a query before it runs any part of it.
	IsMalformed func(query string) bool

	database string
	server   func(net.Conn) // starts to serve a connection
	changed  chan struct{}

	mu        sync.Mutex
	listeners []net.Listener
	conns     []*conn
	isHolding bool
	current   int
	activity  [1 + search.MaxCommands]Activity // of Shared, and of each command
	lastTxn   int
	lastSeen  time.Time // when a client last sent a message, other than for a poll
	background

	catalog Catalog
	holding Holding
}

// New returns a gate that holds nothing. It sends every client to the given database, whatever name
// the client asks for.
func New(database string, server func(net.Conn)) *Gate {
	return &Gate{
		database: database, server: server, changed: make(chan struct{}, 1),
		polls: map[string]bool{},
	}
}

// Listen opens a port on loopback for one command, or for Shared, and returns its number.
func (g *Gate) Listen(owner int) (port string, err error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.listeners = append(g.listeners, listener)
	go frame.Serve(listener, func(client net.Conn) { go g.serve(client, owner) })
	_, port, err = net.SplitHostPort(listener.Addr().String())
	return port, err
}

// Close closes all ports and connections.
func (g *Gate) Close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, listener := range g.listeners {
		listener.Close()
	}
	for _, c := range g.conns {
		c.abort()
	}
}

// Changed receives a value after a request has changed its state, or a connection has ended.
func (g *Gate) Changed() <-chan struct{} { return g.changed }

func (g *Gate) signal() {
	select {
	case g.changed <- struct{}{}:
	default:
	}
}

// Begin starts a run, in which steps are held.
func (g *Gate) Begin(catalog Catalog, holding Holding) {
	g.mu.Lock()
	defer g.mu.Unlock()
	clear(g.activity[:])
	g.catalog, g.holding = catalog, holding
	g.isHolding, g.sightings = true, nil
	for _, c := range g.conns {
		c.txnOwner, c.before = Shared, nil
	}
}

// Open lets all requests pass, including those that are held.
func (g *Gate) Open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.isHolding = false
	for _, c := range g.conns {
		if r := c.head(); r != nil {
			r.pass()
		}
	}
}

// SetCurrent names the command to which the requests on the shared port belong from now on. The
// exception is a request in a transaction that another command has begun.
func (g *Gate) SetCurrent(command int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.current = command
}

// Finish says that a command has ended, so that the transactions it has left open have no owner.
func (g *Gate) Finish(command int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, c := range g.conns {
		if c.txnOwner == command {
			c.txnOwner = Shared
		}
	}
}

// Pending describes the unfinished requests of a command, at most one for each connection.
type Pending struct {
	Held, Running, Answered []*Request
	HasConns                bool // a connection to the command's own port is open
	InTxn                   bool // a transaction of the command is open
}

// Pending returns the present state of a command's requests.
func (g *Gate) Pending(command int) (p Pending) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, c := range g.conns {
		p.HasConns = p.HasConns || c.owner == command
		p.InTxn = p.InTxn || c.txnOwner == command
		switch r := c.head(); {
		case r == nil || r.Command != command:
		case r.state == Held:
			p.Held = append(p.Held, r)
		case r.state == Running:
			p.Running = append(p.Running, r)
		case r.state == Answered:
			p.Answered = append(p.Answered, r)
		}
	}
	return p
}

// Pass sends a held request to the server, or the reply of an answered one to the client.
func (g *Gate) Pass(r *Request) {
	g.mu.Lock()
	defer g.mu.Unlock()
	r.pass()
}

func (r *Request) pass() {
	if r.state == Held {
		r.conn.release(r)
	} else if r.state == Answered {
		r.conn.deliver(r)
	}
}

// HoldReply makes a running request a step, and reports whether it was still running. It is for a
// request that waits for a lock although it runs no statement, as a Parse can.
func (g *Gate) HoldReply(r *Request) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	r.isStep = r.isStep || r.state == Running
	return r.state == Running
}

// State returns the state of a request.
func (g *Gate) State(r *Request) State {
	g.mu.Lock()
	defer g.mu.Unlock()
	return r.state
}

// Activity returns what a command has done since Begin.
func (g *Gate) Activity(command int) Activity {
	g.mu.Lock()
	defer g.mu.Unlock()
	return *g.activityOf(command)
}

func (g *Gate) activityOf(command int) *Activity { return &g.activity[command-Shared] }

// LastSeen returns when a client last sent a message.
func (g *Gate) LastSeen() time.Time {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.lastSeen
}

// Cleanup closes the connections that would disturb the next run: those to a command's own port, and
// those that run a step or have left a transaction open after a write. It returns when the server
// has ended them. It reports whether a remaining connection has a transaction open.
func (g *Gate) Cleanup() (hasOpenTxn bool) {
	g.mu.Lock()
	var ending []*conn
	for _, c := range g.conns {
		runsStep := c.head() != nil && c.head().isStep
		if c.owner != Shared || c.hasLocks || runsStep {
			c.client.socket.Close() // an idle session then ends by itself
			if len(c.requests) > 0 {
				c.abort()
			}
			ending = append(ending, c)
		} else {
			hasOpenTxn = hasOpenTxn || c.inBlock
		}
	}
	g.mu.Unlock()
	patience := time.Now().Add(time.Second)
	for _, c := range ending {
		select {
		case <-c.ended:
		case <-time.After(time.Until(patience)):
			c.abort()
		}
	}
	return hasOpenTxn
}

// Package console connects the server to conclave's own language. It implements the interfaces of
// package database on top of package session, and gives the dashboard its view of a server. SQL from
// a socket does not pass through it.
package console

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"conclave/engine"
	"conclave/engine/protocol/anomaly"
	"conclave/engine/protocol/nodename"
	"conclave/explain/verdict"
	"conclave/internal/server/database"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/session/live"
	"conclave/sql/catalog"
	"conclave/sql/schema"
)

// historyBytes makes CHECK cover fewer transactions, if they read or write many rows.
const historyBytes = 64 << 20

// serverSession runs the statements that the server issues itself.
const serverSession = "main"

// errNoFiles is what a statement gets that tries to use a file after initialization.
var errNoFiles = errors.New("a connection cannot use the server's files")

// language implements database.Language.
type language struct {
	config session.Config
	// files has the contents of the .kv files that initialization has read, by path. They are read
	// only once, so RESET does not depend on their later contents.
	files map[string][]byte
	// observe is nil without a dashboard. It is here so that it outlasts RESET.
	observe live.Observer
	// names has the names of the nodes. Only initialization changes them, but connections parse without a lock.
	names atomic.Pointer[nodename.Table]
}

// New returns the language of a server whose clusters have the given configuration.
func New(config session.Config) database.Language {
	// As at the prompt, a failed statement does not end the run. EXPLORE and COMPARE are disabled.
	config.Policy, config.Explore, config.Compare = session.Prompt, nil, nil
	config.WriteFile = func(string, []byte) error { return errNoFiles }
	l := &language{config: config, files: map[string][]byte{}}
	l.names.Store(&config.Names)
	return l
}

func (*language) IsKeyword(word string) bool { return slices.Contains(lang.Keywords(), word) }

func (*language) AnomalyTitle(name string) string { return anomaly.Lookup(name).Title() }

func (l *language) Start() (database.Console, error) {
	c := &console{language: l, byName: map[string]*connSession{}}
	c.emit = c.route
	config := l.config
	config.ReadFile = func(path string) (text []byte, err error) {
		if c.isEstablished {
			return nil, errNoFiles
		}
		if text = l.files[path]; text == nil {
			text, err = session.ReadScript(path)
			l.files[path] = text
		}
		return text, err
	}
	var err error
	config.Tooling.IsProvisional = true
	if c.sessions, err = session.New(config); err != nil {
		return nil, err
	}
	c.sessions.Tooling().SetExactReplay(true)
	// A server runs for long, so bound its memory: keep no journal of events, collect old versions,
	// and limit the history.
	settings, _ := lang.ParseLine(
		fmt.Sprintf("SET journal off; SET history %d", database.HistoryLimit), 0)
	for _, st := range settings {
		c.runAsServer(st.Node)
	}
	c.sessions.Tooling().ReviewSets(c.reviewSet)
	c.sessions.Tooling().EnableAutomaticGC()
	c.adoptCluster()
	return c, nil
}

// console implements database.Console.
type console struct {
	language      *language
	sessions      *session.Sessions
	byName        map[string]*connSession // a connection may have two sessions
	emit          func(*session.Result)   // the method value of route, allocated once
	isEstablished bool
	keepsHistory  bool
	initLimits    []verdict.Limit

	hasInitIsolation bool   // the initialization has run SET isolation
	defaultIsolation string // see database.Console
}

func (c *console) Cluster() *engine.Cluster  { return c.sessions.Cluster() }
func (c *console) Catalog() *catalog.Catalog { return c.sessions.Tooling().Catalog() }
func (c *console) Seed() uint64              { return c.sessions.Seed() }
func (c *console) IsDurable() bool           { return c.sessions.Tooling().DataDir() != "" }
func (c *console) Recovered() string         { return c.sessions.Tooling().Recovered() }
func (c *console) TakeGCNotice() string      { return c.sessions.Tooling().TakeGCNotice() }
func (c *console) Settle()                   { c.sessions.Tooling().Settle(c.emit) }
func (c *console) Close() error              { return c.sessions.Tooling().CloseDir() }

func (c *console) ClosingGCNotice() string {
	return lang.Escape(c.sessions.Tooling().ClosingGCNotice())
}

func (c *console) Source(file string) (err error) {
	before := c.Cluster()
	st := lang.Statement{Session: serverSession, Node: lang.Source{File: file}}
	c.sessions.Stream(st, session.Place{File: "-"}, func(r *session.Result) {
		if _, isSource := r.Stmt.(lang.Source); isSource && r.Error != nil {
			err = errors.New(r.Error.Message)
		}
	})
	if c.Cluster() != before { // the file has run CLUSTER
		c.adoptCluster()
	}
	c.publishNames() // it may have run ADD NODE
	return err
}

// adoptCluster prepares the server for a cluster that has just been created.
func (c *console) adoptCluster() {
	c.publishNames()
	c.limitHistoryBytes()
}

// publishNames gives the names of the nodes to the parsers of the connections.
func (c *console) publishNames() {
	c.language.names.Store(new(c.names()))
}

func (c *console) names() nodename.Table { return c.sessions.Tooling().Names() }

func (c *console) Establish() error {
	c.isEstablished = true
	if c.hasInitIsolation {
		c.defaultIsolation = sqlLevels[lang.Isolation(c.sessions.Setting("isolation"))]
	}
	return c.Cluster().Tooling().Establish()
}

func (c *console) Advance(d time.Duration) { c.sessions.Control(lang.Advance{By: lang.D(d)}, c.emit) }
func (c *console) Kill(node string)        { c.runAsServer(lang.Kill{Node: c.nodeID(node)}) }
func (c *console) Recover(node string)     { c.runAsServer(lang.Recover{Node: c.nodeID(node)}) }

func (c *console) nodeID(name string) lang.NodeID { return lang.NodeID(c.names().Number(name)) }

// runAsServer runs a statement in the server's own session, and returns only its error.
func (c *console) runAsServer(st lang.Stmt) (err *session.Error) {
	c.sessions.Stream(lang.Statement{Session: serverSession, Node: st}, session.Place{}, func(r *session.Result) {
		if r.Session == serverSession && r.By == "" {
			err = r.Error
		}
		c.emit(r)
	})
	return err
}

// route passes a final result to the connection that waits for it. Only a terminal gets the notice that a
// statement is blocked. It ignores the results of statements that AFTER or a service ran (r.By).
func (c *console) route(r *session.Result) {
	if _, isAddNode := r.Stmt.(lang.AddNode); isAddNode {
		c.publishNames()
	}
	s := c.byName[r.Session]
	switch {
	case s == nil, r.By != "":
	case s.terminal != nil:
		s.terminal.receive(r)
	case r.Status != session.Waiting:
		s.deliver(r)
	}
}

// limitHistoryBytes gives the history of the current cluster its budget.
func (c *console) limitHistoryBytes() {
	c.Cluster().Tooling().LimitHistoryBytes(historyBytes)
	c.Cluster().Tooling().SetCounterKeys(schema.IsSequenceKey)
}

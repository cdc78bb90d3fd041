package pairtest

import (
	"cmp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"conclave/engine/errcode"
	"conclave/internal/server/console"
	"conclave/internal/server/database"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/sql/conn"
	"conclave/sql/sqlerr"
)

// reply is the result of a statement.
type reply struct {
	// code is conclave's error code, or "".
	code    string
	message string
	numRows int
}

func (r *reply) isUnknown() bool { return r.code == errcode.OutcomeUnknown }

// cluster is a new cluster with sessions of one kind.
type cluster interface {
	// start runs a statement until it ends or waits. The function that it returns gives the reply, or nil while
	// the statement waits.
	start(session, statement string) func() *reply
	// control runs a statement of conclave's own language.
	control(statement string)
	// values returns the committed value of each key.
	values() map[string]string
	close()
}

// newCluster must be called in a bubble of package synctest. dir is the data folder, or "".
func newCluster(t *testing.T, kind clientKind, dir string) cluster {
	if kind == server {
		language := console.New(session.Config{Dir: dir})
		db, err := database.Open(database.Config{Language: language, Level: database.DefaultLevel})
		if err != nil {
			t.Fatal(err)
		}
		return &serverCluster{t: t, db: db, clients: map[string]*client{}}
	}
	sessions, err := session.New(session.Config{Policy: session.KeepGoing, Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	return &scriptCluster{t: t, sessions: sessions, replies: map[string]*reply{}}
}

type scriptCluster struct {
	t        *testing.T
	sessions *session.Sessions
	// replies has the reply to the latest statement of each session.
	replies map[string]*reply
}

func (c *scriptCluster) start(name, statement string) func() *reply {
	delete(c.replies, name)
	c.control(name + ": " + statement + ";")
	return func() *reply { return c.replies[name] }
}

func (c *scriptCluster) control(line string) {
	statements, errs := lang.ParseLine(line, 1)
	if errs != nil {
		c.t.Fatal(line, errs)
	}
	for _, st := range statements {
		c.sessions.Stream(st, session.Place{File: "-"}, c.receive)
	}
}

func (c *scriptCluster) receive(r *session.Result) {
	switch {
	case r.Status == result.Waiting:
	case r.Error != nil:
		c.replies[r.Session] = &reply{code: r.Error.Code, message: r.Error.Message}
	case r.Rows != nil:
		c.replies[r.Session] = &reply{numRows: len(r.Rows.Rows)}
	default:
		c.replies[r.Session] = &reply{}
	}
}

func (c *scriptCluster) values() map[string]string {
	c.control("SCAN") // resolves the locks that Percolator leaves behind
	all := map[string]string{}
	c.sessions.Cluster().EachValue(func(key, value string) { all[key] = value })
	return all
}

func (c *scriptCluster) close() { c.sessions.End() }

type serverCluster struct {
	t       *testing.T
	db      *database.DB
	clients map[string]*client
}

func (c *serverCluster) start(name, statement string) func() *reply {
	if c.clients[name] == nil {
		cl := new(client)
		cl.Conn = c.db.Connect(database.Identity{User: name, IsAdmin: true}, cl, conn.Functions{})
		c.clients[name] = cl
	}
	cl, done := c.clients[name], make(chan *reply, 1)
	go func() { done <- cl.run(c.db, statement) }()
	synctest.Wait()
	var got *reply
	return func() *reply {
		if got == nil && len(done) > 0 {
			got = <-done
		}
		return got
	}
}

func (c *serverCluster) control(statement string) {
	if text, passesTime := strings.CutPrefix(statement, "ADVANCE "); passesTime {
		d, _ := time.ParseDuration(text)
		// The clock of a synctest bubble is fake, so this takes no real time.
		time.Sleep(d)
		synctest.Wait()
		return
	}
	if got := c.start("operator", "CONCLAVE "+statement)(); got != nil && got.code == errcode.Syntax {
		c.t.Fatal(statement, got.message)
	}
}

func (c *serverCluster) values() map[string]string { return c.db.Values() }

func (c *serverCluster) close() {
	c.db.Close()
	synctest.Wait()
}

// client is a connection without the wire protocol.
type client struct{ *database.Conn }

func (*client) Wait(done <-chan struct{}, _ bool) *sqlerr.Error {
	select {
	case <-done:
		return nil
	case <-time.After(time.Hour):
		return sqlerr.New(sqlerr.QueryCanceled, "timeout")
	}
}

func (*client) Copy(*conn.Statement) (conn.Result, *sqlerr.Error) {
	return conn.Result{}, sqlerr.Unsupported("COPY")
}

func (*client) Interrupted() *sqlerr.Error { return nil }
func (*client) Terminate(uint32)           {}

func (c *client) run(db *database.DB, text string) *reply {
	var answer conn.Result
	st, err := conn.Parse(text, db)
	if err == nil {
		answer, err = c.SQL.Execute(st, nil)
	}
	numRows := len(answer.Rows)
	if err == nil {
		err = c.SQL.CommitImplicit()
	}
	if err != nil {
		c.Abort(err)
		return &reply{code: cmp.Or(err.Code, err.State), message: err.What + " " + err.Detail}
	}
	return &reply{numRows: numRows}
}

package pgwire

import (
	"bytes"
	"cmp"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/database"
	"conclave/internal/server/statement"
	"conclave/sql/conn"
	"conclave/sql/sqlerr"
)

// RunScript runs a .sql file, as statement.Script reads it.
func RunScript(db *database.DB, name, script string) error { return RunScriptIn(db, "", name, script) }

// RunScriptIn is RunScript in a database, or in the default one if databaseName is "".
func RunScriptIn(db *database.DB, databaseName, name, script string) error {
	s := &scriptSession{server: New(db, Config{}), input: new(scriptInput)}
	s.open("conclave")
	defer func() { s.c.db.Close() }()
	if databaseName != "" {
		if err := s.Connect(databaseName); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return statement.NewScript(name, script).Run(s)
}

// scriptSession is the statement.Session of a connection, and its statement.Connector.
type scriptSession struct {
	server *Server
	c      *connection
	input  *scriptInput
}

func (s *scriptSession) open(databaseName string) {
	s.c = newConnection(s.server, s.input)
	s.c.backend.SetMaxBodyLen(0) // no limit: the data of a COPY is one message
	s.c.connect(database.Identity{User: "conclave", Database: databaseName, Application: "init", IsAdmin: true})
}

func (*scriptSession) HasEscapes() bool { return false }
func (s *scriptSession) InBlock() bool  { return s.c.sql.InBlock() }

func (s *scriptSession) Connect(databaseName string) error {
	s.c.db.Close()
	s.open(cmp.Or(databaseName, s.c.db.Database))
	if err := s.c.db.SelectDatabaseOfScript(); err != nil {
		return scriptError(err)
	}
	return nil
}

func scriptError(err *sqlerr.Error) error {
	return fmt.Errorf("%s (SQLSTATE %s)", strings.TrimSpace(err.What+" "+hintOf(err)), err.State)
}

func (s *scriptSession) Exec(st statement.Statement, data string) error {
	db := s.server.db
	for _, text := range conn.Split(st.Text, db) { // several, if a command has a lone parenthesis
		if st, err := conn.Parse(text, db); err == nil {
			if command, is := st.Command.(*database.Command); is && command.ChangesServer() {
				return fmt.Errorf("%s cannot run in an --init file", command.Keyword())
			}
		}
		s.input.load(data)
		err := s.c.handleQuery(text)
		if err != nil && sqlerr.IsUnsupported(err) && statement.ConfiguresDatabase(text) {
			return fmt.Errorf("%s Delete this line, and let clients choose such settings, as with PGOPTIONS. (SQLSTATE %s)",
				err.What, err.State)
		}
		if err != nil {
			return scriptError(err)
		}
		s.c.flush()
	}
	return nil
}

// scriptInput stands in for the socket of a script. It supplies the data of a COPY, and discards
// the replies.
type scriptInput struct {
	net.Conn // nil: only the methods below are called
	messages bytes.Reader
}

// load makes data the next input, as the messages CopyData and CopyDone.
func (in *scriptInput) load(data string) {
	b, _ := (&pgproto3.CopyData{Data: []byte(data)}).Encode(nil) // fails only beyond 1 GB
	b, _ = (&pgproto3.CopyDone{}).Encode(b)
	in.messages.Reset(b)
}

func (in *scriptInput) Read(p []byte) (int, error)   { return in.messages.Read(p) }
func (*scriptInput) Write(p []byte) (int, error)     { return len(p), nil }
func (*scriptInput) SetReadDeadline(time.Time) error { return nil }

package proxy

import (
	"encoding/binary"
	"slices"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/fault"
	"conclave/internal/server/pgvalue"
	"conclave/internal/server/statement"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// prepared is a prepared statement.
type prepared struct {
	statement.Statement
	// If either of these is set, the proxy answers the statement. The upstream has an empty one in
	// its place, and so keeps track of its name and its portals.
	command    *fault.Command
	commandErr *sqlerr.Error

	// conn.mu guards these.
	paramTypes  []uint32
	isConfirmed bool // the upstream has accepted it
}

func (p *prepared) isCommand() bool { return p.command != nil || p.commandErr != nil }

// unknownStatement stands for one that the proxy has not seen prepared.
func unknownStatement() *prepared {
	return &prepared{Kind: statement.Call}
}

// portal is a prepared statement with its parameters.
type portal struct {
	*prepared
	bind     []byte // the body of its Bind
	isLogged bool   // guarded by conn.mu
}

// defines reports whether a request is the client's Parse, or its Close of a statement.
func (r *request) defines() bool { return r.prepared != nil && (r.kind == 'P' || r.kind == 'C') }

// define applies such a request to c.statements. That happens when the message is sent, since the
// next one can refer to the name. If it fails or is skipped, undo is called.
func (c *conn) define(r *request) {
	r.replaced = c.statements[r.name]
	if r.kind == 'P' {
		c.statements[r.name] = r.prepared
	} else {
		delete(c.statements, r.name)
	}
}

// undo reverts define. later has the requests that were sent after r, and may still succeed.
func (c *conn) undo(r *request, later []request) {
	if !r.defines() {
		return
	}
	redefines := func(l request) bool { return l.defines() && l.name == r.name }
	if i := slices.IndexFunc(later, redefines); i >= 0 {
		later[i].replaced = r.replaced // which it must restore if it fails too
		return
	}
	defined := r.prepared
	if r.kind == 'C' {
		defined = nil
	}
	if c.statements[r.name] == defined { // nothing else, such as DEALLOCATE, has changed it since
		c.statements[r.name] = r.replaced
		if r.replaced == nil {
			delete(c.statements, r.name)
		}
	}
}

// lookUp returns the prepared statement with a name, or nil.
func (c *conn) lookUp(name []byte) *prepared {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.statements[string(name)]
}

// textOf returns the text that MATCHING searches and the report shows. For EXECUTE that includes
// the prepared statement. c.mu must be held.
func (c *conn) textOf(st *statement.Statement) string {
	if st.Kind == statement.Execute && c.statements[st.Name] != nil {
		return st.Source + " /* " + c.statements[st.Name].Source + " */"
	}
	return st.Source
}

// arguments decodes the portal's parameters.
func (p *portal) arguments() []types.Value {
	var bind pgproto3.Bind
	if bind.Decode(p.bind) != nil {
		return nil
	}
	return pgvalue.DecodeFields(bind.Parameters, bind.ParameterFormatCodes, p.paramTypes)
}

// decodeOIDs decodes the counted list of types with which Parse and ParameterDescription end.
func decodeOIDs(fields []byte) (oids []uint32) {
	const countSize, oidSize = 2, 4
	for i := countSize; i+oidSize <= len(fields); i += oidSize {
		oids = append(oids, binary.BigEndian.Uint32(fields[i:]))
	}
	return oids
}

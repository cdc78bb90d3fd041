package pgwire

import (
	"cmp"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/pgvalue"
	"conclave/sql/conn"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// The extended query protocol: Parse creates a prepared statement, Bind makes a portal of it,
// Execute runs the portal, and Sync ends a pipeline of such messages. The name "" denotes the
// unnamed statement or portal, which the next Parse or Bind replaces.

func (c *connection) handleParse(m *pgproto3.Parse) *sqlerr.Error {
	if m.Name == "" {
		c.sql.DropPrepared("")
	}
	c.db.Attempt(m.Query)
	if err := c.admitQuery(m.Query); err != nil {
		return err
	}
	st, err := new(conn.Statement), (*sqlerr.Error)(nil)
	switch texts := conn.Split(m.Query, c.server.db); len(texts) {
	case 0: // an empty query
	case 1:
		st, _, err = c.parseNext(m.Query, m.Query, texts[0])
	default:
		err = sqlerr.New(sqlerr.SyntaxError, "cannot insert multiple commands into a prepared statement")
	}
	if err != nil && st != nil && st.Tree == nil { // one of conclave's statements, such as INCR k $1
		return cmp.Or(refuseParameters(st.Text, len(m.ParameterOIDs)), err)
	}
	if err != nil {
		return err
	}
	for _, oid := range m.ParameterOIDs {
		t, _ := types.FromOID(oid) // a type that conclave lacks is inferred like an undeclared one
		st.Params = append(st.Params, t)
	}
	// Preparing can wait for a table lock.
	if err := c.startStatement(); err != nil {
		return err
	}
	if err := c.sql.Prepare(m.Name, st); err != nil {
		return err
	}
	c.send(&pgproto3.ParseComplete{})
	return nil
}

func (c *connection) handleBind(m *pgproto3.Bind) *sqlerr.Error {
	st, err := conn.PreparedForBind(c.sql, m.PreparedStatement)
	if err != nil {
		return err
	}
	c.db.Attempt(st.Text)
	if st.Command != nil {
		if err := refuseParameters(st.Text, len(m.Parameters)); err != nil {
			return err
		}
	}
	switch {
	case len(m.Parameters) != len(st.Params):
		return errProtocol("bind message supplies %d parameters, but prepared statement %q requires %d",
			len(m.Parameters), m.PreparedStatement, len(st.Params))
	case len(m.ParameterFormatCodes) > 1 && len(m.ParameterFormatCodes) != len(st.Params),
		len(m.ResultFormatCodes) > 1 && len(m.ResultFormatCodes) != len(st.Columns):
		return errProtocol("bind message has the wrong number of format codes")
	}
	args := make([]types.Value, len(st.Params))
	for i, raw := range m.Parameters {
		isBinary := formats(m.ParameterFormatCodes).isBinary(i)
		if err := c.admitArgument(raw, st.Params[i], isBinary); err != nil {
			return err
		}
		t := st.Params[i]
		if t.IsEnum() {
			// The labels may have changed since Parse, so the executor checks them.
			t = t.WithEnum(types.Of(types.Enum))
		}
		args[i], err = pgvalue.Decode(raw, t, isBinary, c.sql.Env.Zone)
		if err != nil {
			return err
		}
	}
	if err := c.sql.Bind(m.DestinationPortal, st, args, m.ResultFormatCodes); err != nil {
		return err
	}
	p, _ := c.sql.Portal(m.DestinationPortal) // Bind has opened it
	c.flushIfFull()
	start := len(c.out)
	c.send(&pgproto3.BindComplete{})
	c.lastBind = bindReplies{portal: p, start: start, end: len(c.out)}
	return nil
}

// admitArgument charges for decoding an array or a JSON value.
func (c *connection) admitArgument(raw []byte, t types.Type, isBinary bool) *sqlerr.Error {
	switch {
	case t.Kind == types.Array && isBinary:
		return c.sql.Memory.Resize(&c.treeCharge, 12*len(raw))
	case t.Kind == types.Array, t.Kind == types.JSONB:
		text := strings.TrimPrefix(string(raw), "\x01") // the version of binary jsonb
		return c.sql.Memory.Resize(&c.treeCharge, types.DecodedSize(text))
	}
	return nil
}

func (c *connection) handleDescribe(m *pgproto3.Describe) *sqlerr.Error {
	var columns []schema.Column
	var f formats
	followsBind := false
	if m.ObjectType == 'S' { // a statement; otherwise a portal
		st, err := c.sql.Prepared(m.Name)
		if err != nil {
			return err
		}
		oids := make([]uint32, len(st.Params))
		for i, t := range st.Params {
			oids[i] = t.OID()
		}
		c.send(&pgproto3.ParameterDescription{ParameterOIDs: oids})
		columns = st.Columns
	} else {
		p, err := c.sql.Portal(m.Name)
		if err != nil {
			return err
		}
		columns, f = p.Statement.Columns, p.Formats
		followsBind = c.endsWithBindOf(p) && !c.lastBind.isDescribed
	}
	if columns == nil {
		c.send(&pgproto3.NoData{})
	} else {
		c.sendDescription(columns, f)
	}
	if followsBind {
		c.lastBind.end = len(c.out)
		c.lastBind.isDescribed = true
	}
	return nil
}

func (c *connection) handleExecute(m *pgproto3.Execute) *sqlerr.Error {
	p, err := c.sql.Portal(m.Portal)
	if err != nil {
		return err
	}
	if p.Statement.IsEmpty() {
		c.send(&pgproto3.EmptyQueryResponse{})
		return nil
	}
	c.db.Attempt(p.Statement.Text)
	if err := c.startStatement(); err != nil {
		return err
	}
	st := p.Statement // the end of a transaction clears its portals
	isResumed := p.HasReplied()
	result, err := c.sql.ExecutePortal(p, int(int32(m.MaxRows)))
	if err = c.endStatement(err); err != nil {
		c.withdrawBind(p, err)
		return err
	}
	if err := c.sendRows(p.Statement, result, p.Formats); err != nil {
		return err
	}
	if !isResumed {
		c.db.ListSuccess(st, result.Tag)
	}
	if result.Tag == "" {
		c.send(&pgproto3.PortalSuspended{})
	} else {
		c.sendTag(result.Tag)
	}
	return nil
}

func (c *connection) handleClose(m *pgproto3.Close) {
	if m.ObjectType == 'S' {
		c.sql.DropPrepared(m.Name)
	} else {
		c.sql.ClosePortal(m.Name)
	}
	c.send(&pgproto3.CloseComplete{})
}

// readBoundPortals gives the portals that wait for their Execute the snapshot of their Bind.
func (c *connection) readBoundPortals() *sqlerr.Error {
	if !c.sql.HasBoundPortals() {
		return nil
	}
	if err := c.startStatement(); err != nil {
		return err
	}
	return c.endStatement(c.sql.ReadBoundPortals())
}

// sync commits the implicit transaction of a pipeline. A client that has received CommandComplete
// may take the statement for successful. So if the commit fails while the last CommandComplete is
// still at the end of the buffer, sync removes it, and the error takes its place.
func (c *connection) sync() *sqlerr.Error {
	if c.sql.InBlock() {
		return c.readBoundPortals()
	}
	err := c.sql.CommitImplicit()
	if err != nil && c.tagEnd > 0 && c.tagEnd == len(c.out) {
		c.out = c.out[:c.tagStart]
	}
	return err
}

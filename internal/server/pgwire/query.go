package pgwire

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/pgvalue"
	"conclave/sql/conn"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// handleQuery runs a simple query. Its statements are parsed first, and share an implicit
// transaction, which commits before the CommandComplete of the last one.
func (c *connection) handleQuery(query string) *sqlerr.Error {
	c.db.Attempt(query)
	if err := c.admitQuery(query); err != nil {
		return err
	}
	statements := make([]*conn.Statement, 0, 1)
	rest := query
	for _, text := range conn.Split(query, c.server.db) {
		st, after, err := c.parseNext(query, rest, text)
		if err != nil {
			return err
		}
		rest = after
		statements = append(statements, st)
	}
	if len(statements) == 0 {
		c.send(&pgproto3.EmptyQueryResponse{})
		return c.sql.CommitImplicit()
	}
	c.sql.SetImplicitBlock(len(statements) > 1)
	defer c.sql.SetImplicitBlock(false)
	for i, st := range statements {
		c.db.Attempt(st.Text)
		if err := c.startStatement(); err != nil {
			return err
		}
		result, err := c.sql.Execute(st, nil)
		if err = c.endStatement(conn.Locate(st, err)); err != nil {
			return err
		}
		if err := c.answerQuery(st, result, i == len(statements)-1); err != nil {
			return err
		}
	}
	return nil
}

// answerQuery sends the result of one statement of a simple query. As in PostgreSQL, the last
// statement commits after its rows, so that a cancel request during them still rolls it back. If the
// commit fails while the whole result is in the buffer, the error takes its place.
func (c *connection) answerQuery(st *conn.Statement, result conn.Result, isLast bool) *sqlerr.Error {
	start, numFlushes := len(c.out), c.numFlushes
	if result.Columns != nil {
		c.sendDescription(result.Columns, nil)
		if err := c.sendRows(st, result, nil); err != nil {
			return err
		}
	}
	if isLast {
		if err := c.sql.CommitImplicit(); err != nil {
			if c.numFlushes == numFlushes {
				c.out = c.out[:start]
			}
			return err
		}
	}
	c.db.ListSuccess(st, result.Tag)
	c.sendTag(result.Tag)
	c.flushIfFull()
	return nil
}

// parseNext parses text, which is the first statement in the unparsed end of query. It also returns
// what follows the statement.
func (c *connection) parseNext(query, unparsed, text string) (*conn.Statement, string, *sqlerr.Error) {
	withComments, rest := cutWithComments(unparsed, text)
	st, err := conn.ParseAt(detach(text, query), conn.SourceOf(query, text, rest), c.server.db)
	if err == nil {
		st.Text = detach(withComments, query)
	}
	return st, rest, err
}

// detach returns a part of a query, as a copy if the query is much longer. The history keeps statements,
// and would otherwise keep the whole query with each.
func detach(part, query string) string {
	const maxExcess = 256
	if len(query)-len(part) > maxExcess {
		return strings.Clone(part)
	}
	return part
}

// admitQuery checks the text of a query, and charges for its trees.
func (c *connection) admitQuery(query string) *sqlerr.Error {
	if err := pgvalue.CheckText(query); err != nil {
		return err
	}
	return c.sql.Memory.Resize(&c.treeCharge, parse.EstimateMemory(query))
}

// endStatement follows a statement that has ended with err, which may be nil. It sends the notices,
// sleeps for pg_sleep, and returns the statement's error.
func (c *connection) endStatement(err *sqlerr.Error) *sqlerr.Error {
	c.db.Release()
	c.sendNotices()
	if err == nil && c.sleep > 0 {
		return c.db.Sleep(c.sleep)
	}
	return err
}

// formats holds the format codes of a Bind message: none, one for all values, or one for each.
type formats []int16

func (f formats) isBinary(i int) bool {
	return len(f) > 0 && f[min(i, len(f)-1)] == pgproto3.BinaryFormat
}

func (c *connection) sendDescription(columns []schema.Column, f formats) {
	// The message is reused, with the buffers of its names.
	fields := slices.Grow(c.description.Fields[:0], len(columns))[:len(columns)]
	for i := range columns {
		t := columns[i].Decl
		if t.Kind == types.Null {
			t = types.Of(types.Text)
		}
		fields[i] = pgproto3.FieldDescription{
			Name: append(fields[i].Name[:0], columns[i].Name...), DataTypeOID: t.OID(),
			DataTypeSize: t.Size(), TypeModifier: t.Modifier(),
		}
		if f.isBinary(i) {
			fields[i].Format = pgproto3.BinaryFormat
		}
	}
	c.description.Fields = fields
	c.send(&c.description)
}

// sendRows encodes DataRow messages in place, which saves an allocation for each value.
func (c *connection) sendRows(st *conn.Statement, result conn.Result, f formats) *sqlerr.Error {
	zone, hasISOIntervals := c.sql.Env.Zone, c.sql.Env.HasISOIntervals
	columns := result.Columns
	for _, row := range result.Rows {
		// A message is the type 'D', a length that is filled in below, and the number of columns.
		start := len(c.out) + 1
		out := binary.BigEndian.AppendUint16(append(c.out, 'D', 0, 0, 0, 0), uint16(len(columns)))
		for i := range columns {
			switch {
			case f.isBinary(i):
				out = pgvalue.AppendBinaryField(out, row[i], columns[i].Decl)
			case hasISOIntervals:
				out = pgvalue.AppendTextField(out, row[i].WithISOIntervals(), zone)
			default:
				out = pgvalue.AppendTextField(out, row[i], zone)
			}
		}
		binary.BigEndian.PutUint32(out[start:], uint32(len(out)-start))
		c.out = out
		if st.Command != nil {
			// One of conclave's statements has taken effect by itself, so it is too late to cancel it.
			c.flushIfFull()
		} else if err := c.flushRows(); err != nil {
			return err
		}
	}
	return nil
}

// sendTag sends CommandComplete, and notes its place in the buffer so that sync can withdraw it.
func (c *connection) sendTag(tag string) {
	c.tagStart = len(c.out)
	c.out = binary.BigEndian.AppendUint32(append(c.out, 'C'), uint32(4+len(tag)+1))
	c.out = append(append(c.out, tag...), 0)
	c.tagEnd = len(c.out)
}

// cutWithComments returns the first statement of a query with the comments before it, and the rest
// of the query. text is the statement without them. Tools such as sqlc name a statement in such a
// comment, so MATCHING and the report need it.
func cutWithComments(query, text string) (statement, rest string) {
	if rest, ok := strings.CutPrefix(query, text); ok {
		return text, rest
	}
	scanner, start := parse.NewScanner(query, false), 0
	first, _ := scanner.Next()
	for ; first.IsSign(";"); first, _ = scanner.Next() {
		start = scanner.Offset()
	}
	if !strings.HasPrefix(query[first.Offset:], text) {
		return text, ""
	}
	end := first.Offset + len(text)
	return strings.TrimSpace(query[start:end]), query[end:]
}

package pgwire

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/pgvalue"
	"conclave/sql/conn"
	"conclave/sql/exec"
	"conclave/sql/params"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// copyBatch is the number of rows that COPY FROM inserts at a time. Other connections run between
// two batches.
const copyBatch = 1000

// copyStatement is a COPY in progress.
type copyStatement struct {
	*parse.CopyClause
	text   string
	query  *conn.Statement // selects the columns
	format pgvalue.CopyFormat
}

// Copy implements database.Client.
func (c *connection) Copy(st *conn.Statement) (conn.Result, *sqlerr.Error) {
	u := parse.UtilityOf(st.Tree)
	cp := &copyStatement{CopyClause: u.Copy, text: st.Text, query: conn.NewStatement(st.Text, u.Query)}
	if err := cp.describe(c); err != nil {
		return conn.Result{}, err
	}
	if cp.IsFrom {
		return cp.runFrom(c)
	}
	return cp.runTo(c)
}

// copyFormat checks the options, and fills in the defaults of their format.
func copyFormat(options map[string]string) (f pgvalue.CopyFormat, err *sqlerr.Error) {
	f = pgvalue.CopyFormat{Delimiter: '\t', Null: `\N`}
	invalid := func(name string) *sqlerr.Error {
		return sqlerr.New(sqlerr.InvalidParameter, "invalid value for the COPY option %s: %q", name,
			options[name])
	}
	switch strings.ToLower(options["format"]) {
	case "csv":
		f = pgvalue.CopyFormat{CSV: true, Delimiter: ',', Quote: '"'}
	case "binary":
		f.Binary = true
	case "", "text":
	default:
		return f, invalid("format")
	}
	characters := map[string]*byte{"delimiter": &f.Delimiter, "quote": &f.Quote, "escape": &f.Escape}
	for _, name := range slices.Sorted(maps.Keys(options)) {
		value, ok := options[name], true
		switch name {
		case "format", "freeze": // the format is set above, and FREEZE has no effect
		case "null":
			f.Null = value
		case "header":
			if strings.EqualFold(value, "match") {
				return f, sqlerr.Unsupported("HEADER MATCH")
			}
			value, ok = params.CheckBool(value)
			f.Header = value == "on"
		case "encoding":
			if _, ok = params.CheckEncoding(value); !ok {
				return f, invalid(name).Advise("Conclave reads and writes only UTF-8.")
			}
		case "delimiter", "quote", "escape":
			if ok = len(value) == 1 && value != "\n" && value != "\r"; ok {
				*characters[name] = value[0]
			}
		default:
			return f, sqlerr.Unsupported("the COPY option " + name)
		}
		if !ok {
			return f, invalid(name)
		}
	}
	switch {
	case !f.CSV && (f.Quote != 0 || f.Escape != 0), f.Binary && f.Header:
		return f, sqlerr.New(sqlerr.FeatureNotSupported, "a COPY option is not available in this format")
	case f.Delimiter == f.Quote:
		return f, sqlerr.New(sqlerr.InvalidParameter, "COPY delimiter and quote must be different")
	}
	f.Escape = cmp.Or(f.Escape, f.Quote)
	return f, nil
}

// formatCodes returns the fields of CopyInResponse and CopyOutResponse.
func (cp *copyStatement) formatCodes(columns int) (overall byte, each []uint16) {
	if cp.format.Binary {
		overall = pgproto3.BinaryFormat
	}
	return overall, slices.Repeat([]uint16{uint16(overall)}, columns)
}

func namesAndTypes(columns []schema.Column) (names []string, columnTypes []types.Type) {
	for _, column := range columns {
		names, columnTypes = append(names, column.Name), append(columnTypes, column.Decl)
	}
	return names, columnTypes
}

// describe finds the columns of the COPY, checks them, and sets the format's options for each.
func (cp *copyStatement) describe(c *connection) (err *sqlerr.Error) {
	if cp.format, err = copyFormat(cp.Options); err != nil {
		return err
	}
	if err := c.sql.Describe(cp.query); err != nil {
		return err
	}
	names, _ := namesAndTypes(cp.query.Columns)
	if len(names) == 0 {
		return sqlerr.New(sqlerr.FeatureNotSupported, "COPY query must have a RETURNING clause")
	}
	flags := map[string][]bool{}
	for option, columns := range cp.Forced {
		if !cp.format.CSV || cp.IsFrom == (option == "force_quote") {
			return sqlerr.New(sqlerr.FeatureNotSupported,
				"the COPY option %s is not available in this format or direction", option)
		}
		for _, column := range columns {
			if !slices.Contains(names, column) {
				return sqlerr.New(sqlerr.UndefinedColumn, "the COPY has no column %q", column)
			}
		}
		for _, name := range names {
			flags[option] = append(flags[option], columns == nil || slices.Contains(columns, name))
		}
	}
	f := &cp.format
	f.ForceQuote, f.ForceNotNull = flags["force_quote"], flags["force_not_null"]
	f.ForceNull = flags["force_null"]
	return nil
}

// runTo runs COPY TO STDOUT.
func (cp *copyStatement) runTo(c *connection) (conn.Result, *sqlerr.Error) {
	a, err := c.sql.Execute(cp.query, nil)
	if err != nil {
		return a, err
	}
	overall, each := cp.formatCodes(len(a.Columns))
	c.send(&pgproto3.CopyOutResponse{OverallFormat: overall, ColumnFormatCodes: each})
	names, columnTypes := namesAndTypes(a.Columns)
	var data pgproto3.CopyData
	send := func(b []byte) {
		data.Data = b
		if len(b) > 0 {
			c.send(&data)
		}
		data.Data = b[:0]
	}
	// As in PostgreSQL, the binary header shares the message of what follows it. psycopg needs that.
	data.Data = cp.format.AppendHeader(nil, names)
	if !cp.format.Binary {
		send(data.Data)
	}
	for _, row := range a.Rows {
		if c.sql.Env.HasISOIntervals && !cp.format.Binary {
			row = withISOIntervals(row)
		}
		send(cp.format.AppendRow(data.Data, row, columnTypes, c.sql.Env.Zone))
		if err := c.flushRows(); err != nil {
			return conn.Result{}, err
		}
	}
	send(cp.format.AppendTrailer(data.Data))
	c.send(&pgproto3.CopyDone{})
	return conn.Result{Tag: "COPY " + strconv.Itoa(len(a.Rows))}, nil
}

// withISOIntervals returns a copy of a row, with its intervals as text in the format of ISO 8601.
func withISOIntervals(row types.Row) types.Row {
	styled := make(types.Row, len(row))
	for i, v := range row {
		styled[i] = v.WithISOIntervals()
	}
	return styled
}

// runFrom runs COPY FROM STDIN.
func (cp *copyStatement) runFrom(c *connection) (conn.Result, *sqlerr.Error) {
	names, columnTypes := namesAndTypes(cp.query.Columns)
	for i, t := range columnTypes {
		columnTypes[i] = t.Base() // the INSERT checks lengths
	}
	overall, each := cp.formatCodes(len(names))
	c.send(&pgproto3.CopyInResponse{OverallFormat: overall, ColumnFormatCodes: each})
	c.flush()

	reader := pgvalue.CopyReader{Format: cp.format, Columns: columnTypes, Zone: c.sql.Env.Zone}
	var rows [][]types.Value
	var size, count, inserted int // inserted is what size was at the latest batch
	var checksum uint32           // tells one COPY from another in the statement log
	for isLast := false; !isLast; {
		piece, err := c.receiveCopyData()
		if err != nil {
			return conn.Result{}, err
		}
		isLast, size = piece == nil, size+len(piece)
		checksum = crc32.Update(checksum, crc32.IEEETable, piece)
		if size > maxCopySize || reader.Buffered() > maxMessageSize {
			return conn.Result{}, sqlerr.New(sqlerr.ProgramLimitExceeded,
				"COPY is limited to %d MB, and a row to %d MB", maxCopySize>>20, maxMessageSize>>20)
		}
		// The rows of a piece are parsed at once, and a value takes 32 bytes even if it is empty.
		if err := c.sql.Memory.Resize(&c.treeCharge, 40*len(piece)+2*reader.Buffered()); err != nil {
			return conn.Result{}, err
		}
		if rows, err = reader.Feed(rows, piece, isLast); err != nil {
			err.Detail = fmt.Sprintf("COPY %s, line %d.", cp.Table, reader.Line)
			return conn.Result{}, err
		}
		// Waiting rows do not count toward the memory budget, so long ones cannot wait for a full batch.
		mayWait := !isLast && size-inserted < 1<<20
		for len(rows) >= copyBatch || !mayWait && len(rows) > 0 {
			n := min(len(rows), copyBatch)
			_, err := c.sql.Run(exec.CopyInto(cp.query.Tree.Table, names, rows[:n:n]),
				fmt.Sprintf("%s -- rows %d to %d, CRC %08x", cp.text, count+1, count+n, checksum))
			if err != nil {
				return conn.Result{}, err
			}
			rows, count, inserted = rows[n:], count+n, size
		}
	}
	return conn.Result{Tag: "COPY " + strconv.Itoa(count)}, nil
}

// receiveCopyData returns the next piece of data, or nil at the end.
func (c *connection) receiveCopyData() ([]byte, *sqlerr.Error) {
	for {
		m, err := c.receive()
		if err == nil {
			err = c.Interrupted()
		} else if err.State == sqlerr.ProtocolViolation { // the stream cannot be resynchronized
			c.sendError("FATAL", err)
			c.flush()
			err = errDisconnect
		}
		if err != nil {
			return nil, err
		}
		switch m := m.(type) {
		case *pgproto3.CopyData:
			if len(m.Data) > 0 {
				return m.Data, nil
			}
		case *refusedMessage:
			return nil, m.err
		case *pgproto3.CopyDone:
			return nil, nil
		case *pgproto3.CopyFail:
			return nil, sqlerr.New(sqlerr.QueryCanceled, "COPY from stdin failed: %s", m.Message)
		case *pgproto3.Flush, *pgproto3.Sync: // the protocol ignores them during COPY
		default:
			return nil, errProtocol("unexpected message during COPY from stdin")
		}
	}
}

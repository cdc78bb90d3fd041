package session

import (
	"strings"
	"time"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/oldimport"
	"conclave/repl/sheet"
	"conclave/sql/catalog"
	"conclave/sql/importer"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
)

// IMPORT file INTO table loads a CSV or similar file into a SQL table, and creates the table if it
// is missing. A journal.Import holds the parsed file and what the IMPORT did, for BACK and SAVE.

// newImportQuery returns the query that runs IMPORT file INTO table. got holds the parsed file.
func newImportQuery(catalog *catalog.Catalog, c *client, st lang.Import, got *journal.Import) *query {
	q := &query{imported: got}
	got.File = new(*got.Parsed)
	q.File, q.Name = got.File, tableName(catalog, c, st.Table)
	return q
}

// tellSkippedRows lists the rows that an IMPORT INTO has left out, if it may have committed despite its error.
func tellSkippedRows(r *Result, ticket Ticket, err *Error) {
	ch, isChain := ticket.(*chain)
	if !isChain || err.Code != errcode.OutcomeUnknown {
		return
	}
	if q, isQuery := ch.program.(*query); isQuery && q.File != nil && q.File.Left != nil {
		r.Told = append(r.Told, describeSkipped(q.File.Left))
	}
}

// tableName returns name in lower case, unless a table has exactly that name.
func tableName(catalog *catalog.Catalog, c *client, name string) string {
	if catalog.Look(&c.conn.Txn, name) != nil {
		return name
	}
	return strings.ToLower(name)
}

// readTableFile parses the file of an IMPORT INTO. zone is the session's time zone.
func readTableFile(
	st lang.Import, format saveformat.Number, src []byte, zone *time.Location,
) (*importer.File, *Error) {
	if st.Prefix != "" {
		return nil, errs.New(errcode.Syntax, "a table's keys start with its name.").Advise("Leave out PREFIX.")
	}
	file := &importer.File{
		Name: st.File, Header: string(st.Header), Decimal: string(st.Decimal), Dates: string(st.Dates),
		Zone: zone, Definition: st.Definition,
	}
	if st.Refusal != "" {
		file.Refusal = sqlerr.New(sqlerr.InvalidText, "%s was refused when this run was saved", lang.Quote(st.File)).
			WithCode(strings.ToUpper(string(st.Refusal)))
	}
	var parseErr *sheet.Error
	if _, isOld := oldimport.Format(st); isOld {
		parseErr = (*sheet.Error)(oldimport.Table(file, st, src))
	} else {
		file.Grid, parseErr = sheet.ReadGrid(src, optionsOf(st, format))
	}
	if parseErr != nil {
		return nil, importError(st, src, parseErr)
	}
	return file, nil
}

// importTarget returns the name of the table of an IMPORT INTO, and the table, or nil if the IMPORT must create it.
func (w *scriptWriter) importTarget(e *journal.Entry) (string, *schema.Table) {
	s := w.scratch
	c := s.clients.find(e.Statement.Session)
	if c == nil {
		c = new(client)
	}
	name := tableName(s.catalog, c, e.Statement.Node.(lang.Import).Table)
	// On an external store the script is written after the IMPORT has run. A table that it created
	// must be treated as missing, so that the statements begin with CREATE TABLE.
	if e.Import.Created && s.external != nil {
		return name, nil
	}
	return name, s.catalog.Look(&c.conn.Txn, name)
}

// importStatements returns the SQL statements that SAVE writes in place of a completed IMPORT INTO.
func (w *scriptWriter) importStatements(e *journal.Entry) (list []lang.Stmt) {
	if !e.Import.Inserted {
		return nil
	}
	file := *e.Import.Parsed
	for _, text := range file.Statements(w.importTarget(e)) {
		line, _ := lang.ParseLine(text, 0)
		list = append(list, line[0].Node)
	}
	return list
}

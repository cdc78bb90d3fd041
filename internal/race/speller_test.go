//go:build unix

package race

import (
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/frame"
	"conclave/internal/server/statement"
)

// speller relays the queries of one program from psql to the gate, and rewrites them on the way.
type speller struct {
	url    string
	db     *pgconn.PgConn // to a copy of the program's tables
	tables []string

	mu        sync.Mutex
	spelling  string
	sent      map[string]bool // the program's statements so far, with parameters for their constants
	functions map[string]bool // those of them that a function stands for
}

func newSpeller(t *testing.T, url, schema string, files []string) *speller {
	db, err := pgconn.Connect(t.Context(), url)
	check(t, err)
	t.Cleanup(func() { db.Conn().Close() })
	s := &speller{url: url, db: db, sent: map[string]bool{}, functions: map[string]bool{}}
	check(t, send(db, "CREATE SCHEMA "+schema+"; SET search_path = "+schema))
	for _, file := range append([]string{"testdata/schema.sql"}, files...) {
		script, err := os.ReadFile(file)
		check(t, err)
		check(t, send(db, strings.ReplaceAll(string(script), "audit", schema+"_audit"))) // a schema of postgres.sql
	}
	s.tables = s.column(t, "SELECT tablename FROM pg_tables WHERE schemaname = current_schema")
	return s
}

func (s *speller) column(t *testing.T, query string) (values []string) {
	results, err := s.db.Exec(t.Context(), query).ReadAll()
	check(t, err)
	for _, row := range results[0].Rows {
		values = append(values, string(row[0]))
	}
	return values
}

func (s *speller) uses(rewriting string) bool { return strings.Contains(s.spelling, rewriting) }

// respell returns the options that run a program in another spelling.
func (s *speller) respell(t *testing.T, opts Options, spelling string) Options {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.spelling, opts.Strict = spelling, true
	if !s.uses("embedded") {
		opts.Upstream = &s.url
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { listener.Close() })
	go frame.Serve(listener, func(client net.Conn) { go s.serve(client) })
	// The name of the database tells serve the port of the gate.
	opts = withVariables(t, opts, fmt.Sprintf("PGDATABASE=$PGPORT PGPORT=%d PGSSLMODE=disable PGGSSENCMODE=disable",
		listener.Addr().(*net.TCPAddr).Port))
	opts.Ignore = slices.Clone(opts.Ignore)
	for i, name := range opts.Ignore {
		if s.uses("schema") && name != "stdout" {
			opts.Ignore[i] = "app." + name
		}
	}
	file := filepath.Join(t.TempDir(), "spelling.sql")
	check(t, os.WriteFile(file, []byte(s.definitions(t)), 0o600))
	opts.Init = append(slices.Clone(opts.Init), file)
	return opts
}

// definitions returns the script that creates what the spelling needs.
func (s *speller) definitions(t *testing.T) (script string) {
	for _, table := range s.tables {
		if s.uses("view") {
			script += fmt.Sprintf("CREATE VIEW all_%s AS SELECT * FROM %[1]s;\n", table)
		}
	}
	for sql := range s.sent {
		if s.uses("function") {
			script += s.defineFunction(t, sql)
		}
	}
	if s.uses("schema") {
		script += `ALTER SCHEMA public RENAME TO app;
			DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET search_path = app', current_database()); END $$`
	}
	return script
}

func nameOf(sql string) string { return fmt.Sprintf("f%x", crc32.ChecksumIEEE([]byte(sql))) }

func (s *speller) defineFunction(t *testing.T, sql string) string {
	description, err := s.db.Prepare(t.Context(), "", sql, nil)
	if err != nil && strings.Contains(err.Error(), "does not exist") { // the program creates it
		return ""
	}
	check(t, err)
	typeOf := func(oid uint32) string { return s.column(t, fmt.Sprintf("SELECT %d::regtype", oid))[0] }
	var parameters, columns []string
	for _, oid := range description.ParamOIDs {
		parameters = append(parameters, typeOf(oid))
	}
	result := "void"
	for _, field := range description.Fields {
		if name := typeOf(field.DataTypeOID); name != "void" {
			columns = append(columns, fmt.Sprintf("%q %s", field.Name, name))
			result = "TABLE (" + strings.Join(columns, ", ") + ")"
		}
	}
	s.functions[sql] = true
	return fmt.Sprintf("CREATE FUNCTION %s(%s) RETURNS %s LANGUAGE sql AS $$ %s $$;\n",
		nameOf(sql), strings.Join(parameters, ", "), result, sql)
}

var (
	isDML = regexp.MustCompile(`^(SELECT|INSERT|UPDATE|DELETE|WITH)\b`).MatchString
	// constant also matches what precedes a string that cannot be a parameter.
	constant     = regexp.MustCompile(`(interval |_object\()?'[^']*'|\b\d+(\.\d+)?\b`)
	wordOrString = regexp.MustCompile(`'[^']*'|\w+`)
)

// parameterize replaces the constants of a statement.
func parameterize(sql string) (_ string, arguments []string) {
	sql = constant.ReplaceAllStringFunc(sql, func(text string) string {
		cast := ""
		if _, err := strconv.Atoi(text); err == nil {
			cast = "::int"
		} else if text[0] > '9' {
			return text
		} else if text[0] != '\'' {
			cast = "::numeric"
		}
		arguments = append(arguments, text)
		return fmt.Sprint("$", len(arguments), cast)
	})
	return sql, arguments
}

func (s *speller) rewriteWord(word string) string {
	if slices.Contains(s.tables, word) {
		if s.uses("view") {
			word = "all_" + word
		}
		if s.uses("quotes") {
			word = `"` + word + `"`
		}
		if s.uses("schema") {
			word = "app." + word
		}
	} else if s.uses("quotes") && slices.Contains(strings.Fields("id balance version worker entry session"), word) {
		word = `"` + word + `"`
	} else if s.uses("comments") && word[0] >= 'A' && word[0] <= 'Z' {
		word = "/* it's no COMMIT; WHERE id = 1 FOR UPDATE */ " + strings.ToLower(word)
	}
	return word
}

// rewrite returns a statement in the spelling, and the PREPARE that must precede it, if any.
func (s *speller) rewrite(sql string) (rewritten, preparation string) {
	if s.uses("returning") && !returnsRows(sql) { // the tag of a CTE or a function then counts the rows too
		sql += " RETURNING 1"
	}
	general, arguments := parameterize(sql)
	s.sent[general] = true
	switch {
	case s.uses("function") && s.functions[general]:
		sql = "SELECT * FROM " + nameOf(general) + "(" + strings.Join(arguments, ", ") + ")"
	case strings.HasPrefix(sql, "WITH"): // PostgreSQL allows a data-modifying WITH only at the top level
	case s.uses("cte") && returnsRows(sql):
		sql = "WITH result AS (" + sql + ") SELECT * FROM result"
	case s.uses("cte"):
		sql = "WITH result AS (" + sql + " RETURNING 1) SELECT count(*) FROM result"
	}
	if s.uses("prepare") {
		general, arguments = parameterize(sql)
		sql = strings.TrimSuffix("EXECUTE "+nameOf(general)+"("+strings.Join(arguments, ", ")+")", "()")
		preparation = "PREPARE " + nameOf(general) + " AS " + wordOrString.ReplaceAllStringFunc(general, s.rewriteWord)
	}
	return sql, preparation
}

func returnsRows(sql string) bool {
	return strings.HasPrefix(sql, "SELECT") || strings.HasPrefix(sql, "CALL") || strings.Contains(sql, "RETURNING")
}

// exchangeStep is what is sent up to one ReadyForQuery.
type exchangeStep struct {
	messages []pgproto3.FrontendMessage
	// showsRows says for each statement whether psql gets its rows. If it is nil, psql gets only an error.
	showsRows []bool
}

func hidden(sql string) exchangeStep {
	return exchangeStep{messages: []pgproto3.FrontendMessage{&pgproto3.Query{String: sql}}}
}

// plan returns what is sent in place of a query. prepared has the connection's PREPARE statements.
func (s *speller) plan(query string, isIdle bool, prepared map[string]bool) (steps []exchangeStep) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var main exchangeStep
	var texts, arguments []string
	statements := statement.Split(query, false)
	isSingle := len(statements) == 1 && isDML(statements[0].Text)
	for _, st := range statements {
		text, preparation := st.Text, ""
		if isDML(text) {
			text, preparation = s.rewrite(text)
			if isSingle && s.uses("extended") && preparation == "" {
				text, arguments = parameterize(text)
			}
			text = wordOrString.ReplaceAllStringFunc(text, s.rewriteWord)
		}
		if preparation != "" && !prepared[preparation] {
			steps, prepared[preparation] = append(steps, hidden(preparation)), true
		}
		texts, main.showsRows = append(texts, text), append(main.showsRows, returnsRows(st.Text))
	}
	main.messages = []pgproto3.FrontendMessage{&pgproto3.Query{String: strings.Join(texts, ";")}}
	if s.uses("extended") && len(statements) == 1 && statements[0].Kind != statement.CopyIn {
		bind := new(pgproto3.Bind)
		for _, argument := range arguments {
			bind.Parameters = append(bind.Parameters, []byte(strings.Trim(argument, "'")))
		}
		main.messages = []pgproto3.FrontendMessage{
			&pgproto3.Parse{Query: texts[0]}, bind, &pgproto3.Describe{ObjectType: 'P'}, &pgproto3.Execute{}, &pgproto3.Sync{},
		}
	}
	if s.uses("block") && isSingle && isIdle {
		return append(steps, hidden("BEGIN"), main, hidden("COMMIT"))
	}
	return append(steps, main)
}

// serve relays a connection. If either side fails, the other is closed.
func (s *speller) serve(client net.Conn) {
	defer client.Close()
	fromClient := pgproto3.NewBackend(client, client)
	m, _ := fromClient.ReceiveStartupMessage()
	startup, ok := m.(*pgproto3.StartupMessage)
	if !ok {
		return
	}
	server, err := net.Dial("tcp", "127.0.0.1:"+startup.Parameters["database"])
	if err != nil {
		return
	}
	defer server.Close()
	fromServer, prepared := frame.NewReader(struct{ net.Conn }{server}), map[string]bool{}
	defer fromServer.Close()
	steps := []exchangeStep{{messages: []pgproto3.FrontendMessage{startup}}}
	for {
		var replies, last []byte
		for _, step := range steps {
			if replies, last = step.run(server, fromServer, replies); last == nil {
				return
			}
		}
		_, _ = client.Write(append(replies, last...))
		m, err := fromClient.Receive()
		for data, isData := m.(*pgproto3.CopyData); isData; data, isData = m.(*pgproto3.CopyData) {
			_, _ = server.Write(frame.Encode(data))
			m, err = fromClient.Receive()
		}
		if err != nil {
			return
		}
		steps = []exchangeStep{{[]pgproto3.FrontendMessage{m}, []bool{true}}}
		switch m := m.(type) {
		case *pgproto3.Terminate:
			return
		case *pgproto3.Query:
			steps = s.plan(m.String, last[len(last)-1] == 'I', prepared)
		}
	}
}

// run appends the replies for psql. last is the message after which it is psql's turn, or nil after a failure.
func (step exchangeStep) run(server io.Writer, from *frame.Reader, replies []byte) (_, last []byte) {
	var request []byte
	for _, m := range step.messages {
		request = append(request, frame.Encode(m)...)
	}
	_, _ = server.Write(request)
	for completed := 0; ; {
		m, err := from.Next()
		if err != nil {
			return nil, nil
		}
		isShown := true
		switch m.Type() {
		case 'Z', 'G':
			return replies, slices.Clone(m)
		case '1', '2', 'n':
			isShown = false
		case 'T', 'D':
			isShown = step.showsRows[completed]
		case 'C':
			isShown, completed = step.showsRows != nil, completed+1
		case 'E':
			if len(step.showsRows) <= 1 { // a single statement has no result if its commit fails
				replies = nil
			}
		}
		if isShown {
			replies = append(replies, m...)
		}
	}
}

package conn

import (
	"slices"
	"strings"

	"conclave/explain/verdict"
	"conclave/sql/exec"
	"conclave/sql/memory"
	"conclave/sql/parse"
	"conclave/sql/pgcatalog"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// Statement is a parsed statement: SQL, a Command, or neither if it is empty.
type Statement struct {
	Text    string
	Tree    *parse.Statement
	Command Command
	Params  []types.Type    // a zero Type is inferred by Describe
	Columns []schema.Column // of its result; set by Describe

	// prepared is what the executor runs: the tree itself, or the query of DECLARE or COPY.
	prepared exec.Prepared
	charge   memory.Charge // while it is a prepared statement
	source   Source
}

// NewStatement returns the statement for a tree.
func NewStatement(text string, tree *parse.Statement) *Statement {
	st := &Statement{Text: text, Tree: tree}
	st.prepared.Statement = tree
	if u := parse.UtilityOf(tree); u != nil {
		st.prepared.Statement = u.Query
	}
	return st
}

// IsEmpty reports whether the client sent no statement.
func (st *Statement) IsEmpty() bool { return st.Tree == nil && st.Command == nil }

// Command is a statement of conclave's own language, such as KILL n2. Only the Commands that
// parsed it and the Backend look inside.
type Command interface{ Keyword() string }

// Commands parses conclave's own statements.
type Commands interface {
	// IsKeyword reports whether an upper-case word starts one.
	IsKeyword(word string) bool
	// ParseCommand parses one, without the prefix CONCLAVE.
	ParseCommand(text string) (Command, *sqlerr.Error)
}

// sqlWords are the first words, besides those of utility statements, that always mean SQL. A
// command with the same keyword needs the prefix CONCLAVE.
var sqlWords = strings.Fields("SELECT INSERT UPDATE DELETE CREATE DROP LOCK EXPLAIN ALTER " +
	"TRUNCATE WITH VALUES TABLE VACUUM ANALYZE COMMENT DO LOAD IMPORT")

// startsCommand reports whether a statement with the given first word is a command.
func startsCommand(word string, commands Commands) bool {
	return word == "CONCLAVE" ||
		!slices.Contains(sqlWords, word) && !parse.StartsUtility(word) && commands.IsKeyword(word)
}

// Split returns the statements of a client's query. A command can contain a word, such as 5ms,
// that is a lexical error in SQL. parse.Split stops there, and leaves the rest of the query in one
// piece. Split then cuts that piece at its first semicolon, and splits the remainder again.
func Split(query string, commands Commands) []string {
	var done []string
	for {
		texts := parse.Split(query)
		if len(texts) == 0 {
			return done
		}
		last := len(texts) - 1
		first, rest, isJoined := strings.Cut(texts[last], ";")
		if !isJoined || !endsCommand(first, commands) {
			if done == nil {
				return texts
			}
			return append(done, texts...)
		}
		done, query = append(append(done, texts[:last]...), first), rest
	}
}

// endsCommand reports whether text is a command that SQL's lexer rejects, with no quote left open.
func endsCommand(text string, commands Commands) bool {
	word, _ := parse.CutWord(text)
	if !startsCommand(word, commands) {
		return false
	}
	_, err := parse.Tokens(text)
	return err != nil && strings.Count(text, "'")%2 == 0
}

// Parse parses one statement of a client.
func Parse(text string, commands Commands) (*Statement, *sqlerr.Error) {
	return ParseAt(text, Source{}, commands)
}

// ParseAt is Parse for a statement whose errors have a position in the client's query.
func ParseAt(text string, source Source, commands Commands) (*Statement, *sqlerr.Error) {
	word, rest := parse.CutWord(text)
	if startsCommand(word, commands) {
		if word != "CONCLAVE" {
			rest = word + rest
		}
		command, err := commands.ParseCommand(rest)
		if err != nil && word == "CLUSTER" {
			err = sqlerr.Unsupported("CLUSTER")
		}
		return &Statement{Text: text, Command: command}, err
	}
	rewritten := pgcatalog.Rewrite(text)
	if rewritten != text {
		source = Source{}
	}
	tree, err := parse.Postgres(rewritten)
	if err == nil {
		st := NewStatement(text, tree)
		st.source = source
		return st, nil
	}
	if err.State == sqlerr.SyntaxError && parse.StartsUtility(word) && commands.IsKeyword(word) {
		if _, commandErr := commands.ParseCommand(word + rest); commandErr == nil {
			err.Advise("For conclave's own %s, write CONCLAVE %s.", word, word)
		}
		if name, _ := parse.CutWord(rest); word == "SET" {
			adviseOnLevel(err, name)
		}
	}
	if parse.IsUnexpectedEnd(err) && source.hasSemicolonAfter(text) {
		sqlerr.WithWireMessage(err, `syntax error at or near ";"`)
	}
	return nil, source.locate(err)
}

// Describe determines st.Params and st.Columns.
func (c *Conn) Describe(st *Statement) (err *sqlerr.Error) {
	switch {
	case st.IsEmpty():
	case st.Command != nil:
		st.Columns, err = c.backend.DescribeCommand(st.Command)
	case st.Tree.Kind == parse.Execute && st.Tree.Explain:
		st.Columns = exec.PlanColumns
	case st.Tree.Kind == parse.Execute:
		if target := c.statements.byName[st.Tree.Prepared.Name.Is]; target != nil {
			st.Columns = target.Columns
		}
	case st.Tree.Kind == parse.Fetch:
		if cursor := c.portals[parse.UtilityOf(st.Tree).Name]; cursor != nil {
			st.Columns = cursor.Statement.Columns
		}
	case st.Tree.Kind == parse.Show:
		st.Columns, err = showColumns(parse.UtilityOf(st.Tree).Name)
	case st.Tree.Kind == parse.Declare, !parse.IsUtility(st.Tree.Kind):
		st.prepared.Params = st.Params
		err = c.backend.Describe(&st.prepared)
		st.Params = st.prepared.Params
		if st.Tree.Kind != parse.Declare {
			st.Columns = st.prepared.Columns
			exec.FixResultType(&st.prepared)
		}
	}
	return err
}

// borrowsResult reports whether st returns the rows of another statement, which it names.
func (st *Statement) borrowsResult() bool {
	return st.Tree != nil && (st.Tree.Kind == parse.Execute || st.Tree.Kind == parse.Fetch)
}

// PreparedForBind is Prepared for the Bind message. As in PostgreSQL, FETCH and EXECUTE get the
// columns of whichever cursor or statement has their name now.
func PreparedForBind(c *Conn, name string) (*Statement, *sqlerr.Error) {
	st, err := c.Prepared(name)
	if err != nil || !st.borrowsResult() {
		return st, err
	}
	current := *st
	return &current, c.Describe(&current)
}

// TextColumns returns result columns of the type text.
func TextColumns(names ...string) (columns []schema.Column) {
	for _, name := range names {
		columns = append(columns, schema.Column{Name: name, Decl: types.Of(types.Text)})
	}
	return columns
}

// adviseOnLevel replaces the hint of an error about the cluster's setting isolation or mode, because
// those do not apply to a connection. It leaves an error about any other name as it is.
func adviseOnLevel(err *sqlerr.Error, name string) *sqlerr.Error {
	if strings.EqualFold(name, "isolation") || strings.EqualFold(name, "mode") {
		return err.Advise("Each connection %s.", verdict.ChoosingALevel)
	}
	return err
}

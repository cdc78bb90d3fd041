package session

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/sqlarg"
	sqlparse "conclave/sql/parse"
	"conclave/sql/types"
	"conclave/util/text/phrase"
)

// ExecuteSQL runs one statement in the named session, with args as the values of its parameters $1,
// $2 and so on. The session is created if it is missing, and "" means the current one. The text can
// also be any other statement of the language, such as BEGIN or GET bob, but only SQL has parameters.
//
// own is the statement's result. If its status is [Waiting], the final result comes from the later
// call that unblocks it. others has those results of earlier statements, and of background work.
//
// An argument is always a value, whatever it contains. It is converted as pgx does on a connection, to the type
// that its place implies. So a time.Duration can be an INTERVAL, a uuid.UUID a UUID, a slice an array and a map
// JSONB, but an integer is no DATE, BOOL or TEXT. As a DATE, TIME or TIMESTAMP, a time.Time has the date and the
// clock of its own location. Text must be UTF-8 without NUL.
//
// Unlike with pgx, a number keeps its own type where a number is expected. So an INT column rounds a float, and
// refuses NaN. An argument whose place implies no type, as in SELECT $1, keeps its own too. That is the type of what
// database/sql converts it to, as for a pointer or sql.NullString:
//
//	nil, nil pointer, nil []byte   NULL
//	string                         TEXT
//	integer                        INT
//	float32, float64               a number with a fraction
//	bool                           BOOL
//	[]byte                         BYTEA
//	time.Time                      TIMESTAMPTZ, truncated to microseconds
//	time.Duration                  INTERVAL, truncated to microseconds
//
// An argument that cannot be converted fails the statement, and so does a wrong number of them. The statement runs
// with each value written as a constant: that text is in Result.Statement, positions in errors refer
// to it, and BACK and SAVE replay it. The parameters of a PREPARE belong to its EXECUTE, so pass
// their values with "EXECUTE name($1)".
func (s *Sessions) ExecuteSQL(session, text string, args ...any) (own Result, others []Result) {
	if session != "" && !lang.ValidName(session) {
		return notRun(session, errs.New(errcode.Syntax, "%q is not a session name.", session).
			Advise("Use letters, digits, _ and -, and start with a letter.")), nil
	}
	st := s.parseWithArguments(session, text, args)
	st.Session = cmp.Or(st.Session, session)
	results := s.Execute(st, Place{File: "-"})
	// The result of a SOURCE follows those of its file.
	for i, r := range slices.Backward(results) {
		if !r.Resumed && r.By == "" {
			return r, slices.Delete(results, i, i+1)
		}
	}
	return notRun(session, errs.New(errcode.Unsupported,
		"the statement was not run, because QUIT or a failure has ended the script.")), results
}

// notRun returns the result of a statement that has not reached its session.
func notRun(session string, err *Error) Result {
	return Result{Session: session, Status: Failed, Error: err}
}

// parseWithArguments returns the statement in text with the values of its parameters, or else a
// lang.Invalid. The values become part of the statement's text, which is all that the journal keeps.
func (s *Sessions) parseWithArguments(session, text string, args []any) lang.Statement {
	st := parseOne(text)
	if _, isInvalid := st.Node.(lang.Invalid); isInvalid {
		return st
	}
	reject := func(format string, args ...any) lang.Statement {
		invalid := invalidSQL(format, args...)
		invalid.Session = st.Session
		return invalid
	}
	tree := lang.TreeOf(st.Node)
	switch {
	case tree == nil && len(args) > 0:
		return reject("only SQL has parameters: pass no argument with this statement")
	case tree == nil:
		return st
	case tree.Kind == sqlparse.Prepare && len(args) > 0:
		return reject("PREPARE takes no arguments: pass them with EXECUTE name($1)")
	}
	if n := sqlparse.NumParameters(tree); n != len(args) {
		return reject("the statement has %s, but the call has %s",
			phrase.Count(n, "parameter"), phrase.Count(len(args), "argument"))
	}
	if len(args) == 0 {
		return st
	}
	arguments := make([]sqlarg.Argument, len(args))
	values := make([]types.Value, len(args))
	for i, arg := range args {
		arguments[i] = sqlarg.New(arg)
		values[i] = arguments[i].Own
	}
	assigned := sqlparse.AssignedParameters(tree)
	for i, place := range s.placesOf(s.clients.findOrIdle(cmp.Or(st.Session, session)), tree, arguments, values) {
		var err error
		if values[i], err = arguments[i].ValueFor(place, assigned[i]); err != nil {
			return reject("the argument for $%d is invalid: %v", i+1, err)
		}
	}
	bound := parseOne(sqlparse.Substitute(tree, values))
	bound.Session = st.Session
	return bound
}

// placesOf returns the types that a statement of session c implies for its parameters, whose arguments have the given
// values of their own. A type is zero if it is unknown.
//
// Numbers and booleans help to find the places of the other arguments, as in "$1 = ANY($2)". If the statement is
// invalid with parameters, as with "at > $2 - interval '1 day'", each of those other arguments is tried alone.
func (s *Sessions) placesOf(
	c *client, tree *sqlparse.Statement, args []sqlarg.Argument, values []types.Value,
) []types.Type {
	var all, others []int
	for i, arg := range args {
		if !arg.NeedsPlace() {
			continue
		}
		all = append(all, i)
		if kind := arg.Own.Type; !kind.IsNumber() && kind != types.Bool {
			others = append(others, i)
		}
	}
	places := make([]types.Type, len(values))
	// infer sets the places of some parameters, and reports whether the statement is valid with them.
	infer := func(params ...int) bool {
		partial, err := sqlparse.Parse(sqlparse.Substitute(tree, values, params...), sqlparse.Pos{})
		if err != nil {
			return false
		}
		inferred, isValid := c.conn.ParameterTypes(partial, s.catalog)
		for _, i := range params {
			if i < len(inferred) {
				places[i] = inferred[i]
			}
		}
		return isValid
	}
	c.conn.Env.Postgres = s.isPostgres()
	isValid := len(all) > len(others) && infer(all...)
	if others == nil || infer(others...) || isValid {
		return places
	}
	for _, i := range others {
		infer(i)
	}
	return places
}

// parseOne returns the only statement in text, or else a lang.Invalid.
func parseOne(text string) lang.Statement {
	text = strings.TrimSpace(text)
	// Lines and comments around SQL are no part of its canonical text, which is one line.
	tree, err := sqlparse.Parse(strings.TrimSuffix(text, ";"), sqlparse.Pos{})
	if err == nil && sqlparse.Begins(tree.Text) {
		text = tree.Text
	}
	stmts, bad := lang.ParseLine(text, 1)
	switch {
	case len(bad) > 0:
		return lang.Statement{Pos: bad[0].Pos, Session: bad[0].Session, Node: lang.Invalid{Err: bad[0]}}
	case len(stmts) != 1:
		return invalidSQL("the text has %s: pass one in each call", phrase.Count(len(stmts), "statement"))
	}
	return stmts[0]
}

// invalidSQL returns a statement that fails as SQL with a syntax error does.
func invalidSQL(format string, args ...any) lang.Statement {
	e := &lang.Error{
		Pos: lang.Pos{Line: 1, Col: 1}, Code: errcode.Syntax, InSQL: true,
		Message: lang.Escape(fmt.Sprintf(format, args...)),
	}
	return lang.Statement{Pos: e.Pos, Node: lang.Invalid{Err: e}}
}

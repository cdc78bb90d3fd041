package conn

import (
	"strings"

	"conclave/sql/sqlerr"
)

// Source is the place of a statement in the query that a client has sent.
type Source struct {
	query string // "" if the place is unknown
	start int    // in bytes
}

// SourceOf returns the place of a statement in query. rest is what follows the statement there.
func SourceOf(query, statement, rest string) Source {
	before, isFound := strings.CutSuffix(query[:len(query)-len(rest)], statement)
	if !isFound {
		return Source{}
	}
	return Source{query, len(before)}
}

// hasSemicolonAfter reports whether a semicolon ends the statement, and not the end of the query.
func (s Source) hasSemicolonAfter(statement string) bool {
	return strings.HasPrefix(s.query[s.start:], statement+";")
}

func (s Source) locate(err *sqlerr.Error) *sqlerr.Error {
	if err == nil || s.query == "" {
		return err
	}
	return sqlerr.Locate(err, s.query, s.start)
}

// Locate returns an error of st, which may be nil, with its position in the client's query.
func Locate(st *Statement, err *sqlerr.Error) *sqlerr.Error {
	// The position may be one in the text of the other statement.
	if st.borrowsResult() {
		return err
	}
	return st.source.locate(err)
}

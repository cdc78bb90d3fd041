// Package statement finds the statements in the text that a client sends to PostgreSQL, and tells
// which of them end a transaction or can change rows. It only scans the text, so it accepts all
// SQL.
package statement

import (
	"strings"

	"conclave/sql/parse"
)

// Kind classifies a statement.
type Kind uint8

// The kinds of statement.
const (
	Other      Kind = iota // changes no rows: SET, SHOW, LOCK, VACUUM, LISTEN, ...
	Query                  // returns rows, and calls no function that could write
	Call                   // may change rows without saying so in its command tag
	Procedure              // CALL or DO, which can commit if they run outside a block
	Write                  // INSERT, UPDATE, DELETE, MERGE, or COPY from a file
	CopyIn                 // COPY FROM STDIN
	DDL                    // CREATE, ALTER, DROP or TRUNCATE
	Begin                  // BEGIN or START TRANSACTION
	Commit                 // COMMIT or END
	Rollback               // ROLLBACK or ABORT
	PrepareTxn             // PREPARE TRANSACTION
	Savepoint
	Release
	RollbackTo
	Prepare
	Execute
	Deallocate // also DISCARD ALL
	Own        // may be one of conclave's statements: FAULT, FAULTS, HELP, or CONCLAVE and any other
)

// Statement is one statement of a query.
type Statement struct {
	Text   string // from its first token up to its semicolon
	Offset int    // of Text in the query, in bytes
	Source string // Text with the comments before it
	Kind   Kind
	Name   string // of its savepoint or prepared statement; "" for DEALLOCATE ALL
	Chains bool   // it has AND CHAIN
}

// MayWrite reports whether the statement can change rows, other than by DDL.
func (st *Statement) MayWrite() bool {
	return Call <= st.Kind && st.Kind <= CopyIn || st.Kind == Execute
}

// EndsTxn reports whether the statement ends a transaction.
func (st *Statement) EndsTxn() bool { return Commit <= st.Kind && st.Kind <= PrepareTxn }

// UsesSavepoint reports whether the statement is SAVEPOINT, RELEASE or ROLLBACK TO.
func (st *Statement) UsesSavepoint() bool { return Savepoint <= st.Kind && st.Kind <= RollbackTo }

// Split returns the statements of a query, except empty ones. hasEscapes says that
// standard_conforming_strings is off.
func Split(query string, hasEscapes bool) (all []Statement) {
	for offset := 0; ; {
		st, end, ok := Next(query, offset, hasEscapes)
		if !ok {
			return all
		}
		all, offset = append(all, st), end
	}
}

// Next returns the first statement of query[from:] that is not empty, and the offset after its
// semicolon. It returns false if there is none.
func Next(query string, from int, hasEscapes bool) (st Statement, end int, ok bool) {
	rest := query[from:]
	scanner := parse.NewScanner(rest, hasEscapes)
	first, ok := scanner.Next()
	start := 0
	for ok && first.IsSign(";") {
		start = scanner.Offset()
		first, ok = scanner.Next()
	}
	if !ok {
		return st, len(query), false
	}
	textEnd := findEnd(rest, scanner, first)
	st.Text, st.Offset = rest[first.Offset:textEnd], from+first.Offset
	st.Source = strings.TrimSpace(rest[start:textEnd])
	st.classify(first, scanner)
	return st, min(from+textEnd+1, len(query)), true
}

// findEnd returns the offset of the semicolon that ends a statement, or else the length of text. A
// semicolon does not count inside parentheses, as among the actions of a rule, or inside the BEGIN
// ATOMIC ... END of a function. scanner has returned first.
func findEnd(text string, scanner parse.Scanner, first parse.Token) int {
	rest := text[first.Offset:]
	n := strings.IndexByte(rest, ';')
	if n < 0 {
		return len(text)
	}
	isCreate := first.IsWord("CREATE")
	if !isCreate && !strings.ContainsAny(rest[:n], `'"$(/`) && !strings.Contains(rest[:n], "--") {
		return first.Offset + n
	}
	var nesting parse.Nesting
	for t, ok := first, true; ok; t, ok = scanner.Next() {
		if t.IsSign(";") && !nesting.InParentheses() && !nesting.InBody() {
			return t.Offset
		}
		nesting.Add(t)
	}
	return len(text)
}

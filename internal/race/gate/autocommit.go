package gate

import (
	"bytes"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/frame"
	"conclave/internal/server/statement"
	"conclave/internal/sql/parse"
	"conclave/internal/text/lazy"
)

// Two statements in autocommit overlap if one takes its snapshot before the other commits. That matters
// only for a write that reads more than the rows that it locks, as INSERT ... WHERE NOT EXISTS does. The
// gate makes the commit of such a write a step of its own.

// Catalog is what the gate knows of the database's own objects, by name.
type Catalog struct {
	Keys     map[string][][]string // of each table: the columns of its primary and unique keys
	Indirect map[string]bool       // views, functions and procedures
	// Writers has the functions that may write, and Triggered the tables whose triggers run queries.
	Writers, Triggered map[string]bool
	Committers         map[string]bool // the routines for whose body MayCommit is true
}

var transactionControl = lazy.Regexp(`(?i)\b(commit|rollback|call)\b`)

// MayCommit reports whether the body of a procedure or of DO may end its transaction, itself or through
// another procedure. That fails inside a transaction block, so its commit cannot be held.
func MayCommit(body string) bool { return transactionControl().MatchString(body) }

// countSources returns how often a statement reads a table, other than as the target of its write.
func (st *Statement) countSources(catalog Catalog) (n int) {
	previous, isInList := "", false
	for t := range st.tokens() {
		name := nameOf(t)
		_, isTable := catalog.Keys[name]
		switch {
		case t.Class == parse.String:
		case name == "from" && previous == "delete", name == "only", name == "public", name == ".":
			continue
		case name == "from", name == "using", name == "join":
			isInList = true
		case name == "where", name == "set", name == "returning":
			isInList = false
		case isTable && isInList && slices.Contains([]string{"from", "using", "join", ",", "("}, previous):
			n++
		}
		previous = name
	}
	return n
}

// readsUnlocked reports whether a statement may write, and may read more than the rows that it locks.
func (st *Statement) readsUnlocked(catalog Catalog) bool {
	names := slices.Collect(st.Names())
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return slices.Contains(names, word) })
	}
	if st.Kind == statement.Procedure && names[0] == "do" {
		return !MayCommit(st.Text)
	} else if st.Kind == statement.Procedure {
		return st.namesAny(catalog.Indirect) && !st.namesAny(catalog.Committers)
	}
	if st.Kind != statement.Write && !(st.Kind == statement.Call && has("insert", "set", "delete")) {
		return st.Kind == statement.Call && st.namesAny(catalog.Writers)
	}
	locks := st.countLockingClauses()
	switch {
	case st.namesAny(catalog.Indirect), st.namesAny(catalog.Triggered), names[0] == "merge":
		return true
	case locks == 0:
		return st.countSources(catalog) > 0 || st.changesOwnCondition(catalog)
	}
	return st.countSources(catalog) > locks || has(Aggregates...) // no lock covers an absent row
}

// changesOwnCondition reports whether an UPDATE assigns a column by which it searches, without a key.
func (st *Statement) changesOwnCondition(catalog Catalog) bool {
	names := slices.Collect(st.Names())
	where := slices.Index(names, "where")
	if names[0] != "update" || where < 0 {
		return false
	}
	condition := names[where:]
	if i := slices.Index(condition, "returning"); i >= 0 {
		condition = condition[:i]
	}
	isUnused := func(column string) bool { return !slices.Contains(condition, column) }
	for _, name := range names[:max(slices.Index(names, "set"), 0)] {
		for _, key := range catalog.Keys[name] {
			if !slices.ContainsFunc(key, isUnused) {
				return false
			}
		}
	}
	return slices.ContainsFunc(Assignments(st.Text), func(a Assignment) bool { return !isUnused(a.Column) })
}

// noteNewTable makes a table known that a command creates.
func (st *Statement) noteNewTable(catalog Catalog) {
	head, _, _ := strings.Cut(st.Text, "(")
	names := slices.Collect((&Statement{Statement: statement.Statement{Text: head}}).Names())
	if name := names[len(names)-1]; slices.Contains(names, "table") && catalog.Keys[name] == nil {
		catalog.Keys[name] = nil
	}
}

// holdsCommitOf reports whether a request would commit a write that must be held before its commit.
func (c *conn) holdsCommitOf(r *Request) bool {
	return c.gate.holdsCommits && !c.inBlock &&
		slices.ContainsFunc(r.Statements, func(st *Statement) bool { return st.readsUnlocked(c.gate.catalog) })
}

var syncMessage = frame.Encode(&pgproto3.Sync{})

// detachSync makes the Sync that ends the first request, and commits it, a request of its own.
func (c *conn) detachSync(r *Request) {
	if rest, ok := bytes.CutSuffix(r.messages, syncMessage); ok {
		r.messages, r.endsReady, r.isPartial = append(rest, flushMessage...), false, true
		c.requests = slices.Insert(c.requests, 1, &Request{conn: c, messages: syncMessage, endsReady: true})
		c.gate.activityOf(c.command()).HasHeldCommit = true
	}
}

// IsImplicitCommit reports whether a request commits a transaction for which the client has sent no COMMIT.
func (r *Request) IsImplicitCommit() bool { return r.Txn != 0 && (r.isOwn || len(r.Statements) == 0) }

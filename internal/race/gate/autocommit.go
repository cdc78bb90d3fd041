package gate

import (
	"bytes"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/frame"
	"conclave/internal/server/statement"
	"conclave/util/text/lazy"
)

// Holding says which commits are steps of their own, although the client has sent no COMMIT. Two statements
// in autocommit overlap only if one takes its snapshot before the other commits.
type Holding uint8

// The values of Holding.
const (
	HoldUnlessPlain Holding = iota // that of every statement that may write, unless isPlain is true
	HoldAll
	HoldNone // for a run with a fault, in which one command runs alone
)

var (
	plainInsert = lazy.Regexp(`^(?:insert into|copy) (\S+)`)
	// keyedWrite matches a write whose parentheses are removed, if its condition is a conjunction of comparisons.
	keyedWrite = lazy.Regexp(`^(?:update|delete from) (\S+) (?:.* )?where(` +
		`(?:(?: and)? \S+(?: [-+] \S+)? (?:[!<=>]+|in|is|is not) \S+(?: :: \w+)?)+)(?: returning .*)?$`)
)

// isPlain reports whether a write reads only rows that it locks: it inserts given values into a plain
// table, or changes the row with a given unique key.
func (c Catalog) isPlain(st *Statement) bool {
	p := Catalog{}.newPart(st.Text, nil)
	hasQuery := p.Has("select", "table", "using") || p.count("from") > p.count("delete from", "from stdin")
	if hasQuery || st.IsIndirect || st.isVolatile {
		return false
	}
	text := strings.NewReplacer(" (", "", " )", "").Replace(strings.Join(p.Words, " "))
	if m := plainInsert().FindStringSubmatch(text); m != nil {
		return c.Keys[m[1]] != nil
	}
	m := keyedWrite().FindStringSubmatch(text)
	isFree := func(column string) bool {
		return !strings.Contains("and"+m[2], "and "+column+" = ?") && !strings.Contains("and"+m[2], "and "+column+" in ?")
	}
	isGiven := func(key []string) bool { return !slices.ContainsFunc(key, isFree) }
	return m != nil && slices.ContainsFunc(c.Keys[m[1]], isGiven)
}

// holdsCommitOf reports whether a statement must not be committed in the step that runs it.
func (c *conn) holdsCommitOf(st *Statement) bool {
	g := c.gate
	switch {
	case c.inBlock, g.holding == HoldNone:
		return false
	case st.Kind == statement.DDL: // only CREATE TABLE AS runs its query
		return st.Has("table") && st.Has("select") && (st.isVolatile || st.Has("returning"))
	case st.Kind == statement.Procedure: // inside a transaction block it could not commit
		asName := []string{"on commit", "( commit", ", commit", "select commit", "set commit", "where commit", "and commit"}
		endsTxn := func(p Part) bool { return p.count("commit", "rollback") > p.count(asName...) }
		return st.IsIndirect && !slices.ContainsFunc(st.Parts, endsTxn)
	case st.IsRead():
		return (st.isVolatile || st.Has("execute", "( update")) && st.Names()[0] != "declare" // that must fail outside a block
	}
	if !st.MayWrite() && !st.Writes() {
		return false
	}
	// With a fixed snapshot, even plain writes can fail if they overlap.
	return g.holding == HoldAll || c.hasFixedSnapshot() || !g.catalog.isPlain(st)
}

// takesSnapshot reports whether a request can fix the snapshot of its transaction before the first step.
func (c *conn) takesSnapshot(r *Request) bool {
	isQuery := func(st *Statement) bool { return st.IsRead() || st.Kind == statement.Prepare }
	isLoneParse := r.parsed != nil && r.Statements == nil
	isBeforeFirstStep := c.inBlock && c.txn == 0
	awaitsSnapshot := isBeforeFirstStep && c.hasFixedSnapshot()
	return awaitsSnapshot && (isLoneParse || slices.ContainsFunc(r.Statements, isQuery))
}

var syncMessage = frame.Encode(&pgproto3.Sync{})

// detachSync makes the Sync that ends the first request, and commits it, a request of its own.
func (c *conn) detachSync(r *Request) {
	rest, hasSync := bytes.CutSuffix(r.messages, syncMessage)
	if hasSync && r.Statements[0].Kind != statement.CopyIn { // COPY ignores this Sync
		r.messages, r.endsReady, r.isPartial = append(rest, flushMessage...), false, true
		c.requests = slices.Insert(c.requests, 1, &Request{conn: c, messages: syncMessage, endsReady: true})
	}
}

// detachTriggers puts a step that runs the deferred triggers before the first request, r, if that commits.
// It returns the request that is then the first.
func (c *conn) detachTriggers(r *Request) *Request {
	commits := !c.inBlock
	if len(r.Statements) > 0 {
		commits = c.inBlock && r.Statements[0].Kind == statement.Commit && !r.Statements[0].Chains
	}
	if !commits || !r.endsReady || !c.mayHaveDeferred || c.hasFailed {
		return r
	}
	const sql = "SET CONSTRAINTS ALL IMMEDIATE"
	const name = "conclave_triggers" // the client may still need its unnamed statement
	step := &Request{conn: c, Statements: c.splitQuery(sql), isOwn: true, isPartial: true, endsReady: c.inBlock}
	for _, m := range []pgproto3.FrontendMessage{
		&pgproto3.Close{ObjectType: 'S', Name: name}, &pgproto3.Parse{Name: name, Query: sql},
		&pgproto3.Bind{DestinationPortal: name, PreparedStatement: name}, &pgproto3.Execute{Portal: name},
	} {
		step.messages, step.expected = append(step.messages, frame.Encode(m)...), step.expected+1
	}
	step.messages = append(step.messages, flushMessage...)
	if step.endsReady {
		step.messages = append(step.messages, syncMessage...)
	}
	c.requests, c.mayHaveDeferred = slices.Insert(c.requests, 0, step), false
	return step
}

// RunsTriggers reports whether the gate has added a request to run deferred triggers.
func (r *Request) RunsTriggers() bool { return r.isOwn && r.query == nil }

// IsImplicitCommit reports whether a request commits a transaction for which the client has sent no COMMIT.
func (r *Request) IsImplicitCommit() bool { return r.Txn != 0 && (r.isOwn || len(r.Statements) == 0) }

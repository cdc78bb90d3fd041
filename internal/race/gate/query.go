package gate

import (
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/frame"
	"conclave/internal/server/statement"
)

// query is a simple query. The requests into which it is divided share it.
type query struct {
	isDivided bool
	isWrapped bool // the gate's BEGIN and COMMIT take the place of its implicit transaction
}

func splitQuery(text string) (all []*Statement) {
	for _, st := range statement.Split(text, false) {
		all = append(all, &Statement{Statement: st, prepared: new(prepared)})
	}
	return all
}

// divide replaces the first request, a simple query, by one for each statement, and returns the first
// of those. Statements that share an implicit transaction with BEGIN or COMMIT stay together.
func (c *conn) divide(r *Request) *Request {
	q := r.query
	q.isDivided = true
	steps, hasControl := 0, false
	for _, st := range r.Statements {
		if st.usesData(c.gate.catalog) {
			steps++
		}
		controlsTxn := st.Kind == statement.Begin || st.EndsTxn() || st.UsesSavepoint()
		hasControl = hasControl || controlsTxn || st.Kind == statement.Own
	}
	q.isWrapped = steps > 1 && !hasControl && !c.inBlock
	if steps == 1 && !hasControl && c.holdsCommitOf(r) {
		q.isWrapped, c.gate.activityOf(c.command()).HasHeldCommit = true, true
	}
	var parts []*Request
	if q.isWrapped {
		parts = append(parts, c.ownRequest(q, "BEGIN"))
	}
	inBlock, start := c.inBlock || q.isWrapped, 0
	for i, st := range r.Statements {
		inBlock = st.Kind == statement.Begin || st.Chains || inBlock && !st.EndsTxn()
		if inBlock || st.EndsTxn() || i == len(r.Statements)-1 {
			parts, start = append(parts, c.queryRequest(q, r.Statements[start:i+1])), i+1
		}
	}
	if q.isWrapped {
		parts = append(parts, c.ownRequest(q, "COMMIT"))
	}
	if len(parts) <= 1 {
		return r
	}
	if len(r.Statements) == 1 { // its comments count in the position of an error
		parts[1].messages = r.messages
	}
	parts[len(parts)-1].isPartial = false
	c.requests = slices.Replace(c.requests, 0, 1, parts...)
	return parts[0]
}

func (c *conn) queryRequest(q *query, statements []*Statement) *Request {
	var texts []string
	for _, st := range statements {
		texts = append(texts, st.Text)
	}
	return &Request{
		conn: c, query: q, Statements: statements, endsReady: true, isPartial: true,
		messages: frame.Encode(&pgproto3.Query{String: strings.Join(texts, "\n;")}),
	}
}

func (c *conn) ownRequest(q *query, text string) *Request {
	r := c.queryRequest(q, splitQuery(text))
	r.isOwn = true
	return r
}

// abandonQuery drops the rest of a divided query after its first request, r, has failed.
func (c *conn) abandonQuery(r *Request) {
	c.requests = slices.DeleteFunc(c.requests, func(other *Request) bool {
		return other != r && other.query == r.query
	})
	if r.query.isWrapped && c.inBlock {
		rollback := c.ownRequest(r.query, "ROLLBACK")
		rollback.isPartial = false
		c.requests = slices.Insert(c.requests, 1, rollback)
	} else {
		r.isPartial = false
	}
}

package proxy

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/fault"
	"conclave/internal/server/frame"
	"conclave/internal/server/statement"
)

// relayRequests handles the client's messages until it leaves or c.err is set. A malformed message
// is forwarded like any other, for the upstream to reject.
func (c *conn) relayRequests() {
	for c.err == nil {
		if c.unreadSyncs > 0 {
			c.unreadSyncs--
			c.handleSync(syncMessage)
			continue
		}
		m, err := c.fromClient.Next()
		if err != nil {
			return
		}
		if c.isDiscarding && m.Type() != 'S' && m.Type() != 'X' {
			continue
		}
		switch m.Type() {
		case 'Q':
			c.handleQuery(m)
		case 'P':
			c.handleParse(m)
		case 'B':
			c.handleBind(m)
		case 'D', 'C':
			c.handleDescribeOrClose(m)
		case 'E':
			c.handleExecute(m)
		case 'S':
			c.handleSync(m)
		case 'F': // FunctionCall
			c.release(false)
			c.send(m, request{})
		case 'H': // Flush
			c.release(true)
			c.isFlushing = true
			c.toUpstream.Send(m)
		default:
			c.toUpstream.Send(m)
		}
	}
}

// refresh forgets what was assumed of the requests in the queue, if that is empty now. It returns
// whether strings have escapes.
func (c *conn) refresh() (hasEscapes bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.queue.isEmpty() {
		c.mayHaveEnded, c.isFlushing = false, false
		if c.isSynced && c.status == 'I' {
			c.exposure = fault.Exposure{}
			clear(c.portals)
		}
	}
	return c.hasEscapes
}

// expose notes a statement that is about to be sent.
func (c *conn) expose(st *statement.Statement) {
	text := st.Source
	if st.Kind == statement.Execute {
		c.mu.Lock()
		text = c.textOf(st)
		c.mu.Unlock()
	}
	c.exposeText(text)
	c.mayHaveEnded = c.mayHaveEnded || st.EndsTxn()
}

func (c *conn) exposeText(text string) {
	c.now = c.server.faults.Expose(&c.exposure, text)
	if c.isReplication {
		c.exposure = fault.Exposure{}
	}
}

func (c *conn) handleParse(m frame.Message) {
	name, rest := cutString(m.Body())
	text, rest := cutString(rest)
	p := &prepared{paramTypes: decodeOIDs(rest)}
	if all := statement.Split(string(text), c.refresh()); len(all) == 1 {
		p.Statement = all[0]
		p.command, p.commandErr = parseCommand(&p.Statement)
	}
	if p.isCommand() {
		m = frame.Encode(&pgproto3.Parse{Name: string(name)})
	}
	c.send(m, request{name: string(name), prepared: p})
}

func (c *conn) handleBind(m frame.Message) {
	c.refresh()
	name, rest := cutString(m.Body())
	source, _ := cutString(rest)
	p := &portal{prepared: c.lookUp(source), bind: slices.Clone(m.Body())}
	if p.prepared == nil {
		p.prepared = unknownStatement()
	}
	c.portals[string(name)] = p
	c.send(m, request{})
}

func (c *conn) handleDescribeOrClose(m frame.Message) {
	var r request
	if body := m.Body(); len(body) > 0 {
		name, _ := cutString(body[1:])
		switch {
		case body[0] == 'S':
			r.name, r.prepared = string(name), cmp.Or(c.lookUp(name), unknownStatement())
		case m.Type() == 'C':
			delete(c.portals, string(name))
		case c.portals[string(name)] != nil:
			r.prepared = c.portals[string(name)].prepared
		}
	}
	c.send(m, r)
}

func (c *conn) handleExecute(m frame.Message) {
	name, _ := cutString(m.Body())
	p := c.portals[string(name)]
	if p == nil { // a cursor that SQL has declared
		p = &portal{prepared: unknownStatement()}
	}
	c.expose(&p.Statement)
	r := request{portal: p}
	switch isExposed := c.exposure != (fault.Exposure{}); {
	case p.isCommand():
		c.hold()
		if c.run(m, request{conceals: allResults}) {
			c.runCommand(p.command, p.commandErr, false)
		}
	case p.Kind == statement.Commit && c.exposure.AtCommit:
		c.hold()
		if !c.drain().isSkipping && c.injectAtCommit(false) {
			c.isDiscarding = true
		} else {
			c.send(m, r)
		}
	case p.Kind == statement.CopyIn && !isExposed:
		c.run(m, r)
	case p.Kind == statement.CopyIn, c.exposure.AtStatement && c.mayWrite(&p.Statement):
		c.hold()
		if c.run(m, r) && c.mayWrite(&p.Statement) {
			c.injectAtStatement()
		}
	default:
		c.send(m, r)
		return
	}
	if c.isDiscarding || c.state().isSkipping { // PostgreSQL sends an error at once
		c.release(true)
	}
}

// handleSync handles a Sync, which commits unless a transaction block is open.
func (c *conn) handleSync(m frame.Message) {
	if c.exposure.AtCommit && !c.isDiscarding && c.mayCommitAtSync() {
		c.hold()
		if s := c.drain(); !s.inBlock && !s.isSkipping {
			c.injectAtCommit(true)
		}
	}
	c.isDiscarding = false
	c.release(false)
	c.send(m, request{})
}

// mayCommitAtSync reports whether a Sync could now commit a statement that changes rows.
func (c *conn) mayCommitAtSync() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.inBlock && !c.mayHaveEnded {
		return false
	}
	for _, r := range slices.Backward(c.queue.requests[c.queue.head:]) {
		if r.kind == 'S' || r.kind == 'Q' {
			return false
		}
		if r.portal != nil && c.mayWrite(&r.portal.Statement) {
			return true
		}
	}
	return c.txn != nil
}

func (c *conn) handleQuery(m frame.Message) {
	text, isValid := bytes.CutSuffix(m.Body(), []byte{0})
	if !isValid || bytes.IndexByte(text, 0) >= 0 {
		text = nil
	}
	q := query{conn: c, text: string(text)}
	hasEscapes := c.refresh()
	q.statements = statement.Split(q.text, hasEscapes)
	hasCopy := false
	for i := range q.statements {
		c.expose(&q.statements[i])
		hasCopy = hasCopy || q.statements[i].Kind == statement.CopyIn
	}
	if q.needsSteps() {
		q.lexing = c.state().lexing
		if q.lexing.hasEscapes != hasEscapes { // a SET was in flight
			q.statements = statement.Split(q.text, q.lexing.hasEscapes)
		}
		q.runSteps()
		return
	}
	c.release(false)
	if hasCopy {
		c.run(m, request{statements: q.statements})
	} else {
		c.send(m, request{statements: q.statements})
	}
}

// run sends a message and waits for its answer. It reports whether no error came, to this request
// or to an earlier one of its pipeline.
func (c *conn) run(m frame.Message, r request) bool {
	c.send(m, r)
	s := c.drain()
	return c.err == nil && !s.isSkipping && !s.hasError
}

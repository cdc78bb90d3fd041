package conn

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"conclave/sql/exec"
	"conclave/sql/internal/lazymap"
	"conclave/sql/memory"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// Portal is a statement with its arguments, made by the Bind message or, as a cursor, by DECLARE.
// It runs once, to completion, and holds the rows that have not been fetched. The name "" is the
// protocol's unnamed portal, which the next Bind replaces.
type Portal struct {
	Statement *Statement
	Formats   []int16 // the format codes of the result columns

	args       []types.Value
	hasRun     bool
	hasReplied bool // it has answered an Execute message
	result     Result
	err        *sqlerr.Error // of a run by runBoundPortals
	rowErr     *sqlerr.Error // of the row after the last one in the result of a cursor
	current    types.Row     // the row on which a cursor is positioned, or nil
	savepoints int           // how many were set when it was opened; it ends with the last of them
	hasFailed  bool          // FETCH has returned rowErr
	hasHold    bool          // it is a cursor WITH HOLD
	isHeld     bool          // and its transaction has committed

	inputCharge, resultCharge memory.Charge // for the statement with its arguments, and the rows
}

// HasReplied reports whether the portal has answered an Execute message.
func (p *Portal) HasReplied() bool { return p.hasReplied }

// checkPortalName returns an error unless a portal with this name can be opened.
func (c *Conn) checkPortalName(name string) *sqlerr.Error {
	switch {
	case name == "":
	case c.portals[name] != nil:
		return sqlerr.New(sqlerr.DuplicateCursor, "cursor %q already exists", name)
	case len(c.portals) >= maxPortals:
		return sqlerr.New(sqlerr.ProgramLimitExceeded, "more than %d cursors are open", maxPortals)
	}
	return nil
}

func (c *Conn) addPortal(name string, p *Portal) {
	p.savepoints = len(c.block.savepoints)
	lazymap.Set(&c.portals, name, p)
}

// Bind opens a portal.
func (c *Conn) Bind(name string, st *Statement, args []types.Value, formats []int16) *sqlerr.Error {
	err := c.checkNotFailed(st)
	if err == nil {
		err = c.checkPortalName(name)
	}
	if err != nil {
		return err
	}
	if name == "" {
		c.ClosePortal("")
		p := &c.unnamed
		*p = Portal{Statement: st, Formats: formats, args: args, savepoints: len(c.block.savepoints)}
		if err = c.Memory.Resize(&p.inputCharge, SizeOf(args)); err != nil {
			c.ClosePortal("")
		}
		return err
	}
	p := &Portal{Statement: st, Formats: formats, args: args}
	size := SizeOf(args) + st.charge.Size() // it can outlast its statement
	if err = c.Memory.Resize(&p.inputCharge, size); err == nil {
		c.addPortal(name, p)
	}
	return err
}

// findPortal returns an open portal, or nil.
func (c *Conn) findPortal(name string) *Portal {
	if name == "" && c.unnamed.Statement != nil {
		return &c.unnamed
	}
	return c.portals[name]
}

// allPortals iterates over the open portals, which may be closed meanwhile.
func (c *Conn) allPortals(yield func(string, *Portal) bool) {
	if c.unnamed.Statement != nil && !yield("", &c.unnamed) {
		return
	}
	if len(c.portals) > 0 {
		maps.All(c.portals)(yield)
	}
}

// Portal returns an open portal.
func (c *Conn) Portal(name string) (*Portal, *sqlerr.Error) {
	if p := c.findPortal(name); p != nil {
		return p, nil
	}
	return nil, sqlerr.New(sqlerr.InvalidCursorName, "cursor %q does not exist", name)
}

// ClosePortal closes a portal, if it is open.
func (c *Conn) ClosePortal(name string) {
	p := c.findPortal(name)
	if p == nil {
		return
	}
	c.Memory.Free(&p.inputCharge)
	c.Memory.Free(&p.resultCharge)
	if name == "" {
		*p = Portal{}
	} else {
		delete(c.portals, name)
	}
}

func (c *Conn) closeAllPortals() {
	for name := range c.allPortals {
		c.ClosePortal(name)
	}
}

// ExecutePortal answers an Execute message with at most limit rows, or all for 0. The result has no
// tag if the portal is suspended.
func (c *Conn) ExecutePortal(p *Portal, limit int) (Result, *sqlerr.Error) {
	st, isResumed := p.Statement, p.hasReplied
	if err := c.checkNotFailed(st); err != nil {
		return Result{}, err
	}
	if isResumed && st.Columns == nil {
		return Result{}, sqlerr.New(sqlerr.NotInPrerequisite, "the portal cannot be run again")
	}
	p.hasReplied = true
	if !p.hasRun && st.Columns == nil { // a COMMIT, for example, closes its own portal
		p.hasRun = true
		return c.executeDescribed(st, p.args)
	}
	c.runPortal(p)
	if p.err != nil {
		return Result{}, p.err
	}
	result := p.result
	if limit > 0 && len(result.Rows) >= limit {
		p.result.Rows = result.Rows[limit:]
		return Result{Columns: result.Columns, Rows: result.Rows[:limit]}, nil
	}
	if p.rowErr != nil {
		return Result{}, p.rowErr
	}
	p.result.Rows = nil
	c.Memory.Move(&c.result, &p.resultCharge)
	if isResumed { // the tag counts the rows of this Execute
		result.Tag = result.Tag[:strings.LastIndexByte(result.Tag, ' ')+1] + strconv.Itoa(len(result.Rows))
	}
	return result, nil
}

// runPortal runs the statement of a portal, unless it has run.
func (c *Conn) runPortal(p *Portal) {
	if p.hasRun {
		return
	}
	p.hasRun = true
	st := p.Statement
	p.result, p.err = c.executeDescribed(st, p.args)
	c.Memory.Move(&p.resultCharge, &c.result)
}

// executeDescribed is Execute for the statement of a portal.
func (c *Conn) executeDescribed(st *Statement, args []types.Value) (Result, *sqlerr.Error) {
	result, err := c.Execute(st, args)
	// The columns of an inspection are known only once it has run. The executor checks those of SQL.
	if err == nil && st.Command != nil {
		err = exec.CheckResultType(st.Columns, result.Columns)
	}
	return result, Locate(st, err)
}

// runBoundPortals is called before the transaction writes. A query has its snapshot from Bind, so
// the portals that have been bound and not yet executed must read first.
func (c *Conn) runBoundPortals() {
	for _, name := range c.boundPortals() {
		c.runPortal(c.findPortal(name))
	}
}

// boundPortals returns the sorted names of the queries that have been bound and not yet run.
func (c *Conn) boundPortals() (names []string) {
	for name, p := range c.allPortals {
		if t := p.Statement.Tree; !p.hasRun && t != nil && t.Kind == parse.Select && !t.Writes() {
			names = append(names, name)
		}
	}
	if len(names) > 1 {
		slices.Sort(names)
	}
	return names
}

// HasBoundPortals reports whether a query has been bound and not yet run.
func (c *Conn) HasBoundPortals() bool { return c.boundPortals() != nil }

// ReadBoundPortals must be called before the server answers a Bind that no Execute has followed, since
// the client can then cause a commit that the query must not see. It runs only the queries without
// effects. The error of a row is left to Execute.
func (c *Conn) ReadBoundPortals() *sqlerr.Error {
	for _, name := range c.boundPortals() {
		p := c.findPortal(name)
		if p.Statement.prepared.HasEffects || c.block.hasFailed {
			continue
		}
		if c.runPortal(p); p.err != nil && !exec.IsErrorOfRow(p.err) {
			return p.err
		}
	}
	return nil
}

// closePortals drops the portals at the end of a transaction, except the cursors WITH HOLD of
// committed transactions.
func (c *Conn) closePortals(committed bool) {
	for name, p := range c.allPortals {
		p.isHeld, p.savepoints = p.isHeld || p.hasHold && committed, 0
		if !p.isHeld {
			c.ClosePortal(name)
		}
	}
}

func (c *Conn) checkDeclare(u *parse.Utility) *sqlerr.Error {
	if err := c.requireAnyBlock("DECLARE CURSOR"); err != nil && !u.HasHold {
		return err
	}
	c.startTxn()
	return c.checkPortalName(u.Name)
}

// finishDeclare opens a cursor on the rows of its query.
func (c *Conn) finishDeclare(st *Statement, answer *exec.Answer) Result {
	u := parse.UtilityOf(st.Tree)
	p := &Portal{
		Statement: &Statement{Text: st.Text, Tree: u.Query, Columns: answer.Columns},
		hasRun:    true, hasReplied: true, hasHold: u.HasHold, rowErr: answer.RowError,
		result: Result{answer.Columns, answer.Rows, answer.CommandTag()},
	}
	c.addPortal(u.Name, p)
	c.Memory.Force(&p.inputCharge, parse.EstimateMemory(st.Text))
	c.Memory.Move(&p.resultCharge, &c.result)
	return Result{Tag: u.Tag}
}

// fetch runs FETCH, or with moves, MOVE. A count of 0 gives the current row again.
func (c *Conn) fetch(u *parse.Utility, moves bool) (Result, *sqlerr.Error) {
	p, err := c.Portal(u.Name)
	if err != nil {
		return Result{}, err
	}
	if !p.hasRun && p.Statement.Columns == nil || p.hasFailed {
		return Result{}, sqlerr.New(sqlerr.NotInPrerequisite, "portal %q cannot be run", u.Name)
	}
	c.runPortal(p)
	if p.err != nil {
		return Result{}, p.err
	}
	n := int(min(u.Count, int64(len(p.result.Rows))))
	if int64(n) < u.Count && p.rowErr != nil {
		p.hasFailed = true
		return Result{}, p.rowErr
	}
	rows := p.result.Rows[:n]
	p.result.Rows = p.result.Rows[n:]
	switch {
	case u.Count == 0 && p.current != nil:
		rows = []types.Row{p.current}
	case int64(n) < u.Count: // it has moved past the last row
		p.current = nil
	case n > 0:
		p.current = rows[n-1]
	}
	tag := u.Tag + " " + strconv.Itoa(len(rows))
	if moves {
		return Result{Tag: tag}, nil
	}
	return Result{p.result.Columns, rows, tag}, nil
}

// closeCursor runs CLOSE. name is "" for ALL.
func (c *Conn) closeCursor(name string) *sqlerr.Error {
	if name == "" {
		c.closeAllPortals()
		return nil
	}
	_, err := c.Portal(name)
	c.ClosePortal(name)
	return err
}

// cursorNames returns the sorted names of the named portals.
func (c *Conn) cursorNames() []string { return slices.Sorted(maps.Keys(c.portals)) }

// allCursors returns the rows of pg_cursors.
func (c *Conn) allCursors() (rows []types.Row) {
	for _, name := range c.cursorNames() {
		p := c.portals[name]
		rows = append(rows,
			types.Row{types.OfText(name), types.OfText(p.Statement.Text), types.OfBool(p.hasHold)})
	}
	return rows
}

package conn

import (
	"conclave/sql/exec"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// Execute runs a statement of a socket. After an error the caller must call Abort, and at the end
// of a query or pipeline CommitImplicit.
func (c *Conn) Execute(st *Statement, args []types.Value) (Result, *sqlerr.Error) {
	if err := c.checkNotFailed(st); err != nil {
		return Result{}, err
	}
	if st.Command != nil {
		return c.backend.RunCommand(st.Command)
	}
	c.startTxn()
	switch kind := st.Tree.Kind; {
	case kind == parse.Copy:
		c.runBoundPortals()
		return c.backend.Copy(st)
	case kind == parse.LockTable: // outside a block the lock would be released at once
		if err := c.requireAnyBlock("LOCK TABLE"); err != nil {
			return Result{}, err
		}
	case parse.ForbidsBlock(st.Tree):
		if c.block.isExplicit || c.block.isImplicitBlock {
			return Result{}, sqlerr.New(sqlerr.ActiveTransaction,
				"this statement cannot run inside a transaction block")
		}
	case parse.Begin <= kind && kind <= parse.SetTransaction:
		return c.control(kind, parse.UtilityOf(st.Tree))
	case kind == parse.Select || kind == parse.Insert || kind == parse.Update || kind == parse.Delete:
		return c.executeDML(st, args)
	}
	result, call, err := c.Start(st, args)
	switch {
	case call == nil:
		return result, err
	case call.OnlyPlans:
		if err := c.backend.Describe(call.Prepared); err != nil {
			return Result{}, err
		}
		exec.FixResultType(call.Prepared)
		return c.Finish(st, call, nil), nil
	}
	text := st.Text
	if st.Tree.Kind == parse.Execute { // the report quotes the statement, not only its name
		text += " -- " + call.Prepared.Statement.Text
	}
	answer, err := c.Run(call, text)
	if err != nil {
		return Result{}, err
	}
	return c.Finish(st, call, answer), nil
}

// executeDML is the rest of Execute for the most frequent statements. It reuses one call.
func (c *Conn) executeDML(st *Statement, args []types.Value) (Result, *sqlerr.Error) {
	if st.Tree.Kind != parse.Select || st.Tree.Writes() {
		c.runBoundPortals() // before they could overwrite the call
	}
	c.call.Prepared, c.call.Args = &st.prepared, args
	answer, err := c.Run(&c.call, st.Text)
	c.call.Prepared, c.call.Args = nil, nil
	if err != nil {
		return Result{}, err
	}
	return Result{answer.Columns, answer.Rows, answer.CommandTag()}, nil
}

// Run passes a call to the backend, and queues its notices.
func (c *Conn) Run(call *exec.Call, text string) (*exec.Answer, *sqlerr.Error) {
	tree := call.Prepared.Statement
	if n := tree.Params; n > len(call.Args)+len(call.Exprs) {
		return nil, sqlerr.New(sqlerr.UndefinedParameter, "there is no parameter $%d", n)
	}
	if tree.Kind != parse.Select || tree.Writes() {
		c.runBoundPortals()
	}
	answer, err := c.backend.Run(call, text)
	if err == nil {
		err = c.holdResult(answer.Rows)
	}
	if err != nil {
		return nil, err
	}
	for _, warning := range answer.Warnings {
		c.notify("WARNING", sqlerr.Warning, warning)
	}
	for _, notice := range answer.Notices {
		c.notify("NOTICE", sqlerr.SuccessfulCompletion, notice)
	}
	return answer, nil
}

// Start runs a statement other than COPY and those that control the transaction. If the statement
// needs the executor, Start returns a call in place of a result. The caller runs that, and passes
// its answer to Finish if it succeeds.
func (c *Conn) Start(st *Statement, args []types.Value) (Result, *exec.Call, *sqlerr.Error) {
	var call *exec.Call
	var result Result
	var err *sqlerr.Error
	switch u := parse.UtilityOf(st.Tree); st.Tree.Kind {
	case parse.Prepare:
		call, err = c.startPrepare(st.Tree.Prepared)
	case parse.Execute:
		call, err = c.startExecute(st.Tree)
	case parse.Deallocate:
		result, err = c.deallocate(st.Tree.Prepared.Name.Is)
	case parse.Declare:
		if err = c.checkDeclare(u); err == nil {
			call = &exec.Call{Prepared: &st.prepared, Args: args, DefersError: c.backend != nil && !u.HasHold}
		}
	case parse.Fetch, parse.Move:
		result, err = c.fetch(u, st.Tree.Kind == parse.Move)
	case parse.Close:
		result.Tag, err = u.Tag, c.closeCursor(u.Name)
	case parse.Set:
		result.Tag, err = u.Tag, c.Set(u.Name, u.Value, u.IsLocal)
	case parse.Reset:
		result.Tag, err = u.Tag, c.reset(u.Name, u.IsLocal)
	case parse.SetDefaults:
		result.Tag, err = u.Tag, c.setDefaultModes(u.Modes)

	case parse.Show:
		result, err = c.show(u.Name)
	case parse.Discard:
		result.Tag, err = u.Tag, c.discard(u.Name)
		if u.Name == "ALL" && err == nil && c.holdsAdvisoryLocks() {
			call = exec.UnlockAll()
		}
	default:
		call = &exec.Call{Prepared: &st.prepared, Args: args}
	}
	return result, call, err
}

func (c *Conn) holdsAdvisoryLocks() bool {
	if c.backend != nil {
		return c.backend.HoldsAdvisoryLocks()
	}
	return c.Advisory.Holders() != nil
}

// Finish returns the result of a statement whose call has succeeded. answer is not used if the call
// only plans.
func (c *Conn) Finish(st *Statement, call *exec.Call, answer *exec.Answer) Result {
	switch st.Tree.Kind {
	case parse.Prepare:
		c.finishPrepare(st.Tree.Prepared.Name.Is, call.Prepared)
		return Result{Tag: "PREPARE"}
	case parse.Declare:
		return c.finishDeclare(st, answer)
	case parse.Discard:
		return Result{Tag: parse.UtilityOf(st.Tree).Tag}
	}
	return Result{answer.Columns, answer.Rows, answer.CommandTag()}
}

// discard runs DISCARD. There are no temporary tables, and a plan is checked before each use.
func (c *Conn) discard(what string) *sqlerr.Error {
	switch what {
	case "ALL":
		if err := c.forbidBlock("DISCARD ALL"); err != nil {
			return err
		}
		c.resetAll()
		c.dropNamed()
		c.closeAllPortals()
		c.lastValues = nil
	case "SEQUENCES":
		c.lastValues = nil
	}
	return nil
}

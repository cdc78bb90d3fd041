package database

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/engine"
	"conclave/internal/server/fault"
	"conclave/sql/conn"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/lazy"
)

// Command is one of conclave's own statements, such as KILL n2, as opposed to SQL. The server itself
// implements CHECK, RESET, BACKUP and those of package fault; the Language has the others.
type Command struct {
	word      string
	args      string         // of CHECK
	fault     *fault.Command // or nil
	statement Statement      // or nil
}

// Keyword implements conn.Command.
func (cmd *Command) Keyword() string { return cmd.word }

// ChangesServer reports whether the command changes the server rather than its cluster.
func (cmd *Command) ChangesServer() bool { return cmd.word == "FAULT" || cmd.word == "RESET" }

func (cmd *Command) needsAdmin() bool {
	return cmd.ChangesServer() || cmd.word == "BACKUP" ||
		cmd.statement != nil && cmd.statement.NeedsAdmin()
}

// IsKeyword implements conn.Commands.
func (db *DB) IsKeyword(word string) bool {
	return word == "FAULT" || word == "FAULTS" || db.config.Language.IsKeyword(word)
}

// sqlComment matches a comment in CHECK or RESET, which have no strings that could contain one.
var sqlComment = lazy.Regexp(`--.*|(?s:/\*.*?\*/)`)

// ParseCommand implements conn.Commands.
func (db *DB) ParseCommand(text string) (conn.Command, *sqlerr.Error) {
	words := strings.Fields(sqlComment().ReplaceAllString(text, " "))
	if len(words) == 0 {
		return nil, sqlerr.New(sqlerr.SyntaxError, "CONCLAVE needs a statement").
			Advise("CONCLAVE HELP lists them.")
	}
	switch cmd, err := fault.ParseCommand(text); {
	case err != nil:
		return nil, err
	case cmd != nil:
		return &Command{word: cmd.Word, fault: cmd}, nil
	}
	switch word, args := strings.ToUpper(words[0]), strings.Join(words[1:], " "); {
	case word == "RESET" && args != "":
		return nil, sqlerr.New(sqlerr.SyntaxError, "RESET takes no argument")
	case word == "RESET", word == "CHECK", word == "BACKUP" && args == "":
		return &Command{word: word, args: strings.Trim(args, "'")}, nil
	}
	st, err := db.config.Language.Parse(text)
	if err != nil {
		return nil, err
	}
	return &Command{word: st.Keyword(), statement: st}, nil
}

// DescribeCommand implements conn.Backend. It runs a read-only statement to find its columns; one
// that needs an administrator answers with text.
func (c *Conn) DescribeCommand(command conn.Command) ([]schema.Column, *sqlerr.Error) {
	switch cmd := command.(*Command); {
	case cmd.fault != nil:
		return conn.TextColumns(cmd.fault.Columns()...), nil
	case cmd.statement == nil || cmd.needsAdmin():
		return TextResult("").Columns, nil
	}
	result, err := c.RunCommand(command)
	return result.Columns, err
}

// checkPermission returns an error if the connection's user may not run cmd.
func (c *Conn) checkPermission(cmd *Command) *sqlerr.Error {
	if cmd.needsAdmin() && !c.IsAdmin && !c.mayWriteKeys(cmd) {
		return sqlerr.New(sqlerr.InsufficientPrivilege,
			"permission denied: %s affects other users", cmd.word).Advise("%s", c.AdviseAdminLogin())
	}
	return nil
}

// RunCommand implements conn.Backend.
func (c *Conn) RunCommand(command conn.Command) (conn.Result, *sqlerr.Error) {
	cmd := command.(*Command)
	if err := c.checkPermission(cmd); err != nil {
		return conn.Result{}, err
	}
	if cmd.statement != nil && cmd.statement.WritesKeys() && c.SQL.InBlock() {
		c.warnOfAutocommit(cmd)
	}
	switch cmd.word { // these do most of their work without the mutex
	case "BACKUP":
		name, err := c.db.backup()
		return TextResult(name), err
	case "RESET":
		notes, err := c.db.reset()
		for _, note := range notes {
			c.SQL.Warn(note)
		}
		return TextResult("ok"), err
	case "CHECK":
		level, ok := ParseLevel(cmp.Or(cmd.args, string(c.db.config.Level)))
		if !ok {
			return conn.Result{}, sqlerr.New(sqlerr.SyntaxError,
				"CHECK takes READ COMMITTED, SNAPSHOT, SERIALIZABLE or OWN")
		}
		report, err := c.db.runCheck(level, c.client)
		return TextResult(report), err
	}
	c.lock()
	defer c.db.unlock()
	if cmd.fault != nil {
		return c.runFaultCommand(cmd.fault)
	}
	if name := cmd.statement.TerminalToKill(); name != "" {
		told, err := c.killTerminal(name)
		return TextResult(told), err
	}
	c.db.tracing.keep(c.db)
	if !cmd.statement.IsInspection() {
		c.commandAt = c.db.clock.lockedAt
	}
	c.db.sequences.giveBackAll()
	result, err := c.runStatement(cmd.statement)
	if cmd.word == "REMOVE" && err != nil && err.State == sqlerr.ObjectInUse && c.awaitDrain() {
		return c.runStatement(cmd.statement)
	}
	return result, err
}

// mayWriteKeys reports whether cmd is a write that Config.AllowsKeyWrites allows to every user.
func (c *Conn) mayWriteKeys(cmd *Command) bool {
	c.lock()
	defer c.db.unlock()
	return c.db.config.AllowsKeyWrites && cmd.statement != nil && c.session.WritesOnlyFreeKeys(cmd.statement)
}

// warnOfAutocommit warns that a write of keys is no part of the transaction block. The client gets the warning at
// once, because the write may wait for a lock of that very block.
func (c *Conn) warnOfAutocommit(cmd *Command) {
	c.SQL.Warn(cmd.word + " commits by itself, outside this transaction block, so ROLLBACK will not undo it. " +
		"For transactions on keys, use conclave connect.")
	if flusher, canFlush := c.client.(NoticeFlusher); canFlush {
		flusher.FlushNotices()
	}
}

// drainTimeLimit is how long REMOVE NODE waits for the transactions of other connections.
const drainTimeLimit = 5 * time.Second

// awaitDrain waits in real time for the transactions that draining nodes coordinate. REMOVE NODE
// itself waits in virtual time, in which no other connection gets a turn. awaitDrain reports
// whether there were such transactions, and all have ended.
func (c *Conn) awaitDrain() bool {
	for waited := time.Duration(0); waited < drainTimeLimit; waited += tickInterval {
		active := c.db.cluster().ActiveNodes()
		isDraining := func(t engine.TxnView) bool { return !slices.Contains(active, t.Coordinator) }
		if !slices.ContainsFunc(c.db.cluster().TxnViews(), isDraining) {
			return waited > 0
		}
		session := c.session
		c.db.unlock()
		err := c.Sleep(tickInterval)
		c.lock()
		if err != nil || c.db.isClosed() || c.session != session {
			break
		}
	}
	return false
}

// runStatement runs a statement of the language, and waits for its result.
func (c *Conn) runStatement(st Statement) (result conn.Result, err *sqlerr.Error) {
	if c.db.isClosed() {
		return result, errShutdown()
	}
	session, isDone := c.session, false
	if st.IsTransactional() {
		t := c.db.overlap.begin(0)
		t.hasData = true
		c.db.faults.NoteUncounted()
		defer func() { c.db.recordEnd(t, outcomeOf(err)) }()
	}
	c.db.commands++
	defer func() { c.db.commands-- }()
	session.Run(st, func(r conn.Result, e *sqlerr.Error) {
		result, err, isDone = r, e, true
		c.wake()
	})
	for !isDone {
		reason := c.block(true)
		switch {
		case isDone:
		case c.session != session:
			return result, errReset()
		case reason != nil:
			if !c.db.isClosed() {
				session.Cancel()
			}
			return conn.Result{}, reason
		}
	}
	for _, warning := range session.TakeWarnings() {
		c.SQL.Warn(Sanitize(warning))
	}
	return result, err
}

// TextResult returns a result with a row for each line of text.
func TextResult(text string) conn.Result {
	var rows [][]string
	for line := range strings.Lines(text) {
		rows = append(rows, []string{strings.TrimRight(line, " \n")})
	}
	return TextTable([]string{"result"}, rows)
}

// TextTable returns a result whose columns all have the type text.
func TextTable(columns []string, rows [][]string) conn.Result {
	r := conn.Result{Columns: conn.TextColumns(columns...), Tag: "SELECT " + strconv.Itoa(len(rows))}
	for _, cells := range rows {
		row := make(types.Row, len(cells))
		for i, cell := range cells {
			row[i] = types.OfText(Sanitize(cell))
		}
		r.Rows = append(r.Rows, row)
	}
	return r
}

// Sanitize makes s safe as a string in a message, which must be UTF-8 and ends at a zero byte.
func Sanitize(s string) string {
	return strings.ToValidUTF8(strings.ReplaceAll(s, "\x00", `\x00`), "\uFFFD")
}

package fuzz

import (
	"fmt"
	"strconv"

	"conclave/engine/view"
	"conclave/repl/session"
)

// Keys are a letter, which selects the range, and a suffix: m is an account of the INVARIANT, c a
// counter, and 1 and 2 are scratch keys.

// client generates the statements of one session. It begins transactions of several kinds and
// continues the one that it has open.
type client struct {
	*generator
	name       string
	remaining  []func() string // the statements still to run; "" means roll back
	isTransfer bool            // the transaction moves money, so next rolls it back after any error
	txn        string          // the transaction that remaining belongs to
}

// fixed returns an entry of client.remaining for a statement that is known in advance.
func fixed(format string, args ...any) func() string {
	return func() string { return fmt.Sprintf(format, args...) }
}

// next returns the client's next statement.
func (c *client) next() string {
	open := c.ledger.open[c.name]
	switch {
	case open == nil && c.chance(150): // an autocommit statement
		c.remaining = nil
		return c.readOrWrite()
	case open == nil:
		return c.begin()
	case open.txn != c.txn: // its BEGIN has just completed
		c.txn = open.txn
	case c.failedLast() && c.isTransfer:
		return "ROLLBACK"
	case c.failedLast() && c.chance(700):
		return c.oneOf("ROLLBACK", "ROLLBACK", "COMMIT")
	}
	if len(c.remaining) == 0 {
		return c.oneOf("COMMIT", "COMMIT", "COMMIT", "COMMIT", "COMMIT", "COMMIT", "COMMIT", "ROLLBACK")
	}
	line := c.remaining[0]()
	c.remaining = c.remaining[1:]
	if line == "" {
		return "ROLLBACK"
	}
	return line
}

// failedLast reports whether the client's last statement failed.
func (c *client) failedLast() bool {
	r := c.lastResult()
	return r != nil && r.Status == session.Failed
}

// lastResult returns the client's most recent result, or nil.
func (c *client) lastResult() *session.Result {
	// Only the last 60 lines are searched, which bounds the cost.
	for i := len(c.results) - 1; i >= 0 && i >= len(c.results)-60; i-- {
		for k := len(c.results[i]) - 1; k >= 0; k-- {
			if r := &c.results[i][k]; r.Session == c.name && isClientStatement(r.Stmt) {
				return r
			}
		}
	}
	return nil
}

func (c *client) readOrWrite() string {
	if c.chance(500) {
		return c.read()
	}
	return c.write()
}

func (c *client) begin() string {
	level := c.level
	if level == "" {
		level = c.oneOf("", "READ COMMITTED", "SNAPSHOT", "SERIALIZABLE", "SERIALIZABLE")
	}
	options := " " + level
	if level == "" {
		options = ""
	}
	c.remaining, c.txn, c.isTransfer = nil, "", false
	if c.plan.scenario.begin != nil {
		if line := c.plan.scenario.begin(c); line != "" {
			return line
		}
	}
	if c.theme == themeLeaseExpiry && c.chance(700) {
		return "BEGIN" + options + c.planLeaseRace()
	}
	if c.locks && c.chance(400) {
		options += " PESSIMISTIC"
	}
	switch {
	case (c.theme == themePartialDecision || c.theme == themeEarlyInquiry) && c.chance(700):
		options += " ON n3" // n3 has none of the keys
	case c.chance(500):
		options += " ON " + c.anyNode()
	}
	switch n := c.IntN(100); {
	case (c.theme == themeEarlyInquiry || c.theme == themePartialDecision) && n < 60:
		c.planMultiRangeWrite()
	case n < 5:
		options += fmt.Sprintf(" AS OF %d", 1+c.IntN(60))
		c.planReads()
	case n < 12:
		options += " READ ONLY"
		c.planReads()
	case c.theme == themeWriteSkew && n < 90:
		c.planWriteSkew()
	case n < 40:
		c.planTransfer(level == "READ COMMITTED")
	case n < 50:
		c.planIncrTransfer()
	case n < 75:
		c.planWriteSkew()
	default:
		for range 1 + c.IntN(4) {
			c.remaining = append(c.remaining, c.anyStatement)
		}
	}
	return "BEGIN" + options
}

// anyStatement returns a random read, write or LOCK.
func (c *client) anyStatement() string {
	if c.locks && c.chance(200) {
		return "LOCK " + c.oneOf(c.scratchKey(), c.letter()+"m", c.letter()+"c")
	}
	return c.readOrWrite()
}

func (c *client) read() string {
	if c.scans || c.chance(250) {
		switch c.IntN(4) {
		case 0:
			return "SCAN"
		case 1:
			from := c.letter() + pick(c.bounds, "", "1", "2")
			return fmt.Sprintf("SCAN %s LIMIT %d", from, 1+c.IntN(4))
		}
		return c.scanNear(c.letter())
	}
	return "GET " + c.oneOf(c.scratchKey(), c.scratchKey(), c.letter()+"m", c.letter()+"c")
}

func (c *client) write() string {
	switch c.IntN(10) {
	case 0, 1:
		return "DELETE " + c.scratchKey()
	case 2, 3, 4:
		return fmt.Sprintf("INCR %sc %d", c.letter(), 1+c.IntN(5))
	case 5:
		return fmt.Sprintf("CPUT %s NIL %s", c.scratchKey(), c.freshValue())
	case 6:
		return fmt.Sprintf("CPUT %s v%d %s", c.scratchKey(), 1+c.IntN(c.values+1),
			c.oneOf("NIL", c.freshValue()))
	}
	return "PUT " + c.scratchKey() + " " + c.freshValue()
}

func (c *client) planReads() {
	for range 2 + c.IntN(3) {
		c.remaining = append(c.remaining, c.read)
	}
}

// planTransfer moves money between two accounts by reading and then writing both. With locked set
// it locks both first, which READ COMMITTED needs to prevent lost updates.
func (c *client) planTransfer(locked bool) {
	from, to := c.letter()+"m", c.letter()+"m"
	if from == to {
		c.planIncrTransfer()
		return
	}
	amount := 1 + c.IntN(9)
	c.isTransfer = true
	if locked {
		c.remaining = append(c.remaining, fixed("LOCK %s", from), fixed("LOCK %s", to))
	}
	var fromBalance, toBalance int
	c.remaining = append(c.remaining, fixed("GET %s", from),
		c.afterGet(from, func(balance int) string {
			fromBalance = balance
			return "GET " + to
		}),
		c.afterGet(to, func(balance int) string {
			toBalance = balance
			return fmt.Sprintf("PUT %s %d", from, fromBalance-amount)
		}),
		func() string { return fmt.Sprintf("PUT %s %d", to, toBalance+amount) }, fixed("COMMIT"))
}

// planIncrTransfer moves money between two accounts with INCR, which is correct at every level.
func (c *client) planIncrTransfer() {
	from, to, amount := c.letter()+"m", c.letter()+"m", 1+c.IntN(9)
	c.isTransfer = true
	c.remaining = append(c.remaining,
		fixed("INCR %s -%d", from, amount), fixed("INCR %s %d", to, amount), fixed("COMMIT"))
}

// planLeaseRace plans one of two transactions and returns the ON clause of its BEGIN. The first
// runs on a node remote from an account: it locks and updates the account, and writes a
// neighbouring key without locking it, so its PREPARE may wait until its lease expires. The second
// runs on the account's node, where its lease does not expire, and locks that neighbouring key.
func (c *client) planLeaseRace() (on string) {
	from, to, amount := c.letters[0], c.letter(), 1+c.IntN(9)
	if from == to {
		c.remaining = append(c.remaining, fixed("LOCK %s1", from), c.read, c.read)
		return " ON " + c.nodeOf(from)
	}
	c.isTransfer = true
	withdraw := func(balance int) string { return fmt.Sprintf("PUT %sm %d", from, balance-amount) }
	c.remaining = append(c.remaining, fixed("LOCK %sm", from), fixed("GET %sm", from),
		c.afterGet(from+"m", withdraw), fixed("INCR %sm %d", to, amount),
		fixed("PUT %s1 %s", from, c.freshValue()), fixed("COMMIT"))
	return " ON " + c.nodeOf(to)
}

// planMultiRangeWrite writes one key per prefix and reads nothing, so its only messages are those
// of two-phase commit.
func (c *client) planMultiRangeWrite() {
	for _, letter := range c.letters {
		c.remaining = append(c.remaining, func() string {
			return "PUT " + letter + c.oneOf("1", "2") + " " +
				c.freshValue()
		})
	}
	c.remaining = append(c.remaining, fixed("COMMIT"))
}

// nodeOf returns the node that hosts a key.
func (c *client) nodeOf(key string) string {
	return view.RangeOf(c.Cluster().RangeViews(), key).Node
}

// afterGet returns an entry of client.remaining that passes the number that the preceding GET of
// key has read to next. If there is no such number, the transaction rolls back.
func (c *client) afterGet(key string, next func(n int) string) func() string {
	return func() string {
		r := c.lastResult()
		if r == nil || r.Status != session.OK || !r.HasValue || r.Statement != "GET "+key {
			return ""
		}
		n, err := strconv.Atoi(r.Value.S)
		if err != nil {
			return ""
		}
		return next(n)
	}
}

// planWriteSkew reads two keys or a range and writes one key. Clients usually pick the same two
// keys, so that they conflict.
func (c *client) planWriteSkew() {
	one, other := c.scratchKey(), c.scratchKey()
	if c.theme == themeWriteSkew || c.chance(600) {
		one, other = c.letters[0]+"1", c.letters[len(c.letters)-1]+"1"
		if c.chance(500) {
			one, other = other, one
		}
	}
	if c.scans || c.chance(250) {
		c.remaining = append(c.remaining, fixed("%s", c.scanNear(c.letter())))
		if c.chance(500) {
			c.remaining = append(c.remaining, func() string { return c.scanNear(c.letter()) })
		}
	} else {
		c.remaining = append(c.remaining, fixed("GET %s", one), fixed("GET %s", other))
	}
	c.remaining = append(c.remaining, func() string {
		if c.chance(200) {
			return "DELETE " + one
		}
		return "PUT " + one + " " + c.freshValue()
	})
}

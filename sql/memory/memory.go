// Package memory bounds what the connections of a server hold together, beyond its data: messages,
// parse trees, the working memory of statements, results, cursors and write buffers.
//
// A server has one Budget, and each connection an Account. Whatever holds memory has a Charge on
// that account, which it resizes before it grows. The sizes are estimates.
package memory

import (
	"sync/atomic"

	"conclave/sql/sqlerr"
)

// allowance is what a connection may hold outside the budget. Small statements therefore go on when
// other connections have used the budget up.
const allowance = 512 << 10

// Budget is a number of bytes that accounts share. It is safe for concurrent use.
type Budget struct {
	limit int64
	used  atomic.Int64
	// OnPressure, if not nil, is called with true when a quarter of the budget is in use, and with
	// false when that has fallen to an eighth.
	OnPressure func(isHigh bool)
	isHigh     atomic.Bool
}

// NewBudget returns a budget of limit bytes.
func NewBudget(limit int64) *Budget { return &Budget{limit: limit} }

// Used returns the bytes in use.
func (b *Budget) Used() int64 { return b.used.Load() }

// add changes the bytes in use. Unless force is set, it refuses to exceed the limit.
func (b *Budget) add(n int64, force bool) bool {
	used := b.used.Add(n)
	if n > 0 && used > b.limit && !force {
		b.used.Add(-n)
		return false
	}
	isHigh := used > b.limit/4
	if (isHigh || used < b.limit/8) && b.isHigh.Swap(isHigh) != isHigh && b.OnPressure != nil {
		b.OnPressure(isHigh)
	}
	return true
}

// Account is the memory of one connection, for use by its goroutine. The zero value has no limit.
type Account struct {
	Budget *Budget
	used   int64
}

// Charge is the part of an account that one holder uses.
type Charge struct{ size int64 }

// Size returns the bytes of the charge.
func (c *Charge) Size() int { return int(c.size) }

// Resize sets a charge to size bytes. If the budget lacks them, it fails and changes nothing.
func (a *Account) Resize(c *Charge, size int) *sqlerr.Error {
	if a.resize(c, int64(size), false) {
		return nil
	}
	err := sqlerr.New(sqlerr.OutOfMemory, "out of memory").
		Advise("Use smaller statements, results or transactions, close cursors, or raise --memory.")
	err.Detail = "The connections of the server would exceed its memory budget."
	return err
}

// Move passes the bytes of one charge to another, in place of that one's own.
func (a *Account) Move(to, from *Charge) {
	a.Free(to)
	*to, *from = *from, Charge{}
}

// Force is Resize for memory that is in use already, so that it cannot be refused.
func (a *Account) Force(c *Charge, size int) { a.resize(c, int64(size), true) }

// Free sets a charge to zero.
func (a *Account) Free(c *Charge) {
	if c.size != 0 {
		a.resize(c, 0, true)
	}
}

// Close frees all charges. They must not be used afterwards.
func (a *Account) Close() { a.Free(&Charge{a.used}) }

func (a *Account) resize(c *Charge, size int64, force bool) bool {
	used := a.used + size - c.size
	beyond := max(used, allowance) - max(a.used, allowance)
	if beyond != 0 && a.Budget != nil && !a.Budget.add(beyond, force) {
		return false
	}
	a.used, c.size = used, size
	return true
}

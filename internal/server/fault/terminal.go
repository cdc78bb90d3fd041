package fault

import (
	"cmp"
	"slices"
)

// The transactions of `conclave connect` are counted, and listed in anomalies, but no fault hits them.

// SparesTerminals says so to the user.
const SparesTerminals = "--fault and FAULT hit only SQL connections, and no transaction of conclave connect"

// HasArmed reports whether any fault is armed.
func (in *Injector) HasArmed() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return len(in.armed) > 0
}

// BeginForTerminal is Begin for a terminal. Its ID need not be the highest so far, because that of an autocommit
// statement is known only when the statement ends.
func (in *Injector) BeginForTerminal(id uint64, session, isolation string) *Txn {
	in.mu.Lock()
	defer in.mu.Unlock()
	t := &Txn{ID: id, Session: session, Isolation: isolation, IsOfTerminal: true, injector: in, outcome: Unknown}
	in.totals.hasTerminals = true
	if in.historyLimit > 0 {
		if len(in.history) > in.historyLimit {
			in.history[0] = nil
			in.history = in.history[1:]
		}
		i, _ := slices.BinarySearchFunc(in.history, id, func(t *Txn, id uint64) int { return cmp.Compare(t.ID, id) })
		in.history = slices.Insert(in.history, i, t)
	}
	return t
}

// SetIsolation changes the level of a terminal's transaction.
func (t *Txn) SetIsolation(name string) {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	t.Isolation = name
}

// List keeps a statement of a terminal for Listing. errorCode is "" if the statement has succeeded.
func (t *Txn) List(text, errorCode string) {
	t.injector.mu.Lock()
	defer t.injector.mu.Unlock()
	s := newLogged(Statement{Text: text, Effect: Control})
	s.shorten()
	s.failure = errorCode
	t.list(s, false)
}

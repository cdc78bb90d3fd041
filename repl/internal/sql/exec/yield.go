package exec

import (
	"conclave/engine"
	"conclave/repl/internal/sql/builtin"
)

// poll asks the Poller whether a long computation may continue. On ErrYield it hands control back
// to the caller of Next, by queueing a placeholder operation and halting as for a read. Any other
// error fails the statement.
func (r *Run) poll() {
	if err := r.Poller.Poll(); err != builtin.ErrYield {
		r.failWith(err)
	} else if len(r.ops) == 0 {
		r.enqueue(engine.Op{Kind: engine.OpLock})
		r.yields = true
	}
}

// IsYield reports whether the latest operation is a placeholder. The caller must not submit it, but
// pass an empty result to Next when the statement is to continue.
func (r *Run) IsYield() bool { return r.yields }

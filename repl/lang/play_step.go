package lang

import (
	"cmp"

	"conclave/repl/lang/play"
)

// StatementOfStep returns the statement that performs a step, which must not be computed. A write without a
// value stores the name of its transaction, so that a read shows whose version it has seen.
func StatementOfStep(step play.Step) Stmt {
	switch step.Kind {
	case play.Begin:
		return Begin{}
	case play.Read:
		return Get{Key: step.Item}
	case play.Write:
		return Put{Key: step.Item, Value: cmp.Or(step.Value, step.Session())}
	case play.LockShared, play.LockExclusive:
		return Lock{Key: step.Item, Shared: step.Kind == play.LockShared}
	case play.Commit:
		return Commit{}
	}
	return Rollback{}
}

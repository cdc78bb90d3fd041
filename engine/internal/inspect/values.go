package inspect

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/scheduler"
)

// EachValue calls fn, in key order, for each key whose newest committed version is a value.
func EachValue(sched *scheduler.Scheduler, fn func(key, value string)) {
	for _, d := range sched.World.Shared.Directory.All() {
		if p := sched.World.CommittedState(d.ID); p != nil {
			p.EachValue(fn)
		}
	}
}

// EachPreparedWrite calls fn for each write of each transaction that is in doubt.
func EachPreparedWrite(sched *scheduler.Scheduler, fn func(id base.TxnID, w base.Write)) {
	for _, d := range sched.World.Shared.Directory.All() {
		if p := sched.World.CommittedState(d.ID); p != nil {
			p.EachPreparedWrite(fn)
		}
	}
}

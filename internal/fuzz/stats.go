package fuzz

import (
	"time"

	"conclave/engine"
	"conclave/repl/lang"
)

// stats counts what one or more runs did.
type stats struct {
	Seeds, Statements                         int
	Transactions, Committed, Aborted, Unknown int
	Virtual                                   time.Duration
	Faults                                    map[string]int // by kind
}

func newStats() stats { return stats{Faults: map[string]int{}} }

// countStatement counts an executed statement. Statements of the final phase do not count as
// faults.
func (s *stats) countStatement(st lang.Stmt, ending bool) {
	s.Statements++
	if kind := faultKind(st); kind != "" && !ending {
		s.Faults[kind]++
	}
}

// faultKind returns the kind of fault that a statement injects, or "". Crashes are counted from the
// trace instead.
func faultKind(st lang.Stmt) string {
	switch st := st.(type) {
	case lang.Recover:
		return "recovery"
	case lang.Partition:
		return "partition"
	case lang.Drop:
		if !st.IsMessage && st.HasN && st.N.V >= manyMessages {
			return "one-way partition"
		}
		return "loss"
	case lang.Dup:
		return "duplication"
	case lang.Delay:
		return "delay"
	case lang.Clock:
		return "wrong clock"
	case lang.Deliver:
		return "out-of-order delivery"
	case lang.Disk:
		switch st.State {
		case lang.DiskFull:
			return "full disk"
		case lang.DiskFail:
			return "failing disk"
		}
	case lang.Corrupt:
		return "flipped bit"
	case lang.Checkpoint:
		return "checkpoint"
	case lang.Split:
		return "split"
	case lang.Resolve:
		return "heuristic decision"
	}
	return ""
}

// countCrash counts the crash e. before is the preceding trace event.
func (s *stats) countCrash(before, e *engine.TraceView) {
	switch {
	case before.Node == e.Node && before.EventKind() == engine.TracePoint:
		s.Faults["crash at a crash point"]++
	case before.Node == e.Node && before.EventKind() == engine.TraceEffectCrash:
		s.Faults["crash between two effects"]++
	case before.Node == e.Node && before.EventKind() == engine.TraceSyncFailed:
		s.Faults["crash after a failed sync"]++
	default:
		s.Faults["crash"]++
	}
}

// countOutcomes counts the transactions of a run that has ended normally.
func (sim *simulation) countOutcomes() {
	if sim.engineFailed {
		return
	}
	s := &sim.stats
	s.Seeds++
	s.Virtual = time.Duration(sim.Cluster().Now())
	for _, a := range sim.ledger.all {
		s.Transactions++
		switch a.reported {
		case reportedCommitted:
			s.Committed++
		case reportedAborted:
			s.Aborted++
		case reportedUnknown:
			s.Unknown++
		}
	}
}

// add adds the counts of o.
func (s *stats) add(o *stats) {
	s.Seeds += o.Seeds
	s.Statements += o.Statements
	s.Transactions += o.Transactions
	s.Committed += o.Committed
	s.Aborted += o.Aborted
	s.Unknown += o.Unknown
	s.Virtual += o.Virtual
	addCounts(s.Faults, o.Faults)
}

func addCounts[K comparable](sum, counts map[K]int) {
	for key, n := range counts {
		sum[key] += n
	}
}

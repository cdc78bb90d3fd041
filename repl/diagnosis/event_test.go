package diagnosis_test

import (
	"slices"
	"testing"

	"conclave/engine"
	"conclave/repl/diagnosis"
)

// traceCounter counts the trace events that are read from a cluster.
type traceCounter struct {
	*engine.Cluster
	numRead int
}

func (c *traceCounter) Trace(n int) []engine.TraceView {
	trace := c.Cluster.Trace(n)
	c.numRead += len(trace)
	return trace
}

// A timer may fire without adding to the trace. The cost of describing it must not grow with the run.
func TestTimerWithoutEffectReadsNoTrace(t *testing.T) {
	cluster, err := engine.New(engine.Options{Trace: 100})
	if err != nil {
		t.Fatal(err)
	}
	if err := cluster.Kill("n1"); err != nil || cluster.TraceTotal() == 0 {
		t.Fatalf("the crash is not in the trace: %v", err)
	}
	c := &traceCounter{Cluster: cluster}
	if got := diagnosis.Happened(c, c.TraceTotal()); !slices.Equal(got, []string{"a timer fires at 0s"}) || c.numRead > 0 {
		t.Errorf("got %q, after reading %d events", got, c.numRead)
	}
}

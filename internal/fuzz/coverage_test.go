package fuzz

import (
	"testing"

	"conclave/engine"
)

func TestCoverageCountsEventsByKind(t *testing.T) {
	for _, kind := range []engine.TraceKind{engine.TraceDeadlock, engine.TraceCheckpoint, engine.TraceTornTail} {
		covered := coverage{}
		covered.observe(new(traceMemory), &engine.TraceView{RawKind: kind})
		if covered[eventsByKind[kind]] != 1 {
			t.Errorf("%v is not counted: %v", kind, covered)
		}
	}
}

package session

import (
	"fmt"
	"testing"
)

// BenchmarkAdvance measures an ADVANCE in which nothing happens. A server runs one at each tick.
func BenchmarkAdvance(b *testing.B) {
	for _, numNodes := range []int{9, 99} {
		b.Run(fmt.Sprint("nodes=", numNodes), func(b *testing.B) {
			s, _ := New(Config{})
			for _, st := range parse(b, fmt.Sprintf("CLUSTER NODES %d; SET journal off", numNodes)) {
				s.Execute(st, Place{File: "-"})
			}
			advance := parse(b, "ADVANCE 1ms")[0]
			for b.Loop() {
				s.Execute(advance, Place{File: "-"})
			}
		})
	}
}

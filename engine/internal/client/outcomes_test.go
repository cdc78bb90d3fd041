package client_test

import (
	"slices"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/client"
)

// A percentile is that of the nearest-rank method: the value at the rank ⌈percent × n / 100⌉.
func TestPercentile(t *testing.T) {
	ones := func(n int) []base.Time { return slices.Repeat([]base.Time{1}, n) }
	for _, c := range []struct {
		rule      string
		durations []base.Time
		percent   int64
		want      base.Time
	}{
		{"no commit has no latency", nil, 50, 0},
		{"the rank is rounded up", []base.Time{30, 10, 20}, 50, 20},
		{"a whole rank is not rounded", []base.Time{40, 10, 30, 20}, 50, 20},
		{"zeros count", []base.Time{0, 0, 9}, 50, 0},
		{"p99 ignores one of 100", append(ones(99), 7), 99, 1},
		{"p99 does not ignore one of 99", append(ones(98), 7), 99, 7},
		{"three digits are exact", []base.Time{999}, 100, 999},
		{"less than half is rounded down", []base.Time{123_499}, 100, 123_000},
		{"half is rounded up", []base.Time{1005}, 100, 1010},
	} {
		var h client.Histogram
		for _, d := range c.durations {
			h.Add(d)
		}
		if got := h.Percentile(c.percent); got != c.want {
			t.Errorf("%s: got %d, want %d", c.rule, got, c.want)
		}
	}
}

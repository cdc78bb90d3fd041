package database

import (
	"testing"
	"time"
)

func TestTraceIsPausedOnlyUnderSharedLoad(t *testing.T) {
	const us = time.Microsecond
	for _, tc := range []struct {
		name       string
		state      tracing
		conns      int
		held, free time.Duration // by each statement, and between two
		want       bool
	}{
		{"busy", tracing{}, 2, 50 * us, 50 * us, true},
		{"one connection", tracing{}, 1, 50 * us, 50 * us, false},
		{"few long statements", tracing{}, 2, 5000 * us, 0, false},
		{"moderate", tracing{}, 2, 10 * us, 90 * us, false},
		{"moderate after busy", tracing{isPaused: true}, 2, 10 * us, 90 * us, true},
		{"quiet after busy", tracing{isPaused: true}, 2, 10 * us, 990 * us, false},
		{"after a command", tracing{isNeeded: true}, 2, 50 * us, 50 * us, false},
	} {
		conns, clk, state := make([]Conn, tc.conns), clock{lockedAt: time.Unix(1, 0)}, tc.state
		state.startWindow(&clk)
		for n := range int(3 * loadWindow / (tc.held + tc.free)) {
			clk.lockedAt, clk.totalFree = clk.lockedAt.Add(tc.held+tc.free), clk.totalFree+tc.free
			state.isPaused = state.mayPause(&conns[n%tc.conns], &clk)
		}
		if state.isPaused != tc.want {
			t.Errorf("%s: paused is %t", tc.name, state.isPaused)
		}
	}
}

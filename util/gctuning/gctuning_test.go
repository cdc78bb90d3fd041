package gctuning

import (
	"runtime/debug"
	"testing"
)

func expectPercent(t *testing.T, want int) {
	t.Helper()
	got := debug.SetGCPercent(want)
	if got != want {
		t.Errorf("the percentage is %d, want %d", got, want)
	}
}

func TestUsesEndInAnyOrder(t *testing.T) {
	t.Setenv("GOGC", "")
	defer debug.SetGCPercent(debug.SetGCPercent(77))
	endServer := Use(Server)
	endPressure := Use(ServerUnderPressure)
	endCheck := Use(LargeCheck)
	endPressure()
	expectPercent(t, LargeCheck.percent)
	endCheck()
	expectPercent(t, Server.percent)
	endServer()
	expectPercent(t, 77)
}

func TestEnvironmentComesFirst(t *testing.T) {
	t.Setenv("GOGC", "77")
	defer debug.SetGCPercent(debug.SetGCPercent(77))
	defer Use(LargeCheck)()
	expectPercent(t, 77)

	const usersLimit = 1 << 30
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(usersLimit))
	for asked, want := range map[int64]int64{2 * usersLimit: usersLimit, usersLimit / 2: usersLimit / 2} {
		end := LimitMemory(asked)
		if got := debug.SetMemoryLimit(-1); got != want {
			t.Errorf("after asking for %d, the limit is %d, want %d", asked, got, want)
		}
		end()
	}
}

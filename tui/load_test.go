package tui

import (
	"os"
	"reflect"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

func (s *harness) loadFrames(n int) *harness {
	for range n {
		s.send(loadTick{})
	}
	return s
}

func (s *harness) mustShow(words ...string) {
	s.t.Helper()
	for _, w := range words {
		if !strings.Contains(s.screen(), w) {
			s.t.Fatalf("%q is not on the screen:\n%s", w, s.screen())
		}
	}
}

// Keys pressed during a LOAD are journaled, so BACK and SAVE reproduce the same cluster.
func TestKeysDuringLoad(t *testing.T) {
	testsize.NeedFull(t)
	s := newHarness(t, "", 80, 24)
	t.Chdir(t.TempDir())
	s.press(":SET latency 1ms 3ms; LOAD transfer FOR 6s RETRY 2", "enter").loadFrames(20)
	s.mustShow("commits per second", "1s of 6s")
	s.press("space").loadFrames(5).mustShow("1s of 6s", "paused")
	s.press("space", "2", "K", "enter").loadFrames(10).mustShow("▲ 1.01s KILL n2", "DOWN")
	s.press(":RESET", "enter").mustShow("RESET cannot run during a LOAD")
	s.press("R").loadFrames(10).press("esc").loadFrames(1).mustShow("RECOVER n2", "2.01s of 6s")
	want := s.m.world.Sessions.Cluster().VersionViews("")
	s.press("esc").mustShow("a/load/")

	s.press(":PUT x 1; BACK; SAVE run.kv", "enter")
	saved, _ := os.ReadFile("run.kv")
	replayed := newHarness(t, string(saved), 80, 24).press("g").loadFrames(300)
	for _, s := range []*harness{s, replayed} {
		if !reflect.DeepEqual(want, s.m.world.Sessions.Cluster().VersionViews("")) {
			t.Errorf("the data differs after replaying\n%s", saved)
		}
	}
}

func TestQuitDuringPausedLoad(t *testing.T) {
	s := newHarness(t, "LOAD hot FOR 100h\n", 60, 16).press("space").loadFrames(1).
		press("space", "q").loadFrames(1)
	if !s.quit {
		t.Error(s.screen())
	}
}

package tui

import (
	"fmt"
	"slices"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/session/live"
)

// newClass returns a server with a password, on a screen of 80x24.
func newClass(t *testing.T, terminals ...string) *fakeServer {
	f := newFakeServer(t)
	live.SetAccess(f.m.world.served, live.Access{HasPassword: true})
	f.send(tea.WindowSizeMsg{Width: 80, Height: 24})
	for _, name := range terminals {
		f.join(name)
	}
	return f
}

func (f *fakeServer) join(name string) *harness {
	f.sess.Tooling().AddSession(name)
	f.sess.Tooling().MarkTerminal(name)
	f.terminals = slices.Insert(f.terminals, 0, live.Connection{Session: name, IsTerminal: true})
	return f.serve("")
}

// wait lets time pass, and refreshes the dashboard.
func (f *fakeServer) wait(d time.Duration) *harness {
	now := f.m.now().Add(d)
	f.m.now = func() time.Time { return now }
	if _, cmd := f.outer.Update(refreshTick{}); f.m.isQuitting {
		f.runCmd(cmd)
	}
	return f.harness
}

func TestServerOfAClassCountsDownToItsStop(t *testing.T) {
	const warning = "2 terminals connected: the server stops in 5 s"
	for _, keys := range [][]string{{"q"}, {"ctrl+c"}, {"?", "q"}, {"@", "q"}, {":", "ctrl+c"}} {
		f := newClass(t, "eve", "joe")
		f.press(keys...).shows(warning).press("esc").hides("stops in")
		f.wait(time.Minute)
		checkRule(t, fmt.Sprint(keys, " and esc quit"), f.quit, false)

		f.press("ctrl+c")
		if !f.m.isStopping() { // it has closed the list
			f.press("ctrl+c")
		}
		f.press("y", "enter", "joe: KILL n2", "enter", "space").paste("KILL n2\n").shows(warning)
		hasActed := len(f.sess.DeadNodes()) > 0 || isClusterPaused(f.sess) || f.m.prompt.isOpen
		checkRule(t, "ignored keys have acted", hasActed, false)
		f.wait(stopDelay - time.Millisecond).shows("stops in 1 s")
		checkRule(t, "has quit early", f.quit, false)
		f.wait(time.Millisecond)
		checkRule(t, "has quit in time", f.quit, true)
	}
	for _, second := range []string{"q", "ctrl+c"} {
		checkRule(t, "q and "+second+" quit", newClass(t, "eve").press("q", second).quit, true)
	}
	tiny := newClass(t, "eve")
	tiny.send(tea.WindowSizeMsg{Width: 60, Height: 5})
	tiny.press("q").shows("1 terminal connected")
}

func TestOtherServersStopAtOnce(t *testing.T) {
	checkRule(t, "with only SQL clients", newClass(t).serve("").press("q").quit, true)
	checkRule(t, "without a password", newFakeServer(t).join("eve").press("q").quit, true)
}

func TestServerShowsTheNewestTerminalAndCountsAll(t *testing.T) {
	for _, theme := range []string{"dark", "large"} {
		f := newClass(t)
		f.m.chooseTheme(theme)
		for i := 1; i <= 25; i++ {
			name := fmt.Sprint("student", i)
			f.join(name).shows(name+" ", fmt.Sprint(" ", i, " terminal"))
			if i > 10 {
				f.serve(name + ": BEGIN; LOCK k")
			}
			if i%5 == 0 {
				f.press(":RECOVER n2", "enter").shows("RECOVER n2")
			}
		}
	}
}

func TestWaitNamesTheTerminalOfTheHolder(t *testing.T) {
	f := newClass(t, "eve", "joe", "kim")
	f.serve("eve: BEGIN; LOCK k\njoe: BEGIN; LOCK k\nkim: BEGIN; LOCK k").shows("waits for k: T1 of eve holds it")
	f.serve("eve: COMMIT").shows("waits for k: T2 of joe holds it").hides("T1 of eve")
}

func TestHelpLooksAtTheNetworkAgain(t *testing.T) {
	f, host := newClass(t), "campus"
	invite := func() (string, []string) { return "postgres://" + host, []string{"connect " + host} }
	live.SetAccess(f.m.world.served, live.Access{Invite: invite})
	f.press("?").shows("postgres://campus", "connect campus").press("esc")
	host = "hotspot"
	f.press("?").shows("postgres://hotspot", "connect hotspot").hides("campus")
}

package tui

import (
	"slices"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"conclave/tui/scene"
	"conclave/tui/style"
)

// animatedDashboard returns a dashboard with colour in which the next step delivers a PREPARE. The
// test must send the frame ticks itself.
func animatedDashboard(t *testing.T) (m *model, press func(string) tea.Cmd) {
	s := newHarness(t, latencyScript, 120, 40)
	s.pressUntil("n", "PREPARE")
	m = s.m
	m.profile, m.styles = style.True, style.New("dark", style.True)
	return m, func(key string) tea.Cmd {
		_, cmd := m.Update(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(key)})
		return cmd
	}
}

func TestSceneChangesAfterAnimation(t *testing.T) {
	m, press := animatedDashboard(t)
	before, now := m.scene, m.scene.Now
	m.Update(press("n")())
	if m.playback.animation == nil || m.scene != before {
		t.Fatal("the new scene is shown before the animation")
	}
	frames, first := 0, m.View()
	for ; m.playback.animation != nil; frames++ {
		if frames > 100 {
			t.Fatal("the animation does not end")
		}
		if frames == 1 && m.View() == first {
			t.Error("the second frame equals the first")
		}
		m.Update(frameTick{})
	}
	if frames < 3 || m.scene == before || m.scene.Now <= now || m.ui.Ahead != nil {
		t.Errorf("after %d frames the time is %v; it was %v before", frames, m.scene.Now, now)
	}
}

func TestKeyEndsAnimation(t *testing.T) {
	m, press := animatedDashboard(t)
	before := m.scene
	m.Update(press("n")())
	press("l")
	if m.playback.animation != nil || m.scene == before || m.ui.Focus.Item != 1 {
		t.Error("the key did not end the animation and take effect")
	}
	m.Update(frameTick{}) // a stale tick must be ignored
}

func TestNoAnimationWithoutColour(t *testing.T) {
	m, press := animatedDashboard(t)
	m.styles = style.New("plain", style.True)
	before := m.scene
	m.Update(press("n")())
	if m.playback.animation != nil || m.scene == before {
		t.Error("the plain theme is animated")
	}
	if strings.Contains(m.View(), "\x1b") {
		t.Error("the plain theme has escape sequences")
	}
}

func TestWhichMessagesAreAnimated(t *testing.T) {
	inFlight := []scene.Message{{ID: 1, From: "n1", To: "n2"}, {ID: 2, From: "n1", To: "n1"}}
	for name, c := range map[string]struct {
		passed time.Duration
		after  scene.Network
		ids    []uint64
		moves  bool
	}{
		"both arrive":                    {0, scene.Network{Last: inFlight}, []uint64{1, 2}, true},
		"a message to self stays put":    {0, scene.Network{Messages: inFlight[:1], Last: inFlight[1:]}, []uint64{2}, false},
		"time passes without an arrival": {1, scene.Network{Messages: inFlight}, nil, true},
		"the user goes back":             {-1, scene.Network{Last: inFlight}, nil, false},
	} {
		before := scene.Scene{Now: 5, Network: scene.Network{Messages: inFlight}}
		ids, moves := arrivingMessages(&before, &scene.Scene{Now: 5 + c.passed, Network: c.after})
		if !slices.Equal(ids, c.ids) || moves != c.moves {
			t.Errorf("%s: %v arrive, and moves is %v", name, ids, moves)
		}
	}
}

func TestPlayingLineMovesTheMessageThatArrivesNext(t *testing.T) {
	s := newHarness(t, "", 80, 24).paste("DELAY n1 n2 9ms; DELAY n1 n3 4ms\n")
	s.m.profile, s.m.styles = style.True, style.New("dark", style.True)
	ahead := s.start("MSET joe 1 zoe 1", 0).m.ui.Ahead
	if ahead == nil || ahead.Now != 4*time.Millisecond || !slices.Equal(ahead.Arriving, []uint64{2}) {
		t.Errorf("the screen moves on to %+v, want m2 at 4ms", ahead)
	}
}

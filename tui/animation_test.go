package tui

import (
	"strings"
	"testing"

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

// Such a message is drawn in one place, so an animation would only delay the key.
func TestNoAnimationOfMessageToSelf(t *testing.T) {
	for to, want := range map[string]bool{"n1": false, "n2": true} {
		var before, after scene.Scene
		before.Network.Messages = []scene.Message{{ID: 1, From: "n1", To: to}}
		after.Network.Last = before.Network.Messages
		if _, moves := arrivingMessages(&before, &after); moves != want {
			t.Errorf("from n1 to %s: moves is %v", to, moves)
		}
	}
}

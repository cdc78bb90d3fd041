package screen

import (
	"testing"

	"conclave/engine/view"
	"conclave/tui/internal/scene"
)

func TestMarginFits(t *testing.T) {
	for _, c := range []struct {
		isSelected bool
		width      int
		want       string
	}{
		{false, 7, "main T1"},
		{false, 6, "T1"},
		{true, 9, "[main T1]"},
		{true, 8, "[T1]"},
		{true, 3, ""},
	} {
		m := margin{forms: []string{"main T1", "T1"}, isSelected: c.isSelected}
		if got := m.fit(c.width); got != c.want {
			t.Errorf("%+v in %d columns is %q, want %q", m, c.width, got, c.want)
		}
	}
}

func TestMessageLabelFits(t *testing.T) {
	labels := view.ListOf("PREPARE T4", "PREPARE")
	m := message{
		Message: &scene.Message{Words: "PREPARE bob T4", Labels: labels, Fate: scene.Lost},
	}
	for w, want := range map[int]string{
		20: "PREPARE bob T4, lost",
		19: "PREPARE T4, lost",
		15: "PREPARE, lost",
		12: "PREPARE T4",
		9:  "PREPARE",
	} {
		if got := m.label(w); got != want {
			t.Errorf("the label in %d cells is %q, want %q", w, got, want)
		}
	}
}

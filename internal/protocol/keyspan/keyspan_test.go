package keyspan

import "testing"

func TestRewrite(t *testing.T) {
	for text, want := range map[string]string{
		"[room, roon) @4":              "room* @4",
		"read [a/, a0) read [, j)":     "read a/* read before j",
		"[bank/s, bank0), epoch 1":     "bank/* from bank/s, epoch 1",
		"[j, s) [s, ) [, ) [a, a\x00)": "from j, before s from s all a",
		"[1, 2]":                       "[1, 2]",
		"f(x) [y)":                     "f(x) [y)",
	} {
		if got := Rewrite(text); got != want {
			t.Errorf("Rewrite(%q) = %q, want %q", text, got, want)
		}
	}
}

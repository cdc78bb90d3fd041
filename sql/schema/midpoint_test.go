package schema

import (
	"math/rand/v2"
	"testing"
)

// A reverse walk ends only if each midpoint is inside its span, or at its end.
func TestMidpoint(t *testing.T) {
	for span, want := range map[[2]string]string{
		{"t/1", "t/9"}: "t/5", {"t/1", "t0"}: "t/5", {"t/0", "t/z"}: "t/5", {"t/a", "t/e"}: "t/c",
		{"t/", "t0"}: "t/O", {"t/1", "t/2"}: "t/1O", {"t/19", "t/2"}: "t/19O", {"t/:", "t/z"}: "t/Z",
		{"t/", "t/!"}: "t/!", {"t/\x00", "t/#"}: "t/!", {"t/é", "t/ü"}: "t/éO", {"t/~", "t0"}: "t/~O",
		{"t/1a", "t/2c"}: "t/1p", {"t/1~a", "t/2~c"}: "t/1~p",
	} {
		if got := Midpoint(Span{From: span[0], To: span[1]}); got != want {
			t.Errorf("%q: got %q, want %q", span, got, want)
		}
	}
	random := rand.New(rand.NewPCG(1, 1))
	draw := func() (key string) {
		for range random.IntN(4) {
			key += []string{"\x00", " ", "!", "/", "0", "1", "9", ":", "a", "~", "é"}[random.IntN(11)]
		}
		return key
	}
	for range 5000 {
		a, b := draw(), draw()
		span := Span{From: min(a, b), To: max(a, b)}
		if got := Midpoint(span); a != b && (got <= span.From || got > span.To) {
			t.Fatalf("%q: got %q", span, got)
		}
	}
}

package server

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestSlowCheckIsAnnounced(t *testing.T) {
	for _, c := range []struct {
		opts Options
		took time.Duration
		want string
	}{
		{Options{Check: "own"}, 1999 * time.Millisecond, ""},
		{Options{Check: "own"}, 2001 * time.Millisecond,
			"conclave: checking the history at level own; another Ctrl-C quits without a verdict\n"},
		{Options{Check: "own", Command: []string{"true"}}, time.Minute,
			"conclave: checking the history at level own; Ctrl-C quits without a verdict\n"},
		{Options{}, time.Minute, ""},
	} {
		// The clock of package synctest is virtual, so no real time passes.
		synctest.Test(t, func(t *testing.T) {
			var output strings.Builder
			done := announceSlowCheck(&output, c.opts)
			<-time.After(c.took)
			done()
			<-time.After(time.Hour)
			if output.String() != c.want {
				t.Errorf("after %v: got %q, want %q", c.took, output.String(), c.want)
			}
		})
	}
}

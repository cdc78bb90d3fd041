package terminal

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

const narrowReply, wideReply = "\x1b[1;2R", "\x1b[1;3R"

func TestSymbolWidthReplies(t *testing.T) {
	for _, c := range []struct {
		name   string
		delay  time.Duration
		pieces []string
		isWide bool
	}{
		{"narrow", 0, []string{"a" + narrowReply + whiteReply + attributesReply + "b"}, false},
		{"wide", 0, []string{"a" + wideReply + whiteReply + attributesReply + "b"}, true},
		{"late", time.Minute, []string{"a", wideReply + "b"}, true},
		{"byte by byte", 50 * time.Millisecond, strings.Split(wideReply+"ab", ""), true},
		{"silent", 0, []string{"ab"}, false},
	} {
		for _, read := range []func(*keyboard) string{promptInput, dashboardInput} {
			synctest.Test(t, func(t *testing.T) {
				term := &Terminal{keys: slowKeyboard(c.delay, c.pieces...)}
				numReports := 0
				term.QuerySymbolWidth(func() { numReports++ })
				term.QueryBackground(func(bool) {})
				input := read(term.keys)
				synctest.Wait()
				// A second dashboard gets the answer too.
				term.QuerySymbolWidth(func() { numReports++ })
				synctest.Wait()
				if input != "ab" || (numReports == 2) != c.isWide || numReports == 1 {
					t.Errorf("%s: the input is %q, after %d reports", c.name, input, numReports)
				}
			})
		}
	}
}

// Alt-F3 sends the bytes of wideReply.
func TestKeyAfterTheRepliesIsNoReply(t *testing.T) {
	for _, replies := range []string{narrowReply, attributesReply} {
		synctest.Test(t, func(t *testing.T) {
			term := &Terminal{keys: slowKeyboard(time.Second, replies, wideReply)}
			term.QuerySymbolWidth(func() { t.Errorf("after %q, the key counts as a reply", replies) })
			term.QueryBackground(func(bool) {})
			dashboardInput(term.keys)
		})
	}
}

func TestUnansweredSymbolWidthDelaysNoExit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		term := &Terminal{keys: slowKeyboard(time.Hour, "a"), modes: &modes{}}
		term.QuerySymbolWidth(func() {})
		time.Sleep(widthTimeout)
		start := time.Now()
		term.Close()
		if waited := time.Since(start); waited > 0 {
			t.Errorf("Close took %v", waited)
		}
		promptInput(term.keys)
	})
}

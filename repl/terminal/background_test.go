package terminal

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

const whiteReply, attributesReply = "\x1b]11;rgb:ffff/ffff/ffff\x1b\\", "\x1b[?62;4c"

func TestBackgroundReplies(t *testing.T) {
	byteByByte := strings.Split(whiteReply+attributesReply+"ab", "")
	for _, c := range []struct {
		name    string
		delay   time.Duration
		pieces  []string
		isLight string
	}{
		{"at once", 0, []string{whiteReply + attributesReply + "ab"}, "true"},
		{"late", time.Minute, []string{"a" + whiteReply + "b", attributesReply}, "true"},
		{"byte by byte", 50 * time.Millisecond, byteByByte, "true"},
		{"cream, with BEL", 0, []string{"a\x1b]11;rgb:fd/f6/e3\ab"}, "true"},
		{"blue", 0, []string{"a\x1b]11;rgba:0000/0000/ffff/ffff\ab"}, "false"},
		{"not a colour", 0, []string{"a\x1b]11;?\ab"}, ""},
		{"only attributes", 0, []string{"a" + attributesReply + "b"}, ""},
	} {
		for _, read := range []func(*keyboard) string{promptInput, dashboardInput} {
			synctest.Test(t, func(t *testing.T) {
				term := &Terminal{keys: slowKeyboard(c.delay, c.pieces...)}
				reported := ""
				term.QueryBackground(func(isLight bool) { reported += fmt.Sprint(isLight) })
				input := read(term.keys)
				synctest.Wait()
				if input != "ab" || reported != c.isLight {
					t.Errorf("%s: the input is %q, and isLight is %q", c.name, input, reported)
				}
			})
		}
	}
}

func TestCloseWaitsOnlyWhileAReplyIsDue(t *testing.T) {
	const delay = replyTimeout * 2 / 3
	for reply, want := range map[string]time.Duration{
		whiteReply + attributesReply: delay, attributesReply: delay, "": replyTimeout,
	} {
		synctest.Test(t, func(t *testing.T) {
			term := &Terminal{keys: slowKeyboard(delay, "a"+reply, "b"), modes: &modes{}}
			start := time.Now()
			term.QueryBackground(func(bool) {})
			term.Close()
			waited := time.Since(start)
			if input := promptInput(term.keys); waited != want || input != "ab" {
				t.Errorf("%q: Close took %v, and left %q", reply, waited, input)
			}
		})
	}
}

func TestReleaseLeavesNoReplyForTheShell(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := slowKeyboard(time.Second, whiteReply+attributesReply)
		term := &Terminal{keys: k, modes: &modes{plain: true}}
		_, release := term.Keys()
		term.QueryBackground(func(bool) {})
		release()
		if rest, _ := io.ReadAll(k.src); len(rest) > 0 {
			t.Errorf("the shell reads %q", rest)
		}
		promptInput(k)
	})
}

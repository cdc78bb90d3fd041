package tui

import (
	"io"
	"strings"
	"syscall"
	"testing"
	"testing/iotest"
)

func TestDashboardQuitsWhenItsKeyboardIsGone(t *testing.T) {
	for _, end := range []error{io.EOF, syscall.EIO} {
		numQuits := 0
		keys := io.MultiReader(strings.NewReader("n"), iotest.ErrReader(end))
		typed, err := io.ReadAll(quitAtEnd{keys: keys, quit: func() { numQuits++ }})
		if string(typed) != "n" || err != nil || numQuits != 1 {
			t.Errorf("after %v: read %q with the error %v, and quit %d times", end, typed, err, numQuits)
		}
	}
}

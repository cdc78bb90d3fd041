package tty

import (
	"errors"
	"os"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/windows"
)

// The names under which a process opens its console.
const InputName, OutputName = "CONIN$", "CONOUT$"

// LookupEnv is os.LookupEnv, except for TERM, which Windows does not set. Asking for TERM makes the
// console interpret escape sequences. The result is "dumb" if it cannot, as before Windows 10.
func LookupEnv(name string) (string, bool) {
	value, isSet := os.LookupEnv(name)
	switch {
	case name != "TERM" || value == "dumb":
		return value, isSet
	case !enableEscapeSequences():
		return "dumb", true
	case value == "":
		return "xterm-256color", true
	}
	return value, true
}

var restore atomic.Pointer[func()]

// enableEscapeSequences reports whether it has succeeded. The classic console ignores sequences by
// default. DISABLE_NEWLINE_AUTO_RETURN is cleared, since the program ends its lines with \n alone.
var enableEscapeSequences = sync.OnceValue(func() bool {
	screen, err := os.OpenFile(OutputName, os.O_RDWR, 0) // stays open for restore
	var saved uint32
	if err != nil || windows.GetConsoleMode(windows.Handle(screen.Fd()), &saved) != nil {
		return false
	}
	set := func(mode uint32) error { return windows.SetConsoleMode(windows.Handle(screen.Fd()), mode) }
	undo := func() { _ = set(saved) }
	restore.Store(&undo)
	return set(saved&^windows.DISABLE_NEWLINE_AUTO_RETURN|windows.ENABLE_PROCESSED_OUTPUT|
		windows.ENABLE_WRAP_AT_EOL_OUTPUT|windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING) == nil
})

// Restore gives the console its original output mode. Call it just before the process exits.
func Restore() {
	if undo := restore.Load(); undo != nil {
		(*undo)()
	}
}

// IsClosedPipe reports whether a write has failed because the pipe has no reader.
func IsClosedPipe(err error) bool {
	return errors.Is(err, windows.ERROR_NO_DATA) || errors.Is(err, windows.ERROR_BROKEN_PIPE) ||
		errors.Is(err, windows.ERROR_PIPE_NOT_CONNECTED)
}

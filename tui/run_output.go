package tui

import (
	"bytes"
	"os"
	"runtime"
)

// terminalOutput is the terminal as Bubble Tea sees it. Bubble Tea writes each frame in one call.
type terminalOutput struct{ *os.File }

func (o terminalOutput) Write(frame []byte) (int, error) {
	output := unpackVerbatimRows(restoreBlanks(frame))
	// Except on Windows, the renderer of a program without an input terminal assumes that a newline also returns
	// the carriage. After `stty -onlcr` or `stty raw`, it does not.
	if runtime.GOOS != "windows" {
		output = bytes.ReplaceAll(output, []byte("\n"), []byte("\r\n"))
	}
	if _, err := o.File.Write(output); err != nil {
		return 0, err
	}
	return len(frame), nil
}

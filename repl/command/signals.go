//go:build !js

package command

import (
	"os"

	"conclave/util/osfile/signals"
)

// TerminatingSignals returns the signals that a command should catch in order to end cleanly: Ctrl-C,
// SIGTERM and SIGHUP. SIGHUP is left out if the process was started with it ignored, as by nohup.
func TerminatingSignals() []os.Signal { return signals.Terminating() }

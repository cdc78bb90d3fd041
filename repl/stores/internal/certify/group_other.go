//go:build !unix

package certify

import (
	"os"
	"os/exec"
)

// Without process groups, only the command itself is killed, and not its children.

func setProcessGroup(*exec.Cmd) {}

func killProcessGroup(leader *os.Process) {
	_ = leader.Kill() // it fails only if the process has ended
}

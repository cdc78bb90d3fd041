//go:build !windows

package child

import "os/exec"

// Shell returns the words that run a line in the system's shell.
func Shell(line string) []string { return []string{"sh", "-c", line} }

func setCommandLine(*exec.Cmd) {}

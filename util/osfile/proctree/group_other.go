//go:build !unix && !windows

package proctree

import (
	"errors"
	"os/exec"
)

// group is never created, because a browser has no processes.
type group struct{}

func startGroup(*exec.Cmd) (*group, error) { return nil, errors.ErrUnsupported }

func (*group) terminate()     {}
func (*group) kill()          {}
func (*group) release()       {}
func (*group) observe() Usage { return Usage{} }
func (*group) isEmpty() bool  { return true }

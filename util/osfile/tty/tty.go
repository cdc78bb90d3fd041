//go:build !windows

// Package tty hides how the terminal and the standard streams of Windows differ from those of Unix.
package tty

import (
	"errors"
	"os"
	"syscall"
)

// The names under which a process opens its terminal.
const InputName, OutputName = "/dev/tty", "/dev/tty"

// LookupEnv is os.LookupEnv. On Windows, it also supplies TERM.
func LookupEnv(name string) (string, bool) { return os.LookupEnv(name) }

// Restore undoes what LookupEnv has done to a Windows console.
func Restore() {}

// IsClosedPipe reports whether a write has failed because the pipe has no reader.
func IsClosedPipe(err error) bool { return errors.Is(err, syscall.EPIPE) }

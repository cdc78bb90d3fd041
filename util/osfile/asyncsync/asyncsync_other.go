//go:build !linux || !(amd64 || arm64)

package asyncsync

// Enable reports false: this system has no asynchronous syncs.
func Enable() bool { return false }

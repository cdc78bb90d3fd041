package grade

import (
	"syscall"
	"time"
)

// processorTime returns the user and system time that this process has used.
func processorTime() time.Duration {
	var creation, exit, kernel, user syscall.Filetime
	process, _ := syscall.GetCurrentProcess()                              // a constant handle
	_ = syscall.GetProcessTimes(process, &creation, &exit, &kernel, &user) // fails only for an invalid handle
	return durationOf(kernel) + durationOf(user)
}

func durationOf(t syscall.Filetime) time.Duration {
	const unit = 100 * time.Nanosecond
	return time.Duration(int64(t.HighDateTime)<<32|int64(t.LowDateTime)) * unit
}

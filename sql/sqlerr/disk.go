package sqlerr

import (
	"runtime"
	"syscall"

	"conclave/engine/view"
)

// Windows reports these errors instead of ENOSPC.
const errorHandleDiskFull, errorDiskFull = syscall.Errno(39), syscall.Errno(112)

// DiskState returns the SQLSTATE of an error that a failed disk has caused, or "". Unlike
// those of class 40, it does not ask the client to retry.
func DiskState(e *view.Error) string {
	switch {
	case e.Cause == nil || e.Kind != view.ErrUnavailable && e.Kind != view.ErrOutcomeUnknown:
		return ""
	case e.Cause == syscall.ENOSPC || e.Cause == syscall.EDQUOT:
		return DiskFull
	case runtime.GOOS == "windows" && (e.Cause == errorDiskFull || e.Cause == errorHandleDiskFull):
		return DiskFull
	}
	return IOError
}

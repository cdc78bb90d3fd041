package errcode

import "conclave/engine/view"

// Matches reports whether code is the code of a sentinel error of the engine. BUSY is that of both
// ErrBusy and ErrWaiting.
func Matches(code string, sentinel error) bool {
	if sentinel == view.ErrAnomaly { // only Verify returns it, so Of has no use for it
		return code == Anomaly
	}
	for _, c := range engineCodes {
		if c.kind == sentinel {
			return c.code == code
		}
	}
	return false
}

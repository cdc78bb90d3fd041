package result

import "conclave/engine/errcode"

// Is makes errors.Is(r.Error, engine.ErrConflict) and the like work: an error matches the sentinel of
// its Code. BUSY matches both engine.ErrBusy and engine.ErrWaiting. A nil *Error matches nothing.
func (e *Error) Is(target error) bool { return e != nil && errcode.Matches(e.Code, target) }

package warning

import "conclave/internal/verdict"

// ForLimit returns the warning that states a limit of a verdict. It has no fix.
func ForLimit(limit verdict.Limit) Warning {
	return Warning{Code: limit.Code(), Message: limit.Message()}
}

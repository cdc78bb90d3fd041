package warning

import "conclave/explain/verdict"

// ForLimit returns the warning that states a limit of a verdict. It has no fix.
func ForLimit(limit verdict.Limit) Warning {
	return Warning{Code: limit.Code(), Message: limit.Message()}
}

// LimitsOfSet returns the limits among the warnings of a SET.
func LimitsOfSet(set verdict.Statement, warnings []Warning) (limits []verdict.Limit) {
	for _, w := range warnings {
		if w.Code == verdict.CodeNotChecked || w.Code == verdict.CodeNoEffect {
			limits = append(limits, verdict.OfSet{Set: set, Warning: verdict.Warning{Code: w.Code, Message: w.Message}})
		}
	}
	return limits
}

package verdict

import (
	"fmt"

	"conclave/util/text/phrase"
)

// This file has the limits that only `conclave race` has.

// UncopiedSettings means that the scratch database lacks settings of the database that --upstream names.
type UncopiedSettings struct {
	noEffect
	Database string
	Settings []string // only their names, because a value can be a secret
}

// Message implements Limit.
func (l UncopiedSettings) Message() string {
	return fmt.Sprintf("the commands ran in a scratch database, which lacks the %s %s of database %s",
		phrase.Form(len(l.Settings), "setting"), phrase.And(l.Settings), l.Database)
}

// PreemptionBound means that --preemptions has excluded schedules.
type PreemptionBound struct {
	notChecked
	Preemptions int
}

// Message implements Limit.
func (l PreemptionBound) Message() string {
	return "schedules with more than " + phrase.Count(l.Preemptions, "preemption") + " were not tried"
}

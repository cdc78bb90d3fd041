package race

import (
	"fmt"
	"time"
)

// budget is what --time-limit and --run-limit allow one search. A limit of 0 is none.
type budget struct {
	time  time.Duration
	runs  int
	start time.Time
}

// firstPart returns the two thirds of the budget that the schedules with one preemption may use.
func (b budget) firstPart() budget {
	b.time -= b.time / 3
	b.runs -= b.runs / 3
	return b
}

func (b budget) isOutOfRuns(runs int) bool { return b.runs > 0 && runs >= b.runs }

// isSpent reports whether a search that has made some runs must end.
func (b budget) isSpent(runs int) bool {
	isOutOfTime := b.time > 0 && time.Since(b.start) > b.time
	return isOutOfTime || b.isOutOfRuns(runs)
}

// describeEnd says which limit has ended a search.
func (b budget) describeEnd(runs int) string {
	if b.isOutOfRuns(runs) {
		return fmt.Sprintf("The run limit of %d has ended the search. Serial runs and the runs that judge or confirm a "+
			"finding may exceed it. --run-limit allows more.", b.runs)
	}
	return fmt.Sprintf("The time limit of %v has ended the search. --time-limit allows more.", b.time)
}

package background

import (
	"maps"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/repl/saga"
)

// LoadSagas replaces the cached saga records with those among pairs, the keys under saga.Key("").
// On a real database or a data folder they include the sagas of other processes.
func (r *Runner) LoadSagas(pairs []engine.Pair) {
	r.sagas = map[string]saga.Record{}
	for _, p := range pairs {
		if record, ok := saga.Parse(p.Value); ok {
			r.sagas[strings.TrimPrefix(p.Key, saga.Key(""))] = record
		}
	}
}

// RestartDeadlines schedules the expiry of the unfinished sagas that LoadSagas has found in a data
// folder. Virtual time begins again in each run, so the time that had passed is subtracted from each
// deadline. A compensation that had begun continues at once.
func (r *Runner) RestartDeadlines() {
	elapsed, carried := r.cluster.Tooling().StoredClock()
	moved := map[uint64]int64{}
	for _, name := range slices.Sorted(maps.Keys(r.sagas)) {
		record := r.sagas[name]
		d := deadlineOf(name, record)
		switch {
		case record.Timeout == 0 || record.State.Over():
		case record.State == saga.Open:
			version, _ := r.cluster.NewestVersion(saga.Key(name))
			at, isCarried := carried[version.CommitTS]
			if !isCarried { // the last run has written the record
				at = int64(record.Deadline)
			}
			// After a crash, elapsed can be earlier than the start of the saga.
			at = min(max(at-elapsed, 0), int64(r.now()+record.Timeout))
			moved[version.CommitTS] = at
			r.deadlines.move(d, time.Duration(at))
		default:
			d.at = r.now()
			r.deadlines.add(d)
		}
	}
	r.cluster.Tooling().RestartClock(moved)
	r.Host.SetAlarm()
}

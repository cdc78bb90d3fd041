package background

import (
	"maps"
	"slices"
	"strings"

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
// folder. Virtual time begins again in each run, so their periods do too. A compensation that had
// begun continues at once.
func (r *Runner) RestartDeadlines() {
	for _, name := range slices.Sorted(maps.Keys(r.sagas)) {
		record := r.sagas[name]
		d := deadlineOf(name, record)
		switch {
		case record.Timeout == 0 || record.State.Over():
		case record.State == saga.Open:
			r.deadlines.move(d, r.now()+record.Timeout)
		default:
			d.at = r.now()
			r.deadlines.add(d)
		}
	}
	r.Host.SetAlarm()
}

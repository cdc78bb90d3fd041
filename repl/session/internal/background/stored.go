package background

import (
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

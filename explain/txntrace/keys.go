package txntrace

import (
	"maps"
	"slices"

	"conclave/engine"
	"conclave/explain/recordtext"
)

// KeysOf returns the keys that occur in a trace, each once and formatted by format. An explanation
// that has to cut a key tells it from these.
func KeysOf(trace []engine.TraceView, format func(key string) string) []string {
	isUsed := map[string]bool{}
	for i := range trace {
		isUsed[trace[i].Key()] = true
		for key := range recordtext.Keys(&trace[i].Payload) {
			isUsed[key] = true
		}
	}
	delete(isUsed, "")
	keys := slices.Sorted(maps.Keys(isUsed))
	for i, key := range keys {
		keys[i] = format(key)
	}
	return keys
}

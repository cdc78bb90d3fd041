package check

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"conclave/internal/lab/wire"
	"conclave/util/text/phrase"
)

// variety has the distinct values of each field, by the field's description.
type variety map[string]map[string]bool

// add adds the fields of a value. The value of an object is its set of keys.
func (v variety) add(owner string, path []string, value any) {
	if object, isObject := value.(map[string]any); isObject {
		for key, field := range object {
			v.add(owner, append(path, key), field)
		}
		value = slices.Sorted(maps.Keys(object))
	}
	name := owner
	if len(path) > 0 {
		name = fmt.Sprintf("the field %.60q of %s", strings.Join(path, "."), owner)
	}
	if v[name] == nil {
		v[name] = map[string]bool{}
	}
	v[name][wire.Encode(value)] = true
}

// minGrowth is the fewest values of a field, or records of a log, that count as growth.
const minGrowth = 100

// blameGrowth returns the failure of a search that reached a limit too early. It names the field
// with the most distinct values, or the log if that has more records than any field has values.
// It returns nil if nothing grows.
func (m *model) blameGrowth() *Failure {
	v := variety{}
	for _, state := range m.states.values {
		v.add("the state", nil, wire.Decode(state))
	}
	for _, msg := range m.messages.values {
		v.add("a message", nil, wire.Decode(msg.body))
	}
	for _, record := range m.records.values {
		v.add("a record", nil, wire.Decode(record))
	}
	lengths := make([]int, len(m.logs.values))
	for log := 1; log < len(lengths); log++ {
		lengths[log] = lengths[m.logs.values[log].previous] + 1
	}
	most := slices.Max(lengths)
	culprit, extent := "the log", "it reached "+phrase.Count(most, "record")
	for _, name := range slices.Sorted(maps.Keys(v)) {
		if count := len(v[name]); count > most {
			most, culprit, extent = count, name, "it took "+phrase.Number(count)+" different values"
		}
	}
	if most < minGrowth {
		return nil
	}
	return &Failure{
		Rule: FiniteState, Summary: culprit + " keeps growing: " + extent,
		Advice: "The search merges equal states. Keep no counter, clock or history, and send no needless " +
			"messages. An event that tells a node nothing new should leave its state and its log as they are.",
	}
}

package wire

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"conclave/util/text/lazy"
)

// bareKey matches the line of pretty-printed JSON that has the key of an effect or a state.
var bareKey = lazy.Regexp(`^"(log|send|decide|state)"\s*:`)

// Hint names the mistake in a line of debug output that seems to be meant as an effect or a state,
// or returns "". Such a line is not an error, since a right program may print it for debugging.
func Hint(line string) string {
	line = strings.TrimSpace(line)
	if bareKey().MatchString(line) {
		return "Your JSON is pretty-printed over several lines, so it counts as debug output. " +
			"Print each effect, and the state, on one line, without indentation."
	}
	object, _ := Decode(line).(map[string]any)
	has := func(key string) bool {
		_, has := object[key]
		return has
	}
	if has("event") && has("nodes") { // a printed input
		return ""
	}
	if has("to") && (has("body") || has("type")) {
		return `A line has "to" instead of "send", so it counts as debug output, and nothing is sent. ` +
			`Print {"send":NODE,"body":...}.`
	}
	for _, key := range slices.Sorted(maps.Keys(object)) {
		if has(string(Log)) && isExtraKey(key) {
			return fmt.Sprintf(`A "log" line has the extra key %.40q, so it counts as debug output, and nothing `+
				`is logged. Put all keys inside the record: {"log":{...}}.`, key)
		}
	}
	return ""
}

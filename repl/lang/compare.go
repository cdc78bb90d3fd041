package lang

import (
	"slices"
	"strings"

	"conclave/engine/protocol"
)

// Compare is COMPARE file [UNDER name ...].
type Compare struct {
	File  string
	Under []string `is:"under"` // the variants to compare
}

// compareConfigs pairs each name that COMPARE accepts with the setting it is a value of, or "".
var compareConfigs = append(protocolConfigs(), [][2]string{
	{"replicated", ""}, {"ordered", "prepare"}, {"optimistic", "mode"}, {"pessimistic", "mode"},
	{"locking", "mode"}, {"detect", "deadlock"}, {"wait-die", "deadlock"}, {"wound-wait", "deadlock"},
	{"read-committed", "isolation"}, {"snapshot", "isolation"}, {"serializable", "isolation"},
	{"percolator", "protocol"}, {"basic", "protocol"},
	{"oracle", "timestamps"}, {"local", "timestamps"}, {"hlc", "timestamps"},
	{"truetime", "timestamps"},
}...)

// protocolConfigs returns the commit protocols that COMPARE runs by default, ordered by their
// number of phases.
func protocolConfigs() (configs [][2]string) {
	ids := slices.DeleteFunc(protocol.Selectable(), func(id protocol.ID) bool {
		return id == protocol.Percolator || id == protocol.Basic
	})
	slices.SortStableFunc(ids, func(a, b protocol.ID) int {
		return a.Describe().Phases - b.Describe().Phases
	})
	for _, id := range ids {
		configs = append(configs, [2]string{id.String(), "protocol"})
	}
	return configs
}

// UnderNames returns the names that COMPARE accepts after UNDER.
func UnderNames() (names []string) {
	return namesOf(compareConfigs, func(u [2]string) string { return u[0] })
}

// Under returns the SET statement that a COMPARE name stands for, or "" if it is not a setting.
func Under(name string) string {
	for _, u := range compareConfigs {
		if u[0] == name && u[1] != "" {
			return "SET " + u[1] + " " + strings.Replace(name, "read-", "read ", 1)
		}
	}
	return ""
}

func (c *cursor) compareConfig(a *arg) string {
	c.resolveSynonym(UnderNames())
	return c.enum(a.description, UnderNames())
}

// NumDefaultConfigs is the number of names at the start of UnderNames that COMPARE uses by
// default: three commit protocols and "replicated".
const NumDefaultConfigs = 4

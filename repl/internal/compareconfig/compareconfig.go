// Package compareconfig says which configurations COMPARE runs, and what each of them sets.
package compareconfig

import (
	"slices"
	"strconv"

	"conclave/internal/protocol/timestamp"
	"conclave/repl/internal/extension"
	"conclave/repl/lang"
)

// Replicated is the only configuration that is not a SET statement. It runs the script on a cluster
// with NumReplicas replicas of each range. Replicas stands for the name of its setting.
const (
	Replicated  = "replicated"
	Replicas    = "REPLICAS"
	NumReplicas = 3
)

// Names returns the configurations that the user has chosen, or else the defaults for the script.
// Those of a script that skews a clock are the timestamp sources.
func Names(chosen []string, script []lang.Statement) []string {
	switch {
	case len(chosen) > 0:
		return chosen
	case slices.ContainsFunc(script, setsOffset):
		return timestamp.Names()
	}
	return lang.UnderNames()[:extension.NumDefaultConfigs]
}

func setsOffset(st lang.Statement) bool {
	clock, is := st.Node.(lang.Clock)
	return is && clock.HasOffset
}

// Setting returns what the named configuration sets, or "" if there is no such configuration.
func Setting(name string) (setting, value string) {
	if name == Replicated {
		return Replicas, strconv.Itoa(NumReplicas)
	}
	stmts, _ := lang.ParseLine(lang.Under(name), 0)
	if len(stmts) == 0 {
		return "", ""
	}
	set := stmts[0].Node.(lang.Set)
	return set.Name, set.Word
}

package lang

import (
	"slices"
	"strconv"

	"conclave/engine/protocol/timestamp"
)

// ReplicatedConfig is the only configuration that is not a SET statement. It runs the script on a cluster
// with NumComparedReplicas replicas of each range. ReplicasSetting stands for the name of its setting.
const (
	ReplicatedConfig    = "replicated"
	ReplicasSetting     = "REPLICAS"
	NumComparedReplicas = 3
)

// CompareConfigs returns the configurations that the user has chosen, or else the defaults for the script.
// Those of a script that skews a clock are the timestamp sources.
func CompareConfigs(chosen []string, script []Statement) []string {
	switch {
	case len(chosen) > 0:
		return chosen
	case slices.ContainsFunc(script, setsOffset):
		return timestamp.Names()
	}
	return UnderNames()[:NumDefaultConfigs]
}

func setsOffset(st Statement) bool {
	clock, is := st.Node.(Clock)
	return is && clock.HasOffset
}

// SettingOfConfig returns what the named configuration sets, or "" if there is no such configuration.
func SettingOfConfig(name string) (setting, value string) {
	if name == ReplicatedConfig {
		return ReplicasSetting, strconv.Itoa(NumComparedReplicas)
	}
	stmts, _ := ParseLine(Under(name), 0)
	if len(stmts) == 0 {
		return "", ""
	}
	set := stmts[0].Node.(Set)
	return set.Name, set.Word
}

package lang

import (
	"conclave/engine/protocol/timestamp"
)

// WhyUnexplorable returns why a script with this statement cannot be explored, or "" if it can.
func WhyUnexplorable(st Stmt) string {
	st = Unscheduled(st)
	if _, places := st.(Place); places {
		return "EXPLORE cannot model a placed oracle or directory; conclave fuzz --subject topology " +
			"tests them"
	}
	if _, isSpread := st.(Spread); isSpread {
		return "EXPLORE cannot run SPREAD: begin the script with CLUSTER SPLIT, or use SPLIT and MOVE"
	}
	if add, _ := st.(AddNode); add.Name != "" {
		return "EXPLORE needs the names of all nodes in CLUSTER: write ADD NODE without a name, and use its number"
	}
	set, _ := st.(Set)
	switch {
	case set.Name == "timestamps" && set.Word != timestamp.Oracle.String():
		return "EXPLORE needs the timestamp oracle: it keeps only the order of timestamps, and " +
			"timestamps " + set.Word + " depends on their values"
	case set.Name == "raft" && set.Word == "paper":
		return "EXPLORE cannot model raft paper: without PreVote the terms grow without bound, so the " +
			"search would not end. Use SET raft thesis"
	case set.Name == "leader-lease" && set.Min.D != 0:
		return "EXPLORE cannot model leader leases, because its states contain no time"
	}
	return ""
}

package fault

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"conclave/engine/internal/node"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/sim"
	"conclave/engine/view"
)

// StageLogs implements LOGS. Each log is the terms of its entries. hasRunTxn says whether a
// transaction has begun. After an error nothing has changed.
func StageLogs(s *scheduler.Scheduler, logs [][]uint64, hasRunTxn bool) error {
	w := s.World
	if err := checkShape(w, len(logs)); err != nil {
		return err
	}
	d := &w.Shared.Directory.All()[0]
	config := members(s, d)
	var names []string
	for _, n := range slices.Sorted(slices.Values(config.Voters)) {
		names = append(names, w.Name(n))
	}
	if err := checkLogs(logs, names); err != nil {
		return err
	}
	first, _, _ := w.Group(d.ID).FirstConfig()
	if hasRunTxn || config.To != 0 || !slices.Equal(config.Voters, first) {
		return view.Errorf(view.ErrLimit,
			"LOGS needs a new cluster, without data, transactions or moves. RESET creates one.")
	}
	for _, id := range config.Voters {
		switch n := w.Nodes[id]; {
		case n.State == node.Down:
			return view.Errorf(view.ErrNodeDown,
				"LOGS needs every replica, and %s is down. RECOVER %[1]s, and KILL it after LOGS.", n.Name())
		case n.Disk().Mode() != sim.DiskOK:
			return view.Errorf(view.ErrUnavailable,
				"LOGS must write to the disk of %s, which has a fault. DISK %[1]s OK repairs it.", n.Name())
		}
	}
	if !w.Sim.Idle() || w.Paused() || len(w.AdminOps()) > 0 {
		return view.Errorf(view.ErrBusy,
			"LOGS needs an idle cluster, and events are pending. RESET creates a new one.")
	}
	w.StageLogs(d.ID, logs)
	return nil
}

// checkShape returns an error unless the cluster is one Raft group with a replica for each log.
func checkShape(w *node.World, numLogs int) error {
	dir := w.Shared.Directory
	var problem string
	switch {
	case dir.Replicas == 1:
		problem = "LOGS needs a range with replicas."
	case len(dir.All()) > 1:
		problem = fmt.Sprintf("LOGS needs a cluster with one range, not %d.", len(dir.All()))
	case dir.Replicas != numLogs:
		problem = fmt.Sprintf("LOGS needs one log for each of the %d replicas, not %d.",
			dir.Replicas, numLogs)
	default:
		return nil
	}
	const fewestReplicas = 3
	replicas := max(numLogs, fewestReplicas)
	advice := ""
	switch {
	case numLogs == 1:
		replicas = max(dir.Replicas, fewestReplicas)
		advice = " Separate the logs by |, as in LOGS 1 2 | 1 2" +
			strings.Repeat(" | 1", replicas-2) + "."
	// One more replica that is down leaves the size of a majority unchanged.
	case numLogs%2 == 0:
		replicas = numLogs + 1
		advice = fmt.Sprintf(" A range has an odd number of replicas: for %d servers, add the log 1, "+
			"and KILL its node.", numLogs)
	}
	if dir.Replicas != replicas || len(dir.All()) > 1 {
		advice += fmt.Sprintf(" Type CLUSTER NODES %d REPLICAS %[1]d RANGES 1 first.", replicas)
	}
	return view.Errorf(view.ErrLimit, "%s%s", problem, advice)
}

// checkLogs returns an error for some of the logs that Raft cannot produce. It accepts others, such
// as 1 2 | 1 1 2, in which term 2 begins at two indexes.
func checkLogs(logs [][]uint64, names []string) error {
	for i, log := range logs {
		if len(log) == 1 && looksLikeJoinedTerms(log[0]) {
			digits := strings.Split(strconv.FormatUint(log[0], 10), "")
			return view.Errorf(view.ErrLimit, "the log of %s is one entry of term %d, but a log begins "+
				"with term 1. Put spaces between the terms, as in %s.",
				names[i], log[0], strings.Join(digits, " "))
		}
		if len(log) == 0 || log[0] != 1 {
			return view.Errorf(view.ErrLimit, "the log of %s does not begin with term 1, but a range "+
				"starts with that entry on every replica. Put a 1 before each log.", names[i])
		}
		for k := 1; k < len(log); k++ {
			if log[k] < log[k-1] {
				return view.Errorf(view.ErrLimit, "the log of %s cannot occur: its term falls from %d "+
					"to %d at index %d, and the terms in a log never decrease.",
					names[i], log[k-1], log[k], k+1)
			}
		}
	}
	for i := range logs {
		for k := range i {
			if differs, agrees := findMismatch(logs[k], logs[i]); agrees != 0 {
				return view.Errorf(view.ErrLimit, "the logs of %s and %s violate Log Matching: both have "+
					"term %d at index %d, so they must be equal up to there, but they differ at index %d.",
					names[k], names[i], logs[i][agrees-1], agrees, differs)
			}
		}
	}
	return nil
}

// looksLikeJoinedTerms reports whether a number has several digits that could be a log, as 112 has.
func looksLikeJoinedTerms(number uint64) bool {
	digits := []byte(strconv.FormatUint(number, 10))
	return len(digits) > 1 && digits[0] == '1' && slices.IsSorted(digits)
}

// findMismatch returns the first index at which two logs differ, and the first later one at which
// they agree. Each is 0 if there is none.
func findMismatch(a, b []uint64) (differs, agrees int) {
	for i := range min(len(a), len(b)) {
		switch {
		case a[i] != b[i] && differs == 0:
			differs = i + 1
		case a[i] == b[i] && differs != 0:
			return differs, i + 1
		}
	}
	return differs, 0
}

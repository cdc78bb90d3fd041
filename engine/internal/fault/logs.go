package fault

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/wal"
	"conclave/engine/tooling"
	"conclave/engine/view"
)

// Clients is what LOGS needs of package client.
type Clients interface {
	LastTxnID() base.TxnID
	StageWrite(id base.RangeID, coordinator base.NodeID, w base.Write) *wal.Committed
}

// StageLogs implements LOGS. After an error nothing has changed.
func StageLogs(s *scheduler.Scheduler, clients Clients, logs [][]tooling.StagedEntry) error {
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
	if clients.LastTxnID() != 0 || config.To != 0 || !slices.Equal(config.Voters, first) {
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
	w.StageLogs(d.ID, entriesOf(logs, d, clients))
	return nil
}

// entriesOf returns the entries of each log after its first. Each distinct write becomes a
// transaction. They begin in the order of term and index, so that timestamps rise in each log.
func entriesOf(
	logs [][]tooling.StagedEntry, d *ranges.Descriptor, clients Clients,
) [][]*wal.RaftEntry {
	staged := map[raft.EntryID]tooling.StagedEntry{}
	for _, log := range logs {
		for i, e := range log {
			staged[raft.EntryID{Term: e.Term, Index: uint64(i + 1)}] = e
		}
	}
	byTermAndIndex := func(a, b raft.EntryID) int {
		return cmp.Or(cmp.Compare(a.Term, b.Term), cmp.Compare(a.Index, b.Index))
	}
	entries := make([][]*wal.RaftEntry, len(logs))
	for _, id := range slices.SortedFunc(maps.Keys(staged), byTermAndIndex)[1:] {
		e := &wal.RaftEntry{Range: d.ID, Term: id.Term, Index: id.Index, Commit: 1, Record: &wal.NoOp{}}
		if write := staged[id]; write.Key != "" {
			w := base.Write{Key: write.Key, Value: base.Value{Data: write.Value}}
			e.Record = clients.StageWrite(d.ID, d.Node, w)
		}
		for i, log := range logs {
			if id.Index <= uint64(len(log)) && log[id.Index-1].Term == id.Term {
				entries[i] = append(entries[i], e)
			}
		}
	}
	return entries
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
func checkLogs(logs [][]tooling.StagedEntry, names []string) error {
	for i, log := range logs {
		if len(log) == 1 && looksLikeJoinedTerms(log[0].Term) {
			digits := strings.Split(strconv.FormatUint(log[0].Term, 10), "")
			return view.Errorf(view.ErrLimit, "the log of %s is one entry of term %d, but a log begins "+
				"with term 1. Put spaces between the terms, as in %s.",
				names[i], log[0].Term, strings.Join(digits, " "))
		}
		if len(log) == 0 || log[0].Term != 1 {
			return view.Errorf(view.ErrLimit, "the log of %s does not begin with term 1, but a range "+
				"starts with that entry on every replica. Put a 1 before each log.", names[i])
		}
		if log[0].Key != "" {
			return view.Errorf(view.ErrLimit, "the log of %s begins with a write, but a range starts "+
				"with an empty entry on every replica. Put a 1 before each log.", names[i])
		}
		for k := 1; k < len(log); k++ {
			if log[k].Term < log[k-1].Term {
				return view.Errorf(view.ErrLimit, "the log of %s cannot occur: its term falls from %d "+
					"to %d at index %d, and the terms in a log never decrease.",
					names[i], log[k-1].Term, log[k].Term, k+1)
			}
		}
	}
	for i := range logs {
		for k := range i {
			if problem := findMismatch(logs[k], logs[i]); problem != "" {
				return view.Errorf(view.ErrLimit, "the logs of %s and %s violate Log Matching: %s.",
					names[k], names[i], problem)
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

// findMismatch says how two logs violate Log Matching, or returns "".
func findMismatch(a, b []tooling.StagedEntry) (problem string) {
	differs := 0 // the first index at which the terms differ
	for i := range min(len(a), len(b)) {
		switch {
		case a[i].Term != b[i].Term:
			differs = cmp.Or(differs, i+1)
		case differs != 0:
			return fmt.Sprintf("both have term %d at index %d, so they must be equal up to there, but "+
				"they differ at index %d", a[i].Term, i+1, differs)
		case a[i] != b[i]:
			return fmt.Sprintf("both have term %d at index %d, so they must have the same write there. "+
				"Write that entry alike in both, or change a term", a[i].Term, i+1)
		}
	}
	return ""
}

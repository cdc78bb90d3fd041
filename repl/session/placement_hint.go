package session

import (
	"bytes"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/crashpoint"
	"conclave/engine/operation"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session/internal/admin"
	"conclave/repl/session/internal/keyspread"
	"conclave/sql/catalog"
	"conclave/sql/schema"
)

// This file tells package keyspread what a script does, and offers its advice: as a hint when the script ends
// or stops, and as the remedy for a RECOVER whose node has never reached its crash point.

// trackScriptStatement reports a statement that is about to run, if a script has it.
func (s *Sessions) trackScriptStatement(st lang.Stmt, at Place) {
	// The statements that a command generates, such as those of Clean, have no line.
	if at.Line > 0 && s.tracksFailures() && !s.replaying && s.cluster != nil {
		s.script.spread.Observe(st, keyspread.Line{File: at.File, Number: at.Line})
	}
}

// trackOp reports an operation that is about to be submitted in txn, whose state in the SQL layer is sqlTxn.
func (s *Sessions) trackOp(txn Txn, sqlTxn *catalog.Txn, kind engine.OpKind, key string) {
	switch {
	case !s.script.spread.IsTracking() || s.replaying:
	case kind == engine.OpCommit || kind == engine.OpPrepare:
		s.trackCommit(txn, sqlTxn)
	case operation.Of(kind).Writes():
		s.script.spread.AddWrite(txn.ID(), key)
	}
}

func (s *Sessions) trackCommit(txn Txn, sqlTxn *catalog.Txn) {
	keys := s.script.spread.Writes(txn.ID())
	if len(keys) < 2 {
		return
	}
	node, isOneNode := s.nodeOfAll(keys)
	if !isOneNode {
		s.script.spread.Dismiss()
		return
	}
	// A row, its index entries and its table's descriptor are one write to the user.
	keys = slices.DeleteFunc(keys, func(key string) bool {
		table := s.tableOfKey(sqlTxn, key)
		return table != nil && !table.IsRowKey(key)
	})
	if len(keys) > 1 {
		s.script.spread.AddCommit(keyspread.Commit{
			Keys: keys, Node: node, Coordinator: txn.Node(),
			NumNodes: s.origin.Topology.Nodes, Faults: armedFaults(s.cluster),
		})
	}
}

// trackOutcome reports the outcome of an operation in the latest transaction of c. A commit on two nodes
// needs no advice, even if one of them only validates reads. Nor does an attempt on two nodes that has failed.
func (s *Sessions) trackOutcome(c *client, outcome *engine.Completion) {
	if !s.script.spread.IsTracking() || s.replaying {
		return
	}
	participants := outcome.Commit.Participants
	isOnOtherNode := func(p view.Participant) bool { return p.Node != participants[0].Node }
	spansNodes := slices.ContainsFunc(participants, isOnOtherNode)
	if outcome.Err != nil && !spansNodes {
		_, isOneNode := s.nodeOfAll(s.script.spread.Writes(c.LastTxn))
		spansNodes = !isOneNode
	}
	if spansNodes {
		s.script.spread.Dismiss()
	}
}

// nodeOfAll returns the node that has all of keys, and whether there is one. Two replicated ranges count as
// two nodes, even while they have the same leader.
func (s *Sessions) nodeOfAll(keys []string) (node string, exists bool) {
	if len(keys) == 0 {
		return "", true
	}
	ranges := s.cluster.RangeViews()
	first := view.RangeOf(ranges, keys[0])
	isReplicated := s.origin.Topology.Replicas > 1
	return first.Node, !slices.ContainsFunc(keys, func(key string) bool {
		r := view.RangeOf(ranges, key)
		return r.Node != first.Node || (isReplicated && r.From != first.From)
	})
}

// tableOfKey returns the table of a row, an index entry, a counter or a descriptor, and nil for any other key.
func (s *Sessions) tableOfKey(sqlTxn *catalog.Txn, key string) *schema.Table {
	name := key
	if end := strings.IndexAny(key, "/@#"); end >= 0 {
		name = key[:end]
	}
	if !s.catalog.Knows(name) {
		return nil
	}
	return s.catalog.Look(sqlTxn, name)
}

// armedFaults returns the nodes with an armed crash point of a commit, or an armed VOTE NO.
func armedFaults(cluster *engine.Cluster) (faults keyspread.Faults) {
	for _, armed := range cluster.ArmedCrashPoints() {
		switch crashpoint.Lookup(armed.Point).Describe().Role {
		case crashpoint.Participant:
			faults.Participants = append(faults.Participants, armed.Node)
		case crashpoint.Coordinator:
			faults.Coordinators = append(faults.Coordinators, armed.Node)
		}
	}
	for _, node := range cluster.NodeNames() {
		if cluster.Tooling().HasNoVote(node) {
			faults.Participants = append(faults.Participants, node)
		}
	}
	return faults
}

// placementAdvice returns the advice for the script so far, if it needs one.
func (s *Sessions) placementAdvice() (_ keyspread.Advice, exists bool) {
	isUsersScript := !s.script.saved.hasBegun && !s.script.changed && s.config.practice == nil
	hasFixedPlacement := s.config.Splits != nil || s.config.Sites != nil || s.config.Names != "" || s.dir != nil
	if !s.script.spread.IsTracking() || !isUsersScript || hasFixedPlacement {
		return keyspread.Advice{}, false
	}
	advice, exists := s.script.spread.Advise(armedFaults(s.cluster), s.config.defaultTopology().Nodes)
	return advice, exists && !s.config.isOwnLesson(s.script.spread.File())
}

// isOwnLesson reports whether file is a lesson of the course, and not a user's script of the same name.
func (c *Config) isOwnLesson(file string) bool {
	if c.Lessons == nil {
		return false
	}
	lesson, err := fs.ReadFile(c.Lessons, filepath.Base(file))
	if err != nil {
		return false
	}
	onDisk, err := c.ReadFile(file)
	return err != nil || bytes.Equal(onDisk, lesson)
}

// placementAdviceFor returns the advice for the script, and whether that would take the node of m to its crash point.
func (s *Sessions) placementAdviceFor(m admin.MissedCrash) (_ keyspread.Advice, helps bool) {
	advice, exists := s.placementAdvice()
	role := crashpoint.Lookup(m.Point).Describe().Role
	wouldHaveRole := role == crashpoint.Participant ||
		(role == crashpoint.Coordinator && m.Node == advice.Commit.Coordinator)
	return advice, exists && wouldHaveRole && m.NumReached == 0
}

// placementHint returns the advice for a script that has ended or stopped as a sentence. It returns "" if there
// is none, or if the script's stopAdvice has a crashRemedy, which is this advice or replaces it.
func (s *Sessions) placementHint() string {
	advice, exists := s.placementAdvice()
	hasRemedy := s.script.halted && len(s.script.failures) > 0 && s.script.failures[0].remedy != nil
	if !exists || hasRemedy {
		return ""
	}
	return advice.Cause() + ". For a commit on several nodes, " + advice.Edit()
}

// PlacementHint says how a script that has ended or stopped can commit on several nodes, or returns "".
func (t Tooling) PlacementHint() string { return t.sessions.placementHint() }

// AdvisedCluster returns the statement with which the PlacementHint, or the advice after a stop, ends. It returns
// "" if the script needs no other placement.
func (t Tooling) AdvisedCluster() string {
	if advice, exists := t.sessions.placementAdvice(); exists {
		return lang.Canonical(advice.Cluster)
	}
	return ""
}

// ReportHint passes the PlacementHint, if there is one, to config.Tooling.HandleHint, if that is set.
func (t Tooling) ReportHint(config Config) {
	if config.Tooling.HandleHint == nil {
		return
	}
	if hint := t.sessions.placementHint(); hint != "" {
		config.Tooling.HandleHint(hint)
	}
}

// Package keyspread finds the line with which a script would commit on several nodes.
//
// A new cluster divides the alphabet evenly, so natural keys such as alice and bob, or x and y, share a
// node. Their commit takes one phase, and a crash point such as vote.sent is never reached:
//
//	                          n1           n2      n3
//	by default                alice bob
//	CLUSTER SPLIT alice bob                alice   bob
//
// The sessions report a script's statements and transactions to a Tracker, which returns the line as
// an Advice. splits.go computes the split keys, also for SPREAD.
package keyspread

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	"conclave/sql/parse"
)

// A script beyond these limits is no lecture. It gets no advice, and does not pay for tracking.
const (
	maxWrites  = 10_000
	maxCommits = 1_000
)

// Line is the place of a statement. Its Number is 0 if the script has no such statement.
type Line struct {
	File   string
	Number int
}

// Faults names the nodes at which faults are armed.
type Faults struct {
	// Participants have a fault that only a participant meets, so each of them needs a key.
	Participants []string
	// Coordinators crash while they coordinate. They get no key if the other nodes suffice, so that
	// the script can still look at the participants.
	Coordinators []string

	names nodename.Table // of the nodes; Advise and Divide set it
}

// Commit is an attempt to commit several keys that are on one node.
type Commit struct {
	Keys        []string // sorted and distinct
	Node        string
	Coordinator string
	Faults      Faults
	// NumNodes is the size of the cluster.
	NumNodes int

	cluster origin
}

// origin is the script's CLUSTER statement that has created a cluster, or else zero.
type origin struct {
	stmt lang.Cluster
	line Line
}

// Tracker collects the commits of one script. The zero value is ready for use. BACK does not restore it: a
// statement that runs again reports the same facts again.
type Tracker struct {
	// file is that of the latest statement. It is "" until the script has begun.
	file string
	// isDismissed means that the script gets no advice, whatever follows.
	isDismissed bool

	cluster origin
	// writes has the keys that each transaction of the current cluster has tried to write.
	writes    map[uint64][]string
	numWrites int
	commits   []Commit
}

// IsTracking reports whether the script has begun, and may still need advice.
func (t *Tracker) IsTracking() bool { return t.file != "" && !t.isDismissed }

// File returns the file of the latest statement.
func (t *Tracker) File() string { return t.file }

// Dismiss ends the tracking of a script that needs no advice.
func (t *Tracker) Dismiss() { *t = Tracker{isDismissed: true} }

// Observe records a statement of the script that is about to run.
func (t *Tracker) Observe(st lang.Stmt, line Line) {
	t.ObserveLeftOut(st)
	if t.isDismissed {
		return
	}
	t.file = line.File
	switch st := st.(type) {
	case lang.Cluster:
		t.cluster = origin{st, line}
		t.writes = nil
	case lang.Reset:
		t.writes = nil
	}
}

// ObserveLeftOut records a statement that does not run, because the script has halted.
func (t *Tracker) ObserveLeftOut(st lang.Stmt) {
	if !t.isDismissed && (choosesPlacement(st) || commitsInBackground(st) || awaitsOnePhase(st)) {
		t.Dismiss()
	}
}

func choosesPlacement(st lang.Stmt) bool {
	switch st := st.(type) {
	case lang.Cluster:
		return st.Split != nil || st.Sites != nil || st.HasRanges
	case lang.Spread, lang.Split, lang.Move, lang.Lead, lang.Rebalance, lang.AddNode, lang.RemoveNode:
		return true
	}
	tree := lang.TreeOf(st)
	return tree != nil && tree.Kind == parse.AlterTable && len(tree.Actions) == 1 &&
		tree.Actions[0].Kind == parse.ActionSplit
}

// commitsInBackground reports whether st starts transactions that the tracker does not see.
func commitsInBackground(st lang.Stmt) bool {
	switch st.(type) {
	case lang.Load, lang.Saga, lang.When, lang.Enlist:
		return true
	}
	return false
}

// awaitsOnePhase reports whether st sets a trigger that only a one-phase commit reaches.
func awaitsOnePhase(st lang.Stmt) bool {
	var point string
	switch st := st.(type) {
	case lang.Kill:
		point = st.Point
	case lang.KillLeader:
		point = st.Point
	case lang.Break:
		point = st.Point
	default:
		return false
	}
	return crashpoint.Lookup(point).Describe().Protocol == crashpoint.OnePhase
}

// AddWrite records that a transaction tries to write a key.
func (t *Tracker) AddWrite(txn uint64, key string) {
	t.numWrites++
	if t.numWrites > maxWrites {
		t.Dismiss()
		return
	}
	if t.writes == nil {
		t.writes = map[uint64][]string{}
	}
	t.writes[txn] = append(t.writes[txn], key)
}

// Writes returns the keys that a transaction has tried to write, sorted and distinct.
func (t *Tracker) Writes(txn uint64) []string {
	return slices.Compact(slices.Sorted(slices.Values(t.writes[txn])))
}

// AddCommit records a commit of several keys on one node.
func (t *Tracker) AddCommit(c Commit) {
	if len(t.commits) == maxCommits {
		t.Dismiss()
		return
	}
	c.cluster = t.cluster
	t.commits = append(t.commits, c)
}

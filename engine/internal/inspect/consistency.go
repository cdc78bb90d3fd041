package inspect

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/node"
	"conclave/engine/internal/replication"
	"conclave/engine/internal/scheduler"
	"conclave/engine/view"
)

// RaftAnomalies returns the violations of Raft's properties, at most one of each name.
func RaftAnomalies(w *node.World) (found []check.Anomaly) {
	isReported := map[string]bool{}
	for _, g := range w.ViolatedGroups() {
		for _, v := range violationsOf(w, g) {
			if !isReported[v.Property] {
				isReported[v.Property] = true
				found = append(found, anomalyOf(v))
			}
		}
	}
	return found
}

// anomalyOf draws each node's part in a violation as an arrow, such as "n1 -applied #2/1-> r1".
func anomalyOf(v view.RaftViolation) check.Anomaly {
	a := check.Anomaly{Name: v.Property, Words: v.Words(), Raft: &v}
	for i, name := range v.Nodes {
		label := fmt.Sprintf("leads term %d", v.Terms[i])
		if v.Property == view.StateMachineSafety {
			label = fmt.Sprintf("applied #%d/%d", v.Index, v.Terms[i])
		} else if v.Property == view.LeaderCompleteness && i == 0 {
			label = fmt.Sprintf("committed #%d/%d", v.Index, v.Terms[i])
		}
		a.Cycle = append(a.Cycle, fmt.Sprintf("%s -%s-> %s", name, label, v.Range))
	}
	return a
}

func violationsOf(w *node.World, g *replication.Group) (views []view.RaftViolation) {
	for _, v := range g.Violations {
		views = append(views, view.RaftViolation{
			Property: v.Property, Range: g.Range.String(), Index: v.Index, Terms: v.Terms,
			Nodes: [2]string{w.Name(v.Nodes[0]), w.Name(v.Nodes[1])},
		})
	}
	return views
}

// divergenceOf describes a group's violation of State Machine Safety, or returns "".
func divergenceOf(w *node.World, g *replication.Group) string {
	for _, v := range violationsOf(w, g) {
		if v.Property == view.StateMachineSafety {
			return strings.Join(v.Words(), ", but ")
		}
	}
	return ""
}

// CheckReplicas verifies Raft's State Machine Safety (rule Q3 in protocol.md): no two replicas
// of a range have committed different entries, and replicas with the same commit index have the
// same state.
func CheckReplicas(sched *scheduler.Scheduler) error {
	type replicaState struct {
		on    base.NodeID
		state []byte
	}
	for _, d := range sched.World.Shared.Directory.All() {
		g := sched.World.Group(d.ID)
		if g == nil {
			continue
		}
		if divergence := divergenceOf(sched.World, g); divergence != "" {
			return errors.New(divergence)
		}
		byIndex := map[uint64]replicaState{}
		for _, n := range g.Members.All() {
			replica, s := sched.World.Replica(d.ID, n)
			if replica == nil || replica.State() == nil {
				continue
			}
			state := replica.State().AppendSnapshot(nil, nil)
			if other, ok := byIndex[s.CommitIndex]; ok && !bytes.Equal(other.state, state) {
				return fmt.Errorf("%v and %v have applied %v up to #%d, but their states differ",
					sched.World.Name(other.on), sched.World.Name(n), d.ID, s.CommitIndex)
			}
			byIndex[s.CommitIndex] = replicaState{n, state}
		}
	}
	return nil
}

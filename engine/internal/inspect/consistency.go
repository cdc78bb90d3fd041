package inspect

import (
	"bytes"
	"errors"
	"fmt"

	"conclave/engine/internal/base"
	"conclave/engine/internal/scheduler"
)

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
		if g.Divergence != "" {
			return errors.New(g.Divergence)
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

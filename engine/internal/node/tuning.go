package node

import (
	"cmp"

	"conclave/engine/tooling"
)

// DefaultTuning is the tuning of a new World. Only enginetest.WithoutFastPath changes it.
var DefaultTuning tooling.Tuning

// Tune replaces the options that users cannot set.
func (w *World) Tune(t tooling.Tuning) {
	w.tuning = t
	for _, n := range w.Nodes[1:] {
		if n.log != nil {
			n.checkpointSize = max(w.minCheckpointSize(), n.log.CheckpointSize())
		}
	}
}

// minCheckpointSize returns the WAL size up to which no automatic checkpoint is taken (rule G3).
func (w *World) minCheckpointSize() int64 { return cmp.Or(w.tuning.MinCheckpointSize, 4<<20) }

// StallEvents returns how many events a wait lets pass without progress (rule U3).
func (w *World) StallEvents() uint64 { return cmp.Or(w.tuning.StallEvents, 1_000_000) }

// IsClientInterrupted reports whether a server's client wants its wait to end (rule U3).
func (w *World) IsClientInterrupted() bool {
	return w.tuning.Server != nil && w.tuning.Server.IsClientInterrupted()
}

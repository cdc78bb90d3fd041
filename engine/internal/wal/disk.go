package wal

import "conclave/engine/internal/sim"

// The files of a node.
const (
	LogFile        = "log"
	CheckpointFile = "checkpoint"
	checkpointTemp = "checkpoint.tmp" // a checkpoint that is being written
)

// Disk is the file system under a log. There are two: the simulated sim.Disk, and datadir.Disk,
// which has real files. Both buffer the contents of a file in a sim.File, so an append or a read
// costs no system call. A sync makes all earlier changes durable.
type Disk interface {
	// Open returns the named file, or nil if it does not exist.
	Open(name string) *sim.File
	Create(name string) *sim.File
	Remove(name string)
	Rename(from, to string)

	// BeginSync and EndSync are the two halves of Sync. The file may be appended to in between.
	BeginSync() sim.Sync
	EndSync(sim.Sync) error
	Sync() error
	// LastKnownSync returns an offset up to which a file was durable before the last crash, if the
	// disk keeps such a record.
	LastKnownSync(name string) (offset int64, known bool)
}

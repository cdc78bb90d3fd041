package node

import (
	"errors"

	"conclave/engine/internal/base"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// Some values of DownReason.
const (
	reasonDamaged        = "damaged on disk"
	reasonRecoveryFailed = "recovery failed"
)

// logDamage remembers whether recovery would refuse the log of a node that is down, so that an
// error can say so without reading the log.
type logDamage struct {
	// wasInjected means that CORRUPT has changed the log at some time. Only then does a crash
	// verify it.
	wasInjected bool
	isRefused   bool
	// lsn is the record that recovery refuses, or 0 if that is not known.
	lsn base.LSN
	// preview caches the result of Node.preview until the log is next verified or recovered.
	preview *preview
}

// record takes the error of a recovery or of a verification of the log, which may be nil.
func (d *logDamage) record(err error) {
	var corrupt *wal.CorruptError
	d.isRefused = errors.As(err, &corrupt) || errors.Is(err, view.ErrCorrupt)
	d.lsn = 0
	d.preview = nil
	if corrupt != nil {
		d.lsn = corrupt.LSN
	}
}

// Corruption reports whether the node is down with a log that recovery refuses (rule W2). lsn is
// the damaged record, or 0 if that is not known.
func (n *Node) Corruption() (lsn base.LSN, isCorrupt bool) {
	return n.damage.lsn, n.State == Down && n.damage.isRefused
}

// HandleFlippedBit is called after CORRUPT has damaged or restored a record.
func (n *Node) HandleFlippedBit() {
	n.damage.wasInjected = true
	n.verifyLog()
	if n.downReason == reasonDamaged && !n.damage.isRefused {
		n.downReason = reasonRecoveryFailed
	}
}

func (n *Node) verifyLog() {
	if n.damage.wasInjected && n.State == Down {
		n.damage.record(wal.Verify(n.disk))
	}
}

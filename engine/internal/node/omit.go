package node

import (
	"maps"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
)

// Without a rule such as forced-prepare, the node tells the state machine that the record is
// durable although it has not synced it (rule Z2 in protocol.md). The state machines thus need no
// change. The node's next sync covers the record, and a crash before that loses it.

// canSkipSync reports whether the only records that await a sync are those that the missing rule
// would force.
func (n *Node) canSkipSync() bool {
	needsSync := func(r unsyncedRecord) bool { return !r.skipsSync }
	isIdle := !n.syncing && !n.checkpoint.unsynced
	return isIdle && len(n.unsynced) > 0 && !slices.ContainsFunc(n.unsynced, needsSync)
}

// skipSync takes the place of a sync. canSkipSync must be true.
func (n *Node) skipSync() {
	n.foregroundSync = false
	facts := base.Facts{Status: n.world.Shared.Settings.UnforcingRule().String()}
	for _, r := range n.unsynced {
		facts.Count = uint64(r.lsn)
		if replica := r.host.replica; replica != nil {
			facts.Who = replica.Raft.Range.String()
		}
		n.world.trace(n.ID, effect.RuleOmitted, r.skippedTxn, &facts)
	}
	n.notifyDurable(n.log.LastLSN())
}

// encodeCommitStamps adds the shared timestamps of wait-before-commit to a canonical encoding. One
// outlives a coordinator that has lost its COMMIT record, and a participant may still commit at it.
func (w *World) encodeCommitStamps(c *codec.Canonicalizer) {
	if len(w.Shared.CommitStamps) == 0 {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(w.Shared.CommitStamps)) {
		c.AddUnordered(commitStampFormat, func(b []byte) []byte {
			ts := w.Shared.CommitStamps[id].TS
			return codec.AppendUint(codec.AppendUint(b, uint64(id)), uint64(ts))
		})
	}
}

var commitStampFormat = codec.NewFormat(func(d *codec.Decoder, b []byte) []byte {
	return codec.AppendUint(codec.AppendUint(b, uint64(d.Txn())), uint64(d.TS()))
})

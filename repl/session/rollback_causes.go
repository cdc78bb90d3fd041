package session

import (
	"maps"
	"slices"
)

// rollbackCauses says why transactions were rolled back, where the engine does not know: its trace
// shows only the rollback that follows a violated constraint or an injected fault. A cause can follow
// "because". It outlives its session, which may go on to other transactions or disconnect.
type rollbackCauses map[uint64]string

// maxRollbackCauses is the number of causes at which the older half is dropped.
const maxRollbackCauses = 4000

// add records the cause for a transaction, unless it has one.
func (rc rollbackCauses) add(txn uint64, cause string) {
	if rc[txn] != "" {
		return
	}
	if len(rc) >= maxRollbackCauses {
		for _, old := range slices.Sorted(maps.Keys(rc))[:maxRollbackCauses/2] {
			delete(rc, old)
		}
	}
	rc[txn] = cause
}

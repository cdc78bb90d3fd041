package protocol

import (
	"strconv"
	"strings"
)

// A transaction that has locked a SQL table deletes a marker key when it prepares, so that its
// write intent keeps the lock in force. The key never has a value, so the change feed omits it.

// LockMarkerSuffix follows the name of a table in the marker of a transaction. Each transaction has
// its own key, so that no two conflict.
func LockMarkerSuffix(txn uint64) string { return "#T" + strconv.FormatUint(txn, 10) }

// IsLockMarker reports whether a key that a transaction deletes is one of its markers.
func IsLockMarker(key string, txn uint64) bool {
	return strings.Contains(key, "#T") && strings.HasSuffix(key, LockMarkerSuffix(txn))
}

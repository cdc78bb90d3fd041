package listsearch

import (
	"cmp"

	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// Source reads the lists that have more than a scene holds. The driver's Player implements it.
type Source interface {
	SearchLog(node string, q Query) List
	SearchKeys(node string, q Query) List
	// SearchEvents ignores node, because the events are those of the whole cluster.
	SearchEvents(node string, q Query) List
}

// List holds the records, the keys or the events that match a query, up to a limit.
type List struct {
	Records []scene.Record
	Keys    []scene.Key
	Events  []scene.Event

	Count
	// NumHidden counts the matching records or keys that exceed the limit.
	NumHidden int

	// These explain why a node has fewer records or keys than it has had.
	IsNodeDown, IsNodeMissing bool
	// Checkpoint is the last LSN that a checkpoint has dropped from the node's log, or 0.
	Checkpoint uint64
}

// MatchesEvent reports whether an event matches q. The filter "T4" also finds an event whose words do
// not name its transaction.
func (q Query) MatchesEvent(e *scene.Event) bool {
	if e.Txn == 0 {
		return q.Matches(e.Node, e.Words)
	}
	return q.Matches(e.Node, e.Words, phrase.Txn(e.Txn))
}

// IntentState follows IntentText in the keys view.
const IntentState = ", uncommitted"

// IntentText returns the words, such as "3 by T4", that the keys view shows and searches for an intent.
func IntentText(in *scene.Intent) string {
	text := in.Value
	if in.Read {
		text = "read"
	} else if in.Deleted {
		text = "(deleted)"
	}
	return text + " by " + cmp.Or(in.TxnName, phrase.Txn(in.Txn))
}

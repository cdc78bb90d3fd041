package screen

import "fmt"

// overlayState is the part of an Overlay that package panel does not export.
type overlayState struct {
	filter Input // of the records, keys or results; the events use UI.Filter
	// numOmitted counts the records or keys that the node has, but the overlay lacks.
	numOmitted int
	isNodeDown bool
	checkpoint uint64 // the last LSN that a checkpoint has dropped from the node's log, or 0

	results *resultList // of AllResults
	cursor  int         // the index in results.rows of the selected row
}

// SetOmitted records how many records or keys of its node an overlay lacks.
func SetOmitted(o *Overlay, n int) { o.numOmitted = n }

// SetNodeState records the facts that explain why an overlay's node has fewer records or keys than
// it has had.
func SetNodeState(o *Overlay, isDown bool, checkpoint uint64) {
	o.isNodeDown = isDown
	o.checkpoint = checkpoint
}

// nodeNote returns the sentence that precedes the records or the keys of a node, or "".
func (o *Overlay) nodeNote() string {
	hasNoKeys := o.Kind == KeyHistory && len(o.Keys) == 0
	switch {
	case hasNoKeys && o.isNodeDown:
		return "The node is down, and has lost its memory. RECOVER rebuilds its keys from its disk."
	case hasNoKeys:
		return "The node has no keys."
	case o.Kind == NodeLog && o.checkpoint > 0:
		return fmt.Sprintf("A checkpoint has replaced the records up to LSN %d.", o.checkpoint)
	}
	return ""
}

// Package diagramhook tells the dashboard which trace events an item of a sequence diagram shows, so
// that it can merge the diagrams of several transactions. That is not part of package diagram's API.
package diagramhook

// Origin holds the sequence numbers of an item's trace events.
type Origin struct {
	Seq    uint64 // of a mark, or of a message's send
	EndSeq uint64 // of the message's arrival, loss or refusal; 0 if the trace has none
}

// OriginOf returns the origin of an item of a *diagram.Diagram. Package diagram sets it. In a diagram
// that was not built from a trace, all items of a row have the row's sequence number.
var OriginOf func(diagram any, row, item int) Origin

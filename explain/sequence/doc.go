// Package sequence extracts the events of a sequence diagram from the engine's trace, before any layout.
// Package diagram lays them out as text, SVG and Mermaid, and the dashboard draws them below its cards.
//
//	trace ─▸ txntrace ─▸ Of ──────▸ Chart ─────────────────────▸ package diagram
//	trace ─────────────▸ OfRange ─▸ Chart ─┐
//	trace ─────────────▸ ReadTail ─▸ Tail ─┴▸ Merge ─▸ Merged ─▸ the dashboard
//
// # Terms
//
//   - A lifeline is the vertical line of a node. A message is an arrow between two lifelines, and a mark is a symbol
//     or a note on one. Each has several labels, longest first, of which a layout takes the first that fits.
//   - The model (package txntrace) has a transaction's messages, records and faults. Its account (package why)
//     explains its state in numbered steps, each of which cites trace events.
//   - An inquiry is a participant's request for the outcome. A message is refused if its receiver is down.
//   - A Seq is a position in the trace, counted from 1. An event's Origin is the Seq that identifies it, which for a
//     message is that of its send. A Seq, a transaction or a message ID of 0 stands for none.
//
// # Events
//
// An [Event] is a message, with both its ends and its fate, or a mark on one node, such as a log record or a
// crash. Its place is its sequence number in the trace. Its [Effect] is a fact, by which layouts order and omit
// events. Its labels, and the colour that [Effect.Tone] gives it, are only for people.
//
// # Charts
//
// A [Chart] (a message sequence chart) has the events of one transaction, or of one election. A collector reads the
// trace in order, and each of its methods named onX adds the events for one kind of trace event.
//
// The events of the transaction's account are always kept. Of the others, fold.go hides and
// counts repetitions, such as unanswered inquiries and decisions that are retransmitted to a node that is down.
// It also hides an inquiry that the decision overtook. Only the deadlock probes that detected the cycle are
// kept (deadlock.go). If the transaction meets an intent, so is the inquiry about its holder (holders.go).
//
// # Several transactions
//
// [Merge] combines several charts with the faults, elections and messages in flight of the whole cluster. It
// groups the events into rounds, which a layout that is short of rows keeps or omits whole (round.go).
//
// # Order
//
// [Split] puts the two ends of each message in the order of the trace. A layout may draw them as one arrow
// if [Event.Touches] and [Event.MustFollow] find nothing in between that would then be misread.
//
// Identifiers such as Q2 are the rules in docs/internals/protocol.md.
package sequence

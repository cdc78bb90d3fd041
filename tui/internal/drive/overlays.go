package drive

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/focus"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// This file supplies the overlays, which the user opens to see more than a scene holds.

// Limits on the content of full-screen overlays.
const (
	maxLogRecords   = 2000
	maxListedWrites = 64 // of a record, as in view.Payload
	maxKeys         = 500
	maxEvents       = 5000
	maxTxns         = 500
	maxValueLen     = 4000    // runes
	maxLogText      = 1 << 20 // bytes of all records
)

// maxRecentRecords is how many of a node's last log records Keys reads. They tell which commits are
// not durable yet, and a write of such a commit is shown as an intent.
const maxRecentRecords = 32

// Log returns the tail of a node's log and the number of earlier records.
func (d *Driver) Log(node string) (records []scene.Record, before int) {
	summary, err := d.sess.Cluster().NodeSummary(node, engine.SummaryLimits{Records: maxLogRecords})
	if err != nil {
		return nil, 0
	}
	b := &sceneBuilder{driver: d, c: d.sess.Cluster(), ranges: d.sess.Cluster().RangeViews()}
	first := firstWithinTextLimit(summary.Log, sizeOfWrites)
	return b.records(summary.Log[first:]), int(summary.LogBefore) + first
}

// firstWithinTextLimit returns the index from which the records of a log have at most maxLogText
// bytes. Each frame wraps them.
func firstWithinTextLimit[Record any](log []Record, sizeOf func(*Record) int) int {
	size := 0
	for i := range slices.Backward(log) {
		if size += sizeOf(&log[i]); size > maxLogText {
			return i + 1
		}
	}
	return 0
}

func sizeOfWrites(r *engine.RecordView) (size int) {
	for _, w := range view.Items(r.Payload.Writes) {
		size += len(w.Key) + min(len(w.Value), maxValueLen)
	}
	return size
}

// isForOverlay reports whether b builds the content of an overlay, which has no subject.
func (b *sceneBuilder) isForOverlay() bool { return b.subject == nil }

// formatVersion formats a value of a key, for a card or for an overlay.
func (b *sceneBuilder) formatVersion(key, value string) string {
	if !b.isForOverlay() {
		return formatStored(key, value, maxDetailLen)
	}
	head, note := limitValue(value)
	// Escapes lengthen the text, which must not be cut again.
	const maxEscapeLen = len(`\u0000`)
	return formatStored(key, head, maxEscapeLen*(maxValueLen+1)) + note
}

// limitValue returns as much of a value as an overlay shows, and the words that follow a cut.
func limitValue(value string) (head, note string) {
	head = firstRunes(value, maxValueLen)
	if len(head) < len(value) {
		note = fmt.Sprintf("… (cut at %s characters)", phrase.Number(maxValueLen))
	}
	return head, note
}

// Keys returns a node's keys with their versions, and the number of keys omitted.
func (d *Driver) Keys(node string) (keys []scene.Key, hidden int) {
	b, summary := d.readKeys(node, maxKeys)
	for i := range summary.Keys {
		keys = append(keys, b.key(&summary.Keys[i], summary))
	}
	return keys, summary.AllKeys - len(summary.Keys)
}

// readKeys returns a summary with up to maxKeys keys of a node, and a builder that can format them.
func (d *Driver) readKeys(node string, numVersions int) (*sceneBuilder, *nodeSummary) {
	c := d.sess.Cluster()
	limits := engine.SummaryLimits{Keys: maxKeys, Versions: numVersions, Records: maxRecentRecords}
	var summary nodeSummary
	// ReplicaSummary includes the keys of followers.
	summary.NodeSummary, summary.checkpoint = c.Tooling().ReplicaSummary(node, limits)
	b := &sceneBuilder{
		driver:          d,
		c:               c,
		summaries:       []nodeSummary{summary},
		percolatorLocks: c.PercolatorLocks(),
	}
	// b.key needs the prepared transactions to mark the intents that are in doubt.
	b.prepared = b.findPrepared()
	return b, &summary
}

// Events returns the latest trace events, with those of the last action marked.
func (d *Driver) Events() []scene.Event {
	return d.action.markNew(eventsOf(d.sess.Cluster().Trace(maxEvents)))
}

// Txns returns the transactions in the trace that have started to commit or have sent their client
// a reply, ordered by the first such event.
func (d *Driver) Txns() (txns []uint64) {
	seen := map[uint64]bool{}
	for _, v := range d.sess.Cluster().Trace(maxEvents) {
		prepares := v.EventKind() == engine.TracePoint && v.Event == view.PointPrepareSend
		if (prepares || v.EventKind() == engine.TraceReply) && v.Txn != 0 && !seen[v.Txn] {
			seen[v.Txn] = true
			txns = append(txns, v.Txn)
		}
	}
	return lastN(txns, maxTxns)
}

// Message returns lines that describe a message in flight, or nil if there is no such message.
func (d *Driver) Message(id uint64) []string {
	for _, v := range d.sess.Cluster().Messages() {
		if v.Message != fmt.Sprintf("m%d", id) {
			continue
		}
		labels := sequence.MessageLabels(sendOf(&v), d.namer().Short)
		// The labels are alternative wordings, longest first.
		shortest := labels[len(labels)-1]
		arrival := time.Duration(v.At)
		return []string{
			// Raft has the arguments of a Raft message, and Text the content of any other.
			sanitizeSentence(cmp.Or(v.Raft, v.Text), maxTextLen),
			fmt.Sprintf("%s from %s to %s, arriving at %v", shortest, v.From, v.To, arrival),
		}
	}
	return nil
}

// Picture returns the sequence diagram of a transaction, given a name such as "T4".
func (d *Driver) Picture(name string) *diagram.Diagram { return d.diagramOf(focus.ParseTxn(name)) }

// Look runs an inspection statement outside any session. Scenes show its result in the picture's
// place, as the only table, and the next call of TakeResults returns it.
func (d *Driver) Look(st lang.Stmt) {
	r := d.sess.Look(st)
	d.resultQueue = append(d.resultQueue, r)
	d.closeTables()
	d.tables = []*session.Result{&r}
}

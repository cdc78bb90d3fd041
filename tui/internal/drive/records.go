package drive

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/protocol/keyspan"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/explain/recordtext"
	"conclave/repl/lang"
	"conclave/tui/internal/scene"
	"conclave/util/text/keyfit"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// records formats the tail of a node's log. A heuristic decision is an outcome that an operator has
// forced on a participant. The record of a real outcome that contradicts it is marked, because the
// node does not apply it.
func (b *sceneBuilder) records(log []engine.RecordView) (list []scene.Record) {
	type participant struct {
		txn      uint64
		keyRange string
	}
	heuristicType := map[participant]string{}
	list = slices.Grow(list, len(log))
	for i := range log {
		v := &log[i]
		// Without replication, Raft is only a detail of moving a range.
		if b.c.Replicas() == 1 && isRaftRecord(v) {
			continue
		}
		r := b.record(v)
		if isOverwritten(v, log[i+1:]) {
			if r.Type != uncommittedEntry {
				r.Detail += "; was " + r.Type
			}
			r.Type = scene.OverwrittenEntry
		}
		p := participant{v.Txn, v.Range}
		// Uncommitted marks a Raft entry that Raft has not committed, and which therefore decides
		// nothing yet.
		isOutcome := !v.Uncommitted &&
			(v.Type == view.RecordCommitted || v.Type == view.RecordAborted)
		switch {
		case !isOutcome:
		case v.Heuristic:
			heuristicType[p] = v.Type
		case heuristicType[p] != "" && heuristicType[p] != v.Type:
			r.IsUnapplied = true
			r.Detail = joinWords("not applied", r.Detail)
		}
		list = append(list, r)
	}
	return list
}

// isOverwritten reports whether one of the later records of a node has removed an entry from its Raft log.
// A follower drops a conflicting entry and all that follow it (Raft §5.3), or its whole log for a snapshot.
func isOverwritten(entry *engine.RecordView, later []engine.RecordView) bool {
	return entry.Uncommitted && slices.ContainsFunc(later, func(r engine.RecordView) bool {
		isOfOtherTerm := r.Range == entry.Range && r.Payload.Index != 0 && r.Payload.Term != entry.Payload.Term
		return isOfOtherTerm && (r.Payload.Index <= entry.Payload.Index || r.Type == "SNAPSHOT")
	})
}

// record formats a record. Its writes come first, because a card may cut the end.
func (b *sceneBuilder) record(v *engine.RecordView) scene.Record {
	p := v.Payload
	r := scene.Record{
		LSN: v.LSN, Type: shownType(v.Type, v.Uncommitted), Txn: v.Txn, TxnName: b.name(v.Txn),
		Synced: v.Synced, Unforced: !v.Forced, NumWrites: p.NumWrites,
	}
	// Percolator says PREWRITE for PREPARED.
	r.Type = recordtext.TypeName(r.Type, protocol.ID(p.Protocol))
	var texts []string
	for _, w := range b.listedWrites(&p) {
		texts = append(texts, b.describeWrite(w, v.Txn))
	}
	r.Writes = view.ListOf(texts...)
	if more := p.NumWrites - len(texts); more > 0 {
		texts = append(texts, fmt.Sprintf("… %d more", more))
	}
	writesAndReads := strings.Join(texts, ", ")
	if p.NumReads > 0 {
		reads := "read " + recordtext.List(view.Items(p.Reads), p.NumReads, recordtext.Read)
		if writesAndReads != "" {
			writesAndReads += "; "
		}
		writesAndReads += reads
	}
	text := joinWords(writesAndReads, b.describeRest(v))
	switch {
	case b.c.Replicas() == 1, v.Range == "":
	// Only a replicated record shows its range and its place in the Raft log.
	case writesAndReads != "":
		// A semicolon sets the range apart from a list of writes.
		text += "; " + v.Range + describePosition(" ", &p)
	case text != "" && view.Items(p.Ranges) != nil:
		// The record names two kinds of range: "in r1 @6 for r1, r3".
		text = "in " + withRaftPosition(v, text)
	case text != "":
		// A card may cut the end. Without its range, the COMMIT in a follower's log would read as the
		// decision of the range that the node leads.
		text = withRaftPosition(v, text)
	default:
		text = v.Range + describePosition(" ", &p)
	}
	r.Detail = lang.Escape(text)
	return r
}

// listedWrites returns the writes of a record that are shown. A card lists only the first few.
func (b *sceneBuilder) listedWrites(p *view.Payload) []view.Write {
	if b.isForOverlay() {
		return view.Items(p.Writes)
	}
	return recordtext.Shown(view.Items(p.Writes), p.NumWrites)
}

// describeWrite formats a write of a record: "bob=3" or "joe deleted".
func (b *sceneBuilder) describeWrite(w view.Write, txn uint64) string {
	key := lang.Escape(w.Key)
	// The screen finds a long key by the text that it has elsewhere.
	if keyfit.IsLong(w.Key) {
		key = formatData(w.Key)
	}
	switch {
	case w.Deleted:
		return key + " deleted"
	case describeSaga(w.Key, w.Value) != "":
		// The value is a saga's record, which the card's list of keys decodes.
		return key + "=…"
	case b.isForOverlay():
		head, note := limitValue(w.Value)
		return key + "=" + lang.Escape(quoteIfAmbiguous(head)) + note
	}
	return key + "=" + lang.Escape(recordtext.Shorten(b.loggedWrite(w, txn).Value))
}

// loggedWrite returns a write as a card's record shows it.
func (b *sceneBuilder) loggedWrite(w view.Write, txn uint64) view.Write {
	if txn == b.subject.ID || slices.Contains(b.focus.Txns, txn) {
		w = b.abridge(w, txn)
	}
	return fitWrite(w)
}

// fitWrite prepares a write for package recordtext, which would cut an SQL row within a column, and
// would show nothing for an empty value.
func fitWrite(w view.Write) view.Write {
	if isLongRow(w.Value) {
		w.Value = scene.FirstColumns(w.Value, phrase.Width(recordtext.Shorten(w.Value)))
	}
	w.Value = quoteIfAmbiguous(firstRunes(w.Value, maxTextLen))
	return w
}

// quoteIfAmbiguous returns a value as a record shows it, which is as it is stored. The empty value and the
// word NIL are quoted, and so is a value that looks quoted or deleted. An SQL row loses its backslashes.
func quoteIfAmbiguous(value string) string {
	switch {
	case value == "", strings.EqualFold(value, "NIL"), value[0] == '"', value[0] == '\'':
		return formatData(value)
	case value == deletionMark:
		return kvtext.Quoted(value)
	case scene.IsRow(value):
		return kvtext.Requote(value)
	}
	return value
}

// describeRest describes what a record has apart from its writes, its reads and its place in a Raft
// log.
func (b *sceneBuilder) describeRest(v *engine.RecordView) string {
	p := &v.Payload
	ts := ""
	if p.CommitTS != 0 {
		ts = timestamp.Format(p.CommitTS)
	}
	ranges := view.Items(p.Ranges)
	switch {
	case v.Type == view.RecordPrepared:
		// The record's writes need the whole row of a card.
		return ""
	case v.Type == view.RecordStart:
		return "(restart)"
	case p.IsOnePhase:
		return ts + " one phase"
	case ranges != nil:
		// A coordinator's record lists the participants. Name is the 'x' of PREPARE TRANSACTION
		// 'x'.
		return joinWords(recordtext.Shorten(p.Name), ts, b.describeParticipants(p))
	case p.From != "":
		// The record is about a span of keys, as for a split.
		return keyspan.Describe(p.From, p.To)
	}
	// Content is the engine's own description.
	return cmp.Or(recordtext.WithWholeKeys(v.Content, p), ts)
}

// withRaftPosition puts the range of a record before text, and its place in the Raft log after it.
func withRaftPosition(v *engine.RecordView, text string) string {
	return joinWords(v.Range, text) + describePosition("; ", &v.Payload)
}

// describePosition returns a separator, the term and the index of a Raft entry, and "" for any
// other record.
func describePosition(separator string, p *view.Payload) string {
	if isRaftEntry := p.Index != 0; !isRaftEntry {
		return ""
	}
	return fmt.Sprintf("%sterm %d #%d", separator, p.Term, p.Index)
}

// describeParticipants lists the participants that a record names, if any.
func (b *sceneBuilder) describeParticipants(p *view.Payload) string {
	names := b.participantNames(view.Items(p.Ranges))
	list := recordtext.List(names, len(names), recordtext.Shorten)
	if list != "" && b.c.Replicas() > 1 {
		return "for " + list
	}
	return list
}

// participantNames returns the nodes that hold some ranges, each once. With replication, a range is
// on several nodes, so it returns the names of the ranges instead, which the cards show too.
func (b *sceneBuilder) participantNames(ranges []string) (names []string) {
	if b.c.Replicas() > 1 {
		return ranges
	}
	for _, name := range ranges {
		hasName := func(v engine.RangeView) bool { return v.Range == name }
		name = cmp.Or(find(b.ranges, hasName).Node, name)
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

const uncommittedEntry = "ENTRY"

// shownType returns the type of a record as a card shows it. A coordinator's COMMIT and a
// participant's COMMITTED would be misread as the state of a Raft entry, so they are shown only
// once Raft has committed the entry.
func shownType(typ string, isUncommittedEntry bool) string {
	if isUncommittedEntry && (typ == view.RecordCommit || typ == view.RecordCommitted) {
		return uncommittedEntry
	}
	return typ
}

// joinWords joins the words that are not empty.
func joinWords(words ...string) string {
	return strings.Join(slices.DeleteFunc(words, func(w string) bool { return w == "" }), " ")
}

// undurableRecord returns the record of txn if it can still be lost, or nil. Only ranges that the
// node leads count: a leader updates its memory as it appends a record, but a follower only once
// Raft has committed the entry.
func undurableRecord(summary *nodeSummary, txn uint64, typ string) *engine.RecordView {
	// Only the latest counts: an earlier entry may be overwritten.
	for i := range slices.Backward(summary.Log) {
		r := &summary.Log[i]
		if r.Txn == txn && r.Type == typ && summary.leads(r.Range) {
			if r.Uncommitted || !r.Synced {
				return r
			}
			break
		}
	}
	return nil
}

// hasUndurableCommit reports whether a transaction whose writes are already in the node's store can
// still be lost. A leader applies them when it appends the record that decides, before that is
// durable. That is the participant's RecordCommitted in a one-phase commit, and otherwise the
// coordinator's RecordCommit.
func hasUndurableCommit(summary *nodeSummary, txn uint64) bool {
	r := undurableRecord(summary, txn, view.RecordCommitted)
	isOnePhase := r != nil && r.Payload.IsOnePhase
	return isOnePhase || undurableRecord(summary, txn, view.RecordCommit) != nil
}

// addCrashNotes describes in n.Story what a crash lost, or what recovery replayed in the latest
// step. A restarted node appends a RecordStart, and has replayed the records before that one.
func (b *sceneBuilder) addCrashNotes(n *scene.Node, summary *nodeSummary) {
	if summary.State == view.NodeDown {
		n.Story = append(n.Story, "memory lost")
		lost := b.lostRecords(summary)
		n.Log = append(n.Log, lost...)
		if len(lost) > 0 {
			n.Story = append(n.Story, phrase.Count(len(lost), "record")+" not synced: lost")
		}
		return
	}
	for _, v := range b.traceFrom(b.driver.stepStart) {
		isStart := v.EventKind() == engine.TraceAppend && v.RecordType() == view.RecordStart
		switch {
		case v.Node != summary.Node:
		case isStart && len(summary.Log) > 0:
			// The first LSN of the whole log is 1 unless there is a checkpoint.
			first := summary.Log[0].LSN - summary.LogBefore
			if v.LSN < first {
				// A later checkpoint has dropped the records that it replayed.
				continue
			}
			from := "replayed "
			if first > 1 {
				from = "loaded checkpoint, replayed "
			}
			n.Story = append(n.Story, from+phrase.Count(int(v.LSN-first), "log record"))
		case v.EventKind() == engine.TraceTornTail:
			n.Story = append(n.Story, lang.Escape(v.Detail))
		}
	}
}

// lostRecords returns the records that a down node had not synced, and that its disk does not have.
func (b *sceneBuilder) lostRecords(summary *nodeSummary) (lost []scene.Record) {
	for _, v := range b.traceDigest.Unsynced[summary.Node] {
		hasSurvived := len(summary.Log) > 0 && v.LSN <= summary.Log[len(summary.Log)-1].LSN
		if !hasSurvived {
			isRaftEntry := v.Payload.Index != 0
			r := b.record(&engine.RecordView{
				LSN:         v.LSN,
				Range:       v.Range,
				Type:        v.RecordType(),
				Txn:         v.Txn,
				Forced:      v.Forced,
				Payload:     v.Payload,
				Content:     v.Value(),
				Uncommitted: isRaftEntry,
			})
			r.Lost = true
			lost = append(lost, r)
		}
	}
	return lost
}

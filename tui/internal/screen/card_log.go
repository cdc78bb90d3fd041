package screen

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/keyfit"
	"conclave/util/text/phrase"
)

// This file lists the tail of a node's WAL. A record wraps rather than lose a write. It is cut to
// one row only if it has a long write, or is useful without its writes.
//
//	● COMMITTED T1 bob=1 @2
//	● PREPARED T2
//	  checking=400
//	● COMMIT T2 @4…

// maxRecordRows limits the rows of one record, unless its writes need more.
const maxRecordRows = 4

// maxRowsOfWrites has a row for a heading, and two for each of the writes that a scene lists.
const maxRowsOfWrites = 11

// addCheckpoint adds the checkpoint that has replaced the start of the log. Unless a recovery has
// just loaded it, it is listed only if the records follow it without a gap.
func (c *card) addCheckpoint() {
	t := topicOlderRecord
	if c.hasLoadedCheckpoint() {
		t = topicCheckpoint
	} else if c.Checkpoint == 0 || c.node.LogBefore > 0 {
		return
	}
	whole := fmt.Sprint("● checkpoint up to LSN ", c.Checkpoint)
	text := longestFit(c.textWidth, whole, "● checkpoint")
	c.checkpointEntry = c.addUncounted(walPart, t, span{text, style.Text})
	c.checkpointEntry.order = math.MaxInt
}

// hasLoadedCheckpoint reports whether the node has recovered from a checkpoint in the latest step.
// Only then does a live node have notes on its recovery.
func (c *card) hasLoadedCheckpoint() bool {
	return c.Checkpoint > 0 && c.node.State != view.NodeDown && len(c.node.Story) > 0
}

func (p *painter) addLog(c *card) {
	c.addCheckpoint()
	log := c.node.Log
	columns := p.logColumnsOf(c)
	lastWriter := lastWriterIn(log)
	entries := make([]*entry, len(log))
	for i := range log {
		t := p.topicOfRecord(c, i, lastWriter)
		r := &log[i]
		e := c.add(walPart, t, nil)
		entries[i] = e
		e.isChanged = r.Changed
		e.isDeciding = p.isDeciding(c.node.Name, r)
		e.order = p.orderOfRecord(log, i)
		if t == topicLastWrite {
			e.order = orderInLastWrite(log, i)
		}
		e.addDeferredForms = func() { p.addRecordForms(c, e, r, columns) }
		// The strip has no room for details, without which a record such as TERM says nothing.
		if c.isInStrip && (r.Txn != 0 || r.Type == view.RecordDamaged) {
			text := c.newRecordText(r, p.headOf(r, columns))
			e.brief = text.line(text.writes(), "")
			if e.isDeciding {
				e.brief = append(spans{{Text: decidingMark}}, e.brief...).in(style.StrongGood)
			}
		}
	}
	c.linkOutcomes(entries)
}

func (p *painter) addRecordForms(c *card, e *entry, r *scene.Record, columns logColumns) {
	text := c.newRecordText(r, p.headOf(r, columns))
	text.addForms(e)
	// The rest of a replicated record is its place in the Raft log, which RAFT shows.
	if p.s.Groups == nil && !e.isMarked() && hasDetailWorthARow(r) {
		rowsOfWrites := len(e.forms[len(e.forms)-1].lines)
		lines := c.wrapRecord(text.head.inFull(text.Record), max(maxRecordRows, rowsOfWrites+1))
		t := topicRecordDetail
		// The last write says more than the details of the records after it.
		if p.showsLastWrites() && !p.isInFocus(r.Txn) {
			t = topicOlderRecord
		}
		e.addForm(t, lines...)
	}
}

// orderOfRecord orders the records of one topic: the subject's first, and then the newest first.
// END says the least about a transaction in focus.
func (p *painter) orderOfRecord(log []scene.Record, i int) int {
	age := len(log) - i
	switch {
	case !p.isInFocus(log[i].Txn), !p.cardsShowSubject():
		return age
	case log[i].Type == view.RecordEnd:
		return age + len(log)
	case log[i].Txn == p.subject():
		return age - len(log)
	}
	return age
}

// showsLastWrites reports whether each node's last write goes before its other older records. With
// replication each node would repeat every range, and a caption may need the rows for its step.
func (p *painter) showsLastWrites() bool { return p.s.Groups == nil && !p.hasCaptions() }

// lastWriterIn returns the transaction of the last record that has writes, or 0.
func lastWriterIn(log []scene.Record) uint64 {
	for i := range slices.Backward(log) {
		if log[i].NumWrites > 0 {
			return log[i].Txn
		}
	}
	return 0
}

// orderInLastWrite orders the records of one transaction. Its latest state goes before its writes,
// because PREPARED alone would read as being in doubt.
func orderInLastWrite(log []scene.Record, i int) int {
	const latestState, writes, other, end = 0, 1, 2, 3
	isLaterState := func(r scene.Record) bool {
		return r.Txn == log[i].Txn && r.Type != view.RecordEnd
	}
	switch {
	case log[i].Type == view.RecordEnd:
		return end
	case !slices.ContainsFunc(log[i+1:], isLaterState):
		return latestState
	case log[i].NumWrites > 0:
		return writes
	}
	return other
}

// hasDetailWorthARow reports whether a record may have participants, reads, or only a timestamp.
func hasDetailWorthARow(r *scene.Record) bool {
	isOnePhaseCommit := r.Type == view.RecordCommitted && r.NumWrites > 0
	isForcedToDisk := r.Synced && !r.Unforced
	return isForcedToDisk && !isOnePhaseCommit && r.Type != view.RecordStart
}

// logColumnsOf returns the columns of a card's log. A narrow card does not align its records, and
// numbers them only if they are marked.
func (p *painter) logColumnsOf(c *card) logColumns {
	isOwnRecord := func(m scene.Mark) bool {
		return m.Kind == scene.MarkRecord && m.Node == c.node.Name
	}
	switch {
	case c.isWide:
		return measureLog(c.node.Log)
	case slices.ContainsFunc(p.s.Step.Marks, isOwnRecord):
		return logColumns{lsn: measureLog(c.node.Log).lsn}
	}
	return logColumns{}
}

// topicOfRecord returns the topic of the i-th record of a card's log.
func (p *painter) topicOfRecord(c *card, i int, lastWriter uint64) topic {
	log := c.node.Log
	r := &log[i]
	// WAL lists no record that a crash has lost.
	mayBeListed := p.s.Step.Marks != nil && !r.Lost
	isOfLastWrite := r.Txn != 0 && r.Txn == lastWriter && p.showsLastWrites()
	switch {
	case mayBeListed && p.addMarkIfListed(c, scene.MarkRecord, fmt.Sprint(r.LSN)):
		return topicMarked
	case !p.cardsShowSubject():
		return topicOlderRecord
	case p.isInFocus(r.Txn) && c.facts.Records[r.LSN].IsOnFollower:
		return topicFollowerRecord
	case p.isMainTxn(r.Txn) && p.s.Groups != nil && isResolvedPrepare(log, i) && !p.isCommitting():
		// A new leader has one for each of its ranges, and the diagram needs rows for the election.
		return topicRecord
	case p.isMainTxn(r.Txn) && isDecisive(r):
		return topicDecisiveRecord
	case p.isMainTxn(r.Txn) && c.facts.HasDecidedAsBackup:
		// A backup coordinator decides by its PRECOMMITTED record, and its outcome is the decision.
		return topicDecisiveRecord
	case p.isInFocus(r.Txn), r.Lost, r.Type == view.RecordDamaged:
		return topicRecord
	case isOfLastWrite && r.Type == view.RecordEnd:
		return topicLastWrite
	case !r.Synced, i == len(log)-1:
		return topicNewRecord
	case isOfLastWrite:
		return topicLastWrite
	}
	return topicOlderRecord
}

// isResolvedPrepare reports whether the i-th record is a PREPARED whose outcome follows in the log.
func isResolvedPrepare(log []scene.Record, i int) bool {
	isOutcome := func(r scene.Record) bool {
		return r.Txn == log[i].Txn &&
			(r.Type == view.RecordCommitted || r.Type == view.RecordAborted)
	}
	return log[i].Type == view.RecordPrepared && slices.ContainsFunc(log[i:], isOutcome)
}

// isDecisive reports whether a record has its transaction's writes, vote or decision.
func isDecisive(r *scene.Record) bool {
	switch r.Type {
	case view.RecordPrepared, view.RecordCommit, view.RecordAbort:
		return true
	}
	return r.NumWrites > 0 || r.IsUnapplied
}

func (c *card) wrapRecord(line spans, maxRows int) []spans {
	if line.width() <= c.textWidth {
		return []spans{line}
	}
	// A smaller indent is better than a broken word.
	indent := 2
	if line.hasWordWiderThan(c.textWidth - indent) {
		indent = 1
	}
	return line.wrap(c.textWidth, indent, maxRows)
}

// recordText formats one record for a card.
type recordText struct {
	*scene.Record               // with its keys fitted to the card
	original      *scene.Record // in the node's log
	card          *card
	head          recordHead
}

func (c *card) newRecordText(r *scene.Record, head recordHead) recordText {
	text := recordText{Record: r, original: r, card: c, head: head}
	// A record that fits on its row keeps its keys.
	if len(r.Detail) <= keyfit.MaxShort || head.inFull(r).width() <= c.textWidth {
		return text
	}
	fitted := *r
	fitted.Detail = c.fitKeysIn(r.Detail)
	var writes []string
	for _, write := range view.Items(r.Writes) {
		writes = append(writes, c.fitKeysIn(write))
	}
	fitted.Writes = view.ListOf(writes...)
	text.Record = &fitted
	return text
}

// splitWrite returns the key and the value of the i-th write. A long key may have an equals sign.
func (r recordText) splitWrite(i int) (key, value string, hasValue bool) {
	write := view.Items(r.original.Writes)[i]
	if key = r.card.keys.LongKeyAt(write); key == "" {
		return strings.Cut(write, "=")
	}
	value, hasValue = strings.CutPrefix(write[len(key):], "=")
	return key, value, hasValue
}

func (r recordText) addForms(e *entry) {
	c, t := r.card, e.topic
	writes := r.writes()
	whole := r.head.inFull(r.Record)
	switch {
	case whole.width() <= c.textWidth, e.isMarked():
		e.addForm(t, c.wrapRecord(whole, maxWrappedRows)...)
	case r.IsUnapplied:
		// The node has logged this outcome, but an operator had forced the opposite one.
		r.head.kind = "ignored: " + r.Type
		e.addForm(t, r.head.with(""))
		e.addForm(t, c.wrapRecord(whole, maxRecordRows)...)
	case r.Txn != 0 && writes == nil && !r.hasRoomForTxn():
		e.addForm(t, c.wrapRecord(whole, maxRecordRows)...)
	case writes == nil:
		e.addForm(t, r.oneRow())
	default:
		r.addFormsWithWrites(e, writes)
	}
}

// writes formats the record's writes, or returns nil if it has none.
func (r recordText) writes() spans {
	list := listOf(view.Items(r.Writes), style.Dim)
	if list != nil && len(list) < r.NumWrites {
		list[len(list)-1].Text += "…"
	}
	return list
}

// line formats the record with the given data, and the given words for its state.
func (r recordText) line(data spans, state string) spans {
	line := r.head.with("")
	if data.width() > 0 {
		line[len(line)-1].Text += " "
	}
	return append(append(line, data...), span{state, r.head.stateInk})
}

// lines wraps the record with the given data, and as many words for its state as cost no row.
func (r recordText) lines(data spans) []spans {
	c := r.card
	plain := c.wrapRecord(r.line(data, ""), maxRowsOfWrites)
	_, states := recordState(r.Record)
	for _, state := range states[:len(states)-1] {
		if lines := c.wrapRecord(r.line(data, state), len(plain)); !c.isCut(lines) {
			return lines
		}
	}
	return plain
}

// hasRoomForTxn reports whether the first word of the transaction's name fits on the first row.
func (r recordText) hasRoomForTxn() bool {
	name, _, _ := strings.Cut(strings.TrimSpace(r.head.txn), " ")
	r.head.txn = " " + name
	return r.head.with("").width() <= r.card.textWidth
}

// shortHead returns the head of a record that is cut to one row.
func (r recordText) shortHead() recordHead {
	head := r.head
	// "T1 of alice" must not be cut to "T1", which is another transaction.
	if strings.Contains(r.TxnName, " ") && head.with("").width()+ellipsisWidth > r.card.textWidth {
		head.txn = ""
	}
	head.kindWidth = 0
	return head
}

// oneRow formats a record without writes, with as much of its detail as fits on one row.
func (r recordText) oneRow() spans {
	w := r.card.textWidth
	r.head = r.shortHead()
	text := r.detailForOneRow()
	if hasCutKey := r.Detail != r.original.Detail; hasCutKey {
		text = r.card.keys.FitText(r.original.Detail, w-r.head.with("").width()-len(" "))
	}
	data := spans{{text, style.Dim}}
	if lines := r.lines(data); len(lines) == 1 {
		return lines[0]
	}
	// An ellipsis is not worth the transaction's name, or the last word before the Raft position.
	beforePosition, _, _ := strings.Cut(text, ";")
	for _, part := range []string{beforePosition, ""} {
		if line := r.head.with(part); line.width() == w {
			return line
		}
	}
	// A part of the participants would read as all of them.
	if list := r.card.facts.Records[r.LSN].Participants; list != "" {
		before := text[:max(strings.LastIndex(text, list), 0)]
		if r.head.with(before+list).width()+ellipsisWidth > w {
			return r.head.with(strings.TrimSpace(before)).withEllipsis().cutAtWord(w)
		}
	}
	return r.line(data, "").cutAtWord(w)
}

// detailForOneRow returns the record's detail. It prefers the short form of a replicated decision
// if the long one could cost the timestamp or the participants.
func (r recordText) detailForOneRow() string {
	beforePosition, _, _ := strings.Cut(r.Detail, ";")
	if r.head.with(beforePosition).width() > r.card.textWidth {
		return cmp.Or(r.card.facts.Records[r.LSN].ShortDetail, r.Detail)
	}
	return r.Detail
}

// addFormsWithWrites adds the forms of a record that has writes, and does not fit on one row.
func (r recordText) addFormsWithWrites(e *entry, writes spans) {
	c := r.card
	// The data matters more than the alignment.
	r.head.kindWidth = 0
	// The writes are cut only if one is as long as an SQL row.
	const longWrite = 30
	isLong := func(write span) bool { return phrase.Width(write.Text) > longWrite }
	t := e.topic
	hasLongWrite := slices.ContainsFunc(writes, isLong)
	if hasLongWrite || r.isUsefulWithoutWrites(t) {
		e.addForm(t, r.oneRowOfWrites(writes))
	}
	switch {
	case !hasLongWrite:
	case t == topicLastWrite:
		// It would take many rows to repeat the newest versions.
		t = topicOlderRecord
	case r.hasLongValue():
		// A long value is cut already, and the versions have more of it.
		t = topicRecordDetail
	default:
		t = topicRecord
	}
	lines := r.lines(writes)
	if len(lines) > maxRecordRows {
		e.addForm(t, c.wrapRecord(r.line(writes, ""), maxRecordRows)...)
		t = max(t, topicRecord)
	}
	ts := c.facts.Records[r.LSN].CommitTS
	if hasTimestamp := ts != 0; hasTimestamp && r.Type != view.RecordPrepared {
		e.addForm(t, lines...)
		writes[len(writes)-1].Text += " " + timestamp.Format(ts)
		e.addForm(topicOlderRecord, r.lines(writes)...)
		return
	}
	// An ellipsis stands for the reads, if it costs no row.
	last := &lines[len(lines)-1]
	if phrase.Width(r.Detail) > writes.width() && last.width() < c.textWidth {
		*last = last.withEllipsis()
	}
	e.addForm(t, lines...)
}

// isUsefulWithoutWrites reports whether a record of topic t is better cut to one row than omitted.
// Such a record shows how far a commit has come, where the log ends, or where a replay has begun.
func (r recordText) isUsefulWithoutWrites(t topic) bool {
	c, log := r.card, r.card.node.Log
	isInFocus := t == topicRecord || t == topicFollowerRecord
	isRaftEntry := c.facts.Records[r.LSN].RaftGroup != ""
	showsProgress := t == topicDecisiveRecord || (isRaftEntry && isInFocus)
	isNewest := r.original == &log[len(log)-1]
	beginsReplay := c.hasLoadedCheckpoint() && r.LSN == c.Checkpoint+1
	return showsProgress || isNewest || beginsReplay
}

// oneRowOfWrites formats the record on one row: with the writes that fit whole, or else with the
// key of its only write, or else with their number.
func (r recordText) oneRowOfWrites(writes spans) spans {
	var wordings []spans
	for n := len(writes) - 1; n > 0; n-- {
		wordings = append(wordings, r.line(writes[:n], "").withEllipsis())
	}
	if key, value, hasValue := r.splitWrite(0); hasValue && r.NumWrites == 1 {
		for _, rest := range []string{"=" + value, "=…"} {
			room := r.card.textWidth - r.head.with(rest).width()
			if cut, isReadable := r.card.cutKey(key, room); isReadable && keyfit.IsLong(key) && room >= briefKeyWidth {
				wordings = append(wordings, r.head.with(cut+rest))
			}
		}
		wordings = append(wordings, r.head.with(key+"=…"))
	}
	wordings = append(wordings,
		r.head.with("("+phrase.Count(r.NumWrites, "write")+")"),
		r.shortHead().with("").withEllipsis().cutAtWord(r.card.textWidth))
	return firstFit(r.card.textWidth, wordings...)
}

// hasLongValue reports whether a write has a long value, or only the first columns of an SQL row.
func (r recordText) hasLongValue() bool {
	for i := range view.Items(r.Writes) {
		_, value, _ := r.splitWrite(i)
		isStartOfRow := strings.HasSuffix(value, " …") && !strings.HasPrefix(value, "…")
		if isStartOfRow || phrase.Width(value) > longValue {
			return true
		}
	}
	return false
}

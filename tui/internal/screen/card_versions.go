package screen

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/keyfit"
	"conclave/util/text/phrase"
)

// A key has a line for its intent, and one for its committed versions. Either may wrap:
//
//	bob=3 uncommitted
//	bob=10 @6, was 7 @4,
//	 5 @2 (read)…
//
// An intent is a prepared write, or a prepared read. A key's Versions are the newest first, and
// Older counts those that the scene omits. An ellipsis stands for omitted versions.

// addKeys adds the keys in name order, but those that hold the schema of an SQL table last.
func (p *painter) addKeys(c *card) {
	isDown := c.node.State == view.NodeDown
	// The first sentence of the story says what the crash has lost.
	if isDown && len(c.node.Story) > 0 {
		c.addUncounted(versionsPart, topicChangedKey, span{c.node.Story[0], style.Dim})
	}
	keys := make([]keyText, 0, len(c.node.Keys))
	saysCommitted := !c.isInStrip
	for i := range c.node.Keys {
		k := p.newKeyText(c, i)
		keys = append(keys, k)
		saysCommitted = saysCommitted && k.hasRoomForCommitted()
	}
	slices.SortStableFunc(keys, func(a, b keyText) int {
		schemaLast := cmp.Compare(max(a.topic, topicBulkKey), max(b.topic, topicBulkKey))
		return cmp.Or(schemaLast, strings.Compare(a.Name, b.Name))
	})
	for _, k := range keys {
		k.saysCommitted = saysCommitted
		if hasWriteIntent(k.Key) || len(k.Versions) > 0 {
			k.addEntry()
		} else if isDown {
			c.addLine(versionsPart, k.topic, span{k.label + " unavailable", style.Dim})
		}
	}
}

// hasWriteIntent reports whether k has an uncommitted value. A prepared read is shown as a lock.
func hasWriteIntent(k *scene.Key) bool { return k.Intent != nil && !k.Intent.Read }

func (p *painter) topicOfKey(c *card, k *scene.Key) topic {
	write := slices.IndexFunc(c.facts.Writes, func(w scene.Write) bool { return w.Key == k.Name })
	isRowOfKey := func(key string) bool { return strings.HasPrefix(key, k.Name+"/") }
	isSchema := slices.Contains(c.facts.SchemaKeys, k.Name)
	hasAllVersions := k.Older == 0
	switch {
	case hasAllVersions && p.addMarkIfListed(c, scene.MarkKey, k.Name):
		return topicMarked
	case write >= 0 && p.s.Groups != nil && !c.facts.Writes[write].IsLeader:
		return topicFollowerKey
	case write >= 0:
		return topicKey
	case hasWriteIntent(k) && (k.Intent.InDoubt || p.isMainTxn(k.Intent.Txn)):
		return topicKey
	case isSchema && !hasWriteIntent(k) && slices.ContainsFunc(p.s.Step.Focus.Keys, isRowOfKey):
		// "accounts" holds the schema of an SQL table, and "accounts/1" is one of its rows.
		return topicRedundant
	case slices.Contains(p.s.Step.Focus.Keys, k.Name), slices.Contains(c.facts.Keys, k.Name):
		return topicKey
	case hasWriteIntent(k), k.Changed:
		return topicChangedKey
	case isSchema:
		return topicRedundant
	}
	return topicOtherKey
}

// longValue is the width beyond which a value, such as an SQL row, may be shortened.
const longValue = 22

// keyText formats one key for a card.
type keyText struct {
	*scene.Key
	label string // Name, as the card shows it
	card  *card
	topic topic
	age   int // 0 for the node's most recently written key

	showsWholeValues bool // however long they are
	omitsUnchanged   bool // the columns that an SQL row shares with its previous version
	saysCommitted    bool // the word precedes the timestamp of the newest version
	hasOtherWriter   bool // the subject has used the key, but the intent is another's
	namesWriter      bool // of the intent

	isWrittenBySubject bool // its newest version is the subject's
}

func (p *painter) newKeyText(c *card, i int) keyText {
	k := keyText{Key: &c.node.Keys[i], card: c, age: i}
	k.topic = p.topicOfKey(c, k.Key)
	if c.node.KeysHidden > 0 && importance[k.topic] > levelEssential && !p.isSelected(c.node) {
		k.limitAsBulkData()
	}
	k.hasOtherWriter = hasWriteIntent(k.Key) && k.Intent.Txn != p.subject() &&
		slices.Contains(c.facts.Keys, k.Name)
	hasCommitted := func(phase scene.RolePhase) bool { return phase.State == scene.StateCommitted }
	k.isWrittenBySubject = slices.ContainsFunc(c.facts.Phases, hasCommitted) &&
		slices.ContainsFunc(c.facts.Writes, func(w scene.Write) bool { return w.Key == k.Name })
	k.showsWholeValues = k.topic == topicMarked || p.isSelected(c.node)
	// A user who delivers each message can interleave several commits.
	k.namesWriter = p.s.Step.Facts.IsAutoOff && c.namesSessions
	k.label = k.Name
	if keyfit.IsLong(k.Name) {
		k.label = c.fitKey(k.Name, k.cellsAfterKey())
	}
	return k
}

// cellsAfterKey returns the width of the latest value, with its sign and its suffix.
func (k keyText) cellsAfterKey() int {
	if !hasWriteIntent(k.Key) && len(k.Versions) == 0 {
		return len(" unavailable")
	}
	value, suffix := k.latestValue()
	return spans{k.pair("", value), suffix}.width()
}

// hasWideValueOutsideFocus reports whether a key that the step is not about has a value that is
// wider than the card.
func (k keyText) hasWideValueOutsideFocus() bool {
	isWide := func(v scene.Version) bool { return phrase.Width(v.Value) > k.card.textWidth }
	isOutsideFocus := (k.topic == topicOtherKey || k.topic == topicBulkKey) && !k.showsWholeValues
	return isOutsideFocus && slices.ContainsFunc(k.Versions, isWide)
}

// limitAsBulkData shortens a key outside the focus, on a node that has more keys than any card
// could show. The history of such keys would otherwise fill the screen.
func (k *keyText) limitAsBulkData() {
	const numRecentKeys = 4
	maxVersions := 2
	if k.topic == topicOtherKey && k.age >= numRecentKeys {
		k.topic = topicBulkKey
		maxVersions = 1
	}
	if excess := len(k.Versions) - maxVersions; excess > 0 {
		shortened := *k.Key
		shortened.Versions = k.Versions[:maxVersions]
		shortened.Older += excess
		k.Key = &shortened
	}
}

// hasRoomForCommitted reports whether the word "committed" fits on one row with all versions.
func (k keyText) hasRoomForCommitted() bool {
	k.saysCommitted = true
	return len(k.Versions) == 0 || k.versionsLine(len(k.Versions)).width() <= k.card.textWidth
}

func (k keyText) addEntry() {
	c := k.card
	value, suffix := k.latestValue()
	e := c.add(versionsPart, k.topic, spans{k.pair(c.briefKey(k.Name, k.cellsAfterKey()), value), suffix})
	e.isChanged = k.Changed
	e.order = k.age
	if hasWriteIntent(k.Key) {
		// Intents go before the committed keys of their topic.
		e.order -= len(c.node.Keys)
		e.oneRow = func() (spans, bool) { return k.oneRow(value, uncommitted) }
	}
	if c.isInStrip {
		return
	}
	if k.hasWideValueOutsideFocus() {
		e.addForm(k.topic, k.fewestRows(value, suffix)...)
		return
	}
	k.addFormsOfOneValue(e, value, suffix)
	if k.isSagaState() && !k.showsWholeValues {
		k.addFormsOfSagaState(e)
	} else if k.topic != topicBulkKey || k.saysCommitted {
		k.addFormsOfVersions(e)
	}
	// Beyond its first row, the schema of a table only fills blank space.
	if k.topic == topicRedundant {
		for i := 1; i < len(e.forms); i++ {
			e.forms[i].level = importance[topicExtraWords]
		}
	}
}

func (k keyText) isSagaState() bool { return slices.Contains(k.card.facts.SagaKeys, k.Name) }

// addFormsOfSagaState adds the forms of the key in which a saga stores its state. The saga's picture
// says what the earlier states would.
func (k keyText) addFormsOfSagaState(e *entry) {
	if len(k.Versions) == 0 {
		return
	}
	intent := k.intentLines()
	newest := k.card.wrap(k.versionsLine(1), unlimited)
	e.addForm(topicOlderVersion, slices.Concat(intent, newest)...)
	for _, versions := range k.longerWordings() {
		e.addForm(topicSagaHistory, slices.Concat(intent, versions)...)
	}
	e.isSagaState = true
}

// dropSagaHistory removes the forms that need rows for the earlier states of a saga.
func (c *card) dropSagaHistory() {
	isHistory := func(f form) bool { return f.level == importance[topicSagaHistory] }
	for _, e := range c.parts[versionsPart] {
		if e.isSagaState {
			e.forms = slices.DeleteFunc(e.forms, isHistory)
		}
	}
}

// addFormsOfVersions adds a form for each number of versions.
func (k keyText) addFormsOfVersions(e *entry) {
	c := k.card
	intent := k.intentLines()
	if len(k.Versions) == 0 {
		e.addForm(k.topic, intent...)
		return
	}
	t := k.topic
	// The card of the leader has the same versions.
	if t == topicFollowerKey {
		t = topicChangedKey
	}
	if lines := k.differenceLines(); lines != nil {
		e.addForm(t, lines...)
		t = topicRedundant
	} else if intent == nil && k.abridgedNewest() != k.Versions[0] {
		abridged := k
		abridged.omitsUnchanged = true
		e.addForm(t, c.wrap(abridged.versionsLine(1), unlimited)...)
		e.addForm(k.topicOfPrevious(), c.wrap(abridged.versionsLine(2), unlimited)...)
		e.addForm(topicUnchangedColumns, c.wrap(k.versionsLine(2), unlimited)...)
		history := topicRowHistory
		if k.hasVersionsBetweenReadAndNewest() {
			history = topicOlderVersion
		}
		e.addForm(history, c.wrap(k.versionsLine(len(k.Versions)), unlimited)...)
		return
	}
	saysMore := intent != nil || k.saysCommitted || k.versionsRead() != nil
	if mayBeCut := len(e.wording(unlimited)) == maxWrappedRows; saysMore || mayBeCut {
		newest := c.wrap(k.versionsLine(1), unlimited)
		if line, fits := k.newestWithCutKey(); fits && intent != nil && len(newest) > 1 {
			e.addForm(t, slices.Concat(intent, []spans{line})...)
		}
		e.addForm(t, slices.Concat(intent, newest)...)
	}
	topicOfMissed, topicOfOlder := max(t, topicMissedVersion), max(t, topicOlderVersion)
	topicOfPrevious := max(t, k.topicOfPrevious())
	if isExpanded := c.isEnlarged && e.isEssential(); isExpanded {
		topicOfMissed = t
		topicOfPrevious = t
		topicOfOlder = t
	}
	// The newest version may fill the first wording.
	rowsWithPrevious := len(c.wrap(k.versionsLine(min(2, len(k.Versions))), unlimited))
	for i, versions := range k.longerWordings() {
		lines := slices.Concat(intent, versions)
		switch {
		case i == 0 && k.hasVersionsBetweenReadAndNewest():
			// The first wording ends with the row of the oldest version that was read.
			e.addForm(topicOfMissed, lines...)
		case len(versions) <= rowsWithPrevious:
			e.addForm(topicOfPrevious, lines...)
		default:
			e.addForm(topicOfOlder, lines...)
		}
	}
}

// topicOfPrevious returns the topic of the version before the newest.
func (k keyText) topicOfPrevious() topic {
	if k.isWrittenBySubject && !hasWriteIntent(k.Key) {
		return topicReplacedVersion
	}
	return topicOlderVersion
}

// hasVersionsBetweenReadAndNewest reports whether the transaction in focus has missed a version
// other than the newest, such as the one that a lost update overwrites.
func (k keyText) hasVersionsBetweenReadAndNewest() bool {
	reads := k.versionsRead()
	return len(reads) > 0 && len(k.Versions) > 2 && reads[0].TS < k.Versions[1].TS
}

// addFormsOfOneValue adds the shortest forms, which have only the latest value.
func (k keyText) addFormsOfOneValue(e *entry, value scene.Version, suffix span) {
	c := k.card
	pair := spans{k.pair(k.label, value)}
	// The subject's version goes before another transaction's intent, if that needs more rows.
	intentWraps := pair.width()+len(uncommitted.Text) > c.textWidth
	if k.hasOtherWriter && intentWraps && len(k.Versions) > 0 {
		e.addForm(k.topic, c.wrap(k.versionsLine(1).withEllipsis(), unlimited)...)
		return
	}
	if hasWriteIntent(k.Key) && intentWraps {
		e.addForm(k.topic, k.twoRows(value, uncommitted)...)
	}
	// Only a value that is longer than a row is ever cut, and a changed column only after three.
	if pair.width() >= max(c.textWidth, longValue) {
		if !hasWriteIntent(k.Key) && value == k.Versions[0] {
			shortest := []spans{e.brief}
			if c.isCut(shortest) {
				shortest = k.fewestRows(value, suffix)
			}
			e.addForm(k.topic, shortest...)
		}
		if value == k.wholeLatestValue() {
			e.addForm(k.topic, k.wrapPair(k.nameBeside(value), value, suffix, 2)...)
		}
	}
	// The ellipsis after an intent is not worth a row.
	if hasWriteIntent(k.Key) && pair.width()+len(uncommitted.Text) == c.textWidth {
		suffix = uncommitted
	}
	e.addForm(k.topic, c.wrapWithSuffix(pair, suffix, k.rowLimit(k.label, value, maxWrappedRows))...)
}

// intentLines formats the uncommitted value, or returns nil if there is none.
func (k keyText) intentLines() []spans {
	if !hasWriteIntent(k.Key) {
		return nil
	}
	c, suffix := k.card, k.intentSuffix()
	whole := c.wrap(spans{k.pair(k.label, k.wholeLatestValue()), suffix}, unlimited)
	if k.showsWholeValues || len(whole) <= maxWrappedRows {
		return whole
	}
	value, _ := k.latestValue()
	return k.wrapPair(k.label, value, suffix, maxWrappedRows)
}

// abridged reduces a long SQL row to the columns in which it differs from another version.
func (k keyText) abridged(v, other scene.Version) scene.Version {
	if !k.showsWholeValues && phrase.Width(v.Value) > longValue {
		v.Value = scene.ChangedColumns(v.Value, other.Value)
	}
	return v
}

func (k keyText) abridgedNewest() scene.Version {
	if len(k.Versions) == 1 {
		return k.Versions[0]
	}
	return k.abridged(k.Versions[0], k.Versions[1])
}

// longerWordings returns the wrapped versions up to each row that ends with a whole version. All
// of these wordings reach the versions that were read.
func (k keyText) longerWordings() (wordings [][]spans) {
	if len(k.Versions) == 1 {
		return nil
	}
	all := k.card.wrap(k.versionsLine(len(k.Versions)), unlimited)
	if len(all) == 1 {
		return [][]spans{all}
	}
	reads := k.versionsRead()
	endings := make([]string, 0, len(k.Versions))
	for _, v := range k.Versions {
		if len(reads) == 0 || v.TS <= reads[0].TS {
			endings = append(endings, strings.TrimSpace(k.stamp(v).Text))
		}
	}
	for y, row := range all[:len(all)-1] {
		last := row[len(row)-1]
		text, hasComma := strings.CutSuffix(last.Text, ",")
		endsRow := func(ending string) bool { return strings.HasSuffix(text, ending) }
		if hasComma && slices.ContainsFunc(endings, endsRow) {
			last.Text = text + "…"
			row = slices.Concat(row[:len(row)-1], spans{last})
			wordings = append(wordings, slices.Concat(all[:y], []spans{row}))
		}
	}
	return append(wordings, all)
}

// wholeLatestValue returns the intent, or else the newest version.
func (k keyText) wholeLatestValue() scene.Version {
	if hasWriteIntent(k.Key) {
		return scene.Version{Value: k.Intent.Value, Deleted: k.Intent.Deleted}
	}
	return k.Versions[0]
}

// latestValue returns the abridged latest value, with the suffix for showing it alone.
func (k keyText) latestValue() (value scene.Version, suffix span) {
	value = k.wholeLatestValue()
	suffix = uncommitted
	earlier := k.Versions
	if !hasWriteIntent(k.Key) {
		suffix = k.stamp(value)
		earlier = earlier[1:]
	}
	if len(earlier) > 0 {
		value = k.abridged(value, earlier[0])
	}
	if len(earlier)+k.Older > 0 {
		suffix.Text += "…"
	}
	return value, suffix
}

func (k keyText) pair(name string, v scene.Version) span {
	return span{pairOf(name, v.Value, v.Deleted), highlight(style.Text, k.Changed)}
}

var uncommitted = span{" uncommitted", style.Doubt}

func (k keyText) intentSuffix() span {
	if !k.namesWriter {
		return uncommitted
	}
	writer := cmp.Or(k.Intent.TxnName, phrase.Txn(k.Intent.Txn))
	return span{" by " + writer + "," + uncommitted.Text, uncommitted.Ink}
}

// stamp formats the timestamp of a version, and says whether the latest step has read that version.
func (k keyText) stamp(v scene.Version) span {
	if read, isRead := k.card.Reads[k.Name]; isRead && v.TS == read.TS {
		return span{" " + timestamp.Format(v.TS) + " (read)", style.Accent}
	}
	return span{" " + timestamp.Format(v.TS), style.Dim}
}

// versionsRead returns the versions that the transaction in focus has read, the oldest first.
func (k keyText) versionsRead() []scene.Read {
	// Each compensation reads the state that it replaces, which explains nothing.
	if k.isSagaState() {
		return nil
	}
	reads := slices.Clone(k.card.facts.Reads[k.Name])
	if inStep, ok := k.card.Reads[k.Name]; ok {
		reads = append(reads, inStep)
	}
	slices.SortStableFunc(reads, func(a, b scene.Read) int { return cmp.Compare(a.TS, b.TS) })
	return reads
}

// versionsLine formats the n newest versions, and those that the transaction in focus has read.
func (k keyText) versionsLine(n int) spans {
	newest := k.Versions[0]
	line := append(make(spans, 0, n+2), k.pair(k.label, newest))
	maxWidth := max(maxWrappedRows*k.card.textWidth, phrase.Width(k.label)+k.card.textWidth)
	if k.omitsUnchanged || (!k.showsWholeValues && line.width() > maxWidth) {
		line = cutValue([]spans{{k.pair(k.label, k.abridgedNewest())}}, maxWidth)
	}
	if k.saysCommitted {
		line = append(line, span{" committed", style.Dim})
	}
	line = append(line, k.stamp(newest))

	// Punctuation joins the span before it, so that no row begins with it.
	prefix := " was"
	add := func(v scene.Version) {
		line[len(line)-1].Text += ","
		stamp := k.stamp(v)
		line = append(line, span{prefix + " " + k.olderValue(v) + stamp.Text, stamp.Ink})
		prefix = ""
	}
	for _, v := range k.Versions[1:n] {
		add(v)
	}
	oldest := k.Versions[n-1]
	for _, read := range slices.Backward(k.versionsRead()) {
		if read.TS >= oldest.TS {
			continue
		}
		next := slices.IndexFunc(k.Versions, func(v scene.Version) bool { return v.TS < oldest.TS })
		if skipsVersions := next < 0 || k.Versions[next].TS != read.TS; skipsVersions {
			// "was" would name the version before the newest.
			prefix = " …,"
		}
		oldest = scene.Version(read)
		add(oldest)
	}
	if k.Older > 0 || oldest.TS > k.Versions[len(k.Versions)-1].TS {
		line[len(line)-1].Text += "…"
	}
	return line
}

func (k keyText) olderValue(v scene.Version) string {
	// A row may have returned to an older value.
	differs := func(other scene.Version) bool { return other.Value != v.Value }
	newer := max(slices.IndexFunc(k.Versions, differs), 0)
	return valueOf(k.abridged(v, k.Versions[newer]).Value, v.Deleted)
}

// differenceLines formats the columns in which a long intent and the newest version differ, below
// the start of the row. It returns nil if there is no such intent, or if they share no column.
//
//	accounts/1: name=alice …
//	…balance=110 uncommitted
//	…balance=100 @4
func (k keyText) differenceLines() []spans {
	if !hasWriteIntent(k.Key) || k.showsWholeValues {
		return nil
	}
	c, newest := k.card, k.Versions[0]
	changed := scene.ChangedColumns(k.Intent.Value, newest.Value)
	width := phrase.Width(pairOf(k.label, k.Intent.Value, false) + uncommitted.Text)
	if changed == k.Intent.Value || width <= c.textWidth {
		return nil
	}
	ending := func(value string, suffix span) []spans {
		return c.wrapWithSuffix(spans{{value, style.Text}}, suffix, maxWrappedRows)
	}
	stamp := k.stamp(newest)
	if len(k.Versions)+k.Older > 1 {
		stamp.Text += "…"
	}
	start := spans{{k.label + ":", style.Text}}
	if first := scene.FirstColumn(newest.Value); first == scene.FirstColumn(k.Intent.Value) {
		start = firstFit(c.textWidth, spans{start[0], {" " + first + " …", style.Text}}, start)
	}
	return slices.Concat(
		c.wrap(start, unlimited),
		ending(changed, uncommitted),
		ending(scene.ChangedColumns(newest.Value, k.Intent.Value), stamp),
	)
}

// pairOf formats a key with its value: "bob=3", or for the columns of an SQL row
// "accounts/1: coins=3".
func pairOf(key, value string, isDeleted bool) string {
	if hasColumns(value) {
		return key + ": " + value
	}
	return key + "=" + valueOf(value, isDeleted)
}

// hasColumns reports whether a value looks like an SQL row.
func hasColumns(value string) bool { return strings.Contains(value, "=") }

func valueOf(value string, isDeleted bool) string {
	if isDeleted {
		return "(deleted)"
	}
	return value
}

package screen

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/internal/protocol/timestamp"
	"conclave/internal/text/phrase"
	"conclave/tui/internal/detail"
	"conclave/tui/scene"
	"conclave/tui/style"
)

// A key has up to three lines on a card, and a short form for a single row:
//
//	bob=3 by T4, uncommitted      its intent
//	bob=10 committed @6           its newest version
//	 was 7 @4, 5 @2…              its older versions
//
//	bob=10, uncommitted 3         or, without an intent: bob=10 @6, was 7 @4…
//
// An intent is a prepared write, or a prepared read. A key's Versions are the newest first, and Older counts those
// that the scene omits. c.Reads has the version of each key that the latest step has read.

// addKeys adds the keys in name order, but those that hold the schema of an SQL table last.
func (p *painter) addKeys(c *card) {
	if c.node.State == view.NodeDown && len(c.node.Story) > 0 { // its first sentence says what the crash has lost
		c.addUncounted(versionsPart, entryActive, span{c.node.Story[0], style.Dim})
	}
	keys := c.node.Keys // the most recently written first
	c.parts[versionsPart] = slices.Grow(c.parts[versionsPart], len(keys))
	for _, i := range sortedIndexes(len(keys), func(a, b int) int { return strings.Compare(keys[a].Name, keys[b].Name) }) {
		if e := p.addKey(c, &keys[i]); e != nil {
			e.isChanged = keys[i].Changed
			e.orderInRank = i // a recently written key gets a row first
		}
	}
	slices.SortStableFunc(c.parts[versionsPart], func(a, b entry) int { // moves entryRedundant, a schema, last
		return cmp.Compare(max(a.rank, entryOther), max(b.rank, entryOther))
	})
}

// rowsOfWrites returns the rows that the subject's writes will take once they are intents. A short one shares its row
// with the committed value, in the short form. A long one cannot, and that value is likely to take as many rows again.
func (c *card) rowsOfWrites() (total int) {
	// A crash takes the keys off the card, and must not change the rows. So this is estimated for the node, not by key.
	hasCommittedVersions := c.facts.NumVersionsAfterCommit > len(c.facts.Writes)
	for _, write := range c.facts.Writes {
		rows := len(c.wrap(c.intentLine(write.Key, &scene.Intent{Value: write.Value})))
		if rows > 1 && hasCommittedVersions {
			rows *= 2
		}
		total += rows
	}
	return total
}

// addKey adds the entry of a key. It returns nil if the key has no value to show.
func (p *painter) addKey(c *card, k *scene.Key) (e *entry) {
	hasIntent := k.Intent != nil && !k.Intent.Read // a prepared read is shown only as a lock
	isWrittenBySubject := slices.ContainsFunc(c.facts.Writes, func(w detail.Write) bool { return w.Key == k.Name })
	isRowOfKey := func(key string) bool { return strings.HasPrefix(key, k.Name+"/") }
	rank := entryOther
	switch {
	case k.Older == 0 && p.addMarkIfListed(c, detail.MarkKey, k.Name): // the card can answer only with all versions
		rank = entryMarked
	case !isWrittenBySubject && !hasIntent && slices.ContainsFunc(p.s.Step.Focus.Keys, isRowOfKey):
		rank = entryRedundant // "accounts" holds the schema of an SQL table, which matters less than its row "accounts/1"
	case isWrittenBySubject, slices.Contains(p.s.Step.Focus.Keys, k.Name):
		rank = entryEssential
	case hasIntent && (k.Intent.InDoubt || p.isInFocus(k.Intent.Txn)):
		rank = entryEssential
	case hasIntent, k.Changed:
		rank = entryActive
	}

	showsAll := rank == entryMarked || p.isSelected(c.node)
	oneRow := func() spans { return c.shortVersions(k) }
	switch {
	case hasIntent:
		e = c.add(versionsPart, rank, func() spans { return c.shortIntent(k) }, c.intentLines(k, showsAll)...)
	case len(k.Versions) == 0 && c.node.State == view.NodeDown:
		return c.addLine(versionsPart, rank, span{k.Name + " unavailable", style.Dim})
	case len(k.Versions) == 0:
		return nil
	case len(c.node.Keys) > 1 && !showsAll && (rank == entryRedundant || c.fitsOneRow(k, rank)):
		return c.add(versionsPart, rank, oneRow) // only the short form, so that a new version moves no key below
	default:
		e = c.add(versionsPart, rank, oneRow, c.versionLines(k, showsAll)...)
	}
	if rank != entryEssential {
		return e
	}
	// The table grows to the minRows of its essential entries. For the subject's writes, it has planned rowsOfWrites
	// in advance, and must not grow again in the middle of the commit.
	if isEnlarged := p.isSelected(c.node) && p.selectedCardSize() != usualSize; isEnlarged {
		e.minRows = e.maxRows()
	} else if isWrittenBySubject {
		e.minRows = 1 // c.add has set it to all its lines if they do not fit on one row
	}
	return e
}

// fitsOneRow reports whether a key's short form fits on the card. Unless the key is essential, "bob=10…" is enough.
func (c *card) fitsOneRow(k *scene.Key, r rank) bool {
	if r == entryEssential {
		return c.shortVersions(k).width() <= c.textWidth
	}
	return phrase.Width(k.Name)+len("=")+phrase.Width(k.Versions[0].Value) < c.textWidth
}

// stamp formats the timestamp of a version, and says whether the step has read that version.
func (c *card) stamp(key string, v scene.Version) span {
	if read, isRead := c.Reads[key]; isRead && v.TS == read.TS {
		return span{timestamp.Format(v.TS) + " (read)", style.Accent}
	}
	return span{timestamp.Format(v.TS), style.Dim}
}

// newestVersion formats a key with its newest value, the given words, and the value's timestamp.
func (c *card) newestVersion(k *scene.Key, words string) spans {
	v := k.Versions[0]
	pair := span{pairOf(k.Name, v.Value, v.Deleted), highlight(style.Text, k.Changed)}
	return spans{pair, {words, style.Dim}, c.stamp(k.Name, v)}
}

// withOlder appends to a line the older versions of a key that fit in w cells, the first after the given separator. If
// the step has read one of them, it must not be cut off, so at any limited width the list starts there, even if
// newer ones would fit. An ellipsis stands for omitted ones: "was… 5 @2 (read)…".
func (c *card) withOlder(line spans, k *scene.Key, separator string, w int) spans {
	plus := func(v scene.Version) spans {
		value := span{" " + valueOf(v.Value, v.Deleted) + " ", style.Dim}
		return append(line, span{separator, style.Dim}, value, c.stamp(k.Name, v))
	}
	older := k.Versions[1:] // those that are not on the line
	read, isRead := c.Reads[k.Name]
	at := slices.Index(older, scene.Version(read)) // -1 also if the scene omits that version
	hasReadOlder := isRead && read.TS < k.Versions[0].TS
	isSureToReachRead := w == unlimited && at >= 0
	if hasReadOlder && !isSureToReachRead {
		if skipsVersions := at != 0; skipsVersions {
			line, separator = line.withEllipsis(), ""
		}
		line, separator = plus(scene.Version(read)), ","
		older = slices.DeleteFunc(slices.Clone(older), func(v scene.Version) bool { return v.TS >= read.TS })
	}
	for len(older) > 0 && plus(older[0]).width() < w { // one cell is left for an ellipsis
		line, separator = plus(older[0]), ","
		older = older[1:]
	}
	if len(older)+k.Older > 0 {
		return line.withEllipsis()
	}
	return line
}

// unlimited is a width or a height that holds anything.
const unlimited = math.MaxInt

// versionLines formats the committed versions of a key. Unless showsAll is set, it omits the older ones that do
// not fit on one line.
func (c *card) versionLines(k *scene.Key, showsAll bool) []spans {
	if len(k.Versions) == 0 {
		return nil
	}
	w, full := c.textWidth, c.newestVersion(k, " committed ")
	first := firstFit(w, full, c.newestVersion(k, " "))
	if _, isRead := c.Reads[k.Name]; !isRead && !showsAll { // the word matters more than the timestamp
		pair := full[0]
		first = firstFit(w, full, spans{pair, {" committed", style.Dim}}, first)
	}
	if len(k.Versions) == 1 {
		return []spans{c.withOlder(first, k, "", w)} // for the ellipsis, if the scene omits versions
	}
	if showsAll || len(k.Versions) == 2 { // a single older version is wrapped rather than omitted
		w = unlimited
	}
	older := c.withOlder(spans{{" was", style.Dim}}, k, "", w)
	if full.width()+1+older.width() <= c.textWidth {
		return []spans{slices.Concat(full, spans{{",", style.Dim}}, older)}
	}
	return []spans{first, older}
}

// shortVersions formats the committed versions of a key for a single row.
func (c *card) shortVersions(k *scene.Key) spans {
	words := " "
	if c.isWide {
		words = " committed "
	}
	line := c.withOlder(c.newestVersion(k, words), k, ", was", c.textWidth)
	if len(k.Versions) == 1 && k.Older == 0 { // without older versions, even a narrow card may have room for "committed"
		line = firstFit(c.textWidth, c.versionLines(k, false)[0], line)
	}
	if line.width() > c.textWidth {
		line[0].Text = pairOf(shortKey(k.Name), k.Versions[0].Value, k.Versions[0].Deleted)
	}
	return line
}

func (c *card) intentLine(key string, in *scene.Intent) spans {
	pair := span{pairOf(key, in.Value, in.Deleted), style.Text}
	writer := span{" by " + cmp.Or(in.TxnName, phrase.Txn(in.Txn)) + ",", style.Text}
	state := span{" uncommitted", style.Doubt}
	return firstFit(c.textWidth, spans{pair, writer, state}, spans{pair, state},
		spans{pair, {" pending", style.Doubt}}, spans{pair, state}) // a line that wraps anyway has the full word
}

// intentLines formats a key with an intent. If a long value, such as an SQL row, begins with the same words as the
// committed one, those words are written once, so that the card has room for both endings.
func (c *card) intentLines(k *scene.Key, showsAll bool) []spans {
	line, common := c.intentLine(k.Name, k.Intent), ""
	if line.width() > c.textWidth && len(k.Versions) > 0 && !showsAll {
		common = commonWords(k.Intent.Value, k.Versions[0].Value)
	}
	if common == "" {
		return append([]spans{line}, c.versionLines(k, showsAll)...)
	}
	ending := func(value string) span { return span{"…" + value[len(common):] + " ", style.Text} }
	return []spans{
		spans{{pairOf(k.Name, common, false), style.Text}}.withEllipsis().cut(c.textWidth),
		{ending(k.Intent.Value), {"pending", style.Doubt}},
		c.withOlder(spans{ending(k.Versions[0].Value), c.stamp(k.Name, k.Versions[0])}, k, ", was", c.textWidth),
	}
}

// shortIntent formats a key with an intent on one row. Whatever it cuts, it says that the value is uncommitted.
func (c *card) shortIntent(k *scene.Key) spans {
	value, state := valueOf(k.Intent.Value, k.Intent.Deleted), span{" pending", style.Doubt}
	write := spans{{pairOf(shortKey(k.Name), k.Intent.Value, k.Intent.Deleted), style.Text}}
	cut := append(write.cut(c.textWidth-phrase.Width(state.Text+"…")), state) // room for withEllipsis below
	if len(k.Versions) == 0 {
		return cut
	}
	pair := span{pairOf(k.Name, k.Versions[0].Value, k.Versions[0].Deleted) + ",", style.Text}
	return firstFit(c.textWidth, spans{pair, {" uncommitted " + value, style.Doubt}},
		spans{pair, {" pending " + value, style.Doubt}}, cut.withEllipsis())
}

// shortKey cuts the start of a long key with a path, because the keys of SQL rows differ at their end.
func shortKey(key string) string {
	const limit = 10
	if phrase.Width(key) <= limit || !strings.Contains(key, "/") {
		return key
	}
	return "…" + phrase.Tail(key, limit-1)
}

// pairOf formats a key with its value: "bob=3", or for the columns of an SQL row "accounts/1: coins=3".
func pairOf(key, value string, isDeleted bool) string {
	if strings.Contains(value, "=") {
		return key + ": " + value
	}
	return key + "=" + valueOf(value, isDeleted)
}

func valueOf(value string, isDeleted bool) string {
	if isDeleted {
		return "(deleted)"
	}
	return value
}

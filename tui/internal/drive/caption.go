package drive

import (
	"bytes"
	"regexp"
	"slices"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// caption is the text of the latest SAY statements. A script's captions describe its own run: "n1
// commits" is false once the user has killed n1. Such a caption is stale, and the subject's account
// takes its place.
type caption struct {
	lines          []string
	isStale        bool
	hasDiverged    bool // every further caption of the script is stale too
	describesPause bool // the user typed it about a paused statement; a fault makes it untrue
}

// add appends a line, without modifying the slice that undo entries share.
func (c *caption) add(say lang.Say) {
	if say.Text != "" {
		c.lines = append(slices.Clip(c.lines), lang.Escape(say.Text))
	}
}

func (c *caption) clear() { *c = caption{hasDiverged: c.hasDiverged} }

// revertTo replaces a caption whose SAY is no longer part of the run. A stale caption stays, because
// the script's next question may need it.
func (c *caption) revertTo(earlier caption) {
	if !c.isStale {
		*c = earlier
	}
}

// captionAt returns the caption that was shown when the journal last had journalLen entries.
func (d *Driver) captionAt(journalLen int) caption {
	for _, entry := range slices.Backward(d.undo) {
		if entry.journalLen == journalLen {
			return entry.caption
		}
	}
	return caption{}
}

// markAllStale notes that the run is no longer the one that the script's captions, if it has any,
// describe.
func (c *caption) markAllStale(s *Script) {
	c.hasDiverged = s.hasCaptions
	c.isStale = s.hasCaptions
}

// runCaption builds the caption from the SAYs of g. It also executes them, so that they are in the
// journal.
func (d *Driver) runCaption(g stmtGroup) {
	// g.stmt is the index of the group's statement or, in a caption, the group's end.
	for d.nextStmt < g.stmt {
		st := d.script.stmts[d.nextStmt]
		say, isSay := st.Node.(lang.Say)
		// A PAUSE or an ASK ends the caption.
		if !isSay {
			return
		}
		// The groups of a paragraph share one caption.
		if d.script.startsCaption(d.nextStmt, g) {
			d.caption.clear()
			d.closeEarlierWhy()
		}
		d.caption.add(say)
		hasWrongNumber := d.intervened &&
			slices.ContainsFunc(d.caption.lines, citesNumber.MatchString)
		d.caption.isStale = d.caption.hasDiverged || hasWrongNumber
		d.execute(st, scriptStmt)
		d.nextStmt++
	}
}

// Spoke reports whether the last action showed a new caption.
func (d *Driver) Spoke() bool { return d.hasNewCaption() && !d.caption.isStale }

// hasNewCaption reports whether the last action ran a caption, which may be stale.
func (d *Driver) hasNewCaption() bool {
	if len(d.undo) == 0 || len(d.caption.lines) == 0 {
		return false
	}
	before := d.undo[len(d.undo)-1].caption.lines
	// The slices are compared by identity, because a new caption may repeat the words of the one
	// before.
	return len(before) != len(d.caption.lines) || &before[0] != &d.caption.lines[0]
}

// citesNumber matches a transaction's ID (T4) or a timestamp (@7) in a caption. Even a read that
// the user types uses up such numbers, so the script's later ones differ from those that its
// captions cite.
var citesNumber = regexp.MustCompile(`\bT\d|@\d`)

// isAffectedBy reports whether a statement of the user may change what the script does. A read
// cannot, nor can a write of a key that the script neither names nor may scan.
func (s *Script) isAffectedBy(st lang.Statement) bool {
	if isRead(st.Node) {
		return false
	}
	ops, mayAccessAny := session.AccessOf(st.Node)
	if mayAccessAny || !hasTrait(st.Node, lang.Transactional) {
		return true
	}
	isNamed := func(op engine.Op) bool { return bytes.Contains(s.source, []byte(op.Key)) }
	return slices.ContainsFunc(ops, isNamed) || slices.ContainsFunc(s.stmts, mayScan)
}

// mayScan reports whether a statement may read keys that it does not name.
func mayScan(st lang.Statement) bool {
	return isA[lang.Scan](st.Node) || categoryOf(st.Node) == lang.GroupSQL
}

// chooseCaption sets b.caption, or b.accountReplacesCaption if the account replaces a stale
// caption. A question of the script (ASK) keeps even a stale caption, without which it cannot be
// understood.
func (b *sceneBuilder) chooseCaption() {
	_, _, isAsking := b.driver.Question()
	switch {
	case !b.driver.caption.isStale:
		b.caption = b.driver.caption.lines
	case isAsking:
		heading := []string{"A question about the script's own run:"}
		b.caption = slices.Concat(heading, b.driver.caption.lines)
	default:
		b.accountReplacesCaption = true
	}
}

func (b *sceneBuilder) hasCaption() bool { return b.caption != nil }

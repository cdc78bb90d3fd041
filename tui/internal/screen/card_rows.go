package screen

import (
	"slices"

	"conclave/tui/internal/detail"
)

// The cards form a table. Each part has the same rows in every card, and its label in the left margin:
//
//	        ╭─ n1 coordinator ─ up ─╮╭─ n3  keys ≥ s ── up ─╮
//	   phase│ T1 voted yes          ││ T1 voted yes         │
//	        │▸T1 decided: commit    ││  awaits the decision │
//	versions│ bob=1 uncommitted     ││ zoe=2 uncommitted    │
//	   locks│ bob held by T1        ││ zoe held by T1       │
//	disk WAL│ ● PREPARED T1 bob=1   ││ ● PREPARED T1 zoe=2  │
//	        │▸● COMMIT T1 @2 n1, n3 ││                      │
//	        ╰────┬──────────────────╯╰────┬─────────────────╯
//
// This file divides the rows among the parts. The parts above the WAL must not move while the user watches a commit,
// its crash and its recovery. Their rows are therefore planned from facts that a commit does not change, and the WAL
// takes the rows that are left.

// part is a section of the table.
type part int

// The parts, from top to bottom.
const (
	phasePart part = iota
	versionsPart
	locksPart
	replicasPart
	clockPart
	walPart
	notesPart
	numParts
)

// partNames has the labels of each part, and the noun with which a card counts what it omits.
var partNames = [numParts]struct{ label, shortLabel, noun string }{
	phasePart:    {"phase", "phase", "phase"},
	versionsPart: {"versions", "data", "key"},
	locksPart:    {"locks", "locks", "lock"},
	replicasPart: {"replicas", "Raft", "replica"},
	clockPart:    {"clock", "clock", "clock"},
	walPart:      {"disk WAL", "WAL", "record"},
	notesPart:    {"notes", "notes", "note"},
}

// recordsPerCommit counts the records of a coordinator that is also a participant: PREPARED, COMMIT, COMMITTED and END.
const recordsPerCommit = 4

// tableRows holds the number of rows of each part.
type tableRows [numParts]int

func (t tableRows) height() (h int) {
	for _, rows := range t {
		h += rows
	}
	return h
}

// grow gives the parts one row each in turn, until they have their rows in target or the table has maxHeight rows.
func (t *tableRows) grow(target tableRows, maxHeight int) {
	order := [...]part{phasePart, walPart, versionsPart, locksPart, notesPart, clockPart, replicasPart}
	for rows := 1; rows <= slices.Max(target[:]); rows++ {
		for _, pt := range order {
			if t[pt] < min(rows, target[pt]) && t.height() < maxHeight {
				t[pt]++
			}
		}
		// After the first row, a lock or a key matters more than an older record, or than the detail of a phase.
		order = [...]part{locksPart, versionsPart, walPart, phasePart, notesPart, clockPart, replicasPart}
	}
}

// cardsShowSubject reports whether the cards show the subject's phase, and keep blank rows for its commit.
func (p *painter) cardsShowSubject() bool {
	return p.s.Saga == nil && p.s.Raft == nil && p.s.Load == nil && p.s.Traffic == nil
}

// rowsUpToRank returns the rows in which every card shows its entries up to rank r. Each part but the notes gets at
// least one row if it has an entry of any rank.
func (p *painter) rowsUpToRank(r rank) (t tableRows) {
	for _, c := range p.cards {
		for pt, entries := range c.parts {
			rows := 0
			for i := range entries {
				if entries[i].rank <= r {
					rows += entries[i].minRows
				}
			}
			if part(pt) != notesPart && len(entries) > 0 {
				rows = max(rows, 1)
			}
			t[pt] = max(t[pt], rows)
		}
	}
	return t
}

// usualRows returns the rows of the parts on a screen of h rows.
func usualRows(h int) tableRows {
	switch {
	case h >= 56:
		return tableRows{phasePart: 2, versionsPart: 5, locksPart: 3, replicasPart: 7, walPart: 2}
	case h >= 44:
		return tableRows{phasePart: 2, versionsPart: 4, locksPart: 3, replicasPart: 5, walPart: 2}
	case h >= 32:
		return tableRows{phasePart: 2, versionsPart: 3, locksPart: 2, replicasPart: 3, walPart: 2}
	case h >= 20:
		return tableRows{phasePart: 2, versionsPart: 2, locksPart: 1, replicasPart: 1, walPart: 2}
	}
	return tableRows{phasePart: 1, versionsPart: 1, locksPart: 1, replicasPart: 1, walPart: 1}
}

// plannedRows returns the rows that the subject's commit will fill, starting from the usual ones. The versions of a
// node with much data also get the spare rows, which the picture does not need.
func (p *painter) plannedRows(spare int) (planned tableRows) {
	const versionsPerRow = 2 // as in "bob=10 @6, was 7 @4"
	for _, c := range p.cards {
		t := usualRows(p.c.H)
		if c.facts.NumVersionsAfterCommit <= 1 { // further rows would stay blank
			t[versionsPart] = 1
		} else if c.facts.NumVersionsAfterCommit > versionsPerRow*t[versionsPart] {
			t[versionsPart] += spare
		}
		t[versionsPart] = max(t[versionsPart], c.rowsOfWrites()) // the subject's writes must fit, even if long
		// If the subject uses several keys here, their locks may differ in mode or waiters, and so need two rows. With
		// replicas, most of a node's keys are locked on other nodes, their leaders. A caption leaves no row to spare.
		if c.facts.NumKeysUsed > 1 && p.s.Groups == nil && p.s.Caption == nil {
			t[locksPart] = max(t[locksPart], 2)
		}
		t[replicasPart] = min(t[replicasPart], len(p.s.Groups))
		t[clockPart] = c.allRows()[clockPart]
		planned.grow(t, unlimited)
	}
	return planned
}

// planTable sets the rows that the parts want, and those that are reserved for a commit even on a short screen.
// spare is how many rows the picture can do without.
func (p *painter) planTable(spare int) {
	p.wantedRows = p.rowsUpToRank(entryEssential)
	if !p.cardsShowSubject() {
		return
	}
	planned := p.plannedRows(spare)
	p.wantedRows.grow(planned, unlimited)
	// Rows are reserved only at the expense of the sequence diagram, which can be shortened, or of a picture that is
	// content with the rows that are left (wantedHeight 0). Other pictures need their rows, as a listed account does.
	canSpareRows := (p.picture.isSequence || p.picture.wantedHeight == 0) && !p.listsAccount()
	// A caption, a statement's marks or a schedule may be about any entry, so the table must be free to grow for it.
	followsText := p.s.Caption != nil || p.s.Step.Marks != nil || p.isPlayingSchedule()
	switch {
	case p.selectedCardSize() != usualSize && p.selectedCard() != nil: // the user has enlarged it, to see more
		maxPartRows := p.c.H / 3 // a long part must leave room for the others
		for pt, rows := range p.selectedCard().allRows() {
			p.wantedRows[pt] = max(p.wantedRows[pt], min(rows, maxPartRows))
		}
	case p.hasVotingBegun() && canSpareRows && !followsText:
		// Rows are reserved from the subject's first PREPARE on, through its outcome and any recovery. Before that,
		// each statement adds keys and locks, so the table must be free to grow.
		numOthers := detail.FactsOf(&p.s.Step).NumOtherTxns // each may have a phase and a lock on any card
		upperHalf := p.c.H/2 - headerRows - p.stripRows() - boxBorders
		p.reservedRows.grow(planned, upperHalf) // the subject's rows come first
		planned[phasePart] += numOthers
		planned[locksPart] += numOthers
		p.reservedRows.grow(planned, upperHalf)
		p.reservedRows[walPart] = 1 // the WAL and the notes can shrink without moving a part above them
		p.reservedRows[notesPart] = min(p.wantedRows[notesPart], 1)
		copy(p.wantedRows[:walPart], p.reservedRows[:walPart]) // these parts neither shrink nor grow
	}
}

// divideRows divides h rows among the parts. Each call of grow takes from the rows that are left, so the calls are in
// order of importance.
func (p *painter) divideRows(h int) (t tableRows) {
	t.grow(p.reservedRows, h)
	if p.s.Step.Marks != nil {
		t.grow(p.rowsUpToRank(entryMarked), h)
	}
	if p.picture.keepsLocksVisible {
		t.grow(tableRows{locksPart: 1}, h)
	}
	// Each part gets its first row, and rows for its essential entries. The WAL gets more than its usual rows only
	// after the parts above it have all theirs, or each new record could take a row from them.
	var filled tableRows
	for pt, needed := range p.rowsUpToRank(entryEssential) {
		filled[pt] = min(max(needed, 1), p.wantedRows[pt])
	}
	filled[walPart] = min(filled[walPart], usualRows(p.c.H)[walPart])
	t.grow(filled, h)
	aboveWAL := p.wantedRows
	clear(aboveWAL[walPart:])
	t.grow(aboveWAL, h)
	t.grow(p.wantedRows, h)
	for _, c := range p.cards {
		t.grow(tableRows{notesPart: c.allRows()[notesPart]}, h)
	}
	if p.s.Saga != nil { // the saga view's cards have no WAL
		t.grow(tableRows{versionsPart: h}, h)
	}
	t.grow(tableRows{walPart: h}, h)
	return t
}

// allRows returns the rows in which the card omits nothing.
func (c *card) allRows() (t tableRows) {
	for pt, entries := range c.parts {
		for i := range entries {
			t[pt] += entries[i].maxRows()
		}
	}
	return t
}

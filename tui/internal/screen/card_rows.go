package screen

// The cards form a table. Each part has the same rows in every card, and its label in the left
// margin:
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
// This file states the claim of each part to the rows of the screen.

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

// partsInTurn is the order in which the parts take turns at the rows of one level.
var partsInTurn = [numParts]part{
	phasePart, walPart, versionsPart, locksPart, notesPart, clockPart, replicasPart,
}

// tableRows holds the number of rows of each part.
type tableRows [numParts]int

func (t tableRows) height() (h int) {
	for _, rows := range t {
		h += rows
	}
	return h
}

// paddedRows has the parts that the table shows even if they are empty, with the rows that a small
// commit fills.
var paddedRows = tableRows{phasePart: 2, versionsPart: 2, locksPart: 1, walPart: 4}

// tableClaims holds the claim of each part.
type tableClaims [numParts]claim

// claims returns claims to exactly these rows.
func (t tableRows) claims() (claims tableClaims) {
	for pt, rows := range t {
		claims[pt] = anyHeightUpTo(levelMinimum, rows)
	}
	return claims
}

// heightAt returns the height that satisfies all requests up to level l.
func (c tableClaims) heightAt(l level) (h int) {
	for _, part := range c {
		h += part.rowsAt(l)
	}
	return h
}

// within returns the requests that fit in the given rows.
func (c tableClaims) within(t tableRows) tableClaims {
	for pt, rows := range t {
		c[pt] = c[pt].within(rows)
	}
	return c
}

// cardsShowSubject reports whether the cards show the subject's phase. They do not above a picture
// of many transactions.
func (p *painter) cardsShowSubject() bool {
	return p.s.Saga == nil && p.s.Raft == nil && p.s.Load == nil && p.s.Traffic == nil
}

// tableClaims returns the claims of a table of the given cards. A row serves all cards at once.
func (p *painter) tableClaims(cards []*card) (claims tableClaims) {
	for pt := range numParts {
		claims[pt] = p.partClaim(cards, pt)
	}
	locks := claims[locksPart]
	if p.picture.keepsLocksVisible && locks.rowsAt(levelSupporting) > 0 {
		claims[locksPart] = append(locks, request{levelMinimum, locks[0].rows})
	}
	filledRows := claims.heightAt(levelSupporting)
	least := screenClaims{table: claims}.divide(clamp(filledRows, 1, p.minTableRows())).table
	for pt, rows := range least {
		claims[pt] = append(claims[pt], anyHeightUpTo(levelReserved, rows)...)
	}
	return claims
}

func (p *painter) partClaim(cards []*card, pt part) (all claim) {
	for _, c := range cards {
		// Older records get no row before every key has one.
		maxOlderRows := max(p.sharedRows()-len(c.parts[versionsPart]), 0)
		own := claimOfEntries(c.parts[pt], maxOlderRows)
		// An entry that wraps is worth its rows only if a caption may refer to it.
		isWorthItsRows := len(own) > 0 && (own[0].rows == 1 || p.s.Caption != nil)
		if isWorthItsRows && pt != notesPart {
			own[0].level = min(own[0].level, importance[topicFirstEntry])
		}
		// Without a subject, the later key would get its row before the intent of a changed key.
		if pt == versionsPart && p.cardsShowSubject() {
			own = append(own, heightsWithoutWrappedKeys(own)...)
		}
		if c.isEnlarged {
			own = append(own, anyHeightUpTo(levelEssential, min(c.allRows()[pt], p.c.H))...)
		}
		all = append(all, own...)
	}
	// Rows that are too few for the next record may still complete another one.
	if pt == walPart {
		all = append(all, anyHeightUpTo(levelPadding, min(all.rowsAt(levelOptional), p.c.H))...)
	}
	isAlwaysShown := paddedRows[pt] > 0 && (p.cardsShowSubject() || pt == versionsPart)
	if (isAlwaysShown || pt == walPart) && all == nil {
		all = claim{{importance[topicEmptyPart], 1}}
	}
	if isAlwaysShown {
		all = append(all, anyHeightUpTo(levelPadding, paddedRows[pt])...)
	}
	return all
}

// heightsWithoutWrappedKeys returns further requests for the ascending claim of a card's keys. A row
// that is too small for a key that wraps may hold a later key, which is just as important.
func heightsWithoutWrappedKeys(keys claim) (more claim) {
	hasLaterShortKey := false
	for i := len(keys) - 1; i > 0; i-- {
		oneMore := keys[i-1].rows + 1
		switch {
		case keys[i].level != importance[topicOtherKey]:
		case keys[i].rows == oneMore:
			hasLaterShortKey = true
		case hasLaterShortKey:
			more = append(more, request{keys[i].level, oneMore})
		}
	}
	return more
}

// minTableRows returns the rows that the table keeps beside any picture.
func (p *painter) minTableRows() int {
	const oneForEachMainPart = 4
	if p.picture.minCardHeight == 0 {
		return oneForEachMainPart
	}
	return p.picture.minCardHeight - boxBorders
}

// markedRows returns the height of a table that has only the marked entries.
func (p *painter) markedRows() (rows int) {
	for pt := range numParts {
		rows += p.partClaim(p.cards, pt).rowsAt(importance[topicMarked])
	}
	return rows
}

// allRows returns the rows in which the card omits nothing.
func (c *card) allRows() (t tableRows) {
	for pt, entries := range c.parts {
		for _, e := range entries {
			t[pt] += len(e.wording(unlimited))
		}
	}
	return t
}

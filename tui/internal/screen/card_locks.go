package screen

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/internal/text/phrase"
	"conclave/tui/internal/detail"
	"conclave/tui/style"
)

// lockGroup is a locked key with all its holders, and its waiters in the order of its queue. Keys that
// have the same mode and holders, and no waiter, share a group.
type lockGroup struct {
	keys, holders, waiters []string
	mode                   string
	requests               []string // the waiters with their modes: "T3 (S)"
	numLocks               int      // its rows in LOCKS
	rank                   rank
	isChanged              bool
}

// lockGroups groups the node's locks. The locks of a key are adjacent in node.Locks.
func (p *painter) lockGroups(c *card) (groups []lockGroup) {
	for locks := c.node.Locks; len(locks) > 0; {
		key := locks[0].Key
		g := lockGroup{keys: []string{key}, mode: locks[0].Mode, rank: entryEssential}
		if p.addMarkIfListed(c, detail.MarkLock, key) {
			g.rank = entryMarked
		}
		for _, txn := range locks[0].Waiters { // every holder lists the whole queue, by IDs such as "T3"
			name := p.s.Step.NameOfID(txn)
			g.waiters = append(g.waiters, name)
			if mode := c.WaiterModes[detail.Waiter{Txn: txn, Key: key}]; mode != "" {
				name += " (" + mode + ")"
			}
			g.requests = append(g.requests, name)
		}
		for ; len(locks) > 0 && locks[0].Key == key; locks = locks[1:] {
			if holder := p.s.Step.TxnName(locks[0].Holder); !slices.Contains(g.holders, holder) {
				g.holders = append(g.holders, holder)
			}
			g.numLocks++
			g.isChanged = g.isChanged || locks[0].Changed
		}
		i := slices.IndexFunc(groups, func(other lockGroup) bool {
			isAlike := other.mode == g.mode && other.rank == g.rank && slices.Equal(other.holders, g.holders)
			return isAlike && other.waiters == nil && g.waiters == nil
		})
		if i < 0 {
			groups = append(groups, g)
			continue
		}
		groups[i].keys = append(groups[i].keys, key)
		groups[i].numLocks += g.numLocks
		groups[i].isChanged = groups[i].isChanged || g.isChanged
	}
	return groups
}

// lockLetters abbreviates the lock modes. A prepared write has no entry: its key is simply "held". A read intent
// keeps writers from a key that a prepared transaction has only read.
var lockLetters = map[string]string{view.LockShared: "S", view.LockExclusive: "X", view.LockReadIntent: "read"}

// addLocks adds the locks, each with a second line for its waiters:
//
//	bob S-locked by T1, T2        or on one row: bob (S) by T1, T2; T3 waits
//	 T3 (X) waits
func (p *painter) addLocks(c *card) {
	w := c.textWidth
	queue := func(separator string, waiters []string) spans {
		return spans{{separator + strings.Join(waiters, ", ") + phrase.Form(len(waiters), " waits", " wait"), style.Doubt}}
	}
	for _, g := range p.lockGroups(c) {
		held := func(keys, verb, holders string) spans {
			return spans{{keys, highlight(style.Text, g.isChanged)}, {verb + " by ", style.Dim}, {holders, style.Strong}}
		}
		verb, mode := " held", ""
		if letter := lockLetters[g.mode]; letter != "" {
			verb, mode = " "+letter+"-locked", " ("+letter+")"
		}
		keys, holders := strings.Join(g.keys, ", "), strings.Join(g.holders, ", ")
		full, brief := held(keys, verb, holders), held(keys, mode, holders)
		counted := held(andOthers(shortKey(g.keys[0]), len(g.keys)), mode, andOthers(g.holders[0], len(g.holders)))
		oneRow, lines := firstFit(w, full, brief, counted), []spans{firstFit(w, full, brief)}
		if g.waiters != nil {
			oneRow = firstFit(w, slices.Concat(full, queue("; ", g.requests)),
				slices.Concat(full, queue("; ", g.waiters)), slices.Concat(brief, queue("; ", g.waiters)))
			lines = append(lines, firstFit(w, queue(" ", g.requests), queue(" ", g.waiters)))
		}
		e := c.add(locksPart, g.rank, func() spans { return oneRow }, lines...)
		// c.add has just measured oneRow, to decide whether the table should grow for all the lines. If the lock
		// gets a single row anyway, which is too narrow for holders and waiters, it names the waiters: "bob: T3 waits".
		if g.waiters != nil && oneRow.width() > w {
			waitersOnly := append(spans{{shortKey(keys), style.Text}}, queue(": ", g.waiters)...)
			e.oneRow = func() spans { return waitersOnly }
		}
		e.numItems = g.numLocks
		e.isChanged = g.isChanged
		e.orderInRank = -len(g.waiters) // the longest queue gets a row first
	}
}

// andOthers returns the first of n names, and counts the others: "bob +2".
func andOthers(first string, n int) string {
	if n == 1 {
		return first
	}
	return fmt.Sprint(first, " +", n-1)
}

package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// lockGroup is a locked key with all its holders, and its waiters in the order of its queue. Keys
// that have the same mode and holders, and no waiter, share a group.
type lockGroup struct {
	keys, holders, waiters []string
	labels                 []string // the keys, as the card shows them
	mode                   string
	requests               []string // the waiters with their modes: "T3 (S)"
	numLocks               int      // its rows in LOCKS
	topic                  topic
	isChanged              bool
}

// lockGroups groups the node's locks. The locks of a key are adjacent in node.Locks.
func (p *painter) lockGroups(c *card) (groups []lockGroup) {
	for locks := c.node.Locks; len(locks) > 0; {
		key := locks[0].Key
		g := lockGroup{keys: []string{key}, mode: locks[0].Mode, topic: topicOtherLock}
		if slices.Contains(p.s.Step.Focus.Keys, key) && p.s.Caption != nil {
			g.topic = topicLock
		}
		if p.addMarkIfListed(c, scene.MarkLock, key) {
			g.topic = topicMarked
		}
		// Every holder lists the whole queue, by IDs such as "T3".
		for _, txn := range locks[0].Waiters {
			if id, _ := phrase.ParseTxn(txn); p.isMainTxn(id) {
				g.topic = min(g.topic, topicLock)
			}
			name := p.s.Step.NameOfID(txn)
			g.waiters = append(g.waiters, name)
			if mode := c.WaiterModes[scene.Waiter{Txn: txn, Key: key}]; mode != "" {
				name += " (" + mode + ")"
			}
			g.requests = append(g.requests, name)
		}
		for ; len(locks) > 0 && locks[0].Key == key; locks = locks[1:] {
			if holder := p.s.Step.TxnName(locks[0].Holder); !slices.Contains(g.holders, holder) {
				g.holders = append(g.holders, holder)
			}
			if p.isMainTxn(locks[0].Holder) {
				g.topic = min(g.topic, topicLock)
			}
			g.numLocks++
			g.isChanged = g.isChanged || locks[0].Changed
		}
		i := slices.IndexFunc(groups, func(other lockGroup) bool {
			isAlike := other.mode == g.mode && other.topic == g.topic
			hasQueue := other.waiters != nil || g.waiters != nil
			return isAlike && !hasQueue && slices.Equal(other.holders, g.holders)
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

// splitWideGroups gives each key its own entry where sharing one would save no row.
func (c *card) splitWideGroups(groups []lockGroup) (split []lockGroup) {
	for _, g := range groups {
		cellsAfterKey := g.heldLine(nil, strings.Join(g.holders, ", ")).width()
		for _, key := range g.keys {
			g.labels = append(g.labels, c.fitKey(key, cellsAfterKey))
		}
		rowsOf := func(key string) int {
			return len(c.wrap(g.heldLine([]string{key}, strings.Join(g.holders, ", ")), unlimited))
		}
		separateRows := 0
		for _, label := range g.labels {
			separateRows += rowsOf(label)
		}
		if separateRows > rowsOf(andOthers(g.labels[0], len(g.keys))) || c.isInStrip {
			split = append(split, g)
			continue
		}
		for i := range g.keys {
			single := g
			single.keys = g.keys[i : i+1]
			single.labels = g.labels[i : i+1]
			single.numLocks = g.numLocks / len(g.keys)
			split = append(split, single)
		}
	}
	return split
}

// lockVerbs says how a key is locked. The key of a prepared write is simply "held". A read intent
// keeps writers from a key that a prepared transaction has only read.
var lockVerbs = map[string]string{
	view.LockShared: "S-locked", view.LockExclusive: "X-locked", view.LockReadIntent: "read-locked",
}

// addLocks adds the locks. The waiters follow the holders, on their row if they fit:
//
//	bob S-locked by T1, T2
//	 T3 (X) waits
func (p *painter) addLocks(c *card) {
	for _, g := range c.splitWideGroups(p.lockGroups(c)) {
		held := g.heldLine(g.labels, strings.Join(g.holders, ", "))
		// The word "held" is not worth a second row for a list of keys: "savings, wallet by T7".
		if len(g.keys) > 1 && g.mode == view.LockIntent {
			verb := len(g.keys)
			held = firstFit(c.textWidth, held, slices.Concat(held[:verb], held[verb+1:]), held)
		}
		firstHolder := andOthers(g.holders[0], len(g.holders))
		counted := g.heldLine([]string{andOthers("", len(g.keys))}, firstHolder)
		counted[0].Text = c.briefKey(g.keys[0], counted.width()) + counted[0].Text
		e := c.add(locksPart, g.topic, firstFit(c.textWidth, held, counted))
		e.numItems = g.numLocks
		e.isChanged = g.isChanged
		// The longest queue gets its rows first.
		e.order = -len(g.waiters)

		// Without rows to wrap in, a lock counts its keys, and an ellipsis stands for its queue.
		short := e.brief
		if g.waiters != nil {
			short = slices.Clone(short).withEllipsis()
			e.brief = append(slices.Clone(e.brief), queueOf("; ", g.waiters))
		}
		if line, fits := c.lockWithCutKey(&g, short); fits {
			e.addForm(g.topic, line)
		}
		e.oneRow = func() (spans, bool) { return c.lockWithShortVerb(&g) }
		e.addForm(g.topic, c.wrap(short, unlimited)...)
		lines := c.wrap(held, unlimited)
		if g.waiters == nil {
			e.addForm(g.topic, lines...)
			continue
		}
		e.addForm(g.topic, c.withQueue(lines, g.waiters)...)
		e.addForm(topicOtherLock, c.withQueue(lines, g.requests)...)
	}
}

// lockWithCutKey fits the short line of a lock, which starts with its first key, on one row:
// "check… held by T2".
func (c *card) lockWithCutKey(g *lockGroup, short spans) (line spans, fits bool) {
	if short.width() <= c.textWidth {
		return nil, false
	}
	line = slices.Clone(short)
	line[0].Text = andOthers("", len(g.keys))
	key, isReadable := c.cutKey(g.keys[0], c.textWidth-line.width())
	line[0].Text = andOthers(key, len(g.keys))
	return line, isReadable
}

// shortLockVerbs abbreviates lockVerbs. The word "held" is omitted.
var shortLockVerbs = map[string]string{
	view.LockShared: " (S)", view.LockExclusive: " (X)", view.LockReadIntent: " (read)",
}

// lockWithShortVerb leaves the first key of a lock most of one row: "…tokyo…30 +1 (X) by T2". It
// returns no line if even that leaves too little.
func (c *card) lockWithShortVerb(g *lockGroup) (line spans, isDistinct bool) {
	line = g.heldLine([]string{andOthers("", len(g.keys))}, andOthers(g.holders[0], len(g.holders)))
	line[1].Text = shortLockVerbs[g.mode]
	if g.waiters != nil {
		line = line.withEllipsis()
	}
	room := c.textWidth - line.width()
	if room < min(minKeyWidth, phrase.Width(g.keys[0])) {
		return nil, false
	}
	key, isDistinct := c.keys.TryFit(g.keys[0], room)
	line[0].Text = key + line[0].Text
	return line, isDistinct
}

// heldLine formats "bob, joe held by T1".
func (g *lockGroup) heldLine(keys []string, holders string) spans {
	return append(listOf(keys, highlight(style.Text, g.isChanged)),
		span{" " + cmp.Or(lockVerbs[g.mode], "held"), style.Dim},
		span{" by " + holders, style.Text})
}

// listOf separates items by commas. Each is a span, so that a line wraps between them.
func listOf(items []string, ink style.Ink) (list spans) {
	for i, item := range items {
		if i < len(items)-1 {
			item += ", "
		}
		list = append(list, span{item, ink})
	}
	return list
}

func queueOf(separator string, waiters []string) span {
	verb := phrase.Form(len(waiters), " waits", " wait")
	return span{separator + strings.Join(waiters, ", ") + verb, style.Doubt}
}

// withQueue returns the lines of a lock, followed by its waiters.
func (c *card) withQueue(lines []spans, waiters []string) []spans {
	last := len(lines) - 1
	joined := slices.Concat(lines[last], spans{queueOf("; ", waiters)})
	if joined.width() <= c.textWidth {
		return slices.Concat(lines[:last], []spans{joined})
	}
	// Each waiter has its own span, so that it stays on one row with its mode.
	var queue spans
	for part := range strings.SplitAfterSeq(queueOf(" ", waiters).Text, ", ") {
		queue = append(queue, span{part, style.Doubt})
	}
	return slices.Concat(lines, c.wrap(queue, maxWrappedRows))
}

// andOthers returns the first of n names, and counts the others: "bob +2".
func andOthers(first string, n int) string {
	if n == 1 {
		return first
	}
	return fmt.Sprint(first, " +", n-1)
}

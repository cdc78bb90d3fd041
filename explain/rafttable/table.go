// Package rafttable draws the replicas of one range side by side, for the RAFT statement and for
// the dashboard:
//
//	r1   term 3   leader n1   commit index 2                      quorum: 3 of 5
//	                   index  1   2   3   4  next match  election timer
//	n1  leader        term 3 [1] [1] (1) (3)
//	n2  follower      term 1 [1] [1] (1)        5     0  ━━━━──── 160ms cut off
//	n3  follower      term 3 [1] [1] (1) (3)    5     4  ━━━━━━━━ heartbeats
//	n4  follower      term 2 [1] [1]            5     0  ━━━━━─── 190ms cut off
//	n5  down          term 2 [1] [1] (2)
//	[t] committed   (t) not committed   t: the entry's term
//	#3/1: T2 ann=new   #3/2: no-op   #4: no-op
//
// An entry is drawn as committed only if the replica's own commit index covers it. Entries with the
// same index are in one column, and a long log shows its end. The logs of an exercise are shown
// whole, if they fit in a tighter layout.
package rafttable

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/engine/view"
	"conclave/util/draw/cells"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// Table is a Raft group at one moment.
type Table struct {
	view.Raft
	Now    time.Duration // the virtual time from which timers are measured
	Before *view.Raft    // if not nil, the state against which changes are marked
}

// Line is a line of the table.
type Line struct {
	Spans   []cells.Span
	Node    string // the node of the replica that the line shows, or ""
	Changed bool   // that replica's role, term, log or commit index differs from Table.Before

	// Terms maps the index of a span to the Raft term that it shows, so that each term can have a
	// colour.
	Terms map[int]uint64
}

func (l *Line) add(tone cells.Tone, text string) {
	l.Spans = append(l.Spans, cells.Span{Text: text, Tone: tone})
}

// addTerm adds a span that shows a term, or an entry of that term.
func (l *Line) addTerm(term uint64, text string) {
	if l.Terms == nil {
		l.Terms = map[int]uint64{}
	}
	l.Terms[len(l.Spans)] = term
	l.add(cells.Plain, text)
}

// padTo adds spaces up to a column.
func (l *Line) padTo(column int) { l.add(cells.Plain, phrase.Pad(l.String(), column)) }

// String returns the line without its tones.
func (l *Line) String() string { return cells.Line(l.Spans).String() }

// Text returns the table as plain text, at most width columns wide.
func (t *Table) Text(width int) string {
	var b strings.Builder
	for _, l := range t.Lines(width) {
		b.WriteString(phrase.Cut(strings.TrimRight(l.String(), " "), width) + "\n")
	}
	return b.String()
}

// ExtraLines is the number of lines that a table has besides those of its replicas: two above them
// and two below.
const ExtraLines = 4

// Lines returns the table, laid out for width columns.
func (t *Table) Lines(width int) []Line {
	g := t.gridFor(width)
	lines := []Line{t.title(width), t.heading(g)}
	for i := range t.Replicas {
		lines = append(lines, t.row(g, &t.Replicas[i]))
	}
	return append(lines, t.legend(width), t.contents(g, width))
}

// Column widths.
const (
	minNodeWidth = 4
	roleWidth    = len(view.RolePreCandidate) + 1
	matchWidth   = len("2 votes")
	nextHeading  = "next match"
	barWidth     = 8
	timerWidth   = barWidth + len(" 300ms cut off")
	minLogWidth  = 16
)

// grid is the position of the log on a line, and the part of it that is shown.
type grid struct {
	node, role  int    // the widths of the columns of nodes and of roles
	gap         int    // the space after an entry: 1, or 0 in a tight layout
	left, cell  int    // the first column, and the width of an entry with its space
	right       int    // the first column after the log
	first, last uint64 // indexes
	bar         int    // the width of a timer's bar; 0 on a narrow screen
	timer       string // the heading of the timers, or "" if they are left out
	hasNext     bool   // the column of match indexes also has the next indexes
}

// progressWidth returns the width of the column between the log and the timers.
func (g grid) progressWidth() int {
	if g.hasNext {
		return len(nextHeading)
	}
	return matchWidth
}

func (t *Table) gridFor(width int) grid {
	g := t.gridOfLastEntries(width)
	usual := t.withNextIfRoom(g, width)
	isComplete := usual.first == 1 && usual.hasNext == t.hasNextIndexes()
	if isComplete || !t.isExercise() {
		return usual
	}
	// An exercise needs its whole logs most, then the timers, and then the next indexes.
	var choices []grid
	for _, whole := range t.gridsOfWholeLogs(g) {
		if whole.hasNext = t.hasNextIndexes(); whole.hasNext && whole.timer != "" {
			choices = append(choices, whole)
		}
	}
	for _, whole := range append(choices, t.gridsOfWholeLogs(g)...) {
		if t.fits(whole, width) {
			return whole
		}
	}
	return usual
}

// hasNextIndexes reports whether a leader has next indexes, and they fit under their heading.
func (t *Table) hasNextIndexes() bool {
	const maxNext = 9999
	return t.Leader != "" && !slices.ContainsFunc(t.Replicas, func(r view.RaftReplica) bool { return r.Next > maxNext })
}

// withNextIfRoom adds the next indexes to g, if the spare width of the line and of a short log has room for them.
func (t *Table) withNextIfRoom(g grid, width int) grid {
	timers := timerWidth - barWidth + g.bar
	right := min(g.right, width-timers-len("  ")-len(nextHeading))
	if endOfLog := g.left + int(g.last-g.first+1)*g.cell; t.hasNextIndexes() && right >= endOfLog {
		g.hasNext = true
		g.right = max(min(right, g.right-len(nextHeading)+matchWidth), endOfLog)
	}
	return g
}

// isExercise reports whether the logs are like those of LOGS: they are complete, and hold no
// transaction, unless LOGS has staged them. Their beginnings then matter as much as their ends.
func (t *Table) isExercise() bool {
	hasTxn := func(e view.RaftEntry) bool { return e.Txn != 0 && !t.IsStaged }
	return !slices.ContainsFunc(t.Replicas, func(r view.RaftReplica) bool {
		return r.FirstIndex > 1 || slices.ContainsFunc(r.Log, hasTxn)
	})
}

// gridsOfWholeLogs returns ever tighter variants of g that show all entries. They give up the spare
// width of the roles, the timers' bars, the space between entries, and the timers, in that order.
func (t *Table) gridsOfWholeLogs(g grid) (grids []grid) {
	add := func() {
		g.right = g.left + int(g.last)*g.cell
		grids = append(grids, g)
	}
	g.first = 1
	g.role = 0
	for i := range t.Replicas {
		g.role = max(g.role, len(t.roleOf(&t.Replicas[i]))+1)
	}
	g.left -= roleWidth - g.role
	g.bar = min(g.bar, barWidth)
	add()
	g.bar = 0
	g.timer = "timer"
	add()
	g.gap = 0
	g.cell--
	add()
	g.timer = ""
	add()
	return grids
}

// fits reports whether the heading and all rows are at most width columns wide.
func (t *Table) fits(g grid, width int) bool {
	isTooWide := func(l Line) bool { return phrase.Width(strings.TrimRight(l.String(), " ")) > width }
	return !isTooWide(t.heading(g)) && !slices.ContainsFunc(t.Replicas, func(r view.RaftReplica) bool {
		return isTooWide(t.row(g, &r))
	})
}

// gridOfLastEntries returns the usual layout, with as many of the last entries as fit.
func (t *Table) gridOfLastEntries(width int) grid {
	g := grid{node: minNodeWidth, role: roleWidth, gap: 1, last: 1, timer: "election timer"}
	for i := range t.Replicas {
		g.node = max(g.node, phrase.Width(t.Replicas[i].Node+" "))
		g.last = max(g.last, t.Replicas[i].LastIndex())
	}
	g.left = g.node + roleWidth + len(fmt.Sprint("term ", t.Term, " "))
	g.cell = max(len(fmt.Sprint(t.Term))+3, len(fmt.Sprint(g.last))+2)
	available := width - g.left - matchWidth - 2 - timerWidth
	switch g.bar = barWidth; {
	case available < minLogWidth:
		g.bar, available = 0, available+barWidth+1
	case available >= 2*minLogWidth+2*barWidth:
		g.bar, available = 3*barWidth, available-2*barWidth
	}
	const minCells = 6 // keeps the columns on the right in place while a short log grows
	cells := max(min(available/g.cell, max(int(min(g.last, math.MaxInt32)), minCells)), 1)
	g.first, g.right = g.last-min(g.last, uint64(cells))+1, g.left+cells*g.cell
	return g
}

// shownTerm returns the leader's term, or the highest one if there is no leader.
func (t *Table) shownTerm() uint64 { return cmp.Or(t.LeaderTerm(), t.Term) }

func (t *Table) title(width int) (l Line) {
	l.add(cells.Plain, fmt.Sprintf("%s   term %d   ", t.Range, t.shownTerm()))
	leaders := t.Leaders()
	switch {
	case t.Leader == "":
		l.add(cells.Doubt, "no leader")
	case len(leaders) > 1:
		l.add(cells.Bad, "leaders "+strings.Join(leaders, " "))
	default:
		l.add(cells.Good, "leader "+t.Leader)
	}
	l.add(cells.Plain, fmt.Sprintf("   commit index %d  ", t.Commit))
	quorum := fmt.Sprintf("quorum: %d of %d", t.Quorum, t.Voters)
	l.padTo(width - len(quorum))
	l.add(cells.Dim, quorum)
	return l
}

func (t *Table) heading(g grid) (l Line) {
	text := fmt.Sprintf("%*s", g.left, "index ")
	for i := g.first; i <= g.last; i++ {
		text += fmt.Sprintf("%*d %*s", g.cell-g.gap-1, i, g.gap, "")
	}
	column := "match"
	if t.Leader == "" {
		column = "votes"
	} else if g.hasNext {
		column = nextHeading
	}
	l.add(cells.Dim, fmt.Sprintf("%-*s%*s  %s", g.right, text, g.progressWidth(), column, g.timer))
	return l
}

// RoleTones has the tone of each role. Only tests change it.
var RoleTones = map[string]cells.Tone{
	view.RoleLeader: cells.Good, view.RoleCandidate: cells.Doubt,
	view.RolePreCandidate: cells.Doubt, view.RoleDown: cells.Bad,
}

// roleStaleLeader is the role of a leader that does not know yet that another has replaced it.
const roleStaleLeader = "stale leader"

func (t *Table) isStaleLeader(r *view.RaftReplica) bool {
	return r.Role == view.RoleLeader && !slices.Contains(t.Leaders(), r.Node)
}

func (t *Table) roleOf(r *view.RaftReplica) string {
	if t.isStaleLeader(r) {
		return roleStaleLeader
	}
	return r.Role
}

func (t *Table) row(g grid, r *view.RaftReplica) Line {
	l := Line{Node: r.Node, Changed: t.hasChanged(r)}
	l.add(cells.Plain, r.Node)
	l.padTo(g.node)
	tone := RoleTones[r.Role]
	if t.isStaleLeader(r) {
		tone = cells.Doubt
	}
	l.add(tone, fmt.Sprintf("%-*s", g.role, t.roleOf(r)))
	l.addTerm(r.Term, fmt.Sprint("term ", r.Term))
	l.padTo(g.left)
	addLog(&l, g, r)
	l.padTo(g.right)
	l.add(cells.Plain, fmt.Sprintf("%*s  ", g.progressWidth(), t.votesOrProgress(g, r)))
	if g.timer != "" {
		t.addTimer(&l, g, r)
	}
	if r.CutOff {
		l.add(cells.Bad, "cut off")
	}
	return l
}

// addLog adds the visible entries of a replica. A snapshot is one cell across all its entries. A
// log that ends to the left of the visible indexes shows its last index.
func addLog(l *Line, g grid, r *view.RaftReplica) {
	switch last := r.LastIndex(); {
	case last == 0:
		l.add(cells.Dim, phrase.Cut("empty", g.right-g.left))
		return
	case last < g.first:
		l.add(cells.Dim, phrase.Cut(fmt.Sprint("◂ #", last), g.right-g.left))
		return
	}
	next := g.first
	if r.Snapshot > 1 && r.Snapshot >= g.first && r.Snapshot == r.FirstIndex {
		inner := int(r.Snapshot-g.first+1)*g.cell - len("[] ")
		l.addTerm(r.Log[0].Term, "["+snapshotLabel(r.Log[0].Term, inner)+"] ")
		next = r.Snapshot + 1
	}
	for i := max(next, r.FirstIndex); i <= r.LastIndex(); i++ {
		l.padTo(g.left + int(i-g.first)*g.cell)
		format, term := "(%*d)", r.Log[i-r.FirstIndex].Term
		if i <= r.Commit {
			format = "[%*d]"
		}
		l.addTerm(term, fmt.Sprintf(format, g.cell-g.gap-len("()"), term))
	}
}

// snapshotLabel returns a label of the given width for a snapshot that ends in term.
func snapshotLabel(term uint64, width int) string {
	digits := strconv.FormatUint(term, 10)
	for _, name := range []string{"snapshot ", "snap", "S"} {
		if len(name)+len(digits) <= width {
			return fmt.Sprintf("%-*s%s", width-len(digits), name, digits)
		}
	}
	return fmt.Sprintf("%*s", width, "S")
}

// votesOrProgress returns a candidate's votes, a voter's choice during an election, or a follower's
// next and match index.
func (t *Table) votesOrProgress(g grid, r *view.RaftReplica) string {
	switch {
	case r.Votes > 0:
		return phrase.Count(r.Votes, "vote")
	case r.Role == view.RoleDown || r.Role == view.RoleLeader:
	case g.hasNext && r.Next != 0:
		return fmt.Sprintf("%d %*d", r.Next, len("match"), r.Match)
	case t.Leader != "":
		return strconv.FormatUint(r.Match, 10)
	case t.hasVotedForCandidate(r):
		return "for " + r.VotedFor
	}
	return ""
}

// hasVotedForCandidate reports whether a replica has voted in an election that is still open.
func (t *Table) hasVotedForCandidate(r *view.RaftReplica) bool {
	return slices.ContainsFunc(t.Replicas, func(c view.RaftReplica) bool {
		return c.Node == r.VotedFor && c.Role == view.RoleCandidate && c.Term == r.Term
	})
}

// addTimer adds the time left on a replica's election timer. All bars have the same scale, the
// longest timeout, so the shortest bar expires first.
func (t *Table) addTimer(l *Line, g grid, r *view.RaftReplica) {
	switch {
	case r.Role == view.RoleLeader && t.LeaderLease > 0:
		t.addLease(l, g, r)
	case r.Deadline != 0:
		left := max(time.Duration(r.Deadline)-t.Now, 0)
		filled := int(math.Ceil(float64(g.bar) * float64(left) / float64(2*t.Election)))
		l.add(cells.Doubt, timerBar(min(filled, g.bar), g.bar))
		l.add(cells.Plain, FormatLeft(left)+" ")
	// A shorter bar leaves room for "cut off".
	case r.HasLeader && r.CutOff:
		bar := max(g.bar+len("300ms")-len("heartbeats"), 0)
		l.add(cells.Dim, timerBar(bar, bar)+"heartbeats ")
	case r.HasLeader:
		l.add(cells.Dim, timerBar(g.bar, g.bar)+"heartbeats ")
	case r.Role == view.RoleFollower: // it has given up until a quorum is reachable again
		l.add(cells.Dim, timerBar(0, g.bar)+"idle  ")
	}
}

// timerBar returns a bar and a space. It is a line, because blocks would merge with those of the next row.
func timerBar(filled, width int) string {
	if width == 0 {
		return ""
	}
	return strings.Repeat("━", filled) + strings.Repeat("─", width-filled) + " "
}

// addLease adds what is left of a leader's lease, or of its wait for the lease of its predecessor.
func (t *Table) addLease(l *Line, g grid, r *view.RaftReplica) {
	word, left, tone := "lease ", r.Lease, cells.Good
	switch {
	case r.LeaseWait > 0:
		word, left, tone = "waits ", r.LeaseWait, cells.Doubt
	case left == 0:
		l.add(cells.Dim, "no lease ")
		return
	}
	if width := g.bar - len(word) + 1; width > 2 {
		filled := min(int(math.Ceil(float64(width)*float64(left)/float64(t.LeaderLease))), width)
		l.add(tone, timerBar(filled, width))
	}
	l.add(tone, word+FormatLeft(left)+" ")
}

// FormatLeft formats the time that is left on a timer, in whole milliseconds until the last one.
func FormatLeft(d time.Duration) string {
	if d > time.Millisecond {
		d = d.Truncate(time.Millisecond)
	}
	return phrase.Duration(d)
}

// legend explains the entries, or names those that were overwritten since Before.
func (t *Table) legend(width int) (l Line) {
	l.add(cells.Plain, "[t]")
	l.add(cells.Dim, " committed   ")
	l.add(cells.Plain, "(t)")
	l.add(cells.Dim, " not committed   ")
	if entry, nodes := t.overwritten(); nodes != nil {
		lost := fmt.Sprintf("✗ #%d of term %d overwritten on %s", entry.Index, entry.Term, strings.Join(nodes, " "))
		l.add(cells.Bad, phrase.Cut(lost, width-phrase.Width(l.String())))
	} else {
		l.add(cells.Dim, "t: the entry's term")
	}
	return l
}

// contents says what the last visible entries hold. Entries that share an index are named
// index/term. The line is empty if all entries are no-ops.
func (t *Table) contents(g grid, width int) (l Line) {
	if !t.hasContents() {
		return l
	}
	text := ""
	for i := g.last; i >= g.first; i-- {
		entries := t.entriesAt(i)
		for _, e := range slices.Backward(entries) {
			name := fmt.Sprint("#", i)
			if len(entries) > 1 {
				name += fmt.Sprint("/", e.Term)
			}
			action := strings.TrimSpace(phrase.Txn(e.Txn) + " " + kvtext.Escape(e.Action))
			item := name + ": " + phrase.Cut(action, 32) + "   "
			if phrase.Width(item+text) > width+3 {
				l.add(cells.Dim, text)
				return l
			}
			text = item + text
		}
	}
	l.add(cells.Dim, text)
	return l
}

// hasContents reports whether a log has an entry that is known to be more than a no-op.
func (t *Table) hasContents() bool {
	return slices.ContainsFunc(t.Replicas, func(r view.RaftReplica) bool {
		return slices.ContainsFunc(r.Log, func(e view.RaftEntry) bool { return e.Action != "" && !e.IsNoOp })
	})
}

// entriesAt returns the distinct entries at an index whose contents are known, by term.
func (t *Table) entriesAt(index uint64) (list []view.RaftEntry) {
	for i := range t.Replicas {
		e, ok := entryAt(&t.Replicas[i], index)
		if ok && e.Action != "" && !slices.Contains(list, e) {
			list = append(list, e)
		}
	}
	slices.SortFunc(list, func(a, b view.RaftEntry) int { return int(a.Term) - int(b.Term) })
	return list
}

func entryAt(r *view.RaftReplica, index uint64) (e view.RaftEntry, ok bool) {
	if index < r.FirstIndex || index > r.LastIndex() {
		return e, false
	}
	return r.Log[index-r.FirstIndex], true
}

package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/protocol"
	"conclave/engine/protocol/nodename"
	"conclave/engine/view"
	"conclave/explain/rafttable"
	"conclave/explain/txntrace"
	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// This file draws the Raft view of one range: a table of its replicas' logs (package rafttable),
// and below it an arrow for each message that is in flight or that the latest step has finished:
//
//	  n1  leader    term 3 [1] [1] (3)                      the table
//	  n2  follower  term 3 [1] [1]
//	+2      n1 ├── AppendEntries prev=2 ─▸╌╌╌╌╌╌  n2 n3     the hidden arrows, the senders,
//	                                                        an arrow, the receivers
//	        n1 ◂─ AppendEntriesReply ok ───────┤ n2        a reply points left
//
// In a scene.Message, Words is the label, and Kind the type. RPC is the label of a Raft message in
// the paper's terms, and Arguments is its part after the name; both are "" for other messages.

// termInks are the colours of Raft terms, which repeat. Here they mean nothing but the term.
var termInks = []style.Ink{style.Strong, style.Accent, style.Doubt, style.Good, style.Bad}

// minRaftCardRows is the least height of the cards beside the logs. With fewer rows, the strip
// replaces the cards.
const minRaftCardRows = 6

// raftPicture returns the replicas of one range side by side, and its messages below them.
func (p *painter) raftPicture() picture {
	const minArrows = 4
	rows := len(p.s.Raft.Table.Replicas) + rafttable.ExtraLines
	draw := func(a canvas.Area) {
		// One row is always left for an arrow.
		rows = min(rows, a.H-1)
		p.drawRaftTable(rowsFrom(a, 0, rows))
		p.drawRPCs(rowsFrom(a, rows, a.H))
	}
	return picture{wantedHeight: rows + minArrows, minCardHeight: minRaftCardRows, draw: draw}
}

// areTablesAboutRaftView reports whether the step's latest table is about the shown range: it is that
// of LOGS or of WHY, or names a violation of one of Raft's properties.
func (p *painter) areTablesAboutRaftView() bool {
	if p.s.Raft == nil {
		return false
	}
	name, r := p.s.Raft.Table.Range, p.s.Step.Tables[len(p.s.Step.Tables)-1]
	switch r.Stmt.(type) {
	case lang.Logs:
		return true
	case lang.Why:
		return r.Subject == name
	}
	isViolation := func(a result.Anomaly) bool { return a.Source.Raft != nil && a.Source.Raft.Range == name }
	return slices.ContainsFunc(r.Anomalies, isViolation)
}

// withRaftLogs puts the replicas' logs above the lines of a text, where they stay while it scrolls.
// The logs may take the place of the cards, but leave the text most of the screen.
func (p *painter) withRaftLogs(text picture) picture {
	const headings = 2
	table := &p.s.Raft.Table
	height := min(headings+len(table.Replicas), p.c.H/3)
	for _, l := range fitRaftLines(table.Lines(p.lineWidth()), height, "") {
		text.headings = append(text.headings, newLine(raftSpans(l)...))
	}
	text.wantedHeight += len(text.headings)
	text.minCardHeight = minRaftCardRows
	return text
}

// raftSpans gives the spans of a line their inks.
func raftSpans(l rafttable.Line) (inked spans) {
	for i, s := range l.Spans {
		ink := inkOf(s.Tone)
		if term, isLogEntry := l.Terms[i]; isLogEntry {
			ink = termInks[term%uint64(len(termInks))]
		}
		inked = append(inked, span{s.Text, ink})
	}
	return inked
}

func (p *painter) drawRaftTable(a canvas.Area) {
	table, selected := p.s.Raft.Table, ""
	// The displayed time advances during an animation.
	table.Now = p.displayTime()
	if i := p.selectedNode(); i >= 0 && i < len(p.s.Nodes) {
		selected = p.s.Nodes[i].Name
	}
	for y, l := range fitRaftLines(table.Lines(a.W-pictureMargins), a.H, selected) {
		drawChangeMark(a, y, l.Changed)
		raftSpans(l).put(a, changeMarkWidth, y)
		// A replica's line begins with the node's name, which is drawn again in another ink.
		isReplica := l.Node != ""
		if isReplica && l.Node == selected {
			a.Put(changeMarkWidth-len("["), y, "["+l.Node+"]", style.Accent)
		} else if isReplica {
			a.Put(changeMarkWidth, y, l.Node, style.Strong)
		}
	}
}

// fitRaftLines reduces a table to h lines. It drops the lines below the replicas first, and then
// the replicas that are farthest from the selected one.
func fitRaftLines(lines []rafttable.Line, h int, selected string) []rafttable.Line {
	const headings = 2
	replicas := slices.DeleteFunc(slices.Clone(lines), func(l rafttable.Line) bool { return l.Node == "" })
	if headings+len(replicas) <= h {
		return lines[:min(len(lines), h)]
	}
	at := slices.IndexFunc(replicas, func(l rafttable.Line) bool { return l.Node == selected })
	// One line counts the omitted replicas.
	from, to := windowAround(at, max(h-headings-1, 1), len(replicas))
	shown := replicas[from:to]
	label := moreLabel(len(replicas)-len(shown), "replica", unlimited)
	more := diagram.Span{Text: label, Tone: diagram.Dim}
	return slices.Concat(lines[:headings], shown, []rafttable.Line{{Spans: []diagram.Span{more}}})
}

// rpc is one arrow of the Raft view: a message, or equal messages that share their sender or their
// receiver.
type rpc struct {
	message
	from, to []string
	times    int // how often it was sent
}

// drawRPCs draws the range's messages, oldest first. If there is space, the last row stands for the
// leader's idle heartbeats, which are not simulated.
func (p *painter) drawRPCs(a canvas.Area) {
	if a.Empty() {
		return
	}
	rpcs := p.rpcs()
	hidden := max(len(rpcs)-a.H, 0)
	// The least important arrow is dropped first, and among equals the oldest.
	for range hidden {
		i := 0
		for k := range rpcs {
			if rpcs[k].importance() < rpcs[i].importance() {
				i = k
			}
		}
		rpcs = slices.Delete(rpcs, i, i+1)
	}
	if idle, ok := idleHeartbeats(&p.s.Raft.Table); ok && len(rpcs) < a.H {
		rpcs = append(rpcs, idle)
	}
	for y, r := range rpcs {
		r.draw(a, y, p.s.Names)
	}
	if hidden > 0 {
		a.Put(0, 0, fmt.Sprintf("+%d", hidden), style.Dim)
	}
}

// rpcs returns the messages of the shown range, and any that is selected or that MESSAGES has
// listed, in the order they were sent. Equal ones are merged.
func (p *painter) rpcs() (list []rpc) {
	var all []message
	for i := range p.s.Network.Messages {
		m := p.messageInFlight(i)
		if m.Range == p.s.Raft.Table.Range || m.isSelected || m.isListed {
			all = append(all, m)
		}
	}
	for i := range p.s.Raft.Finished {
		m := &p.s.Raft.Finished[i]
		all = append(all, message{Message: m, isFinished: true})
	}
	slices.SortStableFunc(all, func(a, b message) int { return cmp.Compare(a.ID, b.ID) })
	for i, m := range all {
		m = m.withWords(cmp.Or(m.RPC, m.Words))
		if i > 0 && m.ID == all[i-1].ID {
			m = m.withSuffix(", duplicate")
		}
		if !tryMergeInto(list, m) {
			arrow := rpc{message: m, from: []string{m.From}, to: []string{m.To}, times: 1}
			list = append(list, arrow)
		}
	}
	return foldRepeats(list)
}

// tryMergeInto adds m to the latest arrow that can take it, and reports whether it did. The search
// stops at an arrow with another label that m's sender has sent or received, because m must not be
// drawn before that arrow.
func tryMergeInto(list []rpc, m message) bool {
	for i := range slices.Backward(list) {
		r := &list[i]
		if r.tryMerge(m) {
			return true
		}
		if r.Words != m.Words && slices.Contains(slices.Concat(r.from, r.to), m.From) {
			break
		}
	}
	return false
}

// foldRepeats replaces the repeats of a finished arrow with a count, "×3". Repeats must be
// consecutive, except that those of a failed message, such as the retries to a node that is down,
// may be anywhere.
func foldRepeats(list []rpc) (folded []rpc) {
	for _, r := range list {
		isEqual := func(o rpc) bool {
			return o.isFinished && o.Fate == r.Fate && o.Words == r.Words &&
				slices.Equal(o.from, r.from) && slices.Equal(o.to, r.to)
		}
		// A failed message can repeat any earlier arrow, and other messages only the last one.
		i := len(folded) - 1
		if r.hasFailed() {
			i = slices.IndexFunc(folded, isEqual)
		}
		if i >= 0 && isEqual(folded[i]) {
			folded[i].times++
		} else {
			folded = append(folded, r)
		}
	}
	return folded
}

// tryMerge adds m to the arrow if it differs only in its sender or only in its receiver, and
// reports whether it did.
func (r *rpc) tryMerge(m message) bool {
	switch {
	case r.Words != m.Words || r.Fate != m.Fate || r.progress != m.progress:
		return false
	case r.isSelected || m.isSelected:
		return false
	case len(r.from) == 1 && m.From == r.From && !slices.Contains(r.to, m.To):
		r.to = append(r.to, m.To)
	case len(r.to) == 1 && m.To == r.To && !slices.Contains(r.from, m.From):
		r.from = append(r.from, m.From)
	default:
		return false
	}
	return true
}

// importance ranks the arrows for a screen on which not all fit.
func (r *rpc) importance() int {
	const (
		background = iota
		failed
		ordinary
		explanatory
		inFlight
		selected
	)
	isRaft := r.RPC != ""
	switch {
	case r.isSelected:
		return selected
	case !r.isFinished:
		return inFlight
	case r.RPC == scene.ReadIndexRound:
		// These heartbeats explain why a read has waited.
		return explanatory
	case !isRaft || r.Kind == view.MsgHeartbeat:
		return background
	case r.hasFailed():
		return failed
	case r.IsRejection:
		// A rejection explains the retry that follows it.
		return explanatory
	}
	return ordinary
}

// idleHeartbeats returns an arrow from the leader to the followers that it reaches in its term, if
// there are any.
func idleHeartbeats(t *rafttable.Table) (r rpc, ok bool) {
	for i := range t.Replicas {
		// A replica that has a leader gets heartbeats.
		if f := &t.Replicas[i]; f.HasLeader && !f.CutOff && f.Term == t.LeaderTerm() {
			r.to = append(r.to, f.Node)
		}
	}
	text := "Heartbeat every " + phrase.Duration(t.Heartbeat)
	r.message = message{Message: &scene.Message{Words: text, Kind: view.MsgHeartbeat}, isFinished: true}
	r.from = []string{t.Leader}
	return r, t.Leader != "" && r.to != nil
}

// draw draws the senders, the arrow and the receivers, after a margin for the count of hidden
// arrows. A request points right and a reply left, so the leader or candidate stays on the left.
func (r *rpc) draw(a canvas.Area, y int, names nodename.Table) {
	const maxArrowWidth = 64
	namesWidth := widthOfRPCEnds(names, a.W)
	const countWidth, space = len("+99 "), 1
	ar := arrow{from: countWidth + namesWidth + space}
	ar.to = min(a.W-namesWidth-pictureMargins, ar.from+maxArrowWidth)
	left, right := r.from, r.to
	leftEnd, rightStart := ar.from-space, ar.to+space
	if txntrace.IsReply(r.Kind) {
		left, right = right, left
		// An arrow covers the column of its sender, but not that of its receiver.
		ar = arrow{from: ar.to - 1, to: ar.from - 1}
	}
	a.PutRight(leftEnd, y, nodeList(left, namesWidth), style.Strong)
	repeats := ""
	if r.times > 1 {
		repeats = fmt.Sprint(" ×", r.times)
	}
	// If the label does not fit, shorten the message's name, its longest and most predictable part.
	m := r.message
	if _, room := ar.labelRoom(); phrase.Width(padded(m.fullLabel()+repeats)) > room {
		if protocol.IsRaftReply(m.Kind) {
			m = m.withWords(m.Arguments)
		} else if m.Kind == view.MsgAppendEntries {
			m = m.withWords("Append " + m.Arguments)
		}
	}
	drawMessage(a, y, ar, m.withSuffix(repeats))
	a.Put(rightStart, y, nodeList(right, namesWidth), style.Strong)
}

// widthOfRPCEnds returns the cells for the nodes at each end of an arrow: up to four names, and at least
// one name and a count of the others.
func widthOfRPCEnds(names nodename.Table, screenWidth int) int {
	const wideScreen, numOnWideScreen = 80, 4
	longest := 0
	for i := range max(names.Len(), 1) {
		longest = max(longest, phrase.Width(names.Name(i+1)))
	}
	withCount := longest + len(" +3")
	if screenWidth < wideScreen {
		return withCount
	}
	const maxWidth = 17
	return max(withCount, min(numOnWideScreen*(longest+1)-1, maxWidth))
}

// nodeList names the nodes in w cells, and counts those that do not fit.
func nodeList(nodes []string, w int) string {
	text := strings.Join(nodes, " ")
	for n := len(nodes) - 1; phrase.Width(text) > w && n > 0; n-- {
		text = fmt.Sprintf("%s +%d", strings.Join(nodes[:n], " "), len(nodes)-n)
	}
	return text
}

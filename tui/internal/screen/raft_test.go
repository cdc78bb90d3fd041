package screen

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/engine/view"
	"conclave/explain/rafttable"
	"conclave/repl/diagram"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

func TestShortRaftTableKeepsTheSelectedReplica(t *testing.T) {
	var lines []rafttable.Line
	for word := range strings.FieldsSeq("title index n1 n2 n3 n4 n5 commit key") {
		lines = append(lines,
			rafttable.Line{Node: textIf(word[0] == 'n', word), Spans: []diagram.Span{{Text: word}}})
	}
	for _, c := range []struct {
		h              int
		selected, want string
	}{
		{8, "", "n1 n2 n3 n4 n5 commit"},
		{7, "n5", "n1 n2 n3 n4 n5"},
		{6, "", "n1 n2 n3 … 2 more replicas"},
		{6, "n3", "n2 n3 n4 … 2 more replicas"},
		{6, "n5", "n3 n4 n5 … 2 more replicas"},
		{4, "n2", "n2 … 4 more replicas"},
	} {
		got := joinEach(fitRaftLines(lines, c.h, c.selected), " ", func(l rafttable.Line) any {
			return l.Spans[0].Text
		})
		checkRule(t, fmt.Sprint(c.h, " rows for ", c.selected), got, "title index "+c.want)
	}
}

// "12A" is the message A from n1 to n2. "x" marks a lost one, "r" a refused one, and "~" one in
// flight.
func TestRaftArrowsMergeWithoutReordering(t *testing.T) {
	for messages, want := range map[string]string{
		"12A 13A 21B 31B":         "1>23A 23>1B",
		"12A 13Ax 14A":            "1>24A 1>3A",
		"12A 45B 13A":             "1>23A 4>5B",
		"12A 21B 13A":             "1>2A 2>1B 1>3A",
		"12A 12B 13A":             "1>2A 1>2B 1>3A",
		"21B 12A 13A 31B":         "2>1B 1>23A 3>1B",
		"12A 12A 12A":             "1>2A×3",
		"12A~ 12A~":               "1>2A 1>2A",
		"12A 21B 12A":             "1>2A 2>1B 1>2A",
		"12Ax 12Ar 31B 12Ax 12Ar": "1>2A×2 1>2A×2 3>1B",
		"12A 13A 12A 13A 12A":     "1>23A×2 1>2A",
	} {
		s := &scene.Scene{Raft: new(scene.Raft)}
		for i, word := range strings.Fields(messages) {
			fate := map[string]string{
				"": scene.Arrived, "x": scene.Lost, "r": scene.Refused,
			}[word[3:]]
			list := &s.Raft.Finished
			if fate == "" {
				list = &s.Network.Messages
			}
			*list = append(*list,
				scene.Message{
					ID: uint64(i + 1), From: word[:1], To: word[1:2], Words: word[2:3], Fate: fate,
				})
		}
		checkRule(t, messages, joinEach(painterOf(s, new(UI)).rpcs(), " ", func(r rpc) any {
			return strings.Join(r.from, "") + ">" + strings.Join(r.to, "") + r.Words +
				textIf(r.times > 1, fmt.Sprint("×", r.times))
		}), want)
	}
}

func TestLeastImportantRaftArrowsAreHiddenFirst(t *testing.T) {
	s := &scene.Scene{Raft: &scene.Raft{Finished: []scene.Message{
		{RPC: scene.ReadIndexRound, Kind: view.MsgHeartbeat},
		{RPC: "Rejected", IsRejection: true},
		{RPC: "Older"},
		{RPC: "Newer"},
		{RPC: "Lost", Fate: scene.Lost, Tone: diagram.Bad},
		{RPC: "Beat", Kind: view.MsgHeartbeat},
		{Words: "Prepare"},
	}}}
	for i := range s.Raft.Finished {
		s.Raft.Finished[i].ID = uint64(i + 1)
	}
	s.Raft.Table.Leader = "n1"
	s.Raft.Table.Replicas = []view.RaftReplica{{Node: "n1"}, {Node: "n2", HasLeader: true}}
	byImportance := []string{
		"Rejected", "ReadIndex", "Newer", "Older", "Lost", "Prepare", "Beat", "every",
	}
	for h := 1; h <= len(byImportance); h++ {
		text := fmt.Sprint(drawn(80, h, painterOf(s, new(UI)).drawRPCs))
		checkSameItems(t, text, findAll("("+strings.Join(byImportance, "|")+")", text),
			slices.Clone(byImportance[:h]))
		checkRule(t, "hidden arrows", findNumber(`\+(\d)`, text), max(7-h, 0))
	}
	s.Raft.Table.Replicas[0].Term = 1
	_, ok := idleHeartbeats(&s.Raft.Table)
	checkRule(t, "heartbeats without a follower", ok, false)
	s.Raft.Table.Replicas[0].Term = 0
	s.Raft.Table.Leader = ""
	_, ok = idleHeartbeats(&s.Raft.Table)
	checkRule(t, "heartbeats without a leader", ok, false)
}

func TestNarrowRaftArrowKeepsItsArguments(t *testing.T) {
	long := strings.Repeat("Name", 12)
	for kind, want := range map[string]string{
		view.MsgAppendEntries:      "n1 ├─ Append term 2 ×2 ─▸ n2",
		view.MsgAppendEntriesReply: "n2 ◂─ term 2 ×2 ─┤ n1",
		view.MsgRequestVoteReply:   "n2 ◂─ term 2 ×2 ─┤ n1",
		view.MsgRequestVote:        "n1 ├─ Short ×2 ─▸ n2",
	} {
		m := scene.Message{
			From:      "n1",
			To:        "n2",
			RPC:       long,
			Kind:      kind,
			Arguments: "term 2",
			Labels:    view.ListOf(long, "Short"),
		}
		retry := m
		retry.ID = m.ID + 1
		p := painterOf(&scene.Scene{Raft: &scene.Raft{Finished: []scene.Message{m, retry}}}, new(UI))
		// Painting must not change the scene.
		for range 2 {
			checkRule(t, kind, sketch(drawn(60, 1, p.drawRPCs)[0]), want)
		}
	}
}

func TestArrowShowsHowFarItsMessageHasCome(t *testing.T) {
	for _, c := range []struct {
		fate        string
		progress    int
		right, left string
	}{
		{"", 0, "├ A ─▸╌╌╌╌╌╌╌╌╌╌╌", "╌╌╌╌╌╌╌╌╌╌╌◂─ A ┤"},
		{"", 300, "├─── A ─▸╌╌╌╌╌╌╌╌", "╌╌╌╌╌╌╌╌◂─ A ───┤"},
		{"", 1000, "├────────── A ─▸╌", "╌◂─ A ──────────┤"},
		{scene.Arrived, 0, "├─────────── A ─▸", "◂─ A ───────────┤"},
		{scene.Lost, 0, "├─── A, lost ─✗", "✗─ A, lost ───┤"},
		{scene.Refused, 0, "├ A, b is down ─✗", "✗─ A, b is down ┤"},
	} {
		m := message{
			Message:    &scene.Message{From: "a", To: "b", Words: "A", Fate: c.fate},
			progress:   c.progress,
			isFinished: c.fate != "",
		}
		checkRule(t, fmt.Sprint(c.fate, c.progress), drawn(18, 2, func(a canvas.Area) {
			drawMessage(a, 0, arrow{0, 17}, m)
			drawMessage(a, 1, arrow{17, 0}, m)
		}), []string{c.right, c.left})
	}
	long := &scene.Message{Words: "PREPARE bob", Labels: view.ListOf("PREPARE"), Fate: scene.Lost}
	checkRule(t, "a cut label keeps its selection",
		message{Message: long, isSelected: true}.label(9), "[PREPARE…")
	checkRule(t, "and its node", message{Message: long, prefix: "to n9: "}.label(9), "to n9: P…")
	dim := &scene.Scene{
		Network: scene.Network{Messages: []scene.Message{{Kind: view.MsgHeartbeat, Changed: true}}},
	}
	for m, want := range map[message]style.Ink{
		{Message: long, isListed: true}:                 style.BandAccent,
		{Message: long, isSelected: true}:               style.BandAccent,
		{Message: long}:                                 style.Bad,
		painterOf(dim, new(UI)).messageInFlight(0):      style.Dim,
		{Message: &scene.Message{Changed: true}}:        style.Accent,
		{Message: new(scene.Message), isFinished: true}: style.Accent,
		{Message: new(scene.Message)}:                   style.Text,
	} {
		checkRule(t, fmt.Sprintf("style of %+v", m), m.ink(), want)
	}
}

package tui

import (
	"cmp"
	"fmt"
	"slices"

	"conclave/engine/protocol"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// maxSpokenMessages is how many sentences describeRaftMessages returns for the latest messages.
const maxSpokenMessages = 16

// spokenFates has what is said of a message, by its fate. An arrival needs no remark.
var spokenFates = map[string]string{
	"":            "in flight",
	scene.Lost:    "lost",
	scene.Refused: "not delivered, node down",
}

// describeRaftView returns what the latest step has changed in the Raft view: its messages, and then the logs.
func describeRaftView(s *scene.Scene) []string {
	if s.Raft == nil || s.Raft.IsOfEarlierStep {
		return nil
	}
	return append(describeRaftMessages(s), s.Raft.Table.DescribeChanges()...)
}

// describeRaftMessages returns the messages that the Raft view draws, as sentences such as "n1 to n2 and n3:
// AppendEntries prev index 1, term 1, entry #2." The equal messages of one sender share a sentence.
func describeRaftMessages(s *scene.Scene) (list []string) {
	messages := slices.Clone(s.Raft.Finished)
	for _, m := range s.Network.Messages {
		if m.Range == s.Raft.Table.Range {
			messages = append(messages, m)
		}
	}
	slices.SortStableFunc(messages, func(a, b scene.Message) int { return cmp.Compare(a.ID, b.ID) })

	type broadcast struct{ from, words, fate string }
	var broadcasts []broadcast
	receivers := map[broadcast][]string{}
	for _, m := range messages {
		b := broadcast{m.From, spokenLabel(&m), m.Fate}
		if receivers[b] == nil {
			broadcasts = append(broadcasts, b)
		}
		if !slices.Contains(receivers[b], m.To) {
			receivers[b] = append(receivers[b], m.To)
		}
	}
	if numOmitted := len(broadcasts) - maxSpokenMessages; numOmitted > 0 {
		list = append(list, "Not read: "+phrase.Count(numOmitted, "earlier message")+".")
		broadcasts = broadcasts[numOmitted:]
	}
	for _, b := range broadcasts {
		list = append(list, sentence(b.from+" to "+phrase.And(receivers[b])+": "+b.words, spokenFates[b.fate]))
	}
	return list
}

// spokenLabel returns the label of a message, with words for an entry that the screen draws as index/term.
func spokenLabel(m *scene.Message) string {
	if m.Request.Kind == "" {
		return cmp.Or(m.RPC, m.Words)
	}
	entry := fmt.Sprintf("index %d, term %d", m.Request.Entry.Index, m.Request.Entry.Term)
	return protocol.MessageName(m.Kind) + " " + m.Request.Describe(entry)
}

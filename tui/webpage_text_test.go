package tui

import (
	"fmt"
	"strings"
	"testing"

	"conclave/tui/internal/detail"
	"conclave/tui/scene"
)

func TestSentencesAboutANode(t *testing.T) {
	committed := detail.Phase{Role: "participant", State: "COMMITTED"}
	for _, c := range []struct {
		node  scene.Node
		phase detail.Phase
		want  string
	}{
		{
			node: scene.Node{KeysHidden: 1, LocksHidden: 2, Keys: []scene.Key{
				{Name: "a", Versions: []scene.Version{{Value: "2"}, {Deleted: true}}, Intent: &scene.Intent{TxnName: "ann", Deleted: true}},
				{Name: "b", Versions: []scene.Version{{Deleted: true}, {Value: "1"}}, Intent: &scene.Intent{TxnName: "ann", Read: true}},
				{Name: "c", Intent: &scene.Intent{TxnName: "bea", Value: "7"}},
			}},
			want: "Key a is 2. ann has an intent on a: deleted. Key b is deleted. bea has an intent on c: 7. It has 1 more key.",
		},
		{
			node: scene.Node{Locks: []scene.Lock{
				{Key: "a", Holder: 1, Waiters: []string{"T3", "T2"}}, {Key: "b", Holder: 3}, {Key: "c", Holder: 2, Waiters: []string{"T1"}},
			}},
			want: "ann has locked a, for which cy and bea wait. cy has locked b. bea has locked c, for which ann waits.",
		},
		{
			node: scene.Node{Log: []scene.Record{{Synced: true}, {Type: "END", Txn: 1, TxnName: "ann"}}},
			want: "Its last log record is END of ann, not synced.",
		},
		{
			node:  scene.Node{Log: []scene.Record{{Synced: true}, {Type: "START", Lost: true}}},
			phase: detail.Phase{Role: detail.OnDisk, State: "PREPARED"},
			want:  "Its last log record is START, lost in the crash.",
		},
		{
			node:  scene.Node{Roles: []scene.Role{{Txn: 1, Part: "coordinator", Phase: "votes 1/2", Detail: "waits for n3"}}},
			phase: committed,
			want:  "It is coordinator of ann, votes 1/2, waits for n3. It is participant of bea, COMMITTED.",
		},
		{
			node:  scene.Node{Roles: []scene.Role{{Txn: 1, Part: "participant"}, {Txn: 2, Part: "coordinator"}, {Txn: 3, Part: "participant"}}},
			phase: committed,
			want:  "It is participant of ann. It is coordinator of bea. It is participant of cy.",
		},
	} {
		c.node.Name, c.node.State = "n2", "up"
		s := &scene.Scene{
			Txn:   3,
			Nodes: []scene.Node{{Name: "n1", State: "down", Reason: "killed"}, c.node},
			Groups: []scene.Group{
				{Name: "r1"}, {Name: "r2", Term: 5, Copies: []scene.Copy{{Node: "n3", Term: 5}, {Node: "n1", Role: "down", Term: 4}}},
			},
			Step: detail.Step{
				Subject: 2, TxnNames: map[uint64]string{1: "ann", 2: "bea", 3: "cy"}, Cards: map[string]detail.Card{"n2": {Phase: c.phase}},
			},
		}
		checkRule(t, "the paragraphs", describeNodes(s), []string{"n1 is down, killed. In r2 it is down, in term 4.", "n2 is up. " + c.want})
	}
}

func TestSentencesAboutAStep(t *testing.T) {
	s := &scene.Scene{
		Step: detail.Step{Waiting: []string{"c", "a"}, Results: []detail.Result{
			{Session: "a", Statement: "BEGIN"},
			{Session: "b", Statement: "COMMIT", Answer: "conflict", Detail: "try again.", IsNew: true},
			{Session: "d", Statement: "GET k", Answer: "1", IsNew: true},
		}},
		Sessions: []scene.Session{
			{Name: "a", Statement: "LOCK k", Answer: "waits", More: "n2 is down"}, {Name: "b"}, {Name: "c", Statement: "SCAN", Answer: "waits"},
		},
		Alarms: []scene.Alarm{{Words: "One."}, {Words: "Two"}},
	}
	const want = "b ran COMMIT: conflict, try again. d ran GET k: 1. a is at LOCK k: waits, n2 is down. c is at SCAN: waits. One. Two."
	for _, c := range [][3]string{{"", "", ""}, {"saved", "", " saved."}, {"", "held", " held."}, {"saved", "held", " saved, held."}} {
		s.Notice = c[0]
		checkRule(t, "new results, waits, alarms and notes", strings.Join(describeResults(s, c[1]), " "), want+c[2])
	}
}

func TestSentencesAboutALongTable(t *testing.T) {
	line := "MSET"
	for i := range 21 {
		line += fmt.Sprint(" a", 10+i, " ", i)
	}
	s := newHarness(t, "", 80, 24).paste(line + "; VERSIONS\n")
	rows := describeTable(s.last)
	if last := rows[len(rows)-1]; !strings.HasPrefix(last, "Row 20 of 21: ") || !strings.Contains(last, "key a29") || strings.Contains(last, "a28") {
		t.Errorf("the last sentence is %q", last)
	}
	if nodes := DescribeNodes(s.m.world.Sessions); len(nodes) != 3 || !strings.Contains(nodes[0], "Key a30 is 20.") {
		t.Errorf("the nodes are %q", nodes)
	}
}

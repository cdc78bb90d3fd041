package sequence

import (
	"strings"
	"testing"

	"conclave/engine/view"
)

func TestFanKeepsTheStatusOfItsReplies(t *testing.T) {
	for _, c := range []struct{ typ, label, status, want string }{
		{view.MsgVote, "NO", view.VoteNo, "NO from n2, n3|NO ×2|NO"},
		{view.MsgRequestVoteReply, "Reply", view.VoteNo, "Reply no from n2, n3|Reply no ×2|Reply no"},
		{view.MsgPrecommitAck, "PREACK", "aborted", "PREACK aborted from n2, n3|aborted from n2, n3|aborted ×2|aborted"},
		{view.MsgStateReply, "STATE", "prepared", "STATE prepared from n2, n3|prepared from n2, n3|prepared ×2|prepared"},
	} {
		var replies []Event
		for _, from := range []string{"n2", "n3"} {
			replies = append(replies, Event{Type: c.typ, Status: c.status, Labels: []string{c.label}, From: from, To: "n1"})
		}
		if got := strings.Join(FanLabels(replies, "n1"), "|"); got != c.want {
			t.Errorf("%s has the labels %s, want %s", c.typ, got, c.want)
		}
	}
}

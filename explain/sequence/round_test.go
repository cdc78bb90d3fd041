package sequence

import (
	"fmt"
	"testing"
)

// Each round is named by its first event. "3<1" is a round that answers round 1.
func TestEventsFormRounds(t *testing.T) {
	for _, c := range []struct{ rule, events, want string }{
		{"a broadcast", "1 n1>n2 COMMIT; 2 n1>n3 COMMIT at=1", "1 1"},
		{"has one sender, type and transaction", "1 n1>n2 COMMIT; 2 n4>n3 COMMIT; 3 n1>n3 ABORT; 4 n1>n3 COMMIT txn=2", "1 2 3 4"},
		{"a message is not its record", "1 n1 COMMIT synced; 2 n1>n2 COMMIT", "1 2"},
		{"a message to itself is apart", "1 n1>n1 COMMIT self; 2 n1>n2 COMMIT", "1 2"},
		{"a later attempt", "1 n1>n2 COMMIT; 2 n1>n3 COMMIT; 3 n1>n4 COMMIT; 4 n1>n3 COMMIT at=1; 5 n1>n4 COMMIT at=1", "1 1 1 4 4"},
		{"two ranges of a node are one attempt", "1 n1>n2 COMMIT; 2 n1>n2 COMMIT", "1 1"},
		{"each restart of the sender", "1 n1>n2 COMMIT; 2 n1 restart; 3 n1>n3 COMMIT; 4 n1 restart; 5 n1>n4 COMMIT", "1 2 3 4 5"},
		{"inquiries share their receiver", "1 n2>n1 INQUIRE; 2 n3 restart; 3 n3>n1 INQUIRE at=1", "1 2 1"},
		{"the inquiry after a restart is apart", "1 n2>n1 INQUIRE inquiry; 2 n3>n1 INQUIRE first-inquiry", "1 2"},
		{"replies of any type", "1 n1>n2 ASK; 2 n1>n3 ASK; 3 n2>n1 STATE cause=1; 4 n3>n1 OUTCOME cause=2", "1 1 3<1 3<1"},
		{"a late reply answers its own request", "1 n1>n2 ASK; 2 n1>n2 ASK at=1; 3 n2>n1 STATE cause=1", "1 2 3<1"},
		{"replies without their request", "3 n2>n1 ACK cause=1; 4 n3>n1 ACK cause=2; 5 n2>n1 BALLOT; 6 n3>n1 BALLOT", "3 3 5 5"},
		{"an inquiry includes its answer", "1 n2>n1 INQUIRE inquiry; 2 n1>n2 OUTCOME cause=1", "1 1"},
		{"peers ask each other at once", "1 n2>n3 ASK inquiry; 2 n3>n2 ASK inquiry; 3 n4>n2 ASK inquiry at=1", "1 1 3"},
		{"two ranges of a node reply at different times", "1 n1>n2 PREPARE; 2 n1>n2 PREPARE; 3 n2>n1 VOTE cause=1; 4 n2>n1 VOTE cause=2 at=1", "1 1 3<1 3<1"},
		{"a duplicate is apart", "1 n2>n1 ACK cause=9; 2 n2>n1 ACK arrives cause=9 at=1; 3 n3>n1 ACK cause=8 at=1", "1 2 1"},
		{"a broadcast is not divided", "1 n1>n3 COMMIT; 2 n1>n2 COMMIT at=1; 3 n1>n3 COMMIT at=1", "1 1 1"},
		{"each lock has its reply", "1 n1>n2 LOCK; 2 n2>n1 GRANTED cause=1; 3 n1>n2 LOCK", "1 1 3"},
		{"a poll includes its replies", "1 n1>n2 POLL; 2 n2>n1 STATE cause=1", "1 1"},
		{"a Raft reply answers the latest arrival", "1-2 n1>n2 APPEND; 3-4 n1>n2 APPEND at=1; 5-9 n1>n2 APPEND at=2; 6 n2>n1 APPENDED", "1 3 5 6<3"},
		{"of a Raft request", "1-2 n1>n2 APPEND; 3-4 n1>n2 APPENDED; 5-6 n1>n2 COMMIT; 7 n2>n1 APPENDED", "1 3 5 7<1"},
		{"on its link and in its transaction", "1 n1>n2 APPEND; 2 n3>n2 APPEND; 3 n1>n3 ELECT; 4 n1>n2 APPEND txn=2; 7 n2>n1 APPENDED", "1 2 3 4 7<1"},
		{"a crash includes its restart", "1 n1 crash; 2 n2 crash; 3 n1 restart; 4 n1 crash; 5 n1 restart; 6 n1 restart", "1 2 1 4 4 6"},
		{"equal records and notes", "1 n1 END synced; 2 n2 END written; 3 n1 blocked; 4 n2 blocked; 5 n1 note; 6 n2 note", "1 1 3 3 5 6"},
		{"a fault parts equal marks", "1 n1 END synced; 2 n2 restart; 3 n2 END synced; 4 n3 END synced", "1 2 3 3"},
		{"takeovers", "1 n1 termination.started note; 2 n2 termination.started note; 3 n3 termination.started crash", "1 1 3"},
		{"a message in flight is apart", "1 n1>n2 flying; 2 n1>n3 flying", "1 2"},
	} {
		checkRule(t, c.rule, joinEach(parseEvents(c.events), " ", func(e Event) any {
			if request := e.Round.Request; request != nil {
				return fmt.Sprint(e.Round.Events[0].Seq, "<", request.Events[0].Seq)
			}
			return e.Round.Events[0].Seq
		}), c.want)
	}
}

package protocol

// RaftMessages pairs each kind of Raft message with its name in the Raft paper, or in Ongaro's
// dissertation for PreVote and TimeoutNow. The dashboard, diagrams and HELP show the name. Scripts
// and JSON use the kind, which is released and cannot change.
var RaftMessages = []struct{ Kind, Name string }{
	{"APPEND", "AppendEntries"},
	{"HEARTBEAT", "Heartbeat"},
	{"APPENDED", "AppendEntriesReply"},
	{"SNAPSHOT", "InstallSnapshot"},
	{"PREVOTE", "PreVote"},
	{"PREBALLOT", "PreVoteReply"},
	{"ELECT", "RequestVote"},
	{"BALLOT", "RequestVoteReply"},
	{"TAKE_OVER", "TimeoutNow"},
}

// MessageName returns the paper's name for a kind of Raft message, and any other kind unchanged.
func MessageName(kind string) string {
	for _, m := range RaftMessages {
		if m.Kind == kind {
			return m.Name
		}
	}
	return kind
}

// IsRaft reports whether a kind of message is one of Raft.
func IsRaft(kind string) bool { return MessageName(kind) != kind }

// IsRaftReply reports whether a kind of message answers a request of Raft.
func IsRaftReply(kind string) bool {
	return kind == "APPENDED" || kind == "PREBALLOT" || kind == "BALLOT"
}

// Package raft implements the Raft consensus algorithm. The replicas of one range form a Raft
// group. They apply the same log entries in the same order, and so reach the same state. The group
// makes progress while a quorum (a majority of the voters) can communicate.
//
// Safety rests on one fact: any two quorums have a replica in common.
//
// # Log replication
//
// Only the leader creates entries. It sends them to the followers, which sync them to disk and
// acknowledge them. An entry that is durable on a quorum is committed and will never be lost (rule
// Q2). Only then is it applied, and only then is it visible outside the group.
//
//	leader n1                    follower n2             follower n3
//	    ● entry #5                   │                       │
//	    │── AppendEntries #5 ───────▸│                       │
//	    │── AppendEntries #5 ────────┼────────── lost        │
//	    │                            ● entry #5, synced      │
//	    │◂─── AppendEntriesReply #5 ─│                       │
//	    ● two of three: #5 is committed                      │
//	    │── heartbeat, commit #5 ───▸● applies #5            │
//
// AppendEntries names the entry that precedes the new ones. A follower without that entry rejects
// the request, and the leader retries from an earlier index. A follower discards entries that
// conflict with the leader's (rule Q3). If the leader has compacted the entries that a follower
// needs, it sends InstallSnapshot instead (rule Q10).
//
// # Terms and elections
//
// Time is divided into numbered terms, each with at most one leader. Every message carries a term.
// A replica that sees a higher term adopts it and becomes a follower.
//
// A follower whose election timeout expires starts an election. It first asks whether it could win
// (PreVote), so that a partitioned replica does not disrupt the group (rule Q4). Then it starts a
// new term and sends RequestVote. A replica grants one vote per term, and only to a candidate whose
// log is at least as up to date as its own (rule Q1). A committed entry is on a quorum and the
// winner has the votes of a quorum; the two intersect, so the winner has the entry.
//
//	follower ── election timeout ──▸ candidate ── votes of a quorum ──▸ leader
//	    ▲                                │                                │
//	    └──── another replica has won ───┴── a higher term, or no quorum ─┘
//
// After a split vote, each candidate waits for a random time and tries again.
//
// # The no-op entry
//
// An entry from an earlier term is not committed merely because a quorum has it. Here each digit is
// an entry, and its value is the entry's term:
//
//	      (a)       (b)       (c)       (d)         (e)
//	n1    1 2       down      1 2 4     down        1 2 4
//	n2    1 2       1 2       1 2       1 3         1 2 4
//	n3    1         1         1 2       1 3         1 2 4
//	n4    1         1         1         1 3         1
//	n5    1         1 3       down      1 3         1 3
//
// In (c) the entry of term 2 is on three of five replicas. Yet n5 can still be elected, because its
// last entry has a higher term, and it then overwrites that entry (d). In (e) an entry of term 4 is
// on a quorum, and n5 can no longer win. A leader therefore commits by counting replicas only for
// entries of its own term (rule Q2). It appends a no-op entry when it is elected, and serves no
// requests until that entry is committed (rule Q5).
//
// # Reads
//
// A partitioned leader does not know that it has been deposed. Before it answers a read, it
// therefore confirms its leadership with a quorum (ReadIndex; rule Q6).
//
// # Membership changes
//
// The configuration (the list of voters) is stored in the log. It changes by one replica at a time,
// so that every quorum of the old configuration intersects every quorum of the new one (rule Q11).
//
// # Code
//
// Raft is a deterministic state machine without I/O. Its inputs are messages (Receive), its timer
// (HandleTimeout), completed syncs (HandleDurable), and requests from the layer above (Propose,
// ReadIndex, TransferLeadership, StartMove). Its output is an effect.List. The caller follows each
// input with Flush, which sends the resulting messages in a batch.
//
//	raft.go       state, message dispatch        election.go     elections, leadership transfer
//	log.go        the log and its durability     leader.go       replication, commit, ReadIndex
//	messages.go   message types                  follower.go     AppendEntries, InstallSnapshot
//	encode.go     checkpoints, recovery          membership.go   configuration changes
//	heartbeat.go  timers, heartbeat elision      inspect.go      views for RAFT and the dashboard
//	omit.go       SET without                    trace.go        facts for the trace
//
// Package replication interprets the entries and holds replies until they are committed. The
// numbered rules are in protocol.md.
//
// Sources: "Raft" is Ongaro and Ousterhout 2014, whose Figure 8 is the example above. "Thesis" is
// Ongaro 2014, for leadership transfer, membership changes, ReadIndex and PreVote.
package raft

// Package account explains why a transaction ended as it did, or why it is stuck. WHY, the diagrams,
// the dashboard and the web page all show its result:
//
//	T1 aborted, because n1 crashed before it had asked n4 to vote.                  Summary
//	1. n1 sent PREPARE to n2 and n3, and crashed.                                   Steps
//	2. n2 and n3 logged PREPARED and voted yes. They were then in doubt.
//	3. After 100ms n2 and n3 could not reach n1, and asked n4.
//	4. n4 had not voted, so it logged ABORTED.
//	5. n2 and n3 logged ABORTED on n4's answer.
//	A site that has not voted may abort, and then no site can commit (cooperative   Rule
//	termination).
//
// An account is derived from the trace alone, when it is asked for. There is no text for a scenario:
// each kind of event has a rule for its causes, and a clause.
//
// # Terms
//
//   - A participant is a range that the transaction involves; texts for users say "site". A voter is a
//     participant in the commit itself. An actor is a participant, or the coordinator, on a given node.
//   - A commit request is PREPARE, a one-phase request, or VALIDATE, which checks the locks of a
//     transaction that wrote nothing. Under protocol.None each voter commits its part alone.
//   - The anchor is the range that holds the transaction record, or Percolator's primary lock.
//   - An inquiry is a participant's request for the outcome, to the coordinator or to a peer. A participant
//     has learned the outcome once it has applied it. An operator's heuristic decision does not count.
//   - A transaction is settled once it has an outcome and no participant is in doubt. It is split if it
//     committed on some participants only, which has nothing to do with the split of a range.
//   - A fault is a crash, a partition, a link that drops or delays, or a corrupt record. Its repair is the
//     restart, or the end of the partition.
//   - The failure of a message is the effect of a fault: the message was lost, refused or late. A message
//     is refused if its receiver is down. A rejection is a running participant's negative reply.
//
// Of a trace event, Seq is its position in the trace, What its kind, and Word the type of its message,
// record, statement or reply. Says has its details, whose meaning depends on the kind: Says.Who is "T3 T4"
// for the holders of a lock, "n1 n2 | n3" for a partition, and "r1" for a range with a new leader.
//
// # Pipeline
//
//	trace ─▸ history ─▸ ending ─▸ lineage ─▸ clauses ─▸ steps
//
// The history (history.go) reads the trace once. It follows each message to its fate (messages.go)
// and each log record to the point at which it is durable or lost (records.go), and notes what each
// fault found on its node (faults.go). The ending (ending.go) is the state that results.
//
// The lineage (lineage.go) holds the events that the ending depends on, as in lineage-driven fault
// injection (Alvaro, Rosen and Hellerstein 2015). It begins with the votes, the decision and the event
// from which each participant learned it, and follows their causes (causes.go) backward. An event that
// did not happen has causes too: a timeout depends on the faults that kept the reply away (obstacles.go).
// An inquiry from which no participant learned anything is in no lineage, however often it was repeated.
//
// Each event of the lineage becomes a clause (clauses.go, clauses_messages.go, clauses_faults.go). Equal
// clauses of several nodes are merged, and the least important are dropped until the account is short
// enough (steps.go). The first sentence names the faults or conflicts at which the lineage of the
// decision ends (summary.go, origins.go), and the last states the rule that applied (rules.go).
package account

// Package why explains why a transaction ended as it did, or why it is stuck. WHY, the diagrams,
// the dashboard and the web page all show its result:
//
//	T1 aborted, because n1 crashed before it had asked n4 to vote.                  Summary
//	1. n1 sent PREPARE to n2 and n3, and crashed.                                   Steps
//	2. n2 and n3 logged PREPARED and voted yes. They were then in doubt.
//	3. At 100ms n2 and n3 could not reach n1, and asked n4.
//	4. n4 had not voted, so it logged ABORTED.
//	5. n2 and n3 logged ABORTED on n4's answer.
//	A site that has not voted may abort, and then no site can commit (cooperative   Rule
//	termination).
//
// An account words the model that package txntrace reads from the trace, and uses that package's terms.
// There is no text for a scenario: each kind of event has a clause.
//
// Each event of the lineage becomes a clause (clauses*.go). Equal
// clauses of several nodes are merged, and the least important are dropped until the account is short
// enough (steps.go). The first sentence names the faults or conflicts at which the lineage of the
// decision ends (summary*.go, origins.go, reads.go), and the last states the rule that applied
// (rules_choice.go). Each rule (rules.go, rules_wait.go) has a premise, and is printed only where that holds (premise.go).
//
// The account of a Raft group has the same form, and words the model of package rafttrace (range*.go).
package why

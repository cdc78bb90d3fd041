package account

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/engineapi/enginehook"
	"conclave/internal/text/phrase"
)

// Account says why a transaction is in its state.
type Account struct {
	Txn     uint64
	State   State
	Summary string // one sentence, which can stand alone
	Steps   []Step // at most maxSteps
	Rule    string // the rule that applied, with its textbook name in parentheses; may be ""
	Lesson  string // the name of the lesson on that rule; may be ""

	// Faults holds the sequence numbers of the trace events of the faults that affected the transaction.
	Faults []uint64
	// IsSettled is true once there is an outcome, and every participant has learned it.
	IsSettled bool
	// Down lists the nodes that are down, and whose restart would let the protocol go on.
	Down []string
	// Messages and ForcedWrites count the cost of the commit, from its first request on.
	Messages, ForcedWrites int
	extraMessages          int  // the inquiries and retransmissions among them
	awaitsEnd              bool // the coordinator has logged a decision, and no END yet
	// IsTruncated is true if the trace does not reach back to the transaction's beginning.
	IsTruncated bool
}

// Step is one numbered step of an account.
type Step struct {
	Text   string
	Events []uint64 // the sequence numbers of the trace events that the text describes, ascending
}

// State is the state of a transaction as a whole.
type State uint8

// The states.
const (
	Unknown    State = iota // the trace does not show the outcome, or no running node knows it
	Open                    // its client has not asked to commit
	Waiting                 // it waits for a lock
	Committing              // its commit is in progress, and is not decided
	InDoubt                 // a participant has voted yes, and no running node knows the outcome
	Committed
	Aborted
	Split // it committed on some participants only
)

// Of returns the account of a transaction. name gives the names of transactions in sentences; if it is
// nil, they are "T1", "T2" and so on.
func Of(c *engine.Cluster, txn uint64, name func(txn uint64) string) *Account {
	h := newHistory(txn, name, c)
	h.read(enginehook.Engine.TxnEvents(c, txn))
	return h.account()
}

// OfTrace is Of for a caller that has only the trace. Its account lacks what only the cluster's
// present state shows, such as the version that a reader did not see.
func OfTrace(trace []engine.TraceView, txn uint64, name func(txn uint64) string) *Account {
	h := newHistory(txn, name, nil)
	h.read(trace)
	return h.account()
}

func (h *history) account() *Account {
	if !h.hasBegun {
		return h.truncatedAccount()
	}
	end := h.ending()
	a := &Account{
		Txn:          h.txn,
		State:        end.state,
		IsSettled:    end.isSettled(),
		ForcedWrites: h.forcedWrites,
		awaitsEnd:    h.hasOwnDecision() && h.lastRecord(view.RecordEnd) == nil,
	}
	a.Messages, a.extraMessages = h.countMessages()
	events := h.lineage(end)
	a.Faults = faultsAmong(events)
	a.Down = h.awaitedNodes(end, events)
	a.Summary = h.summary(end, events)
	rule := h.rule(end, events)
	a.Rule = rule.text
	a.Lesson = rule.lesson
	a.Steps = h.steps(end, events, maxWords-countWords(a.Text()))
	return a
}

// StepOf returns the number of the step that describes a trace event, from 1, or 0 if none does.
func (a *Account) StepOf(seq uint64) int {
	for i, step := range a.Steps {
		if _, found := slices.BinarySearch(step.Events, seq); found {
			return i + 1
		}
	}
	return 0
}

// Text returns the summary, the numbered steps, the rule and the cost, each on a line of its own.
func (a *Account) Text() string {
	lines := []string{a.Summary}
	for i, step := range a.Steps {
		lines = append(lines, fmt.Sprintf("%d. %s", i+1, step.Text))
	}
	if a.Rule != "" {
		lines = append(lines, a.Rule)
	}
	if cost := a.Cost(); cost != "" {
		lines = append(lines, cost)
	}
	return strings.Join(lines, "\n")
}

// Cost returns a sentence with the messages and forced writes of the commit, or "" if there were none.
func (a *Account) Cost() string {
	if a.Messages == 0 {
		return ""
	}
	label := "Cost"
	if !a.IsSettled || a.awaitsEnd {
		label = "Cost so far"
	}
	messages := phrase.Count(a.Messages, "message")
	if a.extraMessages > 0 {
		messages += fmt.Sprintf(" (%d for inquiries and repeats)", a.extraMessages)
	}
	return fmt.Sprintf("%s: %s, %s.", label, messages, phrase.Count(a.ForcedWrites, "forced write"))
}

func countWords(text string) int { return len(strings.Fields(text)) }

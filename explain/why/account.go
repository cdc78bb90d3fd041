package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/explain/txnname"
	"conclave/explain/txntrace"
	"conclave/util/text/keyfit"
	"conclave/util/text/phrase"
)

// Account says why a transaction is in its state.
type Account struct {
	Txn     uint64
	State   txntrace.State
	Summary string // one sentence, which can stand alone
	Steps   []Step // at most maxSteps
	Rule    string // the rule that applied, with its textbook name in parentheses; may be ""
	Lesson  string // the name of the lesson on that rule; may be ""

	// Faults holds the sequence numbers of the trace events of the faults that affected the transaction.
	Faults []uint64
	// IsSettled is true once there is an outcome, and every participant has learned it.
	IsSettled bool
	cost      string
	// IsRolledBack is true if the trace shows no other cause of an abort than a ROLLBACK.
	IsRolledBack bool
	// Read is the predicate of the summary that says what a statement has read, or "".
	Read string
	// IsTruncated is true if the trace does not reach back to the transaction's beginning.
	IsTruncated bool
	// IsHarmed is true if the summary names damage that a missing rule has caused.
	IsHarmed   bool
	hasAnomaly bool
	// inWords is the account for linear text. It is nil unless a sentence draws a wait-for cycle with arrows.
	inWords *Account
}

// InWords returns the account for linear text, in which nothing is drawn. That is a itself if a draws nothing.
func (a *Account) InWords() *Account { return cmp.Or(a.inWords, a) }

// HasAnomaly reports whether an account names an anomaly that the transaction's isolation level has allowed.
func (a *Account) HasAnomaly() bool { return a.hasAnomaly }

// IsDueToSkew reports whether the rule of an account is one of clock skew.
func (a *Account) IsDueToSkew() bool { return a.Lesson == ruleClockSkew.lesson }

// Step is one numbered step of an account.
type Step struct {
	Text   string
	Events []uint64 // the sequence numbers of the trace events that the text describes, ascending

	// OfOther is the first operation of another transaction that the text describes, or nil. Events lacks those.
	OfOther *txntrace.Event
}

// Of returns the account of a transaction. names may be nil.
func Of(c *engine.Cluster, txn uint64, names txnname.Namer) *Account {
	return From(txntrace.Of(c, txn), names)
}

// writer words the model of one transaction.
type writer struct {
	*txntrace.Txn
	namer    txnname.Namer
	fullName string // of the transaction, for its first mention
	lineage  []*txntrace.Event
	anomaly  *txntrace.Anomaly // or nil
	harm     *txntrace.Harm    // or nil
	read     string            // see Account.Read
	keys     *keyfit.Set       // see quote
	// isInSummary has the events that the first sentence describes. Their steps do not repeat the details.
	isInSummary   map[*txntrace.Event]bool
	isLinear      bool // it words a wait-for cycle, instead of drawing it
	hasDrawnCycle bool
}

// From returns the account of a transaction that has been read.
func From(t *txntrace.Txn, names txnname.Namer) *Account {
	w := newWriter(t, names)
	if !w.HasBegun {
		return w.truncatedAccount()
	}
	a := w.accountWithoutSteps()
	wordsForSteps := maxWords - countWords(a.Text())
	if a.IsHarmed {
		wordsForSteps += maxHarmWords - maxWords
	}
	a.Steps = w.steps(wordsForSteps)
	if w.hasDrawnCycle {
		w = newWriter(t, names)
		w.isLinear = true
		a.inWords = w.accountWithoutSteps()
		a.inWords.Steps = w.steps(wordsForSteps)
	}
	return a
}

func newWriter(t *txntrace.Txn, names txnname.Namer) *writer {
	return &writer{Txn: t, namer: names, fullName: names.Full(t.ID), isInSummary: map[*txntrace.Event]bool{}}
}

func (w *writer) accountWithoutSteps() *Account {
	t := w.Txn
	w.harm = cmp.Or(t.Harm(), t.ImpendingHarm())
	w.anomaly = t.Anomaly()
	w.lineage = t.Lineage()
	closing := cmp.Or(w.rule(), &rule{})
	a := &Account{
		Txn:          t.ID,
		State:        t.Ending.State,
		Summary:      w.summary(),
		Rule:         w.nameAnchor(closing.text),
		Lesson:       closing.lesson,
		Faults:       txntrace.FaultsAmong(w.lineage),
		IsSettled:    t.Ending.IsSettled(),
		cost:         w.describeCost(t.Cost()),
		IsRolledBack: w.isRolledBack(),
		hasAnomaly:   w.anomaly != nil,
		IsHarmed:     t.Harm() != nil,
	}
	a.Read = w.read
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
	lines = slices.DeleteFunc(append(lines, a.Rule, a.cost), func(line string) bool { return line == "" })
	return strings.Join(lines, "\n")
}

// Cost returns a sentence with the messages and forced writes of the commit, or "" if there were none.
func (a *Account) Cost() string { return a.cost }

func (w *writer) describeCost(cost txntrace.Cost) string {
	if cost.Messages == 0 {
		return ""
	}
	label := "Cost"
	if !w.IsOver() {
		label = "Cost so far"
	}
	messages := phrase.Count(cost.ProtocolMessages(), "message") + ","
	if extra := cost.Inquiries + cost.Repeats; extra > 0 {
		messages += fmt.Sprintf(" and %s more for inquiries and repeats;", phrase.Number(extra))
	}
	return fmt.Sprintf("%s: %s %s.", label, messages, phrase.Count(cost.ForcedWrites, "forced write"))
}

func countWords(text string) int { return len(strings.Fields(text)) }

// PartialCommit says where a split transaction has its writes, as in "partial commit: committed on n2, but its
// writes on n3 are missing". It begins with the SplitKind, which may also be "lost commit" or "split decision". It
// returns "" for any other transaction.
func PartialCommit(t *txntrace.Txn) string {
	kind := t.SplitKind()
	if kind == txntrace.NotSplit {
		return ""
	}
	w := &writer{Txn: t}
	text := kind.String() + ": committed" + w.onNodes(t.Ending.Committed)
	switch {
	case t.Harm() != nil && t.Harm().Damage == txntrace.KeptWrites && !w.hasCommittedEverywhere():
		return kind.String() + ": aborted, but committed" + w.onNodes(t.Ending.Committed)
	case len(t.Ending.Lacking) > 0:
		return text + ", but its writes" + w.onNodes(t.Ending.Lacking) + " are missing"
	case len(t.Ending.Committed) == len(t.Voters()):
		return text + ", but aborted on its coordinator " + t.Coordinator.Node
	case len(t.Ending.Committed) == 0:
		return text + ", but aborted" + w.onNodes(t.Ending.Aborted)
	}
	return text + " only"
}

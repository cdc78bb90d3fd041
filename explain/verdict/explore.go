package verdict

import (
	"errors"
	"fmt"

	"conclave/util/text/phrase"
)

// This file has the limits of EXPLORE, and the words of its refusals.

// ErrNothingToExplore means that a script has no statement after its set-up.
var ErrNothingToExplore = errors.New("there are no statements to interleave")

// NoTxnAfterSetup is the error of a typed run whose set-up has been extended beyond its last transaction.
type NoTxnAfterSetup struct {
	Last string // the last statement of the set-up
}

// Error implements error.
func (e NoTxnAfterSetup) Error() string {
	return fmt.Sprintf("everything up to %v is set-up, and no transaction follows", Statement{Text: e.Last})
}

// Place names a line of a script. An empty file stands for the user's own run, which has no lines.
func Place(file string, line int) string {
	if file == "" {
		return "your run"
	}
	return fmt.Sprintf("%s:%d", file, line)
}

// PlaceOf is Place for a statement with the given text, which it quotes if there is no line.
func PlaceOf(file string, line int, text string) string {
	if file == "" {
		return fmt.Sprintf("%v, in %s", Statement{Text: text}, Place(file, line))
	}
	return Place(file, line)
}

// SetupTransaction means that an explicit transaction was part of the set-up, which is not explored.
type SetupTransaction struct {
	notChecked
	End                 string // the keyword that ends the transaction
	FirstLine, LastLine int
	NumMore             int // further such transactions
	// Text, if not empty, has the statements of the transaction, and names it in place of its lines.
	Text string
}

// Message implements Limit.
func (l SetupTransaction) Message() string {
	subject := fmt.Sprintf("main's BEGIN to %s in line %d", l.End, l.FirstLine)
	if l.LastLine != l.FirstLine {
		subject = fmt.Sprintf("main's BEGIN to %s in lines %d to %d", l.End, l.FirstLine, l.LastLine)
	}
	if l.Text != "" {
		subject = "main's " + l.Text
	}
	if l.NumMore > 0 {
		subject += " and " + phrase.Count(l.NumMore, "more transaction")
	}
	return subject + " ran once, as set-up: to explore a transaction, give it a session of its own"
}

// DroppedInvariant means that a statement of the set-up has dropped an invariant of the script.
type DroppedInvariant struct {
	notChecked
	Name string
	By   Statement // a RESET or a CLUSTER
}

// Message implements Limit.
func (l DroppedInvariant) Message() string {
	return fmt.Sprintf("invariant %s was not checked, because %v drops it: declare it after that statement", l.Name, l.By)
}

// AlwaysFails means that a statement has succeeded in no order, so its effects were not explored.
type AlwaysFails struct {
	notChecked
	Statement       Statement
	Error           StatementError
	HasOtherErrors  bool
	MayNotComplete  bool // in some orders it waits, is cancelled or does not run
	IsSearchPartial bool
	// IsMistake means that the error concerns the statement's text, such as a misspelled table or node.
	IsMistake bool
}

// IsGap implements Limit. An error that depends on the data is a result like any other.
func (l AlwaysFails) IsGap() bool { return l.IsMistake }

// Message implements Limit.
func (l AlwaysFails) Message() string {
	orders := "every order"
	if l.IsSearchPartial {
		orders += " tried"
	}
	if l.MayNotComplete {
		orders += " in which it completes"
	}
	with := "with"
	if l.HasOtherErrors {
		with = "for example with"
	}
	return fmt.Sprintf("%v fails in %s, %s %v", l.Statement, orders, with, l.Error)
}

// UnexpiredKeepalive means that a statement may depend on the expiry of a keepalive, which the search does not try.
type UnexpiredKeepalive struct{ gap }

// Message implements Limit.
func (UnexpiredKeepalive) Message() string {
	return "a statement may depend on a killed client's locks, and what follows the expiry of its keepalive " +
		"was not explored: let that client ROLLBACK instead"
}

// IgnoredTimeout means that the search has ignored a statement that can make a reply time out.
type IgnoredTimeout struct {
	notChecked
	Statement Statement
	// HasRequirements means that the verdict includes the script's expectations or invariants.
	HasRequirements bool
}

// IsGap implements Limit.
func (l IgnoredTimeout) IsGap() bool { return l.HasRequirements }

// Message implements Limit.
func (l IgnoredTimeout) Message() string {
	return fmt.Sprintf("%v can make a reply time out, which was not explored: allow a lost message, with DROPS 1 "+
		"or --drops 1", l.Statement)
}

// InTerminalState is a limit of the check of a terminal state.
type InTerminalState struct{ Limit }

// Message implements Limit.
func (l InTerminalState) Message() string {
	return "at the end of at least one order, " + l.Limit.Message()
}

// IncompleteSearch means that a search has ended before it had tried everything.
type IncompleteSearch struct {
	gap
	Reason string
}

// Message implements Limit.
func (l IncompleteSearch) Message() string {
	return "the search was not exhaustive, because " + l.Reason
}

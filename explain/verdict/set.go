package verdict

import (
	"fmt"

	"conclave/util/text/phrase"
)

// This file has the limits of the statement SET.

// KeptByOpenTxns means that a SET does not apply to transactions that have begun with another value.
type KeptByOpenTxns struct {
	noEffect
	Txns     []string // such as "T1 of amy"
	Settings []string // the names of those that they keep
}

// Message implements Limit.
func (l KeptByOpenTxns) Message() string {
	return fmt.Sprintf("this does not apply to %s: an open transaction keeps its %s",
		phrase.And(l.Txns), phrase.And(l.Settings))
}

// ReplacedByDialect means that SET dialect has replaced a value that the user had set.
type ReplacedByDialect struct {
	noEffect
	Setting  string
	Old, New string
}

// Message implements Limit.
func (l ReplacedByDialect) Message() string {
	return fmt.Sprintf("the dialect replaces your %s %s with %s, so set the %[1]s after the dialect",
		l.Setting, l.Old, l.New)
}

// OfSet is a limit of a SET in a script, for a checker that does not show the script's results.
type OfSet struct {
	Set     Statement
	Warning Warning
}

// Code implements Limit.
func (l OfSet) Code() string { return l.Warning.Code }

// IsGap implements Limit.
func (OfSet) IsGap() bool { return false }

// Message implements Limit.
func (l OfSet) Message() string { return l.Set.String() + ": " + l.Warning.Message }

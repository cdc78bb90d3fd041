package verdict

import (
	"fmt"
	"time"

	"conclave/util/text/phrase"
)

// This file has the limits of COMPARE. A row of its table has the name of its configuration.

// OverriddenRows means that transactions did not run under the configuration of their row.
type OverriddenRows struct {
	noEffect
	By             Statement
	Flag           string // the command line flag that stands for By, or ""
	Rows           []string
	Setting, Value string // what the transactions ran with
	IsPartial      bool   // other transactions ran with another value
}

// Message implements Limit.
func (l OverriddenRows) Message() string {
	ran := phrase.Form(len(l.Rows), "that row ran", "those rows ran")
	if l.IsPartial {
		ran += " partly"
	}
	by := l.By.String()
	if l.Flag != "" {
		by = l.Flag + " (" + by + ")"
	}
	return fmt.Sprintf("%s overrides %s: %s with %s %s", by, phrase.And(l.Rows), ran, l.Setting, l.Value)
}

// InRows is a limit that only some rows have.
type InRows struct {
	Limit
	Rows []string
}

// Message implements Limit.
func (l InRows) Message() string {
	return fmt.Sprintf("in the %s %s, %s", phrase.Form(len(l.Rows), "row"), phrase.And(l.Rows), l.Limit.Message())
}

// FailedStatement is an error that the script does not expect, and that the table does not show.
type FailedStatement struct {
	notChecked
	Statement Statement
	Error     StatementError
	NumMore   int // later statements with the same error code
	// CauseRow is the row that Error.Cause comes from. It is "" if all rows have that cause.
	CauseRow string
}

// Message implements Limit.
func (l FailedStatement) Message() string {
	subject := l.Statement.String()
	if l.NumMore > 0 {
		subject += ", like " + phrase.Count(l.NumMore, "later statement") + ","
	}
	if l.CauseRow != "" {
		return fmt.Sprintf("%s failed with %s (for example in the row %s: %s)", subject, l.Error.Code, l.CauseRow,
			l.Error.Cause)
	}
	return fmt.Sprintf("%s failed with %v", subject, l.Error)
}

// PendingStatement means that a run ended before a statement that AFTER had scheduled.
type PendingStatement struct {
	notChecked
	Statement string
	Due       time.Duration
	NumMore   int
}

// Message implements Limit.
func (l PendingStatement) Message() string {
	subject := fmt.Sprintf("%s, scheduled for %v,", phrase.Clip(l.Statement), l.Due)
	if l.NumMore > 0 {
		return subject + " and " + phrase.Count(l.NumMore, "more statement") + " were still pending, and never ran"
	}
	return subject + " was still pending, and never ran"
}

// ReplacedReplicas means that the configuration replicated has replaced the value of --replicas.
type ReplacedReplicas struct {
	noEffect
	Given, Used int
}

// Message implements Limit.
func (l ReplacedReplicas) Message() string {
	return fmt.Sprintf("the row replicated ignores --replicas %d: its configuration has %d replicas of each range",
		l.Given, l.Used)
}

// CrashTableReplicas means that --replicas was given with --crash-table.
type CrashTableReplicas struct{ noEffect }

// Message implements Limit.
func (CrashTableReplicas) Message() string {
	return "--crash-table ignores --replicas: the configuration replicated has 3 replicas of each range, " +
		"and the others have 1"
}

// CrashTableJSON means that --json was given for a crash table that goes to a file.
type CrashTableJSON struct{ noEffect }

// Message implements Limit.
func (CrashTableJSON) Message() string {
	return "--crash-table ignores --json with -o, which writes SVG"
}

// Package play holds the PLAY statement, and the queue that decides in which order the steps of a
// textbook schedule run. PLAY and SCHEDULE both use the queue, and the dashboard draws it.
//
// A step of a waiting transaction is deferred. The next step to run is always the earliest one whose
// transaction is not waiting:
//
//	schedule   w1(X)  w2(X)    c2        r3(Y)  c1
//	state      done   waiting  deferred  done   pending
//	order      w1(X) r3(Y), and later c1 w2(X) c2
package play

import (
	"cmp"
	"fmt"
	"strings"
)

// Stmt is PLAY steps. It has at least one step, and no step follows the commit or abort of its
// transaction.
type Stmt struct{ Steps []Step }

// By is the Result.By of the statements that PLAY runs. Result.Subject is then the step.
const By = "play"

// Step is a step of a schedule.
type Step struct {
	Kind  byte
	Txn   int
	Item  string // of a read, a write or a lock; the variable of an assignment
	Value string // the expression of a write or an assignment, the variable of a read, or ""
}

// The kinds of step. Each is the letter of its notation.
const (
	Begin         = 'b'
	Read          = 'r'
	Write         = 'w'
	LockShared    = 'S'
	LockExclusive = 'X'
	Commit        = 'c'
	Abort         = 'a'
	Assign        = '=' // sets a local variable, and does not use the cluster
)

// Ends reports whether s is a commit or an abort.
func (s Step) Ends() bool { return s.Kind == Commit || s.Kind == Abort }

// IsComputed reports whether s is an assignment, or a write whose value is more than a number.
func (s Step) IsComputed() bool {
	hasExpression := s.Value != "" && !number().MatchString(s.Value)
	return s.Kind == Assign || (s.Kind == Write && hasExpression)
}

// Variable returns the name of the variable that a read sets.
func (s Step) Variable() string { return cmp.Or(s.Value, s.Item) }

// Session returns the name of the session that runs s.
func (s Step) Session() string { return Session(s.Txn) }

// Session returns the name of the session that runs the steps of a transaction.
func Session(txn int) string { return fmt.Sprint("T", txn) }

// String returns the step in textbook notation.
func (s Step) String() string {
	switch {
	case s.Kind == Assign:
		return fmt.Sprintf("T%d:%s:=%s", s.Txn, s.Item, s.Value)
	case s.Kind == Read && s.Value != "":
		return fmt.Sprintf("r%d(%s,%s)", s.Txn, s.Item, s.Value)
	case s.Item == "":
		return fmt.Sprintf("%c%d", s.Kind, s.Txn)
	case s.Value == "":
		return fmt.Sprintf("%c%d(%s)", s.Kind, s.Txn, s.Item)
	}
	return fmt.Sprintf("%c%d(%s=%s)", s.Kind, s.Txn, s.Item, s.Value)
}

// Format returns steps in textbook notation.
func Format(steps []Step) string {
	words := make([]string, len(steps))
	for i, step := range steps {
		words[i] = step.String()
	}
	return strings.Join(words, " ")
}

package warning

import (
	"slices"

	"conclave/internal/text/phrase"
)

// An error undoes only its own statement, so a transaction can commit without a write that has failed.
// This file keeps the list of such writes, and words the warning of the commit.

const codeMissingWrite = "MISSING_WRITE"

// Cause says why a write is missing.
type Cause uint8

// The causes.
const (
	Rejected    Cause = iota // the statement does not fit the data, as after CONDITION_FAILED
	Unavailable              // a node could not be reached
	Blocked                  // its key was locked, or its session was waiting
	Invalid                  // it did not parse
	Skipped                  // another statement of its line has failed
)

// MissingWrite is a write that its transaction lacks.
type MissingWrite struct {
	Write        // for an Invalid statement, the write that was meant, as far as it is known
	Typed string // the statement as the user knows it
	Cause Cause
	Code  string // of its error, or "" if it is Skipped
	// CanRetry means that Text makes the write once all nodes can be reached. Uses then has its keys.
	CanRetry bool
	Uses     []Span
	// IsRollback marks a ROLLBACK or ROLLBACK TO, whose failure also changes what COMMIT writes.
	IsRollback bool

	typedWords []string // the words of Typed, if it is Invalid
}

// MissingWrites lists the missing writes of one transaction, oldest first. A list is never modified, so
// a savepoint can keep it.
type MissingWrites []*MissingWrite

// maxMissingWrites bounds the work of each later write.
const maxMissingWrites = 200

// IsFull reports whether the list may lack some failed writes. It then cannot show that all of them have
// been corrected, so later writes need not be compared with it.
func (list MissingWrites) IsFull() bool { return len(list) == maxMissingWrites }

// Add returns the list with w, which replaces an earlier attempt at the same write.
func (list MissingWrites) Add(w *MissingWrite) MissingWrites {
	if list.IsFull() {
		return list
	}
	w.analyze()
	if w.Cause == Invalid {
		w.typedWords = wordingOf(w.Typed).words
	}
	isEarlierAttempt := func(old *MissingWrite) bool {
		return old.Typed == w.Typed || (old.Cause == Invalid && old.remainderAfter(&w.Write) == nil)
	}
	return append(slices.DeleteFunc(slices.Clone(list), isEarlierAttempt), w)
}

// Without returns the list without the statement typed.
func (list MissingWrites) Without(typed string) MissingWrites {
	return slices.DeleteFunc(slices.Clone(list), func(w *MissingWrite) bool { return w.Typed == typed })
}

// After returns what is still missing once the write done has succeeded.
func (list MissingWrites) After(done *Write) MissingWrites {
	isRetried := func(w *MissingWrite) bool { return w.Text == done.Text }
	// The retry of INCR zoe 7 does not make up for INCR zoe 3.
	if !done.Overwrites && slices.ContainsFunc(list, isRetried) {
		return slices.DeleteFunc(slices.Clone(list), isRetried)
	}
	done.analyze()
	corrects := func(w *MissingWrite) bool { return w.remainderAfter(done) != w }
	if !slices.ContainsFunc(list, corrects) {
		return list
	}
	var rest MissingWrites
	for _, w := range list {
		if remainder := w.remainderAfter(done); remainder != nil {
			rest = append(rest, remainder)
		}
	}
	return rest
}

// Span is the keys from From up to, but not including, To. An empty To is unbounded.
type Span struct{ From, To string }

// SpanOfKey returns the span of one key.
func SpanOfKey(key string) Span { return Span{key, key + "\x00"} }

func (a Span) overlaps(b Span) bool {
	return (b.To == "" || a.From < b.To) && (a.To == "" || b.From < a.To)
}

// AfterUse returns the list once a statement has used some keys. A missing write of those keys can no longer be
// retried, because the two would run in the wrong order: a DELETE would remove the row of a later INSERT. If
// the statement is itself a retry, the writes that were typed after it are still in order.
func (list MissingWrites) AfterUse(statement string, used []Span) MissingWrites {
	isUsed := func(span Span) bool { return slices.ContainsFunc(used, span.overlaps) }
	for i, w := range list {
		if w.Text == statement && statement != "" {
			break
		}
		if w.CanRetry && slices.ContainsFunc(w.Uses, isUsed) {
			stale := *w
			stale.CanRetry = false
			list = slices.Concat(list[:i], MissingWrites{&stale}, list[i+1:])
		}
	}
	return list
}

// Describe names the writes, as in "INCR zoe 7, which failed". It counts those that do not fit.
func (list MissingWrites) Describe() string {
	const maxWidth = 100
	var names []string
	width := 0
	for i, w := range list {
		name := shorten(w.Typed)
		width += phrase.Width(name)
		if width > maxWidth {
			names = append(names, list.countFrom(i))
			break
		}
		names = append(names, name)
	}
	var verbs []string
	if slices.ContainsFunc(list, func(w *MissingWrite) bool { return w.Cause != Skipped }) {
		verbs = append(verbs, "failed")
	}
	if slices.ContainsFunc(list, func(w *MissingWrite) bool { return w.Cause == Skipped }) {
		verbs = append(verbs, "did not run")
	}
	text := phrase.And(names) + ", which " + phrase.Or(verbs)
	if list.IsFull() {
		text += " (too many to check for retries)"
	}
	return text
}

func (list MissingWrites) countFrom(first int) string {
	count := phrase.Count(len(list)-first, "more write")
	if list.IsFull() {
		return "at least " + count
	}
	return count
}

// Completion returns the fix that ends the transaction whole: the repairs of the cluster, the
// writes, and end, its COMMIT or PREPARE. If a write cannot simply be repeated, the fix is ROLLBACK.
func (list MissingWrites) Completion(repairs []string, end string) *Fix {
	statements := slices.Clone(repairs)
	for _, w := range list {
		if !w.CanRetry || list.IsFull() {
			return &Fix{Statements: []string{"ROLLBACK"}, Undoes: true, Caution: "The fix discards the whole transaction."}
		}
		statements = append(statements, w.Text)
	}
	return Instead(append(statements, end)...)
}

// Reminder returns a sentence on an open transaction that lacks the writes.
func (list MissingWrites) Reminder(txn string) string {
	return txn + " is still open without " + list.Describe() + ": retry, or ROLLBACK."
}

// Committed is for the COMMIT of a transaction that lacks the writes.
func (list MissingWrites) Committed(txn string, fix *Fix) Warning {
	return WithFix(newf(codeMissingWrite, "%s committed without %s.", txn, list.Describe()), fix)
}

// Prepared is for its PREPARE.
func (list MissingWrites) Prepared(txn string, fix *Fix) Warning {
	return WithFix(newf(codeMissingWrite, "%s is prepared without %s.", txn, list.Describe()), fix)
}

// Undecided is for a COMMIT or PREPARE whose outcome is unknown.
func (list MissingWrites) Undecided(txn string) Warning {
	return newf(codeMissingWrite, "%s may commit without %s.", txn, list.Describe())
}

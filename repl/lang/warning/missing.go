package warning

import (
	"slices"
	"strings"

	"conclave/util/text/phrase"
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
	// IsRollback marks a ROLLBACK or ROLLBACK TO, whose failure also changes what COMMIT writes.
	IsRollback bool

	typedWords []string // the words of Typed, if it is Invalid
	// IsOfRefusedPaste is set if the write was part of a paste of which nothing has run.
	IsOfRefusedPaste bool

	// numFailed and numSkipped count the statements that were typed exactly like this one.
	numFailed, numSkipped int
	// IsImpossible means that no repair lets the write succeed.
	IsImpossible bool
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
	if i := list.index(w.Typed); i >= 0 {
		w.numFailed = list[i].numFailed
		w.numSkipped = list[i].numSkipped
		w.IsOfRefusedPaste = w.IsOfRefusedPaste && list[i].IsOfRefusedPaste
	}
	if w.Cause == Skipped {
		w.numSkipped++
	} else {
		w.numFailed++
	}
	isEarlierAttempt := func(old *MissingWrite) bool {
		return old.Typed == w.Typed || (old.Cause == Invalid && old.remainderAfter(&w.Write) == nil)
	}
	return append(slices.DeleteFunc(slices.Clone(list), isEarlierAttempt), w)
}

func (list MissingWrites) index(typed string) int {
	return slices.IndexFunc(list, func(w *MissingWrite) bool { return w.Typed == typed })
}

func (w *MissingWrite) isRepeated() bool { return w.numFailed+w.numSkipped > 1 }

// Without returns the list without one failure of the statement typed.
func (list MissingWrites) Without(typed string) MissingWrites {
	i := list.index(typed)
	if i < 0 {
		return list
	}
	if !list[i].isRepeated() {
		return slices.Concat(list[:i], list[i+1:])
	}
	rest := *list[i]
	rest.numFailed--
	return slices.Concat(list[:i], MissingWrites{&rest}, list[i+1:])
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

// Describe names the writes, as in "INCR zoe 7, which failed twice, and PUT a 1, which failed". It counts those
// that do not fit.
func (list MissingWrites) Describe() string {
	const maxWidth = 100
	var clauses, names []string
	var others MissingWrites // those without a clause of their own
	width := 0
	for i, w := range list {
		name := shorten(w.Typed)
		width += phrase.Width(name)
		if width > maxWidth {
			names = append(names, list.countFrom(i))
			others = append(others, list[i:]...)
			break
		}
		if w.isRepeated() {
			clauses = append(clauses, name+", which "+w.describeAttempts())
		} else {
			names = append(names, name)
			others = append(others, w)
		}
	}
	if others != nil {
		clauses = append(clauses, phrase.And(names)+", which "+others.describeCauses())
	}
	text := strings.Join(clauses, ", and ")
	if list.IsFull() {
		text += " (too many to check for retries)"
	}
	return text
}

func (list MissingWrites) describeCauses() string {
	var verbs []string
	if slices.ContainsFunc(list, func(w *MissingWrite) bool { return w.numFailed > 0 }) {
		verbs = append(verbs, "failed")
	}
	if slices.ContainsFunc(list, func(w *MissingWrite) bool { return w.numSkipped > 0 }) {
		verbs = append(verbs, "did not run")
	}
	return phrase.Or(verbs)
}

func (w *MissingWrite) describeAttempts() string {
	var verbs []string
	if w.numFailed > 0 {
		verbs = append(verbs, "failed "+times(w.numFailed))
	}
	if w.numSkipped > 0 {
		verbs = append(verbs, "was skipped "+times(w.numSkipped))
	}
	return phrase.And(verbs)
}

func times(n int) string {
	switch n {
	case 1:
		return "once"
	case 2:
		return "twice"
	}
	return phrase.Count(n, "time")
}

func (list MissingWrites) countFrom(first int) string {
	count := phrase.Count(len(list)-first, "more write")
	if list.IsFull() {
		return "at least " + count
	}
	return count
}

// Reopen returns the fix of a COMMIT or PREPARE that lacks writes. It repeats none of them, because only the user
// knows which are still wanted, and how often.
func Reopen() *Fix {
	return &Fix{Undoes: true, Advice: "BACK opens it again: then repeat the writes, or ROLLBACK."}
}

// Reminder returns a sentence on an open transaction that lacks the writes.
func (list MissingWrites) Reminder(txn string) string {
	if slices.ContainsFunc(list, func(w *MissingWrite) bool { return w.IsImpossible }) {
		return txn + " is still open without " + list.Describe() + ", and no retry helps."
	}
	return txn + " is still open without " + list.Describe() + ": retry, or ROLLBACK."
}

// Committed is for the COMMIT of a transaction that lacks the writes.
func (list MissingWrites) Committed(txn string, fix *Fix) Warning {
	return newf(codeMissingWrite, "%s committed without %s.", txn, list.Describe()).WithFix(fix)
}

// Prepared is for its PREPARE.
func (list MissingWrites) Prepared(txn string, fix *Fix) Warning {
	return newf(codeMissingWrite, "%s is prepared without %s.", txn, list.Describe()).WithFix(fix)
}

// Undecided is for a COMMIT or PREPARE whose outcome is unknown.
func (list MissingWrites) Undecided(txn string) Warning {
	return newf(codeMissingWrite, "%s may commit without %s.", txn, list.Describe())
}

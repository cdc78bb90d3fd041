package fault

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/sql/parse"
	"conclave/util/text/phrase"
)

// retryWindow is how soon after an ambiguous commit a transaction must begin to count as its retry.
const retryWindow = 5 * time.Second

// duplicates finds possible duplicates. A commit is ambiguous if its client did not learn the
// outcome. If a transaction that begins soon afterwards has the same fingerprint, a hash of its
// statements, the client has probably retried a transaction that had already committed.
type duplicates struct {
	now func() time.Time
	// suspects holds the ambiguous transactions by the sum of a fingerprint, oldest first.
	suspects   map[uint64][]*suspect
	size       int       // the number of transactions that were added to suspects
	watchUntil time.Time // the end of the latest suspect's window; zero once that has passed
	ambiguous  int       // the number of ambiguous commits so far
	cleanups   int       // the number of statements so far that emptied a table during a window
	// watchesReads says that a plain query, as of a view, made the changes of a suspect.
	watchesReads bool

	repeats    []*suspect // those that have a retry
	sinceReset int        // the index of the first repeat after the latest reset
}

// Moment is a point in time, ordered relative to ambiguous commits and to statements that empty a
// table. It is zero if no retry could begin then.
type Moment struct {
	at                  time.Time
	ambiguous, cleanups int
}

func (m Moment) isWatched() bool { return m.ambiguous > 0 }

// suspect is a transaction whose commit was ambiguous.
type suspect struct {
	txn          *Txn
	ended        Moment
	fingerprints []fingerprint
	retry        *Txn // a later transaction that made the same changes, or nil
	others       int  // transactions that made them too
}

// couldBeRetriedAt reports whether a transaction that begins at start can be a retry of s.
func (s *suspect) couldBeRetriedAt(start Moment) bool {
	return s.retry == nil && start.ambiguous >= s.ended.ambiguous &&
		start.cleanups == s.ended.cleanups && start.at.Sub(s.ended.at) <= retryWindow
}

func (d *duplicates) reset() {
	d.suspects, d.watchUntil, d.sinceReset = nil, time.Time{}, len(d.repeats)
}

// moment returns the present moment. It reads the clock only during a window.
func (d *duplicates) moment() Moment {
	if d.watchUntil.IsZero() {
		return Moment{}
	}
	now := d.now()
	if now.After(d.watchUntil) {
		d.watchUntil = time.Time{}
		return Moment{}
	}
	return Moment{now, d.ambiguous, d.cleanups}
}

// observeStatement ends all windows if st cleans up after a test. The same writes after that are
// the next test's fixture.
func (d *duplicates) observeStatement(st Statement) {
	if !d.watchUntil.IsZero() && emptiesTable(st) {
		d.cleanups++
		d.watchUntil = time.Time{}
	}
}

// emptiesTable reports whether a statement is TRUNCATE, DROP, or DELETE without a condition. A
// DO block or a call of a function counts if it mentions TRUNCATE.
func emptiesTable(st Statement) bool {
	if st.Effect != DDL && st.Effect != Write {
		return st.Effect == Call && containsFold(st.Text, "truncate")
	}
	scanner := parse.NewScanner(st.Text, false)
	t, _ := scanner.Next()
	if !t.IsWord("DELETE") {
		return t.IsWord("TRUNCATE") || t.IsWord("DROP")
	}
	for ok := true; ok; t, ok = scanner.Next() {
		if t.IsWord("WHERE") {
			return false
		}
	}
	return true
}

// observe notes a finished transaction, and whether it repeats one with an unknown outcome.
func (d *duplicates) observe(t *Txn) {
	// Only a transaction whose changes may have committed can be part of a duplicate. If it is not
	// ambiguous itself, it matters only if it is like one that is.
	isWatched := t.start.isWatched() || !d.watchUntil.IsZero()
	if t.outcome == Aborted || !t.hasChanges() || t.hasDDL {
		return
	}
	if !t.ambiguous && !isWatched {
		return
	}
	fingerprints, isRepeat := t.fingerprints(), false
	var alike []*suspect
	for _, p := range fingerprints {
		isLike := func(q fingerprint) bool { return q.sum == p.sum && q.matches(&p) }
		for _, s := range d.suspects[p.sum] {
			if !slices.Contains(alike, s) && slices.ContainsFunc(s.fingerprints, isLike) {
				alike = append(alike, s)
			}
		}
	}
	for _, s := range alike {
		if !isRepeat && s.couldBeRetriedAt(t.start) && len(d.repeats) < maxListed {
			s.retry, isRepeat = t, true
			d.repeats = append(d.repeats, s)
		} else if s.ended.cleanups == d.cleanups && !isRepeat {
			s.others++
		}
	}
	if t.ambiguous {
		d.add(t, fingerprints)
	}
}

// maxAlike bounds the suspects with one sum.
const maxAlike = 64

func (d *duplicates) add(t *Txn, fingerprints []fingerprint) {
	// A full map is dropped to bound memory, at the price of missing some duplicates.
	if d.suspects == nil || d.size > maxListed {
		d.suspects, d.size = map[uint64][]*suspect{}, 0
	}
	d.size++
	d.ambiguous++
	s := &suspect{txn: t, ended: Moment{d.now(), d.ambiguous, d.cleanups}, fingerprints: fingerprints}
	d.watchesReads = t.writesInRead || d.watchesReads && !d.watchUntil.IsZero()
	d.watchUntil = s.ended.at.Add(retryWindow)
	for _, p := range fingerprints {
		list := append(d.suspects[p.sum], s)
		d.suspects[p.sum] = list[max(0, len(list)-maxAlike):]
	}
}

// caveat returns a line that weakens the suspicion, or "".
func (s *suspect) caveat() string {
	if s.others == 0 {
		return ""
	}
	return "  But " + phrase.Count(s.others, "other transaction") +
		" did the same, so these may be separate requests.\n"
}

// describeRepeats returns a paragraph for each of the first repeats of which both transactions have
// committed.
func describeRepeats(repeats []*suspect) string {
	var b strings.Builder
	n := 0
	for _, r := range repeats {
		if r.txn.outcome != Committed || r.retry.outcome != Committed {
			continue
		}
		n++
		if n <= MaxReported {
			fmt.Fprintf(&b,
				"\npossible duplicate: %s committed, but its client did not learn the outcome.\n"+
					"  %s looks like its retry, so the change may have been made twice.\n"+
					"%s%s%s  If it is a retry, make it idempotent, as with a unique key for each request.\n",
				r.txn.name(), r.retry.name(), r.caveat(), r.txn.listing(), r.retry.listing())
		}
	}
	if n > MaxReported {
		b.WriteString("\nand " + phrase.Count(n-MaxReported, "more possible duplicate") + "\n")
	}
	return b.String()
}

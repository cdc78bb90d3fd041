package schedule

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// The four properties in this file also consider aborted transactions. An abort undoes the
// transaction's writes at that point of the schedule. The Kind of a step is 'r' (read), 'w'
// (write), 'c' (commit) or 'a' (abort).

// dirtyReads yields each read of an uncommitted write, together with that write.
func (s *Schedule) dirtyReads() iter.Seq2[lang.Action, lang.Action] {
	return s.readsFrom(func(writer, at int) bool { return s.end[writer] > at })
}

// readsFrom yields each read of another transaction's write, if that transaction is active at the read's index.
func (s *Schedule) readsFrom(isActive func(writer, at int) bool) iter.Seq2[lang.Action, lang.Action] {
	return func(yield func(read, write lang.Action) bool) {
		for i, read := range s.steps {
			if read.Kind != 'r' {
				continue
			}
			// A read cannot see the write of a transaction that aborted before it.
			from := s.lastWrite(read.Item, i, func(t int) bool { return s.commits(t) || s.end[t] > i })
			if from == initial {
				continue
			}
			if w := s.steps[from]; w.Txn != read.Txn && isActive(w.Txn, i) && !yield(read, w) {
				return
			}
		}
	}
}

func (s *Schedule) recoverable() Verdict {
	v := yes("no dirty read",
		"No transaction reads an uncommitted write, so no commit depends on one.")
	for read, w := range s.dirtyReads() {
		switch reader, writer := s.endOf(read.Txn), s.endOf(w.Txn); {
		case reader.Kind == 'a':
			v = yes("no commit comes too early", "%v reads from %v, but T%d does not commit.", read, w,
				read.Txn)
		case s.isActive(read.Txn) && writer.Kind == 'a':
			v = yes(fmt.Sprintf("so far: T%d must abort", read.Txn),
				"%v reads from %v, and T%d aborts. T%d is still active, and must abort, too.", read, w, w.Txn, read.Txn)
		case s.isActive(read.Txn) && s.isActive(w.Txn):
			v = yes(fmt.Sprintf("so far: T%d may commit only after T%d", read.Txn, w.Txn),
				"%v reads from %v. T%d is still active, and may commit only after T%d.", read, w, read.Txn, w.Txn)
		case writer.Kind == 'a' && s.isAdded(reader):
			return no(read, "%v reads from %v, and T%d aborts. The schedule does not end T%d, so its commit is "+
				"assumed. It can recover only if T%[4]d aborts, too.", read, w, w.Txn, read.Txn)
		case writer.Kind == 'a':
			return no(read, "%v reads from %v, and T%d commits although T%d aborts. It depends on a "+
				"value that was rolled back, and a commit cannot be undone.", read, w, read.Txn, w.Txn)
		case s.end[read.Txn] < s.end[w.Txn]:
			return no(read, "%v reads from %v, and %v comes before %v. If T%d aborted in between, T%d "+
				"would have to be rolled back, but a commit cannot be undone.", read, w, reader,
				s.describeEnd(w.Txn), w.Txn, read.Txn)
		default:
			v = yes("no commit comes too early", "%v reads from %v, and %v comes after %v.", read, w,
				s.describeEnd(read.Txn), writer)
		}
	}
	return v
}

func (s *Schedule) cascadeless() Verdict {
	for read, w := range s.dirtyReads() {
		return no(read, "%v reads from %v before %v: a dirty read.%s", read, w, s.describeEnd(w.Txn), s.describeCascades(w.Txn))
	}
	return yes("no dirty read", "So there are no cascading aborts.")
}

// describeCascades names the transactions that must abort with the given one, and with each that does abort.
func (s *Schedule) describeCascades(first int) (text string) {
	origins := []int{first}
	for _, w := range s.dirtyReads() {
		if !s.commits(w.Txn) {
			origins = append(origins, w.Txn)
		}
	}
	const maxCascades = 3
	slices.Sort(origins)
	origins = slices.Compact(origins)
	for _, origin := range origins[:min(len(origins), maxCascades)] {
		// The origin aborts where the schedule ends it. A reader that must abort with it does not
		// reach its assumed commit.
		isActive := func(writer, at int) bool {
			return s.end[writer] > at || (writer != origin && s.isAdded(s.endOf(writer)))
		}
		aborted := cascade(origin, s.readsFrom(isActive))
		text += fmt.Sprintf(" An abort of T%d forces %s to abort, too.", origin,
			phrase.And(strings.Fields(names(aborted))))
		if len(aborted) > len(cascade(origin, s.dirtyReads())) {
			text += " Their assumed commits do not happen then."
		}
	}
	return text
}

// cascade returns the transactions that read from origin, directly or indirectly.
func cascade(origin int, reads iter.Seq2[lang.Action, lang.Action]) []int {
	readers := map[int][]int{}
	for read, w := range reads {
		readers[w.Txn] = append(readers[w.Txn], read.Txn)
	}
	aborted := []int{origin}
	for i := 0; i < len(aborted); i++ {
		for _, reader := range readers[aborted[i]] {
			if !slices.Contains(aborted, reader) {
				aborted = append(aborted, reader)
			}
		}
	}
	return aborted[1:]
}

// firstActiveConflict finds the first step that conflicts with an earlier step of a transaction
// that is still active. Unless reads is set, the earlier step must be a write. If there are several
// earlier steps, it returns the first write, or else the last read.
func (s *Schedule) firstActiveConflict(reads bool) (step, earlier lang.Action, found bool) {
	for i, step := range s.steps {
		for _, o := range s.steps[:i] {
			if conflict(o, step) && s.end[o.Txn] > i && (o.Kind == 'w' || reads) {
				if earlier, found = o, true; o.Kind == 'w' {
					break
				}
			}
		}
		if found {
			return step, earlier, true
		}
	}
	return step, earlier, false
}

func (s *Schedule) strict() Verdict {
	step, w, found := s.firstActiveConflict(false)
	switch {
	case !found:
		return yes("no dirty read or write", "So an abort can simply restore the old values.")
	case step.Kind == 'r':
		return no(step, "%v comes after %v and before %v: a dirty read.", step, w, s.describeEnd(w.Txn))
	}
	return no(step, "%v overwrites %v before %v: a dirty write. An abort of T%d cannot restore "+
		"the old %s without losing the write of T%d.", step, w, s.describeEnd(w.Txn), w.Txn, w.Item, step.Txn)
}

func (s *Schedule) strict2PL() Verdict {
	step, o, found := s.firstActiveConflict(true)
	if !found {
		return yes("no step would wait", "Each read gets its shared lock at once, and each write its "+
			"exclusive one.")
	}
	lock := map[byte]string{'r': "a shared", 'w': "the exclusive"}
	return no(step, "%v needs %s lock on %s, and T%d holds %s one from %v until %v.", step,
		lock[step.Kind], step.Item, o.Txn, lock[o.Kind], o, s.describeEnd(o.Txn))
}

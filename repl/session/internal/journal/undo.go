package journal

import (
	"iter"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// FindUndo returns the index of the first entry that BACK undoes, or -1 if there is none. That is
// the n-th last mutation (an entry that may have changed state), or the last COMMIT. found is the
// number of mutations counted. If the BACK is in a file, statements typed at the prompt since that
// file began are undone too, but are not counted towards n.
func (j *Journal) FindUndo(st lang.Back, file string) (cut, found int) {
	for i := range j.mutations() {
		if file != stmt.Interactive && j.isTypedDuring(i, file) {
			continue
		}
		found++
		if st.Commit && j.startsWith(i, "COMMIT") || !st.Commit && int64(found) == st.N.V {
			return i, found
		}
	}
	return -1, found
}

// Before returns the journal as it was before entry i. If a user interface has run that entry event
// by event, the AUTO OFF with which it began is removed too.
func (j *Journal) Before(i int) Journal {
	if i > 0 && j.Traits(i-1).Has(Steered) && j.startsWith(i-1, "AUTO OFF") {
		i--
	}
	return j.Prefix(i)
}

// mutations yields the indexes of the entries that may have changed state, newest first.
func (j *Journal) mutations() iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := j.count - 1; i >= 0; i-- {
			if !j.Traits(i).Has(Steered|ReadOnly) && !yield(i) {
				return
			}
		}
	}
}

// HasOwnChanges reports whether the current cluster has been changed, after the entry with the given
// ID, by a statement that no file or lesson holds.
func (j *Journal) HasOwnChanges(afterID uint64) bool {
	for i := range j.mutations() {
		if j.ID(i) <= afterID || j.Traits(i).Has(NewCluster) {
			break
		}
		if !j.Entry(i).At.IsInFile() {
			return true
		}
	}
	return false
}

// CountUndo returns the n with which BACK n undoes the entries from first on.
func (j *Journal) CountUndo(first int) (n int) {
	for i := range j.mutations() {
		if i < first {
			break
		}
		n++
	}
	return n
}

// IsNextToUndo reports whether BACK would undo entry i, and no other mutation.
func (j *Journal) IsNextToUndo(i int) bool {
	for last := range j.mutations() {
		return last == i
	}
	return false
}

// DescribeNextUndo lists the next few statements that BACK would undo, back to entry first.
func (j *Journal) DescribeNextUndo(first int) string {
	const most, widest = 3, 40
	var next []string
	for i := range j.mutations() {
		if i < first || len(next) == most {
			break
		}
		e := j.Entry(i)
		next = append(next, phrase.Cut(e.Text(), widest))
	}
	if next == nil {
		return "nothing is left to undo"
	}
	return "BACK would undo next: " + strings.Join(next, ", then ")
}

// LastPerSession returns the set of entries, from index from on, that produce the last result of
// their session. Results of resumed statements are not considered.
func (j *Journal) LastPerSession(from int) map[int]bool {
	marks := map[int]bool{}
	seen := map[string]bool{}
	for i := j.count - 1; i >= from; i-- {
		kind := j.Traits(i)
		if kind.Has(NewCluster) {
			return marks // CLUSTER or RESET discarded the earlier sessions
		}
		if kind.Has(Steered | KeepsLast) {
			continue
		}
		if name := j.Session(i); !seen[name] {
			seen[name], marks[i] = true, true
		}
	}
	return marks
}

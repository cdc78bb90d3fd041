package rafttable

import (
	"fmt"
	"strings"
	"time"

	"conclave/engine/view"
	"conclave/util/text/kvtext"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// maxWordedEntries is how many entries at the end of each log Sentences describes. A drawing of 80 columns has
// room for as many.
const maxWordedEntries = 6

// maxWordedExerciseEntries is the limit for the logs of an exercise, which are drawn in a tighter layout.
const maxWordedExerciseEntries = 16

// Sentences returns a table as linear text: a line for the group, and one for each replica.
func (t *Table) Sentences() string {
	leader := "no leader"
	if leaders := t.Leaders(); len(leaders) > 1 {
		leader = "leaders " + phrase.And(leaders)
	} else if t.Leader != "" {
		leader = "leader " + t.Leader
	}
	lines := []string{
		fmt.Sprintf("%s: term %d, %s, commit index %d, quorum %d of %d.",
			t.Range, t.shownTerm(), leader, t.Commit, t.Quorum, t.Voters),
	}
	for i := range t.Replicas {
		r := &t.Replicas[i]
		sentences := []string{fmt.Sprintf("%s: %s, term %d.", r.Node, t.roleOf(r), r.Term)}
		sentences = append(sentences, t.describeLog(r)...)
		sentences = append(sentences, t.describeStanding(r)...)
		lines = append(lines, strings.Join(sentences, " "))
	}
	return strings.Join(lines, "\n")
}

// describeLog returns a sentence for each entry at the end of a replica's log.
func (t *Table) describeLog(r *view.RaftReplica) (sentences []string) {
	last := r.LastIndex()
	if last == 0 {
		return []string{"Its log is empty."}
	}
	limit := uint64(maxWordedEntries)
	if t.isExercise() {
		limit = maxWordedExerciseEntries
	}
	first := max(r.FirstIndex, last-min(last, limit)+1)
	switch {
	case r.Snapshot > 1 && r.Snapshot == first:
		term := r.Log[first-r.FirstIndex].Term
		sentences = append(sentences, fmt.Sprintf("Snapshot up to entry %d, term %d.", first, term))
		first++
	case first > 1:
		sentences = append(sentences, fmt.Sprintf("Commit index %d; the entries before %d are not listed.", r.Commit, first))
	}
	for i := first; i <= last; i++ {
		term, state := r.Log[i-r.FirstIndex].Term, "not committed"
		if i <= r.Commit {
			state = "committed"
		}
		text := fmt.Sprintf("Entry %d, term %d, %s", i, term, state)
		// Another replica may still know the contents. An index and a term identify an entry (Raft §5.3).
		for _, e := range t.entriesAt(i) {
			if e.Term == term {
				text += ": " + strings.TrimSpace(phrase.Txn(e.Txn)+" "+kvtext.Escape(e.Action))
				break
			}
		}
		sentences = append(sentences, linear.Sentence(text))
	}
	return sentences
}

// describeStanding words a replica's votes or match index, its timer or lease, and whether it is cut off.
func (t *Table) describeStanding(r *view.RaftReplica) (sentences []string) {
	switch {
	case r.Votes > 0:
		sentences = append(sentences, "It has "+phrase.Count(r.Votes, "vote")+".")
	case r.Role == view.RoleDown || r.Role == view.RoleLeader:
	case r.Next != 0:
		sentences = append(sentences, fmt.Sprintf("Next index %d, match index %d.", r.Next, r.Match))
	case t.Leader != "":
		sentences = append(sentences, fmt.Sprintf("Match index %d.", r.Match))
	case t.hasVotedForCandidate(r):
		sentences = append(sentences, "It has voted for "+r.VotedFor+".")
	}
	usesLease := r.Role == view.RoleLeader && t.LeaderLease > 0
	switch {
	case usesLease && r.LeaseWait > 0:
		sentences = append(sentences, "It waits "+FormatLeft(r.LeaseWait)+" for the lease of its predecessor.")
	case usesLease && r.Lease == 0:
		sentences = append(sentences, "It has no lease.")
	case usesLease:
		sentences = append(sentences, "Its lease ends in "+FormatLeft(r.Lease)+".")
	case r.Deadline != 0:
		left := max(time.Duration(r.Deadline)-t.Now, 0)
		sentences = append(sentences, "Its election timer expires in "+FormatLeft(left)+".")
	case r.HasLeader:
		sentences = append(sentences, "It gets heartbeats.")
	case r.Role == view.RoleFollower:
		sentences = append(sentences, "Its election timer is idle.")
	}
	if r.CutOff {
		sentences = append(sentences, "It is cut off.")
	}
	return sentences
}

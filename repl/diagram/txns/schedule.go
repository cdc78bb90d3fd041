package txns

import (
	"cmp"
	"slices"

	"conclave/repl/lang/play"
	"conclave/util/draw/timeline"
	"conclave/util/text/phrase"
)

// stepKinds has the kind of step that PLAY runs with each statement.
var stepKinds = map[string]byte{
	"GET": play.Read, "PUT": play.Write, "LOCK": play.LockExclusive, "COMMIT": play.Commit, "ROLLBACK": play.Abort,
}

// Schedule returns the timeline of the transactions of a PLAY as a textbook draws it: with the columns in the
// order of their numbers, the steps in its notation, and no row for an implicit BEGIN. It modifies r.
func (r *Run) Schedule(played *play.View) *timeline.Timeline {
	numberOf := func(t *txn) int {
		number, _ := phrase.ParseTxn(r.owner(t.id))
		return int(number)
	}
	hasBeginStep := map[int]bool{}
	for _, e := range played.Entries {
		if e.Kind == play.Begin {
			hasBeginStep[e.Txn] = true
		}
	}
	var group []*txn
	for _, id := range played.Txns {
		t := r.byID[id]
		if t == nil {
			continue
		}
		group = append(group, t)
		t.cycle = nil // the wait-for graph has shown it
		for _, s := range t.steps {
			s.useNotation(numberOf(t))
		}
		if !hasBeginStep[numberOf(t)] && t.beginsWithStatement() {
			t.steps[0].isOmitted = true
			t.steps[1].Kind = timeline.Begin
		}
	}
	slices.SortStableFunc(group, func(a, b *txn) int { return cmp.Compare(numberOf(a), numberOf(b)) })
	return r.draw(group, nil)
}

// beginsWithStatement reports whether a successful statement of t directly follows its BEGIN, with
// no step of another transaction between them.
func (t *txn) beginsWithStatement() bool {
	if len(t.steps) < 2 {
		return false
	}
	begin, first := t.steps[0], t.steps[1]
	return first.Kind == timeline.Statement && first.index == begin.index+1
}

// useNotation writes a step as one of the transaction with the given number, if a schedule has such steps.
func (s *step) useNotation(number int) {
	if s.Kind == timeline.Begin {
		s.Text = play.Step{Kind: play.Begin, Txn: number}.String()
		s.Result = ""
		return
	}
	q := s.request
	if q == nil || stepKinds[q.word] == 0 {
		return
	}
	played := play.Step{Kind: stepKinds[q.word], Txn: number, Item: q.key}
	switch {
	case played.Kind == play.LockExclusive && q.value != "": // SHARED
		played.Kind = play.LockShared
	case played.Kind == play.Write && q.value != played.Session():
		played.Value = phrase.Cut(q.value, maxValue)
	}
	s.Text = played.String()
}

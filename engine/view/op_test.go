package view

import (
	"fmt"
	"testing"
)

func TestSameComparesByValue(t *testing.T) {
	distinctOps := func() []Op {
		empty, one := "", "1"
		return []Op{{}, {Key: "a"}, {Old: &empty}, {Old: &one}, {New: &empty}, {New: &one},
			{Reverse: true}, BatchedRead([]string{"a", "c"}), BatchedRead([]string{"a", "b", "c"})}
	}
	for i, a := range distinctOps() {
		for k, b := range distinctOps() {
			if got := a.Same(&b); got != (i == k) {
				t.Errorf("Same of operations %d and %d = %t", i, k, got)
			}
		}
	}
}

func TestClassesOfOperations(t *testing.T) {
	type class struct{ onSavepoint, commits, decides bool }
	want := map[OpKind]class{
		OpSavepoint:        {onSavepoint: true},
		OpRollbackTo:       {onSavepoint: true},
		OpRelease:          {onSavepoint: true},
		OpCommit:           {commits: true},
		OpPrepare:          {commits: true},
		OpCommitPrepared:   {commits: true, decides: true},
		OpRollbackPrepared: {commits: true, decides: true},
	}
	for k := range OpRollbackPrepared + 2 {
		if got := (class{k.OnSavepoint(), k.Commits(), k.Decides()}); got != want[k] {
			t.Errorf("kind %d is %+v, want %+v", k, got, want[k])
		}
	}
}

func TestWrittenOnListsEachWriterOnce(t *testing.T) {
	c := Commit{Participants: []Participant{
		{Node: "n1", Vote: VoteYes}, {Node: "n2", Vote: VoteNo}, {Node: "n3", Vote: VoteNone},
		{Node: "n4", Vote: VoteYes, ReadOnly: true},
		{Node: "n5", Vote: VoteYes}, {Node: "n1", Vote: VoteYes},
	}}
	for phases, want := range []string{"[]", "[n1 n5]", "[]"} {
		c.Phases = phases
		if got := fmt.Sprint(c.WrittenOn()); got != want {
			t.Errorf("WrittenOn with %d phases = %s, want %s", phases, got, want)
		}
	}
}

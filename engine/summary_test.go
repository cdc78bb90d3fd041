package engine

import (
	"slices"
	"testing"
)

// A replica that has received a snapshot has no record of the deletion in its log.
func TestSummaryListsDeletedKeysLast(t *testing.T) {
	h := newHarness(t, Options{Nodes: 4, Replicas: 3, KeepVersions: true})
	h.store("a", "1", "b", "1")
	h.Settle(h.SubmitAuto(TxnOptions{}, Op{Kind: OpDelete, Key: "a"}))
	noError(t, h.MoveReplica("a", "n2", "n4"))
	for limit := 1; limit <= 3; limit++ {
		got, _ := hooks{}.ReplicaSummary(h.Cluster, "n4", SummaryLimits{Keys: limit, Versions: 1})
		hasName := func(k KeyView, name string) bool { return k.Key == name }
		if want := firstN([]string{"b", "a"}, limit); got.AllKeys != 2 || !slices.EqualFunc(got.Keys, want, hasName) {
			t.Errorf("limit %d: got %v of %d keys, want %v of 2", limit, got.Keys, got.AllKeys, want)
		}
	}
}

// A node that has missed a split can get the right half before its left half has applied the split.
func TestSummaryCountsKeysOfBothHalvesOnce(t *testing.T) {
	h := newHarness(t, Options{Replicas: 3})
	h.store("a", "1", "c", "1")
	h.store("a", "2")
	noError(t, h.Kill("n3"), h.Split("b", ""), h.Lead("c", "n2"), h.Drop("n1", "n3", 1000))
	h.store("d", "1")
	h.recover("n3")
	got, _ := hooks{}.ReplicaSummary(h.Cluster, "n3", SummaryLimits{Keys: 9, Versions: 1})
	if len(got.Keys) != 3 || got.AllKeys != 3 {
		t.Errorf("got %v of %d keys, want a, c and d", got.Keys, got.AllKeys)
	}
}

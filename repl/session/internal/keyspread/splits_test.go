package keyspread

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang"
)

func TestSplitKeys(t *testing.T) {
	for _, c := range []struct {
		groups                     string
		numNodes                   int
		participants, coordinators string
		want                       string
	}{
		{"alice bob", 3, "", "", "alice bob"},
		{"alice bob", 2, "", "n1", "bob"},
		{"alice bob", 1, "", "", ""},
		{"alice bob", 5, "", "", "alice bob c d"},
		{"ann zoe", 3, "n1 n3", "", "b zoe"},
		{"acct1 acct10", 3, "n1 n3", "", "acct1!1 acct10"},
		{"a b c", 3, "", "", "b c"},
		{"a b c", 3, "", "n1", "a b"},
		{"c d | a b", 3, "", "", "b d"},
		{"c d | a b", 3, "n2", "", "c d"},
		{"a a\x00", 3, "n1 n3", "", ""},
	} {
		var groups [][]string
		for group := range strings.SplitSeq(c.groups, "|") {
			groups = append(groups, strings.Fields(group))
		}
		faults := Faults{Participants: strings.Fields(c.participants), Coordinators: strings.Fields(c.coordinators)}
		if got := strings.Join(splitKeys(groups, c.numNodes, faults), " "); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestRandomSplitsAreValidAndGiveEachFaultyParticipantAKey(t *testing.T) {
	words := strings.Fields("0 1 A Bob a acct1 acct10 acct:2 alice b t/1 t/B12 x y z zz ü")
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		numNodes := 2 + random.IntN(1+random.IntN(98))
		pickNode := func() string { return lang.NodeID(1 + random.IntN(numNodes)).String() }
		groups := make([][]string, 1+random.IntN(3))
		for i := range groups {
			for _, at := range random.Perm(len(words))[:2+random.IntN(3)] {
				groups[i] = append(groups[i], words[at])
			}
			slices.Sort(groups[i])
		}
		faults := Faults{Participants: []string{pickNode(), pickNode()}[:random.IntN(3)], Coordinators: []string{pickNode()}}
		splits := splitKeys(groups, numNodes, faults)
		var nodes []string
		for _, key := range groups[0] {
			index, _ := slices.BinarySearch(splits, key+"\x00")
			nodes = appendNew(nodes, lang.NodeID(index+1).String())
		}
		isValid := slices.IsSorted(splits) && len(slices.Compact(slices.Clone(splits))) == numNodes-1
		hasAllParticipants := len(appendNew(nodes, faults.Participants...)) == len(nodes)
		if !isValid || len(nodes) < 2 || !hasAllParticipants {
			t.Fatalf("%q with %+v on %d nodes: %q puts the main group on %v", groups, faults, numNodes, splits, nodes)
		}
	}
}

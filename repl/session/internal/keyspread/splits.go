package keyspread

import (
	"fmt"
	"slices"
	"strconv"

	"conclave/engine/protocol/nodename"
)

// Divide returns the keys of CLUSTER SPLIT that put keys on as many of numNodes nodes as possible. If nodes are
// left, the keys also divide the other groups, the first ones first. All lists of keys must be sorted.
// participants has the nodes that get keys first, because a crash point or a breakpoint is armed there.
func Divide(keys []string, others [][]string, numNodes int, participants []string, names nodename.Table) []string {
	if len(participants) > 0 {
		return splitKeys([][]string{keys}, numNodes, Faults{Participants: participants, names: names})
	}
	var neighbours [][]string
	for i := range len(keys) - 1 {
		neighbours = append(neighbours, keys[i:i+2])
	}
	return splitKeys(slices.Concat(neighbours, others), numNodes, Faults{})
}

// splitKeys returns the keys of CLUSTER SPLIT under which groups[0], and as many other groups as possible, span
// several of numNodes nodes. A group has the sorted keys of one commit. It returns nil if there are no such keys.
//
// Node i begins at split key i-1, so the keys go to the nodes in ascending order. A node that gets no key
// needs a split key all the same. If n1 and n3 must have ann and zoe, the result is b and zoe.
func splitKeys(groups [][]string, numNodes int, faults Faults) []string {
	if numNodes < 2 {
		return nil
	}
	preferred, numAvoided := nodesByPreference(numNodes, faults)
	starts, keys := chooseStarts(groups, len(faults.Participants) > 0, max(numNodes-numAvoided, 2))
	nodes := slices.Sorted(slices.Values(preferred[:len(starts)]))

	var splits []string
	for i, start := range starts {
		if nodes[i] == 1 {
			continue
		}
		below := ""
		if at, _ := slices.BinarySearch(keys, start); at > 0 {
			below = keys[at-1]
		}
		numIdle := nodes[i] - 2 - len(splits)
		fillers := keysBetween(below, start, numIdle)
		if len(fillers) < numIdle {
			return nil
		}
		splits = append(append(splits, fillers...), start)
	}
	return append(splits, keysBetween(keys[len(keys)-1], "", numNodes-1-len(splits))...)
}

// nodesByPreference returns the numbers of all nodes, in the order in which they get keys: first the participants
// of faults, and last the numAvoided coordinators. n1 follows the other nodes, because it coordinates by default.
func nodesByPreference(numNodes int, faults Faults) (nodes []int, numAvoided int) {
	var participants, others, coordinators []int
	for i := range numNodes {
		node := (i+1)%numNodes + 1
		name := faults.names.Name(node)
		switch {
		case slices.Contains(faults.Participants, name):
			participants = append(participants, node)
		case slices.Contains(faults.Coordinators, name):
			coordinators = append(coordinators, node)
		default:
			others = append(others, node)
		}
	}
	return slices.Concat(participants, others, coordinators), len(coordinators)
}

// chooseStarts returns the first key of each node that gets keys, for at most maxNodes nodes. It also returns all
// keys of the groups that it has divided. Both lists are sorted.
//
// It divides the main group, groups[0], in two, then the other groups, and then the main group further. If a
// participant has a fault, only the main group is divided, so that every node with keys takes part in its commit.
func chooseStarts(groups [][]string, hasFaultyParticipant bool, maxNodes int) (starts, keys []string) {
	main := groups[0]
	if hasFaultyParticipant {
		groups = groups[:1]
	}
	var cuts []string
	hasRoom := func() bool { return len(cuts)+1 < maxNodes }
	for _, group := range groups {
		divides := func(cut string) bool { return group[0] < cut && cut <= group[len(group)-1] }
		if hasRoom() && !slices.ContainsFunc(cuts, divides) {
			cuts = append(cuts, group[1])
			keys = append(keys, group...)
		}
	}
	for _, key := range main[1:] {
		if hasRoom() {
			cuts = appendNew(cuts, key)
		}
	}
	slices.Sort(keys)
	slices.Sort(cuts)
	return append([]string{keys[0]}, cuts...), slices.Compact(keys)
}

// keysBetween returns n ascending keys that lie strictly between lo and hi, or nil if it finds too few. An empty
// hi is unbounded. It prefers single letters.
func keysBetween(lo, hi string, n int) []string {
	var letters []string
	for letter := 'a'; letter <= 'z'; letter++ {
		letters = append(letters, string(letter))
	}
	// The sign ! sorts before the digits, so there is also room between acct1 and acct10.
	for _, candidates := range [][]string{letters, numbered(lo, n), numbered(lo+"!", n)} {
		isOutside := func(key string) bool { return key <= lo || (hi != "" && key >= hi) }
		if found := slices.DeleteFunc(candidates, isOutside); len(found) >= n {
			return found[:n]
		}
	}
	return nil
}

// numbered returns n ascending keys that consist of prefix and a number.
func numbered(prefix string, n int) (keys []string) {
	width := len(strconv.Itoa(n))
	for i := 1; i <= n; i++ {
		keys = append(keys, fmt.Sprintf("%s%0*d", prefix, width, i))
	}
	return keys
}

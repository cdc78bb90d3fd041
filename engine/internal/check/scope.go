package check

import "conclave/engine/cycles"

// To test each filter on every version of every key that it has rejected takes far longer than the
// run itself. A version that is not tested counts as one that changes the result. That loses no
// path, because ww edges lead on from that version to the one that really does:
//
//	reader ──rw──▶ untested ──ww──▶ ... ──ww──▶ first version that matches
//
// It can add a cycle, so there are two passes. The first builds the reduced graph, and tests only
// where an edge could point back in time. A history without an anomaly then usually has no
// component. The second pass builds the edges within the components, and tests every version that
// could be in a cycle.

// filterScope selects the versions on which the filters of one reader are tested. A version of a
// priorWriter is in every scope, because it has no edge that could stand for the others.
type filterScope struct {
	hasAll bool
	// keepsAllPaths makes a search that has spent filterStepBudget end with an edge.
	keepsAllPaths bool
	// If hasHorizon is set, the scope has the versions after the one read, up to the timestamp
	// horizon.
	hasHorizon bool
	horizon    uint64
	// The scope has the versions of each writer t for which writerComponents[t] is component.
	// writerComponents may be nil.
	writerComponents []int32
	component        int32
}

// hasEarlier reports whether the scope has a version that was read, or that precedes the one read.
func (s *filterScope) hasEarlier(v *chainEntry) bool {
	if s.hasAll || v.txn == priorWriter {
		return true
	}
	return s.writerComponents != nil && s.writerComponents[v.txn] == s.component
}

// hasLater reports whether the scope has a version that follows the one read.
func (s *filterScope) hasLater(v *chainEntry) bool {
	return (s.hasHorizon && v.ts <= s.horizon) || s.hasEarlier(v)
}

// allVersions is the scope that gives the edges of the serialization graph itself.
func allVersions(int32) (filterScope, bool) { return filterScope{hasAll: true}, true }

// versionsWithinBudget is allVersions for a search for paths, which must miss none.
func versionsWithinBudget(int32) (filterScope, bool) {
	return filterScope{hasAll: true, keepsAllPaths: true}, true
}

// versionsUpToHorizon is the scope of the first pass. A reader's horizon is its latest timestamp.
// Only an anti-dependency on a version up to the horizon points back in time.
func (an *analysis) versionsUpToHorizon(reader int32) (filterScope, bool) {
	return filterScope{hasHorizon: an.rule(reader) != cycles.None, horizon: an.endOf(reader)}, true
}

// noComponent is the component of a vertex that is in none.
const noComponent = int32(0)

// versionsInComponents returns the scope of the second pass. All edges of a read join the reader's
// entry and a writer's exit, so they can be in a cycle only if one component has both.
//
// The scope includes that of the first pass. Otherwise an untested version could get an edge that
// the reduced graph lacks, and so close a false cycle outside the components.
func (an *analysis) versionsInComponents(components [][]int32) func(int32) (filterScope, bool) {
	componentOf := make([]int32, 2*len(an.txns))
	for i, vertices := range components {
		for _, v := range vertices {
			componentOf[v] = int32(i) + 1
		}
	}
	writerComponents := make([]int32, len(an.txns))
	for t := range int32(len(an.txns)) {
		writerComponents[t] = componentOf[an.reduced.exit(t)]
	}
	return func(reader int32) (filterScope, bool) {
		component := componentOf[an.reduced.entry(reader)]
		if component == noComponent {
			return filterScope{}, false
		}
		scope, _ := an.versionsUpToHorizon(reader)
		scope.writerComponents = writerComponents
		scope.component = component
		return scope, true
	}
}

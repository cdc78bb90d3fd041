package main

import (
	"fmt"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A fact is something that a caller can depend on.
type fact struct {
	text     string
	mentions []mention // the module's own types in text, in order
}

// A mention is a type in a fact. It is followed if it is internal and has no released name, but the
// caller gets a value of it, and can then use its fields and methods.
type mention struct {
	*types.Named
	isFollowed bool
}

// isKeptBy reports whether the same fact of a later version is compatible. An unnamed type may have
// become a named one.
func (f fact) isKeptBy(later fact) bool {
	if len(f.mentions) != len(later.mentions) {
		return false
	}
	if f.text == later.text {
		return true
	}
	pattern := strings.ReplaceAll(regexp.QuoteMeta(f.text), "unnamed", `(unnamed|conclave/[\w/.]+)`)
	return regexp.MustCompile("^" + pattern + "$").MatchString(later.text)
}

// membersOf returns the facts about an unnamed type, which callers reach through path.
func (l *lister) membersOf(path string, t *types.Named) *lister {
	members := &lister{names: l.names, facts: map[string]fact{}}
	members.addMembers(strings.TrimPrefix(path, "*"), t)
	return members
}

// differences describes the facts of old that current lacks. It follows both versions into their
// unnamed types, breadth first, so that a type is reported under its shortest path.
func differences(old, current *lister) (changes []string) {
	isCompared := map[[2]*types.Named]bool{}
	for queue := [][2]*lister{{old, current}}; len(queue) > 0; queue = queue[1:] {
		before, after := queue[0][0].facts, queue[0][1].facts
		for _, name := range slices.Sorted(maps.Keys(before)) {
			was := before[name]
			is, exists := after[name]
			switch {
			case !exists:
				changes = append(changes, fmt.Sprintf("%s: no longer %s", name, was.text))
			case !was.isKeptBy(is):
				changes = append(changes, fmt.Sprintf("%s: was %s, is %s", name, was.text, is.text))
			default:
				for i, m := range was.mentions {
					if pair := [2]*types.Named{m.Named, is.mentions[i].Named}; m.isFollowed && !isCompared[pair] {
						isCompared[pair] = true
						queue = append(queue, [2]*lister{old.membersOf(name, pair[0]), current.membersOf(name, pair[1])})
					}
				}
			}
		}
	}
	return changes
}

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
	object   types.Object // the name, field or method that it declares, or nil
	mentions []mention    // the module's own types in text, in order
}

// A mention is a type in a fact. It is followed if it has no released name, but the caller gets a
// value of it, and can then use its fields and methods.
type mention struct {
	*types.Named
	isFollowed bool
}

// zeroDoor is not followed. Its methods return the engine's own state, but they need a cluster, and
// a program outside the module can only make a Door without one.
const zeroDoor = "conclave/engine/door."

// hookAccessors are not followed either. A program outside the module cannot name their argument.
var hookAccessors = []string{
	"conclave/engine.Internal", "conclave/repl/saga.Internal", "conclave/repl/session.Internal",
	"conclave/repl/diagnosis.Internal", "conclave/repl/schedule.Internal", "conclave/repl/terminal.Internal",
	"conclave/repl/lang.Internal", "conclave/tui/internal/style.Internal",
}

// concernsHook reports whether a message of apidiff is about a method of the type that a hook accessor
// returns, as "./repl/session.hooks.EndFile: removed" is. apidiff follows every exported function.
func concernsHook(message string) bool {
	path, _, isOfHooks := strings.Cut(message, ".hooks.")
	return isOfHooks && slices.Contains(hookAccessors, "conclave"+strings.TrimPrefix(path, ".")+".Internal")
}

// isOpaque reports whether the types that a name leads to are not followed.
func isOpaque(name string) bool {
	return strings.Contains(name, zeroDoor) || slices.Contains(hookAccessors, name)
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
			case !isOpaque(name):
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

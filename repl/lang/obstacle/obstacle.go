// Package obstacle lists the statements and settings that turn reductions of EXPLORE off for a whole search.
// Package explore finds them in a script, and HELP reduction lists them.
package obstacle

import (
	"strings"

	"conclave/util/text/phrase"
)

// Kind is a class of such statements. The zero value means that a statement is no obstacle.
type Kind uint8

// The kinds, from the least to the most costly.
const (
	None Kind = iota

	// The engine itself omits the reductions that these rule out.
	Prevention
	ThreePhase
	Replicas

	// These leave only partial-order reduction.
	Savepoint
	NoWait
	Setting
	Preparation

	// These leave only the basic reductions.
	SQL
	Background
	NamedPrepare
	RangeChange
	LastingFault
	Retry
	LockTimeout
	MissingRule

	// NumKinds is the number of kinds, with None.
	NumKinds
)

// AllowsFurther reports whether the reductions beyond partial-order reduction may be on in spite of k.
func (k Kind) AllowsFurther() bool { return k < Savepoint }

// AllowsPartialOrder reports whether partial-order reduction may be on in spite of k.
func (k Kind) AllowsPartialOrder() bool { return k < SQL }

// HarmlessSettings lists the settings that are no obstacle, except with the values that have a kind of their own.
var HarmlessSettings = []string{
	"ask-peers", "deadlock", "dialect", "isolation", "mode", "one-phase", "prepare", "protocol", "sync", "votes", "without",
}

var descriptions = [NumKinds]string{
	Prevention:   "wait-die and wound-wait",
	ThreePhase:   "three-phase commit",
	Replicas:     "REPLICAS",
	Savepoint:    "savepoints and SET TRANSACTION",
	NoWait:       "NOWAIT and SKIP LOCKED",
	Setting:      "Percolator, and a SET of anything but " + phrase.And(HarmlessSettings),
	Preparation:  "a set-up with PREPARE, RESET, or a change of nodes or ranges",
	SQL:          "SQL",
	Background:   "sagas, WHEN and AFTER",
	NamedPrepare: "PREPARE and its decisions",
	RangeChange:  "SPLIT, MOVE and LEAD",
	LastingFault: "faults of the network or a disk, RESOLVE, and KILL of a session",
	Retry:        "BEGIN RETRY",
	LockTimeout:  "SET lock-timeout",
	MissingRule:  "SET without",
}

// Help returns the sentences of HELP reduction that list the obstacles.
func Help() string {
	var some, all []string
	for k := None + 1; k < NumKinds; k++ {
		if k.AllowsPartialOrder() {
			some = append(some, descriptions[k])
		} else {
			all = append(all, descriptions[k])
		}
	}
	return "These turn off all but the basic reductions: " + strings.Join(all, "; ") +
		". These turn off some: " + strings.Join(some, "; ") + "."
}

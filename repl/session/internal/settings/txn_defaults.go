package settings

import (
	"math"

	"conclave/engine"
	"conclave/repl/lang"
)

// AssignsTxnDefaults reports whether a SET assigns the commit protocol, the isolation level or the
// mode. It tries the statement, because one setting can assign others, as dialect does.
func AssignsTxnDefaults(st lang.Set) bool {
	const unassigned engine.Protocol = math.MaxUint8
	s := Settings{Protocol: unassigned}
	s.Apply(st)
	return s.Protocol != unassigned || s.Isolation != "" || s.Mode != ""
}

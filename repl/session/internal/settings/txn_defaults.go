package settings

import (
	"slices"

	"conclave/repl/internal/implied"
	"conclave/repl/lang"
)

// TxnDefaultsAssignedBy returns those of the settings isolation, mode and protocol that a SET assigns.
// A transaction keeps the values that they had when it began.
func TxnDefaultsAssignedBy(st lang.Set) []string {
	return slices.DeleteFunc(implied.Assigned(st), func(name string) bool {
		return name != "isolation" && name != "mode" && name != "protocol"
	})
}

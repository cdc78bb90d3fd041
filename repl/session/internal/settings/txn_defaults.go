package settings

import (
	"slices"

	"conclave/engine"
	"conclave/repl/lang"
)

// TxnDefaultsAssignedBy returns those of the settings isolation, mode and protocol that a SET assigns.
// A transaction keeps the values that they had when it began.
func TxnDefaultsAssignedBy(st lang.Set) []string {
	return slices.DeleteFunc(lang.AssignedNames(st), func(name string) bool {
		return name != "isolation" && name != "mode" && name != "protocol"
	})
}

// OfTxn returns the values of those three settings for a transaction. The other settings are zero.
func OfTxn(o engine.TxnOptions, protocol engine.Protocol) Settings {
	s := Settings{Isolation: lang.Isolation(IsolationName(o.Isolation.String())), Mode: lang.Optimistic, Protocol: protocol}
	if o.Locking {
		s.Mode = lang.TwoPhaseLocking
	} else if o.Pessimistic {
		s.Mode = lang.Pessimistic
	}
	return s
}

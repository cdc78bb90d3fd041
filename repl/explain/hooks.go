package explain

import (
	"conclave/engine"
	"conclave/internal/engineapi/hooktype"
	"conclave/internal/sessionapi/txnname"
)

// hooks has the operations that only conclave's own packages need. Each method is in the file of
// its subject.
type hooks struct{}

// Internal is for conclave's own packages: another module cannot name its argument. The methods of
// its result may change in any release.
func Internal(hooktype.Key) hooks { return hooks{} }

// WaitNamed is like Wait, with the given names for transactions.
func (hooks) WaitNamed(on engine.Wait, names txnname.Namer) string { return describeWait(on, names) }

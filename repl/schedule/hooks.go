package schedule

import "conclave/internal/engineapi/hooktype"

// hooks has the operations that only conclave's own packages need. Each method is in the file of
// its subject.
type hooks struct{}

// Internal is for conclave's own packages: another module cannot name its argument. The methods of
// its result may change in any release.
func Internal(hooktype.Key) hooks { return hooks{} }

package engine

import (
	"conclave/engine/internal/participant"
	"conclave/internal/engineapi/hooktype"
)

// hooks has the operations that only conclave's own packages need. Each method is in the file of
// its subject.
type hooks struct{}

// Internal is for conclave's own packages: another module cannot name its argument. The methods of
// its result may change in any release.
func Internal(hooktype.Key) hooks { return hooks{} }

// Pointee returns nil pointers to the engine's one struct with an unsafe.Pointer, and to the type
// behind it. BACK and EXPLORE restore memory by reflection, which cannot see that type. They
// are not of type reflect.Type; see "Compile time" in contributing.md.
func (hooks) Pointee() (owner, pointee any) { return participant.Pointee() }

// Leftovers describes the state that has outlived its transaction. See [node.World.Leftovers] for
// the moments at which there must be none.
func (hooks) Leftovers(c *Cluster) []string {
	defer lock(c).Unlock()
	return worldOf(c).Leftovers()
}

// Tune sets the options of c that users cannot set.
func (hooks) Tune(c *Cluster, t hooktype.Tuning) {
	defer lock(c).Unlock()
	worldOf(c).Tune(t)
}

package engine

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/client"
	"conclave/engine/internal/diagnose"
	"conclave/internal/protocol/repair"
)

// PlanRepair returns the present obstacles to a need, whose nodes must exist or have existed.
func (hooks) PlanRepair(c *Cluster, need repair.Need) repair.Plan {
	defer lock(c).Unlock()
	return diagnose.Plan(worldOf(c), need)
}

// PlanForWait returns what keeps a transaction in doubt, while a statement waits for it.
func (hooks) PlanForWait(c *Cluster, w Wait) repair.Plan {
	defer lock(c).Unlock()
	return diagnose.PlanForDoubt(worldOf(c), w.Key, base.TxnID(w.Txn))
}

// CheckCoordinator returns the error with which Begin would refuse a coordinator. node is "" for
// any.
func (hooks) CheckCoordinator(c *Cluster, node string) error {
	defer lock(c).Unlock()
	_, err := schedOf(c).CoordinatorNode(node)
	return err
}

// TryBegin is like Begin for a client that reads no error message, and so need not pay for plans.
// It returns nil in place of an error.
func (hooks) TryBegin(c *Cluster, o TxnOptions) *Txn {
	return (*Txn)(stateOf(c).mu.TryBegin((*client.Options)(&o)).Handle())
}

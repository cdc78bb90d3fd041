package engine

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/client"
	"conclave/engine/internal/diagnose"
	"conclave/engine/internal/inspect"
	"conclave/engine/view"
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

// Informants returns the sources from which a node could learn the outcome of a transaction, the
// usual one first. It returns nil unless the node is in doubt, or would be after a restart.
func (hooks) Informants(c *Cluster, node string, txn uint64) []repair.Informant {
	defer lock(c).Unlock()
	return diagnose.InformantsOn(worldOf(c), node, base.TxnID(txn))
}

// WaitsOf is like Cluster.Waits for one transaction.
func (hooks) WaitsOf(c *Cluster, txn uint64) []WaitView {
	defer lock(c).Unlock()
	return inspect.WaitsOf(schedOf(c), txn)
}

// IsAborted reports whether the cluster has aborted a transaction that its client has not ended.
func (hooks) IsAborted(t *Txn) bool {
	defer lockTxn(t).Unlock()
	return txnOf(t).State() != view.TxnEnded && txnOf(t).IsAborted()
}

// FirstAttempt returns the first attempt of a recent retry, or 0 for any other transaction.
func (hooks) FirstAttempt(c *Cluster, txn uint64) uint64 {
	defer lock(c).Unlock()
	return uint64(clientsOf(c).FirstAttempt(base.TxnID(txn)))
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

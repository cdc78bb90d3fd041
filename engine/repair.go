package engine

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/client"
	"conclave/engine/internal/diagnose"
	"conclave/engine/internal/inspect"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
)

// PlanRepair returns the present obstacles to a need, whose nodes must exist or have existed.
func (t Tooling) PlanRepair(need repair.Need) repair.Plan {
	defer lock(t.cluster).Unlock()
	return diagnose.Plan(worldOf(t.cluster), need)
}

// PlanForWait returns what keeps a transaction in doubt, while a statement waits for it.
func (t Tooling) PlanForWait(w Wait) repair.Plan {
	defer lock(t.cluster).Unlock()
	return diagnose.PlanForDoubt(worldOf(t.cluster), w.Key, base.TxnID(w.Txn))
}

// Informants returns the sources from which a node could learn the outcome of a transaction, the
// usual one first. It returns nil unless the node is in doubt, or would be after a restart.
func (t Tooling) Informants(node string, txn uint64) []repair.Informant {
	defer lock(t.cluster).Unlock()
	return diagnose.InformantsOn(worldOf(t.cluster), node, base.TxnID(txn))
}

// WaitsOf is like Cluster.Waits for one transaction.
func (t Tooling) WaitsOf(txn uint64) []WaitView {
	defer lock(t.cluster).Unlock()
	return inspect.WaitsOf(schedOf(t.cluster), txn)
}

// IsAborted reports whether the cluster has aborted a transaction that its client has not ended.
func (t *Txn) IsAborted() bool {
	defer lockTxn(t).Unlock()
	return txnOf(t).State() != view.TxnEnded && txnOf(t).IsAborted()
}

// FirstAttempt returns the first attempt of a recent retry, or 0 for any other transaction.
func (t Tooling) FirstAttempt(txn uint64) uint64 {
	defer lock(t.cluster).Unlock()
	return uint64(clientsOf(t.cluster).FirstAttempt(base.TxnID(txn)))
}

// CheckCoordinator returns the error with which Cluster.Begin would refuse a coordinator. node is
// "" for any.
func (t Tooling) CheckCoordinator(node string) error {
	defer lock(t.cluster).Unlock()
	_, err := schedOf(t.cluster).CoordinatorNode(node)
	return err
}

// TryBegin is like Cluster.Begin for a client that reads no error message, and so need not pay for
// plans. It returns nil in place of an error.
func (t Tooling) TryBegin(o TxnOptions) *Txn {
	return (*Txn)(stateOf(t.cluster).mu.TryBegin((*client.Options)(&o)).Handle())
}

package session

import (
	"conclave/engine"
	"conclave/repl/session/internal/backend"
)

type (
	// Store runs transactions for the sessions. It is implemented by the simulated cluster and by
	// real databases.
	Store = backend.Store
	// Txn is an open transaction.
	Txn = backend.Txn
	// Ticket is a future for a submitted operation.
	Ticket = backend.Ticket
	// Records is the history and key listing of a store. engine.Cluster implements it.
	Records = backend.Records
)

// clusterStore adapts the simulated cluster to Store.
type clusterStore struct{ cluster *engine.Cluster }

func (s clusterStore) Interrupt()          { s.cluster.Interrupt() }
func (s clusterStore) Now() int64          { return s.cluster.Now() }
func (s clusterStore) LiveNodes() []string { return s.cluster.LiveNodes() }
func (s clusterStore) NodeNames() []string { return s.cluster.NodeNames() }

func (s clusterStore) Status(txn uint64) (engine.StatusView, error) { return s.cluster.Status(txn) }

func (s clusterStore) Begin(o engine.TxnOptions) (Txn, error) {
	t, err := s.cluster.Begin(o)
	if err != nil {
		return nil, err
	}
	return clusterTxn{t}, nil
}

func (s clusterStore) SubmitAuto(o engine.TxnOptions, op engine.Op) Ticket {
	return clusterTicket{s.cluster.SubmitAuto(o, op)}
}

func (s clusterStore) Settle(ticket Ticket) bool { return s.cluster.Settle(engineTicket(ticket)) }
func (s clusterStore) Await(ticket Ticket) bool  { return s.cluster.Await(engineTicket(ticket)) }

func (s clusterStore) Finished() []Ticket {
	ended := s.cluster.Finished()
	if len(ended) == 0 {
		return nil
	}
	tickets := make([]Ticket, len(ended))
	for i, ticket := range ended {
		tickets[i] = clusterTicket{ticket}
	}
	return tickets
}

// clusterTxn and clusterTicket hold a single pointer, so they fit in an interface without
// allocation, and compare equal if their pointers do.
type clusterTxn struct{ *engine.Txn }

func (t clusterTxn) Submit(op engine.Op) Ticket { return clusterTicket{t.Txn.Submit(op)} }

type clusterTicket struct{ *engine.Ticket }

func (ticket clusterTicket) Txn() Txn {
	if t := ticket.Ticket.Txn(); t != nil {
		return clusterTxn{t}
	}
	return nil
}

// engineTicket unwraps a ticket of the simulated cluster. nil, for no particular ticket, stays nil.
func engineTicket(ticket Ticket) *engine.Ticket {
	if ticket == nil {
		return nil
	}
	return ticket.(clusterTicket).Ticket
}

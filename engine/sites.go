package engine

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/client"
	"conclave/engine/internal/topology"
	"conclave/engine/tooling"
)

// This file has what a textbook's example needs: CLUSTER SITES, chosen transaction IDs, and VOTE.

// NewSites starts a cluster in memory, in which n1 holds no data and each item is on its site. The
// keys must be valid and distinct, and o.Nodes must exceed the numbers of sites and of replicas.
func NewSites(o Options, items []tooling.SiteItem) (*Cluster, error) {
	shape, err := o.shape()
	if err != nil {
		return nil, err
	}
	return start(o, &clusterState{shape: shape, sites: topology.NewSites(items)})
}

// SiteKeys returns the keys that were given to NewSites, in order, or nil for any other cluster.
// The caller must not change them.
func (t Tooling) SiteKeys() []string {
	if stateOf(t.cluster).sites == nil {
		return nil
	}
	return stateOf(t.cluster).sites.Keys
}

// DataNodes is like Cluster.ActiveNodes, but omits the coordinator of a cluster of sites.
func (t Tooling) DataNodes() []string {
	nodes := t.cluster.ActiveNodes()
	if stateOf(t.cluster).sites == nil {
		return nodes
	}
	return slices.DeleteFunc(nodes, func(name string) bool { return name == t.Names().Name(1) })
}

// BeginAs is like Cluster.Begin. In a cluster of sites, a first attempt gets the given ID if that
// is below 100 and unused.
func (t Tooling) BeginAs(o TxnOptions, id uint64) (*Txn, error) {
	defer lock(t.cluster).Unlock()
	txn, err := clientsOf(t.cluster).BeginAs((*client.Options)(&o), base.TxnID(id))
	return (*Txn)(txn.Handle()), err
}

// Serial returns a number that orders transactions by their BEGIN. It is the ID, unless BeginAs
// has chosen that.
func (t Tooling) Serial(txn uint64) uint64 {
	defer lock(t.cluster).Unlock()
	return uint64(clientsOf(t.cluster).History.Reserved.Serial(base.TxnID(txn)))
}

// TxnSpan returns the IDs of the first and the latest transaction that have begun, or zeros if
// none has. The writer of the sites' initial values does not count.
func (t Tooling) TxnSpan() (first, latest uint64) {
	c := t.cluster
	defer lock(c).Unlock()
	reserved := clientsOf(c).History.Reserved
	firstSerial, latestSerial := base.TxnID(len(reserved)+1), clientsOf(c).LastTxnID()
	if latestSerial < firstSerial {
		return 0, 0
	}
	return uint64(reserved.ID(firstSerial)), uint64(reserved.ID(latestSerial))
}

// SetNoVote makes a node refuse its next commit request, or cancels that (rule P6 in protocol.md).
func (t Tooling) SetNoVote(node string, armed bool) error {
	defer lock(t.cluster).Unlock()
	n, err := schedOf(t.cluster).Node(node)
	if err == nil {
		n.SetNoVote(armed)
	}
	return err
}

// ArmNoVote is like SetNoVote(node, true), and gives the vote a reason, such as "sold out", unless
// that is empty. The client's error and the trace report the reason.
func (t Tooling) ArmNoVote(node, reason string) error {
	defer lock(t.cluster).Unlock()
	n, err := schedOf(t.cluster).Node(node)
	if err == nil {
		n.SetNoVote(true)
		n.SetNoVoteReason(reason)
	}
	return err
}

// NoVoteReason returns the reason of a node's armed no vote, or "".
func (t Tooling) NoVoteReason(node string) string {
	defer lock(t.cluster).Unlock()
	n, err := schedOf(t.cluster).Node(node)
	if err != nil {
		return ""
	}
	return n.NoVoteReason()
}

// HasNoVote reports whether a node will refuse its next commit request.
func (t Tooling) HasNoVote(node string) bool {
	defer lock(t.cluster).Unlock()
	n, err := schedOf(t.cluster).Node(node)
	return err == nil && n.HasNoVote()
}

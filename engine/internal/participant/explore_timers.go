package participant

import "conclave/engine/internal/base"

// ClusterView is what the model checker, which sees the whole cluster, knows about a transaction
// that a participant is inquiring about.
type ClusterView struct {
	MessageInFlight  bool // between the participant and the coordinator
	InquiryInFlight  bool // an inquiry of the participant, or its reply
	CoordinatorKnows bool // the coordinator is reachable and knows the transaction
	CoordinatorWaits bool // it also waits for a reply or an acknowledgement
	CoordinatorUp    bool // the coordinator's node is reachable
	PeerKnows        bool // a reachable peer is not in doubt, and peers are asked
	PeerUnreachable  bool // some peer is unreachable
	PeerInquiring    bool // a reachable peer has an inquiry in flight
	AnchorUp         bool // the range that holds the transaction record is reachable
}

// TimerIsUseful reports whether firing a timer now can make progress: a message was lost or a node
// has failed, and another inquiry could reveal something new. The model checker fires only such
// timers, to keep the state space finite. In a timed run a needless inquiry is harmless.
func (p *Participant) TimerIsUseful(kind uint8, id base.TxnID, cluster ClusterView) bool {
	t, l := p.findPrepared(id), p.locks.holders.Get(id)
	switch {
	case cluster.InquiryInFlight:
		return false
	case t != nil && t.protocol.Describe().ResolvesLazily:
		return percolator{}.timerIsUseful(p, t, kind, cluster)
	case kind == timerInquiry && t != nil:
		switch t.inquiry.stage {
		case askingCoordinator, askingPeers:
			return true // the inquiry or its reply was lost
		case idle:
			return !cluster.CoordinatorKnows || cluster.CoordinatorWaits && !cluster.MessageInFlight
		case following:
			return !cluster.CoordinatorKnows && !cluster.PeerInquiring
		case blocked:
			if t.protocol.Describe().CanTerminate { // the coordinator's return is not enough (H5)
				return !cluster.CoordinatorKnows && !cluster.PeerInquiring &&
					(cluster.PeerKnows || cluster.CoordinatorUp && !cluster.PeerUnreachable)
			}
			return !cluster.CoordinatorKnows && (cluster.CoordinatorUp || cluster.PeerKnows)
		}
		return !cluster.CoordinatorKnows
	case kind == timerHolder && l != nil:
		return l.hasWaiters() && (l.inquiring || !cluster.CoordinatorKnows && cluster.CoordinatorUp)
	case kind == timerLease && l != nil:
		return l.hasWaiters() && !cluster.CoordinatorKnows
	}
	return false
}

// TimerIsNeeded is TimerIsUseful for a run that the user watches. It also accepts the retries that
// cannot succeed, and the expiries that the model checker omits.
func (p *Participant) TimerIsNeeded(kind uint8, id base.TxnID, cluster ClusterView) bool {
	switch t := p.findPrepared(id); {
	case p.TimerIsUseful(kind, id, cluster):
		return true
	case t != nil && t.protocol.Describe().ResolvesLazily:
		return len(p.locks.contendedKeys(t)) > 0 && (kind == timerTTL || !cluster.CoordinatorKnows)
	}
	return !cluster.CoordinatorKnows && !cluster.InquiryInFlight
}

package placement

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/sql/exec"
	"conclave/util/text/kvtext"
)

// Run makes the cuts of one statement, with one SPLIT, MOVE or LEAD at a time. A replicated range
// gets its replicas on the cut's node and the following ones, like a cluster's initial ranges, with
// that node as leader.
type Run struct {
	// Err is the first error. It ends SPLIT AT, whereas a new table goes on to its next cut.
	Err error

	cluster *engine.Cluster
	answer  *exec.Answer // of SPLIT AT; nil for a new table
	cuts    []exec.Cut   // those not yet begun
	cut     exec.Cut     // the one in progress
	step    step
	ticket  *engine.Ticket // of step; nil between two cuts
}

// step is the operation in flight.
type step uint8

const (
	splitOntoNode step = iota // places an empty, unreplicated range at once
	splitInPlace
	moveReplica
	transferLeadership
)

// Advance takes the remaining steps, and returns nil when the run has ended. If events are paused,
// it returns the ticket of a step, and must be called again when that is done.
func (r *Run) Advance() *engine.Ticket {
	for {
		switch {
		case r.ticket == nil && (len(r.cuts) == 0 || r.isSplitAt() && r.Err != nil):
			return nil
		case r.ticket == nil:
			r.beginCut()
		case r.ticket.Done():
			r.continueCut(r.ticket.Result().Err)
		default:
			r.cluster.Settle(r.ticket)
			if !r.ticket.Done() {
				return r.ticket
			}
		}
	}
}

func (r *Run) isSplitAt() bool { return r.answer != nil }

func (r *Run) beginCut() {
	r.cut, r.cuts = r.cuts[0], r.cuts[1:]
	if r.isSplitAt() {
		current, key := view.RangeOf(r.cluster.RangeViews(), r.cut.Key), kvtext.Quote(r.cut.Key)
		if current.From == r.cut.Key {
			r.answer.Told = append(r.answer.Told, "a range already starts at "+key)
			return
		}
		nodes := r.cluster.Tooling().DataNodes()
		r.cut.Node = nodes[(slices.Index(nodes, current.Node)+1)%len(nodes)]
		r.answer.Told = append(r.answer.Told, "the rows from "+key+" on are on "+r.cut.Node)
	}
	if r.cluster.Replicas() == 1 {
		r.submitSplit(splitOntoNode, r.cut.Node)
	} else {
		r.submitSplit(splitInPlace, "")
	}
}

func (r *Run) submitSplit(s step, node string) {
	r.step, r.ticket = s, r.cluster.Tooling().SubmitSplit(r.cut.Key, node)
}

// continueCut submits the step that follows the one which has ended with err, if any does.
func (r *Run) continueCut(err error) {
	r.ticket = nil
	switch {
	case err != nil && r.step == splitOntoNode && r.isSplitAt() && !r.hasSplit():
		r.submitSplit(splitInPlace, "") // the range may hold rows, which only a MOVE takes along
	case err != nil:
		r.Err = cmp.Or(r.Err, err)
	case r.step == splitOntoNode, r.step == transferLeadership, r.cut.Node == "":
	default:
		if from, to := r.nextMove(); to != "" {
			r.step, r.ticket = moveReplica, r.cluster.SubmitMove(r.cut.Key, from, to)
		} else {
			r.step, r.ticket = transferLeadership, r.cluster.SubmitLead(r.cut.Key, r.cut.Node)
		}
	}
}

func (r *Run) hasSplit() bool {
	return view.RangeOf(r.cluster.RangeViews(), r.cut.Key).From == r.cut.Key
}

// nextMove returns the next move of a replica of the new range, or "" if none is left.
func (r *Run) nextMove() (from, to string) {
	nodes := r.cluster.Tooling().DataNodes()
	first := slices.Index(nodes, r.cut.Node)
	if first < 0 { // REMOVE NODE has begun meanwhile
		return "", ""
	}
	// The list is doubled so that the choice wraps around after the last node.
	missing := slices.Concat(nodes, nodes)[first:][:r.cluster.Replicas()]
	for _, replica := range r.cluster.ReplicaViews(r.cut.Key) {
		if i := slices.Index(missing, replica.Node); i >= 0 {
			missing = slices.Delete(missing, i, i+1)
		} else {
			from = cmp.Or(from, replica.Node)
		}
	}
	if from == "" || len(missing) == 0 {
		return "", ""
	}
	return from, missing[0]
}

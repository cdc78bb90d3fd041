package clienterr

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/internal/base"
	"conclave/engine/internal/diagnose"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/node"
	"conclave/engine/internal/txn"
	"conclave/engine/operation"
	"conclave/engine/protocol"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
)

// Diagnose appends to the error of a failed operation the faults that are in its way, and their
// repairs. It leaves the message of an error that no fault can cause as it is. b.State must be set.
func (b Builder) Diagnose(e *view.Error, stated repair.Kind, op *view.Op, reply *txn.Reply) {
	if e.Kind == view.ErrLocked {
		diagnose.ExplainLocked(b.World, e)
	}
	d := repair.Diagnosis{Stated: stated}
	switch {
	case e.Kind == view.ErrOutcomeUnknown:
		d.Effect = repair.MayHaveCommitted
	case b.IsPartialCommit:
		d.Effect = repair.PartlyCommitted
		// A conflict too can leave a partial commit.
		e.Diagnosis = &repair.Diagnosis{Stated: stated, Effect: d.Effect}
	}
	if e.Kind != view.ErrUnavailable && e.Kind != view.ErrOutcomeUnknown {
		return
	}
	d.Need = b.needOf(op, reply)
	d.Plan = diagnose.Plan(b.World, d.Need)
	isOnlyAtOracle := len(d.Plan) == 1 && d.Plan[0].Kind == repair.Down &&
		d.Plan[0].Node == e.Node && d.Plan[0].Bypass == ""
	if reply.Failure.Code == msg.NoTimestamp && isOnlyAtOracle {
		d.Stated = repair.Down
		d.Alternative = "PLACE ORACLE on another node"
	}
	diagnose.Append(b.World, e, d)
}

// needOf returns what a retry needs: every participant of a commit, or else the range of the
// statement.
func (b Builder) needOf(op *view.Op, reply *txn.Reply) repair.Need {
	reason := reply.Failure
	need := repair.Need{Coordinator: b.World.Name(b.Node), IsTxn: true}
	need.Writes = operation.Of(op.Kind).Writes()
	// The request of an unreplicated statement takes one round trip, so a merely slow link explains
	// nothing.
	mayRedirect := b.World.Group(reason.Range) != nil || b.World.Services.DirectoryNode != 0
	takesRoundTrips := mayRedirect || reply.Phases > 1
	need.HasTimedOut = takesRoundTrips && reason.Code != msg.Refused && reason.Code != msg.DiskFull
	for _, vote := range reply.Votes {
		need.Ranges = append(need.Ranges, vote.Range.String())
		need.Writes = need.Writes || !vote.ReadOnly
	}
	switch {
	case need.Ranges != nil:
	case reason.Code == msg.NoTimestamp:
		need.Ranges = diagnose.RangeNames(b.World.Shared.Directory.Locate(op.Key).ID)
	default:
		need.Ranges = diagnose.RangeNames(cmp.Or(reason.Range, b.State.StatementRange()))
		if op.Kind == view.OpScan && op.Limit == 0 {
			need.Ranges = append(need.Ranges, b.rangesOfScan(op)...)
		}
	}
	// Without an anchor range, the coordinator logs the decision itself.
	hasAnchor := b.World.Shared.Settings.Replicated || b.State.Protocol == protocol.Percolator
	if reply.Phases > 1 && !hasAnchor {
		need.Nodes = b.World.Names(b.Node)
	}
	return need
}

// rangesOfScan returns the first ranges that a scan reads. The limit keeps the cost of an error
// constant.
func (b Builder) rangesOfScan(op *view.Op) (names []string) {
	const maxRanges = 16
	key := op.Key
	for range maxRanges {
		d := b.World.Shared.Directory.Locate(key)
		names = append(names, d.ID.String())
		key = d.Span.Hi
		if key == "" || (op.To != "" && key >= op.To) {
			break
		}
		if keys := op.BatchKeys(); keys != nil { // it skips the ranges that have none of its keys
			next, _ := slices.BinarySearch(keys, key)
			if next == len(keys) {
				break
			}
			key = keys[next]
		}
	}
	return names
}

// statedBy returns the kind of obstacle that describeReason names.
func statedBy(code msg.Code) repair.Kind {
	switch code {
	case msg.Refused:
		return repair.Down
	case msg.DiskFull:
		return repair.FullDisk
	}
	return repair.None
}

// describeObstacles continues the description of a wait with the faults that keep it from ending.
// The result has no final full stop, and is "" if there are none.
func (b Builder) describeObstacles(w view.Wait) string {
	coordinator := b.holderCoordinator(base.TxnID(w.Txn))
	if coordinator == nil {
		return ""
	}
	keyNode := b.World.Shared.Directory.Locate(w.Key).Node
	text := ""
	stated := repair.None
	if coordinator.State != node.Up {
		text = fmt.Sprintf(", and its coordinator %v is down", coordinator.Name())
		stated = repair.Down
	} else if b.World.Sim.Partitioned(keyNode, coordinator.ID) {
		text = fmt.Sprintf(", and its coordinator %v is unreachable", coordinator.Name())
		stated = repair.Partitioned
	}
	plan := diagnose.Plan(b.World, repair.Need{Nodes: b.World.Names(keyNode, coordinator.ID)})
	if w.Reason == view.WaitInDoubt {
		plan = diagnose.PlanForDoubt(b.World, w.Key, base.TxnID(w.Txn))
	} else if stated == repair.None {
		// The holder can go on, and only its client ends the wait.
		return ""
	}
	if faults := plan.Faults(stated); faults != "" {
		text += ". " + strings.TrimSuffix(faults, ".")
	}
	if line := plan.Line(); line != "" {
		text += ". " + line + " ends the wait"
	}
	return text
}

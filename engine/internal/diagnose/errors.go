package diagnose

import (
	"fmt"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
)

// Explain completes an error whose message is a symptom, and returns it. stated is the kind of
// obstacle that the symptom names, or repair.None.
func Explain(w *node.World, e *view.Error, stated repair.Kind, need repair.Need) *view.Error {
	return Append(w, e, repair.Diagnosis{Need: need, Plan: Plan(w, need), Stated: stated})
}

// Append appends a diagnosis to an error, and returns the error. It appends nothing if the cluster
// is closed or a real disk has failed, because no statement repairs those.
func Append(w *node.World, e *view.Error, d repair.Diagnosis) *view.Error {
	if w.IsClosed() || e.Cause != nil {
		return e
	}
	e.Diagnosis = &d
	if text := d.Text(); text != "" {
		e.Appendf(" %s", text)
	}
	return e
}

// DownError returns the error for an operation that needs n to be up.
func DownError(w *node.World, n *node.Node) error {
	return DownErrorFor(w, n, view.ErrNodeDown, repair.Need{Nodes: w.Names(n.ID)})
}

// DownErrorFor is like DownError for an operation that needs more than n.
func DownErrorFor(w *node.World, n *node.Node, kind error, need repair.Need) error {
	e := &view.Error{Kind: kind, Node: n.Name(), Message: n.Name() + " is down."}
	if n.State == node.Recovering {
		e.Message = n.Name() + " is still recovering. RUN lets it finish."
	}
	return Explain(w, node.ExplainOutage(w, e), repair.Down, need)
}

// NoCoordinatorError returns the error for a transaction that no node can coordinate.
func NoCoordinatorError(w *node.World) *view.Error {
	e := &view.Error{Kind: view.ErrUnavailable, Message: "no node is up."}
	var draining []base.NodeID
	for _, n := range w.Members() {
		if n.State == node.Up && n.Membership == node.Draining {
			draining = append(draining, n.ID)
		}
	}
	if len(draining) > 0 {
		e.Message = fmt.Sprintf("no node can coordinate: every running node (%s) is draining.",
			w.JoinNames(draining...))
	}
	return ExplainForAny(w, node.ExplainOutage(w, e), cluster{w}.ActiveNodes(), "")
}

// ExplainForAny is like Explain for an operation that needs any one of some nodes, none of which is
// up. alternative may follow the repair of one of those nodes.
func ExplainForAny(w *node.World, e *view.Error, nodes []string, alternative string) *view.Error {
	d := repair.Diagnosis{Plan: repair.PlanForAny(cluster{w}, nodes), Stated: repair.Down}
	if d.Plan.Has(repair.Down) {
		d.Alternative = alternative
	}
	return Append(w, e, d)
}

// withServices adds to the need of a transaction the placed services that its coordinator must ask.
func withServices(w *node.World, need repair.Need) repair.Need {
	if w.Shared.Oracle.IsRemote() {
		need.Oracle = w.Name(w.Services.OracleNode)
	}
	if w.Services.DirectoryNode == 0 || need.Coordinator == "" {
		return need
	}
	coordinator := w.Nodes[w.NodeID(need.Coordinator)]
	lacksRoute := func(name string) bool { return !coordinator.HasRoute(rangeID(name)) }
	if slices.ContainsFunc(need.Ranges, lacksRoute) {
		need.Directory = w.Name(w.Services.DirectoryNode)
	}
	return need
}

// ExplainRangeInUse is like Explain for an operation that needs a range to be idle. A fault can
// keep a transaction in doubt there for ever.
func ExplainRangeInUse(w *node.World, e *view.Error, id base.RangeID) *view.Error {
	serving := w.Serving(id)
	if serving == nil {
		return e
	}
	for _, doubt := range serving.InDoubt() {
		if plan := PlanForDoubt(w, serving.Span.Lo, doubt.Txn); plan.Line() != "" {
			return Append(w, e, repair.Diagnosis{Plan: plan})
		}
	}
	return e
}

// ExplainLocked completes the error of a request that has given up on a lock, if a fault keeps the
// holder in doubt.
func ExplainLocked(w *node.World, e *view.Error) {
	holder := base.TxnID(e.Other)
	serving := w.Serving(w.Shared.Directory.Locate(e.Key).ID)
	if serving == nil || !serving.IsInDoubt(holder) {
		return
	}
	d := repair.Diagnosis{Plan: PlanForDoubt(w, e.Key, holder)}
	if len(d.Plan) == 0 {
		return
	}
	if d.Plan.IsImpossible() {
		d.Alternative = "RESOLVE makes a heuristic decision"
	}
	e.Appendf(" %v is in doubt.", holder)
	Append(w, e, d)
}

package inspect

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/diagnosis"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// Each handler here fills in one table. A suffix gives a column's type: :n is a number, :b a
// boolean, :l a list, and :d user data, which is quoted for display.

// Nodes lists the nodes and their states.
func (in *Inspector) Nodes(call *stmt.Call, _ lang.Nodes) *result.Error {
	t := call.Table("node", "state", "ranges:n", "indoubt:n", "armed:l")
	for _, v := range in.Cluster.NodeViews() {
		if in.Cluster.Tooling().HasNoVote(v.Node) {
			v.Armed = append(v.Armed, "vote no")
		}
		t.Add(v.Node, v.State, v.Ranges, v.InDoubt, v.Armed)
	}
	call.Note(in.hiddenDoubtNotes()...)
	return nil
}

// Txns lists the unfinished transactions.
func (in *Inspector) Txns(call *stmt.Call, _ lang.Txns) *result.Error {
	call.Note(diagnosis.Precommitted(in.Cluster.InDoubt())...)
	t := call.Table("txn", "session", "state", "isolation", "mode", "coordinator", "start_ts:n")
	for _, v := range in.Cluster.TxnViews() {
		t.Add(phrase.Txn(v.Txn), stmt.OrAbsent(in.Owner(v.Txn)), v.State,
			stmt.OrAbsent(settings.IsolationName(v.Isolation)), stmt.OrAbsent(v.Mode),
			stmt.OrAbsent(v.Coordinator),
			stmt.OrAbsent(v.StartTS))
	}
	call.Note(in.priorityNote())
	call.Note(in.hiddenDoubtNotes()...)
	return nil
}

// Locks lists locks and intents with their waiters.
func (in *Inspector) Locks(call *stmt.Call, st lang.Locks) *result.Error {
	views, err := in.Cluster.LockViews(stmt.OptionalNode(st.HasNode, st.Node, in.Cluster.Tooling().Names()))
	call.Note(in.downNodesNote())
	if err != nil {
		return errs.From(err)
	}
	t := call.Table("node", "key:d", "txn", "mode", "waiters:l")
	for _, v := range views {
		t.Add(v.Node, v.Key, phrase.Txn(v.Txn), v.Mode, v.Waiters)
	}
	if len(views) == 0 {
		call.Note(in.optimisticNote(call.Client))
	} else {
		call.Note(in.priorityNote())
	}
	return nil
}

// priorityNote lists the transactions whose priority is not normal, or returns "" if there are
// none.
func (in *Inspector) priorityNote() string {
	names := map[string][]string{}
	for _, v := range in.Cluster.TxnViews() {
		names[v.Priority] = append(names[v.Priority], phrase.Txn(v.Txn))
	}
	var parts []string
	for _, priority := range []string{"high", "low"} {
		if list := names[priority]; len(list) > 0 {
			parts = append(parts, priority+" priority: "+strings.Join(list, " "))
		}
	}
	return strings.Join(parts, "; ")
}

// optimisticNote explains that the session's transaction holds no locks because it is optimistic.
// It returns "" otherwise.
func (in *Inspector) optimisticNote(c *stmt.Client) string {
	for _, v := range in.Cluster.TxnViews() {
		if c.Txn != nil && v.Txn == c.Txn.ID() && v.Mode == view.ModeOptimistic {
			return phrase.Txn(v.Txn) + " is optimistic: its writes take no locks before COMMIT"
		}
	}
	return ""
}

// Versions lists the MVCC versions of one key or of all.
func (in *Inspector) Versions(call *stmt.Call, st lang.Versions) *result.Error {
	t := call.Table("key:d", "commit_ts:n", "value:d", "txn", "node")
	for _, v := range in.Cluster.VersionViews(st.Key) {
		var value any = v.Value
		if v.Deleted {
			value = result.Cell{State: result.Null}
		}
		t.Add(v.Key, stmt.OrAbsent(v.CommitTS), value, stmt.OrAbsent(phrase.Txn(v.Txn)), v.Node)
	}
	call.Note(in.downNodesNote())
	return nil
}

// Wal lists write-ahead log records.
func (in *Inspector) Wal(call *stmt.Call, st lang.Wal) *result.Error {
	node := stmt.OptionalNode(st.HasNode, st.Node, in.Cluster.Tooling().Names())
	views, err := in.Cluster.Records(node, rowLimit(st.HasN, st.N))
	if err != nil {
		return errs.From(err)
	}
	t := call.Table("node", "lsn:n", "range", "type", "txn", "synced:b", "forced:b", "detail")
	var uncommitted []int
	for i, v := range views {
		if v.Uncommitted {
			uncommitted = append(uncommitted, i)
		}
		t.Add(v.Node, stmt.OrAbsent(v.LSN), stmt.OrAbsent(v.Range), v.Type,
			stmt.OrAbsent(phrase.Txn(v.Txn)), v.Synced, v.Forced, stmt.OrAbsent(v.Detail))
	}
	markUncommitted(t, uncommitted)
	t.SetRecords(views)
	call.Note(unappliedNotes(views)...)
	if len(views) > 0 {
		call.Note(noteOnSites(in.Cluster))
	}
	call.Note(noteOnCheckpoints(in.Cluster, node))
	return nil
}

// noteOnCheckpoints says which records checkpoints have removed from the log of a node, or of all nodes
// for "". It returns "" if there are none.
func noteOnCheckpoints(c *engine.Cluster, only string) string {
	var places []string
	for _, node := range c.NodeNames() {
		if only != "" && node != only {
			continue
		}
		if _, lsn := c.Tooling().ReplicaSummary(node, engine.SummaryLimits{}); lsn > 0 {
			places = append(places, fmt.Sprintf("LSN %d on %s", lsn, node))
		}
	}
	if places == nil {
		return ""
	}
	return "a checkpoint has replaced the log up to " + phrase.And(places)
}

// noteOnSites names the site of each range, because a coordinator's records list ranges. It returns "" unless
// this is a cluster of sites without replicas.
func noteOnSites(c *engine.Cluster) string {
	if c.Replicas() > 1 || c.Tooling().SiteKeys() == nil {
		return ""
	}
	var sites []string
	for _, r := range c.RangeViews() {
		sites = append(sites, r.Range+" is at site "+r.Node)
	}
	return strings.Join(sites, ", ")
}

// markUncommitted adds the column raft to a table of log records, if any is an entry that Raft has not
// committed. Such a record has no effect, even if its type is COMMITTED.
func markUncommitted(t *result.Table, rows []int) {
	markRows(t, rows, "raft", "uncommitted")
}

// markRows adds a column that has a mark in some rows, unless there are none.
func markRows(t *result.Table, rows []int, column, mark string) {
	if rows == nil {
		return
	}
	t.Columns = append(slices.Clip(t.Columns), result.Column{Name: column})
	for i := range t.Rows {
		t.Rows[i] = append(slices.Clip(t.Rows[i]), result.Cell{State: result.Absent})
	}
	for _, i := range rows {
		t.Rows[i][len(t.Columns)-1] = result.Cell{State: result.Present, S: mark}
	}
}

// unappliedNotes names the records of real decisions that contradict an earlier heuristic one, and
// so have not changed the data (rule D7).
func unappliedNotes(log []engine.RecordView) (notes []string) {
	type participant struct {
		node, keyRange string
		txn            uint64
	}
	heuristic := map[participant]string{} // the type of its record
	for _, r := range log {
		p := participant{r.Node, r.Range, r.Txn}
		switch {
		case r.Type != view.RecordCommitted && r.Type != view.RecordAborted:
		case r.Heuristic:
			heuristic[p] = r.Type
		case heuristic[p] != "" && heuristic[p] != r.Type:
			notes = append(notes, fmt.Sprintf("LSN %d of %s is not applied: %s stays %s there", r.LSN,
				r.Node, phrase.Txn(r.Txn), strings.ToLower(heuristic[p])))
		}
	}
	return notes
}

// Ranges lists the key ranges and their nodes.
func (in *Inspector) Ranges(call *stmt.Call, _ lang.Ranges) *result.Error {
	if in.Cluster.Replicas() > 1 {
		in.replicatedRanges(call)
		return nil
	}
	t := call.Table("range", "from:d", "to:d", "node", "epoch:n")
	for _, v := range in.Cluster.RangeViews() {
		t.Add(v.Range, stmt.OrAbsent(v.From), stmt.OrAbsent(v.To), v.Node, stmt.OrAbsent(v.Epoch))
	}
	return nil
}

// Routes lists the routing tables of the nodes.
func (in *Inspector) Routes(call *stmt.Call, st lang.Routes) *result.Error {
	views, err := in.Cluster.Routes(stmt.OptionalNode(st.HasNode, st.Node, in.Cluster.Tooling().Names()))
	if err != nil {
		return errs.From(err)
	}
	t := call.Table("node", "range", "from:d", "to:d", "target", "epoch:n", "stale:b")
	for _, v := range views {
		t.Add(v.Node, v.Range, stmt.OrAbsent(v.From), stmt.OrAbsent(v.To), v.Target, v.Epoch, v.Stale)
	}
	if _, directory := in.Cluster.Services(); directory == "" {
		call.Note("no route is cached, or can be stale, before PLACE DIRECTORY")
	}
	call.Note(in.downNodesNote())
	return nil
}

// Messages lists the messages in flight.
func (in *Inspector) Messages(call *stmt.Call, _ lang.Messages) *result.Error {
	t := call.Table("message", "from", "to", "kind", "txn", "at")
	for _, v := range in.Cluster.Messages() {
		t.Add(v.Message, v.From, v.To, v.Kind, stmt.OrAbsent(phrase.Txn(v.Txn)),
			time.Duration(v.At).String())
	}
	return nil
}

// Stats lists the cluster's counters and the size of the journal.
func (in *Inspector) Stats(call *stmt.Call, _ lang.Stats) *result.Error {
	t := call.Table("name", "value")
	for _, v := range append(in.Cluster.Stats(),
		engine.StatView{Name: "journal-statements", Value: int64(in.Journal.Len())},
		engine.StatView{Name: "journal-bytes", Value: int64(in.Journal.Size())}) {
		t.Add(v.Name, strconv.FormatInt(v.Value, 10))
	}
	return nil
}

// Trace lists the latest events.
func (in *Inspector) Trace(call *stmt.Call, st lang.Trace) *result.Error {
	n := rowLimit(st.HasN, st.N)
	views := in.Cluster.Trace(n)
	if len(views) < n { // older events take the place of dropped repeats
		views = in.Cluster.Trace(0)
		views = views[max(len(views)-n, 0):]
	}
	t := call.Table("time", "node", "event", "txn", "detail")
	for _, v := range views {
		t.Add(time.Duration(v.Time).String(), stmt.OrAbsent(v.Node), v.Event,
			stmt.OrAbsent(phrase.Txn(v.Txn)), stmt.OrAbsent(v.Detail))
	}
	call.Note(in.droppedEventsNote(n, views))
	return nil
}

// droppedEventsNote reports how many of the requested events the trace no longer holds, or returns
// "". A request for 0 events is one for all.
func (in *Inspector) droppedEventsNote(requested int, shown []engine.TraceView) string {
	total := in.Cluster.TraceTotal()
	earlier := total
	if len(shown) > 0 {
		earlier = shown[0].Seq - 1
	}
	var notes []string
	if earlier > 0 && (requested == 0 || len(shown) < requested) {
		notes = append(notes,
			fmt.Sprintf("the trace keeps %d events (SET trace): %d earlier ones were dropped", len(shown), earlier))
	}
	if repeats := total - earlier - uint64(len(shown)); repeats > 0 {
		notes = append(notes, fmt.Sprintf("%d events of repeated rounds were dropped when the trace was full", repeats))
	}
	return strings.Join(notes, "; ")
}

// downNodesNote names the nodes missing from a table because they are down, or returns "".
func (in *Inspector) downNodesNote() string {
	dead := DeadNodes(in.Store)
	if len(dead) == 0 {
		return ""
	}
	return "not shown: " + strings.Join(dead, ", ") + " (down)"
}

// rowLimit returns the number of rows requested, or 0 for all.
func rowLimit(given bool, n lang.Num) int {
	if !given {
		return 0
	}
	return int(min(n.V, 1<<31-1))
}

// Replicas lists the Raft state of each replica.
func (in *Inspector) Replicas(call *stmt.Call, st lang.Replicas) *result.Error {
	t := call.Table("range", "node", "role", "term:n", "last:n", "committed:n")
	for _, v := range in.Cluster.ReplicaViews(st.Key) {
		t.Add(v.Range, v.Node, v.Role,
			v.Term, v.Last, v.Committed)
	}
	return nil
}

// replicatedRanges runs RANGES on a replicated cluster.
func (in *Inspector) replicatedRanges(call *stmt.Call) {
	t := call.Table("range", "from:d", "to:d", "node", "epoch:n", "term:n", "copies:l")
	ranges := in.Cluster.RangeViews()
	for i, g := range in.Cluster.Groups() {
		if !g.Serves {
			g.Leader = ""
		}
		t.Add(g.Range, stmt.OrAbsent(g.From), stmt.OrAbsent(g.To), stmt.OrAbsent(g.Leader),
			stmt.OrAbsent(ranges[i].Epoch), stmt.OrAbsent(g.Term), stmt.NodesOf(g.Copies))
	}
}

// Prepared lists the transactions that PREPARE name has left undecided.
func (in *Inspector) Prepared(call *stmt.Call, _ lang.Prepared) *result.Error {
	t := call.Table("name:d", "txn", "session", "coordinator")
	for _, v := range in.Cluster.Prepared() {
		t.Add(v.Name, phrase.Txn(v.Txn), stmt.OrAbsent(in.Owner(v.Txn)), v.Coordinator)
	}
	call.Note(in.downNodesNote())
	return nil
}

// UndecidedNotes returns a note for each transaction still prepared at the end of a run.
func (in *Inspector) UndecidedNotes() (notes []string) {
	if in.Cluster == nil {
		return nil
	}
	for _, v := range in.Cluster.Prepared() {
		notes = append(notes, fmt.Sprintf("%s was still prepared as %s: it was never decided",
			phrase.Txn(v.Txn), lang.Quote(v.Name)))
	}
	return notes
}

package session

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/result"
	"conclave/util/text/phrase"
)

// tableOracles compare every cell of the inspection statements with the engine's unfiltered views.
var tableOracles = []oracle{
	{"TXNS has every unfinished transaction, and the priorities", (*observedRun).txnsTable},
	{"LOCKS has the locks of its node", (*observedRun).locksTable},
	{"VERSIONS has the versions of its key, and names the nodes that are down", (*observedRun).versionsTable},
	{"WAL has the records of its node, and marks the uncommitted ones", (*observedRun).walTable},
	{"RANGES has a leader only while it serves", (*observedRun).rangesTable},
	{"RAFT and REPLICAS have each replica's own state", (*observedRun).raftTables},
	{"MESSAGES, ROUTES, PREPARED and TRACE have the engine's rows", (*observedRun).plainTables},
	{"STATUS has the outcome, each heuristic decision and each record", (*observedRun).statusTable},
	{"HISTORY has each operation, and marks the stale reads", (*observedRun).historyTable},
}

// row formats the cells of a row. A zero value is written like an absent cell.
func row(cells ...any) string {
	texts := make([]string, len(cells))
	for i, cell := range cells {
		if !reflect.ValueOf(cell).IsZero() {
			texts[i] = fmt.Sprint(cell)
		}
	}
	return strings.TrimRight(strings.Join(texts, "|"), "|")
}

// onlyIf returns value if the condition holds, and otherwise an absent cell.
func onlyIf(condition bool, value any) any {
	if condition {
		return value
	}
	return ""
}

func valueOrNull(value string, isNull bool) string {
	if isNull {
		return "null"
	}
	return value
}

func (r *observedRun) look(statement string) Result { return r.s.Look(parse(r.t, statement)[0].Node) }

// table returns the rows of an inspection statement.
func (r *observedRun) table(statement string) []string { return rowsOf(r.look(statement)) }

func rowsOf(res Result) (rows []string) {
	if res.Rows == nil {
		return nil
	}
	for _, cells := range res.Rows.Rows {
		var values []any
		for _, c := range cells {
			text := c.S + row(c.N) + row(c.B) + strings.Join(c.L, ",")
			values = append(values, valueOrNull(text, c.State == result.Null))
		}
		rows = append(rows, row(values...))
	}
	return rows
}

func (r *observedRun) txnsTable() (got, want []string) {
	byPriority := map[string]string{}
	for _, v := range r.s.Cluster().TxnViews() {
		isolation := strings.ReplaceAll(v.Isolation, "-", " ")
		want = append(want, row(phrase.Txn(v.Txn), r.s.Owner(v.Txn), v.State, isolation, v.Mode, v.Coordinator, v.StartTS))
		byPriority[v.Priority] += " " + phrase.Txn(v.Txn)
	}
	for _, priority := range []string{"high", "low"} {
		if txns := byPriority[priority]; txns != "" {
			want = append(want, priority+" priority:"+txns)
		}
	}
	got = r.table("TXNS")
	for _, note := range r.look("TXNS").Notes {
		if strings.Contains(note, "priority") {
			got = append(got, strings.Split(note, "; ")...)
		}
	}
	return got, want
}

func (r *observedRun) locksTable() (got, want []string) {
	node := r.pick("", r.node())
	locks, _ := r.s.Cluster().LockViews("")
	for _, v := range locks {
		if node == "" || node == v.Node {
			want = append(want, row(v.Node, v.Key, phrase.Txn(v.Txn), v.Mode, strings.Join(v.Waiters, ",")))
		}
	}
	return r.table("LOCKS " + node), want
}

func (r *observedRun) versionsTable() (got, want []string) {
	cluster := r.s.Cluster()
	key := r.pick("", "ann", "t", "zoe")
	for _, v := range cluster.VersionViews("") {
		if key == "" || key == v.Key {
			want = append(want, row(v.Key, v.CommitTS, valueOrNull(v.Value, v.Deleted), phrase.Txn(v.Txn), v.Node))
		}
	}
	isLive := func(node string) bool { return slices.Contains(cluster.LiveNodes(), node) }
	if down := slices.DeleteFunc(slices.Clone(cluster.NodeNames()), isLive); len(down) > 0 {
		want = append(want, "not shown: "+strings.Join(down, ", ")+" (down)")
	}
	return append(r.table("VERSIONS "+key), r.look("VERSIONS ann").Notes...), want
}

func (r *observedRun) walTable() (got, want []string) {
	node := r.node()
	records, _ := r.s.Cluster().Records(node, 0)
	for _, v := range records[max(0, len(records)-8):] {
		want = append(want, row(v.Node, v.LSN, v.Range, v.Type, phrase.Txn(v.Txn), v.Synced, v.Forced, v.Detail,
			onlyIf(v.Uncommitted, "uncommitted")))
	}
	return r.table("WAL " + node + " 8"), want
}

func (r *observedRun) rangesTable() (got, want []string) {
	cluster := r.s.Cluster()
	for i, v := range cluster.RangeViews() {
		if cluster.Replicas() == 1 {
			want = append(want, row(v.Range, v.From, v.To, v.Node, v.Epoch))
			continue
		}
		g := cluster.Groups()[i]
		var nodes []string
		for _, replica := range g.Copies {
			nodes = append(nodes, replica.Node)
		}
		want = append(want, row(v.Range, v.From, v.To, onlyIf(g.Serves, g.Leader), v.Epoch, g.Term, strings.Join(nodes, ",")))
	}
	return r.table("RANGES"), want
}

func (r *observedRun) raftTables() (got, want []string) {
	cluster := r.s.Cluster()
	for _, g := range cluster.RaftViews("", 1000) {
		for _, v := range g.Replicas {
			var terms []string
			for _, e := range v.Log {
				terms = append(terms, fmt.Sprint(e.Term))
			}
			follows := g.Leader != "" && v.Role != view.RoleLeader && v.Role != view.RoleDown
			timer := onlyIf(v.Deadline != 0, time.Duration(v.Deadline-cluster.Now()).String())
			want = append(want, row(g.Range, v.Node, v.Role, v.Term, v.Commit, v.FirstIndex, strings.Join(terms, ","),
				onlyIf(v.Role != view.RoleLeader, v.Next), onlyIf(follows, v.Match), v.Votes, v.VotedFor, timer))
		}
	}
	for _, v := range cluster.ReplicaViews("") {
		want = append(want, row(v.Range, v.Node, v.Role, v.Term, v.Last, v.Committed))
	}
	return append(r.table("RAFT"), r.table("REPLICAS")...), want
}

func (r *observedRun) plainTables() (got, want []string) {
	cluster := r.s.Cluster()
	for _, v := range cluster.Messages() {
		want = append(want, row(v.Message, v.From, v.To, v.Kind, phrase.Txn(v.Txn), time.Duration(v.At).String()))
	}
	routes, _ := cluster.Routes("")
	for _, v := range routes {
		want = append(want, row(v.Node, v.Range, v.From, v.To, v.Target, v.Epoch, v.Stale))
	}
	for _, v := range cluster.Prepared() {
		want = append(want, row(v.Name, phrase.Txn(v.Txn), r.s.Owner(v.Txn), v.Coordinator))
	}
	for _, v := range cluster.Trace(3) {
		want = append(want, row(time.Duration(v.Time).String(), v.Node, v.Event, phrase.Txn(v.Txn), v.Detail))
	}
	return slices.Concat(r.table("MESSAGES"), r.table("ROUTES"), r.table("PREPARED"), r.table("TRACE 3")), want
}

func (r *observedRun) statusTable() (got, want []string) {
	id, _ := phrase.ParseTxn(r.own.Txn)
	if prepared := r.s.Cluster().Prepared(); len(prepared) > 0 {
		id = prepared[0].Txn
	}
	status, err := r.s.Cluster().Status(id)
	if err != nil {
		return nil, nil
	}
	hasCommitted := status.Outcome == view.OutcomeCommitted
	want = []string{row(status.Outcome, onlyIf(hasCommitted, status.CommitTS), hasCommitted && status.Phases >= 0)}
	for _, h := range status.Heuristics {
		want = append(want, map[bool]string{true: "committed", false: "aborted"}[h.Commit])
	}
	for i, v := range status.Records {
		isDown := slices.ContainsFunc(r.s.Cluster().NodeViews(), func(n view.Node) bool {
			return n.Node == v.Node && n.State == view.NodeDown
		})
		cells := []any{v.Node, v.Record}
		if status.Uncommitted != nil {
			cells = append(cells, onlyIf(slices.Contains(status.Uncommitted, i), "uncommitted"))
		}
		want = append(want, row(append(cells, onlyIf(isDown, "down"))...))
	}
	res := r.look("STATUS " + phrase.Txn(id))
	got = []string{row(res.Outcome, res.CommitTS, res.HasPhases)}
	return slices.Concat(got, res.HeuristicOutcomes, rowsOf(res)), want
}

func (r *observedRun) historyTable() (got, want []string) {
	txns := r.s.Cluster().History().Txns
	for _, txn := range txns {
		add := func(op, key, value string, isStale bool) {
			want = append(want, row(phrase.Txn(txn.ID), r.s.Owner(txn.ID), op, key, value, isStale, txn.Answer.String()))
		}
		for _, op := range txn.Ops {
			reads := op.Found
			if isWrite(op) {
				add("write", op.Key, valueOrNull(op.Value, op.Kind == engine.HistoryDelete), false)
			} else if op.Kind == engine.HistoryRead {
				reads = []engine.HistoryItem{{Key: op.Key, Value: op.Value, None: op.None, Version: op.From}}
			}
			for _, read := range reads {
				add("read", read.Key, valueOrNull(read.Value, read.None), isStaleRead(read, txn, txns))
			}
		}
	}
	return r.table("HISTORY"), want
}

func isWrite(op engine.HistoryOp) bool {
	return op.Kind == engine.HistoryWrite || op.Kind == engine.HistoryDelete
}

// isStaleRead reports whether another transaction has committed the next version before the reader ended.
func isStaleRead(read engine.HistoryItem, reader engine.HistoryTxn, all []engine.HistoryTxn) bool {
	var next engine.HistoryTxn
	for _, txn := range all {
		writes := slices.ContainsFunc(txn.Ops, func(op engine.HistoryOp) bool { return isWrite(op) && op.Key == read.Key })
		overwrites := writes && txn.Answer == engine.HistoryCommitted && txn.Commit > read.TS
		if overwrites && (next.ID == 0 || txn.Commit < next.Commit) {
			next = txn
		}
	}
	isByOther := next.ID != 0 && next.ID != reader.ID && read.Txn != reader.ID
	return isByOther && (reader.Ended == 0 || next.Ended < reader.Ended)
}

package admin

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session/internal/stmt"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// This file finds the statements that divide the keys of a one-phase commit, and keep the data.

// separation returns the statements that divide keys, which are in one range on the node holder, between two
// ranges. Without replicas, the second range moves to another node: to preferred, if possible. It returns nil
// for fewer than two keys, and if a lock on holder may make SPLIT fail.
func (a *Admin) separation(keys []string, holder, preferred string) []string {
	if locks, _ := a.cluster.LockViews(holder); len(keys) < 2 || len(locks) > 0 {
		return nil
	}
	key := slices.Max(keys)
	split := lang.CanonicalFor(lang.Split{Key: key}, a.names())
	target := a.otherNode(a.cluster.ActiveNodes(), holder, preferred)
	if a.replicated || target == "" {
		return []string{split}
	}
	return []string{split, "MOVE " + lang.Quote(key, "RANGE") + " TO " + target}
}

// leaderTransfer returns the statement that completes a separation on replicated ranges, whose halves both
// have the leader holder. It also returns the new leader: preferred, if possible. Both are "" if there is none.
func (a *Admin) leaderTransfer(keys []string, holder, preferred string) (statement, leader string) {
	if !a.replicated || len(keys) < 2 {
		return "", ""
	}
	key := slices.Max(keys)
	leader = a.otherNode(stmt.NodesOf(a.cluster.ReplicaViews(key)), holder, preferred)
	if leader == "" {
		return "", ""
	}
	return "LEAD " + lang.Quote(key, "RANGE") + " ON " + leader, leader
}

// otherNode returns one of nodes that holder can reach: preferred, if possible. It returns "" if there is none.
func (a *Admin) otherNode(nodes []string, holder, preferred string) (found string) {
	for _, node := range nodes {
		if node == holder || !a.cluster.Reaches(holder, node) {
			continue
		}
		if node == preferred {
			return node
		}
		found = cmp.Or(found, node)
	}
	return found
}

// remedyForOnePhase returns the line after which a commit of keys, which are in one range on the node holder,
// has a vote.
func (a *Admin) remedyForOnePhase(keys []string, holder string) string {
	// n1 coordinates, so its messages to itself would not show.
	preferred := a.name(2)
	statements := a.separation(keys, holder, preferred)
	if statements == nil {
		return "SET one-phase off"
	}
	if split := a.tableSplit(keys); split != "" {
		return split
	}
	if lead, _ := a.leaderTransfer(keys, holder, preferred); lead != "" {
		statements = append(statements, lead)
	}
	return strings.Join(statements, "; ")
}

// AdviseOnOnePhase returns a sentence on how to get a vote without SPREAD, for the latest one-phase commit of
// several keys in the trace.
func (a *Admin) AdviseOnOnePhase() string {
	for _, v := range slices.Backward(a.cluster.Trace(0)) {
		if v.MessageType() != view.MsgOnePhase || v.Payload.NumWrites < 2 {
			continue
		}
		var keys []string
		for _, w := range view.Items(v.Payload.Writes) {
			keys = append(keys, w.Key)
		}
		ranges := a.cluster.RangeViews()
		first, last := view.RangeOf(ranges, slices.Min(keys)), view.RangeOf(ranges, slices.Max(keys))
		if first != last {
			return "The keys are in different ranges by now, so repeat the transaction."
		}
		return "For a vote, repeat the transaction after " + a.remedyForOnePhase(keys, first.Node)
	}
	return "SPLIT and MOVE put keys on different nodes."
}

// tableSplit returns the ALTER TABLE that divides the rows among keys, or "" unless there are two of one table.
func (a *Admin) tableSplit(keys []string) string {
	var previous *schema.Table
	var previousValues string
	for _, key := range slices.Sorted(slices.Values(keys)) {
		table := a.Host.TableOf(key)
		if table == nil || !table.IsRowKey(key) {
			continue
		}
		values := keyLiterals(table, key)
		if values == "" {
			continue
		}
		isLaterRow := previous != nil && previous.Name == table.Name && values != previousValues
		// A name with a schema or a database is stored in another form than it is typed in.
		isPlainName := table.LocalName() == table.Name
		if isPlainName && isLaterRow {
			return "ALTER TABLE " + parse.QuoteName(table.Name) + " SPLIT AT VALUES (" + values + ");"
		}
		previous = table
		previousValues = values
	}
	return ""
}

// keyLiterals returns the primary key of a row as a list of SQL literals, or "" if its key does not preserve them.
func keyLiterals(table *schema.Table, key string) string {
	row := make(types.Row, len(table.Columns))
	if !schema.DecodeKey(table, key, row) {
		return ""
	}
	var literals []string
	for _, c := range table.Key.Columns {
		if row[c].IsNull() {
			return ""
		}
		literals = append(literals, row[c].Literal())
	}
	return strings.Join(literals, ", ")
}

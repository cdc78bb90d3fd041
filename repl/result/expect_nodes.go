package result

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
)

// This file compares the nodes of an expectation with those of a table, which has their chosen names.

// nodeColumns are the names of the columns whose cells are nodes, unless they hold data.
var nodeColumns = []string{"node", "coordinator", "source", "target", "from", "to", "copies", "voted_for"}

// holdsNodes reports whether the table has a column of nodes with the given name.
func (t *Table) holdsNodes(name string) bool {
	i := t.column(name)
	return i >= 0 && !t.Columns[i].Data && !t.Columns[i].SQL && slices.Contains(nodeColumns, t.Columns[i].Name)
}

// withNodesRespelled returns want with each name of a node in the case that the table has.
func (r *Result) withNodesRespelled(want lang.ExpectPairs) lang.ExpectPairs {
	if r.Names == "" || r.Rows == nil {
		return want
	}
	want = slices.Clone(want)
	for i, pair := range want {
		if r.Rows.holdsNodes(pair.Key) {
			want[i].Value = RespellNodes(pair.Value, r.Names)
		}
	}
	return want
}

// RespellNodes returns a node, or a list of them with commas, in the case of their chosen names.
func RespellNodes(value string, names nodename.Table) string {
	nodes := strings.Split(value, ",")
	for i, node := range nodes {
		if number, isChosen := names.Lookup(node); isChosen {
			nodes[i] = names.Name(number)
		}
	}
	return strings.Join(nodes, ",")
}

// CheckNodes returns why an expectation on the result could never match, or "". A column may end in !, as in
// a rubric.
func (r *Result) CheckNodes(st lang.Expect) (problem string) {
	if r.Names == "" || r.Rows == nil {
		return ""
	}
	return CheckNodePairs(st, r.Names, r.Rows.holdsNodes)
}

// CheckNodePairs returns a sentence on the first pair of an expectation that has the default name of a named
// node, as in node=n2, or "". holdsNodes selects the columns.
func CheckNodePairs(st lang.Expect, names nodename.Table, holdsNodes func(column string) bool) (problem string) {
	for _, alternative := range st.Alternatives {
		pairs, _ := alternative.(lang.ExpectPairs)
		for _, pair := range pairs {
			if !holdsNodes(strings.TrimSuffix(pair.Key, "!")) {
				continue
			}
			for node := range strings.SplitSeq(pair.Value, ",") {
				name := names.Chosen(names.Number(strings.ToLower(node)))
				if name != "" && !strings.EqualFold(name, node) {
					return fmt.Sprintf("%s=%s cannot be compared, because %s is called %s in this cluster: write %[4]s.",
						pair.Key, pair.Value, node, name)
				}
			}
		}
	}
	return ""
}

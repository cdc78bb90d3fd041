package exec

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/sql/bind"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// Where the keys of a table are placed. The cluster divides the key space into ranges (shards).
// Table t has its descriptor, or stored schema, at the key t, its rows under t/, its index entries
// under t@, and its uniqueness keys and sequences under t#.

// Cluster describes the placement of keys and the commit settings.
type Cluster struct {
	Ranges   []engine.RangeView // nil on PostgreSQL and etcd
	Live     []string
	Home     string // the coordinator
	Protocol string
	OnePhase bool
	Replicas int
}

// rangesOf returns the indexes of the ranges that overlap a span.
func (c *Cluster) rangesOf(s schema.Span) (list []int) {
	for i, r := range c.Ranges {
		if (r.To == "" || s.From < r.To) && (r.From <= s.From || r.From < s.To) {
			list = append(list, i)
		}
	}
	return list
}

// Cut is a range split: a new range starts at Key, on Node. If Node is "", it stays on the key's
// current node.
type Cut struct{ Key, Node string }

// Cuts returns the splits that spread a new table with a TEXT key over the nodes. letters has the
// split keys of the cluster's initial ranges; the table's rows are divided at the same values. The
// splits are in descending key order, so each range that moves is empty. A table that already spans
// several ranges is left alone.
func (c *Cluster) Cuts(st *parse.Statement, nodes, letters []string) []Cut {
	t, err := schema.New(st, false)
	if err != nil || !hasTextKey(t) || len(nodes) == 1 {
		return nil
	}
	rows := schema.PrefixSpan(t.Name + "/")
	current := c.rangesOf(rows)
	if len(current) != 1 {
		return nil
	}
	if letters == nil || strings.Contains(strings.Join(letters, ""), "/") {
		letters = engine.EvenSplits(len(nodes))
	}
	var cuts []Cut
	home := c.Ranges[current[0]]
	if home.To != rows.To {
		cuts = append(cuts, Cut{Key: rows.To})
	}
	for i, letter := range slices.Backward(letters) {
		cuts = append(cuts, Cut{rows.From + letter, nodes[i+1]})
	}
	if home.Node != nodes[0] && home.From != rows.From {
		cuts = append(cuts, Cut{rows.From, nodes[0]})
	}
	return cuts
}

func hasTextKey(t *schema.Table) bool {
	return t.HasKey() && t.Columns[t.Key.Columns[0]].Type.IsString()
}

// Spread returns the splits that put a new table of the postgres dialect, with its descriptor and
// its indexes, into one range on the given node. isUsed reports whether any key has the prefix.
func (c *Cluster) Spread(table, node string, isUsed func(prefix string) bool) (cuts []Cut) {
	all := schema.Span{From: table, To: schema.PrefixEnd(table + "@")}
	if isUsed(table) { // a table t1 sorts between t/ and t@, so leave the indexes out
		all.To = schema.PrefixEnd(table + "/")
	}
	current := c.rangesOf(all)
	first, last := c.Ranges[current[0]], c.Ranges[current[len(current)-1]]
	if len(current) > 1 || first.Node == node || first.From == table {
		return nil
	}
	if last.To != all.To {
		cuts = append(cuts, Cut{Key: all.To})
	}
	return append(cuts, Cut{table, node})
}

// Splits reports whether the job is ALTER TABLE ... SPLIT AT, which is not a transaction.
func (j *Job) Splits() bool {
	st := j.Statement
	return st != nil && st.Kind == parse.AlterTable && !st.Explain && len(st.Actions) == 1 &&
		st.Actions[0].Kind == parse.ActionSplit
}

// SplitKeys returns the keys at which a job for which Splits is true cuts its table, in order.
func SplitKeys(j Job) (keys []string, _ error) {
	r := inspect(j)
	t, err := r.names().Table(j.Statement.Table)
	if err != nil {
		return nil, err
	}
	for _, row := range j.Statement.Actions[0].Rows {
		if len(row) > len(t.Key.Columns) || slices.Contains(row, nil) {
			return nil, sqlerr.New(sqlerr.SyntaxError,
				"SPLIT AT takes values of the primary key (%s)", t.ColumnList(t.Key.Columns))
		}
		key := t.Key.Prefix()
		for n, e := range row {
			value, err := bind.Conversion(e, nil, &t.Columns[t.Key.Columns[n]], r.Env, r.names())
			if err != nil {
				return nil, err
			}
			v := r.eval(value)
			if v.Type == types.Null {
				r.fail(sqlerr.New(sqlerr.InvalidParameter, "SPLIT AT cannot take NULL"))
			}
			key = schema.WithPart(key, v, t.IsLastPart(&t.Key, n))
		}
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys, r.err
}

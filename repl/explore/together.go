package explore

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/saga"
)

// With Options.Together, the report lists each combination of results and final values that one run can have.
// The combinations are collected from the terminal states. A reduced search normally forgets past results, and
// then keeps only one of the runs that lead to a state. So this option makes the results a part of the state.

// role says how a statement takes part in a combination.
type role uint8

const (
	// omitted is the role of BEGIN, ROLLBACK, a fault, and a blind write or LOCK inside a transaction. The
	// failure of such a write shows in the result of its COMMIT.
	omitted role = iota
	// listedIfVaries is the role of a statement whose outcome no COMMIT has, such as an autocommit write.
	listedIfVaries
	// listed is the role of a read and of a COMMIT.
	listed
)

// assignRoles sets the role of each statement of the thread.
func (t *thread) assignRoles() {
	isOpen := false
	for i := range t.stmts {
		st := &t.stmts[i]
		switch st.Node.(type) {
		case lang.Commit, lang.Incr:
			st.role = listed
		case lang.Put, lang.Delete, lang.MSet, lang.Lock:
			if !isOpen {
				st.role = listedIfVaries
			}
		default:
			row := lang.RowOf(st.Node)
			if st.isRead() {
				st.role = listed
			} else if row.Does.Has(trait.Transactional|trait.Ends) || row.Group == lang.GroupSaga {
				st.role = listedIfVaries
			}
		}
		isOpen = lang.BoundaryOf(st.Node).IsOpenAfter(isOpen)
	}
}

// isRead reports whether the statement returns data and writes none.
func (st *step) isRead() bool {
	does := lang.RowOf(st.Node).Does
	_, isLock := st.Node.(lang.Lock)
	return does.Has(trait.Transactional) && does.Has(trait.Steps) && !does.Has(trait.Writes) && !isLock
}

// appendResults appends the results of a thread that belong to a combination.
func (t *threadState) appendResults(b []byte, stmts []step) []byte {
	for k, result := range t.results {
		if stmts[k].role != omitted {
			b = append(append(b, 0), result...)
		}
	}
	return b
}

// combination is the results and the data of a terminal state.
type combination struct {
	results outcome // by thread and statement; "" for an omitted statement
	final   finalValues
	// hiddenKeys has the written keys that the script's own faults have made unavailable.
	hiddenKeys []string
}

// key identifies the combination.
func (c *combination) key() string {
	return fmt.Sprintf("%q %q %q", c.results, c.final.values, c.final.unavailable)
}

// combination returns the combination of the current state, which is terminal.
func (run *runner) combination() *combination {
	c := &combination{final: finalValuesOf(run.cluster)}
	// After a crash by the search, another terminal state has the node's keys.
	if c.final.unavailable != nil && (run.program.hasTrait(trait.CrashesNode) || run.program.hasOwnFaults()) {
		c.hiddenKeys = slices.DeleteFunc(writtenKeys(run.cluster.History()), func(key string) bool {
			return isBookkeeping(key) || c.final.valueOf(key) != errcode.Unavailable
		})
	}
	for i, results := range run.outcome() {
		stmts := run.program.threads[i].stmts
		row := make([]string, len(stmts))
		for k := range stmts {
			switch {
			case stmts[k].role == omitted:
			case k >= len(results):
				row[k] = notRun
			case results[k] == "": // a ROLLBACK could not cancel it
				row[k] = waits
			default:
				row[k] = results[k]
			}
		}
		c.results = append(c.results, row)
	}
	return c
}

// writtenKeys returns the key of each write in a history.
func writtenKeys(h *engine.History) (keys []string) {
	for _, txn := range h.Txns {
		for _, op := range txn.Ops {
			if op.Kind == engine.HistoryWrite {
				keys = append(keys, op.Key)
			}
		}
	}
	return keys
}

// addCombination records a combination and where it was first found.
func (s *search) addCombination(c *combination, w witness) {
	g := goal{combinationKey: c.key()}
	if _, isKnown := s.combinations[g.combinationKey]; !isKnown {
		e := s.newExample(g, w)
		e.combination = c
		s.combinations[g.combinationKey] = e
		s.reach(g, w)
	}
}

// What the report shows for a key that has no final value.
const (
	noValue = "NIL"
	inDoubt = "in doubt" // a transaction in doubt has written the key
)

// finalValues is the committed data of a cluster.
type finalValues struct {
	values map[string]string // as the report shows them
	// unavailable has the bounds of the ranges that no node serves.
	unavailable [][2]string
}

// valueOf returns the value of a key, as the report shows it.
func (f finalValues) valueOf(key string) string {
	if value, isKnown := f.values[key]; isKnown {
		return value
	}
	hasKey := func(bounds [2]string) bool { return bounds[0] <= key && (bounds[1] == "" || key < bounds[1]) }
	if slices.ContainsFunc(f.unavailable, hasKey) {
		return errcode.Unavailable
	}
	return noValue
}

func (f finalValues) equal(other finalValues) bool {
	return maps.Equal(f.values, other.values) && slices.Equal(f.unavailable, other.unavailable)
}

func finalValuesOf(c *engine.Cluster) finalValues {
	f := finalValues{values: map[string]string{}}
	for _, v := range c.VersionViews("") { // oldest first
		if !isBookkeeping(v.Key) {
			f.values[v.Key] = formatValue(v.Value, v.Deleted)
		}
	}
	f.addIntents(c)
	live, groups := c.LiveNodes(), c.Groups()
	for _, r := range c.RangeViews() {
		lacksLeader := func(g engine.GroupView) bool { return g.Range == r.Range && !g.Serves }
		if !slices.Contains(live, r.Node) || slices.ContainsFunc(groups, lacksLeader) {
			f.unavailable = append(f.unavailable, [2]string{r.From, r.To})
		}
	}
	return f
}

// addIntents updates the keys that have an intent. A Percolator lock stays until a request meets it, so its key
// gets the value that such a request would find.
func (f finalValues) addIntents(c *engine.Cluster) {
	decisions := map[uint64]string{}
	for _, l := range c.PercolatorLocks() {
		decisions[l.Txn] = l.Decision
	}
	locks, _ := c.LockViews("")
	for _, l := range locks {
		if l.Mode != view.LockIntent || isBookkeeping(l.Key) {
			continue
		}
		switch decisions[l.Txn] {
		case view.DecisionCommit:
			keys, _ := c.Tooling().KeysByName(l.Node, []string{l.Key})
			f.values[l.Key] = formatValue(keys[0].Value, keys[0].Deleted)
		case view.DecisionAbort, view.DecisionUndecided:
		default:
			f.values[l.Key] = inDoubt
		}
	}
}

// isBookkeeping reports whether a key holds the record of a saga or the offset of a service. Those contain times
// and timestamps, which a search does not tell apart.
func isBookkeeping(key string) bool {
	return strings.HasPrefix(key, saga.Key("")) || strings.HasPrefix(key, "when/")
}

func formatValue(value string, isDeleted bool) string {
	if isDeleted {
		return noValue
	}
	return lang.Quote(value, noValue, errcode.Unavailable)
}

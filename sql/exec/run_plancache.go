package exec

import (
	"slices"
	"sync"
	"time"

	"conclave/engine/tooling"
	"conclave/sql/bind"
	"conclave/sql/parse"
	"conclave/sql/plan"
	"conclave/sql/types"
)

// PlanCache holds the plans of recent statements by their parse.Shape, so that a statement that
// repeats with other literals is neither bound nor planned again.
//
// A cached plan runs the same key operations as a new one, and gives the same results and errors.
// The cache is therefore no part of the state that BACK and EXPLORE restore.
type PlanCache struct {
	plans func() *plans // a function, because snapshots do not traverse closures
}

// NewPlanCache returns an empty cache.
func NewPlanCache() *PlanCache {
	return &PlanCache{sync.OnceValue(func() *plans { return new(plans) })}
}

// plans is the contents of a PlanCache.
type plans struct {
	entries [64]*cachedPlan // immutable; filled from the start, and then replaced in turn
	added   int

	prepared map[preparedKey]*preparedPlan
}

// cachedPlan is a plan in which the open literals of a shape are parameters.
type cachedPlan struct {
	shape    parse.Shape
	literals []bind.Literal // by parameter
	plan     plan.Plan
	env      envKey
}

// envKey is the part of a builtin.Env on which the binding of a cached plan depends.
type envKey struct {
	isPostgres   bool
	hasFunctions bool // it can hide built-in functions
	zone         *time.Location
}

func (r *Executor) envKey() envKey {
	return envKey{r.Env.Postgres, r.Env.Functions != nil, r.Env.Zone}
}

// maySharePlan reports whether the statement has a shape, and its transaction has no uncommitted
// label of an enum, which only the binder would refuse.
func (r *Executor) maySharePlan() bool {
	_, hasShape := parse.NewShape(r.Statement)
	return hasShape && !r.Txn.HasAddedLabels()
}

// newPlan plans a statement that has just been bound.
func (r *Executor) newPlan(bound *bind.Statement) plan.Plan {
	p := plan.Build(bound, !r.Catalog.Shared)
	p.Allocation = &tooling.Allocation{Bytes: parse.EstimateMemory(r.Statement.Source)}
	return p
}

// planCache returns the cache in which the statement's plan can be kept, or nil.
func (r *Executor) planCache() *plans {
	if r.Plans == nil || !r.maySharePlan() || r.Statement.Explain || r.Statement.Params > 0 ||
		r.Call != nil && len(r.Call.Prepared.Params) > 0 {
		return nil
	}
	return r.Plans.plans()
}

// find returns the index of the entry with the shape of the statement, or -1.
func (c *plans) find(r *Executor) int {
	env := r.envKey()
	return slices.IndexFunc(c.entries[:min(c.added, len(c.entries))], func(e *cachedPlan) bool {
		return e.env == env && e.shape.Matches(r.Statement)
	})
}

// lookUp sets r.cached and r.args if the statement can use a cached plan. It asks for the tables in
// the same order as the binder, and so can halt the run to read a schema.
func (c *plans) lookUp(r *Executor) bool {
	i := c.find(r)
	if i < 0 {
		return false
	}
	e, args := c.entries[i], r.inline.args[:0]
	for _, l := range e.literals {
		v, ok := l.Convert(e.shape.Literal(r.Statement, l.Index), r.Env.Zone)
		if !ok {
			return false
		}
		args = append(args, v)
	}
	if !r.names().sees(e.plan.Statement, true) {
		return false
	}
	r.cached, r.args = e, args
	return true
}

// add plans a statement that has just been bound, and sets r.cached and r.args. It does nothing and
// returns false if the plan cannot be shared.
func (c *plans) add(r *Executor, bound *bind.Statement) bool {
	shape, ok := parse.NewShape(r.Statement)
	if !ok || bound.IsPrivate {
		return false
	}
	e := &cachedPlan{shape: shape, env: r.envKey()}
	e.literals, r.args = bind.Parameterize(bound, r.Statement, &e.shape)
	e.plan, r.cached = r.newPlan(bound), e
	i := c.find(r) // an entry for an earlier schema is replaced
	if i < 0 {
		i = c.added % len(c.entries)
		c.added++
	}
	c.entries[i] = e
	return true
}

// position returns the position of e in the statement. A cached plan has the positions of the
// statement for which it was made.
func (r *Executor) position(e *bind.Expr) parse.Pos {
	if r.cached != nil {
		return r.cached.shape.Position(r.Statement, e.Source)
	}
	return e.Pos()
}

// Many drivers prepare a statement anew each time that they run it. Its text then repeats exactly.

// maxPreparedPlans is the number of such plans at which all are dropped.
const maxPreparedPlans = 256

type preparedKey struct {
	text string
	env  envKey
}

// preparedPlan is the plan that Describe has made for a statement.
type preparedPlan struct {
	tree     *parse.Statement
	declared []types.Type // the types that the client has given its parameters
	plan     plan.Plan
}

// findPrepared returns an earlier plan of the statement, which may be outdated, or nil. c may be
// nil.
func (c *PlanCache) findPrepared(r *Executor, declared []types.Type) *preparedPlan {
	if c == nil || !r.maySharePlan() {
		return nil
	}
	p := c.plans().prepared[preparedKey{r.Statement.Text, r.envKey()}]
	if p == nil || !slices.Equal(p.declared, declared) {
		return nil
	}
	// The text is canonical, but errors give positions in the text as it was typed.
	hasSamePos := func(a, b *parse.Expr) bool { return a.Pos == b.Pos }
	if !slices.EqualFunc(p.tree.Nodes, r.Statement.Nodes, hasSamePos) {
		return nil
	}
	return p
}

// addPrepared keeps r.plan, if it can be shared. c may be nil.
func (c *PlanCache) addPrepared(r *Executor, declared []types.Type) {
	if c == nil || !r.maySharePlan() || r.plan.IsPrivate {
		return
	}
	all := c.plans()
	if all.prepared == nil || len(all.prepared) == maxPreparedPlans {
		all.prepared = map[preparedKey]*preparedPlan{}
	}
	key := preparedKey{r.Statement.Text, r.envKey()}
	all.prepared[key] = &preparedPlan{tree: r.Statement, declared: declared, plan: r.plan}
}

package txns

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/cycles"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/util/draw/timeline"
)

// edge is an edge of a cycle, between two steps.
type edge struct {
	from, to    *step
	label, text string
}

// findCycle returns a dependency cycle among the committed transactions of a group, or else the
// wait-for cycle of its latest deadlock, with a sentence that names it.
func (r *Run) findCycle(group []*txn) (title string, edges []edge) {
	if title, edges = r.dependencyCycle(group); edges != nil {
		return title, edges
	}
	for _, victim := range slices.Backward(group) {
		if edges = waitForCycle(group, victim); edges != nil {
			return "A deadlock, with " + victim.name + " as its victim:", edges
		}
	}
	return "", nil
}

// check returns the anomalies of txns under strict serializability, whatever levels they have.
func (r *Run) check(txns []*txn) []engine.Anomaly {
	if r.history == nil || len(txns) < 2 {
		return nil
	}
	h := &engine.History{Partial: true, Installs: r.history.Installs}
	for _, t := range txns {
		if t.recorded != nil {
			h.Txns = append(h.Txns, *t.recorded)
		}
	}
	slices.SortStableFunc(h.Txns, func(a, b engine.HistoryTxn) int { return cmp.Compare(a.ID, b.ID) })
	if r.installs != nil {
		h.Installs = r.installs.of(h.Txns)
	}
	return engine.CheckHistory(h, engine.CheckStrictSerializable)
}

// The kinds of edge that are not dependencies on a key.
const (
	realTime       = "before" // to a transaction that began after this one had ended
	timestampOrder = "ts"     // between a snapshot and a commit, in the order of their timestamps
)

// reaches returns, for some transactions, the start of a later one that is drawn with it although
// they need not overlap: one that follows it in an anomaly, retries it, or waits for it
// after its client has had a reply.
func (r *Run) reaches() map[*txn]uint64 {
	starts := map[*txn]uint64{}
	link := func(from, to *txn) {
		if from != nil && to != nil {
			starts[from] = max(starts[from], to.began)
		}
	}
	for _, a := range r.check(r.txns) {
		for _, e := range a.Edges {
			if e.Label == realTime || e.Label == timestampOrder {
				link(r.byID[e.From], r.byID[e.To])
			}
		}
	}
	for _, t := range r.txns {
		link(t.retryOf, t)
	}
	for _, s := range r.steps {
		for _, id := range s.blockers {
			link(r.byID[id], s.txn)
		}
	}
	return starts
}

// dependencyCycle returns the first anomaly of the group whose edges can all be drawn.
func (r *Run) dependencyCycle(group []*txn) (title string, edges []edge) {
	for _, a := range r.check(group) {
		verdict, name := "Not serializable: ", AnomalyName(a)
		edges = nil
		for _, e := range a.Edges {
			kind, key := e.Label, e.Key
			if key != "" {
				kind = e.Kind.String()
			}
			fromKey, toKey := key, key
			if e.Kind == cycles.WR {
				toKey = engine.ReadKey(e)
			} else {
				fromKey = engine.ReadKey(e)
			}
			from, to := r.byID[e.From].source(kind, fromKey), r.byID[e.To].target(kind, toKey)
			if from == nil || to == nil {
				break
			}
			switch {
			case kind == realTime:
				verdict, kind = "Not strictly serializable: ", "rt"
			case kind == timestampOrder && from.txn.isInSnapshotOf(to.txn):
				from, to = from.txn.source(realTime, ""), to.txn.target(realTime, "")
			case kind == "rw" && from.hasMissed(key):
				name = a.Name + " (a phantom)"
			case kind == "rw" && a.Name == "G-single" && from.txn.hasWrittenKey(key):
				name = a.Name + " (lost update)"
			}
			edges = append(edges, edge{from, to, kind, lang.Escape(e.Explain(r.names.Short))})
		}
		if len(edges) > 1 && len(edges) == len(a.Edges) {
			return verdict + name + ".", edges
		}
	}
	return "", nil
}

// AnomalyName returns the name of an anomaly with the common name that fits its cycle, such as
// "G-single (lost update)".
func AnomalyName(a engine.Anomaly) string {
	common := verdict.AnomalyName(&a)
	if common == "" {
		return a.Name
	}
	return a.Name + " (" + common + ")"
}

// hasWrittenKey reports whether t has written a key.
func (t *txn) hasWrittenKey(key string) bool {
	return slices.ContainsFunc(t.steps, func(s *step) bool {
		return s.request != nil && s.request.writes() && s.request.key == key
	})
}

// isInSnapshotOf reports whether t committed at or below the snapshot of other.
func (t *txn) isInSnapshotOf(other *txn) bool {
	return t.recorded != nil && other.recorded != nil && t.recorded.Commit != 0 &&
		t.recorded.Commit <= other.recorded.Start
}

// source returns the step at which a dependency of the given kind leaves t, or nil. t may be nil.
func (t *txn) source(kind, key string) *step {
	switch {
	case t == nil || len(t.steps) == 0:
		return nil
	case kind == timestampOrder:
		return t.steps[0]
	case kind == realTime:
		return t.steps[len(t.steps)-1]
	case kind == "rw":
		return t.firstRead(key)
	}
	return t.lastWrite(key)
}

// target returns the step at which a dependency of the given kind reaches t, or nil. t may be nil.
func (t *txn) target(kind, key string) *step {
	switch {
	case t == nil || len(t.steps) == 0:
		return nil
	case kind == timestampOrder:
		return t.steps[len(t.steps)-1]
	case kind == realTime:
		return t.steps[0]
	case kind == "wr":
		return t.lastRead(key)
	}
	return t.lastWrite(key)
}

// hasRead reports whether the step is a statement that has read key.
func (s *step) hasRead(key string) bool {
	q := s.request
	if q == nil || s.Kind == timeline.Wait {
		return false
	}
	readsKey := q.reads() && q.key == key
	scansKey := q.scan != nil && q.scan.Range.Contains(key)
	isOfKey := func(op engine.HistoryOp) bool { return op.Key == key }
	return readsKey || scansKey || slices.ContainsFunc(q.batch, isOfKey)
}

// hasMissed reports whether the step is a scan that did not return key.
func (s *step) hasMissed(key string) bool {
	return s.request != nil && s.request.scan != nil && !slices.ContainsFunc(s.request.scan.Found,
		func(item engine.HistoryItem) bool { return item.Key == key })
}

func (t *txn) firstRead(key string) *step {
	if i := slices.IndexFunc(t.steps, func(s *step) bool { return s.hasRead(key) }); i >= 0 {
		return t.steps[i]
	}
	return nil
}

func (t *txn) lastRead(key string) *step {
	return t.last(func(s *step) bool { return s.hasRead(key) })
}

func (t *txn) lastWrite(key string) *step {
	return t.last(func(s *step) bool {
		q := s.request
		return q != nil && q.writes() && q.key == key &&
			s.Kind != timeline.Wait && s.Kind != timeline.Failure
	})
}

// last returns the last step that matches, or nil.
func (t *txn) last(matches func(*step) bool) *step {
	for _, s := range slices.Backward(t.steps) {
		if matches(s) {
			return s
		}
	}
	return nil
}

// waitForCycle returns the edges of the deadlock that aborted victim, or nil. Each leads from a
// wait to the statement by which the next transaction took the key.
func waitForCycle(group []*txn, victim *txn) (edges []edge) {
	if len(victim.cycle) == 0 {
		return nil
	}
	find := func(id uint64) *txn {
		if i := slices.IndexFunc(group, func(t *txn) bool { return t.id == id }); i >= 0 {
			return group[i]
		}
		return new(txn)
	}
	for i, id := range victim.cycle {
		next := victim.cycle[(i+1)%len(victim.cycle)]
		wait := find(id).last(func(s *step) bool {
			return s.Kind == timeline.Wait && s.waitsAt != "" && s.seq < victim.ended
		})
		if wait == nil {
			return nil
		}
		holder, key := find(next), wait.waitsAt
		took := slices.IndexFunc(holder.steps, func(s *step) bool {
			return s.hasRead(key) || s.request != nil && s.request.key == key
		})
		if took < 0 {
			return nil
		}
		text := wait.txn.name + " waits for " + holder.name + " at " + lang.Quote(key)
		edges = append(edges, edge{wait, holder.steps[took], "wait", text})
	}
	return edges
}

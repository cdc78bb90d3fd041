package history

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/diagnose"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/trace"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol/nodename"
)

// A history, the input of CHECK, has two halves. The clients' half is each transaction's operations
// and results (txnlog.go). The nodes' half is what really happened: the decisions that nodes
// logged, the versions that they installed, and the final contents of each range. This file
// assembles the nodes' half from the trace.DecisionLog and the live replicas.

// sink receives the node-side part of a history, after the clients' transactions and in the order
// of its methods. It is a check.Checker or a historyBuilder. An argument is valid only during the
// call.
type sink interface {
	SetCommitTS(id, ts uint64)
	AddInstall(*check.Install)
	Retimestamp(install int, ts uint64)
	AddDecision(check.Decision)
	AddRange(*check.Range)
	AddVersion(*check.Item)
}

// Export returns the history so far, or nil if none is recorded.
func (st *Store) Export() *check.History {
	if st.recorder == nil {
		return nil
	}
	h := &check.History{Partial: st.hasPriorVersions(), Txns: make([]check.Txn, 0, st.recorder.count)}
	st.recorder.each(func(t *check.Txn) { h.Txns = append(h.Txns, *t) }, nil)
	if !st.exportNodes(historyBuilder{h, st.Reserved}) {
		return nil
	}
	return h
}

// NewChecker returns a checker loaded with the history so far, or nil if none is recorded. It needs
// much less memory than Export.
func (st *Store) NewChecker() *check.Checker {
	if st.recorder == nil {
		return nil
	}
	checker := check.NewChecker(st.recorder.count, st.hasPriorVersions())
	checker.CancelWhen(st.Cancelled)
	if dropped := st.recorder.dropped; dropped != nil {
		checker.Continue(dropped.findings)
	}
	st.recorder.each(checker.AddTxn, make([]check.Op, 0, 8))
	if !st.exportNodes(checker) {
		return nil
	}
	return checker
}

// Span returns the number of transactions in the history, the ID of the first, and whether earlier
// ones are missing.
func (st *Store) Span() (txns int, first uint64, partial bool) {
	if st.recorder == nil {
		return 0, 0, false
	}
	first = uint64(st.Reserved.ID(base.TxnID(st.recorder.first)))
	return st.recorder.count, first, st.recorder.partial
}

// historyBuilder is a sink that fills in a check.History.
type historyBuilder struct {
	*check.History
	reserved base.ReservedIDs
}

func (b historyBuilder) serial(id uint64) uint64 {
	return uint64(b.reserved.Serial(base.TxnID(id)))
}

func (b historyBuilder) AddInstall(v *check.Install)        { b.Installs = append(b.Installs, *v) }
func (b historyBuilder) Retimestamp(install int, ts uint64) { b.Installs[install].TS = ts }
func (b historyBuilder) AddDecision(d check.Decision)       { b.Decisions = append(b.Decisions, d) }
func (b historyBuilder) AddRange(r *check.Range)            { b.State = append(b.State, *r) }

func (b historyBuilder) SetCommitTS(id, ts uint64) {
	// A transaction that is older than the history is ignored.
	if len(b.Txns) > 0 && b.serial(id) >= b.serial(b.Txns[0].ID) {
		b.Txns[b.serial(id)-b.serial(b.Txns[0].ID)].Commit = ts
	}
}

func (b historyBuilder) AddVersion(v *check.Item) {
	last := &b.State[len(b.State)-1]
	last.Versions = append(last.Versions, *v)
}

func (st *Store) exportNodes(out sink) (isComplete bool) {
	if !exportLog(st.World.DecisionLog, st.World.Shared.Names, st.omitsRule(), out, st.Cancelled) {
		return false
	}
	for _, d := range st.World.Shared.Directory.All() {
		st.exportRange(out, d)
	}
	return true
}

// exportLog sends the decisions and the installed versions of a decision log to out.
// cancelled may be nil.
func exportLog(
	log *trace.DecisionLog, names nodename.Table, omitsRule bool, out sink, cancelled func() bool,
) (isComplete bool) {
	const pollEvery = 1024
	if omitsRule {
		sorter := &installSorter{sink: out}
		defer sorter.flush()
		out = sorter
	}
	logs := logReader{
		names: names, omitsRule: omitsRule, out: out,
		prepared: map[txnRange]*wal.Prepared{}, heuristic: map[txnRange]bool{},
		sinceHeuristic: map[string][]installRef{}, awaitingTS: map[base.TxnID]bool{},
	}
	for i := log.First(); i < log.End(); i++ {
		if i%pollEvery == 0 && cancelled != nil && cancelled() {
			return false
		}
		logs.read(log.At(i))
	}
	return true
}

// AppendState appends an encoding of everything that Export depends on. Equal encodings imply equal
// histories. A zero byte ends each list.
func (st *Store) AppendState(b []byte) []byte {
	if st.recorder == nil {
		return b
	}
	st.recorder.each(func(t *check.Txn) {
		untimed := *t
		untimed.Began, untimed.Ended = 0, 0 // only the strict levels use them
		b = packTxn(codec.AppendUint(b, t.ID), &untimed, 0)
	}, nil)
	b = st.World.Shared.Directory.AppendState(st.World.DecisionLog.AppendTo(b))
	for _, n := range st.World.Nodes[1:] {
		b = append(b, byte(n.State))
		for r := range n.CommittedStates {
			b = codec.AppendUint(codec.AppendString(b, r.Span.Lo), uint64(r.GCThreshold()))
			for _, t := range r.InDoubt() {
				b = codec.AppendUint(b, uint64(t.Txn))
			}
			b = append(b, 0)
			r.Versions(r.Span, func(key string, v base.Version) {
				b = codec.AppendString(codec.AppendString(b, key), v.Value.Data)
				b = codec.AppendUint(codec.AppendBool(b, v.Value.Tombstone), uint64(v.Txn))
				b = codec.AppendUint(b, uint64(v.TS))
			})
			b = append(b, 0)
		}
	}
	return b
}

// exportRange sends the final state of a range to out. If its replicas have diverged, it uses a
// replica that has lost data, whichever one is the leader.
func (st *Store) exportRange(out sink, d ranges.Descriptor) {
	v := check.Range{Lo: d.Span.Lo, Hi: d.Span.Hi, Node: st.World.Name(d.Node), Down: true}
	r := st.World.CommittedState(d.ID)
	if diverged := st.World.DivergedState(d.ID); diverged != nil {
		r, v.Node = diverged, st.World.Name(diverged.Node)
	}
	if r == nil {
		// A running node that has lost the range has lost all its versions.
		v.Down = !diagnose.HasLostRange(st.World, d.ID)
		out.AddRange(&v)
		return
	}
	v.Down, v.Cut = false, uint64(r.GCThreshold()) // older versions may be missing
	for _, t := range r.InDoubt() {
		v.InDoubt = append(v.InDoubt, uint64(t.Txn))
	}
	out.AddRange(&v)
	var item check.Item
	// After a lost SPLIT, r still has keys that no request can reach.
	r.Versions(d.Span, func(key string, version base.Version) {
		item = itemOf(key, version)
		out.AddVersion(&item)
	})
}

func itemOf(key string, v base.Version) check.Item {
	return check.Item{
		Key: key, Value: v.Value.Data, None: v.Value.Tombstone,
		Txn: uint64(v.Txn), TS: uint64(v.TS),
	}
}

// logReader derives installed versions and decisions from log records. It also finds the commit
// timestamps of transactions whose clients never learned the outcome.
//
// A heuristic decision is an operator's commit or abort of an in-doubt transaction on one node
// (RESOLVE). The real decision is logged there later, and may differ.
type logReader struct {
	names          nodename.Table
	omitsRule      bool // the cluster has SET without
	out            sink
	prepared       map[txnRange]*wal.Prepared // transactions not yet finished on that range
	heuristic      map[txnRange]bool          // those that got a heuristic decision there
	awaitingTS     map[base.TxnID]bool        // may commit without the coordinator; no timestamp yet
	install        check.Install              // reused for each call of AddInstall
	installs       int                        // number of installs so far
	sinceHeuristic map[string][]installRef    // per key: the installs since a heuristic commit
}

// installRef identifies an installed version by the index of its Install.
type installRef struct {
	install int
	txn, ts uint64
}

// txnRange identifies a transaction at one of its participants.
type txnRange struct {
	txn base.TxnID
	rng base.RangeID
}

// mayLackDecision reports whether a participant can commit without a decision in the log of the
// coordinator: under three-phase commit, or for want of a rule.
func (r *logReader) mayLackDecision(p *wal.Prepared) bool {
	return r.omitsRule || p.Protocol.Describe().CanTerminate
}

func (r *logReader) read(e trace.Entry) {
	key := txnRange{e.Record.TxnID(), e.Record.RangeID()}
	switch rec := e.Record.(type) {
	case *wal.Prepared:
		r.prepared[key] = rec
		if r.mayLackDecision(rec) {
			r.awaitingTS[rec.Txn] = true
		}
	case *wal.AnchorCommit: // of a Percolator primary: the decision, and its own commit
		r.read(trace.Entry{Position: e.Position, Record: rec.Commit()})
		r.read(trace.Entry{Position: e.Position, Record: &rec.Committed})
	case *wal.Commit: // the coordinator's decision
		delete(r.awaitingTS, rec.Txn)
		r.addDecision(e, check.Decision{Commit: true})
		r.out.SetCommitTS(uint64(rec.Txn), uint64(rec.CommitTS))
	case *wal.Abort:
		r.addDecision(e, check.Decision{Commit: false})
	case *wal.Aborted:
		r.addDecision(e, check.Decision{Commit: false, Guess: rec.Heuristic})
		r.heuristic[key] = r.heuristic[key] || rec.Heuristic
		if !rec.Heuristic {
			delete(r.prepared, key)
		}
	case *wal.Committed: // a participant installs the writes
		writes := rec.Writes
		if p := r.prepared[key]; !rec.OnePhase && p != nil {
			writes = p.Writes
		}
		switch {
		case rec.Heuristic:
			r.addDecision(e, check.Decision{Commit: true, Guess: true})
			r.heuristic[key] = true
		case r.heuristic[key]:
			// This is the real decision, after a heuristic one (rule D7).
			r.addDecision(e, check.Decision{Commit: true})
			for _, w := range writes {
				r.retimestamp(w.Key, uint64(rec.Txn), uint64(rec.CommitTS))
			}
			return
		case rec.OnePhase:
			r.out.SetCommitTS(uint64(rec.Txn), uint64(rec.CommitTS))
		default:
			if p := r.prepared[key]; p != nil && r.mayLackDecision(p) {
				r.addDecision(e, check.Decision{Commit: true})
			}
			if r.awaitingTS[rec.Txn] { // committed before or without the coordinator (rule H4)
				delete(r.awaitingTS, rec.Txn)
				r.out.SetCommitTS(uint64(rec.Txn), uint64(rec.CommitTS))
			}
			delete(r.prepared, key)
		}
		for _, w := range writes {
			v := base.Version{TS: rec.CommitTS, Txn: rec.Txn, Value: w.Value}
			r.install = check.Install{Node: e.Node.Name(r.names), Item: itemOf(w.Key, v)}
			r.out.AddInstall(&r.install)
			if since, tracked := r.sinceHeuristic[w.Key]; tracked || rec.Heuristic {
				v := installRef{r.installs, uint64(rec.Txn), uint64(rec.CommitTS)}
				r.sinceHeuristic[w.Key] = append(since, v)
			}
			r.installs++
		}
	}
}

// retimestamp moves a heuristically committed version to the timestamp of the real decision, as its
// node does, unless another transaction wrote the key in between.
func (r *logReader) retimestamp(key string, txn, to uint64) {
	since := r.sinceHeuristic[key]
	for i := len(since) - 1; i >= 0; i-- {
		if v := &since[i]; v.txn == txn {
			v.ts = to
			r.out.Retimestamp(v.install, to)
			return
		} else if v.ts < to {
			return
		}
	}
}

// addDecision adds a decision, with the node and the transaction of a log entry.
func (r *logReader) addDecision(e trace.Entry, d check.Decision) {
	d.Node = e.Node.Name(r.names)
	d.Txn = uint64(e.Record.TxnID())
	r.out.AddDecision(d)
}

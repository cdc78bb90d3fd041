// Package handout draws a sequence diagram for each transaction and each Raft election of a
// script. It runs the script, records which statements belong to which transaction, and passes each
// one to package diagram.
//
//	script ── session ── results ──▸ statements of T3 ────┐
//	              └────── trace ───▸ diagram.Of(T3) ──────┴─▸ diagram.Handout ─▸ SVG, Mermaid, text
//
// A script may undo statements (BACK) or replace its cluster (CLUSTER). The discarded transactions
// are drawn too: diagrams are made just before any state is discarded, and duplicates are dropped.
package handout

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/tooling"
	"conclave/explain/sequence"
	"conclave/explain/txnname"
	"conclave/explain/txntrace"
	"conclave/repl/diagram"
	"conclave/repl/diagram/txns"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/scriptrun"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// Script is a parsed script to draw.
type Script struct {
	Title string
	File  string // the file name used in failures
	Stmts []lang.Statement
}

// Of runs a script and draws its transactions, or only txn if that is not 0. If the script fails,
// Of returns its failures and draws what ran until then.
func Of(s Script, config session.Config, txn uint64) (*diagram.Handout, []session.Failure, error) {
	w := &recorder{only: txn, seen: map[string]bool{}}
	config.Trace = tooling.WholeTrace
	runner, err := scriptrun.New(config,
		scriptrun.Hooks{Collect: w.drawAll, Before: w.beforeStatement, Result: w.record})
	if err != nil {
		return nil, nil, err
	}
	w.sess = runner.Sessions
	runner.Run(s.File, s.Stmts)
	failures := runner.End()
	h := &diagram.Handout{Title: s.Title, Pages: w.pages, Notes: runner.Notes()}
	if w.readOnly > 0 {
		h.Notes = append(h.Notes, "Not drawn: "+phrase.Count(w.readOnly, "read-only transaction")+".")
	}
	return h, failures, nil
}

// recorder collects the diagrams of a running script.
type recorder struct {
	sess     *session.Sessions
	only     uint64          // the transaction to draw, or 0 for all
	cluster  *engine.Cluster // the cluster of the latest statement
	entry    int             // that statement's position in the journal
	traced   uint64          // the number of trace events before it
	stmts    []txnStatement  // those that BACK has not undone
	seen     map[string]bool // the texts of the diagrams so far
	pages    []diagram.Page
	readOnly int // the number of read-only transactions that are not drawn
}

// txnStatement is a statement that ran in a transaction, or else the start of a new cluster.
type txnStatement struct {
	entry   int    // its position in the journal
	txn     uint64 // 0 for the start of a cluster
	session string
	text    string
	writes  bool
}

// beforeStatement records whether the previous statement has started a new cluster.
func (w *recorder) beforeStatement() {
	if c := w.sess.Cluster(); c != w.cluster {
		w.cluster, w.stmts = c, append(w.stmts, txnStatement{entry: w.entry})
	}
	w.entry, w.traced = w.sess.Entered(), w.cluster.TraceTotal()
}

// record records r's statement if it begins, ends or runs in a transaction. After a BACK it forgets
// the statements that were undone.
func (w *recorder) record(r *session.Result) {
	row, isLock := lang.RowOf(r.Stmt), false
	if row.Does.Has(trait.Replays) {
		if r.Error == nil {
			isUndone := func(s txnStatement) bool { return s.entry >= w.sess.Entered() }
			w.cluster, w.stmts = w.sess.Cluster(), slices.DeleteFunc(w.stmts, isUndone)
		}
		return
	}
	switch r.Stmt.(type) {
	case lang.Use, lang.Await:
		return
	case lang.Lock, lang.LockTable:
		isLock = true
	}
	add := func(txn uint64, writes bool) {
		w.stmts = append(w.stmts, txnStatement{
			entry: w.entry, txn: txn, session: r.Session, text: lang.Escape(r.Statement), writes: writes,
		})
	}
	id, isTxn := phrase.ParseTxn(r.Txn)
	isRefused := r.Error != nil && r.Error.Code == errcode.Busy // it has not run
	switch {
	case !isTxn, isRefused:
	// A saga's step or compensation is a transaction of its own, and one statement may run several.
	case row.Group == lang.GroupSaga && row.Does.Has(trait.Ends):
		c := w.sess.Cluster()
		for _, e := range c.Trace(int(c.TraceTotal() - w.traced)) {
			isNew := e.Seq > w.traced
			endsTxn := e.EventKind() == engine.TraceSubmit && (e.Statement() == "COMMIT" || e.Statement() == "ROLLBACK")
			if isNew && endsTxn && w.sess.Owner(e.Txn) == r.Session {
				add(e.Txn, e.Statement() == "COMMIT")
			}
		}
	case r.Resumed && !w.isNewRetry(id): // it was recorded when it began to wait
	case row.Group == lang.GroupData || row.Does.Has(trait.Transactional):
		add(id, isLock || row.Does.Has(trait.Writes))
	}
}

// isNewRetry reports whether a transaction is a retry of which no statement has been recorded. An autocommit statement
// that has waited in one transaction can end in such a retry.
func (w *recorder) isNewRetry(txn uint64) bool {
	if w.sess.Cluster().Tooling().FirstAttempt(txn) == 0 {
		return false
	}
	for _, s := range slices.Backward(w.stmts) {
		if s.txn == txn || s.txn == 0 {
			return s.txn == 0
		}
	}
	return true
}

// transaction is what the recorded statements say about one transaction.
type transaction struct {
	statements []string
	session    string // of the last statement
	writes     bool
	// isConcurrent is true if another transaction wrote while it was open.
	isConcurrent bool
	writesBefore int // the number of writes that preceded its first statement
}

// transactions returns the transactions of the current cluster, by ID.
func (w *recorder) transactions() (byID map[uint64]*transaction) {
	byID, writes := map[uint64]*transaction{}, 0
	for _, s := range w.stmts {
		if s.txn == 0 {
			clear(byID)
			continue
		}
		if byID[s.txn] == nil {
			byID[s.txn] = &transaction{session: "main", writesBefore: writes}
		}
		t := byID[s.txn]
		if s.session != t.session { // a session prefix applies to the rest of the line
			s.text, t.session = s.session+": "+s.text, s.session
		}
		t.statements = append(t.statements, s.text)
		t.isConcurrent = t.isConcurrent || writes > t.writesBefore
		if s.writes {
			t.writes = true
			writes++
		}
	}
	return byID
}

// drawAll draws the transactions and elections of the current cluster, in order of their start. Of
// the read-only transactions it draws those that ran beside a write, are part of an anomaly, or
// had to wait or failed.
func (w *recorder) drawAll() {
	w.beforeStatement()
	trace, first := w.cluster.Trace(0), len(w.pages)
	names := w.sess.Tooling().TxnNamer()
	byID, anomalies := w.transactions(), describeAnomalies(w.cluster, names)
	index := txntrace.NewIndex(trace)
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		if w.only != 0 && w.only != id {
			continue
		}
		t := byID[id]
		d := diagram.OfNamed(index.Events(id), w.cluster.NodeNames(), id, names.Short)
		page := diagram.Page{Diagram: d, Said: t.statements}
		key := page.Text(200) + strings.Join(page.Said, "\n")
		page.Notes = slices.Concat(anomalies[id], page.Notes)
		isTrivial := !t.writes && !t.isConcurrent && anomalies[id] == nil
		switch {
		case w.seen[key] || page.Empty():
		case w.only != 0 || !isTrivial || isEventful(page.Diagram):
			w.pages = append(w.pages, page)
		default:
			w.readOnly++
		}
		w.seen[key] = true
	}
	if w.only == 0 {
		w.drawElections(w.cluster, trace)
	}
	slices.SortStableFunc(w.pages[first:], func(a, b diagram.Page) int {
		return cmp.Compare(a.Rows[0].Seq, b.Rows[0].Seq)
	})
}

// isEventful reports whether a diagram shows a wait or a failure.
func isEventful(d *diagram.Diagram) bool {
	return slices.ContainsFunc(d.Chart().Events, func(e sequence.Event) bool {
		return e.Effect == sequence.Undecided || e.Effect == sequence.Failure || e.IsLostInCrash
	})
}

// describeAnomalies returns the notes for each transaction that is part of a dependency cycle: the
// name of the anomaly, and the dependency that leads to the next transaction.
func describeAnomalies(c *engine.Cluster, names txnname.Namer) map[uint64][]string {
	notes := map[uint64][]string{}
	if !c.HasHistory() {
		return notes
	}
	for _, a := range c.Tooling().Search(engine.CheckStrictSerializable).Anomalies {
		for _, e := range a.Edges {
			if notes[e.From] == nil && len(a.Edges) > 1 {
				notes[e.From] = []string{
					"Anomaly " + txns.AnomalyName(a) + ":", lang.Escape(e.Explain(names.Short)) + ".",
				}
			}
		}
	}
	return notes
}

// drawElections draws the elections and log changes of every Raft group.
func (w *recorder) drawElections(cluster *engine.Cluster, trace []engine.TraceView) {
	for _, g := range cluster.Groups() {
		for _, d := range diagram.OfRange(trace, cluster.NodeNames(), g.Range) {
			if key := d.Text(200); !w.seen[key] {
				w.seen[key], w.pages = true, append(w.pages, diagram.Page{Diagram: d})
			}
		}
	}
}

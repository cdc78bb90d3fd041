package inspect

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/diagnosis"
	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
	"conclave/util/osfile/userfile"
	"conclave/util/text/phrase"
)

// Status reports the outcome of a transaction, by default the session's last one.
func (in *Inspector) Status(x *stmt.Call, st lang.Status) *result.Error {
	id := uint64(st.Txn)
	if !st.HasTxn {
		if id = x.Client.LastTxn; id == 0 {
			return errs.New(errcode.NoTxn, "%s has had no transaction yet.", phrase.Session(x.Client.Name)).
				Advise("STATUS T1 names one.")
		}
	}
	status, err := in.StatusOf(id)
	if err != nil {
		return err
	}
	harm := in.applyHarm(&status)
	x.Result.Subject = phrase.Txn(id)
	x.Result.Outcome = status.Outcome
	for _, h := range status.Heuristics {
		outcome := view.OutcomeAborted
		if h.Commit {
			outcome = view.OutcomeCommitted
		}
		x.Result.HeuristicOutcomes = append(x.Result.HeuristicOutcomes, outcome)
	}
	x.Note(cmp.Or(harm, in.statusNote(&status)))
	if status.Outcome == view.OutcomeCommitted {
		x.Result.CommitTS = status.CommitTS
		if status.Phases >= 0 {
			x.Result.HasPhases, x.Result.Phases = true, status.Phases
		}
	}
	t := x.Table("node", "record")
	for _, r := range status.Records {
		t.Add(r.Node, r.Record)
	}
	markUncommitted(t, status.Uncommitted)
	markRows(t, in.recordsOfDownNodes(&status), "state", view.NodeDown)
	return nil
}

// recordsOfDownNodes returns the indexes of the records that are in the log of a node that is down.
func (in *Inspector) recordsOfDownNodes(status *engine.StatusView) (rows []int) {
	if in.Cluster == nil {
		return nil
	}
	isDown := map[string]bool{}
	for _, n := range in.Cluster.NodeViews() {
		isDown[n.Node] = n.State == view.NodeDown
	}
	for i, r := range status.Records {
		if isDown[r.Node] {
			rows = append(rows, i)
		}
	}
	return rows
}

// statusNote says what the outcome alone would hide: a partial commit, a heuristic decision, or that STATUS knows
// more or less than WHY. It returns "" if there is nothing to add.
func (in *Inspector) statusNote(status *engine.StatusView) string {
	if in.Cluster == nil {
		return diagnosis.Split(status)
	}
	t := txntrace.Of(in.Cluster, status.Txn)
	// With replicas, a COMMITTED record may be an entry that was overwritten.
	if !t.HasBegun && in.Cluster.Replicas() == 1 {
		return diagnosis.Split(status)
	}
	isOpen := status.Outcome == view.OutcomeUnknown || status.Outcome == view.OutcomeInDoubt
	isDecided := t.HasBegun && t.Ending.IsDecided()
	note := why.PartialCommit(t)
	if status.Heuristics != nil {
		note = diagnosis.Split(status)
	}
	if status.Outcome == view.OutcomeAborted && t.HasBegun && !isDecided && note == "" {
		return "no node knows that yet: STATUS reads all logs, and none has a commit"
	}
	if !isOpen || !isDecided {
		return note
	}
	if note != "" {
		note += "; "
	}
	if down := DeadNodes(in.Store); down != nil {
		return note + phrase.Who(down, "is", "are") + " down, so this is what running nodes know: see WHY " + phrase.Txn(t.ID)
	}
	return note + "the logs show less than the trace: see WHY " + phrase.Txn(t.ID)
}

// loggedTxns returns the latest transactions that have a matching record near the end of a log.
func (in *Inspector) loggedTxns(matches func(*engine.RecordView) bool) (txns []uint64) {
	const maxRecords, maxTxns = 500, 20
	records, _ := in.Cluster.Records("", maxRecords)
	for i := range records {
		if matches(&records[i]) {
			txns = append(txns, records[i].Txn)
		}
	}
	slices.Sort(txns)
	txns = slices.Compact(txns)
	return txns[max(len(txns)-maxTxns, 0):]
}

// hiddenDoubtNotes names the transactions in doubt that NODES and TXNS omit, because no running node serves them.
func (in *Inspector) hiddenDoubtNotes() (notes []string) {
	isLeaderless := slices.ContainsFunc(in.Cluster.Groups(), func(g engine.GroupView) bool { return !g.Serves })
	if !isLeaderless && DeadNodes(in.Store) == nil {
		return nil
	}
	reason := "its participants are down"
	if in.Cluster.Replicas() > 1 {
		reason = "its ranges have no leader"
	}
	shown := in.Cluster.InDoubt()
	for _, txn := range in.loggedTxns(func(r *engine.RecordView) bool { return r.Type == view.RecordPrepared }) {
		isShown := slices.ContainsFunc(shown, func(d engine.InDoubtView) bool { return d.Txn == txn })
		if !isShown && in.isInDoubt(txn) {
			notes = append(notes, "not shown: "+phrase.Txn(txn)+" is in doubt, but "+reason)
		}
	}
	return notes
}

// isInDoubt reports whether STATUS or, where that knows nothing, the trace shows a transaction in doubt.
func (in *Inspector) isInDoubt(txn uint64) bool {
	status, _ := in.Store.Status(txn)
	if status.Outcome == view.OutcomeUnknown {
		return txntrace.Of(in.Cluster, txn).Ending.State == txntrace.InDoubt
	}
	return status.Outcome == view.OutcomeInDoubt
}

// Diagram draws a transaction, or the last election of a range.
func (in *Inspector) Diagram(x *stmt.Call, st lang.Diagram) *result.Error {
	if st.Range != "" {
		return in.drawElection(x, st)
	}
	id := uint64(st.Txn)
	if !st.HasTxn {
		if id = x.Client.LastTxn; id == 0 {
			return errs.New(errcode.NoTxn, "%s has had no transaction yet.", phrase.Session(x.Client.Name)).
				Advise("DIAGRAM T1 names one.")
		}
	}
	if _, err := in.StatusOf(id); err != nil {
		return err
	}
	x.Result.Subject = phrase.Txn(id)
	trace := in.Cluster.Trace(0)
	return in.draw(x, diagram.OfNamed(trace, in.Cluster.NodeNames(), id, in.TxnNames.Short), st)
}

// draw shows the diagram of the result's subject as text, or writes it to a file whose extension selects the format.
func (in *Inspector) draw(x *stmt.Call, d *diagram.Diagram, st lang.Diagram) *result.Error {
	if st.File == "" {
		x.Draw(d.Text(80), d.Sentences())
		return nil
	}
	format := strings.TrimPrefix(strings.ToLower(filepath.Ext(st.File)), ".")
	text, known := d.Render(format)
	if !known {
		return errs.New(errcode.IO, "cannot write %s: a diagram must be .txt, .svg or .mmd (Mermaid).",
			st.File)
	}
	if err := in.WriteFile(x, userfile.File{Path: st.File, Data: []byte(text)}); err != nil {
		return err
	}
	x.Tell(x.Result.Subject + " in " + st.File)
	return nil
}

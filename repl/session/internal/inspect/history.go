package inspect

import (
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/explain/txntrace"
	"conclave/explain/verdict"
	"conclave/explain/why"
	"conclave/repl/history"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
	"conclave/util/gctuning"
	"conclave/util/osfile/userfile"
	"conclave/util/text/phrase"
)

// LevelOf returns the isolation level against which a CHECK statement checks the history.
func LevelOf(st lang.Check) engine.Level {
	switch {
	case st.Strict && st.Level == lang.Snapshot:
		return engine.CheckStrictSnapshot
	case st.Strict:
		return engine.CheckStrictSerializable
	case st.Level == lang.Snapshot:
		return engine.CheckSnapshot
	case st.Level == lang.Serializable:
		return engine.CheckSerializable
	}
	return engine.CheckOwn
}

// largeHistory is the number of transactions above which CHECK asks for more frequent garbage collections.
const largeHistory = 100_000

// Check searches the history of the run for anomalies.
func (in *Inspector) Check(x *stmt.Call, st lang.Check) *result.Error {
	violatesRaft := in.Cluster != nil && in.Cluster.Tooling().RaftAnomalies() != nil
	if !in.Records.HasHistory() && !violatesRaft {
		return noHistory()
	}
	txns, _, _ := in.Records.HistorySpan()
	if txns > largeHistory {
		defer in.UseGCPolicy(gctuning.LargeCheck)()
	}
	defer in.allowCancel()()
	search := in.search(LevelOf(st))
	anomalies := search.Anomalies
	limits := append(in.checkLimits(len(anomalies) == 0), verdict.LimitsOfSearch(search)...)
	if in.Cancelled() {
		return errs.New(errcode.Unavailable, "interrupted: the history is not checked.")
	}
	x.Result.Anomalies = []result.Anomaly{}
	for _, a := range anomalies {
		found := result.Anomaly{
			Name: a.Name, Cycle: a.Cycle, Words: a.Words, CommonName: a.CommonName, TextbookName: verdict.AnomalyName(&a),
		}
		found.Source = a
		result.WordEdges(&found, phrase.Txn)
		for _, id := range a.Txns {
			found.Txns = append(found.Txns, phrase.Txn(id))
		}
		x.Result.Anomalies = append(x.Result.Anomalies, found)
	}
	hasViolation := len(anomalies) > 0 || (in.Cluster != nil && verdict.ViolatedInvariants(in.Cluster) != nil)
	if verdict.Judge(hasViolation, limits) == verdict.None {
		x.Result.Anomalies = nil // an empty list is a pass
		warnOf(x, verdict.WithoutGaps(limits))
		return errs.New(errcode.NotChecked, "%s.", verdict.Explain(limits))
	}
	warnOf(x, limits)
	if len(anomalies) == 0 && in.Cluster != nil {
		if violated := verdict.ViolatedInvariants(in.Cluster); violated != nil {
			x.Result.Anomalies = nil // an empty list is a pass
			return errs.New(errcode.Invariant, "%s.", violated[0].Message())
		}
	}
	if len(x.Result.Anomalies) == 0 {
		x.Tell("no anomaly in " + phrase.Count(txns+in.numDropped(), "transaction"))
		mayHint := LevelOf(st) == engine.CheckOwn && strings.HasPrefix(x.Result.File, stmt.Interactive)
		if mayHint && txns <= largeHistory && len(in.search(engine.CheckSerializable).Anomalies) > 0 {
			x.Note("at their own isolation levels; CHECK SERIALIZABLE fails")
		}
		x.Note(in.noteOnMissingRule(LevelOf(st)))
		return nil
	}
	return in.reportAnomalies(x, anomalies)
}

// reportAnomalies returns the error of a CHECK that has found anomalies, and adds their causes to its result.
func (in *Inspector) reportAnomalies(x *stmt.Call, anomalies []engine.Anomaly) *result.Error {
	message := DescribeAnomalies(x.Result.Anomalies)
	for _, note := range in.describeSplitTxns(anomalies) {
		x.Note(note)
		message += " " + note + "."
	}
	if blame := in.blameMissingRule(anomalies); blame != "" {
		x.Note(blame)
		message += fmt.Sprintf(" The rule %s is left out.", in.missingRule())
	}
	err := errs.New(errcode.Anomaly, "%s", message)
	history := func() *engine.History {
		h, _ := in.history() // without one, the anomaly keeps its name
		return h
	}
	for i := range anomalies {
		if verdict.IsLostUpdate(&anomalies[i], history) {
			x.Result.Anomalies[i].CommonName = verdict.LostUpdate
			x.Result.Anomalies[i].TextbookName = verdict.LostUpdate
		}
	}
	return err
}

// describeSplitTxns returns a note for each lost commit or split decision among the anomalies, whose names
// alone would suggest a partial commit.
func (in *Inspector) describeSplitTxns(anomalies []engine.Anomaly) (notes []string) {
	for _, a := range anomalies {
		if in.Cluster == nil || a.FactEdges == nil {
			continue
		}
		t := txntrace.Of(in.Cluster, a.Txns[0])
		if kind := t.SplitKind(); kind == txntrace.LostCommit || kind == txntrace.SplitDecision {
			notes = append(notes, phrase.Txn(t.ID)+" is a "+why.PartialCommit(t))
		}
	}
	return slices.Compact(notes)
}

// search checks the history of the simulated cluster, or else that of a real database.
func (in *Inspector) search(level engine.Level) engine.AnomalySearch {
	if in.Cluster == nil {
		return engine.AnomalySearch{Anomalies: in.Records.Check(level)}
	}
	return in.Cluster.Tooling().Search(level)
}

// allowCancel lets an interrupt stop the reading of the cluster's history, until end is called.
func (in *Inspector) allowCancel() (end func()) {
	if in.Cluster == nil {
		return func() {}
	}
	in.Cluster.Tooling().CancelHistoryWhen(in.Cancelled)
	return func() { in.Cluster.Tooling().CancelHistoryWhen(nil) }
}

// history returns the retained part of the history.
func (in *Inspector) history() (*engine.History, *result.Error) {
	defer in.allowCancel()()
	h := in.Records.History()
	if in.Cancelled() {
		return nil, errs.New(errcode.Unavailable, "interrupted while the history was read.")
	} else if h == nil {
		return nil, noHistory()
	}
	return h, nil
}

func noHistory() *result.Error {
	return errs.New(errcode.Limit, "no history is kept.").Advise("SET history on starts recording.")
}

// partialNote describes where an incomplete history starts.
func partialNote(txns int, first uint64) string {
	from := "here"
	if txns > 0 {
		from = phrase.Txn(first)
	}
	return "from " + from + " on: no earlier history was kept"
}

// DescribeAnomalies returns one sentence for each anomaly.
func DescribeAnomalies(found []result.Anomaly) string {
	var sentences []string
	for _, a := range found {
		name := a.Name
		if a.CommonName != "" {
			name += " (" + a.CommonName + ")"
		}
		sentences = append(sentences, name+": "+strings.Join(a.Words, ", ")+".")
	}
	return strings.Join(sentences, " ")
}

// SaveHistory writes the history in conclave's format, or in Elle's if file ends in .edn.
func (in *Inspector) SaveHistory(x *stmt.Call, file string) *result.Error {
	h, err := in.history()
	if err != nil {
		return err
	}
	var text []byte
	var warnings []string
	if strings.EqualFold(filepath.Ext(file), ".edn") {
		text, warnings = history.AppendEDN(nil, h)
	} else {
		text = history.Append(nil, h)
	}
	if err := in.WriteFile(x, userfile.File{Path: file, Data: text, Subject: "history"}); err != nil {
		return err
	}
	x.Tell(fmt.Sprintf("%s in %s", phrase.Count(len(h.Txns), "transaction"), file))
	if txns, first, partial := in.Records.HistorySpan(); partial {
		x.Note(partialNote(txns, first))
	}
	x.Tell(warnings...)
	return nil
}

// Invariant declares an invariant that is checked at every commit. skips selects the values that its sum leaves out.
func (in *Inspector) Invariant(x *stmt.Call, st lang.Invariant, skips func(engine.CommittedValue) bool) *result.Error {
	v := engine.Invariant{Name: st.Name, Keys: st.Keys, Sum: st.Sum.V, Skips: skips}
	v.Range.Lo, v.Range.Hi = stmt.Bounds(st.Span)
	if err := in.Records.SetInvariant(v); err != nil {
		return errs.From(err)
	}
	x.Tell(fmt.Sprintf("%s holds, and is checked at every commit", st.Name))
	return nil
}

// firstChanges is Cluster.FirstChanges without the hidden keys.
func (in *Inspector) firstChanges(prefix string, after uint64, n int) (engine.Changes, error) {
	if in.HiddenPrefix == "" || strings.HasPrefix(prefix, in.HiddenPrefix) {
		return in.Cluster.FirstChanges(prefix, after, n)
	}
	got, err := in.Cluster.FirstChanges(prefix, after, 0) // hidden changes must not count towards n
	got.List = slices.DeleteFunc(slices.Clone(got.List),
		func(c engine.Change) bool { return strings.HasPrefix(c.Key, in.HiddenPrefix) })
	if n > 0 {
		got.List = got.List[:min(n, len(got.List))]
	}
	return got, err
}

// Changes lists the committed changes under a prefix, in commit order.
func (in *Inspector) Changes(x *stmt.Call, st lang.Changes) *result.Error {
	after := uint64(max(st.From.V, 1) - 1)
	got, err := in.firstChanges(st.Prefix, after, int(min(st.Limit.V, math.MaxInt32)))
	if err != nil {
		return errs.WithAlternative(err, "use a PREFIX on other nodes")
	}
	var remarks []string
	if after < got.Cut {
		if st.HasFrom {
			return errs.New(errcode.Limit, "gc has dropped versions up to @%d.", got.Cut).
				Advise("CHANGES FROM %d is complete.", got.Cut+1)
		}
		got.List = slices.DeleteFunc(got.List, func(c engine.Change) bool { return c.TS <= got.Cut })
		remarks = append(remarks, fmt.Sprintf("The list starts after @%d: gc has dropped older versions.",
			got.Cut))
	}
	if isFull := st.HasLimit && int64(len(got.List)) >= st.Limit.V; !isFull && got.Undecided != 0 {
		remarks = append(remarks, fmt.Sprintf(
			"The list ends before @%d: %s is in doubt, and its writes may come next.",
			got.UpTo+1, phrase.Txn(got.Undecided)))
	}
	x.Result.Rows, x.Result.Text = changeTable(got.List), strings.Join(remarks, "\n")
	return nil
}

// changeTable formats changes for CHANGES.
func changeTable(list []engine.Change) *result.Table {
	value := func(v *string) any {
		if v == nil {
			return result.Cell{State: result.Null}
		}
		return *v
	}
	t := result.NewTable("ts:n", "txn", "key:d", "old:d", "new:d")
	for _, c := range list {
		t.Add(c.TS, phrase.Txn(c.Txn), c.Key, value(c.Old), value(c.New))
	}
	return t
}

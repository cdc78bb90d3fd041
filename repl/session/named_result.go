package session

import (
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/explain/txnname"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/inspect"
)

// WithTxnNames returns r, or a copy of it, whose sentences call transactions by their current names. The
// dashboard shows that in place of r. The fields Txn and Subject, and the rows of a table, keep the IDs.
func (t Tooling) WithTxnNames(r *Result) *Result {
	s := t.sessions
	if !s.clients.hasTxnName || usesSessionNames(r) {
		return r
	}
	names := txnname.Namer(s.txnName)
	named := *r
	// The note on the IDs is still needed to read a table, and once after BEGIN, because STATUS takes an ID.
	if r.Rows == nil && r.Begun == nil {
		owners := describeOwners(s, r)
		named.Notes = slices.DeleteFunc(slices.Clone(r.Notes), func(note string) bool { return note == owners })
	}
	named.Told = renameAll(r, r.Told, names)
	named.Notes = renameAll(r, named.Notes, names)
	switch r.Stmt.(type) {
	case lang.Commit, lang.Prepare, lang.CommitPrepared: // their warnings begin with the transaction, and never with a key
		named.Warnings = slices.Clone(r.Warnings)
		for i, w := range r.Warnings {
			named.Warnings[i].Message = nameSubject(w.Message, r.Txn, names)
		}
	}
	named.Anomalies = slices.Clone(r.Anomalies)
	for i := range named.Anomalies {
		nameAnomaly(&named.Anomalies[i], names)
	}
	if r.Error != nil {
		named.Error = nameError(&named, names)
	}
	return &named
}

// nameError returns a copy of the error of r with names. The anomalies of r must have theirs.
func nameError(r *Result, names txnname.Namer) *Error {
	err := *r.Error
	switch {
	case len(r.Anomalies) > 0:
		err.Message = inspect.DescribeAnomalies(r.Anomalies)
	case err.Code == errcode.ReadOnly && isSQL(r.Stmt): // package sql records no sentence
		err.Message = nameSubject(err.Message, r.Txn, names)
	}
	// The advice may quote a sentence that r has recorded.
	err.Message = r.Mentions.Rename(names, err.Mentions.Rename(names, err.Message))
	err.Advice = r.Mentions.Rename(names, err.Mentions.Rename(names, err.Advice))
	return &err
}

// renameAll returns sentences of r with names.
func renameAll(r *Result, sentences []string, names txnname.Namer) (named []string) {
	for _, sentence := range sentences {
		named = append(named, r.Mentions.Rename(names, sentence))
	}
	return named
}

// nameSubject replaces the first word of a sentence with the name of txn, if that word is txn.
func nameSubject(sentence, txn string, names txnname.Namer) string {
	if predicate, isSubject := strings.CutPrefix(sentence, txn+" "); isSubject {
		return txnname.ID(txn).Named(names) + " " + predicate
	}
	return sentence
}

// nameAnomaly names the transactions of a. It does not change the slices of a, but replaces them.
func nameAnomaly(a *result.Anomaly, names txnname.Namer) {
	edges := a.Source.Edges
	a.Cycle = slices.Clone(a.Cycle)
	a.Words = slices.Clone(a.Words)
	for i, edge := range edges {
		a.Cycle[i] = edge.Format(names.Short)
		a.Words[i] = edge.Explain(names.Short)
	}
	result.WordEdges(a, names.Short)
	// An anomaly such as a partial commit has no edges, but facts. Each mentions its one transaction
	// before any key.
	if len(edges) == 0 && len(a.Txns) == 1 {
		id := a.Txns[0]
		for _, facts := range [][]string{a.Cycle, a.Words} {
			for i := range facts {
				facts[i] = strings.Replace(facts[i], id, txnname.ID(id).Named(names), 1)
			}
		}
	}
	a.Txns = slices.Clone(a.Txns)
	for i, id := range a.Txns {
		a.Txns[i] = txnname.ID(id).Named(names)
	}
}

package session

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/internal/journal"
	"conclave/util/text/csvfile"
)

// A saved script must not need the files that the run imported. SAVE writes an IMPORT in one of two
// forms:
//
//   - Expanded into PUT or INSERT statements, which are easy to read and to edit. They run one
//     after another, so they cannot stand for an IMPORT that waited while other statements ran, or
//     that failed.
//   - As IMPORT ... DATA with canonical rows, which runs as the IMPORT did. The file itself is not
//     written, because a later version may guess its header or its notation differently.

// importEquivalent returns the statements to write for the IMPORT st.
func (w *scriptWriter) importEquivalent(e *journal.Entry, st lang.Statement) []lang.Statement {
	got, original := e.Import, st.Node.(lang.Import)
	switch {
	case got != nil && got.Err != nil && got.Err.Code == errcode.Busy: // it did not run
		return nil
	case got == nil || got.Err != nil:
		return w.failingEquivalent(e)
	case original.HasData:
		st.Node = w.canonicalImport(e)
		return []lang.Statement{st}
	}
	list := w.expandImport(e, st)
	insertedNothing := original.Table != "" && !got.Inserted
	isOneStatement := len(list) == 1 && !got.Created // only that blocks where the IMPORT did
	blocksElsewhere := got.Waited && !isOneStatement
	needsData := got.Failed || insertedNothing || blocksElsewhere
	// In a cluster of sites, the BEGIN of an expansion could take a reserved ID.
	needsData = needsData || w.source.origin.Topology.Sites != nil
	if needsData || w.prefersData {
		st.Node = w.canonicalImport(e)
		if needsData || fitsOnLine(st) {
			return []lang.Statement{st}
		}
	}
	w.line("# " + e.Statement.Canonical())
	w.hasExpanded = true
	return list
}

// canonicalImport returns an IMPORT that runs as that of e did, and leaves nothing to guess. For a refused file
// that is a stand-in without rows, which fails at the same point.
func (w *scriptWriter) canonicalImport(e *journal.Entry) lang.Import {
	original := e.Statement.Node.(lang.Import)
	st := lang.Import{File: original.File, Table: original.Table, HasData: true}
	lines := []csvfile.Row{{Cells: []string{"key", "value"}}}
	if st.Table == "" {
		for _, p := range e.Import.Table.Pairs {
			lines = append(lines, csvfile.Row{Cells: []string{p.Key, p.Value}})
		}
	} else {
		canonical := e.Import.File.Canonical(w.importTarget(e))
		st.Definition = canonical.Definition
		if canonical.Refusal != nil {
			st.Refusal, st.Data = lang.RefusalCode(strings.ToLower(canonical.Refusal.Code)), "omitted"
			return st
		}
		lines = canonical.Lines
	}
	st.IsCanonical = true
	st.Header, st.Separator = "on", "comma"
	st.Encoding, st.Quotes = "utf-8", "on"
	st.Data = csvfile.Format(lines)
	return st
}

// fitsOnLine reports whether st, with its prefix and expectation, is short enough to be parsed.
func fitsOnLine(st lang.Statement) bool {
	const longestExpectation = 64
	return len(st.Session)+len(st.Canonical())+longestExpectation <= lang.MaxLine
}

// expandImport returns the data statements that write what an IMPORT wrote.
func (w *scriptWriter) expandImport(e *journal.Entry, st lang.Statement) (list []lang.Statement) {
	add := func(node lang.Stmt) {
		st.Node = node
		list = append(list, st)
	}
	c := w.scratch.clients.find(e.Statement.Session)
	auto := c == nil || c.Txn == nil
	if auto {
		add(lang.Begin{Mode: lang.Optimistic})
	}
	if e.Statement.Node.(lang.Import).Table != "" {
		for _, insert := range w.importStatements(e) {
			add(insert)
		}
		if auto && len(list) == 2 && !w.scratch.settings.TxnOptions().Pessimistic {
			return list[1:] // a single statement, which blocks where the IMPORT did
		}
	} else {
		for _, p := range e.Import.Table.Pairs {
			add(lang.Put{Key: p.Key, Value: p.Value})
		}
	}
	if auto {
		add(lang.Commit{})
	}
	return list
}

// attachment is a file that SAVE writes next to its script.
type attachment struct{ name, content string }

// detachData returns st unchanged, unless it is an IMPORT whose DATA is too long for a line. That
// reads an attachment instead, which is named after its content.
func (w *scriptWriter) detachData(st lang.Statement) lang.Statement {
	node, is := st.Node.(lang.Import)
	if !is || !node.HasData || fitsOnLine(st) {
		return st
	}
	sum := sha256.Sum256([]byte(node.Data))
	node.File = fmt.Sprintf("import-%x.csv", sum[:8])
	w.attachments = append(w.attachments, attachment{node.File, node.Data})
	node.HasData, node.Data = false, ""
	st.Node = node
	return st
}

package session

import (
	"cmp"
	"crypto/sha256"
	"fmt"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/internal/journal"
	"conclave/util/text/csvfile"
	"conclave/util/text/textfile"
)

// A saved script must not need the files that the run imported. SAVE writes an IMPORT in one of two
// forms:
//
//   - Expanded into PUT or INSERT statements, which are easy to read and to edit. They run one
//     after another, so they cannot stand for an IMPORT that waited while other statements ran, or
//     that failed.
//   - As IMPORT ... DATA with the content of the file, which is always exact.

// importEquivalent returns the statements to write for the IMPORT st.
func (w *scriptWriter) importEquivalent(e *journal.Entry, st lang.Statement) []lang.Statement {
	got, original := e.Import, st.Node.(lang.Import)
	switch {
	case got != nil && got.Err != nil && got.Err.Code == errcode.Busy: // it did not run
		return nil
	case got == nil || got.Err != nil:
		return w.failingEquivalent(e)
	case original.HasData:
		st.Node = withOptions(original, got)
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
		original.HasData, original.Data = true, string(got.Source)
		st.Node = withOptions(original, got)
		if needsData || fitsOnLine(st) {
			return []lang.Statement{st}
		}
	}
	w.line("# " + e.Statement.Canonical())
	w.hasExpanded = true
	return list
}

// withOptions returns st with the options that its file was read with, so that a later version need
// not detect them alike. DECIMAL and DATES are never assumed: without them, the values decide.
func withOptions(st lang.Import, got *journal.Import) lang.Import {
	st.Header = cmp.Or(st.Header, lang.OnOff(got.Header))
	st.Separator = cmp.Or(st.Separator, got.Separator)
	st.Quotes = cmp.Or(st.Quotes, "on")
	if st.Encoding == "" && textfile.Check(got.Source) == nil { // otherwise a byte order mark or LEGACY decides
		st.Encoding = "utf-8"
	}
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
	if original := e.Statement.Node.(lang.Import); original.Table != "" {
		for _, insert := range w.importStatements(c, original, e.Import) {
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
	extension := "csv"
	if csvfile.IsTSV(node.File) { // the name can decide the separator
		extension = "tsv"
	}
	node.File = fmt.Sprintf("import-%x.%s", sum[:8], extension)
	w.attachments = append(w.attachments, attachment{node.File, node.Data})
	node.HasData, node.Data = false, ""
	st.Node = node
	return st
}

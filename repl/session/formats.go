package session

import (
	"cmp"

	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/session/internal/stmt"
)

// Sessions.format is the format whose rules apply, to the running statement and to the background work that it
// advances. Each statement sets it, and the journal keeps it with the statement. So the rules of an old run end with
// its last statement, and BACK and SAVE repeat each statement under the rules that it had.

// useFormatOf makes the rules of a statement apply.
func (s *Sessions) useFormatOf(st *lang.Statement, at Place) {
	format := cmp.Or(st.Format, s.config.defaultFormat)
	if format == 0 {
		format = defaultFormat(st.Node, at)
	}
	// An inspection in the pause of a dashboard must not change the rules of the statement that is playing.
	if format != s.format && !isReadOnly(st.Node) {
		s.format = format
	}
}

// defaultFormat returns the format of a statement whose script names none. That is today's, unless a link has brought
// the statement, or the file that it imports.
func defaultFormat(st lang.Stmt, at Place) saveformat.Number {
	page := webpage.Current
	switch {
	case page == nil:
		return saveformat.Latest
	case !at.IsInFile() && at.File != stmt.Interactive: // it is on the link's command line
		return page.LinkFormat
	}
	if file, isImport := st.(lang.Import); isImport && !file.HasData {
		return page.FormatOf(stmt.Path(at, file.File))
	}
	return page.FormatOf(at.File)
}

// withRawFileRules returns an IMPORT with the option that selects the rules for its file, if an old SAVE has stored
// that file as the user gave it.
func withRawFileRules(st lang.Import, format saveformat.Number) lang.Import {
	if lang.HasRawFile(st, format) {
		st.IsLegacy = st.IsLegacy || format.Has(saveformat.ImportOfFormat2)
		st.IsFormat3 = st.IsFormat3 || format.Has(saveformat.ImportOfFormat3)
		st.IsFormat5 = true
	}
	return st
}

package grade

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"conclave/repl/lang"
)

// CheckSavable returns an error if an EVENT needs a statement that SAVE does not write, such as SOURCE. The web
// site grades and downloads only the saved script, so no student could pass that task there.
func (r *Rubric) CheckSavable() error {
	isSavable := func(terms []term) bool { return describeUnsaved(terms) == "" }
	for _, line := range slices.Sorted(maps.Keys(r.patterns)) {
		if p := r.patterns[line]; !p.isNegated && !slices.ContainsFunc(p.alternatives, isSavable) {
			return fmt.Errorf("%s:%d: a submission from the site never has %s, because SAVE leaves it "+
				"out: test its effects instead", r.File, line, describeUnsaved(p.alternatives[0]))
		}
	}
	return nil
}

// describeUnsaved names what the terms require and SAVE does not write, or returns "".
func describeUnsaved(terms []term) string {
	keyword, text := requiredValue(terms, colStatement), ""
	if keyword == "IMPORT" || requiredValue(terms, colOp) == "statement" {
		text = requiredValue(terms, colValue)
	}
	leading, _ := leadingStatement(strings.TrimSuffix(text, "*"), "")
	if st, isImport := leading.(lang.Import); isImport && !matchesSavedImport(text, st) {
		return "an option of IMPORT"
	}
	firstWord, _, _ := strings.Cut(strings.TrimSuffix(text, "*"), " ")
	for _, row := range lang.Rows() {
		_, isBack := row.Stmt.(lang.Back)
		isUnsaved := isBack || row.Does.Has(lang.Unsaved)
		if isUnsaved && (keyword == row.Word || lang.KeywordOf(firstWord) == row.Word) {
			return "the statement " + row.Word
		}
	}
	return ""
}

// matchesSavedImport reports whether a constant that begins with st can match the event of an IMPORT that SAVE has written.
func matchesSavedImport(constant string, st lang.Import) bool {
	text := newStatementText(constant, "")
	intoTable := lang.Import{File: st.File, Table: cmp.Or(st.Table, "t")}
	return text.matches(importWithoutOptions(st)) || text.matches(importWithoutOptions(intoTable))
}

// requiredValue returns the value that the terms require of a column, or "".
func requiredValue(terms []term, column int) string {
	for _, t := range terms {
		if t.column == column && t.relation == "=" {
			return t.value
		}
	}
	return ""
}

// importWithoutOptions returns the text of an IMPORT up to its file and its table, which SAVE writes as they were typed.
func importWithoutOptions(st lang.Import) string {
	return lang.Canonical(lang.Import{File: st.File, Table: st.Table})
}

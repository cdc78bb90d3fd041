package grade

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/util/text/lazy"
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

// importWithOption matches the text of an IMPORT that goes on after its file and its table. No option begins with I.
var importWithOption = lazy.Regexp(`^IMPORT (?:"(?:\\.|[^"\\])*"|[^ "]+) (?:INTO (?:"[^"]*"|[^ "]+) |[^I])`)

// describeUnsaved names what the terms require and SAVE does not write, or returns "".
func describeUnsaved(terms []term) string {
	keyword, text := requiredValue(terms, colStatement), ""
	if keyword == "IMPORT" || requiredValue(terms, colOp) == "statement" {
		text = requiredValue(terms, colValue)
	}
	if importWithOption().MatchString(text) {
		return "an option of IMPORT"
	}
	for _, row := range lang.Rows() {
		_, isBack := row.Stmt.(lang.Back)
		isUnsaved := isBack || row.Does.Has(lang.Unsaved)
		isRequired := keyword == row.Word || strings.HasPrefix(strings.TrimSuffix(text, "*")+" ", row.Word+" ")
		if isUnsaved && isRequired {
			return "the statement " + row.Word
		}
	}
	return ""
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

package grade

import (
	"fmt"
	"maps"
	"slices"

	"conclave/repl/lang"
)

// CheckSavable returns an error if an EVENT needs a statement that SAVE does not write, such as SOURCE. The web
// site grades and downloads only the saved script, so no student could pass that task there.
func (r *Rubric) CheckSavable() error {
	isSavable := func(terms []term) bool { return unsavedKeyword(terms) == "" }
	for _, line := range slices.Sorted(maps.Keys(r.patterns)) {
		if p := r.patterns[line]; !p.isNegated && !slices.ContainsFunc(p.alternatives, isSavable) {
			return fmt.Errorf("%s:%d: a submission from the site never has the statement %s, because SAVE leaves it "+
				"out: test its effects instead", r.File, line, unsavedKeyword(p.alternatives[0]))
		}
	}
	return nil
}

// unsavedKeyword returns the keyword of a statement that the terms require and that SAVE does not write, or "".
func unsavedKeyword(terms []term) string {
	for _, row := range lang.Rows() {
		_, isBack := row.Stmt.(lang.Back)
		isUnsaved := isBack || row.Does.Has(lang.Unsaved)
		if isUnsaved && slices.Contains(terms, term{colStatement, "=", row.Word}) {
			return row.Word
		}
	}
	return ""
}

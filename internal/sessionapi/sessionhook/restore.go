package sessionhook

import (
	"strings"

	"conclave/repl/lang"
)

// StoredWork is the script that the web page has kept of an earlier visit, or "".
var StoredWork string

// TakeStoredWork returns the statements of StoredWork, which the prompt or the dashboard runs before
// it takes input, as if they were typed. Another version may have written the script, so its
// expectations are left out, and a line that no longer parses costs only that line.
func TakeStoredWork() (stmts []lang.Statement) {
	if StoredWork == "" {
		return nil
	}
	var parser lang.Parser
	for i, line := range strings.Split(StoredWork, "\n") {
		parsed, _ := parser.Line(nil, line, i+1)
		for _, st := range parsed {
			switch st.Node.(type) {
			case lang.Expect, lang.Ask, lang.Pause:
			default:
				stmts = append(stmts, st)
			}
		}
	}
	StoredWork = ""
	return stmts
}

package lang

import (
	"strings"

	"conclave/util/text/lazy"
)

// saveHeader matches the comment with which SAVE begins a script, in the wording of each version.
var saveHeader = lazy.Regexp(
	`^# A (saved conclave run( on .+)?|run of conclave( on .+)?, saved): each statement (with|and) `)

func isSaveHeader(line string) bool {
	line = strings.TrimLeft(line, bom+" \t")
	return strings.HasPrefix(line, "# A ") && saveHeader().MatchString(line)
}

// SAVE in version 0.1 wrote two kinds of line that the current language reads differently.
var (
	savedCount = lazy.Regexp(`^((?:\S+: )?(?:SHOW|STATS)) => ROWS \d+$`)
	savedScan  = lazy.Regexp(`^((?:\S+: )?SCAN (?:PREFIX )?)((?i:for))( |$)`)
)

// migrateLine rewrites a line of a script saved by version 0.1, so that it keeps its meaning. It
// drops the row count expected of SHOW and STATS, which now list more settings and counters, and
// quotes the key `for` in a SCAN, where it is now a keyword.
func migrateLine(line string) string {
	return savedScan().ReplaceAllString(savedCount().ReplaceAllString(line, "$1 => OK"), `$1"$2"$3`)
}

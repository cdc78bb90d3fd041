package lang

import (
	"fmt"
	"strconv"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang/saveformat"
	"conclave/util/text/lazy"
)

// Two comments give the statements after them their Format: the header of SAVE, and the RulesComment that SAVE
// writes wherever the format changes. The header also says how the file is spelled; see migrate.go.

// saveFormat is the format that SAVE writes.
const saveFormat = int(saveformat.Latest)

// SaveHeader returns the comment with which SAVE begins a script. store names the external store of the run, or is "".
func SaveHeader(store string) string {
	if store != "" {
		store = " on " + store
	}
	return fmt.Sprintf("# A saved conclave run%s: each statement with its result. Format %d.", store, saveFormat)
}

// format0Header is the header of format 0. Any other header without a number is one of format 1.
const format0Header = "# A run of conclave, saved: each statement with what it answered."

var saveHeader = lazy.Regexp(
	`^# A (?:saved conclave run(?: on .+)?|run of conclave(?: on .+)?, saved): each statement (?:with|and) ` +
		`(?:.*\bFormat (\d+))?`)

// formatOf returns the format that line names, if it is a header of SAVE.
func formatOf(line string) (format int, isHeader bool) {
	line = strings.Trim(line, bom+" \t\r\n")
	if !strings.HasPrefix(line, "# A ") {
		return 0, false
	}
	match := saveHeader().FindStringSubmatch(line)
	switch {
	case match == nil:
		return 0, false
	case line == format0Header:
		return 0, true
	case match[1] == "":
		return 1, true
	}
	format, _ = strconv.Atoi(match[1]) // a number that is too large gives the largest int
	return format, true
}

// rulesOf returns the number whose rules apply to a known format. Format 0 differs from format 1 only in its spelling.
func rulesOf(format int) saveformat.Number { return saveformat.Number(max(format, 1)) }

const rulesPrefix = "# Rules of format "

// RulesComment returns the line after which the statements of a script follow the rules of a format. It is no part
// of the supported API.
func RulesComment(format saveformat.Number) string { return fmt.Sprintf("%s%d.", rulesPrefix, format) }

// IsRulesComment reports whether a line is a RulesComment. It is no part of the supported API.
func IsRulesComment(line string) bool {
	_, is := formatOfRules(line)
	return is
}

// formatOfRules returns the format that line names, if it is a RulesComment.
func formatOfRules(line string) (format int, isRulesComment bool) {
	rest, hasPrefix := strings.CutPrefix(line, rulesPrefix)
	if !hasPrefix {
		return 0, false
	}
	digits, hasFullStop := strings.CutSuffix(strings.TrimSpace(rest), ".")
	format, err := strconv.Atoi(digits)
	return format, hasFullStop && err == nil && format > 0
}

// readFormat takes note of a line that is a RulesComment, or a header of SAVE before the first statement. It returns
// an error if the format is unknown.
func (p *Parser) readFormat(line string, lineNo int) *Error {
	format, hasFormat := formatOfRules(line)
	var isHeader bool
	if !hasFormat && !p.hasStatement {
		format, isHeader = formatOf(line)
	}
	switch {
	case !hasFormat && !isHeader:
		return nil
	case format > saveFormat:
		return &Error{Pos: Pos{lineNo, 1}, Code: errcode.Unsupported, Message: fmt.Sprintf(
			"this run was saved in format %d, but this version reads formats up to %d: "+
				"open it with a newer conclave", format, saveFormat)}
	}
	p.isSaved = p.isSaved || isHeader
	// A pasted comment must not change the rules of what the user types afterwards.
	if !p.Typed {
		p.format = rulesOf(format)
	}
	return nil
}

// WithoutHeader returns a script with a RulesComment in place of the header of SAVE, if it has one. Its statements keep
// their rules, but it is no saved run any more. It is no part of the supported API.
func WithoutHeader(script string) string {
	lines := strings.Split(script, "\n")
	var p Parser
	for i := 0; i < len(lines) && !p.hasStatement; i++ {
		if p.Line(nil, lines[i], i+1); p.isSaved {
			lines[i] = RulesComment(p.format)
			break
		}
	}
	return strings.Join(lines, "\n")
}

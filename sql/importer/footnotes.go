package importer

import (
	"slices"
	"strings"

	"conclave/util/text/lazy"
)

// withoutFootnotes splits off the footnotes below a table of several columns. They are among the
// final lines that have only their first cell: all below an empty row, and those at the end that have
// no separator. So "Up," is a row whose second cell is empty.
func (f *File) withoutFootnotes(body []Line) (rows, footnotes []Line) {
	first := len(body)
	for first > 0 && len(body[first-1].Cells) == 1 {
		first--
	}
	if first == 0 {
		return body, nil
	}
	startsFootnotes := f.followsEmptyRow
	if f.IsLegacy {
		startsFootnotes = f.isLegacyFootnote
	}
	end := len(body)
	if i := slices.IndexFunc(body[first:], startsFootnotes); i >= 0 {
		end = first + i
	}
	for !f.IsLegacy && end > first && !body[end-1].HasSeparator {
		end--
	}
	return body[:end], body[end:]
}

var legacyFootnote = lazy.Regexp(
	`(?i)^([*†‡¹²³#]|[(\[]?[0-9a-z][)\]] |(foot)?notes?\b|sources?\b|©)|:( |$)|( \S+){3}`)

// isLegacyFootnote reports whether a saved run of format 2 or older has left out a final line. Its
// table may not accept that line, and may need a line that is a footnote by the rule above.
func (f *File) isLegacyFootnote(line Line) bool {
	cell := line.Cells[0]
	return legacyFootnote().MatchString(cell) || (f.followsEmptyRow(line) && strings.Contains(cell, " "))
}

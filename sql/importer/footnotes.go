package importer

import "slices"

// withoutFootnotes splits off the footnotes below a table of several columns. They are among the
// final lines that have only their first cell: all below an empty row, and those at the end that have
// no separator, unless an earlier row has none either. So "Up," is a row whose second cell is empty. If there are
// more than a few such lines, and they outnumber the rows, they are rows too.
func (f *File) withoutFootnotes(body []Line) (rows, footnotes []Line) {
	first := len(body)
	for first > 0 && len(body[first-1].Cells) == 1 {
		first--
	}
	if first == 0 || f.IsCanonical {
		return body, nil
	}
	end := len(body)
	if i := slices.IndexFunc(body[first:], f.followsEmptyRow); i >= 0 {
		end = first + i
	}
	firstShort := end
	for firstShort > first && isShort(body[firstShort-1]) {
		firstShort--
	}
	if f.IsFormat6 || !slices.ContainsFunc(body[:firstShort], isShort) {
		end = firstShort
	}
	const maxFootnotesOfFewRows = 10
	if len(body)-end > max(end, maxFootnotesOfFewRows) {
		return body, nil
	}
	return body[:end], body[end:]
}

func isShort(line Line) bool { return !line.HasSeparator() }

// rowsBelowHeader returns the lines that become rows if the file has a header.
func (f *File) rowsBelowHeader() []Line {
	rows, _ := f.withoutFootnotes(f.Lines[f.numTitles+1:])
	return rows
}

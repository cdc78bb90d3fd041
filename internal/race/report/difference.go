package report

import (
	"fmt"
	"slices"
	"strings"

	"conclave/internal/race/outcome"
	"conclave/internal/race/search"
	"conclave/util/draw/cells"
	"conclave/util/text/phrase"
)

// The limits on what is shown of a difference.
const (
	maxTables     = 6
	maxRows       = 4 // of a table
	maxColumns    = 8 // of a row that is missing or extra
	maxValueWidth = 40
)

const gotLabel = "    this run  "

// differences writes the rows and answers that differ.
func (w *writer) differences(f *Finding) {
	d, wantLabel := f.Difference, "    serial    "
	switch {
	case f.Kind == Invariant && d.Tables == nil:
		w.paragraph("The run has changed no row.")
	case f.Kind == Invariant:
		w.paragraph("The run has changed these rows:")
		wantLabel = "    before    "
	case f.Kind == Overwrite:
		w.paragraph("The values of " + f.Opaque.Name + "." + f.Opaque.Column + " cannot be compared exactly.")
	case f.Kind == Order:
		w.paragraph("Only the order of " + f.Cursor.Key + " differs from a serial run (" + orderText(f.Nearest) + ").")
	case f.Schedule.Fault != "":
		w.paragraph("Compared with the run without a fault:")
		wantLabel = "    normal    "
	case f.Kind == Error, f.Kind == Conflict:
		w.paragraph("What was compared matches a run without " + search.Name(f.Command) + ".")
		d.Tables = nil
	case f.IsByClaims:
		w.paragraph("Compared with a run in which the workers take one job after another:")
	default:
		w.paragraph("Compared with the nearest serial order (" + orderText(f.Nearest) + "):")
	}
	for _, t := range d.Tables[:min(len(d.Tables), maxTables)] {
		w.tableDifference(t, wantLabel, f.decisiveValues())
	}
	if len(d.Tables) > maxTables {
		w.labelled(cells.Plain, "  ", "and rows of "+phrase.And(d.TableNames()[maxTables:]))
	}
	for _, a := range d.Answers {
		w.line("  answer of " + search.Name(a.Command))
		got, want := answerTexts(a.Got, a.Want, 2*(w.width-len(gotLabel))-24)
		w.labelled(cells.Bad, gotLabel, got)
		w.labelled(cells.Good, wantLabel, want)
	}
	if len(f.OtherFaults) > 0 {
		w.paragraph("The same happens with " + phrase.And(f.OtherFaults) + ".")
	}
}

// Describe returns a sentence about the first thing in which two runs differ.
func Describe(d outcome.Difference) string {
	switch {
	case d.Tables != nil:
		t := d.Tables[0]
		p := pairRows(t)[0]
		columns := shownColumns(t, p)
		return fmt.Sprintf("The table %s once had %s, and once %s.", t.Name, rowText(t, p.got, columns, p.want),
			rowText(t, p.want, columns, p.got))
	case d.Answers != nil:
		once, again := answerTexts(d.Answers[0].Got, d.Answers[0].Want, 60)
		return fmt.Sprintf(`%s once answered "%s", and once "%s".`, search.Name(d.Answers[0].Command), once, again)
	}
	return "The rows and the answers that are compared were the same."
}

// rowPair is a row in two outcomes. Either may be nil.
type rowPair struct{ got, want outcome.Row }

// pairRows matches the rows that have the same primary key, or that are the only ones.
func pairRows(t outcome.TableDifference) (pairs []rowPair) {
	isLeftOut := func(column int) bool { return t.IsCompared == nil || !t.IsCompared[column] }
	if len(t.Got) == 1 && len(t.Want) == 1 && (t.Key == nil || slices.ContainsFunc(t.Key, isLeftOut)) {
		return []rowPair{{t.Got[0], t.Want[0]}}
	}
	byKey := map[string]int{}
	for _, row := range t.Got {
		byKey[keyText(t, row)] = len(pairs)
		pairs = append(pairs, rowPair{got: row})
	}
	for _, row := range t.Want {
		if i, ok := byKey[keyText(t, row)]; ok && t.Key != nil && pairs[i].want == nil {
			pairs[i].want = row
		} else {
			pairs = append(pairs, rowPair{want: row})
		}
	}
	return pairs
}

func keyText(t outcome.TableDifference, row outcome.Row) string { return rowText(t, row, t.Key, nil) }

func (w *writer) tableDifference(t outcome.TableDifference, wantLabel string, d decisive) {
	pairs := pairRows(t)
	for _, p := range pairs[:min(len(pairs), maxRows)] {
		heading, columns := t.Name, shownColumns(t, p)
		if (p.got == nil || p.want == nil) && len(columns) > maxColumns {
			isMinor := func(i int) bool { return i >= maxColumns/2 && !d.has(t.Columns[i].Name) }
			columns = append(slices.DeleteFunc(columns, isMinor), len(t.Columns))
		}
		if p.got != nil && p.want != nil && t.Key != nil && keyText(t, p.got) == keyText(t, p.want) {
			heading += " (" + keyText(t, p.got) + ")"
		}
		w.labelled(cells.Plain, "  ", heading)
		w.labelled(cells.Bad, gotLabel, rowText(t, p.got, columns, p.want))
		w.labelled(cells.Good, wantLabel, rowText(t, p.want, columns, p.got))
	}
	if n := len(pairs) - maxRows; n > 0 {
		w.labelled(cells.Plain, "  ", "and "+phrase.Count(n, "more row")+" of "+t.Name)
	}
}

// shownColumns returns the columns in which a pair differs, or those of a single row. Columns that are not compared
// are left out of a pair, and of a wide row that has more than its key without them.
func shownColumns(t outcome.TableDifference, p rowPair) (columns []int) {
	for i := range t.Columns {
		if i >= min(len(p.got), len(p.want)) || p.got[i] != p.want[i] {
			columns = append(columns, i)
		}
	}
	isLeftOut := func(i int) bool { return !t.IsCompared[i] && !t.Differs[i] }
	compared := slices.DeleteFunc(slices.Clone(columns), isLeftOut)
	isSingle := p.got == nil || p.want == nil
	hasValue := slices.ContainsFunc(compared, func(i int) bool { return !slices.Contains(t.Key, i) })
	needsAll := isSingle && (len(columns) <= maxColumns || !hasValue)
	if needsAll || len(compared) == 0 {
		return columns
	}
	return compared
}

// rowText shows some columns of a row. Of a long value it shows where that differs from other's.
func rowText(t outcome.TableDifference, row outcome.Row, columns []int, other outcome.Row) string {
	if row == nil {
		return "no such row"
	}
	var parts []string
	for _, i := range columns {
		if i >= len(row) {
			parts = append(parts, "…")
			break
		}
		value := phrase.Cut(row[i], maxValueWidth)
		if i < len(other) {
			value = abridge(row[i], maxValueWidth, other[i])
		}
		switch {
		case row[i] == outcome.Null:
			value = "NULL"
		case value == "" || strings.ContainsAny(value, " ,") || value == "NULL":
			value = "'" + value + "'"
		}
		parts = append(parts, t.Columns[i].Name+" = "+value)
	}
	return strings.Join(parts, ", ")
}

// abridge shortens a text that is wider than width. It keeps each word that one of the other versions
// lacks after the same word, with its neighbours, and the last word.
func abridge(text string, width int, versions ...string) string {
	const neighbours, maxWidth = 2, 1000
	if phrase.Width(text) <= width || len(versions) == 0 {
		return cutMiddle(text, maxWidth)
	}
	words := outcome.Words(text)
	isKept := make([]bool, len(words))
	for _, version := range versions {
		pairs, previous := map[[2]string]int{}, ""
		for _, word := range outcome.Words(version) {
			pairs[[2]string{previous, word}]++
			previous = word
		}
		previous = ""
		for i, word := range words {
			pairs[[2]string{previous, word}]--
			if pairs[[2]string{previous, word}] < 0 || i == len(words)-1 {
				for k := max(i-neighbours, 0); k < min(i+neighbours, len(words)); k++ {
					isKept[k] = true
				}
			}
			previous = word
		}
	}
	var b strings.Builder
	for i, word := range words {
		end := strings.Index(text, word) + len(word)
		if isKept[i] {
			b.WriteString(text[:end])
		} else if i == 0 || isKept[i-1] {
			b.WriteString("…")
		}
		text = text[end:]
	}
	return cutMiddle(b.String()+text, maxWidth)
}

// answerTexts shows two answers, abridged if they are wider than width.
func answerTexts(a, b *outcome.Answer, width int) (string, string) {
	show := func(own, other *outcome.Answer) string {
		text := abridge(strings.Join(strings.Fields(own.Stdout), " "), width, other.Stdout)
		if own.Code != other.Code || other.Stdout == "" { // all of it differs
			text = phrase.Cut(strings.Join(strings.Fields(own.Stdout), " "), width)
		}
		switch {
		case text == "":
			return fmt.Sprint("no output, exit code ", own.Code)
		case own.Code != 0 || other.Code != 0:
			return fmt.Sprintf("%s (exit code %d)", text, own.Code)
		}
		return text
	}
	return show(a, b), show(b, a)
}

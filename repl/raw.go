package repl

import (
	"strings"

	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
)

// This file implements --raw. Values are printed as they are stored, a row to a line, with tabs
// between the fields. A missing value is empty.

// pipesValues reports whether standard output is kept for values, which another program reads.
func (r *runner) pipesValues() bool { return r.opts.Raw && !r.out.isTerminal }

// printRaw prints the values of res, and reports whether it has handled res. If the values are piped
// on, a result that has nothing to show but its status goes to standard error.
func (r *runner) printRaw(res *session.Result) bool {
	if r.text == nil {
		return false
	}
	rows, hasValues := rawRows(res)
	if !hasValues {
		_, isCaption := res.Stmt.(lang.Say)
		hasContent := isCaption || res.Text != "" || res.Rows != nil
		if !r.pipesValues() || (hasContent && res.Status == session.OK) {
			return false
		}
		r.printError(strings.TrimSuffix(string(r.text.Append(nil, res)), "\n"))
		return true
	}
	for _, fields := range rows {
		if r.out.isTerminal {
			for i := range fields {
				fields[i] = lang.Escape(fields[i])
			}
		}
		r.out.line(strings.Join(fields, "\t"))
	}
	for _, note := range res.Notes {
		r.note(note)
	}
	return true
}

// rawRows returns the values that a statement has read, and whether it is a statement with values.
func rawRows(res *session.Result) (rows [][]string, hasValues bool) {
	mget, isMGet := res.Stmt.(lang.MGet)
	switch {
	case res.Status != session.OK:
		return nil, false
	case isMGet:
		found := map[string]string{}
		for _, p := range res.Pairs {
			found[p.Key] = p.Value
		}
		for _, key := range mget.Keys {
			rows = append(rows, []string{found[key]})
		}
	case res.Pairs != nil:
		for _, p := range res.Pairs {
			rows = append(rows, []string{p.Key, p.Value})
		}
	case res.Became != nil && res.Rows != nil:
		for _, row := range res.Rows.Rows {
			rows = append(rows, rawFields(res.Rows.Columns, row))
		}
	case res.HasValue && res.Became == nil: // otherwise it counts the rows that SQL has changed
		rows = [][]string{{res.Value.S}}
	default:
		return nil, false
	}
	return rows, true
}

// rawFields returns the values of a row of an SQL result.
func rawFields(columns []result.Column, row []result.Cell) []string {
	fields := make([]string, len(row))
	for i, cell := range row {
		switch {
		case cell.State == result.Null:
		case columns[i].Kind == result.Number, columns[i].Kind == result.Bool:
			fields[i] = result.FormatCell(columns[i], cell)
		default:
			fields[i] = cell.S
		}
	}
	return fields
}

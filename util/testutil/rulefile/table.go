package rulefile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	placeholder = regexp.MustCompile(`\{\{(.*?)\}\}`)
	leadingCell = regexp.MustCompile("^ *(?:`([^`]*)`|([^|]*?)) *\\|")
)

// expand returns a copy of the script for each row of the table, whose first line names the columns.
func expand(script, table []Line) (scripts [][]Line, _ error) {
	if len(table) == 0 {
		return [][]Line{script}, checkPlaceholders(script, nil)
	}
	header := table[0]
	columns := cellsOf(header.Text)
	if len(columns) == 0 || len(table) == 1 {
		return nil, fmt.Errorf("%s: a table needs a line of names between bars, and a row", header.Place)
	}
	if err := checkPlaceholders(script, columns); err != nil {
		return nil, err
	}
	for i, name := range columns {
		usesColumn := func(l Line) bool { return strings.Contains(l.Text, "{{"+name+"}}") }
		if !slices.ContainsFunc(script, usesColumn) || slices.Index(columns, name) != i {
			return nil, fmt.Errorf("%s: the script does not use column %d, %q", header.Place, i+1, name)
		}
	}
	for _, row := range table[1:] {
		cells := cellsOf(row.Text)
		if len(cells) != len(columns) {
			return nil, fmt.Errorf("%s: want a row of %d cells between bars", row.Place, len(columns))
		}
		cellOf := func(name string) string { return cells[slices.Index(columns, name[2:len(name)-2])] }
		lines := slices.Clone(script)
		for i, line := range lines {
			lines[i].Place = fmt.Sprintf("%s (with the row at %s)", line.Place, row.Place)
			lines[i].Text = placeholder.ReplaceAllStringFunc(line.Text, cellOf)
		}
		scripts = append(scripts, lines)
	}
	return scripts, nil
}

func checkPlaceholders(script []Line, columns []string) error {
	for _, line := range script {
		for _, match := range placeholder.FindAllStringSubmatch(line.Text, -1) {
			if !slices.Contains(columns, match[1]) {
				return fmt.Errorf("%s: %s is no column of a table below the script", line.Place, match[0])
			}
		}
	}
	return nil
}

// cellsOf returns the cells of a row, or nil if the line is no row.
func cellsOf(line string) (cells []string) {
	rest, isRow := strings.CutPrefix(strings.TrimSpace(line), "|")
	for isRow && rest != "" {
		match := leadingCell.FindStringSubmatch(rest)
		if match == nil {
			return nil
		}
		quoted, plain := match[1], match[2]
		cells = append(cells, quoted+plain)
		rest = rest[len(match[0]):]
	}
	return cells
}

package explore

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/util/text/phrase"
)

// togetherTable is the table of Options.Together. Its rows are distinct and sorted.
type togetherTable struct {
	columns []column
	rows    []row
}

// column is the result of a statement, or the final value of a key.
type column struct {
	owner   string // the statement's session, or "final"
	subject string // the statement or the key, as the report shows it
	isFinal bool
	key     string
	varies  bool
}

func (c column) label() string { return c.owner + " " + c.subject }

// row has a cell for each column, and a run that has those results.
type row struct {
	cells   []string
	example example
}

// newTogetherTable makes a table of the examples of combinations.
func (p *Program) newTogetherTable(examples map[string]example) *togetherTable {
	t := new(togetherTable)
	keys := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(examples)) {
		t.rows = append(t.rows, row{example: examples[name]})
		for key := range examples[name].combination.final.values {
			keys[key] = true
		}
		for _, key := range examples[name].combination.hiddenKeys {
			keys[key] = true
		}
	}
	for i, thread := range p.threads {
		uses := map[string]int{}
		for k := range thread.stmts {
			c := column{owner: thread.session, subject: p.statementLabel(i, k)}
			uses[c.subject]++
			if n := uses[c.subject]; n > 1 { // one line has the statement twice
				c.subject += fmt.Sprintf(" #%d", n)
			}
			t.addColumn(c, thread.stmts[k].role, func(c *combination) string { return c.results[i][k] })
		}
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		c := column{owner: "final", subject: lang.Escape(lang.Quote(key)), isFinal: true, key: key}
		t.addColumn(c, listed, func(c *combination) string { return c.final.valueOf(key) })
	}
	// Two combinations can differ only in a range that is down and has no key.
	slices.SortStableFunc(t.rows, func(a, b row) int { return slices.CompareFunc(a.cells, b.cells, compareAnswers) })
	t.rows = slices.CompactFunc(t.rows, func(a, b row) bool { return slices.Equal(a.cells, b.cells) })
	return t
}

// addColumn adds a column, if its role asks for that.
func (t *togetherTable) addColumn(c column, r role, cellOf func(*combination) string) {
	c.varies = slices.ContainsFunc(t.rows, func(other row) bool {
		return cellOf(other.example.combination) != cellOf(t.rows[0].example.combination)
	})
	if r != listed && !c.varies {
		return
	}
	t.columns = append(t.columns, c)
	for i := range t.rows {
		t.rows[i].cells = append(t.rows[i].cells, cellOf(t.rows[i].example.combination))
	}
}

// combinations returns the table as the result of a statement.
func (t *togetherTable) combinations() []result.Combination {
	list := make([]result.Combination, len(t.rows))
	for i, r := range t.rows {
		for k, c := range t.columns {
			if c.isFinal {
				list[i].Final = append(list[i].Final, result.Pair{Key: c.key, Value: r.cells[k]})
			} else {
				list[i].Results = append(list[i].Results, result.Pair{Key: c.label(), Value: r.cells[k]})
			}
		}
	}
	return list
}

// lines returns the columns that vary. The header takes a second line if it is too wide for one. If the table
// is still too wide, each row becomes a paragraph.
func (t *togetherTable) lines() []string {
	labels, owners, subjects := []string{""}, []string{""}, []string{""}
	body := make([][]string, len(t.rows))
	for i := range body {
		body[i] = []string{strconv.Itoa(i + 1)}
	}
	for k, c := range t.columns {
		if !c.varies {
			continue
		}
		labels = append(labels, c.label())
		owners = append(owners, c.owner)
		subjects = append(subjects, c.subject)
		for i, r := range t.rows {
			body[i] = append(body[i], lang.Escape(r.cells[k]))
		}
	}
	isTooWide := func(line string) bool { return phrase.Width(line) > reportWidth }
	for _, header := range [][][]string{{labels}, {owners, subjects}} {
		if lines := alignColumns(append(header, body...)); !slices.ContainsFunc(lines, isTooWide) {
			return lines
		}
	}
	var lines []string
	for i, r := range t.rows {
		lines = append(lines, wrapList(fmt.Sprintf("  %d", i+1), t.describe(r))...)
	}
	return lines
}

// unavailableKeys returns the keys whose final value is UNAVAILABLE in every row. lines omits their columns.
func (t *togetherTable) unavailableKeys() (keys []string) {
	for k, c := range t.columns {
		if c.isFinal && !c.varies && t.rows[0].cells[k] == errcode.Unavailable {
			keys = append(keys, c.subject)
		}
	}
	return keys
}

// describe returns the cells of a row that vary, each with its label.
func (t *togetherTable) describe(r row) (facts []string) {
	for k, c := range t.columns {
		if c.varies {
			facts = append(facts, c.label()+": "+lang.Escape(r.cells[k]))
		}
	}
	return facts
}

// indexOf returns the index of the row whose example has the given combination.
func (t *togetherTable) indexOf(combinationKey string) int {
	return slices.IndexFunc(t.rows, func(r row) bool { return r.example.combinationKey == combinationKey })
}

// caption says what the example of a combination shows.
func (t *togetherTable) caption(combinationKey string) string {
	const width = 400
	var facts []string
	for k, cell := range t.rows[t.indexOf(combinationKey)].cells {
		c := t.columns[k]
		switch {
		case !c.varies:
		case c.isFinal:
			facts = append(facts, c.label()+": "+lang.Escape(cell))
		default: // a session that is named a must not read as an article
			facts = append(facts, c.owner+"'s "+c.subject+": "+lang.Escape(cell))
		}
	}
	if len(facts) == 0 {
		return "This run has the only combination of results that was found."
	}
	return "This run has these results: " + phrase.Cut(strings.Join(facts, "; "), width) + "."
}

// alignColumns returns an indented line for each row.
func alignColumns(rows [][]string) (lines []string) {
	widths := make([]int, len(rows[0]))
	for _, cells := range rows {
		for k, cell := range cells {
			widths[k] = max(widths[k], phrase.Width(cell))
		}
	}
	for _, cells := range rows {
		var b strings.Builder
		for k, cell := range cells {
			b.WriteString("  " + cell + strings.Repeat(" ", widths[k]-phrase.Width(cell)))
		}
		lines = append(lines, strings.TrimRight(b.String(), " "))
	}
	return lines
}

// wrapList returns the items after a label, separated by semicolons. Its lines end between items.
func wrapList(label string, items []string) (lines []string) {
	line := label + " "
	for i, item := range items {
		if i < len(items)-1 {
			item += ";"
		}
		if i > 0 && phrase.Width(line+" "+item) > reportWidth {
			lines = append(lines, line)
			line = strings.Repeat(" ", len(label)+1)
		}
		line += " " + item
	}
	return append(lines, line)
}

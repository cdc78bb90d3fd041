package pasted

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"conclave/repl/lang/play"
)

// readTable reads the first n lines, at least one. The table has no steps if they are something else.
func (r *reader) readTable(lines []*line) (table block, n int) {
	table.isTable = true
	if n = countTableLines(lines); n > 0 {
		table.steps = r.readColumns(lines[0], lines[1:n])
		table.isListing = r.isSideBySide(table.steps)
		for _, heading := range lines[0].tokens {
			heading.isUsed = !table.isListing
		}
		return table, n
	}
	for n < len(lines) && isRowOfTxn(lines[n]) {
		n++
	}
	if len(stepsIn(lines[:n]...)) > 0 {
		table.steps = r.readRows(filter(lines[:n], mayHaveSteps))
	}
	return table, max(n, 1)
}

// mayHaveSteps reports whether the row of a transaction has a step, which may be misspelt.
func mayHaveSteps(l *line) bool {
	return len(stepsIn(l)) > 0 || (len(l.tokens) > 1 && !sentence(l.tokens).isProse())
}

func isRowOfTxn(l *line) bool {
	return l.tokens[0].isName() && len(filter(l.tokens, (*token).isName)) == 1 && !l.isSentence()
}

// isHeader reports whether l has several names that are not in a sentence, and no steps. A letter such as A is an item.
func isHeader(l *line) bool {
	const maxColumns = 40 // limits the work of placing a step
	for i, t := range l.tokens {
		sharesCell := i > 0 && t.continues(l.tokens[i-1])
		if sharesCell && (l.tokens[i-1].isText() || t.before != " ") {
			return false
		}
		if t.isStep() && (sharesCell || len(t.text) > 1) {
			return false
		}
	}
	return len(filter(l.tokens, (*token).isName)) > 1 && len(l.tokens) <= maxColumns
}

// countTableLines returns the number of lines from a header to the last row of its table, or 0.
func countTableLines(lines []*line) (n int) {
	header := lines[0]
	if !isHeader(header) {
		return 0
	}
	for i, l := range lines[1:] {
		first, s := l.tokens[0], sentence(l.tokens)
		isIndented := first.beginsCell() && first.column > header.tokens[0].column+maxOffset
		isInColumn := isIndented || strings.HasSuffix(l.text, "\t") || !s.isBelowTable(lines[i])
		isCell := isInColumn && !s.isQuestion() && !s.last().endsSentence()
		isOption := first.hasLetterMark() && (first.isName() || s.hasWords())
		// "T2 aborts." at the margin is not in the column of T1.
		isAboutOther := first.isSubject() && !isIndented && first.text != header.tokens[0].text
		isSentence := l.isSentence() || (isAboutOther && s.isPunctuated() && s.numAccesses() == 0)
		isRow := !isOption && !isSentence && (isCell || !first.isText())
		if header.hasBars() {
			isRow = l.hasBars()
		}
		if !isRow || isHeader(l) || slices.ContainsFunc(s, (*token).isLabel) {
			break
		}
		if len(stepsIn(l)) > 0 || (n > 0 && s.hasWords()) {
			n = i + 2
		}
	}
	return n
}

// readColumns returns the steps of a table with a column for each transaction.
func (r *reader) readColumns(header *line, rows []*line) (steps []*token) {
	if t := r.repeatedName(filter(header.tokens, (*token).isName)); t != nil {
		r.refuse(t, "heads two columns: put one schedule below the other")
	}
	cells := cellsOf(header, rows)
	misfit := placeCells(header, cells)
	if misfit != nil { // editors also have tab stops every four columns
		for _, l := range append([]*line{header}, rows...) {
			r.scanner.scan(l, 4)
		}
		cells = cellsOf(header, rows)
		misfit = placeCells(header, cells)
	}
	if misfit != nil && slices.ContainsFunc(stepsIn(rows...), (*token).lacksTxn) {
		r.refuse(misfit, "is not clearly in one transaction's column: separate the cells with |, also the empty ones")
	}
	for _, t := range slices.Concat(cells...) {
		if misfit != nil { // each step has its number, and needs no column
			t.name = nil
		}
		switch {
		case t.text == mergedCell && t.field < header.tokens[len(header.tokens)-1].field:
			r.refuse(t, "shifts other cells: give each row a cell for each column")
		case t.name != nil && !t.name.isName():
			// A column of remarks or values is not read.
		case t.isText():
			r.refuseText(t)
		case t.name != nil && !t.lacksTxn() && r.txnOf(t) != r.txnOf(t.name):
			r.refuse(t, "is in the column of another transaction: move it to its own")
		case t.isStep():
			r.setName(t, t.name)
			steps = append(steps, t)
		default:
			t.isUsed = true
		}
	}
	return steps
}

func (r *reader) repeatedName(names []*token) *token {
	isSeen := map[int]bool{}
	for _, name := range names {
		if isSeen[r.txnOf(name)] {
			return name
		}
		isSeen[r.txnOf(name)] = true
	}
	return nil
}

// cellsOf divides rows into cells. A single space also separates two cells, at a column where other cells begin.
func cellsOf(header *line, rows []*line) [][]*token {
	tokens := tokensIn(rows)
	isCellStart := map[int]bool{}
	for _, t := range slices.Concat(header.tokens, filter(tokens, (*token).beginsCell)) {
		isCellStart[t.column] = true
	}
	return cut(tokens, func(previous, t *token) bool {
		isAtCellStart := isCellStart[t.column] && t.before == " " && !previous.isName()
		return beginsLine(previous, t) || t.beginsCell() || isAtCellStart
	})
}

// placeCells sets the name of each token to its heading, and returns a token that has no clear column, or nil.
// It counts bars or tabs. If that fails without bars, it takes the alignment that is closest to the headings.
func placeCells(header *line, cells [][]*token) (misfit *token) {
	names := filter(header.tokens, (*token).isName)
	if names[0].field != names[1].field {
		shifted := layout{byField, 1} // the header lacks the field above the numbers of the rows
		misfit = layout{byField, 0}.fit(header, cells)
		if first := cells[0][0]; names[0].field == 0 && first.field > 0 && first.time() > 0 {
			misfit = first // the first transaction's column would have the numbers
		}
		if misfit == nil || shifted.fit(header, cells) == nil {
			return nil
		}
	}
	if misfit != nil && header.hasBars() {
		return misfit
	}
	leftmost := slices.MinFunc(filter(slices.Concat(cells...), (*token).isStep), func(a, b *token) int { return a.column - b.column })
	layouts := []layout{{byLeftEdge, 0}, {byCentre, 0}, {byRightEdge, 0}, {byLeftEdge, leftmost.column - names[0].column}}
	closest := slices.MinFunc(layouts, func(a, b layout) int { return a.place(header, cells) - b.place(header, cells) })
	return closest.fit(header, cells)
}

// layout is one way to read the columns of a table.
type layout struct {
	measure measure
	shift   int // how far the cells are to the right of their headings
}

type measure int

const (
	byField measure = iota
	byLeftEdge
	byCentre
	byRightEdge
)

func (m measure) position(t *token) int {
	return []int{byField: t.field, byLeftEdge: t.column, byCentre: (t.column + t.cellEnd) / 2, byRightEdge: t.cellEnd}[m]
}

func (l layout) distance(t, heading *token) int {
	return abs(l.measure.position(t) - l.shift - l.measure.position(heading))
}

func abs(n int) int { return max(n, -n) }

// place puts each cell below the nearest heading, and returns the sum of the distances.
func (l layout) place(header *line, cells [][]*token) (sum int) {
	for _, c := range cells {
		heading := slices.MinFunc(header.tokens, func(a, b *token) int { return l.distance(c[0], a) - l.distance(c[0], b) })
		sum += l.distance(c[0], heading)
		for _, t := range c {
			t.name = heading
		}
	}
	return sum
}

// fit places the cells, and returns one that does not fit, or nil. When copying loses empty cells, columns are left
// unused. So two must have steps, and all of them unless each cell is exactly in place.
func (l layout) fit(header *line, cells [][]*token) (misfit *token) {
	l.place(header, cells)
	names := filter(header.tokens, (*token).isName)
	tops := map[*token]*token{} // the first cell below each heading
	var inexact *token
	for _, c := range filter(cells, needsTxn) {
		t := c[0]
		tops[t.name] = cmp.Or(tops[t.name], t)
		for _, top := range tops {
			if !t.name.isName() || !l.isInLine(t, top, names[1].column-names[0].column) {
				return t
			}
		}
		if !l.isExact(t) {
			inexact = t
		}
	}
	mayBeIndented := l.measure > byLeftEdge && names[0].column == 0 && tops[names[0]] == nil
	switch {
	case len(tops) < 2, mayBeIndented:
		return cells[len(cells)-1][0]
	case len(tops) < len(names):
		return inexact
	}
	return nil
}

// isInLine reports whether a cell is in line with the top cell of its own column, or apart from that of another.
func (l layout) isInLine(t, top *token, columnWidth int) bool {
	switch {
	case l.measure == byField:
		hasSpacesForTab := !t.line.hasBars() && strings.HasSuffix(t.before, "    ")
		return l.distance(t, t.name) == 0 && !hasSpacesForTab
	case t.name == top.name:
		return abs(l.measure.position(t)-l.measure.position(top)) <= columnWidth/3
	}
	return abs(t.column-top.column) > maxOffset
}

// maxOffset is the distance on the screen that does not make another column: copying leaves a space or two of any gap.
const maxOffset = 2

// isExact reports whether the row of a cell has all its fields, or the cell is right below its heading.
func (l layout) isExact(t *token) bool {
	if l.measure == byField {
		count := func(l *line) int { return strings.Count(l.text, "|") + strings.Count(l.text, "\t") }
		return count(t.line) == count(t.name.line)+l.shift
	}
	return t.field == t.name.field && l.distance(t, t.name)+abs(l.shift) <= maxOffset
}

// needsTxn reports whether a cell must be in the column of a transaction. Other columns may have text, values
// such as A = 5, and a step that repeats the first of its row.
func needsTxn(c []*token) bool {
	steps := filter(c, (*token).isStep)
	if len(steps) == 0 || (c[0].isText() && !c[0].name.isName()) {
		return false
	}
	t, first := steps[0], c[0].line.tokens[0]
	isValue := t.step.Kind == play.Assign && !strings.ContainsFunc(t.step.Value, unicode.IsLetter)
	isRepeat := t != first && t.repeats(first)
	return t.name.isName() || (!isValue && !isRepeat)
}

// isSideBySide reports whether the columns of a table only list the transactions, because they begin together, or
// share most rows. In other tables, it notes a shared row.
func (r *reader) isSideBySide(steps []*token) bool {
	isShared := func(row []*token) bool { return row[0].name != row[len(row)-1].name }
	rows := cut(filter(steps, func(t *token) bool { return t.isAccess() || t.step.Ends() }), beginsLine)
	numShared := len(filter(rows, isShared))
	if numShared == 0 {
		return false
	}
	r.note("steps in one row run from left to right")
	beginTogether := isShared(cut(steps, beginsLine)[0]) && isShared(rows[0])
	return beginTogether || 2*numShared > len(rows)
}

// readRows returns the steps of a table with a row for each transaction, or nil if the rows are a list. In such a
// table, blanks stand for the time before the first step of a row.
func (r *reader) readRows(rows []*line) []*token {
	var names, steps []*token
	hasFields := true
	for _, row := range rows {
		names = append(names, row.tokens[0])
		steps = append(steps, row.tokens[1:]...)
		hasFields = hasFields && row.tokens[1].field > row.tokens[0].field
	}
	start := func(t *token) int { return t.column }
	end := (*token).end
	if hasFields && slices.ContainsFunc(steps, func(t *token) bool { return t.field != steps[0].field }) {
		start = func(t *token) int { return t.field }
		end = func(t *token) int { return t.field + 1 }
	}
	byTime := func(a, b *token) int { return start(a) - start(b) }
	repeated := r.repeatedName(names)
	leavesColumn := func(t *token) bool {
		top := slices.IndexFunc(names, func(name *token) bool { return name.text == t.line.tokens[0].text })
		return t.isStep() && abs(t.column-rows[top].tokens[1].column) > maxOffset
	}
	hasColumnPerTxn := repeated != nil && !slices.ContainsFunc(steps, leavesColumn)
	isIndentedList := len(stepsIn(rows...)) == len(rows) && (hasColumnPerTxn || slices.IsSortedFunc(steps, byTime))
	slices.SortStableFunc(steps, byTime)
	gap := func(l *line) int { return start(l.tokens[1]) - end(l.tokens[0]) }
	beginsLater := func(l *line) bool {
		isPadded := l.tokens[1].column == steps[0].column && strings.Count(l.tokens[1].before, "|") < 2 // after a shorter name
		return gap(l) > gap(steps[0].line) && !isPadded
	}
	if isIndentedList || !slices.ContainsFunc(rows, beginsLater) {
		return nil
	}
	previous := steps[0]
	for _, t := range steps {
		r.setName(t, t.line.tokens[0])
		overlaps := t.line != previous.line && 2*start(t) < start(previous)+end(previous) // by more than half
		if !t.isStep() {
			r.refuseText(t)
		} else if overlaps || t.name == repeated {
			r.refuse(t, "has no clear place in time: give each transaction one row, and each step its own column")
		}
		previous = t
	}
	return steps
}

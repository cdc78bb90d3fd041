package pasted

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/util/testutil/fuzzseed"
	"conclave/util/testutil/testsize"
)

// generator makes an exercise from a random schedule.
type generator struct {
	*rand.Rand
	isOrdinary bool        // the exercise has nothing that the reader may refuse
	txns       []int       // by column
	steps      []play.Step // of the schedule, with its assignments
	rows       []row
}

// row is a step, or other text, in the column of a transaction.
type row struct {
	column int
	text   string
	isStep bool
}

func (g *generator) pick(choices ...string) string { return choices[g.IntN(len(choices))] }

func (g *generator) item() string {
	return g.pick("A", "B", "C", "E", "H", "R", "S", "T", "W", "X", "a", "c", "s", "t", "x", "S1", "x2", "c1",
		"Salary", "bal_x", "Stock", "history", "time", "total", "Count", "größe")
}

// makeRows gives each transaction two accesses or more, with computations and remarks between them.
func (g *generator) makeRows() {
	g.txns = g.Perm(12)[:2+g.IntN(3)]
	add := func(column int, text string, step play.Step) {
		step.Txn = g.txns[column] + 1
		g.steps = append(g.steps, step)
		if step.Kind != play.Assign && g.IntN(8) == 0 {
			text += g.pick(" // dirty read", " -- too early", " (old value)", " <- lost update", " # note", ";")
		}
		g.rows = append(g.rows, row{column, text, true})
		if g.IntN(5) == 0 {
			g.rows = append(g.rows, row{column: g.IntN(len(g.txns)), text: g.otherText()})
		}
	}
	if begin := g.pick("", "", "begin_transaction", "BOT"); begin != "" {
		for column := range g.txns {
			add(column, begin, play.Step{Kind: play.Begin})
		}
	}
	for _, i := range g.Perm(len(g.txns) * (2 + g.IntN(2))) {
		column, item := i%len(g.txns), g.item()
		if g.IntN(2) == 0 {
			add(column, fmt.Sprintf(g.pick("read(%s)", "R(%s)", "r[%s]", "Read (%s)", "read_item(%s)"), item), play.Step{Kind: play.Read, Item: item})
			continue
		}
		if g.IntN(2) == 0 {
			value := g.pick(item+" - 1", item+" * 1.1", "temp", "10", item+" + temp")
			add(column, item+g.pick(" := ", " = ", ":=", " ← ")+value, play.Step{Kind: play.Assign, Item: item})
		}
		add(column, fmt.Sprintf(g.pick("write(%s)", "W(%s)", "w[%s]", "WRITE(%s)", "write_item(%s)"), item), play.Step{Kind: play.Write, Item: item})
	}
	for _, column := range g.Perm(len(g.txns))[:g.IntN(len(g.txns)+1)] {
		if g.IntN(3) == 0 {
			add(column, g.pick("abort", "ROLLBACK", "Abort", "A"), play.Step{Kind: play.Abort})
		} else {
			add(column, g.pick("commit", "Commit", "Com.", "C", "end"), play.Step{Kind: play.Commit})
		}
	}
}

func (g *generator) otherText() string {
	if g.isOrdinary {
		return g.pick("", "", "...", "⋮", "-----", "waits", "(blocked)", "// time passes", "display(A + B)")
	}
	return g.pick("Page 2", "Is it strict?", "The schedule continues.", "sum += A", "compute the interest", "Note:", "S:", "(b)", "if A > 0 then")
}

// formats are the ways to print a table. A cell of %s is padded to the width of the widest.
var formats = []struct{ table, row, cell, pad string }{
	{"%s", "|%s\n", " %s |", ""},
	{"%s", "%s\n", "%s | ", "%-*s"},
	{"%s", "|%s\n+----+----+\n", " %s |", "%-*s"},
	{"%s", "%s\n", "%s\t", ""},
	{"%s", "%s\n", "%s  ", "%-*s"},
	{"%s", "%s\n", "%s  ", "%*s"},
	{"<table>\n%s</table>\n", "<tr>%s</tr>\n", "<td>%s</td>", ""},
	{"\\begin{tabular}{llll}\n%s\\end{tabular}\n", "%s \\\\\n", "%s & ", ""},
}

func (g *generator) printTable(hasRowPerTxn bool) string {
	table := [][]string{{g.pick("Time", "", "step")}}
	name := g.pick("T%d", "T%d:", "Transaction %d", "T%d (transfer)")
	for _, txn := range g.txns {
		table[0] = append(table[0], fmt.Sprintf(name, txn+1))
	}
	if g.IntN(4) == 0 { // a transaction without steps
		table[0] = append(table[0], fmt.Sprintf(name, 13))
	}
	number := g.pick("%d", "%d.", "t%d", "(%d)")
	width := len(table[0][1]) + 1
	for i, r := range g.rows {
		cells := make([]string, len(table[0]))
		cells[0], cells[1+r.column] = fmt.Sprintf(number, i+1), r.text
		table = append(table, cells)
		width = max(width, len(r.text))
	}
	if hasRowPerTxn || g.IntN(2) == 0 {
		for i := range table {
			table[i] = table[i][1:]
		}
	}
	if hasRowPerTxn {
		table = transpose(table)
	}
	format := formats[g.IntN(len(formats))]
	var text string
	for _, cells := range table {
		var line string
		for _, cell := range cells {
			if format.pad != "" {
				cell = fmt.Sprintf(format.pad, width, cell)
			}
			line += fmt.Sprintf(format.cell, cell)
		}
		text += fmt.Sprintf(format.row, line)
	}
	return fmt.Sprintf(format.table, text)
}

func transpose(rows [][]string) [][]string {
	columns := make([][]string, len(rows[0]))
	for _, row := range rows {
		for i, cell := range row {
			columns[i] = append(columns[i], cell)
		}
	}
	return columns
}

func (g *generator) printList() (text string) {
	number := g.pick("", "", "%d. ", "t%d: ", "Step %d: ")
	for i, r := range g.rows {
		if number != "" {
			text += fmt.Sprintf(number, i+1)
		}
		if r.isStep {
			text += fmt.Sprintf("T%d: ", g.txns[r.column]+1)
		}
		text += r.text + "\n"
	}
	return text
}

// withoutValues returns the kinds, transactions and items of steps.
func withoutValues(steps []play.Step) string {
	steps = slices.Clone(steps)
	for i := range steps {
		steps[i].Value = ""
	}
	return play.Format(steps)
}

// The reader gives the generated schedule or a refusal, and refuses no ordinary table or list.
func TestGeneratedExercises(t *testing.T) {
	numFailed := 0
	for seed := range testsize.PickExhaustive(120, 6000) {
		g := generator{Rand: rand.New(rand.NewPCG(uint64(seed), 0)), isOrdinary: seed%2 == 0}
		g.makeRows()
		body := []func() string{g.printList, func() string { return g.printTable(false) }, func() string { return g.printTable(true) }}[seed%3]()
		paste := g.pick("", "Consider the following schedule.\n", "3. [5 marks] Initially A = 10.\n\n") + body +
			g.pick("", "Is it conflict serializable?", "\n(a) Draw the precedence graph.\n(b) Write down a serial order.",
				"Which is true?\n1. T1 aborts\n2. T2 reads A from T1", "Does it avoid cascading aborts? Explain.")
		r := newReader(paste, true)
		schedules, err := r.read()
		var got []string
		for _, s := range schedules {
			got = append(got, withoutValues(s.Stmt.(play.Stmt).Steps))
		}
		isLabelled := strings.Contains(body, "S:") || strings.Contains(body, "(b)") // a label may begin a second schedule
		isRight := strings.Join(got, " ") == withoutValues(g.steps) && (len(got) == 1 || isLabelled)
		if (err == nil && !isRight) || (err != nil && g.isOrdinary) {
			t.Errorf("seed %d:\n%s\n got %q, %v\nwant %s", seed, paste, got, err, withoutValues(g.steps))
			if numFailed++; numFailed > 6 {
				return
			}
		}
	}
}

// printWithFault prints the rows with something that changes the schedule, but is not a step.
func (g *generator) printWithFault() string {
	g.rows = filter(g.rows, func(r row) bool { return r.isStep && strings.ContainsAny(r.text[len(r.text)-1:], ")]") })
	g.rows = append(g.rows, row{0, "R(A)", true}, row{1, "W(A)", true})
	printAny := []func() string{g.printList, func() string { return g.printTable(false) }, func() string { return g.printTable(true) }}[g.IntN(3)]
	at := max(g.IntN(len(g.rows)), g.IntN(2)*(len(g.rows)-1)) // often the last row
	switch g.IntN(6) {
	case 0: // words or signs beside a step
		g.rows[at].text = "write(A)" + g.pick(" and B", ", B", " after T2", " twice", "; cl", "; ???", "; __", "; 2", ", [ ]", " □", " Before Lunch")
	case 1: // in place of a step
		g.rows = slices.Insert(g.rows, at+1, row{g.IntN(2), g.pick("is rolled back", "cl", "???", "Comit", "Update the total", "inc(A)"), true})
	case 2: // a misspelt step
		g.rows[g.IntN(len(g.rows))].text = g.pick("wirte(A)", "R(A", "raed A", "W()")
	case 3: // a table that goes on below a second header
		g.rows = g.rows[len(g.rows)-2:]
		return g.printTable(false) + g.pick("", "\n", "Page 2\n") + g.printTable(false)
	case 4: // a numbered list in two columns
		return fmt.Sprintf("1. %[1]s%[3]s3. %[1]s\n2. %[2]s%[3]s4. %[2]s\n", g.pick("r1(A)", "T1: R(A)"), g.pick("w2(A)", "T2 writes A"), g.pick(" ", "\t", " | "))
	case 5: // a table that has become one line
		return fmt.Sprintf("Consider this: T1 R(%s) W(A) T2 W(%s)\n", g.item(), g.item())
	}
	return printAny()
}

func TestGeneratedFaultsAreRefused(t *testing.T) {
	for seed := range testsize.PickExhaustive(60, 6000) {
		g := generator{Rand: rand.New(rand.NewPCG(uint64(seed), 0)), isOrdinary: true}
		g.makeRows()
		paste := g.printWithFault() + g.pick("", "Is it recoverable?")
		if ex, err := Read(paste); err == nil {
			t.Fatalf("seed %d: %q is read as %s", seed, paste, lang.Canonical(ex.Schedules[0].Stmt))
		}
	}
}

func FuzzRead(tf *testing.F) {
	f := fuzzseed.New(tf)
	for _, c := range exercises {
		f.Add(c[0])
	}
	f.Fuzz(func(t *testing.T, text string) {
		ex, _ := Read(text)
		for _, s := range ex.Schedules {
			stmts, _ := lang.ParseLine(lang.Canonical(s.Stmt), 1)
			if st, is := stmts[0].Node.(lang.Schedule); is && !slices.Equal(st.Steps, s.Stmt.(lang.Schedule).Steps) {
				t.Errorf("%q does not parse to its steps", lang.Canonical(s.Stmt))
			}
		}
	})
}

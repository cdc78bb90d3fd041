package result

import (
	"fmt"
	"strings"

	"conclave/engine/view"
	"conclave/repl/lang"
)

// Table holds the rows of an inspection statement or SELECT. As text its columns are aligned,
// numbers to the right. As JSON each row is an object keyed by column name, in column order,
// without absent cells.
type Table struct {
	Columns []Column
	Rows    [][]Cell // each row has one cell per column

	// records holds the log records that the rows describe. It is nil except in a table of WAL.
	records map[recordID]*view.Record
	// words has the linear text of each cell that is a drawing, by the cell's text.
	words map[string]string
}

// Column is a column of a Table.
type Column struct {
	Name string
	Kind Kind
	Data bool // holds user keys or values, which can contain any byte
	SQL  bool // a SELECT column, printed with NULL, true and false
}

// Kind is the type of a column's cells.
type Kind uint8

// The kinds of a column.
const (
	String Kind = iota
	Number
	Bool
	List    // of strings; an empty list is []
	Decimal // a number that can have a fraction, as digits in S
	Numbers // a list of integers, separated by commas in S
)

// CellState says whether a Cell has a value.
type CellState uint8

// The states of a cell. The zero Cell is absent.
const (
	Absent CellState = iota // omitted from JSON
	Null                    // JSON null, such as the value of a tombstone
	Present
)

// Cell is one cell of a Table. Its column's Kind selects the field that holds the value.
type Cell struct {
	State CellState
	S     string
	N     int64
	B     bool
	L     []string
}

var kindOfSuffix = map[string]Kind{"n": Number, "b": Bool, "l": List, "nl": Numbers}

// NewTable returns an empty table with the given columns. A column holds strings unless its name
// has a suffix: ":n" for numbers, ":b" for booleans, ":l" for lists, ":nl" for lists of numbers,
// ":d" for user data.
func NewTable(names ...string) *Table {
	list := make([]Column, len(names))
	for i, name := range names {
		name, suffix, _ := strings.Cut(name, ":")
		list[i] = Column{Name: name, Kind: kindOfSuffix[suffix], Data: suffix == "d"}
	}
	return &Table{Columns: list}
}

// Add appends a row. Each value is a Cell, a string, a []string, a bool or an integer. Nil and
// missing values become absent cells.
func (t *Table) Add(values ...any) {
	row := make([]Cell, len(t.Columns))
	for i, value := range values {
		c := &row[i]
		switch c.State = Present; v := value.(type) {
		case nil:
			c.State = Absent
		case Cell:
			*c = v
		case string:
			c.S = v
		case []string:
			c.L = v
		case bool:
			c.B = v
		case int:
			c.N = int64(v)
		case int64:
			c.N = v
		case uint64:
			c.N = int64(v)
		default:
			panic(fmt.Sprintf("result: unsupported cell type %T", v))
		}
	}
	t.Rows = append(t.Rows, row)
}

// Values returns the cells of a row, quoted as they would be typed.
func (t *Table) Values(row int) []string {
	values := make([]string, len(t.Columns))
	for c, cell := range t.Rows[row] {
		values[c] = cell.text(t.Columns[c].Kind)
		if cell.State == Present {
			values[c] = lang.Quote(values[c], "NULL")
		}
	}
	return values
}

// Tuples returns all rows, each formatted like "(bob, 10)".
func (t *Table) Tuples() (list []string) {
	for i := range t.Rows {
		list = append(list, "("+strings.Join(t.Values(i), ", ")+")")
	}
	return list
}

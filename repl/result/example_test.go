package result_test

import (
	"fmt"
	"log"

	"conclave/repl/result"
	"conclave/repl/session"
)

// Only the state of a cell tells NULL from 0 or the empty string.
func ExampleCell() {
	s, err := session.New(session.Config{})
	if err != nil {
		log.Fatal(err)
	}
	r, _ := s.ExecuteSQL("", "SELECT $1 AS nights, $2 AS guest, $3 AS note", 0, "", nil)
	if r.Error != nil {
		log.Fatal(r.Error)
	}
	for i, cell := range r.Rows.Rows[0] {
		column := r.Rows.Columns[i]
		switch {
		case cell.State == result.Null:
			fmt.Println(column.Name, "is NULL")
		case column.Kind == result.Number:
			fmt.Println(column.Name, "is", cell.N)
		default:
			fmt.Printf("%s is %q\n", column.Name, cell.S)
		}
	}
	// Output:
	// nights is 0
	// guest is ""
	// note is NULL
}

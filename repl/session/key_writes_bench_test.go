package session

import "testing"

// BenchmarkCheckedIncr measures an INCR whose row is checked after the write, and again at the commit.
func BenchmarkCheckedIncr(b *testing.B) {
	s, err := New(Config{})
	if err != nil {
		b.Fatal(err)
	}
	setUp := "CREATE TABLE t (name TEXT PRIMARY KEY, qty INT CHECK (qty >= 0), price INT NOT NULL) LAYOUT COLUMNS; " +
		"INSERT INTO t VALUES ('pen', 0, 1)"
	for _, st := range parse(b, setUp) {
		s.Execute(st, Place{File: "-"})
	}
	incr := parse(b, "INCR t/pen/qty 1")[0]
	for b.Loop() {
		if r := s.Execute(incr, Place{File: "-"})[0]; r.Status != OK {
			b.Fatal(r.Error)
		}
	}
}

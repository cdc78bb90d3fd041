//go:build unix

package exec_test

import (
	"fmt"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
)

// accounts returns sessions with an imported table of the given size.
func accounts(b *testing.B, rows int) *session.Sessions {
	file := []byte("name,balance,city\n")
	for i := range rows {
		file = fmt.Appendf(file, "%s,%d,Oslo\n", name(i), i%1000)
	}
	s := newSessions(b, session.Config{ReadFile: func(string) ([]byte, error) { return file, nil }})
	if r := execLine(b, s, "IMPORT accounts.csv INTO accounts"); r.Error != nil {
		b.Fatal(r.Error)
	}
	return s
}

func name(i int) string { return fmt.Sprintf("%c%07d", 'a'+i%26, i) }

// repeat parses and runs form in the benchmark loop, replacing ? with a different row each time.
func repeat(b *testing.B, s *session.Sessions, rows int, form string) {
	lines := make([]string, min(rows, 100_000))
	for i := range lines {
		lines[i] = strings.ReplaceAll(form, "?", name(i*7919%rows))
	}
	var parser lang.Parser
	var stmts []lang.Statement
	check := func(r *session.Result) {
		if r.Status != session.OK {
			b.Fatal(r.Statement, r.Error)
		}
	}
	b.ReportAllocs()
	runtime.GC()
	before := processorTime()
	for i := 0; b.Loop(); i++ {
		stmts, _ = parser.Line(stmts[:0], lines[i%len(lines)], i+1)
		for _, st := range stmts {
			s.Stream(st, session.Place{File: "-"}, check)
		}
	}
	b.ReportMetric(float64(processorTime()-before)/float64(b.N), "cpu-ns/op")
}

func processorTime() int64 {
	var used syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &used)
	return used.Utime.Nano() + used.Stime.Nano()
}

// BenchmarkRows measures each SQL statement after its key-value equivalent, from parsing to result.
func BenchmarkRows(b *testing.B) {
	for _, rows := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint(rows), func(b *testing.B) {
			for _, c := range [][2]string{
				{"SCAN", "SCAN PREFIX accounts/"},
				{"SELECT-where", "SELECT * FROM accounts WHERE balance = 7;"},
				{"GET", "GET accounts/?"},
				{"SELECT", "SELECT * FROM accounts WHERE name = '?';"},
				{"GET-PUT", "BEGIN; GET accounts/?; PUT accounts/? 'balance=1 city=Oslo'; COMMIT"},
				{"UPDATE", "UPDATE accounts SET balance = balance + 1 WHERE name = '?';"},
			} {
				b.Run(c[0], func(b *testing.B) { repeat(b, accounts(b, rows), rows, c[1]) })
			}
		})
	}
}

// BenchmarkLayouts measures both layouts on a table with 20 strings of 50 bytes and one integer.
func BenchmarkLayouts(b *testing.B) {
	const rows = 1000
	create, all := "CREATE TABLE t (name TEXT PRIMARY KEY, n INT DEFAULT 0", "n = 1"
	for i := range 20 {
		create += fmt.Sprintf(", c%d TEXT DEFAULT '%s'", i, strings.Repeat("x", 50))
		all += fmt.Sprintf(", c%d = c%[1]d", i)
	}
	for _, c := range [][2]string{
		{"select", "SELECT * FROM t WHERE name = '?';"},
		{"update-one", "UPDATE t SET n = n + 1 WHERE name = '?';"},
		{"update-all", "UPDATE t SET " + all + " WHERE name = '?';"},
		{"lock", "BEGIN; SELECT * FROM t WHERE name = '?' FOR UPDATE; COMMIT"},
	} {
		for _, layout := range []string{"ROWS", "COLUMNS"} {
			b.Run(c[0]+"/"+layout, func(b *testing.B) {
				s := newSessions(b, session.Config{})
				execLine(b, s, "SET checkpoint off; "+create+") LAYOUT "+layout)
				for i := range rows {
					execLine(b, s, "INSERT INTO t (name) VALUES ('"+name(i)+"')")
				}
				before := s.Cluster().Stats()
				repeat(b, s, rows, c[1])
				for i, stat := range s.Cluster().Stats() {
					if stat.Name == "messages" || stat.Name == "disk-bytes" {
						b.ReportMetric(float64(stat.Value-before[i].Value)/float64(b.N), stat.Name+"/op")
					}
				}
			})
		}
	}
}

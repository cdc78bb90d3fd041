package session_test

import (
	"errors"
	"fmt"
	"log"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// An argument is always a value, even if it looks like SQL or like the name of a column.
func ExampleSessions_ExecuteSQL() {
	s, err := session.New(session.Config{})
	if err != nil {
		log.Fatal(err)
	}
	run := func(sql string, args ...any) session.Result {
		r, _ := s.ExecuteSQL("alice", sql, args...)
		if r.Error != nil {
			log.Fatal(r.Error)
		}
		return r
	}
	run("CREATE TABLE rooms (id INT PRIMARY KEY, guest TEXT)")
	run("INSERT INTO rooms VALUES ($1, $2)", 7, "O'Brien")

	for _, guest := range []string{"O'Brien", "guest", "' OR 1 = 1 --"} {
		r := run("SELECT id FROM rooms WHERE guest = $1", guest)
		fmt.Println(len(r.Rows.Rows), "for", guest)
	}
	// Output:
	// 1 for O'Brien
	// 0 for guest
	// 0 for ' OR 1 = 1 --
}

// Of two transactions that write one key, the first to commit wins.
func Example_conflict() {
	s, err := session.New(session.Config{})
	if err != nil {
		log.Fatal(err)
	}
	s.ExecuteSQL("alice", "BEGIN")
	s.ExecuteSQL("alice", "PUT bob 1")
	s.ExecuteSQL("carol", "PUT bob 2")

	r, _ := s.ExecuteSQL("alice", "COMMIT")
	fmt.Println(r.Error.Code, errors.Is(r.Error, engine.ErrConflict))
	// Output: CONFLICT true
}

// The call that unblocks a waiting statement returns its final result.
func Example_waiting() {
	s, err := session.New(session.Config{})
	if err != nil {
		log.Fatal(err)
	}
	s.ExecuteSQL("alice", "BEGIN")
	s.ExecuteSQL("alice", "LOCK bob")
	s.ExecuteSQL("carol", "BEGIN")
	r, _ := s.ExecuteSQL("carol", "LOCK bob")
	fmt.Println(r.Session, r.Statement, r.Status)

	_, resumed := s.ExecuteSQL("alice", "ROLLBACK")
	for _, r := range resumed {
		fmt.Println(r.Session, r.Statement, r.Status)
	}
	// Output:
	// carol LOCK bob waiting
	// carol LOCK bob ok
}

// Under the policy KeepGoing, a script runs to its end, and its failures are collected.
func ExampleSessions_Execute() {
	const script = `PUT bob 10
GET bob => 10
GET bob => 11
`
	stmts, errs := lang.ParseFile("bank.kv", []byte(script))
	if len(errs) > 0 {
		log.Fatal(errs[0])
	}
	s, err := session.New(session.Config{Policy: session.KeepGoing})
	if err != nil {
		log.Fatal(err)
	}
	for _, st := range stmts {
		s.Execute(st, session.Place{File: "bank.kv"})
	}
	s.End()
	for _, f := range s.Failures() {
		fmt.Println("failure on line", f.Line)
	}
	// Output: failure on line 3
}

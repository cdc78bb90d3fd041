package lang_test

import (
	"fmt"
	"log"

	"conclave/repl/lang"
)

// A session prefix applies to the rest of its line, and => is a statement of its own.
func ExampleParseLine() {
	stmts, errs := lang.ParseLine("alice: begin; put bob '3 coins' => OK", 1)
	if len(errs) > 0 {
		log.Fatal(errs[0])
	}
	for _, st := range stmts {
		fmt.Printf("%s: %s\n", st.Session, st.Canonical())
		if put, isPut := st.Node.(lang.Put); isPut {
			fmt.Println("  the value is", put.Value)
		}
	}
	// Output:
	// alice: BEGIN
	// alice: PUT bob "3 coins"
	//   the value is 3 coins
	// alice: EXPECT OK
}

// A script with an invalid statement has errors, and no statements.
func ExampleParseFile() {
	stmts, errs := lang.ParseFile("bank.kv", []byte("PUT bob 10\nGTE bob\n"))
	fmt.Println(len(stmts), "statements")
	for _, e := range errs {
		fmt.Println(e.File, e.Pos.Line, e.Code)
	}
	// Output:
	// 0 statements
	// bank.kv 2 SYNTAX
}

// Quote is for keys and their values. SQL takes its values as parameters.
func ExampleQuote() {
	fmt.Println("PUT", lang.Quote("bob"), lang.Quote("3 coins; or 4"))
	// Output: PUT bob "3 coins; or 4"
}

// Package lang parses and formats the statements of the .kv language, including SQL, and holds its
// help text. It executes nothing; package conclave/repl/session does that.
//
//	stmts, errs := lang.ParseLine("alice: BEGIN; put bob '3 coins' => OK", 1)
//
// Most programs need only these names:
//
//   - [ParseFile] parses a whole script, and returns no statement if any is invalid.
//   - [ParseLine] parses one line, and [Parser.Line] a line of input whose SQL can span lines.
//   - A [Statement] has a position, a session prefix, and a Node such as [Get], [Put] or [Begin].
//     A program can also build one: Statement{Session: "alice", Node: Put{Key: k, Value: v}}.
//   - [Statement.Canonical] formats a statement, without its prefix, as text that parses back to it.
//   - An [Error] has the position and the message of a syntax error.
//
// # Data in statements
//
// [Quote] formats a key or a value for a statement such as PUT. It is not for SQL, where a bare or
// double-quoted word names a column. Pass values to SQL as the parameters of Sessions.ExecuteSQL in
// package session.
//
// [Escape] removes control characters from text. Every message of this package is already escaped;
// callers that print data or canonical text must call Escape themselves.
package lang

// # Implementation notes
//
// Typed, piped and file input share one parser. ParseFile parses a whole script before any of it
// runs; ParseLine and Parser.Line parse one line at a time.
//
//	alice: BEGIN; put bob '3 coins' => OK   # a comment
//	└────┘ └───┘│ └─┘ └─┘ └───────┘ ││ └┘
//	prefix  word│ word word quoted  ││ word            lexer: tokens
//	            ;                   =>
//	├──────────┤ ├────────────────┤├────┤
//	Begin{}      Put{bob, 3 coins} Expect{OK}          parser: Statement{Session: "alice", ...}
//
//	BEGIN        PUT bob "3 coins" EXPECT OK           Canonical
//
// # Tokens and syntax trees
//
// A token is a bare word, a quoted word, or one of ; | = =>. There are no reserved words: a bare
// word is a keyword, in any case, only where the grammar allows that keyword. Everything else is
// data and keeps its case. A parsed statement is one of the small structs in ast.go. An omitted
// option has its Has field false, and holds its default if the language defines one.
//
// # The statement table
//
// Each statement has one Row in a table (table_*.go) with its syntax, help text, example and
// traits, and a struct with one field per argument:
//
//	{Form: "CORRUPT node lsn", Stmt: Corrupt{}, Does: trait.ChangesDisk,
//		Text: "Flips a bit ...", Example: "PUT bob 1 ..."},
//
//	Corrupt struct {
//		Node NodeID
//		LSN  Num `from:"0"`
//	}
//
// The form is compiled into a grammar (grammar.go, args.go), which drives the parser
// (parse_form.go), the formatter (format.go), the limit checks (limits.go), completion
// (complete.go), HELP and the manual. To add a statement, add a row, a struct, and a handler in
// package session. A statement that a form cannot describe implements customSyntax.
//
// # Parsing
//
// The lexer (lex.go) splits a line into tokens, and a cursor (cursor.go) walks the tokens of one
// statement. The cursor records every alternative that it tried at the current position. That list
// gives errors their "expected ..." and "did you mean ..." parts, and completion its candidates. A
// property test checks that Canonical is the inverse of the parser.
//
// # Errors
//
// A parse Error is SYNTAX, or LIMIT for a line over 4 MiB. After an error the parser skips to the
// next statement, so a file gets one error per invalid statement, and in `GTE bob => ERROR SYNTAX`
// the expectation is still parsed.
//
// Unknown settings, error codes, anomalies and HELP topics are parse errors. Unknown nodes,
// transactions, crash points, messages and lessons are not, and neither are numbers, keys and
// values that are too large (see CheckLimits): those fail when the statement runs.

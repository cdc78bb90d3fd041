//go:build unix

package repl

import "testing"

func pasted(text string) string { return "\x1b[200~" + text + "\x1b[201~" }

func TestTabTypesFix(t *testing.T) {
	s := startScreen(t)
	s.TypedAt("kv> ", "PUT cat, 7")
	s.Expect(`the key is "cat,"`).Expect("Tab types the fix")
	s.TypedAt("kv> ", "NODES").Expect("n3")
	s.Expect("kv> ").Typed("\t").Expect("kv> BACK; PUT cat 7")
	s.Typed("; SCAN\r").Expect("cat  7")
	// The fix has run, so Tab lists the keywords again.
	s.Expect("kv> ").Typed("\t").Expect("DASHBOARD")
	s.Typed("\x04").Ends(0)
}

func TestFixOfMissingSemicolonKeepsBothStatements(t *testing.T) {
	s := startScreen(t)
	s.TypedAt("kv> ", "SELECT 1").TypedAt("-> ", "SELECT 2").Expect("Tab types the fix")
	s.Expect("kv> ").Typed("\t").Expect("kv> SELECT 1; SELECT 2;")
	s.Typed("\x15\x04").Ends(0)
}

func TestPasteWithoutNewlineIsShown(t *testing.T) {
	s := startScreen(t)
	s.Expect("kv> ").Typed(pasted("PUT bob 10")).Expect("kv> PUT bob 10")
	s.Typed(pasted("\rGET bob")).Expect("kv> GET bob")
	s.Typed("\x15\x04").Ends(0)
}

func TestPasteWithSyntaxErrorDoesNotRun(t *testing.T) {
	s := startScreen(t)
	s.TypedAt("kv> ", "CREATE TABLE t (id INT); INSERT INTO t VALUES (4000), (321);")
	s.Expect("kv> ").Typed(pasted("CREATE PROCEDURE p()\rBEGIN\rSELECT 1;\rDELETE FROM t;\rEND;\r"))
	s.Expect("none of the paste was run").Expect("line 1 ").Expect("paste it again")
	s.Expect("kv> ").Typed(pasted("DELETE FROM t;\r\n\r\nWHERE id = 1;")).Expect("line 3 ")
	s.TypedAt("kv> ", "DELETE FROM t").Expect("-> ").Typed(pasted(";\rPTU a 1\r")).Expect("The statement before").Expect("FROM t.")
	s.Expect("-> ").Typed("\x03").Expect("^C")
	s.TypedAt("kv> ", "SELECT sum(id) FROM t;").Expect("4321")
	s.Expect("kv> ").Typed("\x04").Ends(0)
}

func TestTextAfterCursorFollowsPaste(t *testing.T) {
	const home = "\x01"
	s := startScreen(t)
	s.TypedAt("kv> ", "PUT a 4000")
	s.Expect("kv> ").Typed("ROLLBACK;" + home + pasted("BEGIN;\rDELETE a;\r")).Expect("kv[T2*]> ROLLBACK;").Typed("\r")
	s.TypedAt("kv> ", "INCR a 321").Expect("4321")
	s.Expect("kv> ").Typed("\x04").Ends(0)
}

func TestCommitWarnsOfRefusedPaste(t *testing.T) {
	s := startScreen(t)
	s.TypedAt("kv> ", "BEGIN; INCR a -5")
	s.Expect("kv[T1*]> ").Typed(pasted("INCR z 5\rGTE z\r")).Expect("paste it again")
	s.TypedAt("kv[T1*]> ", "COMMIT").Expect("without INCR z 5")
	s.Expect("kv> ").Typed("\x04").Ends(0)
}

func TestTabTypesNoFixAfterRefusal(t *testing.T) {
	s := startScreen(t)
	s.TypedAt("kv> ", "PTU a 1").Expect("Tab types the fix")
	s.Expect("kv> ").Typed(pasted("GET a\rPTU b 2\r")).Expect("PTU b 2").Expect("PUT b 2").Expect("paste it again")
	s.Expect("kv> ").Typed("\tSELECT 4000 + 321;\r").Expect("4321")
	s.Expect("kv> ").Typed("\x04").Ends(0)
}

func TestStringsSurvivePasteAndHistory(t *testing.T) {
	const up = "\x1b[A"
	s := startScreen(t)
	s.Expect("kv> ").Typed(pasted("SELECT ascii('\t') + 1000;\rSELECT ascii('\r') + 2000;\r")).Expect("1009").Expect("2010")
	// The second statement is not in the history.
	s.Expect("kv> ").Typed(up + "\r").Expect("1009")
	s.Expect("kv> ").Typed("\x04").Ends(0)

	again := newScreen(t, s.home)
	again.Start().Expect("kv> ").Typed(up + "\r").Expect("1009")
	again.Expect("kv> ").Typed("\x04").Ends(0)
}

func TestPasteStopsBeforeIncompleteCommit(t *testing.T) {
	const start = "BEGIN\rPUT bob x\rINCR bob\r"
	for keys, want := range map[string]string{
		pasted(start + "COMMIT\rGET a\rGET b"): "did not run COMMIT; GET a; GET b.",
		pasted(start+"COMMIT") + "\r":          "did not run COMMIT.",
		pasted(start):                          "kv[T1*]> ",
	} {
		s := startScreen(t)
		s.Expect("kv> ").Typed(keys).Expect("without this write").Expect(want)
		s.Typed("COMMIT\r").Expect("T1 committed without INCR bob, which failed.")
		s.Expect("kv> ").Typed("\x04").Ends(0)
	}
}

func TestBodyOfRefusedBlockDoesNotRun(t *testing.T) {
	s := startScreen(t)
	s.TypedAt("kv> ", "DO").TypedAt("-> ", "INCR a 4000").Expect("usage: DO")
	s.Expect("kv> ").Typed("SELECT 1\rDO\r$$\rDELETE a;\r$$;\r").Expect("procedural code")
	s.TypedAt("kv> ", "INCR a 321").Expect("4321")
	s.Expect("kv> ").Typed("\x04").Ends(0)
}

func TestTypedSQLErrorCountsLinesWithinItsStatement(t *testing.T) {
	s := startScreen(t)
	s.TypedAt("kv> ", "CREATE TABLE t (id INT);").TypedAt("kv> ", "GET a")
	s.TypedAt("kv> ", "SELECT x FROM t;").Expect("(line 1, column 8)")
	s.TypedAt("kv> ", "SELECT = FROM t;").Expect("(line 1, column 8)")
	s.TypedAt("kv> ", "SELECT id,").TypedAt("-> ", "x FROM t;").Expect("(line 2, column 1)")
	s.TypedAt("kv> ", "SELECT 1").TypedAt("-> ", "GET a").Expect("the SELECT has no `;`")
	s.Expect("kv> ").Typed("\x04").Ends(0)
}

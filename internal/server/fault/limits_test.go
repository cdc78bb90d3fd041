package fault

import (
	"fmt"
	"strings"
	"testing"

	"conclave/sql/types"
)

func TestMalformedFaults(t *testing.T) {
	h := newHarness(t, "conflict")
	for _, text := range []string{
		`FAULT "conflict`, "FAULT conflict MATCHING 'a' b", "FAULT conflict 'a' MATCHING", "FAULT conflict x%",
		"FAULT CLEAR 'x", "HELP FAULT 'x' y",
	} {
		if got := h.command(text); got != "42601" && got != "other" {
			t.Errorf("%s: %s", text, got)
		}
	}
}

// Each place that quotes a statement cuts it, also while its transaction is open.
func TestLongStatementsAreCutEverywhere(t *testing.T) {
	h := newHarness(t, "deadlock")
	txn := h.begin()
	exact := types.OfText(strings.Repeat("v", maxLoggedValue))
	txn.Record(Statement{Text: "UPDATE " + strings.Repeat("x", 1000), Effect: Write, Rows: 1,
		Args: []types.Value{exact, types.OfText(exact.S + "w")}})
	for _, text := range []string{h.command("FAULTS"), txn.Listing()} {
		wantParts(t, text, "x ... x", "$1 = '"+exact.S+"', $2 = '"+exact.S+"...'", "!w'")
	}
}

// The log of an open transaction keeps only small statements whole, and that of an ended one none.
func TestLogKeepsLittleMemory(t *testing.T) {
	kept := func(txn *Txn) (size int) {
		for _, s := range txn.statements {
			size += len(s.Text)
			for _, v := range s.Args {
				size += 32 + len(v.S)
			}
		}
		return size
	}
	for _, st := range []Statement{
		{Text: strings.Repeat("x", maxWholeSize+1)},
		{Text: "x", Args: []types.Value{types.OfText(strings.Repeat("x", maxWholeSize-32))}},
		{Text: "x", Args: make([]types.Value, maxWholeSize/32)},
	} {
		txn := newHarness(t, "conflict").begin()
		if txn.Log(st); kept(txn) > 2000 {
			t.Errorf("an open transaction keeps %d bytes", kept(txn))
		}
	}
	txn := newHarness(t, "conflict").begin()
	if txn.Log(Statement{Text: strings.Repeat("x", maxWholeSize)}); kept(txn) != maxWholeSize {
		t.Errorf("%d bytes are left of a statement that fits", kept(txn))
	}
	if txn.End(Committed); kept(txn) > 2000 {
		t.Errorf("an ended transaction keeps %d bytes", kept(txn))
	}
}

func TestOmittedLockingRead(t *testing.T) {
	type statement struct {
		text   string
		effect Effect
	}
	for last, want := range map[statement]bool{
		{"SELECT a FOR UPDATE", Read}: true, {"SELECT a FOR x", Read}: false, {"SELECT a", Read}: false,
		{"DO 'SELECT a FOR UPDATE'", Control}: false,
	} {
		txn := newHarness(t, "conflict").begin()
		for range maxLoggedStatements {
			txn.Log(Statement{Text: "SELECT 1"})
		}
		if txn.Log(Statement{Text: last.text, Effect: last.effect}); txn.HasLockingRead() != want {
			t.Errorf("%s: got %v", last.text, !want)
		}
	}
}

// ambiguous runs a transaction whose commit succeeds without its client's knowledge.
func (h *harness) ambiguous(script string) {
	h.command("FAULT unknown-committed")
	h.run(script)
}

func TestWhatEndsTheWindowOfARetry(t *testing.T) {
	for between, isRetry := range map[string]bool{
		"SELECT 'truncate'; ROLLBACK": true, "CALL truncate_all(); ROLLBACK": false, "DELETE FROM a": false,
	} {
		h := newHarness(t, "crash")
		h.ambiguous("INSERT INTO a VALUES (1)")
		h.run(between)
		if h.Now().isWatched() != isRetry {
			t.Errorf("after %s, commits are watched: %v", between, !isRetry)
		}
		if h.run("INSERT INTO a VALUES (1)"); strings.Contains(h.LostAnswers(), "duplicate") != isRetry {
			t.Errorf("after %s: %q", between, h.LostAnswers())
		}
	}
}

// An attempt that does not commit its changes leaves the suspicion to the one that does.
func TestFailedRetryDoesNotHideTheNext(t *testing.T) {
	const insert = "INSERT INTO a VALUES (1)"
	h := newHarness(t, "crash")
	h.ambiguous(insert)
	aborted := h.begin()
	aborted.Log(Statement{Text: insert, Effect: Insert, Rows: 1})
	aborted.NoteDisconnect()
	aborted.End(Aborted)
	undone := h.begin()
	undone.Savepoint("s")
	undone.Log(Statement{Text: insert, Effect: Insert, Rows: 1})
	undone.FailLatest(StateDeadlock)
	undone.RollbackTo("s")
	undone.End(Committed)
	h.run(insert)
	wantParts(t, h.LostAnswers(), "T1 committed", "T4 looks like its retry")

	h = newHarness(t, "crash")
	for _, outcome := range []Outcome{Unknown, Committed} {
		migration := h.begin()
		migration.Log(Statement{Text: "CREATE TABLE IF NOT EXISTS a ()", Effect: DDL})
		migration.Log(Statement{Text: insert, Effect: Insert, Rows: 1})
		migration.End(outcome)
		h.Resolve(func(uint64) Outcome { return Committed })
	}
	wantParts(t, h.LostAnswers(), "!duplicate")
}

func TestRetryWithOtherValuesAndALastEmptyWrite(t *testing.T) {
	h := newHarness(t, "unknown-committed")
	for _, balance := range []int64{90, 80} {
		txn := h.begin()
		txn.Log(Statement{Text: "SELECT n FROM a"})
		txn.Log(Statement{Text: "UPDATE a SET n = $1", Args: []types.Value{types.OfInt(balance)}, Effect: Write, Rows: 1})
		txn.Log(Statement{Text: "DELETE FROM b WHERE false", Effect: Write})
		txn.AtCommit(false)
		txn.End(Committed)
	}
	wantParts(t, h.LostAnswers(), "T2 looks like its retry")
}

// A fault without a rate draws no random number.
func TestOtherFaultsDoNotChangeTheRandomHits(t *testing.T) {
	hits := func(other string) (text string) {
		h := newHarness(t, "conflict 50%")
		h.command(other)
		for range 20 {
			kind, _ := h.run("UPDATE a")
			text += fmt.Sprint(kind == Conflict)
		}
		return text
	}
	if alone, beside := hits("FAULTS"), hits("FAULT deadlock EVERY 99"); alone != beside {
		t.Errorf("alone:  %s\nbeside: %s", alone, beside)
	}
}

func TestListsAreBounded(t *testing.T) {
	h := newHarness(t, "crash")
	for i := range maxArmed + 1 {
		h.command(fmt.Sprint("FAULT conflict EVERY ", i+1))
		h.command("FAULT CLEAR")
	}
	wantParts(t, h.Report().Warnings, fmt.Sprint("and ", maxArmed-MaxReported, " more faults"))

	for i := range 2*maxListed + 2 {
		for _, outcome := range []Outcome{Unknown, Committed} {
			txn := h.begin()
			txn.Log(Statement{Text: fmt.Sprint("INSERT ", i), Effect: Insert, Rows: 1})
			txn.End(outcome)
		}
	}
	asked := 0
	h.Resolve(func(uint64) Outcome { asked++; return Committed })
	if d := &h.duplicates; asked != maxListed || len(d.listed) != 2*maxListed ||
		len(d.suspects["\x00insert\x00\x00"]) != maxAlike || len(h.History()) > 0 {
		t.Errorf("%d outcomes, %d repeats and %d suspects are kept", asked, len(d.listed), len(d.suspects))
	}
}

// Only a transaction that its client has rolled back explains why a fault of the commit never fired.
func TestTransactionsThatWereNotRolledBack(t *testing.T) {
	for name, end := range map[string]func(*Txn){
		"prepared":      func(txn *Txn) { txn.End(Prepared) },
		"a real error":  func(txn *Txn) { txn.AtCommit(false); txn.Withdraw(); txn.End(Aborted) },
		"another fault": func(txn *Txn) { txn.AtStatement(); txn.End(Aborted) },
	} {
		h := newHarness(t, "conflict")
		if name == "another fault" {
			h.command("FAULT deadlock")
		}
		h.command("FAULT crash")
		txn := h.begin()
		txn.Log(Statement{Text: "UPDATE a", Effect: Write, Rows: 1})
		end(txn)
		h.run("SELECT 1")
		if report := h.Report().Warnings; !strings.Contains(report, "never fired") ||
			strings.Contains(report, "rolled back") {
			t.Errorf("%s: %s", name, report)
		}
	}
}

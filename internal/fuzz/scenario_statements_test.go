package fuzz

import (
	"strings"
	"testing"

	"conclave/repl/lang"
)

// A row is drawn through its example, so an example without a statement of its row would leave the
// row out of the scenario.
func TestStatementsScenarioCoversEveryRow(t *testing.T) {
	for _, row := range lang.Rows() {
		for _, text := range examplesOf(row) {
			stmts, _ := lang.ParseLine(text, 1)
			if len(stmts) != 1 || lang.RowOf(stmts[0].Node) != row {
				t.Errorf("%q is not a statement of the form %q", text, row.Form)
			}
		}
	}
}

// Each run is a combination that has panicked, or that SAVE or BACK did not reproduce.
func TestStatementCombinations(t *testing.T) {
	const held = "CLUSTER REPLICAS 3; SET sync 1ms; KILL n1; BREAK votes.in\n" +
		"x: MSET lea 1 uwe 1\nRECOVER n1\n"
	for name, run := range map[string]string{
		"IMPORT on a held node":   held + "y: IMPORT more.csv => WAITING\nBREAK CLEAR; RUN; RUN",
		"IMPORT in a transaction": held + "y: BEGIN; IMPORT more.csv; BREAK CLEAR; RUN; RUN; COMMIT",
		"IMPORT that is cancelled": held + "y: IMPORT more.csv; ROLLBACK => ROLLEDBACK\n" +
			"z: BEGIN; PUT a 1 => WAITING; ROLLBACK => ROLLEDBACK; PUT a 2; ROLLBACK => ROLLEDBACK\n" +
			"BREAK CLEAR; RUN; RUN; z: EXPECT ROLLEDBACK; MGET a bob => EMPTY; CHECK => CHECK PASS",
		"BACK past a CLUSTER": "y: BEGIN\nCLUSTER NODES 1\ny: BACK",
		"refused SPLIT advances time": "CLUSTER REPLICAS 3\np: BEGIN; PUT lea 1; PREPARE g\n" +
			"KILL n2; AFTER 20ms PUT amy 1\nSPLIT lea => ERROR BUSY\nGET amy => 1",
		"IMPORT INTO at a breakpoint": "BREAK votes.in\nx: IMPORT more.csv INTO t => WAITING\n" +
			"BREAK CLEAR; RUN; GET t/bob => n=4",
		"IMPORT INTO that is stepped": "AUTO OFF\nx: IMPORT more.csv INTO t\nPUT a 1; RUN; RUN",
		"IMPORT INTO that fails": "CREATE TABLE t (name TEXT PRIMARY KEY, n INT);\n" +
			"IMPORT twice.csv INTO t",
		"AFTER during an IMPORT":     "SET sync 5ms; AFTER 1ms PUT a 1; IMPORT more.csv; GET a",
		"session of an omitted line": "x: HELP\ny: GTE a\nKILL x => OK; KILL y => OK",
		"session of an EXERCISE":     "x: EXERCISE write-skew\nPUT a 1; KILL x => OK",
		"BACK to an EXERCISE":        "y: EXERCISE write-skew\nx: PUT a 1\ny: BACK\nPUT a 2",
		"IMPORT that is BUSY": "SET dialect postgres\ny: BEGIN; PUT bob 1; PREPARE g\n" +
			"x: BEGIN\nx: IMPORT inline.csv DATA \"bob,7\" => ERROR BUSY",
		"refused in an exercise": "EXERCISE write-skew\nSET history off => ERROR LIMIT\nPUT a 1",
		"LOAD at a breakpoint": "SET leader-lease 50ms; IMPORT accounts.csv INTO t; BREAK n1 move.snapshot\n" +
			"WHEN copy PREFIX in/ DO PUT out/{key} {value}\nREMOVE NODE n2; PUT in/a 1\n" +
			"ALTER TABLE t SPLIT AT VALUES ('ann');\nLOAD orders FOR 50ms => ERROR BUSY\nRUN; INCR lea",
		"session of a BACK":  "PUT a 1\nx: BACK\nKILL x => OK; PUT a 2; BACK",
		"session of a RESET": "USE y\nx: RESET\nKILL x => OK; KILL y => ERROR NO_SUCH_NODE",
	} {
		sim := scenarioNamed("statements").newSimulation()
		for line := range strings.SplitSeq(run+"\nSAVE run.kv\nPUT b 1\nBACK 2\nSAVE run.kv", "\n") {
			for _, r := range sim.exec(line) {
				if r.Error != nil && r.Error.Code == "EXPECTATION" {
					t.Errorf("%s: %s: %s", name, line, r.Error.Message)
				}
			}
		}
		if sim.violations != nil || sim.covered[covSaveReplayed] != 2 {
			t.Errorf("%s: %+v after %d replays", name, sim.violations, sim.covered[covSaveReplayed])
		}
	}
}

// The checker must notice a state that the journal does not explain.
func TestReplayCheckerDetectsUnjournaledChange(t *testing.T) {
	for kind, line := range map[string]string{saveDiffers: "SAVE run.kv", backDiffers: "BACK"} {
		sim := scenarioNamed("statements").newSimulation()
		sim.exec("PUT a 1")
		sim.Cluster().Advance(1000)
		sim.exec("PUT a 2")
		if sim.exec(line); !sim.hasViolation(kind) {
			t.Errorf("%s: the violations are %+v", line, sim.violations)
		}
	}
}

package fuzz

import (
	"slices"
	"testing"

	"conclave/engine/enginetest"
)

// anomalyCases are scripts that expose a mutant, each with the anomaly that CHECK must report.
// Without the mutant the script passes.
var anomalyCases = []struct {
	// rule is the number of the mutant: 1 is M1 in docs/internals/protocol.md.
	rule    enginetest.Mutant
	name    string
	script  string
	anomaly string
}{
	{1, "readers ignore intents", `
		PUT ann 1; PUT kim 1
		BEGIN ON n3; PUT ann 2; PUT kim 2
		KILL n3 AT client.told; COMMIT
		bob: GET ann
		RECOVER n3`, "G-single"},
	{2, "the commit timestamp is allocated before the votes", `
		PUT ann 1; PUT kim 1
		BEGIN ON n3; PUT ann 2; PUT kim 2
		DELAY n3 n1 500ms; AUTO OFF; COMMIT; bob: BEGIN ON n1; bob: GET ann; RUN; AUTO ON`, "G-single"},
	{3, "COMMIT is sent before it is durable", `
		SET sync 1ms
		BEGIN ON n3; PUT ann 2; PUT kim 2
		BREAK n3 votes.in; COMMIT; PARTITION n1 n3 | n2; KILL n3 AT decision.appended; RUN
		RECOVER n3; HEAL`, "atomicity"},
	{4, "an in-doubt participant aborts unilaterally", `
		BEGIN ON n3; PUT ann 2; PUT kim 2
		KILL n3 AT client.told; COMMIT
		ADVANCE 20s; RECOVER n3; ADVANCE 20s`, "durability"},
	{5, "no conflict check", `
		a: BEGIN; b: BEGIN; a: GET ann; b: GET ann; a: PUT ann 1; b: PUT ann 2
		a: COMMIT; b: COMMIT`, "G-single"},
	{5, "no conflict check for blind writes", `
		a: BEGIN; b: BEGIN; a: PUT ann 1; b: PUT ann 2
		a: COMMIT; b: COMMIT`, "G-single"},
	{5, "no conflict check for INCR under READ COMMITTED", `
		a: BEGIN READ COMMITTED; b: BEGIN READ COMMITTED; a: INCR ann; b: INCR ann
		a: COMMIT; b: COMMIT`, "G-single"},
	{7, "intents are not restored before reads", `
		PUT ann 1; PUT kim 1
		BEGIN ON n3; PUT ann 2; PUT kim 2
		KILL n3 AT client.told; COMMIT
		KILL n1; RECOVER n1
		bob: GET ann
		RECOVER n3`, "G-single"},
	{11, "no read intents", `
		LATENCY 1ms
		a: BEGIN SERIALIZABLE ON n3; b: BEGIN SERIALIZABLE ON n1
		a: GET zoe; b: GET ann; a: PUT ann 1; b: PUT zoe 1
		AUTO OFF; a: COMMIT; b: COMMIT; RUN; AUTO ON`, "G2-item"},
	{12, "ranges are not validated", `
		a: BEGIN SERIALIZABLE; b: BEGIN SERIALIZABLE
		a: SCAN a c; b: SCAN a c; a: PUT ann 1; b: PUT bob 1
		a: COMMIT; b: COMMIT`, "G2"},
	{15, "UNKNOWN is reported as ABORTED", `
		BEGIN ON n3; PUT ann 2; PUT kim 2
		KILL n3 AT decision.logged; COMMIT
		RECOVER n3`, "atomicity"},
	{17, "an undecided coordinator replies ABORT", `
		LATENCY 1ms
		BEGIN ON n3; PUT ann 2; PUT kim 2
		DELAY n2 n3 500ms; COMMIT; ADVANCE 10s`, "durability"},
	{19, "the ack is sent before COMMITTED is durable", `
		SET sync 1ms
		BEGIN ON n3; PUT ann 2; PUT kim 2
		KILL n1 AT ack.sent; COMMIT; ADVANCE 1s; RECOVER ALL; ADVANCE 20s`, "atomicity"},
}

func TestCheckNamesAnomalyOfMutant(t *testing.T) {
	enginetest.NeedMutants(t)
	for _, m := range anomalyCases {
		t.Run(m.name, func(t *testing.T) {
			script := m.script + "\nCHECK"
			if _, found := runScript(t, script); len(found) > 0 {
				t.Fatalf("without the mutant: %v", found)
			}
			restore := enginetest.Activate(m.rule)
			_, found := runScript(t, script)
			restore()
			if !slices.ContainsFunc(found, func(f violation) bool { return f.kind == "CHECK "+m.anomaly }) {
				t.Errorf("%v: %v", m.rule, found)
			}
		})
	}
}

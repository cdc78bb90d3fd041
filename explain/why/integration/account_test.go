// Package integration tests packages why and txntrace on runs of whole sessions. Beside their
// in-package tests, these would make Go compile package session again for each of the two.
package integration

import (
	"path/filepath"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/whytest"
	"conclave/util/testutil/rulefile"
)

// abbreviations expands the scripts in testdata. On the sites, n1 coordinates, n2 has A, n3 has B, and n4 has C.
var abbreviations = strings.NewReplacer(
	"$SITES", "CLUSTER SITES A=1 | B=1",
	"$WRITES", "T1: BEGIN; PUT A 2; PUT B 2",
	"$THREE", "CLUSTER SITES A | B | C; T1: BEGIN; MSET C 2 A 2 B 2",
	"$RANGES", "SPLIT l ON n2; SPLIT n ON n2; BEGIN ON n1", // n2 has k in r2, m in r4, and o in r5
	"$READS", strings.Repeat("GET a; ", 200)+"GET a",
	`\n`, "\n",
)

// The files in testdata have the format of package rulefile. A rule's first line is a script that ends with WHY or
// a table. The lines with a plus must appear in that answer, in their order. Those with a minus must not appear.
// In details.txt the answer is the account of T1, which WHY does not show while a statement is paused.
// The accounts of the script's first transactions must also agree with the trace, word for word.
func TestRules(t *testing.T) {
	var checker whytest.Checker
	rulefile.Each(t, "testdata/*.txt", []string{"+", "-"}, func(t *testing.T, rule rulefile.Rule) {
		checkRule(t, rule, &checker)
	})
	t.Run("Every phrase occurs", func(t *testing.T) {
		for _, pattern := range checker.UnusedForms() {
			t.Errorf("no account says %q", pattern)
		}
		for _, phrase := range checker.UnusedExperiments() {
			t.Errorf("the experiment for %q has not run, because no account ends with such a rule", phrase)
		}
	})
}

func checkRule(t *testing.T, rule rulefile.Rule, checker *whytest.Checker) {
	first := rule.Lines[0]
	script := abbreviations.Replace(first.String())
	answer, cluster := lastAnswer(t, script)
	if filepath.Base(rule.Path) == "details.txt" {
		answer = why.Of(cluster, 1, nil).Text()
	}
	for txn := uint64(1); txn <= 4; txn++ {
		if err := checker.Check(txntrace.Of(cluster, txn)); err != nil {
			t.Errorf("%s: %v\nafter: %q", first.Place, err, script)
		}
	}
	rest := answer
	for _, line := range rule.Lines[1:] {
		var holds bool
		switch line.Marker {
		case "+":
			_, rest, holds = strings.Cut(rest, line.Text)
		case "-":
			holds = !strings.Contains(answer, line.Text)
		default:
			t.Fatalf("%s: a line after the script must begin with + or -", line.Place)
		}
		if !holds {
			t.Fatalf("%s: %s\nwant: %s\ngot:\n%s", line.Place, script, line, answer)
		}
	}
}

// lastAnswer runs a script, and returns the notes and the text of its last result, and the cluster.
func lastAnswer(t *testing.T, script string) (answer string, _ *engine.Cluster) {
	sessions, err := session.New(session.Config{Policy: session.Prompt})
	if err != nil {
		t.Fatal(err)
	}
	statements, errs := lang.ParseFile("-", []byte(script))
	if len(errs) > 0 {
		t.Fatal(errs[0])
	}
	for _, st := range statements {
		for _, result := range sessions.Execute(st, session.Place{File: "-"}) {
			if _, isExpect := st.Node.(lang.Expect); isExpect && result.Error == nil {
				continue
			}
			answer = strings.Join(result.Notes, "\n") + "\n" + result.Text
			if result.Error != nil && result.Error.Code == errcode.NotChecked {
				answer += "\n" + result.Error.Message
			}
			for _, w := range result.Warnings {
				answer += "\n" + w.Message
			}
		}
	}
	return answer, sessions.Cluster()
}

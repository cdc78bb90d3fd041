package diagnosis_test

import (
	"fmt"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/repl/explore"
	"conclave/util/testutil/testsize"
)

// search is an exploration of a transfer from which a rule is left out.
type search struct {
	rule     safety.Rule
	settings string
	faults   explore.Options
}

// searches returns a search with a crash and one with a lost message for each rule of each commit protocol, under the
// default settings and those of R*.
func searches() (all []search) {
	for _, d := range safety.All() {
		for _, id := range protocol.Selectable() {
			if d.Protocols == nil || !d.AppliesTo(id, false, timestamp.Source(engine.Oracle)) {
				continue
			}
			variants := []string{""}
			if id.Describe().CoordinatorDecides {
				variants = append(variants, "; SET votes all; SET ask-peers off")
			}
			for _, variant := range variants {
				settings := fmt.Sprintf("SET protocol %s; SET without %s%s", id, d.Name, variant)
				all = append(all, search{d.Rule, settings, explore.Options{Crashes: 1}})
				if id != protocol.ThreePhase { // a lost message splits it with every rule
					all = append(all, search{d.Rule, settings, explore.Options{Drops: 1}})
				}
			}
		}
	}
	return all
}

// After each counterexample of EXPLORE, WHY, CHECK and STATUS name the same outcome, and the missing rule.
func TestAllAccountsAgree(t *testing.T) {
	all := searches()
	for _, s := range append(all[:1:1], testsize.EveryNth(t, all[1:], testsize.Pick(23, 7))...) {
		script := twoSites + "\n" + s.settings + "\nT1: BEGIN; PUT A 2; PUT B 2; COMMIT\n"
		program, errs := explore.Read("transfer.kv", []byte(script))
		if len(errs) > 0 {
			t.Fatal(errs)
		}
		report, err := program.Run(s.faults)
		if err != nil {
			t.Fatal(err)
		}
		if report.Wrong == "" {
			continue
		}
		r := newRun(t, 100_000)
		r.exec(report.Script)
		if problems := r.disagreements(s.rule); problems != nil {
			t.Errorf("%s\nafter:\n%s\n%s", strings.Join(problems, "\n"), report.Script, r.exec("asker: WHY T1").Text)
		}
	}
}

// disagreements returns what WHY, CHECK and STATUS fail to say of the damage that a missing rule has done to T1.
func (r *run) disagreements(missing safety.Rule) (problems []string) {
	kind := txntrace.Of(r.s.Cluster(), 1).SplitKind()
	status := r.exec("asker: STATUS T1")
	if kind == txntrace.NotSplit || status.Outcome != view.OutcomePartial {
		problems = append(problems, fmt.Sprintf("STATUS says %s, and the model finds %q", status.Outcome, kind))
	}
	texts := map[string]string{
		"WHY":    r.exec("asker: WHY T1").Text,
		"CHECK":  strings.Join(r.exec("asker: CHECK").Notes, "\n"),
		"STATUS": strings.Join(append(status.Told, status.Notes...), "\n"),
	}
	for statement, text := range texts {
		if !strings.Contains(text, missing.String()) || strings.Contains(text, "does not show") {
			problems = append(problems, fmt.Sprintf("%s does not blame %s: %s", statement, missing, text))
		}
		if strings.Contains(text, "lost commit") != (kind == txntrace.LostCommit) {
			problems = append(problems, fmt.Sprintf("%s differs on the %s: %s", statement, kind, text))
		}
	}
	return problems
}

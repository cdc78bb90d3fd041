package explore

import (
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// Once a counterexample has ended, more time and repairs change nothing, and CHECK and WHY name the missing rule.
func TestCounterexampleRunsUntilTheDamageIsFinal(t *testing.T) {
	settings := []string{"", "SET protocol basic\n", "SET protocol presumed-nothing\n", "SET sync 2ms\n"}
	for _, setting := range testsize.Sample(t, settings, 1) {
		for _, c := range testsize.Sample(t, omissions, 3) {
			r := mustExplore(t, twoSites+setting+"SET without "+c.rule+"\n"+c.script, c.faults)
			if r.Wrong == "" {
				continue // the protocol does not need the rule
			}
			var why lang.Stmt
			var account, blame string
			runScript(t, r.Script, false, func(_ int, res *session.Result) {
				switch res.Stmt.(type) {
				case lang.Why:
					why = res.Stmt
					account = res.Text
				case lang.Check:
					blame = strings.Join(res.Notes, " ")
				}
			})
			if why == nil {
				t.Fatalf("no WHY in\n%s", r.Script)
			}
			cause := "the rule " + c.rule + " is left out"
			if !strings.Contains(blame, "the cause is that "+cause) || !strings.Contains(account, "because "+cause) {
				t.Errorf("%s\nCHECK says: %s\nWHY says: %s", r.Script, blame, account)
			}
			if !strings.Contains(oneLine(r.Text()), oneLine(account)) {
				t.Errorf("the report lacks %q:\n%s", account, r.Text())
			}
			later := ""
			ending := "AUTO ON; idle: RECOVER ALL; ADVANCE 1m; idle: SCAN; " + lang.Canonical(why)
			runScript(t, r.Script+ending, false, func(_ int, res *session.Result) { later = res.Text })
			if later != account {
				t.Errorf("%s\nWHY says: %s\nlater: %s", r.Script, account, later)
			}
			failure := runScript(t, r.Script, true, nil)
			if !strings.Contains(failure, " ANOMALY: ") || !strings.HasSuffix(r.Script, "\nCHECK\n") {
				t.Errorf("%s\nfails with %q", r.Script, failure)
			}
		}
	}
}

func TestCounterexampleHasTheFewestFaults(t *testing.T) {
	for _, script := range []string{
		"SET without all-acks\n" + plainTransfer,
		"SET without held-locks\n" + plainTransfer + "T2: BEGIN; GET A; GET B; COMMIT\n",
	} {
		r := mustExplore(t, twoSites+script, Options{Crashes: 1})
		// Without a crash, the order of the messages matters.
		if strings.Contains(r.Script, "KILL") || !strings.Contains(r.Script, "DELIVER") {
			t.Error(r.Text())
		}
	}
}

func TestReportOfAViolation(t *testing.T) {
	r := mustExplore(t, twoSites+"SET without wait-before-abort\n"+plainTransfer, Options{Crashes: 1})
	text := oneLine(r.Text())
	if strings.Count(text, r.Wrong) != 1 || len(r.Wrong) > 120 || !strings.HasPrefix(text, "VIOLATION") {
		t.Errorf("the violation is not stated once, briefly and first:\n%s", r.Text())
	}
	if strings.Contains(text, "Possible results") || strings.Contains(text, "DELIVER") {
		t.Error(r.Text())
	}
	if !strings.Contains(text, "op: KILL C AT decision.logged T1: COMMIT") {
		t.Error(r.Text())
	}
}

func TestCounterexampleNamesNoMessage(t *testing.T) {
	for _, c := range []struct {
		setting, fault string
		o              Options
	}{
		{"SET without all-votes", "op: DROP C ", Options{Drops: 1}},
		// The first violation needs no fault, but ends when the second write arrives.
		{"SET protocol none", "op: KILL ", Options{Crashes: 1}},
	} {
		r := mustExplore(t, twoSites+c.setting+"\n"+plainTransfer, c.o)
		if !strings.Contains(r.Script, c.fault) || strings.Contains(r.Script, "AUTO OFF") {
			t.Error(r.Text())
		}
	}
}

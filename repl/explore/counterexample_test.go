package explore

import (
	"fmt"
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
		checkPrintedDeliveries(t, r)
	}
}

// checkPrintedDeliveries requires that a report has the lines of DELIVER of its script, or their number.
func checkPrintedDeliveries(t *testing.T, r *Report) {
	t.Helper()
	text, n := r.Text(), strings.Count(r.Script, "DELIVER m")
	want, heading := n, "\nCounterexample:\n"
	if n > 8 {
		want, heading = 0, fmt.Sprintf("\nCounterexample, without its %d lines of DELIVER:\n", n)
	}
	if strings.Count(text, "DELIVER m") != want || !strings.Contains(text, heading) {
		t.Errorf("the script has %d lines of DELIVER, and the report is\n%s", n, text)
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

// Both participants commit alone if their timers fire together, so only P's inquiry needs a special order.
func TestCounterexampleNamesOnlyTheMessagesAfterATimer(t *testing.T) {
	r := mustExplore(t, twoSites+"SET without wait-before-commit\n"+plainTransfer, Options{Crashes: 1})
	before, after, _ := strings.Cut(r.Script, "STEP P inquiry T1")
	if strings.Contains(before, "DELIVER") || strings.Count(after, "DELIVER") != 2 {
		t.Error(r.Text())
	}
}

func TestAccountExplainsTheViolation(t *testing.T) {
	const (
		noProtocol = twoSites + "SET protocol none\n"
		sum        = "PUT ann 10; PUT zoe 10\nINVARIANT money SUM KEYS ann zoe = 20\n"
	)
	for _, c := range []struct{ name, script, want, unwanted string }{
		{"ends by itself", noProtocol + plainTransfer, "So far it has committed on P, but not on Q.", "AUTO"},
		{"unfired crash point", noProtocol + "KILL Q AT onephase.answered\n" + plainTransfer, "ends by itself", "STEP"},
		{"early read", "PUT x 0\na: INCR x 1\nb: INCR x 1\nGET x => 2\n",
			"a's INCR x 1 had not started and b's INCR x 1 had not started. After the setup, the statements of main", "Cost"},
		{"conflict", "a: BEGIN; INCR x 1; COMMIT => COMMITTED\nb: INCR x 1\n", "first committer wins", "main"},
		{"wait", "a: BEGIN; LOCK x\nb: BEGIN; LOCK x => OK\n", "open and idle", "AUTO"},
		{"wrong amount", sum + "a: BEGIN; INCR ann -5; INCR zoe 4; COMMIT\n", "", "committed"},
		{"no transaction", sum + "a: INCR ann -5; INCR zoe 5\n", "a's INCR zoe 5 had not started", "committed"},
		{"lost update", sum + "SET isolation read committed\nPLAY r1(ann) w1(ann=ann-1) r1(zoe) w1(zoe=zoe+1) c1 " +
			"r2(ann) w2(ann=ann-2) r2(zoe) w2(zoe=zoe+2) c2\n", "lost update", "AUTO"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := mustExplore(t, c.script, Options{Expect: true})
			account := oneLine(r.counterexample.account)
			if r.Wrong == "" || !strings.Contains(account, c.want) || strings.Contains(account, c.unwanted) {
				t.Error(r.Text())
			}
			rec, _ := newRecorder(nil)
			rec.sessions.Tooling().FailOnWaits()
			rec.execute(r.Script)
			rec.sessions.End()
			if failures := rec.sessions.Failures(); len(failures) != 1 {
				t.Errorf("%s\nfails with %v", r.Script, failures)
			}
		})
	}
}

func TestCaptionOfACombinationSaysWhoseResultEachIs(t *testing.T) {
	r := mustExplore(t, "a: PUT ann 1; GET zoe\nb: PUT zoe 1; GET ann\n", Options{Together: true})
	caption := r.together.caption(r.together.rows[0].example.combinationKey)
	if !strings.Contains(caption, ": a's GET zoe: ") || !strings.Contains(caption, "; b's GET ann: ") {
		t.Error(caption)
	}
}

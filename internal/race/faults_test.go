package race

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"conclave/util/text/shellword"
)

func TestReportsOnRetries(t *testing.T) {
	needPsql(t)
	for _, c := range []struct{ program, has, lacks string }{
		{"retrying toggle", "undoes it, and reports no failure", "idempotency"},
		{"register", "entry = failed", "idempotency"},
		{"retrying add 1 5", "idempotency key", "undoes"},
		{"retrying pay_with_new_key", "mutex.name differs between the attempts", "Give each request"},
		{"retrying order 1", "Give each request", "differs between the attempts"},
		{"retrying place_order", "account = NULL, token = ", "undoes"},
		{"retrying pay_with_key 'UPDATE accounts SET version = version + 1'", "or --ignore accounts.version", "idempotency"},
		{"retrying pay_with_key 'INSERT INTO log VALUES (1)'", "or --ignore log ", "idempotency"},
		{`request() { sql "INSERT INTO log VALUES ('$(random_key)')" && pay_with_key; }; retrying request`,
			"only one row in mutex", "idempotency"},
		{"retrying sql 'INSERT INTO log VALUES (1); UPDATE accounts SET balance = 70, version = 7 WHERE version <> 7'",
			"does not guard the other writes", "idempotency"},
		{"retrying sql 'UPDATE accounts SET balance = balance - 1, version = version + 1'", "or --ignore accounts ", "mutex"},
		{"retrying sql 'INSERT INTO log VALUES (1); UPDATE accounts SET version = version + 1'", "Give each", "--ignore"},
		{"retrying sql 'INSERT INTO accounts VALUES (3, 5) ON CONFLICT (id) DO UPDATE SET balance = accounts.balance + 5'",
			"Give each request", "only one row"},
	} {
		opts := Options{Commands: programs(c.program), Replay: schedule("A:unknown-committed@1")}
		code, out, _ := runCommand(t, opts)
		if text := strings.Join(strings.Fields(out), " "); code != 1 || !strings.Contains(text, c.has) ||
			strings.Contains(text, c.lacks) {
			t.Errorf("want the exit code 1, %q and no %q, got %d and\n%s", c.has, c.lacks, code, out)
		}
	}
}

func TestFaultsInTransactionsWhoseOrderVaries(t *testing.T) {
	needPsql(t)
	const first = "UPDATE accounts SET version = 1 WHERE id = 1"
	for second, wantNote := range map[string]string{
		"SELECT 1; COMMIT; UPDATE accounts SET version = 1 WHERE id = 2": "",
		"UPDATE jobs SET worker = 'a'":                                   "another order in each run",
	} {
		program := "take_turns " + shellword.Quote(first) + " " + shellword.Quote(second)
		r := race(t, Options{Commands: programs(program), Only: "faults"})
		notes := strings.Join(r.Notes, "\n")
		if (r.Code == 0) != (wantNote == "") || !strings.Contains(notes, wantNote) || strings.Contains(notes, "spare") {
			t.Errorf("%s: got %+v", second, r)
		}
	}
}

func TestRunLimit(t *testing.T) {
	needPsql(t)
	opts := Options{Commands: programs("add 1 5"), Only: "faults", RunLimit: 4}
	r := race(t, opts)
	if r.Code != 2 || r.Runs != 4 || !strings.Contains(strings.Join(r.Notes, "\n"), "The run limit of 4 has ended") {
		t.Errorf("got %+v", r)
	}
	r = race(t, Options{Commands: programs("retrying add 1 5"), Only: "faults", RunLimit: 3})
	if r.Runs <= 3 || !strings.Contains(strings.Join(r.Notes, "\n"), "confirm a finding may exceed it") {
		t.Errorf("got %+v", r)
	}
	if opts.setDefaults(); opts.TimeLimit != 0 {
		t.Errorf("a limit in runs leaves the time limit %v", opts.TimeLimit)
	}
}

func TestAdviceOnLostWrites(t *testing.T) {
	needPsql(t)
	const oneTxn, swallow, lookUp = "one transaction", "Do not swallow", "look for that ID"
	for _, c := range []struct{ program, fault, has, lacks string }{
		{"retrying pay_once", "unknown-committed@1", oneTxn, swallow},
		{"retrying pay_once 'SELECT name FROM mutex'", "conflict@2", oneTxn, swallow},
		{"pay_once; sql 'SELECT name FROM mutex'", "conflict@2", swallow, lookUp},
		{"add 1 5; true", "disconnect-aborted@1", lookUp, oneTxn},
	} {
		r := race(t, Options{Commands: programs(c.program), Replay: schedule("A:" + c.fault)})
		if r.Code != 1 || !strings.Contains(r.Findings[0].Fix, c.has) || strings.Contains(r.Findings[0].Fix, c.lacks) {
			t.Errorf("%+v: got %+v", c, r)
		}
	}
}

func TestTeardownLimitsTheVerdict(t *testing.T) {
	needPsql(t)
	const limit = "the rows could not show a repeated write to log,"
	const insert = `retrying sql "INSERT INTO log VALUES ('a')"; `
	for program, isLimited := range map[string]bool{
		insert + `retrying sql "DELETE FROM log WHERE entry = 'a'"`:            true,
		insert + `retrying sql "DELETE FROM log; UPDATE jobs SET worker = ''"`: true,
		`retrying sql "DELETE FROM log"`:                                       false,
	} {
		r := race(t, Options{Commands: programs(program), Only: "faults"})
		if r.Code != 0 || strings.Contains(fmt.Sprint(r.Warnings), limit) != isLimited {
			t.Errorf("%s: got %+v", program, r)
		}
	}
	junit := filepath.Join(t.TempDir(), "junit.xml")
	opts := Options{Commands: programs(insert + `retrying sql "DELETE FROM log"`), Only: "faults", JUnit: junit}
	_, out, _ := runCommand(t, opts)
	xml, _ := os.ReadFile(junit)
	if !strings.Contains(out, "warning: "+limit) || !strings.Contains(string(xml), limit) {
		t.Errorf("got\n%s%s", out, xml)
	}
}

func TestUnquotedCommand(t *testing.T) {
	needPsql(t)
	r := race(t, Options{Commands: []string{"true", "app.py", "blind"}, Only: "faults"})
	if r.Code != 2 || !strings.Contains(r.Stderr, "one quoted argument") || !strings.Contains(r.Stderr, "'true app.py blind'") {
		t.Errorf("got %+v", r)
	}
	if r := race(t, Options{Commands: []string{"true a", "true b"}}); strings.Contains(r.Stderr, "quoted") {
		t.Errorf("got %+v", r)
	}
	for want, words := range map[string][]string{"conclave race --init": nil, "'a b c d'": {"a", "b", "c", "d"}} {
		opts := Options{Commands: words}
		if err := opts.Prepare(); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v", words, err)
		}
	}
}

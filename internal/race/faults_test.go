package race

import (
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
		{"retrying place_order", "account = NULL, token = ", "undoes"},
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
	if opts.setDefaults(); opts.TimeLimit != 0 {
		t.Errorf("a limit in runs leaves the time limit %v", opts.TimeLimit)
	}
}

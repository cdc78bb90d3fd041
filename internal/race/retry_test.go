//go:build unix

package race

import (
	"strings"
	"testing"

	"conclave/internal/race/report"
)

// withLines turns each / in the answers of a run into a line break.
func withLines(r *run) *run {
	for _, answer := range r.outcome.Answers {
		if answer != nil {
			answer.Stdout = strings.ReplaceAll(answer.Stdout, "/", "\n") + "\n"
		}
	}
	return r
}

// Each command reads n, adds 1, and prints "card" and "paid". B's first attempt is overtaken by A.
func TestLogsOfRetries(t *testing.T) {
	const (
		read    = "B " + reads + "[0] | "
		ofA     = "A " + reads + "[0] | A " + writes + " | "
		ofB     = read + "B " + writes + " "
		fails   = "B UPDATE t SET n = 1 -> 40001 | "
		retries = ofA + read + fails + ofB
	)
	b := newBaselines([]string{"x", "y"}, map[string]string{
		"A,B": ofA + ofB + "=> 2 card/paid card/paid", "B,A": ofB + "| " + ofA + "=> 2 card/paid card/paid",
		"A": ofA + "=> 1 card/paid -", "B": ofB + "=> 1 - card/paid",
	})
	for _, base := range b.byOrder {
		withLines(base.samples[0])
	}
	for _, c := range []struct {
		name, steps, rows, answer string
		want                      report.Kind
	}{
		{"a log", retries, "2", "card/retrying/paid", ""},
		{"a log at the end", retries, "2", "card/paid/retried", ""},
		{"a lost update with a log", retries, "1", "card/retrying/paid", report.Race},
		{"a lost update with a repeated line", retries, "1", "card/retrying/card/paid", report.Race},
		{"a usual line twice", retries, "2", "card/retrying/card/paid", report.Race},
		{"a missing line", retries, "2", "card/retrying", report.Race},
		{"another exit code", retries, "2", "card/retrying/paid!", report.Race},
		{"an extra line without a retry", ofA + ofB, "2", "card/overdrawn/paid", report.Race},
		{"a retry that fails too", ofA + read + fails + read + fails, "1", "card/failed/paid", report.Error},
		{"a retry that writes nothing", ofA + read + fails + read, "1", "card/failed/paid", report.Error},
		{"a refund", ofA + ofB + "| B DELETE FROM u -> 40001 | B UPDATE t SET n = 0 -> UPDATE 1 ",
			"1", "card/refunded/paid", report.Error},
	} {
		v, err := b.judge(t.Context(), withLines(parseRun(c.steps+"=> "+c.rows+" card/paid "+c.answer)))
		var got report.Kind
		if v != nil {
			got = v.Kind
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, describeVerdict(v, err), c.want)
		}
	}
	// Users have accepted the IDs of races whose causes include an answer with a log.
	v, err := b.judge(t.Context(), withLines(parseRun(retries+"=> 7 card/paid card/retrying/paid")))
	if got := describeVerdict(v, err); !strings.HasSuffix(got, "t.n/answer of y") {
		t.Errorf("got %s", got)
	}
}

// Each command prints "won" before it commits its write, unless the other has won. B's retry finds that A has.
func TestLineOfAnotherSerialOrderIsNoLog(t *testing.T) {
	const (
		winA  = "A " + reads + "[0] | A " + writes + " "
		winB  = "B " + reads + "[0] | B " + writes + " "
		loseA = "A " + reads + "[1] "
		loseB = "B " + reads + "[1] "
		steps = "B " + reads + "[0] | " + winA + "| B UPDATE t SET n = 1 -> 40001 | " + loseB
	)
	b := newBaselines([]string{"x", "y"}, map[string]string{
		"A,B": winA + "| " + loseB + "=> 1 won/bye bye", "B,A": winB + "| " + loseA + "=> 1 bye won/bye",
		"A": winA + "=> 1 won/bye -", "B": winB + "=> 1 - won/bye",
	})
	for _, base := range b.byOrder {
		withLines(base.samples[0])
	}
	for answer, isReported := range map[string]bool{"retrying/bye": false, "won/bye": true, "won/retrying/bye": true} {
		v, err := b.judge(t.Context(), withLines(parseRun(steps+"=> 1 won/bye "+answer)))
		if err != nil || (v != nil) != isReported {
			t.Errorf("%s: got %q", answer, describeVerdict(v, err))
		}
	}
}

func TestWhatCountsAsARetry(t *testing.T) {
	const touch = "A UPDATE t SET at = "
	usual := parseRun("A " + reads + "[0] => 1 ok").of(0)
	for steps, want := range map[string]bool{
		"A " + misses + " | A " + misses: true,
		touch + "'2030-01-01 10:00:00.1' -> 40001 | " + touch + "'2030-01-01 10:00:01.25' -> UPDATE 1":   true,
		"A SELECT n FROM t WHERE n > 0 -> [1] | A SELECT n FROM t WHERE n > 1 -> [2]":                    false,
		"A SET TimeZone = 'UTC' -> SET | A SET TimeZone = 'UTC' -> SET":                                  false,
		"A " + misses + " | A " + misses + " | A DELETE FROM t -> 40001 | A ROLLBACK -> ROLLBACK":        false,
		"A " + misses + " | A " + misses + " | A DELETE FROM t -> 40001 | A SET TimeZone = 'UTC' -> SET": false,
	} {
		if got := parseRun(steps + " => 1 ok").of(0).hasRetried(usual); got != want {
			t.Errorf("%s: got %t", steps, got)
		}
	}
}

func TestRetriesThatEndLikeASecondCall(t *testing.T) {
	needPsql(t)
	const lostReply = "A:unknown-committed@1"
	for _, c := range []struct {
		program, schedule string
		code              int
		has               string
	}{
		{"logging withdraw_if_funded paid declined", lostReply, 2, "answer (warning)"},
		{"retrying withdraw_if_funded paid declined", lostReply, 2, "this run declined normal paid"},
		{"logging withdraw_if_funded 200 402", "A:disconnect-committed@1", 2, "answer (warning)"},
		{"logging switch", lostReply, 1, "undoes it, and reports no failure"},
		{"logging withdraw_if_funded paid declined", "A:unknown-aborted@1", 2, "A:unknown-aborted@1 found nothing."},
		{`logging sql "INSERT INTO mutex VALUES ('ann')" || echo taken`, lostReply, 2, "answer (warning)"},
		{"sign_up taken taken", lostReply, 2, "this run taken normal welcome"},
		{"retrying claim_job", lostReply, 2, "this run taken normal yours"},

		// These programs are correct.
		{"logging withdraw_if_funded paid paid", lostReply, 0, "No findings"},
		{"withdraw_or_doubt", lostReply, 0, "No findings"},
		{"sign_up taken unknown", lostReply, 0, "No findings"},
		{"sign_up welcome welcome", lostReply, 0, "No findings"},
		{"insert_unless_found", lostReply, 0, "No findings"},
	} {
		code, out, _ := runCommand(t, Options{Commands: programs(c.program), Replay: schedule(c.schedule)})
		if code != c.code || !strings.Contains(strings.Join(strings.Fields(out), " "), c.has) {
			t.Errorf("%+v: got %d and\n%s", c, code, out)
		}
	}
}

func TestAcceptedAnswerOfASecondCall(t *testing.T) {
	needPsql(t)
	opts := Options{Commands: programs(`retrying withdraw_if_funded paid "$ANSWER"`), Only: "faults"}
	t.Setenv("ANSWER", "already yours")
	accepted := race(t, opts).ids()
	for _, c := range []struct {
		answer string
		accept []string
		code   int
	}{
		{"already yours", accepted, 0},
		{"already taken", accepted, 2},
		{"already yours", []string{"answer-6a3a54a4"}, 0}, // as 6352d5ed8 has printed it
	} {
		t.Setenv("ANSWER", c.answer)
		opts.Accept = c.accept
		if r := race(t, opts); r.Code != c.code || len(r.Findings) != 1 {
			t.Errorf("%+v: got %+v", c, r)
		}
	}
}

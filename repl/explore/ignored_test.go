package explore

import (
	"strings"
	"testing"

	"conclave/explain/verdict"
	"conclave/repl/session"
)

// linesOf returns a script in which " / " separates lines.
func linesOf(script string) string { return strings.ReplaceAll(script, " / ", "\n") }

func TestVerdictsOfScriptsThatDependOnTime(t *testing.T) {
	const (
		killed = "PUT a 10; INVARIANT t SUM = 10 / A: BEGIN; LOCK a; KILL A; ADVANCE 20s / "
		timer  = "PUT a 10; INVARIANT t SUM = 10 / AFTER 1s PUT a 1 / "
	)
	for script, want := range map[string]verdict.Verdict{
		killed + "A: PUT a 1":                              verdict.None,
		killed + "A: INCR a 0 => 99":                       verdict.None,
		killed + "A: BEGIN; LOCK a NOWAIT => ERROR LOCKED": verdict.None,
		killed + "A: GET a => 10":                          verdict.Pass,
		"SET keepalive 1h / " + killed + "A: PUT a 1":      verdict.None,

		timer + "AFTER CLEAR / RUN 2s / GET a":                          verdict.Pass,
		timer + "RUN 500ms / AFTER CLEAR / RUN 2s / GET a":              verdict.Pass,
		timer + "RUN 2s / AFTER CLEAR / GET a":                          verdict.Fail,
		timer + "GET a / AFTER CLEAR":                                   verdict.Fail,
		timer + "AFTER CLEAR / AFTER 1s PUT a 2 / RUN 2s":               verdict.Fail,
		"AFTER 1s PUT a 1 / GET a / AFTER CLEAR / PUT a 2 / GET a => 2": verdict.Pass,

		"DELAY n1 n3 1h / A: MSET a 1 z 1 => OK":                       verdict.None,
		"DELAY n1 n3 600ms / A: MSET a 1 z 1 => OK":                    verdict.Pass,
		"SET vote-timeout 1m / DELAY n1 n3 2s / A: MSET a 1 z 1 => OK": verdict.Pass,

		"PUT a 1 / CPUT a 5 6 => ERROR / A: GET a / B: PUT a 2": verdict.Pass,
	} {
		r := mustExplore(t, linesOf(script), Options{Expect: true})
		if got := verdict.Judge(r.Wrong != "", r.allLimits()); got != want {
			t.Errorf("%s\nhas the verdict %v, and not %v:\n%s", script, got, want, r.Text())
		}
	}
}

func TestAStatementIsIgnoredOnlyIfItIsHarmless(t *testing.T) {
	const (
		table      = "CREATE TABLE t (id INT PRIMARY KEY, age INT, ts TIMESTAMP); / "
		insert     = "A: INSERT INTO t VALUES (1, 1, now()); / "
		hasDefault = "CREATE TABLE t (id INT PRIMARY KEY, ts TIMESTAMP DEFAULT current_timestamp); / "
	)
	for script, refusal := range map[string]string{
		table + insert + "ADVANCE 1h / A: SELECT id FROM t WHERE ts < now();":                 "reads the clock",
		table + "RUN 48h / A: SELECT id FROM t WHERE ts < 'today';":                           "reads the clock",
		hasDefault + "ADVANCE 1h / A: INSERT INTO t (id) VALUES (1);":                         "reads the clock",
		table + insert + "RUN / A: SELECT now();":                                             "",
		table + insert + "ADVANCE 1h":                                                         "",
		table + "INSERT INTO t VALUES (1, 1, now()); / ADVANCE 1h / A: UPDATE t SET age = 2;": "",

		"A: BEGIN; PUT a 1; AFTER 1s COMMIT":                                "AFTER cannot be explored with COMMIT",
		"AFTER 1s SET isolation serializable / A: GET a":                    "AFTER cannot be explored with SET",
		"AFTER 1s AFTER CLEAR / A: GET a":                                   "AFTER cannot be explored with AFTER CLEAR",
		"A: BEGIN; AFTER 1s PUT a 1; ADVANCE 2s; ROLLBACK":                  "would join the open transaction of A",
		"A: BEGIN; AFTER 1s PUT a 1; COMMIT; ADVANCE 2s":                    "",
		"AFTER 1s NODES; AFTER 1s SPLIT m; AFTER 1s LATENCY 1ms / A: GET a": "",
	} {
		_, errs := Read("test.kv", []byte(linesOf(script)))
		if (len(errs) == 0) != (refusal == "") || (len(errs) > 0 && !strings.Contains(errs[0].Error(), refusal)) {
			t.Errorf("%s\ngives %v, and not %q", script, errs, refusal)
		}
	}
}

func TestAnUnexpectedErrorFailsTheSetup(t *testing.T) {
	p, _ := Read("test.kv", []byte(linesOf("PUT a 1 / CPUT a 5 6 => ERROR CONFLICT / A: GET a")))
	if _, err := p.Run(Options{}); err == nil || !strings.Contains(err.Error(), "setup failed") {
		t.Errorf("the search returns %v", err)
	}
}

func TestAWarningNamesTheNodeThatCannotReply(t *testing.T) {
	for _, protocol := range []string{"two-phase", "basic"} {
		r := mustExplore(t, linesOf("SET protocol "+protocol+" / PARTITION n1 n2 | n3 / A: MSET a 1 z 1"), Options{})
		if text := strings.Join(strings.Fields(r.Text()), " "); !strings.Contains(text, "UNAVAILABLE: n3 did not reply") {
			t.Errorf("%s:\n%s", protocol, r.Text())
		}
	}
}

func TestAKillInAPausedStatementGetsAdvice(t *testing.T) {
	for typed, isAdvised := range map[string]bool{
		"BREAK votes.in / MSET ann 1 zoe 2 / KILL n1 / RUN / RECOVER n1 / EXPLORE": true,
		"AUTO OFF / MSET ann 1 zoe 2 / STEP / KILL n1 / RUN / EXPLORE":             true,
		"MSET ann 1 zoe 2 / KILL n1 / EXPLORE":                                     false,
	} {
		text := newPrompt(t, session.Config{}).enter(linesOf(typed)).Text
		if strings.Contains(strings.Join(strings.Fields(text), " "), "CRASHES 1") != isAdvised {
			t.Errorf("%s\n%s", typed, text)
		}
	}
}

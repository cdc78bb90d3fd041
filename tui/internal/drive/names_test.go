package drive

import (
	"regexp"
	"strings"
	"testing"

	"conclave/repl/result"
	"conclave/tui/internal/scene"
)

// playToEnd returns the scene after each step of a script.
func playToEnd(t *testing.T, src string) (scenes []*scene.Scene) {
	t.Helper()
	d := New(newSessions(t), mustParse(t, src))
	for !d.Ended() && d.Failed() == nil {
		d.Step()
		scenes = append(scenes, d.Scene(testLimits))
	}
	checkFinished(t, d)
	return scenes
}

// sentencesOf returns what a scene says of its results.
func sentencesOf(s *scene.Scene) string {
	lines := []string{s.Notice}
	for _, r := range s.Step.Results {
		lines = append(lines, r.Answer, r.Detail, r.Advice)
	}
	for _, session := range s.Sessions {
		lines = append(lines, session.Answer, session.More)
	}
	for _, alarm := range s.Alarms {
		lines = append(lines, alarm.Words)
	}
	for _, table := range s.Step.Tables {
		for _, a := range table.Anomalies {
			lines = append(append(lines, a.Cycle...), a.Words...)
		}
	}
	return strings.Join(lines, "\n")
}

func TestResultsNameTransactionsAfterTheirSessions(t *testing.T) {
	t.Parallel()
	// The sessions T1 and T2 get the IDs T7 and T8.
	const setup = "PUT a 1; PUT a 2; PUT a 3; PUT a 4; PUT a 5; PUT z 5\n"
	const begin = "T1: BEGIN\nT2: BEGIN\n"
	ids := regexp.MustCompile(`\bT[78]\b`)
	for _, c := range []struct {
		name, script, want string
		keptIDs            string // a pattern for the words that must stay as they are
	}{
		{
			name:   "conflict",
			script: begin + "T1: PUT k 1\nT2: PUT k 2\nT1: COMMIT\nT2: COMMIT => ERROR CONFLICT",
			want:   `T2 aborted: k .* by T1.* T2 has changed nothing`,
		},
		{
			name:   "key that looks like an ID",
			script: begin + "T1: PUT T8 1\nT2: PUT T8 2\nT1: COMMIT\nT2: COMMIT => ERROR CONFLICT",
			want:   `T2 aborted: T8 .* by T1`, keptIDs: `aborted: T8|committed T8`,
		},
		{
			name:   "key at the start of a message",
			script: begin + "T2: PUT T8 x\nT2: INCR T8 => ERROR NOT_INTEGER",
			want:   `T8 is not a 64-bit integer.* T2 is still open`, keptIDs: `T8 is not a`,
		},
		{
			name: "deadlock",
			script: "SET mode locking\n" + begin + "T1: PUT a 1\nT2: PUT z 1\nT1: PUT z 2 => WAITING\n" +
				"T2: PUT a 2 => ERROR DEADLOCK\nT2: GET a => ERROR TXN_ABORTED\nT2: COMMIT => ERROR TXN_ABORTED",
			want: `T2 had failed`,
		},
		{
			name:   "busy session",
			script: begin + "T1: LOCK a\nT2: LOCK a => WAITING\nT2: GET z => ERROR BUSY",
			want:   `T1 holds it.* LOCK and T2`,
		},
		{
			name:   "state of the transaction",
			script: begin + "T2: BEGIN => ERROR TXN_OPEN\nT1: SET TRANSACTION READ ONLY\nT1: PUT a 1 => ERROR\nT2: PREPARE p",
			want:   `(?s)T2 is open.*T1 is read-only.*T2 is prepared`,
		},
		{
			name:   "SQL in a read-only transaction",
			script: "T1: BEGIN\nT2: BEGIN READ ONLY\nT2: CREATE TABLE t (k INT PRIMARY KEY) => ERROR READ_ONLY",
			want:   `T2 is read-only`,
		},
		{
			name:   "invariant",
			script: "INVARIANT total SUM a zz = 10\n" + begin + "T2: PUT a 0\nT2: COMMIT => ERROR INVARIANT",
			want:   `T2 has committed anyway`,
		},
		{
			name:   "advice that needs the ID",
			script: begin + "T2: MSET a 1 z 1\nKILL n1 AT decision.logged\nT2: COMMIT => ERROR OUTCOME_UNKNOWN",
			want:   `STATUS T8`, keptIDs: `STATUS T8`,
		},
		{
			name:   "recovery",
			script: begin + "T2: MSET a 1 z 1\nKILL n1 AT votes.in\nT2: COMMIT => ERROR\nKILL n3\nRECOVER n3",
			want:   `in doubt: T2 on n3`, keptIDs: `STATUS T8`,
		},
		{
			name: "write skew",
			script: begin + "T1: GET a; PUT z 0\nT2: GET z; PUT a 0\nT1: COMMIT\nT2: COMMIT\n" +
				"CHECK SERIALIZABLE => ERROR",
			want: `(?s)in T1 and T2.*T1 -rw a-> T2.*T1 read a without T2's write`,
		},
		{
			name:   "partial commit",
			script: "SET protocol none\n" + begin + "T2: MSET a 1 z 1\nVOTE n3 NO\nT2: COMMIT => ERROR\nCHECK => ERROR",
			want:   `T2's write to a is on n1`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			var text string
			for _, s := range playToEnd(t, setup+c.script) {
				text = sentencesOf(s)
				hasNamedSessions := len(s.Sessions) > 1
				if rest := regexp.MustCompile(c.keptIDs).ReplaceAllString(text, ""); hasNamedSessions && ids.MatchString(rest) {
					t.Fatalf("a transaction is called by its ID:\n%s", text)
				}
			}
			if !regexp.MustCompile(c.want).MatchString(text) {
				t.Errorf("the last scene lacks %s:\n%s", c.want, text)
			}
		})
	}
}

// After a retry, T2 is the new transaction, so the row of the aborted one must no longer call that T2.
func TestEarlierResultGivesUpItsName(t *testing.T) {
	t.Parallel()
	scenes := playToEnd(t, "PUT k 0\nT1: BEGIN; PUT k 1\nT2: BEGIN; PUT k 2\nT1: COMMIT\nT2: COMMIT => ERROR\nT2: BEGIN")
	if text := sentencesOf(lastOf(scenes)); !strings.Contains(text, "txn T3 aborted") {
		t.Errorf("the aborted transaction is not called txn T3:\n%s", text)
	}
}

func TestScriptShowsOnlyTheNoteOnASubstitution(t *testing.T) {
	t.Parallel()
	for src, want := range map[string]string{
		"SET isolation read uncommitted":                                        result.SubstitutionNote,
		"amy: BEGIN ISOLATION LEVEL READ UNCOMMITTED":                           result.SubstitutionNote,
		"# steps: paragraphs\nSET isolation read uncommitted\nPUT a 1":          result.SubstitutionNote,
		"# steps: paragraphs\nSET isolation read uncommitted\nSET mode locking": result.SubstitutionNote,
		"amy: BEGIN READ COMMITTED":                                             "",
	} {
		scenes := playToEnd(t, src)
		if got := scenes[0].Notice; got != want {
			t.Errorf("after %q the notice is %q, want %q", src, got, want)
		}
		if row := lastOf(scenes).Step.Results[0]; strings.Contains(row.Answer, "UNCOMMITTED") != (want != "") {
			t.Errorf("at the end of %q the first row says %q", src, row.Answer)
		}
	}
}

func TestFailureOfScriptHasNames(t *testing.T) {
	t.Parallel()
	const setup = "PUT a 1; PUT a 2\nT1: BEGIN; LOCK a\nT2: BEGIN; LOCK a\n"
	d := New(newSessions(t), mustParse(t, setup+"T2: GET b\nT2: GET c\n"))
	d.Go(100)
	if text := sentencesOf(d.Scene(testLimits)); !regexp.MustCompile(`script failed: .* T1 holds`).MatchString(text) {
		t.Error(text)
	}
}

//go:build unix

package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/repl/repltest"
)

// TestTwoTerminals plays a lecture with `conclave serve --dash` and two `conclave connect`.
func TestTwoTerminals(t *testing.T) {
	t.Parallel()
	program := filepath.Join(t.TempDir(), "conclave") // under this name, the test binary runs main
	if self, err := os.Executable(); err != nil || os.Symlink(self, program) != nil {
		t.Fatal("cannot link to the test binary")
	}
	start := func(arguments string) *repltest.Tmux {
		return repltest.NewTmux(t, 80, 24, []string{"CONCLAVE_HISTORY="},
			"sh", "-c", `trap : INT; "$0" `+arguments+`; echo exit code $?; exec cat`, program)
	}
	shows := func(x *repltest.Tmux, pattern string) {
		t.Helper()
		if screen, matched := x.Await(regexp.MustCompile(pattern), repltest.Patience); !matched {
			t.Fatalf("timed out waiting for %q; screen:\n%s", pattern, screen)
		}
	}
	// enter types a line, and waits until the screen ends in a match of pattern.
	enter := func(x *repltest.Tmux, line, pattern string) {
		t.Helper()
		x.Type(line + "\r")
		shows(x, `(?s)`+regexp.QuoteMeta(line)+`.*`+pattern+`\s*$`)
	}
	dash := start("serve --listen 0 --dash")
	dash.Shows("Connect to ")
	url := regexp.MustCompile(`Connect to (\S+)`).FindStringSubmatch(dash.Shows("sslmode=disable"))[1]

	// The PUT of a PostgreSQL client has a row too.
	sql, err := pgconn.Connect(t.Context(), url+"&application_name=app")
	if err != nil {
		t.Fatal(err)
	}
	if err := sql.Exec(t.Context(), "PUT bob 10").Close(); err != nil {
		t.Fatal(err)
	}
	shows(dash, `app +T1 +PUT bob 10`)
	sql.Close(t.Context())
	ann, joe := start("connect --as ann '"+url+"'"), start("connect --as joe '"+url+"'")
	ann.Shows("kv ann>")
	joe.Shows("kv joe>")
	shows(dash, `ann +connected`)

	// A lost update.
	enter(ann, "BEGIN READ COMMITTED; GET bob", `10\nkv ann\[T2\]>`)
	enter(joe, "BEGIN READ COMMITTED; GET bob; PUT bob 11; COMMIT", `committed.*kv joe>`)
	shows(dash, `(?s)ann +T2 +GET bob.*joe +T3 +COMMIT`)
	enter(ann, "PUT bob 15; COMMIT; CHECK SNAPSHOT", `committed.*ANOMALY.*lost update.*kv ann>`)

	// A lock wait, which Ctrl-C ends.
	enter(ann, "BEGIN; LOCK bob", `kv ann\[T4\*?\]>`)
	enter(joe, "PUT bob 0", `waiting +for bob: T4 holds it`)
	shows(dash, `joe +T5 +PUT bob 0 +→ waits`)
	joe.Key("C-c")
	shows(joe, `(?s)rolled back +T5 has changed nothing.*kv joe>\s*$`)

	// A deadlock.
	enter(joe, "BEGIN; LOCK zoe", `kv joe\[T6\*?\]>`)
	enter(ann, "LOCK zoe", `waiting +for zoe: T6 holds it`)
	enter(joe, "LOCK bob", `DEADLOCK.*kv joe\[T6!\]>`)
	shows(ann, `(?s)resumed +ann: LOCK zoe.*kv ann\[T4\*?\]>\s*$`)
	enter(joe, "ROLLBACK", `rolled back.*kv joe>`)
	enter(ann, "ROLLBACK", `rolled back.*kv ann>`)

	// The coordinator's crash blocks the other terminal until RECOVER.
	enter(ann, "BEGIN ON n2; PUT bob 3; PUT zoe 12; KILL n2 AT decision.logged; COMMIT", `OUTCOME_UNKNOWN.*kv ann\(2/3\)>`)
	enter(joe, "GET zoe", `waiting +for zoe: T7 is in doubt[^>]*`)
	shows(dash, `joe +T8 +GET zoe +→ waits`)
	enter(ann, "RECOVER n2", `kv ann>`)
	shows(joe, `(?s)resumed +joe: GET zoe\n12\nkv joe>\s*$`)

	// The check of a paste, completion and history.
	joe.Type("\x1b[200~PUT zoe 0\rPUTT bob 0\r\x1b[201~")
	shows(joe, `(?s)none of the paste was run.*kv joe>\s*$`)
	joe.Type("MGE\tbob zoe\r")
	shows(joe, `MGET bob zoe\nbob +3\nzoe +12\nkv joe>`)
	joe.Key("Up")
	shows(joe, `kv joe> MGET bob zoe\s*$`)

	enter(ann, "BEGIN; QUIT", `was still open: it is rolled back\nexit code 0`)
	dash.Type("q")
	dash.Shows("exit code 0")
	joe.Key("Enter")
	shows(joe, `(?s)UNAVAILABLE +the connection .* lost.*exit code 1`)
}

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

// lecture is `conclave serve --dash` and two `conclave connect`, each in a terminal of 80x24.
type lecture struct {
	t              *testing.T
	program        string
	dash, ann, joe *repltest.Tmux
}

func TestTwoTerminals(t *testing.T) {
	t.Parallel()
	l := startLecture(t)
	l.loseUpdate()
	l.waitForLocks()
	l.crashCoordinator()
	l.editLines()

	l.enter(l.ann, "BEGIN; QUIT", `was still open: it is rolled back\nexit code 0`)
	l.dash.Type("q")
	l.dash.Shows("exit code 0")
	l.joe.Key("Enter")
	l.shows(l.joe, `(?s)UNAVAILABLE +the connection .* lost.*exit code 1`)
}

// newLecture returns a lecture in which nothing has started.
func newLecture(t *testing.T) *lecture {
	// Under this name, the test binary runs main.
	l := &lecture{t: t, program: filepath.Join(t.TempDir(), "conclave")}
	if self, err := os.Executable(); err != nil || os.Symlink(self, l.program) != nil {
		t.Fatal("cannot link to the test binary")
	}
	return l
}

// startLecture starts the three programs. Before the terminals connect, a PostgreSQL client writes bob.
func startLecture(t *testing.T) *lecture {
	l := newLecture(t)
	l.dash = l.start("serve --listen 0 --dash")
	l.dash.Shows("Connect to ")
	url := regexp.MustCompile(`Connect to (\S+)`).FindStringSubmatch(l.dash.Shows("sslmode=disable"))[1]

	sql, err := pgconn.Connect(t.Context(), url+"&application_name=app")
	if err != nil {
		t.Fatal(err)
	}
	if err := sql.Exec(t.Context(), "PUT bob 10").Close(); err != nil {
		t.Fatal(err)
	}
	l.shows(l.dash, `app +T1 +PUT bob 10`)
	sql.Close(t.Context())

	l.ann = l.start("connect --as ann '" + url + "'")
	l.joe = l.start("connect --as joe '" + url + "'")
	l.ann.Shows("kv ann>")
	l.joe.Shows("kv joe>")
	l.shows(l.dash, `ann +connected`)
	return l
}

func (l *lecture) start(arguments string, env ...string) *repltest.Tmux {
	return repltest.NewTmux(l.t, 80, 24, append(env, "CONCLAVE_HISTORY="),
		"sh", "-c", `trap : INT; "$0" `+arguments+`; echo exit code $?; exec cat`, l.program)
}

func (l *lecture) shows(x *repltest.Tmux, pattern string) {
	l.t.Helper()
	if screen, matched := x.Await(regexp.MustCompile(pattern), repltest.Patience); !matched {
		l.t.Fatalf("timed out waiting for %q; screen:\n%s", pattern, screen)
	}
}

// enter types a line, and waits until the screen ends in a match of pattern.
func (l *lecture) enter(x *repltest.Tmux, line, pattern string) {
	l.t.Helper()
	x.Type(line + "\r")
	l.shows(x, `(?s)`+regexp.QuoteMeta(line)+`.*`+pattern+`\s*$`)
}

func (l *lecture) loseUpdate() {
	l.enter(l.ann, "BEGIN READ COMMITTED; GET bob", `10\nkv ann\[T2\]>`)
	l.enter(l.joe, "BEGIN READ COMMITTED; GET bob; PUT bob 11; COMMIT", `committed.*kv joe>`)
	l.shows(l.dash, `(?s)ann +T2 +GET bob.*joe +T3 +COMMIT`)
	l.enter(l.ann, "PUT bob 15; COMMIT; CHECK SNAPSHOT", `committed.*ANOMALY.*lost update.*kv ann>`)
}

func (l *lecture) waitForLocks() {
	// A lock wait, which Ctrl-C ends. The next line has arrived with it, as in a paste without brackets, and must not run.
	l.enter(l.ann, "BEGIN; LOCK bob", `kv ann\[T4\*?\]>`)
	l.joe.Type("PUT bob 0\rPUT zoe 0\r")
	l.shows(l.joe, `waiting +for bob: T4 of ann holds it\s*$`)
	l.shows(l.dash, `joe +T5 +PUT bob 0 +→ waits`)
	l.joe.Key("C-c")
	l.shows(l.joe, `(?s)rolled back +T5 has changed nothing.*kv joe>\s*$`)
	l.shows(l.dash, `joe +T5 +PUT bob 0 +→ rolled back`)

	// A deadlock.
	l.enter(l.joe, "BEGIN; LOCK zoe", `kv joe\[T6\*?\]>`)
	l.enter(l.ann, "LOCK zoe", `waiting +for zoe: T6 of joe holds it`)
	l.enter(l.joe, "LOCK bob", `DEADLOCK.*kv joe\[T6!\]>`)
	l.shows(l.ann, `(?s)resumed +ann: LOCK zoe.*kv ann\[T4\*?\]>\s*$`)
	l.enter(l.joe, "ROLLBACK", `rolled back.*kv joe>`)
	l.enter(l.ann, "ROLLBACK", `rolled back.*kv ann>`)
}

// crashCoordinator blocks the other terminal until RECOVER.
func (l *lecture) crashCoordinator() {
	l.enter(l.ann, "BEGIN ON n2; PUT bob 3; PUT zoe 12; KILL n2 AT decision.logged; COMMIT", `OUTCOME_UNKNOWN.*kv ann\(2/3\)>`)
	l.enter(l.joe, "GET zoe", `waiting +for zoe: T7 is in doubt[^>]*`)
	l.shows(l.dash, `joe +T8 +GET zoe +→ waits`)
	l.enter(l.ann, "RECOVER n2", `kv ann>`)
	l.shows(l.joe, `(?s)resumed +joe: GET zoe\n12\nkv joe>\s*$`)
}

// editLines uses the check of a paste, completion and history.
func (l *lecture) editLines() {
	l.joe.Type("\x1b[200~PUT zoe 0\rPUTT bob 0\r\x1b[201~")
	l.shows(l.joe, `(?s)none of the paste was run.*kv joe>\s*$`)
	l.joe.Type("MGE\tbob zoe\r")
	l.shows(l.joe, `MGET bob zoe\nbob +3\nzoe +12\nkv joe>`)
	l.joe.Key("Up")
	l.shows(l.joe, `kv joe> MGET bob zoe\s*$`)
}

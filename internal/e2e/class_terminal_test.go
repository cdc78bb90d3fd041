//go:build unix

package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"conclave/repl/repltest"
	"conclave/util/testutil/silentproxy"
)

// TestClassRecipe plays the recipe of the guide for a class. The server listens on all interfaces, but the clients
// reach it only through loopback.
func TestClassRecipe(t *testing.T) {
	t.Parallel()
	const (
		passwords = "CONCLAVE_PASSWORD=sesame CONCLAVE_ADMIN_PASSWORD=chalk"
		serve     = "serve --listen :5433 --allow-key-writes --dash"
	)
	guide, err := os.ReadFile("docs/guides/class.md")
	if err != nil || !strings.Contains(string(guide), passwords) || !strings.Contains(string(guide), serve) {
		t.Fatalf("the guide has another recipe: %v", err)
	}
	l := newLecture(t)
	l.dash = l.start(strings.Replace(serve, "5433", "0", 1), strings.Fields(passwords)...)
	command := regexp.MustCompile(`┃ +conclave connect --as NAME (\S+:(\d+))"?\s`)
	l.shows(l.dash, command.String())
	screen := l.dash.Shows("set CONCLAVE_PASSWORD")
	if strings.Contains(screen, "sesame") || strings.Contains(screen, "chalk") {
		t.Errorf("the dashboard shows a password:\n%s", screen)
	}
	shown := command.FindStringSubmatch(screen)
	address := "127.0.0.1:" + shown[2]
	student := func(name, address string) *repltest.Tmux {
		return l.start("connect --as "+name+" "+address, "PGPASSWORD=", "CONCLAVE_PASSWORD=sesame")
	}

	// Ann takes a lock, and her laptop leaves the network.
	link := silentproxy.Start(t, address)
	l.ann = student("ann", link.Address)
	l.joe = student("José", address)
	l.ann.Shows("kv ann>")
	l.joe.Shows("kv José>")
	l.enter(l.ann, "BEGIN; LOCK k", `kv ann\[T1\*?\]>`)
	l.enter(l.ann, "PUTT k 1", `SYNTAX.*>`)
	l.shows(l.dash, `ann +T1 +PUTT k 1 +→ syntax +unknown word`)
	link.GoSilent()
	l.dash.Type("?")
	l.dash.Shows("this screen, then the keys")
	l.dash.Shows("conclave connect --as NAME " + shown[1])
	l.dash.Type("?")

	l.enter(l.joe, "KILL ann", `permission denied.*conclave\s+connect\s+admin@`+address+`\nkv José>`)
	l.enter(l.joe, "BEGIN; LOCK k", `waiting +for k: T1 of ann holds it`)
	again := student("ann", address)
	l.shows(again, `(?s)ann is still connected.*KILL ann.*kv ann_2>`)

	// The teacher ends her terminal from another one, and José's from the dashboard.
	teacher := l.start("connect --as teacher admin@"+address, "PGPASSWORD=", "CONCLAVE_ADMIN_PASSWORD=chalk")
	teacher.Shows("kv teacher>")
	l.enter(teacher, "KILL ann", `T1 is rolled back\nkv teacher>`)
	l.shows(l.joe, `(?s)resumed +José: LOCK k.*kv José\[T2\*?\]>`)
	l.dash.Type(":AFTER 1ms KILL José\r")
	l.dash.Shows("AFTER cannot schedule")
	l.dash.Type(":KILL José; KILL n2\r")
	l.dash.Shows("nothing was run")
	l.dash.Type(":KILL José\r")
	l.dash.Shows("T2 is rolled back")
	l.enter(again, "PUT k 1", `committed.*kv ann_2>`)
	l.enter(l.joe, "GET k", `ended\s+this\s+terminal\s+with\s+KILL\s+José.*exit code 1`)

	l.dash.Type(":RESET\r")
	l.dash.Shows("as it was at the start")
	l.enter(again, "GET k", `NIL\nkv ann_2>`)
}

// TestTerminalsOfSilentServer tries each way to leave a terminal whose link is lost.
func TestTerminalsOfSilentServer(t *testing.T) {
	t.Parallel()
	l := newLecture(t)
	link := silentproxy.Start(t, l.serve())
	terminals := map[string]*repltest.Tmux{}
	for _, name := range []string{"eof", "quit", "impatient", "writer"} {
		terminals[name] = l.start("connect --as " + name + " " + link.Address)
		terminals[name].Shows("kv " + name + ">")
	}
	link.GoSilent()
	terminals["eof"].Key("C-d")
	terminals["quit"].Type("QUIT\r")
	terminals["impatient"].Type("GET n\r")
	l.enter(terminals["writer"], "INCR n", `no answer from .*Ctrl-C\s+gives\s+up`)
	terminals["writer"].Key("C-c")
	terminals["eof"].Shows("exit code 0")
	terminals["quit"].Shows("exit code 0")
	l.shows(terminals["writer"], `(?s)OUTCOME_UNKNOWN.*exit code 1`)

	// A statement does not give up by itself.
	link.Restore()
	l.shows(terminals["impatient"], `(?s)no answer from .*kv impatient>`)
}

// TestSuspendDuringWait presses Ctrl-Z during a wait, which must not stop the terminal when it has got the lock.
func TestSuspendDuringWait(t *testing.T) {
	t.Parallel()
	l := newLecture(t)
	address := l.serve()
	l.ann = l.start("connect --as ann " + address)
	l.ann.Shows("kv ann>")
	l.enter(l.ann, "BEGIN; LOCK k", `kv ann\[T1\*?\]>`)
	// With -m, the shell has job control, and goes on when its command stops.
	l.joe = repltest.NewTmux(t, 80, 24, []string{"CONCLAVE_HISTORY=", "PATH=" + filepath.Dir(l.program) + ":" + os.Getenv("PATH")},
		"sh", "-mc", "conclave connect --as joe "+address+"; echo back in the shell; exec cat")
	l.joe.Shows("kv joe>")
	l.enter(l.joe, "BEGIN; LOCK k", `holds it`)
	l.joe.Key("C-z")
	l.joe.Type("COMMIT\r")
	l.enter(l.ann, "ROLLBACK", `kv ann>`)
	l.shows(l.joe, `(?s)resumed.*committed.*kv joe>\s*$`)
	l.joe.Key("C-z")
	l.joe.Shows("back in the shell")
}

// serve starts a server without a dashboard, and returns its address.
func (l *lecture) serve() string {
	return regexp.MustCompile(`127\.0\.0\.1:\d+`).FindString(l.start("serve --listen 0").Shows("sslmode=disable"))
}

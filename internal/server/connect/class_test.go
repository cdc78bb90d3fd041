package connect

import (
	"fmt"
	"strings"
	"testing"

	"conclave/internal/server/console"
	"conclave/repl"
	"conclave/repl/session/remote"
	"conclave/util/testutil/silentproxy"
)

func TestKillEndsTerminal(t *testing.T) {
	s := startServer(t, serverOptions{})
	proxy := silentproxy.Start(t, s.address)
	teacher, absent, waiting := s.terminal("teacher"), s.terminalAt(proxy.Address, "absent"), s.terminal("waiting")
	absent.expect("BEGIN; LOCK k", "ok$")
	proxy.GoSilent()
	printed := waiting.block("BEGIN; LOCK w; LOCK k; PUT w 1; COMMIT")
	teacher.expect("KILL waiting", "^ok the terminal waiting is disconnected, and T2 is rolled back$")
	checkMatch(t, "the wait", <-printed, `T1 of absent holds it \(lost\)$`)

	printed = s.terminal("next").block("PUT k 1")
	teacher.expect("KILL absent", "T1 is rolled back$")
	checkMatch(t, "the next in the queue", <-printed, "committed")
	teacher.expect("SCAN", "^k 1$")

	proxy.Restore()
	_, stderr, code := pipe(t, absent, "COMMIT\n", repl.ColourNever)
	checkMatch(t, fmt.Sprint("exit code ", code), stderr, "an administrator has ended this terminal with KILL absent")
	teacher.expect("KILL teacher; PUT a 1", `\(lost\)$`)
	s.terminal("").expect("GET a", "^NIL$")
}

func TestKillLetsCommitGoOn(t *testing.T) {
	s := startServer(t, serverOptions{})
	ann := s.terminal("ann")
	ann.expect("BEGIN; LOCK k", "ok$")
	printed := s.terminal("bob").block("BEGIN; PUT k 1; COMMIT")
	dashboard := console.Live(s.db)
	dashboard.Lock()
	told, err := dashboard.KillTerminal("bob")
	dashboard.Unlock()
	checkMatch(t, "KILL", fmt.Sprint(told, err), "but the COMMIT of T2 goes on")
	ann.run("ROLLBACK")
	<-printed
	ann.expect("GET k", "^1$")
}

func TestKillOfOtherNames(t *testing.T) {
	s := startServer(t, serverOptions{})
	sql, _ := s.sql("ann")
	ann := s.terminal("ann")
	ann.expect("KILL bob; PUT a 1", `^NO_SUCH_NODE there is no node or terminal bob. Terminals: ann. skipped`)
	ann.expect("KILL main", "no node or terminal main")
	ann.expect("KILL app", fmt.Sprintf(`SQL connection.* pg_terminate_backend\(%d\)`, sql.PID()))
	s.terminal("node2")
	ann.expect("KILL node2", "n2 is down")
}

func TestNamesOfTerminals(t *testing.T) {
	s := startServer(t, serverOptions{})
	sql, _ := s.sql("ann")
	longest := strings.Repeat("é", 24)
	for _, c := range [][2]string{
		{"José", "^$"}, {"李明", "^$"}, {"a-b", "^$"}, {longest, "^$"}, {"all", "^$"}, {"n2", "^$"},
		{"José", `^José is still connected \(admin can end it with KILL José\), so this terminal is José_2$`},
		// KILL would crash nodes.
		{"all", "with pg_terminate_backend"}, {"n2", "with pg_terminate_backend"},
		{"app", "^the name app is not available, so this terminal is app_2$"},
		{strings.Repeat("ü", 25), "this terminal is ü{24}$"},
	} {
		checkMatch(t, c[0], s.terminal(c[0]).send(remote.Greet, "", nil), c[1])
	}
	s.terminal("").expect("KILL 李明", "disconnected$")
	const query = "SELECT string_agg(application_name, ' ' ORDER BY pid) FROM pg_stat_activity"
	result := sql.ExecParams(t.Context(), query, nil, nil, nil, nil).Read()
	checkMatch(t, query, fmt.Sprintf("%s %v", result.Rows, result.Err), "^..app José .*a-b é{24} all n2 José_2 all_2 n2_2 app_2 ü{24} term")
}

func TestNamesWithCombiningMarks(t *testing.T) {
	s := startServer(t, serverOptions{})
	for _, name := range []string{"दिल", "สมศักดิ์", "Jose\u0301", "علی\u200cرضا"} {
		checkMatch(t, name, s.terminal(name).send(remote.Greet, "", nil), "^$")
		checkMatch(t, name, s.terminal(name).send(remote.Greet, "", nil), "this terminal is "+name+"_2$")
		s.terminal("").expect("KILL "+name, "disconnected$")
	}
	long := "a" + strings.Repeat("दि", 12)
	checkMatch(t, long, s.terminal(long).send(remote.Greet, "", nil), "this terminal is a(दि){11}$")
}

func TestDashboardShowsLineThatHasFailed(t *testing.T) {
	s := startServer(t, serverOptions{})
	ann := s.terminal("ann")
	check := func(line, code string) {
		t.Helper()
		ann.run(line)
		dashboard := console.Live(s.db)
		defer dashboard.Unlock()
		for _, c := range dashboard.Lock().Clients() {
			if c.Name == "ann" && (c.Last.Statement != line || c.Last.Error == nil || c.Last.Error.Code != code) {
				t.Errorf("%s: the row has %q and %+v", line, c.Last.Statement, c.Last.Error)
			}
		}
	}
	ann.run("BEGIN; PUT c 1")
	check("PUTT c 2", "SYNTAX")
	check("GET c; BACK", "UNSUPPORTED")
	check("KILL bob", "NO_SUCH_NODE")
	check("BACKUP", "UNSUPPORTED")
	ann.expect("WHY", "^T1 of ann")
	s.terminal("bob").run("RESET")
	check("PUT c 3", "TXN_ABORTED")
}

func TestReportSaysWhatItCounts(t *testing.T) {
	s := startServer(t, serverOptions{})
	sql, _ := s.sql("ann")
	if err := sql.Exec(t.Context(), "PUT a 1").Close(); err != nil {
		t.Fatal(err)
	}
	s.terminal("bob").run("PUT b 1")
	checkMatch(t, "the report", s.stop(), "^1 commit, 0 aborts, 0 faults\nThese totals omit statements such as PUT")
}

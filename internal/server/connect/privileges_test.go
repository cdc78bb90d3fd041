package connect

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/internal/server/database"
	"conclave/internal/server/pgwire"
	"conclave/repl"
	"conclave/repl/lang"
	"conclave/util/testutil/silentproxy"
)

// privilege is what a statement needs.
type privilege int

const (
	anyUser   privilege = iota
	keyWrites           // admin, or --allow-key-writes
	adminOnly
	nobody
)

// privilegeTable lists the statements that both kinds of client send, separated by " / ". The server has the table t,
// and the terminal victim. The table is written out, so that it does not depend on the rules that it checks.
var privilegeTable = map[privilege]string{
	anyUser: `GET a / GET t/1 / MGET a t / EXISTS a / SCAN / SCAN PREFIX t/ / NODES / WHY / DIAGRAM / HELP / PREPARED / TXNS /
		LOCKS / VERSIONS / HISTORY / WAL n1 / RANGES / ROUTES / REPLICAS / RAFT / CLOCKS / MESSAGES / STATS / TRACE / STATUS /
		TIMELINE / SHOW / CHECK / SAGAS / CHANGES / WHENS / FAULTS / TABLES / TIMING OFF`,
	keyWrites: `PUT a 1 / PUT tt 1 / DELETE a / CPUT a 1 2 / INCR a / MSET a 1 z 2`,
	adminOnly: `KILL n3 / KILL node3 / KILL ALL / KILL n3 AT vote.sent / KILL LEADER a / KILL CLEAR / KILL victim / RECOVER n3 /
		PARTITION n1 | n2 n3 / HEAL / DROP n1 n2 / DUP n1 n2 / DELIVER m1 / DELAY n1 n2 1ms / LATENCY 1ms / CLOCK n1 OFFSET 1ms /
		VOTE n1 NO / DISK n1 FULL / CORRUPT n1 1 / CHECKPOINT / RESOLVE T1 COMMIT ON n1 / AUTO OFF / STEP / RUN / ADVANCE 1ms /
		BREAK votes.in / BREAK CLEAR / AFTER 1h PUT a 1 / AFTER 1h GET a / AFTER CLEAR / INVARIANT total SUM PREFIX x = 0 /
		RESET / SPLIT m / LEAD a ON n1 / MOVE a TO n2 / ADD NODE / REBALANCE / REMOVE NODE n3 / PLACE ORACLE ON n2 /
		LOGS 1 | 1 | 1 / SET mode locking / BACKUP / FAULT conflict / FAULT CLEAR /
		PUT t 1 / DELETE t/1 / MSET a 1 t@i/1 2 / INCR "t#/k" / CPUT t/1 1 2 / PUT "#advisory/1" 1`,
	nobody: `BACK / SPREAD / CLUSTER NODES 5 / USE bob / AWAIT bob / LOAD transfer / PLAY r1(a) / SCHEDULE r1(a) / SAY hello / PAUSE /
		ASK ANSWER 1 / EXPECT 1 / LESSON / EXERCISE / SCORE / DASHBOARD / SOURCE a.kv / IMPORT a.csv / SAVE a.kv / EXPLORE a.kv /
		COMPARE a.kv / DIAGRAM TO a.svg / TIMELINE TO a.svg / BACKUP a / PREPARE p / COMMIT PREPARED p / SAGA s / DO PUT a 1 /
		WHEN s OFF / ENLIST p op / UNACKNOWLEDGED / AFTER 1h KILL victim / AFTER 1h BEGIN / AFTER 1h LOCK a`,
}

// terminalPrivilegeTable lists the lines that only a terminal can run.
var terminalPrivilegeTable = map[privilege]string{
	anyUser: `BEGIN; GET t/1; SCAN; SAVEPOINT s; ROLLBACK TO s; RELEASE s; COMMIT / BEGIN; SET TRANSACTION READ ONLY /
		BEGIN LOCKING; SAVEPOINT s / QUIT`,
	keyWrites: `BEGIN; LOCK a / BEGIN; GET a FOR SHARE / BEGIN LOCKING; GET a / BEGIN; SCAN a b FOR UPDATE / BEGIN; PUT a 1`,
	adminOnly: `BEGIN; LOCK t/1 / BEGIN; SCAN FOR UPDATE / BEGIN LOCKING; GET t/1 / BEGIN LOCKING; SCAN s u /
		BEGIN; LOCK "#advisory/1" / BEGIN; PUT t/1 1`,
}

// sqlPrivilegeTable lists the SQL that needs a privilege.
var sqlPrivilegeTable = map[privilege]string{
	anyUser:   `INSERT INTO t VALUES (7) / SELECT * FROM t FOR UPDATE`,
	adminOnly: `SELECT pg_cancel_backend(1000) / SELECT pg_terminate_backend(1000)`,
}

func linesOf(list string) []string {
	return strings.Split(strings.Join(strings.Fields(list), " "), " / ")
}

func TestPrivilegeTableHasEveryStatement(t *testing.T) {
	var listed []string
	for _, table := range []map[privilege]string{privilegeTable, terminalPrivilegeTable} {
		for _, list := range table {
			for _, line := range linesOf(list) {
				stmts, _ := lang.ParseLine(line, 1)
				for _, st := range stmts {
					listed = append(listed, lang.RowOf(st.Node).Word)
				}
			}
		}
	}
	for _, row := range lang.Rows() {
		if row.Group != lang.GroupSQL && !slices.Contains(listed, row.Word) {
			t.Errorf("add %s to privilegeTable", row.Word)
		}
	}
}

// login is a user of a server with some passwords.
type login struct {
	name      string
	passwords pgwire.Config
	userinfo  string
	isAdmin   bool
}

func TestPrivileges(t *testing.T) {
	both := pgwire.Config{Password: "class", AdminPassword: "teacher"}
	for _, user := range []login{
		{"student", both, "ann:class", false},
		{"admin", both, "admin:teacher", true},
		{"admin without an admin password", pgwire.Config{Password: "class"}, "admin:class", false},
		{"anyone without passwords", pgwire.Config{}, "ann", true},
	} {
		for _, allowsKeyWrites := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, key writes %v", user.name, allowsKeyWrites), func(t *testing.T) {
				t.Parallel()
				checkPrivileges(t, user, allowsKeyWrites)
			})
		}
	}
}

// checkPrivileges sends all of the tables as one user, through each kind of client.
func checkPrivileges(t *testing.T, user login, allowsKeyWrites bool) {
	s := startServer(t, serverOptions{wire: user.passwords, database: database.Config{AllowsKeyWrites: allowsKeyWrites}})
	target := user.userinfo + "@" + s.address
	sql, _ := s.sql(user.userinfo)
	observer := s.terminalAt(target, "victim")
	// Neither the name of a terminal nor that of an application grants anything.
	typist := s.terminalAt(target, "admin")
	simple := func(query string) string { return fmt.Sprint(sql.Exec(t.Context(), query).Close()) }
	extended := func(query string) string {
		return fmt.Sprint(sql.ExecParams(t.Context(), query, nil, nil, nil, nil).Read().Err)
	}
	typed := func(line string) string {
		defer typist.run("ROLLBACK")
		return typist.run(line)
	}
	const createTable = "CREATE TABLE t (k int PRIMARY KEY)"
	checkMatch(t, createTable, simple(createTable), "^<nil>$")
	state := func() string { return observer.run("NODES; RANGES; SHOW; FAULTS; VERSIONS a; VERSIONS t/1") }

	check := func(client string, table map[privilege]string, prefix string, run func(string) string) {
		for need := anyUser; need <= nobody; need++ {
			want := "allowed"
			switch {
			case need == nobody:
				want = "unavailable"
			case user.isAdmin, need == anyUser, need == keyWrites && allowsKeyWrites:
			default:
				want = "denied"
			}
			if table[need] == "" {
				continue
			}
			before := state()
			for _, line := range linesOf(table[need]) {
				if output := run(prefix + line); verdictOf(output) != want {
					// A fault that has run could make the next statements wait for ever.
					t.Fatalf("%s: %s must be %s: %s", client, line, want, output)
				}
				if need == adminOnly && user.isAdmin { // undo whatever it has done
					checkMatch(t, "RESET after "+line, simple("CONCLAVE RESET")+simple(createTable), "^<nil><nil>$")
				}
				if line == "KILL victim" && user.isAdmin {
					checkMatch(t, "the victim", observer.run("NODES"), `\(lost\)$`)
					observer = s.terminalAt(target, "victim")
				}
			}
			if after := state(); want != "allowed" && after != before {
				t.Errorf("%s: statements that are %s have changed\n%s\nto\n%s", client, want, before, after)
			}
		}
	}
	check("terminal", privilegeTable, "", typed)
	check("terminal", terminalPrivilegeTable, "", typed)
	check("simple query", privilegeTable, "CONCLAVE ", simple)
	check("extended query", privilegeTable, "CONCLAVE ", extended)
	check("simple query", sqlPrivilegeTable, "", simple)
	check("without the prefix", map[privilege]string{keyWrites: "PUT a 1", adminOnly: "KILL n3 / KILL victim"}, "", simple)
}

// verdictOf classifies what a client has got for a line. An allowed statement may fail for another reason.
func verdictOf(output string) string {
	has := func(text string) bool { return strings.Contains(output, text) }
	switch {
	case has("permission denied"):
		return "denied"
	case has("is not available"), has("cannot use the server's files"), has("AFTER cannot schedule"):
		return "unavailable"
	case strings.HasPrefix(output, "SYNTAX"), has("SQLSTATE 42601"), has("(lost)"):
		return "not run"
	}
	return "allowed"
}

func TestDenialSaysHowToBeAdmin(t *testing.T) {
	s := startServer(t, serverOptions{wire: pgwire.Config{Password: "class", AdminPassword: "teacher"}})
	proxy := silentproxy.Start(t, s.address)
	student := s.terminalAt("ann:class@"+proxy.Address, "admin")
	student.expect("KILL n1", "--as admin only names .* CONCLAVE_ADMIN_PASSWORD in your shell, and run: conclave connect admin@"+proxy.Address+"$")
	student.expect("FAULT conflict", "conclave connect admin@"+proxy.Address+"$")
	sql, _ := s.sql("ann:class")
	for _, query := range []string{"KILL n1", "SELECT pg_terminate_backend(1000)"} {
		checkMatch(t, query, hintOf(sql.Exec(t.Context(), query).Close()), "psql postgres://admin@"+s.address+"/conclave$")
	}

	s = startServer(t, serverOptions{wire: pgwire.Config{Password: "class"}})
	s.terminalAt("admin:class@"+s.address, "").expect("KILL n1", `users. The server has no admin password[^.]*\.$`)
}

func TestHelpShowsOnlyWhatTerminalCanRun(t *testing.T) {
	s := startServer(t, serverOptions{wire: pgwire.Config{Password: "class", AdminPassword: "teacher"}})
	for userinfo, want := range map[string]string{
		"ann:class":     "GET BEGIN LOCKS DIAGRAM WHY QUIT",
		"admin:teacher": "PUT GET BEGIN LOCK LOCKS KILL KILL DIAGRAM WHY QUIT",
	} {
		x := s.terminalAt(userinfo+"@"+s.address, "")
		page, _, _ := pipe(t, x, "HELP\n", repl.ColourNever)
		var keywords []string
		for line := range strings.Lines(page) {
			example, _, isExample := strings.Cut(line, "  ")
			if !isExample {
				continue
			}
			if output := x.run(example); verdictOf(output) != "allowed" && !strings.HasPrefix(example, "HELP") {
				t.Errorf("%s: %s: %s", userinfo, example, output)
			}
			if keyword := strings.Fields(example)[0]; keyword != "HELP" {
				keywords = append(keywords, keyword)
			}
		}
		checkMatch(t, userinfo, strings.Join(keywords, " "), "^"+want+"$")
	}
}

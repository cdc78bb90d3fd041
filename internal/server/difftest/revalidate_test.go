//go:build unix

package difftest

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

const revalidationSetup = `CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE SEQUENCE drawn;
CREATE TABLE t (n int, s varchar(5), m mood); INSERT INTO t VALUES (1, 'a', 'glad');
DECLARE c CURSOR WITH HOLD FOR SELECT 1; PREPARE q AS SELECT *, nextval('drawn') FROM t;
PREPARE byMood AS SELECT n FROM t WHERE m > $1`

const (
	changedResult = "0A000 | routine: RevalidateCachedQuery"
	addColumn     = "ALTER TABLE t ADD extra int"
	renameType    = "ALTER TYPE mood RENAME TO feeling"
	addLabel      = "ALTER TYPE mood ADD VALUE 'calm' BEFORE 'glad'"
)

// In each case a query is prepared before a change, and executed after it, with arg as $1.
var revalidationCases = []struct{ query, change, arg, want string }{
	{"SELECT * FROM t", addColumn, "", changedResult},
	{"SELECT * FROM t", "ALTER TABLE t RENAME n TO k", "", changedResult},
	{"SELECT * FROM t", "ALTER TABLE t DROP s", "", changedResult},
	{"SELECT n FROM t", "ALTER TABLE t ALTER n TYPE bigint", "", changedResult},
	{"SELECT s FROM t", "ALTER TABLE t ALTER s TYPE varchar(6)", "", changedResult},
	{"SELECT n FROM t", addColumn, "", "[1]"},

	// The check comes before the statement's effects and errors.
	{"INSERT INTO t VALUES (nextval('drawn')) RETURNING *", addColumn, "", changedResult},
	{"SELECT *, 1 / (n - 1) FROM t", addColumn, "", changedResult},
	{"EXECUTE q", addColumn, "", changedResult},

	// An enum stays the same type when its labels change.
	{"SELECT m, ARRAY[m] FROM t", addLabel, "", "[glad|{glad}]"},
	{"SELECT m FROM t", "ALTER TYPE mood RENAME VALUE 'glad' TO 'happy'", "", "[happy]"},
	{"UPDATE t SET m = $1 RETURNING m", addLabel, "calm", "[calm]"},
	{"UPDATE t SET m = $1 RETURNING m", addLabel, "nope", "22P02"},
	{"SELECT m = $1, m > $1 FROM t", addLabel, "glad", "[t|f]"},
	{"SELECT m FROM t WHERE m = ANY ($1)", addLabel, "{calm,glad}", "[glad]"},
	{"EXECUTE byMood ('calm')", addLabel, "", "[1]"},
	{"SELECT $1::mood", addLabel, "calm", "[calm]"},

	// A parameter keeps its enum when that is renamed.
	{"SELECT n FROM t WHERE m = $1", renameType, "glad", "[1]"},
	{"SELECT n FROM t WHERE m = $1", renameType, "nope", "22P02"},
	{"SELECT n FROM t WHERE m = ANY ($1)", renameType, "{glad}", "[1]"},
	{"EXECUTE byMood ('sad')", renameType, "", "[1]"},
	{"UPDATE t SET m = $1 RETURNING n", addLabel + ";" + renameType, "calm", "[1]"},
	{"UPDATE t SET m = $1 RETURNING n", renameType + "; CREATE TYPE mood AS ENUM ('x')", "sad", "[1]"},
	{"UPDATE t SET m = $1", "CREATE TYPE other AS ENUM ('sad'); ALTER TABLE t ALTER m TYPE other USING 'sad'",
		"sad", "42804 | routine: transformAssignedExpr | position: 18"},

	// These return the columns of whatever has the name now.
	{"FETCH c", "CLOSE c; DECLARE c CURSOR WITH HOLD FOR SELECT 'a', 2", "", "[a|2]"},
	{"FETCH later", "DECLARE later CURSOR WITH HOLD FOR SELECT 3", "", "[3]"},
	{"EXECUTE q", "DEALLOCATE q; PREPARE q AS SELECT 4", "", "[4]"},
	{"EXECUTE later", "PREPARE later AS SELECT 5", "", "[5]"},
	{"DECLARE d CURSOR WITH HOLD FOR SELECT * FROM t", addColumn, "", "[]"},

	{"SELECT s FROM t", "ALTER TABLE t DROP s", "", "42703 | position: 8"},
	{"UPDATE t SET s = $1", "ALTER TABLE t ALTER s TYPE int USING 0", "1",
		"42804 | routine: transformAssignedExpr | position: 18"},
	{"SELECT 1", "DEALLOCATE ALL", "",
		`26000 | message: prepared statement "p" does not exist | routine: FetchPreparedStatement`},
}

// executePrepared returns the rows of the statement p, or its error.
func executePrepared(t *testing.T, c *pgconn.PgConn, arg string) string {
	var args [][]byte
	if arg != "" {
		args = append(args, []byte(arg))
	}
	a, err := readAnswer(c.ExecPrepared(t.Context(), "p", args, nil, nil))
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return describeError(e)
	}
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(a.rows)
}

func TestPreparedStatementAfterChange(t *testing.T) {
	check := func(t *testing.T, url, empty string) {
		for _, test := range revalidationCases {
			c := connect(t, url)
			mustRun(t, c, empty)
			mustRun(t, c, revalidationSetup)
			if _, err := c.Prepare(t.Context(), "p", test.query, nil); err != nil {
				t.Fatal(err)
			}
			mustRun(t, c, test.change)
			got := executePrepared(t, c, test.arg)
			if got == changedResult {
				// The new plan must not make the statement valid again.
				got = executePrepared(t, c, test.arg)
			}
			if got != test.want {
				t.Errorf("%s, after %s:\n got %s\nwant %s", test.query, test.change, got, test.want)
			}
			if drawn := query(c, "SELECT nextval('drawn')"); fmt.Sprint(drawn.rows) != "[1]" {
				t.Errorf("%s has run, and the sequence gives %v", test.query, drawn)
			}
		}
	}
	t.Run("conclave", func(t *testing.T) { check(t, startConclave(t), emptyConclave) })
	t.Run("postgres", func(t *testing.T) { check(t, startPostgres(t), emptyPostgres) })
}

// replyTypes sends messages and Sync, and returns the types of the replies before ReadyForQuery.
func replyTypes(t *testing.T, c *pgconn.PgConn, messages ...pgproto3.FrontendMessage) string {
	for _, m := range append(messages, &pgproto3.Sync{}) {
		c.Frontend().Send(m)
	}
	if err := c.Frontend().Flush(); err != nil {
		t.Fatal(err)
	}
	var names []string
	for {
		m, err := c.ReceiveMessage(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if _, isReady := m.(*pgproto3.ReadyForQuery); isReady {
			return strings.Join(names, " ")
		}
		names = append(names, strings.TrimPrefix(fmt.Sprintf("%T", m), "*pgproto3."))
	}
}

// After BindComplete, postgres.js assumes that the statement has run, and does not retry it.
func TestOutdatedStatementFailsAtBind(t *testing.T) {
	check := func(t *testing.T, url string) {
		c := connect(t, url)
		mustRun(t, c, revalidationSetup)
		for text, want := range map[string]string{
			"SELECT * FROM t":           "ErrorResponse",
			"UPDATE t SET s = 'b'":      "ErrorResponse",
			"SELECT 1 / (n - 1) FROM t": "BindComplete RowDescription ErrorResponse",
		} {
			replyTypes(t, c, &pgproto3.Parse{Name: text, Query: text})
			mustRun(t, c, "BEGIN; ALTER TABLE t DROP s")
			got := replyTypes(t, c, &pgproto3.Close{ObjectType: 'P'},
				&pgproto3.Bind{PreparedStatement: text}, &pgproto3.Describe{ObjectType: 'P'},
				&pgproto3.Execute{})
			if want = "CloseComplete " + want; got != want {
				t.Errorf("%s: got %s, want %s", text, got, want)
			}
			mustRun(t, c, "ROLLBACK")
		}
	}
	t.Run("conclave", func(t *testing.T) { check(t, startConclave(t)) })
	t.Run("postgres", func(t *testing.T) { check(t, startPostgres(t)) })
}

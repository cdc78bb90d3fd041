package grade

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"conclave/repl/session"
)

// eventsOf returns the events of an answer, without those of the set-up.
func eventsOf(t *testing.T, setup, answer string) []*event {
	t.Helper()
	config := session.Config{}
	config.Tooling.OwnsCluster = true
	a, err := parse(t, setup+"\n"+taskHeader+"NO EVENT op=crash").start(config)
	if err != nil {
		t.Fatal(err)
	}
	numOfSetup := len(a.log.events)
	if res := a.grade("a.kv", []byte(answer), os.ReadFile); res.NumErrors > 0 {
		t.Fatalf("%s: %v", answer, res.Errors)
	}
	return a.log.events[numOfSetup:]
}

// The reference is the generated rows with v = 1. The sizes and indexes give many different plans.
func TestSelectedRowsAreRead(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(3, 4))
	for round := range 8 {
		numRows, hasIndex := []int{6, 150}[round%2], round%4 >= 2
		v := make([]int, numRows)
		var rows []string
		for id := range v {
			v[id] = random.IntN(3)
			rows = append(rows, fmt.Sprintf("(%d, %d)", id, v[id]))
		}
		setup := "CREATE TABLE t (id INT PRIMARY KEY, v INT); CREATE TABLE one (id INT PRIMARY KEY, v INT);\n" +
			"INSERT INTO one VALUES (1, 1), (2, 7); INSERT INTO t VALUES " + strings.Join(rows, ", ") + ";\n"
		var keys []string
		for _, e := range eventsOf(t, "", setup) {
			if e.cells[colOp] == "write" && strings.HasPrefix(e.cells[colKey], "t/") {
				keys = append(keys, e.cells[colKey])
			}
		}
		if hasIndex {
			setup += "CREATE INDEX ON t (v);\n"
		}
		if round >= 4 {
			setup += "SET dialect postgres; SET mode pessimistic"
		}
		for _, statement := range []string{
			"SELECT * FROM t WHERE v = 1", "SELECT id FROM t WHERE v + 0 = 1", "SELECT count(*) FROM t WHERE v = 1",
			"SELECT sum(v) FROM t WHERE v + 0 = 1", "SELECT * FROM t WHERE v = 1 OR v = 5", "SELECT * FROM t WHERE v = 1 FOR UPDATE",
			"SELECT v FROM t WHERE v BETWEEN 1 AND 1 ORDER BY id DESC", "UPDATE t SET v = 9 WHERE v = 1", "DELETE FROM t WHERE v = 1",
			"SELECT * FROM one JOIN t ON t.v = one.v", "SELECT count(*) FROM t JOIN one ON t.v + 0 = one.v + 0",
			"SELECT * FROM one LEFT JOIN t ON t.v = one.v", "SELECT * FROM t WHERE v IN (SELECT v FROM one)",
			"SELECT * FROM t WHERE EXISTS (SELECT 1 FROM one WHERE one.v = t.v)",
		} {
			var got, want []string
			for _, e := range eventsOf(t, setup, "BEGIN\n"+statement+";\nCOMMIT") {
				if e.cells[colOp] == "read" && strings.HasPrefix(e.cells[colKey], "t/") {
					got = append(got, e.cells[colKey]+" "+e.cells[colValue])
				}
			}
			for id := range v {
				if v[id] == 1 {
					want = append(want, keys[id]+" v=1")
				}
			}
			slices.Sort(got)
			slices.Sort(want)
			if got = slices.Compact(got); !slices.Equal(got, want) {
				t.Errorf("round %d, %s:\ngot  %q\nwant %q", round, statement, got, want)
			}
		}
	}
}

func TestEventsDoNotDependOnTheForm(t *testing.T) {
	const setup = "CREATE TABLE t (id INT PRIMARY KEY, v INT); INSERT INTO t VALUES (1, 10), (2, 20);\n" +
		"CREATE TABLE c (id INT PRIMARY KEY, v INT) LAYOUT COLUMNS; INSERT INTO c VALUES (1, 10), (2, 20);"
	const lostCoordinator = "BEGIN; PUT fees 9\nKILL n1\n"
	for _, c := range []struct{ answer, task string }{
		{"SELECT * FROM c WHERE v = 10;", "EVENT op=read key=c/1/v value=10\nNO EVENT op=read key=c/2/* statement=SELECT"},
		{"BEGIN; UPDATE t SET v = 11 WHERE v = 10; SELECT * FROM t WHERE v = 11; COMMIT",
			"EVENT op=read key=t/1 value=v=10 txn=$t at=$r\nEVENT op=write key=t/1 txn=$t after=$r at=$w\n" +
				"EVENT op=read-own key=t/1 value=v=11 statement=SELECT after=$w at=$own\nEVENT op=commit txn=$t after=$own"},
		{"UPDATE t SET v = 1;", "EVENT op=write statement=UPDATE statement=PUT\nNO EVENT op=write value=v=1 statement!=UPDATE\n" +
			"NO EVENT op=write value=v=1 statement!=PUT\nNO EVENT op=write value=v=1 statement=INSERT"},
		{"MSET a 1 b 2; PUT d 3; MGET a", "EVENT op=write key=b statement=MSET\nNO EVENT key=d statement=MSET\nEVENT op=read statement=MGET"},
		{"AFTER 1ms MSET a 1; ADVANCE 1s", "EVENT op=write key=a statement=MSET"},
		{"SAGA s; DO PUT a 1", "EVENT op=write key=a statement=DO"},
		// The UPDATE waits while its session runs other statements, and then retries in another transaction.
		{"x: BEGIN LOCKING; PUT t/1 v=5\nUPDATE t SET v = 7 WHERE v < 15;\nLOCKS\nx: COMMIT\nPUT a 1",
			"EVENT op=waits statement=UPDATE\nNO EVENT op=write value=v=7 statement!=UPDATE\n" +
				"EVENT op=write value=v=7 outcome=committed\nNO EVENT key=a statement=UPDATE"},
		{lostCoordinator + "RECOVER n1", "EVENT op=write key=fees txn=$t\nEVENT op=crash at=$c\nEVENT op=abort txn=$t after=$c at=$a\n" +
			"EVENT op=recover after=$a\nNO EVENT op=abort at!=$a"},
		{lostCoordinator, "EVENT op=abort"},
		{lostCoordinator + "RECOVER n1\nROLLBACK", "EVENT op=abort at=$a\nNO EVENT op=abort at!=$a"},
		{"KILL n1 AT votes.in\nMSET kim 1 zoe 1\nRECOVER n1", "EVENT op=abort"},
		{"KILL n1 AT decision.logged\nMSET kim 1 zoe 1", "NO EVENT op=abort\nRECOVER n1\nNO EVENT op=abort"},
		{"BEGIN; PUT a 1; ROLLBACK\nBEGIN; PUT a 1\nKILL n2", "NO EVENT op=abort"},
		{"BEGIN; PUT a 1; PREPARE x\nKILL n1\nRECOVER n1", "NO EVENT op=abort"},
	} {
		if got := gradeText(t, parse(t, setup+"\n"+taskHeader+c.task), t.TempDir(), c.answer); got.Score != 1 {
			t.Errorf("%s\n%s", c.answer, got.Tasks[0].Cause)
		}
	}
}

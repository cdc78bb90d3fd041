package drive

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/repl/diagram"
	"conclave/repl/saga"
	"conclave/repl/session"
)

// This file tests the functions that TestScenesAgreeWithTheEngine takes as correct.

var toneNames = map[diagram.Tone]string{
	diagram.Good:  " (good)",
	diagram.Bad:   " (bad)",
	diagram.Doubt: " (doubt)",
}

func TestFormatData(t *testing.T) {
	for data, want := range map[string]string{
		"":                           `""`,
		"NIL":                        `"NIL"`,
		"a b":                        `"a b"`,
		"éééééé":                     "éééééé",
		"ééééééé":                    "ééééé…",
		"a b c":                      `"a b …`,
		"a" + strings.Repeat("語", 9): "a語語語語…",
	} {
		checkSame(t, data, formatDataTo(data, 6), want)
	}
}

func TestFormatSpan(t *testing.T) {
	for span, want := range map[[2]string]string{
		{"", "a b"}: `keys before "a b"|keys < "a b"`, {"a b", ""}: `keys from "a b"|keys ≥ "a b"`,
		{"j", "z"}: "keys j to y|keys j–y", {"A", "b"}: "keys A to a|keys A–a",
		{"A", "a"}:  "keys from A, before a|A ≤ key < a",
		{"jo", "s"}: "keys from jo, before s|jo ≤ key < s",
		{"j", "mm"}: "keys from j, before mm|j ≤ key < mm",
		{"j", "~"}:  "keys from j, before ~|j ≤ key < ~",
	} {
		long, short := formatSpan(span[0], span[1])
		checkSame(t, fmt.Sprint(span), long+"|"+short, want)
	}
}

// In each case, n2 has led term 4, and the quorum is n2 to n4 unless n2 is down or still leads.
func TestDescribeElection(t *testing.T) {
	for replicas, want := range map[string]string{
		"follower 4, down 4, follower 4, follower 4, follower 4":     "r7's leader n2 is down",
		"down 4, leader 4, follower 4, follower 4, candidate 5":      "r7's leader n2 cannot reach a quorum",
		"leader 3, follower 4, follower 4, follower 4, down 4":       "r7's leader n2 stepped down",
		"leader 5, follower 5, follower 5, follower 4, candidate 6":  "r7's leader n1 cannot reach a quorum",
		"candidate 5, down 4, candidate 5, candidate 6, follower 4":  "r7 has no leader: n3 and n4 campaign",
		"follower 4, leader 4, candidate 5, leader 6, follower 4":    "n4 won term 6 of r7: it waits for the old leader's lease",
		"follower 4, leader 4, leader 6 +1, candidate 5, follower 4": "n3 won term 6 of r7: its no-op entry is not committed yet",
	} {
		g := engine.GroupView{Range: "r7", Leader: "n2", Term: 4, Majority: []string{"n3", "n4"}}
		for i, text := range strings.Split(replicas, ", ") {
			r := engine.ReplicaView{Node: fmt.Sprint("n", i+1), Committed: 8}
			_, _ = fmt.Sscanf(text, "%s %d +%d", &r.Role, &r.Term, &r.Last)
			r.Last += r.Committed
			g.Copies = append(g.Copies, r)
		}
		if g.Copies[1].Role == "follower" {
			g.Majority = append(g.Majority, "n2")
		}
		checkSame(t, replicas, describeElection(&g), want)
	}
}

func TestSagaRow(t *testing.T) {
	for _, test := range []struct {
		state           saga.State
		steps, standing int
		running, want   string
	}{
		{saga.Open, 3, 3, "", "[a done] [b done] [c done]: open"},
		{saga.Open, 4, 4, "abcdefghijklm", "[2 done] [c done] [d done] [abcdefghijk… running]: open"},
		{saga.Undoing, 7, 4, "", "[2 done] [c done] [d undoing] [e undone] [2 undone]: undoing (doubt)"},
		{saga.Stuck, 4, 1, "", "[a stuck] [b undone] [c undone] [1 undone]: stuck (bad)"},
		{saga.Undone, 5, 0, "", "[a undone] [b undone] [c undone] [2 undone]: undone, closed"},
		{saga.Done, 4, 4, "", "[1 done] [b done] [c done] [d done]: done (good), closed"},
		{saga.Open, 0, 0, "", "no step yet: open, no client (doubt)"},
	} {
		v := session.SagaView{Running: test.running, Left: test.steps == 0}
		v.State, v.Standing = test.state, test.standing
		for _, key := range "abcdefg"[:test.steps] {
			v.Steps = append(v.Steps, saga.Step{Label: string(key)})
		}
		row := sagaRow(&sagaView{SagaView: v})
		got := row.Statement + ": " + row.Answer + toneNames[row.status.Tone()]
		checkSame(t, "row", got+onlyIf(!row.Open, ", closed"), test.want)
	}
}

// The lines run in order. Each has a pattern for its last result: the answer, the detail, and
// whether it is a table.
func TestAnswers(t *testing.T) {
	d := New(newSessions(t), nil)
	for _, test := range [][2]string{
		{`PUT a "NIL"`, `committed @2 \(good\): in one phase, 2 messages, 1 log record`},
		{`MSET "j k" "" z 1`, `committed @4 \(good\): in two phases, 8 messages, 6 log records`},
		{"STATUS T2", `committed @4 \(good\): TABLE`},
		{"GET a", `"NIL": `},
		{`GET "j k"`, `"": `},
		{"INCR z", "2: "},
		{"SCAN", `a="NIL" "j k"="" z=2: `},
		{"BEGIN ON n3", `T\d began: n3 coordinates`},
		{"PUT a 1; PUT j 1; PUT z 1; COMMIT", `committed @\d+ \(good\): in two phases, 12 messages, 8 log records`},
		{"BEGIN; PUT a 2; ROLLBACK", "rolled back: "},
		{"STATUS", `aborted \(bad\): .*`},
		{"BEGIN; PUT a 2; PREPARE p", `.*: T\d+ is prepared as p: n1 yesTABLE`},
		{"STATUS", `in doubt \(doubt\): .*`},
		{"COMMIT PREPARED p", `committed @\d+ \(good\): in two phases.*`},
		{"CPUT a 7 8", `condition failed \(bad\): .*7.*`},
		{"SET protocol three-phase; MSET a 1 z 1", `committed @\d+ \(good\): in three phases, 12 messages, .*`},
		{"SET protocol none; BEGIN; PUT a 1; COMMIT", `committed @\d+ \(good\): in one phase, .*`},
		{"MSET a 1 z 1", `committed @\d+ \(good\): with no commit protocol, 4 messages, 2 log records`},
		{"PUT b " + strings.Repeat("é", 58) + "; SCAN b c", "b=é{58}: "},
		{"PUT b " + strings.Repeat("x", 60) + "; GET b", "x{60}: "},
		{"PUT b " + strings.Repeat("x", 61) + "; GET b", "x{59}…: TABLE"},
		{"SCAN b c", "b=x{57}…: TABLE"},
		{"SET protocol two-phase; CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (7), (8);", "2 rows inserted: .+, in .* phases?"},
		{"SELECT id FROM t WHERE id = 8;", "8: [^,]+TABLE"},
		{"SELECT id FROM t;", "2 rows: [^,]+TABLE"},
		{"LOCKS", "0 rows: .*"},
		{"CHECK", `no anomaly in \d+ transactions \(good\): `},
		{"SCHEDULE w1(A) w2(A) w3(B) w1(B)", "conflict-serializable: yes; 2pl: no: .*TABLE"},
		{"SCHEDULE xl1(A) w1(A) u1(A) xl1(B) w1(B) u1(B)", "locks: legal, well-formed, not two-phase: .*TABLE"},
		{"SPLIT c; SPLIT d; ADD NODE; REBALANCE", `the running nodes are balanced, after 1 step: TABLE`},
		{"AUTO OFF; x: GET z; main: STEP", `ok: m\d+ READ z .*`},
		{"RESET; PLAY r1(a) r2(b) w1(b) w2(a) c1 c2 r3(c) r4(d) w3(d) w4(c) c3 c4", "ok: .*"},
		{"CHECK SERIALIZABLE", `anomaly: write skew \(bad\): TABLE`},
	} {
		enter(t, d, test[0])
		step := d.Scene(Room{}).Step
		row := lastOf(step.Results)
		got := row.Answer + toneNames[row.Tone] + ": " + row.Detail +
			onlyIf(step.Tables != nil, "TABLE")
		if !regexp.MustCompile("^" + test[1] + "$").MatchString(got) {
			t.Errorf("%s:\n got %s\nwant %s", test[0], got, test[1])
		}
	}
}

func TestWhichCommitsCanStillBeLost(t *testing.T) {
	for log, want := range map[string]bool{
		"T7 r2 unsynced":                   true,
		"T7 r2 uncommitted, T8 r2 durable": true,
		"T7 r2 uncommitted, T7 r3 durable": true,
		"T7 r2 durable, T8 r2 unsynced":    false,
		"T7 r3 uncommitted":                false,
		"T7 r2 uncommitted, T7 r2 durable": false,
	} {
		ranges := []engine.RangeView{{Range: "r1"}, {Range: "r2"}, {Range: "r4"}}
		card := engine.NodeSummary{Ranges: ranges}
		for text := range strings.SplitSeq(log, ", ") {
			words := strings.Fields(text)
			card.Log = append(card.Log, engine.RecordView{
				Type:        "COMMIT",
				Txn:         idOf(words[0]),
				Range:       words[1],
				Synced:      words[2] != "unsynced",
				Uncommitted: words[2] == "uncommitted",
			})
		}
		got := hasUndurableCommit(&nodeSummary{NodeSummary: card}, 7)
		checkSame(t, "T7 on the leader of r2, with "+log, fmt.Sprint(got), fmt.Sprint(want))
	}
}

package drive

import (
	"fmt"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/tui/internal/scene"
)

func mustParse(t *testing.T, src string) *Script {
	t.Helper()
	script, errs := Parse("t.kv", []byte(src))
	if errs != nil {
		t.Fatal(errs[0])
	}
	return script
}

// Each step is described by the statement that was announced for it, the number of statements that
// have run after it, and its caption.
func TestSteps(t *testing.T) {
	for src, want := range map[string]string{
		"USE a\nWAL\nLOCKS\nSAY\nb: GET k => NIL\nEXPECT NIL":            "USE a 1|WAL 2|LOCKS 3|b: GET k 7",
		"SAY A\nSAY B\nSAY\nSAY\nSAY C\nPUT a 1\nSAY D\nSAY\nGET a":      "2 A B|5 C|PUT a 1 6 C|7 D|GET a 9",
		"USE a\nAUTO ON\nBREAK votes.in\nBREAK CLEAR\nRUN\nGET a\nSAY A": "GET a 6|7 A",
		"SAY A\nUSE a\nPAUSE\nPAUSE\nGET a\nRUN":                         "1 A|4 A|GET a 5 A|RUN 6 A",
		"WAL\nLOCKS\nVERSIONS\nCHANGES\nWHENS\nNODES\nWAL\nSAY A":        "WAL 5|NODES 6|WAL 7|8 A",
		"CLUSTER REPLICAS 3\nPAUSE\nRAFT\nSAY A\nRAFT\nSAY\nSAY B":       "CLUSTER REPLICAS 3 2|RAFT 4 A|RAFT 5 A|7 B",
		"SAY A\nPAUSE\nASK ANSWER x\nASK ANSWER y\nGET a":                "3 A|4 A|GET a 5 A",

		"# title\n  # steps: paragraphs \r\nSAY A\nPUT a 1 # hidden \r\nGET a\nSAY\nSAY B\n \t\r\n# one\n -- two\nGET b\n# three\n" +
			"GET c\nASK ANSWER x\nSAY\nGET d\n\nEXPECT NIL\nGET e # hidden in part\nSAY C": "GET a 5 A B|GET b 8 A B|GET d 10 A B|GET e 13 C",
		"GET z # steps: paragraphs\nGET a # hidden\nGET b": "GET z 1|GET a 2|GET b 3",
	} {
		d := New(newSessions(t), mustParse(t, src))
		var steps []string
		for s := d.Scene(Room{}); d.Next(); {
			announced := s.Step.Next
			s = d.Scene(Room{})
			caption := strings.Join(s.Caption, " ")
			steps = append(steps, joined(" ", announced, fmt.Sprint(s.Script.Done), caption))
			numSteps := strings.Count(want, "|") + 1
			position := fmt.Sprint(s.Step.Number, s.Step.Count)
			checkSame(t, src, position, fmt.Sprint(len(steps), numSteps))
		}
		checkSame(t, src, strings.Join(steps, "|"), want)
	}
}

func TestScriptPanel(t *testing.T) {
	d := New(newSessions(t), mustParse(t, "\ufeffSAY A\r\na: BEGIN;\tLOCK k\n"+
		"b: INCR k\n# note\nUSE a; RUN\n"+
		"RUN; ROLLBACK; RUN\nGET é; ASK ANSWER x\nGET k => 2\nASK ANSWER y\n"))
	for d.Next() {
	}
	want := []string{
		"1 ran SAY A",
		"2 ran a: BEGIN; LOCK k [T1 began] [ok]",
		"3 ran b: INCR k [waits for k: T1 holds it (doubt)] [1]",
		"4 ran # note",
		"5 ran USE a; RUN [ok]",
		"6 ran RUN; ROLLBACK; RUN [ok] [rolled back] [ok]",
		"7 ran GET é; ASK … [NIL]",
		"8 wrong GET k => 2 [1] [expectation (bad)]",
		"9 to come ASK …",
	}
	for around := 1; around <= len(want); around++ {
		panel := d.Scene(Room{Script: around}).Script
		got := mapped(panel.Lines, func(l scene.Line) string {
			answers := mapped(l.Answers, func(a scene.Answer) string {
				return "[" + a.Words + toneNames[a.Tone] + "]"
			})
			state := []string{"to come", "running", "ran", "wrong"}[l.State]
			return joined(" ", fmt.Sprint(l.Number), state, l.Text, strings.Join(answers, " "))
		})
		checkSame(t, fmt.Sprint(around, " lines around the next"),
			strings.Join(got, "\n"), strings.Join(tail(want, around+1), "\n"))
		progress := fmt.Sprint(panel.Lines[panel.Next].Number, panel.Done, panel.All)
		checkSame(t, "next line, done, all", progress, "9 13 14")
	}
}

// A statement of each kind names the smallest or the largest key, or may use any key.
func TestKeySpan(t *testing.T) {
	for want, lines := range map[string][]string{
		"c p": {"GET c", "PUT c z", "CPUT c a z", "LEAD c ON n1"},
		"k x": {"INCR x", "DELETE x", "MOVE x TO n1", "KILL LEADER x", "MGET k x", "LOCK x"},
		"k p": {"BEGIN", "KILL n1", "VERSIONS z"},
		" ": {
			"SCAN", "SELECT 1;", "DO PUT k 1", "LOAD read", "SOURCE x", "LESSON 1",
			"ADD NODE", "REMOVE NODE n1", "PLACE ORACLE ON n1", "PLAY r1(A)",
		},
	} {
		for _, line := range lines {
			script := mustParse(t, "GET p\n"+line+"\nGET k")
			checkSame(t, line, script.minKey+" "+script.maxKey, want)
		}
	}
}

// The user types a line after the first caption. Each later caption then either holds, or gives way
// to the account.
func TestCaptionsAfterAChange(t *testing.T) {
	for _, test := range []struct{ stmt, typed, want string }{
		{"GET bob", "NODES", "A T12 B @3 AT1"},
		{"SCAN", "GET bob", "A B AT1"},
		{"GET bob", "PUT zoe 1", "A B AT1"},
		{"GET bob", "DELETE bob; PUT zoe 1", ""},
		{"GET bob", "MSET zoe 1 bob 1", ""},
		{"GET bob", "KILL LEADER zoe", ""},
		{"SCAN", "PUT zoe 1", ""},
		{"SELECT 1;", "PUT zoe 1", ""},
	} {
		captions := "SAY A\nSAY\nSAY see\nSAY T12\nSAY\nSAY B\nSAY\nSAY @3\nSAY\nSAY AT1\n"
		d := New(newSessions(t), mustParse(t, captions+test.stmt+"\nGET x"))
		d.Next()
		enter(t, d, test.typed)
		var held []string
		for _, caption := range []string{"A", "T12", "B", "@3", "AT1"} {
			// A stale caption takes no key press.
			if lastOf(d.Scene(Room{}).Caption) == caption {
				held = append(held, caption)
				d.Next()
			}
		}
		checkSame(t, test.stmt+", "+test.typed, joined(" ", held...), test.want)
	}
}

// The tables of a step mark their rows on the cards only if all of them can, and until the cluster
// changes.
func TestMarksOfTables(t *testing.T) {
	for line, want := range map[string]string{
		"VERSIONS; LOCKS":                 `2 tables: key n1 "a b", key n3 z, lock n2 k`,
		"WAL n3":                          "1 tables: record n3 1, record n3 2",
		"AUTO OFF; b: GET z; c: MESSAGES": "1 tables: message  m11",
		"LOCKS; NODES":                    "2 tables: ",
		"NODES; LOCKS":                    "2 tables: ",
		"LOCKS; CHECK":                    "1 tables: lock n2 k",
		"WAL; GET a; LOCKS":               "1 tables: lock n2 k",
		"NODES; GET a":                    "1 tables: ",
		"LOCKS; TIMELINE":                 "0 tables: ",
		"LOCKS; DIAGRAM T1 TO t.svg":      "1 tables: lock n2 k",
	} {
		setup := "# steps: paragraphs\nSAY A\nMSET \"a b\" 1 z 2; BEGIN; LOCK k\n"
		d := New(newSessions(t), mustParse(t, setup+line+"\n\nAUTO ON"))
		d.Next()
		step := d.Scene(Room{}).Step
		marks := mapped(step.Marks, func(m scene.Mark) string {
			kinds := []string{"key", "lock", "record", "message"}
			return kinds[m.Kind] + " " + m.Node + " " + m.Name
		})
		got := fmt.Sprint(len(step.Tables), " tables: ", strings.Join(marks, ", "))
		checkSame(t, line, got, want)
	}
}

// The connections of a server run statements without the driver.
func TestRefresh(t *testing.T) {
	d := New(newSessions(t), nil)
	enter(t, d, "PUT joe 1; NODES")
	s := d.Scene(testLimits)
	for _, test := range [][2]string{{"PUT bob 1", "n1"}, {"", "n1"}, {"PUT zoe 1", "n3"}} {
		from, script := s.NewFrom, mustParse(t, test[0])
		for _, st := range script.stmts {
			from = d.sess.Cluster().TraceTotal() + 1
			d.sess.Execute(st, script.place())
		}
		d.Refresh()
		s = d.Scene(testLimits)
		changed := mapped(s.Nodes, func(n scene.Node) string { return onlyIf(n.Changed, n.Name) })
		checkSame(t, "changed nodes, first new event, start, tables and results after "+test[0],
			fmt.Sprintln(joined(" ", changed...), s.NewFrom, s.Step.Start,
				len(s.Step.Tables), len(s.Step.Results)),
			fmt.Sprintln(test[1], from, from, 1, 0))
	}
}

func TestSpoke(t *testing.T) {
	script := mustParse(t, "SAY A\nSAY\nSAY A\nPUT z 1\nSAY B\nGET z\nSAY\nSAY C\nSAY")
	d := New(newSessions(t), script)
	var states []string
	for more := true; more; more = d.Next() {
		states = append(states, onlyIf(d.Spoke(), "spoke"))
	}
	checkSame(t, "after each step", strings.Join(states, "|"), "|spoke|spoke||spoke||spoke|")
	_ = d.Seek(3)
	enter(t, d, "KILL n1")
	d.Next()
	checkSame(t, "a caption that no longer applies is not spoken", fmt.Sprint(d.Spoke()), "false")
}

func TestGoReportsWhetherMoreIsLeft(t *testing.T) {
	for src, want := range map[string]string{
		"GET a\nGET b":               "false 2",
		"GET a\nPAUSE\nGET b\nGET c": "true 3",
		"GET a\nGET b => 1\nGET c":   "false 3",
	} {
		d := New(newSessions(t), mustParse(t, src))
		hasMore := d.Go(2)
		checkSame(t, src, fmt.Sprint(hasMore, d.nextStmt), want)
	}
}

// Each script has a statement that would change the run if it were stepped, or one whose steps need
// special care.
func TestSteppingSpecialStatementsKeepsTrace(t *testing.T) {
	const waiting = "a: BEGIN; LOCK z; b: BEGIN; LOCK bob; LOCK z; "
	for _, src := range []string{
		"MOVE bob TO n2; SPLIT c ON n3; GET e",
		"PUT a 1; SPLIT c ON n3; GET e",
		"a: BEGIN ON n2; LOCK e; KILL n2; main: SPLIT c => ERROR BUSY; GET e",
		waiting + "ROLLBACK; a: COMMIT",
		waiting + "USE b\nROLLBACK\na: COMMIT",
		"SET latency 1ms; RUN 3ms; KILL n3 AT vote.sent; MSET a 1 z 1; RECOVER n3",
		"BREAK vote.sent; BREAK ack.sent; MSET a 1 z 1; RUN; b: GET joe; RUN; RUN; RUN",
		"SET mode locking; PLAY r1(a) r2(z) w1(z)\nPLAY w2(a) c1\nGET z",
	} {
		script, plain := mustParse(t, src), newSessions(t)
		for _, st := range script.stmts {
			plain.Execute(st, script.place())
		}
		t.Run(src, func(t *testing.T) {
			d := New(newSessions(t), script)
			for !d.Ended() && d.Step() {
			}
			checkFinished(t, d)
			checkSameTrace(t, d.sess, plain)
		})
	}
}

func TestEveryMoveLoadsTheOfferedScript(t *testing.T) {
	for name, move := range map[string]func(*Driver){
		"Next": func(d *Driver) { d.Next() }, "Step": func(d *Driver) { d.Step() },
		"Go": func(d *Driver) { d.Go(1) }, "Seek": func(d *Driver) { _ = d.Seek(1) },
	} {
		d := New(newSessions(t), nil)
		d.Offer(mustParse(t, "SAY A\nGET a"))
		move(d)
		s := d.Scene(Room{})
		checkSame(t, name, fmt.Sprint(s.Caption, s.Offered), "[A]")
	}
}

func TestUndoClosesTheTableOfLook(t *testing.T) {
	d := New(newSessions(t), nil)
	place := d.Place()
	d.Look(lang.Nodes{})
	err := d.Undo(place)
	got := fmt.Sprint(d.Scene(Room{}).Step.Tables, err)
	checkSame(t, "the tables, and the error", got, "[] <nil>")
}

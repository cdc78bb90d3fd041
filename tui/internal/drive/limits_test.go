package drive

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/repl/session"
)

// repeated returns count statements on one line. Each has its number in the place of #.
func repeated(count int, stmt string) string {
	return randomLine(rand.New(rand.NewPCG(0, 0)), []string{fmt.Sprintf("[%d %s]", count, stmt)})
}

func TestFullUndoStackDropsItsOlderHalf(t *testing.T) {
	d := New(newSessions(t), nil)
	enter(t, d, "PUT old 1")
	d.undo = slices.Repeat(d.undo, maxUndo)[:maxUndo-3]
	script := mustParse(t, repeated(4, "PUT a #"))
	d.Load(script)
	states := []string{fingerprint(d)}
	for d.Next() {
		states = append(states, fingerprint(d))
	}
	checkSame(t, "the length of the stack", fmt.Sprint(len(d.undo)), fmt.Sprint(maxUndo/2+2))
	if err := d.Seek(0); err != nil || d.Script() != script {
		t.Fatal("step 0 is not in the script:", err)
	}
	checkSame(t, "step 0", fingerprint(d), states[0])
}

func TestOverlaysCountWhatTheyOmit(t *testing.T) {
	d := New(newSessions(t), nil)
	enter(t, d, repeated(maxKeys+2, "PUT a# 1"))
	keys, hidden := d.Keys("n1")
	checkSame(t, "shown and hidden keys", fmt.Sprint(len(keys), hidden), "500 2")
	txns := d.Txns()
	checkSame(t, "the latest transactions stay",
		fmt.Sprint(lastOf(txns), len(txns) <= maxTxns), "502 true")
	checkSame(t, "the picture of one of them", fmt.Sprint(d.Picture("T501").Txn), "501")
	enter(t, d, "TIMELINE T2")
	shown := fmt.Sprint(d.Scene(Room{}).Timeline)
	if !strings.Contains(shown, "a2") || strings.Contains(shown, "a502") {
		t.Errorf("TIMELINE does not find an early transaction: %s", shown)
	}
}

func TestOnlyShortTablesMarkTheCards(t *testing.T) {
	d := New(newSessions(t), nil)
	for _, c := range [][2]string{{repeated(24, "PUT a #"), "24"}, {"PUT a 25", "0"}} {
		table := lastOf(enter(t, d, c[0]+"; WAL n1"))
		checkSame(t, "the number of marks", fmt.Sprint(len(marksOf(&table))), c[1])
	}
}

func TestVictimsOfALongLine(t *testing.T) {
	const deadlock = "a: BEGIN; LOCK bob; b: BEGIN; LOCK zoe; a: LOCK zoe; " +
		"b: LOCK bob => ERROR DEADLOCK; ROLLBACK; a: ROLLBACK; "
	d := New(newSessions(t), nil)
	for _, c := range []struct {
		rule, line string
		hasGraph   bool
	}{
		{"a victim stays, however many events follow", deadlock + repeated(40, "PUT x #"), true},
		{"the next line has none", repeated(40, "PUT x #"), false},
		{
			"nor has a line with a LOAD",
			deadlock + "LOAD read CLIENTS 1 KEYS 2 FOR 1ms; GET a; GET b",
			false,
		},
	} {
		enter(t, d, c.line)
		hasGraph := d.Scene(Room{}).Step.WaitGraph != nil
		checkSame(t, c.rule, fmt.Sprint(hasGraph), fmt.Sprint(c.hasGraph))
	}
}

func TestGraphKeepsAllOfALongCycle(t *testing.T) {
	const length = maxGraphTxns + 2
	d := New(newSessions(t), nil)
	enter(t, d, repeated(length, "s#: BEGIN; LOCK a#")+"; x: BEGIN; LOCK z; y: PUT z 1")
	for i := range length {
		enter(t, d, fmt.Sprintf("s%d: LOCK a%d", i+1, (i+1)%length+1))
	}
	g := d.Scene(Room{}).Step.WaitGraph
	checkSame(t, "cycle, boxes, arrows and omitted boxes",
		fmt.Sprint(g.CycleLen, len(g.Txns), len(g.Waits), g.Omitted),
		fmt.Sprint(length, length, length, 2))
}

// The interrupt arrives while SAVE writes its file.
func TestInterruptEndsAnActionButNotTheNext(t *testing.T) {
	const line = "PUT a 1; SAVE x.kv; PUT b 1; PUT c 1"
	for name, c := range map[string]struct {
		script string
		act    func(*Driver)
	}{
		"a typed line": {"", func(d *Driver) { enter(t, d, line) }},
		"a paragraph":  {"# steps: paragraphs\n" + line, func(d *Driver) { d.Next() }},
		"a run to the end": {line, func(d *Driver) {
			checkSame(t, "Go goes on", fmt.Sprint(d.Go(9)), "false")
		}},
		"the way to a step": {line, func(d *Driver) { _ = d.Seek(4) }},
	} {
		var d *Driver
		sess, err := session.New(session.Config{WriteFile: func(string, []byte) error {
			d.Interrupt()
			return nil
		}})
		if err != nil {
			t.Fatal(err)
		}
		d = New(sess, mustParse(t, c.script))
		c.act(d)
		checkSame(t, name, fmt.Sprint(sess.Cluster().Keys("", 9), d.Stopped()), "[a] true")
		if c.script == "" {
			enter(t, d, "PUT b 1; PUT c 1")
		} else {
			_ = d.Seek(len(d.script.starts))
		}
		got := fmt.Sprint(sess.Cluster().Keys("", 9), d.Stopped())
		checkSame(t, "after "+name, got, "[a b c] false")
	}
}

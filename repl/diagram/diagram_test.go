package diagram_test

import (
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/mattn/go-runewidth"

	"conclave/engine"
	_ "conclave/engine/enginetest/steady"
	"conclave/explain/sequence"
	"conclave/repl/diagram"
	"conclave/util/testutil/golden"
)

// TestText compares the diagram of each scenario with its golden file (golden.Hold).
func TestText(t *testing.T) {
	for _, sc := range scenarios {
		t.Run(sc.name, func(t *testing.T) {
			s := newTestCluster(t, sc.opts)
			sc.run(s)
			var b strings.Builder
			for i, txn := range sc.txns {
				if i > 0 {
					b.WriteString("\n")
				}
				d := s.draw(txn)
				b.WriteString(d.Text(80))
				checkDiagram(t, d)
				for _, format := range []string{"txt", "svg", "mmd"} {
					one, _ := d.Render(format)
					if two, _ := s.draw(txn).Render(format); one != two {
						t.Errorf("%s: rendering is not deterministic", format)
					}
				}
			}
			golden.Hold(t, "testdata/"+sc.name+".txt", b.String())
		})
	}
}

// TestRender compares the SVG and Mermaid output of two scenarios with golden files.
func TestRender(t *testing.T) {
	for _, sc := range scenarios {
		if sc.name != "coordinator_dies_after_decision" && sc.name != "slow" {
			continue
		}
		s := newTestCluster(t, sc.opts)
		sc.run(s)
		for _, format := range []string{"svg", "mmd"} {
			text, known := s.draw(1).Render(format)
			if !known {
				t.Errorf("%s is not known", format)
			}
			golden.Hold(t, "testdata/"+sc.name+"."+format, text)
		}
	}
	d := diagram.Of(nil, []string{"n1"}, 4)
	if text, known := d.Render("txt"); !known || text != d.Text(80) {
		t.Errorf("txt is\n%s", text)
	}
	if _, known := d.Render("png"); known {
		t.Error("png is accepted as a format")
	}
}

// checkDiagram checks the properties that every diagram must have in every format.
func checkDiagram(t testing.TB, d *diagram.Diagram) {
	t.Helper()
	for _, w := range []int{1, 10, 24, 39, 40, 74, 80, 120, 200} {
		text := d.Text(w)
		for line := range strings.SplitSeq(text, "\n") {
			if n := cells.StringWidth(line); n > w {
				t.Errorf("%d cells of %d: %q", n, w, line)
			}
			if strings.TrimRight(line, " ") != line {
				t.Errorf("trailing spaces: %q", line)
			}
		}
		checkSafe(t, text)
	}
	checkSafe(t, d.SVG())
	checkSafe(t, d.Mermaid())
	checkXML(t, d.SVG())
	for _, o := range d.Overlaps() {
		t.Errorf("%q and %q overlap", o[0], o[1])
	}
	// The first four lines are the title block and the diagram type.
	for _, line := range strings.Split(strings.TrimSpace(d.Mermaid()), "\n")[4:] {
		_, text, _ := strings.Cut(line, ": ")
		if strings.ContainsAny(text, ":<>`\"\\{}") {
			t.Errorf("raw text in Mermaid: %s", line)
		}
	}
}

// checkSafe rejects every control character except newline.
func checkSafe(t testing.TB, text string) {
	t.Helper()
	for _, r := range text {
		switch {
		case r == '\n':
		case unicode.In(r, unicode.Cc, unicode.Bidi_Control), r == unicode.ReplacementChar:
			t.Errorf("a raw %U", r)
		}
	}
}

func checkXML(t testing.TB, text string) {
	t.Helper()
	for dec := xml.NewDecoder(strings.NewReader(text)); ; {
		if _, err := dec.Token(); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			t.Error(err)
			return
		}
	}
}

var cells = &runewidth.Condition{StrictEmojiNeutral: true}

// A participant that restarts in doubt asks the coordinator, even if the decision overtakes the reply.
func TestRestartedParticipantAsks(t *testing.T) {
	tc := newTestCluster(t, engine.Options{Nodes: 3})
	x, err := tc.Begin(engine.TxnOptions{Node: "n1"})
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range []string{"kim", "zoe"} {
		tc.run(x, engine.Op{Kind: engine.OpPut, Key: key, Value: "1"})
	}
	tc.KillAt("n3", "vote.sent", 1)
	tc.commit(x)
	tc.Recover("n3")
	tc.Advance(0)
	text := diagram.Of(tc.Trace(0), tc.NodeNames(), x.ID()).Text(80)
	_, afterRestart, _ := strings.Cut(text, "recovers")
	if !strings.Contains(afterRestart, "─ outcome of T1? ─╢") || strings.Contains(afterRestart, "╌") {
		t.Errorf("the inquiry is not drawn in one row:\n%s", text)
	}
	if !strings.Contains(afterRestart, "reads PREPARED") || strings.Contains(afterRestart, "● reads") {
		t.Errorf("the replayed record looks like a write:\n%s", text)
	}
}

func TestMermaidTakesUserTextAsData(t *testing.T) {
	tc := newTestCluster(t, engine.Options{})
	x := tc.begin(engine.TxnOptions{})
	tc.put(x, "$$x$$", "ﬂ°lt¶ß")
	tc.commit(x)
	h := diagram.Handout{Title: `C:\a "b".kv`, Pages: []diagram.Page{{Diagram: tc.draw(1), Said: []string{"GET $$"}}}}
	text := h.Mermaid()
	isEscaped := !strings.ContainsAny(text, "$ﬂ¶") && strings.Contains(text, "#36;#36;x#36;#36;")
	if !isEscaped || !strings.Contains(text, `title: "C:\\a \"b\".kv"`) {
		t.Error(text)
	}
}

// A trace that has dropped repeated rounds gives the diagram of the whole trace, with the same counts.
func TestWaitingErasesNothing(t *testing.T) {
	var texts []string
	for _, capacity := range []int{1 << 16, 1 << 10} {
		tc := newTestCluster(t, engine.Options{Trace: capacity})
		x := tc.begin(engine.TxnOptions{})
		tc.put(x, "bob", "joe", "zoe")
		tc.must(tc.KillAt("n1", "decision.logged", 1))
		tc.commit(x)
		tc.run(tc.begin(engine.TxnOptions{Node: "n2"}), engine.Op{Kind: engine.OpGet, Key: "joe"})
		tc.Advance(20 * time.Second)
		tc.must(tc.Recover("n1"))
		texts = append(texts, tc.draw(1).Text(100)+tc.draw(2).Text(100))
	}
	if texts[0] != texts[1] {
		t.Errorf("the whole trace gives\n%s\nand a full one\n%s", texts[0], texts[1])
	}
}

// Percolator's decision is in the log of the primary, so the coordinator's log shows nothing.
func TestPercolatorCoordinatorPresumesNoAbort(t *testing.T) {
	o := engine.Options{Settings: engine.Settings{Protocol: engine.Percolator}}
	tc := crashedCommit(t, o, "n2", func(tc *testCluster) { tc.must(tc.KillAt("n2", "decision.logged", 1)) })
	tc.must(tc.Recover("n2"))
	tc.checkOutcome("after the restart", true)
}

func TestPercolatorLabelsSayPrewrite(t *testing.T) {
	o := engine.Options{Settings: engine.Settings{Protocol: engine.Percolator}}
	tc := crashedCommit(t, o, "n2", func(tc *testCluster) { tc.must(tc.KillAt("n2", "votes.in", 1)) })
	tc.must(tc.Recover("n2"))
	subjects := map[sequence.Subject]bool{}
	for _, row := range tc.draw(1).Rows {
		for _, item := range row.Items {
			labels := strings.Join(item.Labels, "; ")
			if strings.Contains(labels, "PREPARE") {
				t.Errorf("the labels %q have a term of two-phase commit", labels)
			}
			if strings.Contains(labels, "PREWRITE") {
				subjects[item.Subject] = true
			}
		}
	}
	if !subjects[sequence.SubjectMessage] || !subjects[sequence.SubjectRecord] {
		t.Errorf("PREWRITE labels the subjects %v, want a message and a record", subjects)
	}
}

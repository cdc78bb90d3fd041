package tui

import (
	"io/fs"
	"strings"
	"testing"

	"conclave/repl/course/webpage"
	"conclave/scripts"
	"conclave/util/testutil/testsize"
)

// isDrawingSymbol reports whether r is an arrow, a line, a block or a geometric shape.
func isDrawingSymbol(r rune) bool { return ('←' <= r && r <= '⇿') || ('─' <= r && r <= '◿') }

func (p *pageHarness) announcement() string { return strings.Join(p.panel().Results, "\n") }

func TestPageAnnouncesPicturesAsSentences(t *testing.T) {
	const commit = "BEGIN ON n3; PUT bob 3; PUT zoe 4; COMMIT"
	for _, c := range []struct{ setUp, line, want string }{
		{commit, "DIAGRAM", "n3 to n1: PREPARE bob."},
		{"ann: BEGIN; GET zoe; bo: PUT zoe 5; ann: COMMIT", "TIMELINE", "ann, T1: GET zoe"},
		{"CLUSTER REPLICAS 3; PUT bob 99", "RAFT", "n1: leader, term 1."},
		{"ann: BEGIN; LOCK bob", "LOCKS", "node n1; key bob;"},
		{"CREATE TABLE t (id INT PRIMARY KEY);", "EXPLAIN SELECT * FROM t;", "n3"},
		{"SET latency 1ms", "LOAD transfer FOR 100ms", "commit"},
	} {
		p := newPageHarness(t, "", webpage.Page{})
		p.enter(c.setUp, c.line)
		if got := p.announcement(); !strings.Contains(got, c.want) || strings.ContainsFunc(got, isDrawingSymbol) {
			t.Errorf("%s announces:\n%s\nwant %q, and no symbol", c.line, got, c.want)
		}
	}
}

func TestPageAnnouncesNoSymbolInALesson(t *testing.T) {
	files, _ := fs.Glob(scripts.Lessons, "*.kv")
	for _, file := range testsize.EveryNth(t, files, testsize.Pick(8, 1)) {
		p := newPageHarness(t, strings.TrimSuffix(file, ".kv"), webpage.Page{})
		for p.m.driver.Next() {
			p.m.refreshScene()
			if got := p.announcement(); strings.ContainsFunc(got, isDrawingSymbol) {
				t.Errorf("%s announces:\n%s", file, got)
			}
		}
	}
}

func TestPageAnnouncesTheFailuresOfAPaste(t *testing.T) {
	p := newPageHarness(t, "", webpage.Page{})
	p.paste("PUT a x\nINCR a\nPUT b 1\n")
	if got := p.announcement(); !strings.Contains(got, "1 statement of the paste failed") {
		t.Errorf("the paste announces:\n%s\n%s", got, p.screen())
	}
}

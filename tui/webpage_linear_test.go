package tui

import (
	"io/fs"
	"slices"
	"strings"
	"testing"

	"conclave/repl/course/webpage"
	"conclave/repl/result"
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

// cellsOf returns the cells of a result's table that say something.
func cellsOf(r *result.Result) (cells []string) {
	for _, pair := range r.Pairs {
		cells = append(cells, pair.Key, pair.Value)
	}
	if r.Rows == nil {
		return cells
	}
	for _, row := range r.Rows.Rows {
		for c := range row {
			if text := result.CellText(r.Rows, row, c); text != "-" {
				cells = append(cells, strings.TrimSpace(text))
			}
		}
	}
	return cells
}

func TestPageAnnouncesEachCellInEachLesson(t *testing.T) {
	files, _ := fs.Glob(scripts.Lessons, "*.kv")
	numCells := 0
	for _, file := range files {
		p := newPageHarness(t, strings.TrimSuffix(file, ".kv"), webpage.Page{})
		for p.m.driver.Next() {
			p.m.refreshScene()
			step := &p.m.scene.Step
			for _, table := range step.Tables {
				got, cells := p.announcement(), cellsOf(table)
				numCells += len(cells)
				isMissing := func(cell string) bool { return !strings.Contains(got, cell) }
				if i := slices.IndexFunc(cells, isMissing); i >= 0 {
					t.Errorf("step %d of %s lacks %q of %s:\n%s", step.Number, file, cells[i], table.Statement, got)
				}
			}
		}
	}
	if numCells == 0 {
		t.Error("no lesson shows a table")
	}
}

func TestPageAnnouncesTheTablesOfHelp(t *testing.T) {
	for topic, want := range map[string]string{
		"POINTS":   "crash point client.told; durable state COMMIT; client has COMMITTED.",
		"SETTINGS": "setting latency; default ",
	} {
		p := newPageHarness(t, "", webpage.Page{})
		p.enter("HELP " + topic)
		if got := p.announcement(); !strings.Contains(got, want) {
			t.Errorf("HELP %s announces:\n%s\nwant %q", topic, got, want)
		}
	}
}

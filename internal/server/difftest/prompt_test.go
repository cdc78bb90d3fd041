//go:build unix

package difftest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/sql/parse"
)

// prompt runs queries as a script does, in the sessions a, b and c. Its statuses have the format of
// statusOf, so that they can be compared with those of a server.
type prompt struct {
	t        *testing.T
	sessions *session.Sessions
	dialect  string
	status   []string
	// unfinished has, for each session, the statements of its query that have no result yet.
	unfinished [][]string
}

func newPrompt(t *testing.T, dialect string) *prompt {
	s, err := session.New(session.Config{Policy: session.KeepGoing})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.End() })
	p := &prompt{t: t, sessions: s, dialect: dialect, status: make([]string, 3), unfinished: make([][]string, 3)}
	p.mustRun("SET dialect " + dialect)
	return p
}

func (p *prompt) mustRun(text string) {
	p.t.Helper()
	if status := p.run(0, text); strings.HasPrefix(status, "error") {
		p.t.Fatalf("%s: %s", text, status)
	}
}

// run starts a query in session i, and returns the status of that session once all sessions are idle
// or wait. As on a server, a query ends at its first error.
func (p *prompt) run(i int, text string) string {
	p.unfinished[i] = parse.Split(commentLine.ReplaceAllString(text, ""))
	for next := i; next >= 0; next = p.nextReady() {
		p.start(next)
	}
	return p.status[i]
}

// nextReady returns a session that can run its next statement, or -1.
func (p *prompt) nextReady() int {
	for i, status := range p.status {
		if status != waits && len(p.unfinished[i]) > 0 {
			return i
		}
	}
	return -1
}

// start runs the next statement of session i.
func (p *prompt) start(i int) {
	text := strings.TrimSpace(p.unfinished[i][0])
	if hasParameter(text) {
		text = strings.ReplaceAll(text, "$1", "'1'")
	}
	// The first line tells the parser the dialect.
	statements, errs := lang.ParseFile("-", fmt.Appendf(nil, "SET dialect %s\n%c: %s;", p.dialect, 'a'+i, text))
	if errs != nil {
		p.finish(i, answer{state: "SYNTAX"})
		return
	}
	p.status[i] = waits
	p.sessions.Stream(statements[1], session.Place{File: "-"}, p.receive)
}

// playStep runs a line of a schedule, and describes its results.
func (p *prompt) playStep(step string) string {
	i := int(step[0] - 'a')
	before := slices.Clone(p.status)
	if before[i] == waits {
		return stillWaits
	}
	if p.run(i, step[2:]) == waits && step[1] == '!' {
		advance, _ := lang.ParseLine("operator: ADVANCE 1m", 1)
		p.sessions.Stream(advance[0], session.Place{File: "-"}, p.receive)
	}
	return describeStep(i, before, p.status)
}

func (p *prompt) receive(r *session.Result) {
	if r.Status == session.Waiting || r.Session == "operator" {
		return
	}
	i := int(r.Session[0] - 'a')
	a := answerOf(r)
	checkPrinted(p.t, r)
	if !hasOrder(strings.TrimSpace(p.unfinished[i][0])) {
		slices.Sort(a.rows)
	}
	p.finish(i, a)
}

func (p *prompt) finish(i int, a answer) {
	p.status[i] = statusOf(a)
	p.unfinished[i] = p.unfinished[i][1:]
	if a.state != "" {
		p.unfinished[i] = nil
	}
}

// answerOf converts a result. An error that has no SQLSTATE is given by its code.
func answerOf(r *session.Result) (a answer) {
	switch {
	case r.Error != nil:
		a.state = cmp.Or(r.Error.State, r.Error.Code)
	case strings.HasPrefix(r.Statement, "ROLLBACK") && !strings.HasPrefix(r.Statement, "ROLLBACK PREPARED"):
		a.tag = pgconn.NewCommandTag("ROLLBACK")
	case r.Rows != nil:
		for _, row := range r.Rows.Rows {
			var cells []string
			for c, cell := range row {
				cells = append(cells, cellText(cell, r.Rows.Columns[c].Kind))
			}
			a.rows = append(a.rows, strings.Join(cells, "|"))
		}
		a.tag = pgconn.NewCommandTag(fmt.Sprint("SELECT ", len(a.rows)))
	case r.HasValue:
		a.tag = pgconn.NewCommandTag("UPDATE " + r.Value.S)
	}
	return a
}

func cellText(cell result.Cell, kind result.Kind) string {
	switch {
	case cell.State != result.Present:
		return "NULL"
	case kind == result.Number:
		return fmt.Sprint(cell.N)
	case kind == result.Bool:
		return fmt.Sprint(cell.B)[:1]
	}
	return cell.S
}

// checkPrinted checks that --json has each cell of a result, and that the text has each number.
func checkPrinted(t *testing.T, r *session.Result) {
	text := string(new(repl.Text).Append(nil, r))
	object := string(repl.JSON{}.Append(nil, r))
	var printed struct{ Rows []map[string]any }
	decoder := json.NewDecoder(strings.NewReader(object))
	decoder.UseNumber()
	if err := decoder.Decode(&printed); err != nil || (r.Rows != nil && len(printed.Rows) != len(r.Rows.Rows)) {
		t.Fatalf("%s is printed as %s: %v", r.Statement, object, err)
	}
	for i, row := range printed.Rows {
		for c, column := range r.Rows.Columns {
			want := cellText(r.Rows.Rows[i][c], column.Kind)
			if strings.Contains(want, `\x`) || !utf8.ValidString(want) { // --json has escapes of its own for these
				continue
			}
			got := cmp.Or(row[column.Name], "NULL")
			if _, isBool := got.(bool); isBool {
				got = fmt.Sprint(got)[:1]
			}
			_, isNumber := got.(json.Number)
			if fmt.Sprint(got) != want || (isNumber && !strings.Contains(text, want)) {
				t.Errorf("%s: the value %s of %s is missing in\n%s%s", r.Statement, want, column.Name, object, text)
			}
		}
	}
}

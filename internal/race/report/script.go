package report

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"conclave/internal/race/gate"
	"conclave/internal/race/outcome"
	"conclave/internal/race/search"
	"conclave/internal/server/statement"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// rowsPerInsert is the number of initial rows in one INSERT of a script.
const rowsPerInsert = 50

// script runs statements on a new cluster, so that SAVE can write each with its result.
type script struct {
	sessions *session.Sessions
	dialect  string // the statement that has set it, with a newline
}

// Save writes the finding as a script: the initial state of the tables that it uses, and then its
// statements, in a session for each command. keys and rows are the embedded cluster's initial state.
func (f *Finding) Save(file string, config session.Config, keys map[string]string,
	rows outcome.State) error {
	config.Policy = session.Prompt
	sessions, err := session.New(config)
	if err != nil {
		return err
	}
	s := &script{sessions: sessions}
	tables := f.usedTables(keys)
	if err := s.createTables(tables, keys, rows); err != nil {
		return err
	}
	summary, fix := f.explain()
	s.say("The tables are ready. Each command now has a session: " +
		strings.ToLower(names(f.Schedule.Commands())) + ".")
	s.play(f.Events)
	s.say(string(f.Kind) + ": " + summary)
	for _, t := range tables {
		if slices.ContainsFunc(f.Changes, func(c outcome.Change) bool { return c.Name == t.Name }) {
			_ = s.run("main", "SELECT * FROM "+parse.QuoteName(t.Name)) // SAVE records the result
		}
	}
	s.say("Fix: " + fix)
	return s.execute(lang.Statement{Session: "main", Node: lang.Save{File: file}})
}

func (s *script) execute(st lang.Statement) error {
	for _, r := range s.sessions.Execute(st, session.Place{}) {
		if r.Error != nil {
			return errors.New(r.Error.Message)
		}
	}
	return nil
}

func (s *script) say(text string) {
	_ = s.execute(lang.Statement{Session: "main", Node: lang.Say{Text: oneLine(text)}}) // cannot fail
}

// run runs statements in a session. It says so in the script if the language lacks one.
func (s *script) run(name, text string) error {
	statements, invalid := lang.ParseFile("", []byte(s.dialect+text+"\n;\n"))
	if len(invalid) > 0 {
		s.say("A script cannot run this statement: " + text)
		return nil
	}
	for _, st := range statements[strings.Count(s.dialect, "\n"):] {
		st.Session = name
		if err := s.execute(st); err != nil {
			return err
		}
	}
	return nil
}

// usedTables returns the tables that the statements name or have changed, and the parents of those.
func (f *Finding) usedTables(keys map[string]string) (tables []*schema.Table) {
	used := f.Changes.TablesChangedSince(nil)
	for _, st := range Statements(f.Events) {
		for _, p := range st.Parts {
			used = append(used, p.Words...)
		}
	}
	for _, name := range used {
		if t := schema.Described(name, keys[name]); t != nil {
			for _, fk := range t.ForeignKeys {
				used = append(used, fk.Parent)
			}
		}
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(used))) {
		if t := schema.Described(name, keys[name]); t != nil {
			tables = append(tables, t)
		}
	}
	return tables
}

// createTables creates and fills tables. It adds the foreign keys last, so their order does not matter.
func (s *script) createTables(tables []*schema.Table, keys map[string]string,
	state outcome.State) error {
	const setDialect = "SET dialect postgres"
	var creates, fills, constraints []string
	for _, t := range tables {
		name := parse.QuoteName(t.Name)
		bare := t.Clone()
		bare.ForeignKeys, bare.Children = nil, nil
		// The marks are not statements, and CREATE sets them again.
		bare.HasCanonicalKeys = false
		bare.ExpressionsVersion = 0
		fills = append(fills, inserts(t, state[t.Name].Rows)...)
		for i, c := range t.Columns {
			if c.Sequence == nil || c.Hidden {
				continue
			}
			options := *c.Sequence
			options.Epoch, bare.Columns[i].Sequence = 0, &options
			if drawn, _ := strconv.ParseInt(keys[t.SequenceKey(&c)], 10, 64); drawn > 0 {
				fills = append(fills, fmt.Sprintf("ALTER TABLE %s ALTER COLUMN %s RESTART WITH %d", name,
					parse.QuoteName(c.Name), options.Start+drawn*options.Step))
			}
		}
		bare.Seal("")
		creates = append(creates, bare.Descriptor()) // a descriptor is in conclave's own dialect
		for _, fk := range t.ForeignKeys {
			if slices.ContainsFunc(tables, func(parent *schema.Table) bool { return parent.Name == fk.Parent }) {
				constraints = append(constraints, fmt.Sprintf(
					"ALTER TABLE %s ADD CONSTRAINT %s FOREIGN KEY (%s) %s",
					name, parse.QuoteName(fk.Name), t.ColumnList(fk.Columns), fk.References()))
			}
		}
	}
	for _, text := range slices.Concat(creates, []string{setDialect}, fills, constraints) {
		if err := s.run("main", text); err != nil {
			return err
		}
		if text == setDialect {
			s.dialect = setDialect + "\n"
		}
	}
	return nil
}

func inserts(t *schema.Table, rows []outcome.Row) (statements []string) {
	start, columns := "INSERT INTO "+parse.QuoteName(t.Name), t.Visible()
	if slices.ContainsFunc(t.Columns, func(c schema.Column) bool {
		return c.Sequence != nil && c.Sequence.Identity == "ALWAYS"
	}) {
		start += " OVERRIDING SYSTEM VALUE"
	}
	for chunk := range slices.Chunk(rows, rowsPerInsert) {
		var tuples []string
		for _, row := range chunk {
			values := make([]string, len(row))
			for i, text := range row {
				v, err := types.Parse(text, t.Columns[columns[i]].Decl, nil)
				if text == outcome.Null {
					v = types.Value{}
				} else if err != nil {
					v = types.OfText(text)
				}
				values[i] = v.Literal()
			}
			tuples = append(tuples, "("+strings.Join(values, ", ")+")")
		}
		statements = append(statements, start+" VALUES "+strings.Join(tuples, ", "))
	}
	return statements
}

// play runs the events. A statement that waits completes by itself, as it did in the run.
func (s *script) play(events []Event) {
	open := map[int]string{} // the session of each open transaction
	for _, e := range events {
		r := e.Request
		name := open[r.Txn]
		for n := 1; name == ""; n++ { // a command can have several transactions open
			name = strings.ToLower(search.Name(r.Command)) + strings.TrimPrefix(strconv.Itoa(n), "1")
			if slices.Contains(slices.Collect(maps.Values(open)), name) {
				name = ""
			}
		}
		if e.Kind != Resumes && r.Txn != 0 {
			for _, text := range scriptStatements(e, open[r.Txn] != "") {
				_ = s.run(name, text) // SAVE records the result
			}
		}
		if e.Fault != "" {
			s.say(fmt.Sprintf("Fault %s: %s. The client is told: %s.",
				e.Fault, faultText(e.Fault), r.Err.Message))
		}
		open[r.Txn] = name
		if !r.InTxn && e.Kind != Waits {
			delete(open, r.Txn)
		}
	}
}

// scriptStatements returns the statements of an event. A script has no pipelines and no faults, so BEGIN,
// COMMIT and ROLLBACK have their effects.
func scriptStatements(e Event, isOpen bool) (texts []string) {
	r, statements := e.Request, e.statements()
	aborts := e.Fault != "" && !strings.HasSuffix(e.Fault, "-committed")
	hasBegin := slices.ContainsFunc(statements, func(st *gate.Statement) bool {
		return st.Kind == statement.Begin
	})
	if !isOpen && !hasBegin && (r.InTxn || aborts) {
		texts, isOpen = append(texts, "BEGIN"), true
	}
	for _, st := range statements {
		isOpen = (isOpen || st.Kind == statement.Begin) && (aborts || !st.EndsTxn())
		if !aborts || !st.EndsTxn() {
			texts = append(texts, st.SQL(types.Value.Literal))
		}
	}
	switch {
	case !isOpen || r.InTxn || e.Kind == Waits:
	case r.Err != nil && (aborts || e.Fault == ""):
		texts = append(texts, "ROLLBACK")
	default:
		texts = append(texts, "COMMIT")
	}
	return texts
}

package statement

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/encoding"

	"conclave/sql/parse"
	"conclave/util/text/textfile"
)

// Script reads a .sql file as psql does. It obeys \connect, skips the harmless commands of psql, and
// fails at the others. The data of a COPY FROM STDIN starts on the next line, and ends at a line with `\.`.
type Script struct {
	// session is nil while the script is read without running it.
	session Session

	name, text string
	at         int // the offset of what has not been read
	// While other statements may follow a COPY on its line, text[dataStart:dataEnd] is its data.
	// Otherwise both are len(text).
	dataStart, dataEnd int
	counted, breaks    int // text[:counted] has that many line breaks
	notes              []string
	database           string // of the latest \connect that has named one
	connectPlace       string // the file and the line of the first \connect, or ""
}

// NewScript returns a reader of a file's contents. A byte order mark selects UTF-16, which
// PowerShell writes for `pg_dump > file`.
func NewScript(name, text string) *Script {
	text = string(textfile.DecodeAs([]byte(text), encoding.Nop))
	// With the line ends of the old Mac OS, a command of psql would take the rest of the file.
	if !strings.Contains(text, "\n") {
		text = strings.ReplaceAll(text, "\r", "\n")
	}
	return &Script{name: name, text: text, dataStart: len(text), dataEnd: len(text)}
}

// Session is where a script runs.
type Session interface {
	// Exec runs a statement. data is that of a COPY FROM STDIN.
	Exec(st Statement, data string) error
	// HasEscapes reports whether standard_conforming_strings is off.
	HasEscapes() bool
	// InBlock reports whether a transaction block is open.
	InBlock() bool
}

// Connector is a Session that can change its database. In any other, \connect is an error.
type Connector interface {
	// Connect replaces the connection with a new one to a database, or to the current one if that is "".
	Connect(database string) error
}

// Run runs the statements one at a time, and stops at the first error. An error names the file and
// the line.
func (s *Script) Run(session Session) error {
	if strings.HasPrefix(s.text, "PGDMP") {
		return fmt.Errorf("%s is an archive of pg_dump: convert it with pg_restore -f", s.name)
	}
	if bad := textfile.Check([]byte(s.text)); bad != nil {
		return fmt.Errorf("%s:%d: %s", s.name, bad.Line, bad.Message())
	}
	if _, canConnect := session.(Connector); !canConnect {
		if err := s.checkHasNoConnect(); err != nil {
			return err
		}
	}
	s.session = session
	for {
		st, ok, err := s.next(session.HasEscapes())
		switch {
		case err != nil:
			return err
		case !ok && session.InBlock():
			return fmt.Errorf("%s: the file ends inside a transaction: add COMMIT", s.name)
		case !ok:
			return nil
		}
		data := ""
		if st.Kind == CopyIn {
			data = s.cutCopyData()
		}
		if err := session.Exec(st, data); err != nil {
			return fmt.Errorf("%s: %w", s.place(st.Offset), err)
		}
	}
}

// checkHasNoConnect returns an error if the script has a \connect. It runs nothing, because the CREATE DATABASE
// before that command would leave a database on the user's server.
func (s *Script) checkHasNoConnect() error {
	ahead := *s
	for range ahead.statements {
	}
	if ahead.connectPlace == "" {
		return nil
	}
	return fmt.Errorf(`%s: \connect does not work with --upstream, so nothing in the file was run: `+
		"run pg_dump without -C, or run the file with psql -f", ahead.connectPlace)
}

// Notes reads the script without running it, and returns a note for each command of psql that Run
// would skip.
func (s *Script) Notes() []string {
	for range s.statements {
	}
	return s.notes
}

// Database reads the script without running it. If the script creates all its tables after a \connect, as
// pg_dump -C does, it returns the database in which it ends. Otherwise it returns "".
func (s *Script) Database() string {
	for st := range s.statements {
		if s.database == "" && st.Kind == DDL {
			w := words{scanner: parse.NewScanner(st.Text, false)}
			if w.skipPast("TABLE") {
				return ""
			}
		}
	}
	return s.database
}

// statements yields the statements without running them. It stops at an error, which Run reports.
func (s *Script) statements(yield func(Statement) bool) {
	for st, ok, _ := s.next(false); ok && yield(st); st, ok, _ = s.next(false) {
		if st.Kind == CopyIn {
			s.cutCopyData()
		}
	}
}

// next returns the next statement, or false at the end of the file or after an error.
func (s *Script) next(hasEscapes bool) (Statement, bool, error) {
	for s.at < len(s.text) {
		st, end, ok := Next(s.text[:s.dataStart], s.at, hasEscapes)
		if !ok { // continue after the data of a COPY, if there is any
			s.at = s.dataEnd
			s.dataStart, s.dataEnd = len(s.text), len(s.text)
			continue
		}
		i := commandOffset(st.Text, hasEscapes)
		if i < 0 {
			s.at = end
			return st, true, nil
		}
		start := st.Offset + i
		command, n := readCommand(s.text[start:])
		if err := s.handleCommand(command, start); err != nil {
			return st, false, fmt.Errorf("%s: %w", s.place(start), err)
		}
		if i == 0 {
			s.at = start + n
		} else { // the statement goes on after it
			s.text = s.text[:start] + strings.Repeat(" ", n) + s.text[start+n:]
		}
	}
	return Statement{}, false, nil
}

// commandOffset returns the offset of the first backslash outside quotes and comments, or -1.
func commandOffset(text string, hasEscapes bool) int {
	if !strings.Contains(text, `\`) {
		return -1
	}
	for t := range parse.Scan(text, hasEscapes) {
		if t.IsSign(`\`) {
			return t.Offset
		}
	}
	return -1
}

// handleCommand obeys, skips or refuses the command of psql at an offset.
func (s *Script) handleCommand(c command, offset int) error {
	switch {
	case c.isConnect():
		s.connectPlace = cmp.Or(s.connectPlace, s.place(offset))
		return s.connect(c)
	case !slices.Contains(harmlessCommands, c.name):
		return errNeedsPsql(c)
	case c.disablesAutocommit():
		return errors.New("AUTOCOMMIT cannot be turned off: write BEGIN and COMMIT, or run the file with psql -f")
	case !strings.HasSuffix(c.name, "restrict"): // pg_dump writes those, not the user
		s.notes = append(s.notes, s.place(offset)+": skipped the psql command "+c.name)
	}
	return nil
}

func errNeedsPsql(c command) error {
	return fmt.Errorf("%.40s is a command of psql: run the file with psql -f", c.name)
}

func (s *Script) connect(c command) error {
	database, ok := c.database()
	connector, canConnect := s.session.(Connector)
	switch {
	case s.session == nil:
		s.database = cmp.Or(database, s.database)
		return nil
	case !canConnect:
		return errNeedsPsql(c)
	case !ok:
		return fmt.Errorf("%s takes only the name of a database here: write that, or run the file with psql -f", c.name)
	case s.session.InBlock():
		return fmt.Errorf("%s would roll back the open transaction: add COMMIT before it", c.name)
	}
	return connector.Connect(database)
}

// cutCopyData returns the data of the COPY that has just been read.
func (s *Script) cutCopyData() string {
	if s.dataStart == len(s.text) { // it is the first COPY on its line
		_, rest, _ := strings.Cut(s.text[s.at:], "\n")
		s.dataStart = len(s.text) - len(rest)
		s.dataEnd = s.dataStart
	}
	start := s.dataEnd
	for line := range strings.Lines(s.text[start:]) {
		s.dataEnd += len(line)
		if strings.TrimSpace(line) == `\.` {
			return s.text[start : s.dataEnd-len(line)]
		}
	}
	return s.text[start:]
}

// place returns the file and the line of an offset.
func (s *Script) place(offset int) string {
	if offset < s.counted {
		s.counted, s.breaks = 0, 0
	}
	s.breaks += strings.Count(s.text[s.counted:offset], "\n")
	s.counted = offset
	return fmt.Sprintf("%s:%d", s.name, s.breaks+1)
}

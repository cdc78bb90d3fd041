package statement

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"conclave/sql/parse"
)

// harmlessCommands are the commands of psql that change no data.
var harmlessCommands = strings.Fields(`\restrict \unrestrict \set \unset \c \connect \echo \qecho
\warn \timing \pset \encoding \x \t \a \conninfo \d \dt \di \ds \dn \l`)

// Script reads a .sql file as psql does. It skips the harmless commands of psql, and fails at the
// others. The data of a COPY FROM STDIN starts on the next line, and ends at a line with `\.`.
type Script struct {
	// RefusesConnect makes \connect an error. On a real server, skipping it would run the rest of
	// the file in the wrong database.
	RefusesConnect bool

	name, text string
	at         int // the offset of what has not been read
	// While other statements may follow a COPY on its line, text[dataStart:dataEnd] is its data.
	// Otherwise both are len(text).
	dataStart, dataEnd int
	counted, breaks    int // text[:counted] has that many line breaks
	notes              []string
}

// NewScript returns a reader of a file's contents. A byte order mark selects UTF-16, which
// PowerShell writes for `pg_dump > file`.
func NewScript(name, text string) *Script {
	text, _, _ = transform.String(unicode.BOMOverride(transform.Nop), text) // never fails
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

// Run runs the statements one at a time, and stops at the first error. An error names the file and
// the line.
func (s *Script) Run(session Session) error {
	if strings.HasPrefix(s.text, "PGDMP") {
		return fmt.Errorf("%s is an archive of pg_dump: convert it with pg_restore -f", s.name)
	}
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

// Notes reads the script without running it, and returns a note for each command of psql that Run
// would skip.
func (s *Script) Notes() []string {
	for range s.statements {
	}
	return s.notes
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
		line, _, _ := strings.Cut(s.text[start:], "\n")
		if err := s.skipCommand(strings.Fields(line)[0], start); err != nil {
			return st, false, err
		}
		if i == 0 {
			s.at = start + len(line)
		} else { // the statement goes on after it
			s.text = s.text[:start] + strings.Repeat(" ", len(line)) + s.text[start+len(line):]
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

// skipCommand returns an error unless a command of psql can be skipped.
func (s *Script) skipCommand(command string, offset int) error {
	isConnect := command == `\c` || command == `\connect`
	switch {
	case !slices.Contains(harmlessCommands, command), isConnect && s.RefusesConnect:
		return fmt.Errorf("%s: %.40s is a command of psql: run the file with psql -f",
			s.place(offset), command)
	case isConnect:
		s.notes = append(s.notes, s.place(offset)+": skipped the psql command "+command+", so the later "+
			"statements run in the default database, conclave. Connect to that database to find their tables")
	case !strings.HasSuffix(command, "restrict"): // pg_dump writes those, not the user
		s.notes = append(s.notes, s.place(offset)+": skipped the psql command "+command)
	}
	return nil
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

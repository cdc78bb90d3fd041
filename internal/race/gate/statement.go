package gate

import (
	"iter"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/pgvalue"
	"conclave/internal/server/statement"
	"conclave/internal/sql/parse"
	"conclave/internal/sql/types"
)

// maxKeptRows is the number of rows that are kept of a result.
const maxKeptRows = 3

// Error is the error of a statement.
type Error struct{ Code, Message string }

// Statement is a statement with its parameters and its result.
type Statement struct {
	statement.Statement
	Tag      string          // the command tag, such as UPDATE 1
	Rows     [][]types.Value // the first few
	RowCount int
	Err      *Error // or nil

	ReadsUnlocked bool // it may write, and read more than the rows that it locks
	IsIndirect    bool // it names a view or a function of the database

	prepared *prepared
	bind     *pgproto3.Bind // nil in a simple query
}

// prepared is a statement with the OIDs of its types, as far as the messages have named them.
type prepared struct {
	statement.Statement
	paramTypes, columnTypes []uint32
	columnNames             []string
}

func (st *Statement) addRow(body []byte) {
	st.RowCount++
	var m pgproto3.DataRow
	if st.RowCount > maxKeptRows || m.Decode(body) != nil {
		return
	}
	var formats []int16
	if st.bind != nil {
		formats = st.bind.ResultFormatCodes
	}
	st.Rows = append(st.Rows, pgvalue.DecodeFields(m.Values, formats, st.prepared.columnTypes))
}

// tokens yields each token of the statement with its source text.
func (st *Statement) tokens() iter.Seq2[parse.Token, string] {
	return func(yield func(parse.Token, string) bool) {
		scanner := parse.NewScanner(st.Text, false)
		for t, ok := scanner.Next(); ok && yield(t, st.Text[t.Offset:scanner.Offset()]); {
			t, ok = scanner.Next()
		}
	}
}

// Names yields the keywords and names of the statement, in lower case unless they are quoted.
func (st *Statement) Names() iter.Seq[string] {
	return func(yield func(string) bool) {
		for t := range st.tokens() {
			if (t.Class == parse.QuotedName || t.Class == parse.Word) && !yield(nameOf(t)) {
				return
			}
		}
	}
}

// nameOf returns the text of a token, in lower case if it is a word.
func nameOf(t parse.Token) string {
	if t.Class == parse.Word {
		return strings.ToLower(t.Text)
	}
	return t.Text
}

// SQL returns the statement with its parameters written in. literal formats each.
func (st *Statement) SQL(literal func(types.Value) string) string {
	if st.bind == nil || len(st.bind.Parameters) == 0 {
		return st.Text
	}
	args := pgvalue.DecodeFields(st.bind.Parameters, st.bind.ParameterFormatCodes, st.prepared.paramTypes)
	var b strings.Builder
	copied := 0
	for t, source := range st.tokens() {
		if n, err := strconv.Atoi(source[1:]); source[0] == '$' && err == nil && n > 0 && n <= len(args) {
			b.WriteString(st.Text[copied:t.Offset])
			text := literal(args[n-1])
			if strings.HasPrefix(text, "-") { // after a minus sign, it would start a comment
				text = "(" + text + ")"
			}
			b.WriteString(text)
			copied = t.Offset + len(source)
		}
	}
	return b.String() + st.Text[copied:]
}

// Shape returns the statement without what may differ between two runs of one program: literals,
// comments, the digits in names, and the name of a savepoint or a prepared statement.
func (st *Statement) Shape() string {
	var b strings.Builder
	for t, source := range st.tokens() {
		isName := t.Class == parse.Word || t.Class == parse.QuotedName
		switch {
		case isName && st.Name != "" && strings.EqualFold(t.Text, st.Name):
		case t.IsSign("-"), t.IsWord("TRUE"), t.IsWord("FALSE"):
		case isName || t.Class == parse.Sign:
			b.WriteString(strings.Map(dropDigit, source))
			b.WriteByte(' ')
		}
	}
	return b.String()
}

func dropDigit(r rune) rune {
	if '0' <= r && r <= '9' {
		return -1
	}
	return r
}

// IsAdvisory reports whether a name is that of a function for advisory locks.
func IsAdvisory(name string) bool {
	return strings.HasPrefix(name, "pg_") && strings.Contains(name, "_advisory_")
}

// usesData reports whether the statement can read, write or lock anything but the system catalog.
func (st *Statement) usesData(catalog Catalog) bool {
	if !st.IsRead() && st.Kind != statement.Other {
		return st.MayWrite() || st.Kind == statement.DDL
	}
	readsTable, readsCatalog, previous := false, false, ""
	for name := range st.Names() {
		switch {
		case !st.IsRead():
			return name == "lock" || name == "commit" || name == "rollback" || name == "refresh"
		case catalog.Indirect[name], IsAdvisory(name), name == "nextval", name == "setval", name == "fetch",
			name == "pg_temp", name == "insert", name == "update", name == "delete":
			return true
		case previous == "from", previous == "join", previous == "table", previous == "copy":
			readsTable = true
			readsCatalog = readsCatalog || strings.HasPrefix(name, "pg_") || name == "information_schema"
		}
		previous = name
	}
	return readsTable && (!readsCatalog || st.countSources(catalog) > 0)
}

// affectsTxn reports whether a statement that is no step still belongs on a timeline.
func (st *Statement) affectsTxn() bool {
	return st.Kind == statement.Begin || st.UsesSavepoint() ||
		st.Kind == statement.Other && strings.HasPrefix(strings.ToUpper(st.Text), "SET")
}

// HasLockingClause reports whether the statement has FOR UPDATE, FOR SHARE or one of their variants.
func (st *Statement) HasLockingClause() bool { return st.countLockingClauses() > 0 }

func (st *Statement) countLockingClauses() (n int) {
	previous := ""
	for name := range st.Names() {
		if (previous == "for" || previous == "key") && (name == "update" || name == "share") {
			n++
		}
		previous = name
	}
	return n
}

// MayLock reports whether the statement can take a lock that makes a writer wait.
func (st *Statement) MayLock() bool { return st.Kind != statement.Query || st.HasLockingClause() }

// Changed returns the number of rows that an INSERT, UPDATE, DELETE or MERGE has changed. ok is false
// for any other statement, and after an error.
func (st *Statement) Changed() (rows int, ok bool) {
	switch word, _, _ := strings.Cut(st.Tag, " "); word {
	case "INSERT", "UPDATE", "DELETE", "MERGE":
		rows, err := strconv.Atoi(st.Tag[strings.LastIndexByte(st.Tag, ' ')+1:])
		return rows, err == nil && st.Err == nil
	}
	return 0, false
}

package fault

import (
	"hash/maphash"
	"slices"
	"strconv"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/types"
	"conclave/util/text/lazy"
)

// Bounds on what the log keeps of a statement after its transaction has ended.
const (
	maxLoggedText  = 400
	maxLoggedArgs  = 20
	maxLoggedValue = 80
)

// maxWholeSize is the size of the largest statement that is kept whole until then.
const maxWholeSize = 64 << 10

// Effect classifies a statement for fault injection and for the detection of duplicates.
type Effect uint8

// The effects of statements.
const (
	Read Effect = iota
	Insert
	Write   // any other statement that changes rows
	DDL     // includes TRUNCATE
	Control // is only listed, as SET TRANSACTION is
	Call    // may have changed rows without saying so, as in a function; see Txn.MarkWritten
)

// Statement is a SQL statement that a client has sent.
type Statement struct {
	Text    string        // "" for a part of another statement, which is not listed
	Args    []types.Value // must not be changed afterwards
	Effect  Effect
	Rows    int     // how many it changed or returned
	Serials []int64 // see the function Serials
	// Prepared is the text of the statement that an EXECUTE runs, and otherwise nil.
	Prepared *string
	// Written is nil unless the back end has recorded the rows; see Txn.WantsRows.
	Written *RowValues
}

type loggedStatement struct {
	Statement
	isWrite  bool // it has changed rows
	isUndone bool // by ROLLBACK TO
	// digest is the hash of the whole statement if it was too large to keep, and otherwise 0.
	digest uint64
	// failure is the SQLSTATE with which the statement has failed, or "".
	failure string
}

func newLogged(st Statement) loggedStatement {
	s := loggedStatement{Statement: st}
	s.isWrite = (st.Effect == Insert || st.Effect == Write) && st.Rows > 0
	size := len(st.Text)
	for i := range st.Args {
		size += len(st.Args[i].S) + 32
	}
	if size > maxWholeSize {
		var h maphash.Hash
		h.SetSeed(hashSeed)
		h.WriteString(st.Text)
		for _, v := range st.Args {
			maphash.WriteComparable(&h, v)
		}
		s.digest = h.Sum64()
		s.shorten()
	}
	return s
}

// shorten cuts a long text and long arguments.
func (s *loggedStatement) shorten() {
	if len(s.Text) > maxLoggedText { // an ORM's list of columns says less than its WHERE
		const gap, kept = " ... ", (maxLoggedText - len(" ... ")) / 2
		s.Text = strings.ToValidUTF8(s.Text[:kept]+gap+s.Text[len(s.Text)-kept:], "")
	}
	isLong := func(v types.Value) bool { return len(v.S) > maxLoggedValue }
	if len(s.Args) <= maxLoggedArgs && !slices.ContainsFunc(s.Args, isLong) {
		return
	}
	s.Args = slices.Clone(s.Args[:min(len(s.Args), maxLoggedArgs)])
	for i, v := range s.Args {
		if isLong(v) {
			s.Args[i] = types.OfText(Abbreviate(v.String(), maxLoggedValue))
		}
	}
}

// shape returns the statement without its constants.
func (s loggedStatement) shape() string { return termsOf(&s.Statement).shape() }

// Abbreviate cuts s after limit bytes.
func Abbreviate(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	return strings.ToValidUTF8(s[:limit], "") + "..."
}

// String returns the statement on one line, with its parameters.
func (s loggedStatement) String() string {
	text := oneLine(s.Text)
	separator := "  -- "
	for i, v := range s.Args {
		text += separator + "$" + strconv.Itoa(i+1) + " = " + v.Literal()
		separator = ", "
	}
	return text
}

// oneLine joins the lines of a statement. A line comment, which would then seem to include the rest,
// becomes a block comment.
func oneLine(text string) string {
	var b strings.Builder
	end := 0
	for t, source := range parse.Scan(text, false) {
		b.WriteString(lineComment().ReplaceAllString(text[end:t.Offset], "/* $1 */ "))
		end = t.Offset + len(source)
		b.WriteString(source)
	}
	return strings.Join(strings.Fields(b.String()+text[end:]), " ")
}

var lineComment = lazy.Regexp(`--(.*)\n`)

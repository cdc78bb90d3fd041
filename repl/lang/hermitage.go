package lang

import (
	"cmp"
	"slices"
	"strings"

	"conclave/util/text/kvtext"
	"conclave/util/text/lazy"
)

// Published isolation tests, such as Hermitage, name the session in a trailing comment:
//
//	begin; set transaction isolation level read committed; -- T1
//	update test set value = 11 where id = 1; -- T1, BLOCKS
//
// A comment selects a session only if its first word has been declared as one.

// hermitageBegin matches the line that starts a session in the Hermitage tests for PostgreSQL and
// MySQL.
var hermitageBegin = lazy.Regexp(`^\s*(?:begin; set transaction isolation level [a-z ]+;|` +
	`set session transaction isolation level [a-z ]+; begin;)\s*-- T\d\s*$`)

// commentSessions is the set of sessions that a comment can name.
type commentSessions struct {
	names  []string
	listed bool // set by the line `-- sessions: T1 T2`; no other line then adds a name
}

// assign gives a line's statements to the session named in its comment. A Hermitage begin line
// declares its session, and becomes pessimistic like the databases that the tests were written for.
func (cs *commentSessions) assign(stmts []Statement, line, comment string) {
	comment = kvtext.TabsAsSpaces(comment)
	words := strings.FieldsFunc(comment[len("--"):], func(r rune) bool {
		return !isNameRune(r, false)
	})
	if len(stmts) == 0 && strings.HasPrefix(comment, "-- sessions:") {
		cs.names, cs.listed = words[1:], true
		return
	}
	opens := !cs.listed && hermitageBegin().MatchString(kvtext.TabsAsSpaces(line))
	if opens && !slices.Contains(cs.names, words[0]) {
		cs.names = append(cs.names, words[0])
	}
	if len(words) == 0 || !slices.Contains(cs.names, words[0]) || !ValidName(words[0]) {
		return
	}
	for i := range stmts {
		st := &stmts[i]
		if _, begins := st.Node.(Begin); begins && opens {
			st.Node = Begin{Mode: Pessimistic, Order: []BeginOption{BeginMode}}
		}
		st.Session = cmp.Or(st.Session, words[0])
	}
}

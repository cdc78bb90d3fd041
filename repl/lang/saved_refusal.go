package lang

import (
	"cmp"
	"strings"

	"conclave/engine/errcode"
	"conclave/util/text/lazy"
)

// A session must know that a saved run records a refusal before it runs the statement, so the
// parser copies the error code from the expectation to the statement.

type refusalField = RefusalField

func (st *Statement) setRefusal(r *Refusal) {
	st.refusalField = WithRefusal(st.refusalField, r)
}

// uncommentedRefusal matches the refusal that was saved with the code TYPE before SAVE wrote
// extension.RefusalComment: current_setting with two arguments, in a schema.
var uncommentedRefusal = lazy.Regexp(
	`(?i)^(\S+: )?(CREATE|ALTER) .*current_setting *\([^()]*,.* => ERROR TYPE`)

// refusalMarker marks the refused statements of a saved run.
type refusalMarker struct {
	current string // the session of the latest USE
	// waiting has, by session, the Refusal of a SQL statement that waits. SAVE writes its final
	// result as an EXPECT on a later line, which completes or clears the Refusal.
	waiting map[string]*Refusal
}

// markLine takes the statements of the next line.
func (m *refusalMarker) markLine(stmts []Statement, line string) {
	for i, st := range stmts {
		if use, isUse := st.Node.(Use); isUse {
			m.current = use.Session
		}
		session := cmp.Or(st.Session, m.current, "main")
		expected := soleExpectation(st.Node)
		code := refusalCode(expected, line)
		switch {
		case expected == nil:
		case !st.Arrow:
			if refusal := m.waiting[session]; refusal != nil {
				*refusal = Refusal{Code: code, IsAfterWait: code != ""}
				delete(m.waiting, session)
			}
		case code != "":
			stmts[i-1].setRefusal(&Refusal{Code: code})
		case expected == Expectation(WordWaiting) && TreeOf(stmts[i-1].Node) != nil:
			if m.waiting == nil {
				m.waiting = map[string]*Refusal{}
			}
			m.waiting[session] = &Refusal{IsAfterWait: true}
			stmts[i-1].setRefusal(m.waiting[session])
		}
	}
}

// refusalCode returns the error code of an expectation on a line if that is a refusal, or else "".
func refusalCode(expected Expectation, line string) string {
	code, isError := expected.(ExpectError)
	if !isError {
		return ""
	}
	hasComment := strings.HasSuffix(strings.TrimSpace(line), RefusalComment)
	isRefusedType := string(code) == errcode.Type && (hasComment || uncommentedRefusal().MatchString(line))
	if isRefusedType || IsRefusalCode(string(code)) {
		return string(code)
	}
	return ""
}

// soleExpectation returns the alternative of an EXPECT that has exactly one, or nil.
func soleExpectation(st Stmt) Expectation {
	if expect, _ := st.(Expect); len(expect.Alternatives) == 1 {
		return expect.Alternatives[0]
	}
	return nil
}

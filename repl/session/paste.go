package session

import (
	"cmp"

	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// During a paste the user cannot react to an error. So a paste stops before a COMMIT or PREPARE of a
// transaction that lacks a write, and after a BEGIN that has failed, because the writes after that would
// autocommit. A paste with a syntax error does not get here, unless it is a transcript: package input refuses it.

// notPasted is the ID of the paste of a line that was typed.
const notPasted = 0

// pasteState is the state of the paste to which the current line belongs.
type pasteState struct {
	id int
	// failedBegin is the session whose BEGIN has failed or was skipped, or "". An EXPECT may yet match its error.
	failedBegin string
	stopReason  string // "" until the paste stops
	notRun      []lang.Statement
}

// SetPaste says to which paste the following lines belong. Each paste has its own ID, which is not 0.
func (t Tooling) SetPaste(id int) {
	if t.sessions.paste.id != id {
		t.sessions.paste = pasteState{id: id}
	}
}

// HasPasteStopped reports whether Line will run no more of the current paste.
func (t Tooling) HasPasteStopped() bool { return t.sessions.paste.stopReason != "" }

// stopsBefore reports whether the paste ends before st.
func (p *pasteState) stopsBefore(s *Sessions, st *lang.Statement) bool {
	if p.id == notPasted || p.stopReason != "" {
		return p.stopReason != ""
	}
	switch st.Node.(type) {
	case lang.Expect:
		return false
	case lang.Commit, lang.Prepare:
		c := s.clients.find(cmp.Or(st.Session, s.clients.current.Name))
		if c != nil && c.canCommit() && len(c.missing.now) > 0 {
			p.stopReason = s.reminder(c)
		}
	}
	if p.failedBegin != "" {
		p.stopReason = "Its BEGIN has started no transaction."
	}
	return p.stopReason != ""
}

// trackFailed notes a BEGIN among statements that have failed or were skipped.
func (p *pasteState) trackFailed(cs *clientSet, stmts []lang.Statement) {
	for _, st := range stmts {
		if p.id != notPasted && isMeantAsBegin(st.Node) {
			p.failedBegin = cmp.Or(st.Session, cs.current.Name)
		}
	}
}

// isMeantAsBegin reports whether st is a BEGIN, even one that did not parse, as it can in a transcript.
func isMeantAsBegin(st lang.Stmt) bool {
	if bad, isInvalid := st.(lang.Invalid); isInvalid {
		return intendedKeyword(bad.Err) == "BEGIN"
	}
	_, isBegin := st.(lang.Begin)
	return isBegin
}

// leaveOut adds statements to those that the stopped paste has not run, and returns a report on all of them.
func (p *pasteState) leaveOut(stmts []lang.Statement) string {
	const maxListed = 3
	for _, st := range stmts {
		if bad, isInvalid := st.Node.(lang.Invalid); !st.Arrow && (!isInvalid || bad.Err.Answer == "") {
			p.notRun = append(p.notRun, st)
		}
	}
	list := phrase.Clip(lang.InOneLine(p.notRun[:min(len(p.notRun), maxListed)]))
	if more := len(p.notRun) - maxListed; more > 0 {
		list += ", and " + phrase.Count(more, "more statement")
	}
	return "the paste stopped, and did not run " + list + ". " + p.stopReason
}

package drive

import (
	"slices"

	"conclave/repl/lang"
	"conclave/repl/session"
)

// pasteFailures counts the statements of a paste that have failed, unless the paste expects that.
type pasteFailures struct {
	count int
	// openSessions has the sessions whose last result is counted, and may yet be matched by an EXPECT.
	openSessions []string
}

// track follows a result of the paste. It copies the list, which undo entries share.
func (f *pasteFailures) track(r *session.Result) {
	isExpect := isA[lang.Expect](r.Stmt)
	keepsLastResult := isNarration(r.Stmt) || isA[lang.Use](r.Stmt)
	if keepsLastResult && !isExpect && r.Error == nil {
		return
	}
	at := slices.Index(f.openSessions, r.Session)
	if at >= 0 {
		f.openSessions = slices.Delete(slices.Clone(f.openSessions), at, at+1)
	}
	switch {
	case isExpect && r.Error == nil && at >= 0:
		f.count--
	case isExpect && r.Error != nil:
		f.count++
	case r.Error != nil:
		f.count++
		f.openSessions = append(slices.Clip(f.openSessions), r.Session)
	}
}

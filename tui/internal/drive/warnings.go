package drive

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/session/prompt"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// warningLog has the warnings of the latest typed line, paste or script step.
type warningLog struct {
	latest     []shownWarning // oldest first
	numEarlier int            // the warnings before those
	pasteStop  string         // why the paste has stopped, or ""
	failures   pasteFailures
}

type shownWarning struct{ statement, message string }

// add keeps the warnings of a result. It copies the list, which undo entries share.
func (l *warningLog) add(r *session.Result) {
	for _, w := range r.Warnings {
		all := append(slices.Clip(l.latest), shownWarning{r.Statement, lang.Escape(w.Message)})
		l.latest = lastN(all, scene.MaxWarnings)
		l.numEarlier += len(all) - len(l.latest)
	}
}

// trackWarnings records the warnings and the fix of a result. A schedule's analysis shows its own.
func (d *Driver) trackWarnings(r *session.Result) {
	if isBackOrNewCluster(r) {
		d.warnings = warningLog{}
	}
	if !isScheduleAnalysis(r) && !scene.HasWarningsInReport(r) {
		d.warnings.add(r)
	}
	if d.isPasting {
		d.warnings.failures.track(r)
	}
	d.fix = prompt.FixAfter(d.fix, r)
	d.suggestion = cmp.Or(r.Suggestion, d.suggestion)
}

// inheritWarnings adds to a resumed result the warnings that came with its wait, which has no row.
func (d *Driver) inheritWarnings(r *session.Result) {
	for _, earlier := range slices.Backward(d.recentResults) {
		if r.Resumed && earlier.Session == r.Session && earlier.Status == session.Waiting {
			r.Warnings = slices.Concat(earlier.Warnings, r.Warnings)
			return
		}
	}
}

// beginLine prepares for a line of the user. paste is as in Line. The lines of a paste show their
// warnings together, because the user sees only the screen after the last one.
func (d *Driver) beginLine(paste int) {
	if paste == 0 || paste != d.paste {
		d.warnings = warningLog{}
		// The line in flight, which may have yet to finish, is no part of a new paste.
		d.sess.Tooling().SetPaste(0)
	}
	d.paste = paste
}

// RefusePaste notes the statements of a paste that does not run, so that a COMMIT can warn of its writes.
func (p Player) RefusePaste(stmts []lang.Statement) {
	p.d.sess.Tooling().RefusePaste(stmts)
	p.d.fix = ""
	p.d.version++
}

// enterPasted runs a line of a paste at once, unless the paste has stopped.
func (d *Driver) enterPasted(stmts []lang.Statement) (skipped string) {
	d.sess.Tooling().SetPaste(d.paste)
	d.isPasting = d.paste != 0
	skipped = d.runLineAtOnce(stmts)
	d.isPasting = false
	if !d.sess.Tooling().HasPasteStopped() {
		return skipped
	}
	d.warnings.pasteStop = lang.Escape(skipped)
	d.version++
	return ""
}

// addWarnings adds the warnings and the fix to a scene that has its alarms.
func (b *sceneBuilder) addWarnings(s *scene.Scene) {
	d := b.driver
	var list []string
	if n := d.warnings.numEarlier; n > 0 {
		list = append(list, "not shown: "+phrase.Count(n, "earlier warning"))
	}
	for _, w := range d.warnings.latest {
		last := lastN(d.recentResults, 1)
		switch {
		case len(s.Alarms) > 0 && strings.HasPrefix(w.message, s.Alarms[0].Words):
			// The divider has its first sentence.
			if rest := strings.TrimSpace(w.message[len(s.Alarms[0].Words):]); rest != "" {
				list = append(list, rest)
			}
		case len(last) == 1 && last[0].Statement == w.statement:
			list = append(list, w.message)
		default:
			list = append(list, d.shortStatement(w.statement)+": "+w.message)
		}
	}
	if n := d.warnings.failures.count; n > 0 {
		list = append(list, phrase.Count(n, "statement")+" of the paste failed: @ lists all results")
	}
	if report := d.differenceReport(); report != "" {
		list = append(list, report)
	}
	if d.stopAdvice != "" {
		list = append(list, d.stopAdvice)
	} else if d.warnings.pasteStop != "" {
		list = append(list, d.warnings.pasteStop)
	} else if _, reminder := d.sess.Tooling().IncompleteTxn(); reminder != "" {
		list = append(list, lang.Escape(reminder))
	}
	facts := &s.Step.Facts
	facts.Warnings = list
	if d.fix == d.suggestion {
		facts.Suggestion = d.fix
	} else {
		facts.Fix = lang.Escape(d.fix)
	}
	if hasScriptEnded := d.Ended() || d.failed != nil; hasScriptEnded && !d.intervened {
		facts.Hint = lang.Escape(d.sess.Tooling().PlacementHint())
		facts.AdvisedCluster = lang.Escape(d.sess.Tooling().AdvisedCluster())
	}
}

// hasReminder reports whether r is a failed write, whose advice the warnings give.
func (b *sceneBuilder) hasReminder(r *session.Result) bool {
	isWrite := hasTrait(r.Stmt, lang.Alters) || isA[lang.Invalid](r.Stmt)
	if !isWrite || r.Error == nil || r.Error.Code == errcode.Busy {
		return false
	}
	txn, _ := b.driver.sess.Tooling().IncompleteTxn()
	return txn != "" && txn == r.Txn
}

// incompleteCommit returns the verdict on a transaction that has committed without a write, or "".
func (b *sceneBuilder) incompleteCommit(a *why.Account) string {
	if a.State != txntrace.Committed {
		return ""
	}
	return b.driver.sess.Tooling().IncompleteCommit(a.Txn)
}

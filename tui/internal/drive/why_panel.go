package drive

import (
	"slices"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/focus"
	"conclave/tui/internal/scene"
)

// The answer of WHY is shown in the picture's place, as a table is. Unlike a table it explains itself, so
// it needs neither the next caption nor an announcement.

func isWhyResult(r *session.Result) bool { return isA[lang.Why](r.Stmt) }

// closeEarlierWhy closes the answer of WHY, unless the current key press has asked for it.
func (d *Driver) closeEarlierWhy() {
	if d.needsNewStep && slices.ContainsFunc(d.tables, isWhyResult) {
		d.closeTables()
	}
}

// omitSummaryShownByWhy removes the summary of an account from the alarms and the caption, if an answer of
// WHY begins with it. An announcement shrinks to its ending, such as "T4 IN DOUBT".
func (b *sceneBuilder) omitSummaryShownByWhy(s *scene.Scene) {
	for _, r := range b.driver.tables {
		txn := focus.ParseTxn(r.Subject)
		if !isWhyResult(r) || txn == 0 {
			continue
		}
		if alarm := announcementIn(s.Alarms, txn); alarm != nil {
			*alarm = b.shortAlarm(*alarm)
		}
		if facts := &s.Step.Facts; facts.IsCaptionOfAccount && facts.Account.Txn == txn {
			facts.IsCaptionOfAccount = false
			s.Caption = []string{offScriptCaption}
		}
	}
}

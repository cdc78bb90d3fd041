package drive

import (
	"slices"

	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// After a typed SPREAD, the commit whose keys it has divided plays again. That is a revisit (revisit.go), whose
// present is the run after the SPREAD. The undo entries before the SPREAD have the old ranges, so the commit
// first runs at once on the new ones, which gives the revisit an entry to start from.

// hasJustSpread reports whether the latest statement was a SPREAD that has succeeded.
func (d *Driver) hasJustSpread() bool {
	last := lastN(d.recentResults, 1)
	return len(last) == 1 && isA[lang.Spread](last[0].Stmt) && last[0].Error == nil && isA[lang.Spread](d.lastTyped.st.Node)
}

// playSpreadCommit starts to play the commit of a SPREAD that has just succeeded.
func (p Player) playSpreadCommit() error {
	d := p.d
	// The web page stores nothing during a revisit, so a reload would undo the SPREAD.
	if page := webpage.Current; page != nil {
		page.StoreWork()
	}
	commit := d.sess.Tooling().SpreadCommit()
	afterSpread, results := d.Place(), d.resultQueue
	// The dashboard collects its results from this queue, and has had the commit's already.
	defer func() { d.resultQueue = results }()
	if err := d.sess.Return(commit.Before); err != nil {
		return err
	}
	d.cache.reset(d.sess.Cluster())
	d.cache.lastScene = nil
	d.transcript = transcript{recentResults: d.resultsAt(commit.NumEntries), stepStart: d.nextSeq()}
	d.resultLog = d.resultLog.Truncate(commit.NumEntries)
	d.revisit = revisitState{}
	p.run(typedLine{stmts: []lang.Statement{commit.Statement}})
	// A step back undoes the commit together with its SPREAD.
	d.undo[len(d.undo)-1].startsStepOrLine = false

	replayed := d.state
	if err := d.restore(&afterSpread.undoEntry, d.undo); err != nil {
		return err
	}
	d.revisit = replayed.revisit
	if commit.IsLast {
		spread := d.recentResults[len(d.recentResults)-1]
		d.transcript = replayed.transcript
		d.recentResults = appendResult(d.recentResults, spread)
		d.numStepResults++
	}
	if !d.hasTypedCommit() {
		return nil
	}
	if _, err := p.revisitAt(d.revisit.commit, d.Place); err != nil {
		return err
	}
	d.revisit.followsSpread = d.isRevisiting()
	d.revisit.hasLaterStatements = d.isRevisiting() && !commit.IsLast
	return nil
}

// resultsAt returns the results that were shown when the journal had the given length, if they are known.
func (d *Driver) resultsAt(journalLen int) []*session.Result {
	for _, entry := range slices.Backward(d.undo) {
		if entry.journalLen == journalLen {
			return entry.recentResults
		}
	}
	return nil
}

// leaveSpreadCommit goes to the end of the run before a line that refers to the SPREAD whose commit is
// playing: BACK undoes that SPREAD, and SAVE writes the whole run.
func (p Player) leaveSpreadCommit(stmts []lang.Statement) {
	if !p.d.isRevisiting() || !p.d.revisit.followsSpread || len(stmts) == 0 {
		return
	}
	if isA[lang.Back](stmts[0].Node) || isA[lang.Save](stmts[0].Node) {
		p.endRevisit()
	}
}

package screen

import (
	"fmt"
	"slices"

	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// This file chooses the results that are shown below the divider. result_columns.go formats them.
//
//	  main   T3  GET ann → 5                   a result of an earlier step
//	▸ main   T4  BEGIN; PUT bob 1 → ok         new results, joined if there are too few rows
//	▸ main   T4  COMMIT → outcome unknown      the last result, which may take several rows
//	  carol  T5  GET bob → waits for bob       the sessions that are waiting
//	  [RECOVER n3]                             notices and buttons (notices.go)

// resultRow is a statement with its result.
type resultRow struct {
	scene.Result
	numJoined int // how many earlier results joinResults has put before its statement
}

// isNewClusterResult reports whether r is the new answer to a statement outside any transaction,
// such as RECOVER. The results after it may be those of the statements that it has unblocked.
func (r resultRow) isNewClusterResult() bool {
	isOutsideTxn := r.Txn == "" && r.numJoined == 0
	return r.IsNew && isOutsideTxn && !r.IsTrivial
}

// sessionRow returns the last statement of a session.
func sessionRow(s *scene.Session, facts *scene.Facts) resultRow {
	r := scene.Result{
		Session: s.Name, Txn: s.Txn, Statement: s.Statement, Answer: s.Answer, Detail: s.More,
		Status: facts.SessionStatus[s.Name], Tone: s.Tone, IsNew: s.Changed,
	}
	return resultRow{Result: r}
}

// resultRows returns the finished statements, oldest first, and the waiting ones. If the dashboard
// has run no statement itself, as on a server, each session's last statement takes their place.
func (p *painter) resultRows() (done, waiting []resultRow) {
	step, facts := &p.s.Step, &p.s.Step.Facts
	sessions := slices.Clone(p.s.Sessions)
	leastRecentFirst := func(a, b scene.Session) int { return b.Ago - a.Ago }
	slices.SortStableFunc(sessions, leastRecentFirst)
	for i := range sessions {
		s := &sessions[i]
		switch {
		case p.s.Traffic != nil:
			// The traffic view lists the sessions itself.
		case slices.Contains(step.Schedule.Sessions, s.Name):
			// The schedule's own rows show the session's wait.
		case slices.Contains(step.Waiting, s.Name) && !s.Saga:
			// A saga may have the same name as a waiting session.
			waiting = append(waiting, sessionRow(s, facts))
		case step.Results == nil && s.Statement != "":
			done = append(done, sessionRow(s, facts))
		}
	}
	for _, r := range step.Results {
		done = append(done, resultRow{Result: r})
	}
	// In a textbook's schedule, session T1 may run the transaction with ID T4. Its results then
	// name the transaction "T1", as the schedule does, and not "T4".
	for _, rows := range [][]resultRow{done, waiting} {
		for i := range rows {
			if _, isNamedLikeTxn := phrase.ParseTxn(rows[i].Session); isNamedLikeTxn {
				rows[i].Txn = step.NameOfID(rows[i].Txn)
			}
		}
	}
	return done, waiting
}

// joinResults joins consecutive new results of one session, as far as they fit in w cells.
func joinResults(rows []resultRow, w int) (joined []resultRow) {
	for _, r := range rows {
		if len(joined) == 0 || !joined[len(joined)-1].tryJoin(r, w) {
			joined = append(joined, r)
		}
	}
	return joined
}

// tryJoin appends the next result to r, and reports whether it did. New results come last, so next
// is new if r is.
func (r *resultRow) tryJoin(next resultRow, w int) bool {
	text := r.Statement
	// A trivial answer, such as "ok", is left out.
	if !r.IsTrivial {
		text += answerArrow + r.Answer
	}
	next.Statement = text + "; " + next.Statement
	isTooWide := phrase.Width(next.Statement+next.Answer)+answerArrowWidth > w
	if !r.IsNew || r.Session != next.Session || isTooWide {
		return false
	}
	if next.Txn != r.Txn {
		next.Txn = ""
	}
	next.numJoined = r.numJoined + 1
	*r = next
	return true
}

// resultLines returns the lines of the results in at most h rows. It always has the last result
// and the waits, and so may need more. hidden counts the new results that it omits.
func (p *painter) resultLines(h int) (lines []displayLine, hidden int) {
	// Older results are seldom visible, and must not widen the columns.
	const numMeasured = 8
	done, waiting := p.resultRows()
	p.ageReportedResults(done)
	w := p.lineWidth()
	cols := measureResults(slices.Concat(lastN(done, numMeasured), waiting), w)
	cols.keys = p.sceneKeys()
	lines = slices.Concat(cols.waitingLines(waiting, w), p.warningLines(), p.noticeLines())
	if len(done)+len(waiting) == 0 {
		lines = append(lines, p.howToBeginLines()...)
	}
	lines = append(lines, p.buttonLines()...)
	if countNew(done) > h-len(lines) {
		done = joinResults(done, w-cols.statementColumn())
	}
	// The results are added from the last one up. Those that remain in done are not shown.
	// A later statement that waits, or the sentence of a pause, takes the place of the last result.
	isSuperseded := countNew(done) == 0 && (hasLaterWait(done, waiting) || StopSentence(p.s) != "")
	if n := len(done) - 1; n >= 0 && !isSuperseded {
		// Each earlier new result keeps a row, if possible.
		numEarlierNew := max(countNew(done)-1, 0)
		last := done[n]
		done = done[:n]
		lastLines := p.lastResultLines(last, cols, w, h-len(lines)-numEarlierNew)
		hasOneRow := h-len(lines) == 1 && len(lastLines) == 1
		// Only a statement of a transaction can have been unblocked.
		mayShare := hasOneRow && last.Txn != ""
		if i := slices.IndexFunc(done, resultRow.isNewClusterResult); i >= 0 && mayShare {
			if shared, fits := cols.sharedLine(&done[i], &last, w); fits {
				lastLines[0] = shared
				done = slices.Delete(done, i, i+1)
			}
		}
		lines = append(lastLines, lines...)
	}
	for len(done) > 0 && len(lines) < h {
		r := done[len(done)-1]
		// The large theme omits the results of earlier steps.
		if !r.IsNew && p.st.Large {
			break
		}
		// Only a new failure, wait or unknown outcome needs its reason.
		if !r.IsNew || !r.Status.IsProblem() {
			r.Detail = ""
		}
		lines = slices.Insert(lines, 0, cols.oneLine(&r, w))
		done = done[:len(done)-1]
	}
	// Step.Omitted counts the new results that the scene lacks.
	hidden = countNew(done) + p.s.Step.Omitted
	for _, r := range done {
		hidden += r.numJoined
	}
	return lines, hidden
}

// hasLaterWait reports whether a wait has just begun, or the session of the last result is waiting.
func hasLaterWait(done, waiting []resultRow) bool {
	return slices.ContainsFunc(waiting, func(r resultRow) bool {
		return r.IsNew || (len(done) > 0 && r.Session == done[len(done)-1].Session)
	})
}

// isExplainedAbove reports whether the divider gives the reason for an unknown outcome.
func (p *painter) isExplainedAbove(r *resultRow) bool {
	reportsDoubt := len(p.s.Alarms) > 0 && p.s.Step.Facts.HasUnsettledCommit
	return r.Advice != "" && (p.alarmSummarizesAccount() || reportsDoubt)
}

// ageReportedResults makes earlier results of those that say only "ok" before an unknown outcome
// that the divider explains. The row of a KILL would report the crash a second time.
func (p *painter) ageReportedResults(done []resultRow) {
	last := len(done) - 1
	if last < 0 || !p.isExplainedAbove(&done[last]) {
		return
	}
	for i := range done[:last] {
		if done[i].IsNew && !done[i].IsTrivial {
			return
		}
		done[i].IsNew = false
	}
}

func countNew(rows []resultRow) (n int) {
	for i := range rows {
		if rows[i].IsNew {
			n++
		}
	}
	return n
}

// waitingLines returns a line for each of the first waiting sessions, and counts the others.
func (c resultColumns) waitingLines(waiting []resultRow, w int) (lines []displayLine) {
	const maxWaiting = 3
	for i, r := range waiting {
		// A count of one would save no row.
		if rest := len(waiting) - i; i == maxWaiting && rest > 1 {
			return append(lines, newLine(span{moreLabel(rest, "waiting session", w), style.Doubt}))
		}
		bright := r
		// A wait has the inks of a new result while it lasts.
		bright.IsNew = true
		lines = append(lines, displayLine{spans: c.spans(&bright, w), isChanged: r.IsNew})
	}
	return lines
}

// resultHeights returns the rows of the results at each level.
func (p *painter) resultHeights() (heights levelRows) {
	const maxRows = 8
	least, _ := p.resultLines(0)
	all, _ := p.resultLines(maxRows)
	rowsOf := map[topic]int{
		topicLastResult:    len(least),
		topicNewResult:     p.minResultRows(),
		topicEarlierResult: len(all),
	}
	for t, numRows := range rowsOf {
		for l := importance[t]; l < numLevels; l++ {
			heights[l] = max(heights[l], numRows)
		}
	}
	return heights
}

// minResultRows returns the rows that the results need: those of the last result, the waits and the
// notices, and more, up to maxRows in all, while a new result would be hidden.
func (p *painter) minResultRows() int {
	const maxRows = 3
	least, hidden := p.resultLines(0)
	h := len(least)
	// The user has just seen the plain prompt's results, so the last ones count as new.
	if p.s.Step.Facts.HasPromptResults {
		lines, _ := p.resultLines(h + maxRows - 1)
		return len(lines)
	}
	for hidden > 0 && h < maxRows {
		h++
		_, hidden = p.resultLines(h)
	}
	return h
}

// fittedResults is resultLines for the rows that the layout has given to the results.
func (p *painter) fittedResults() (lines []displayLine, hidden int) {
	lines, hidden = p.resultLines(p.at.results.H)
	// Leave a blank row above the caption, if that hides nothing new and frees no other row.
	if h := p.at.results.H - 1; len(p.caption) > 0 && h > 1 {
		if fewer, n := p.resultLines(h); n == hidden && len(fewer) == h {
			lines = fewer
		}
	}
	return lines, hidden
}

func (p *painter) drawResults() {
	a := p.c.At(p.at.results)
	lines, hidden := p.fittedResults()
	drawLines(a, lines)
	if hidden > 0 {
		a.Put(0, 0, "↑", style.Dim)
		count := fmt.Sprintf("↑ %d earlier", hidden)
		if len(lines) > 0 && changeMarkWidth+lines[0].width()+phrase.Width(padded(count)) < a.W {
			a.PutRight(a.W-edgeWidth, 0, count, style.Dim)
		}
	}
}

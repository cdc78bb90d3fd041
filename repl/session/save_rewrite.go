package session

import (
	"reflect"
	"slices"
	"time"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session/internal/journal"
)

// The dashboard plays a statement, and the clock after it, in steps. If the user intervenes, those steps stay in the
// journal, between an AUTO OFF and an AUTO ON. This file calls such a part a span. The statement SAVE rewrites a span
// as a person would have written it:
//
//	AUTO OFF                                   BREAK n1 decision.logged
//	COMMIT                                     COMMIT
//	STEP POINT, ten times                      KILL n1
//	KILL n1                                    BREAK CLEAR
//	STEP POINT; AUTO ON                        RUN
//	AUTO OFF; STEP TIMER; ...; AUTO ON         ADVANCE 400ms
//
// That is possible if each statement of the span was typed while the cluster was idle, or had just reached a crash
// point. Any other span keeps its steps. The rewritten script is replayed once, and is used only if it ends as the
// script with the steps does.
//
// KILL n1 AT point would be shorter than a breakpoint. But it can draw a timestamp that the trace does not show, and
// a replay on the dashboard would lose the picture at the pause.

// scriptForUser returns the script that the statement SAVE writes.
func (s *Sessions) scriptForUser() (*scriptWriter, *Error) {
	// A rubric can forbid ADVANCE.
	if s.external != nil || s.practiceAt(-1) != nil || !s.hasRecordedSteps() {
		return s.savedScript()
	}
	const isObserved = true
	stepped, err := s.scriptWithSteps(isObserved)
	if err != nil {
		return nil, err
	}
	edits := planEdits(stepped.observer.entries)
	if len(edits) == 0 {
		return stepped, nil
	}
	rewritten := &scriptWriter{names: s.names(), source: s, prefersData: stepped.prefersData, isObserved: true, edits: edits}
	if err := rewritten.writeScript(); err != nil {
		return nil, err
	}
	if !reflect.DeepEqual(rewritten.endState(), stepped.endState()) {
		return stepped, nil
	}
	rewritten.notes = stepped.notes
	rewritten.numBusy = stepped.numBusy
	return rewritten, nil
}

func (s *Sessions) hasRecordedSteps() bool {
	for i := s.journal.IndexAfter(s.origin.entryID); i < s.journal.Len(); i++ {
		// Only the traits are cheap to read.
		mayBeRecorded := s.journal.Traits(i).Has(journal.Steered) || s.script.saved.hasBegun
		if mayBeRecorded && s.isRecordedStep(new(s.journal.Entry(i))) {
			return true
		}
	}
	return false
}

// isRecordedStep reports whether the dashboard has run e to play a statement or the clock: in this session, or in
// the saved run that it continues. There, STEP and ADVANCE may have been typed.
func (s *Sessions) isRecordedStep(e *journal.Entry) bool {
	switch e.Statement.Node.(type) {
	case lang.Auto, lang.StepPoint, lang.StepTimer:
		return e.Steered || (s.script.saved.hasBegun && e.At.File == s.script.saved.file)
	}
	return e.Steered
}

// edit changes the script at one entry of the journal.
type edit struct {
	// breakpoint is inserted before the entry. resumes inserts BREAK CLEAR before that, and RUN after it.
	breakpoint *lang.Break
	resumes    bool
	omitsEntry bool
	// advances appends an ADVANCE up to the virtual time until, unless the cluster is there already.
	advances bool
	until    int64
}

// planEdits returns the edits for the spans that can be rewritten, by the index of their entry.
func planEdits(entries []observedEntry) map[int]edit {
	edits := map[int]edit{}
	for start := 0; start < len(entries); start++ {
		if entries[start].isAuto {
			continue
		}
		end := start + 1
		for end < len(entries) && !entries[end-1].isAuto {
			end++
		}
		span := entries[start:end]
		for i, e := range planSpan(span) {
			edits[span[i].index] = e
		}
		start = end - 1
	}
	return edits
}

// spanPlanner finds the edits for one span. It goes through the entries in order, and tracks the replay of the
// rewritten script.
type spanPlanner struct {
	span []observedEntry
	// edits has an element for each entry.
	edits []edit
	// resumedAt is the entry at which the replay has last begun to run events, from an idle or a paused cluster.
	resumedAt int
	isPaused  bool
}

// planSpan returns an edit for each entry of a span, or nil if the span keeps its steps.
func planSpan(span []observedEntry) []edit {
	if !span[0].isRecorded {
		return nil
	}
	p := spanPlanner{span: span, edits: make([]edit, len(span))}
	for i, e := range span {
		p.edits[i].omitsEntry = e.isRecorded || !e.isWritten
		switch {
		case e.hasStalled:
			return nil
		case e.isRecorded && p.isPaused:
			p.edits[i].resumes = true
			p.resumedAt = i
			p.isPaused = false
		case e.isRecorded || !e.isWritten:
		// A typed STEP or ADVANCE has another effect at a breakpoint.
		case ordersEvents(e.node):
			return nil
		// The first statement of a span is the one that plays.
		case i == 1:
			p.resumedAt = i
		case !p.stopBefore(i):
			return nil
		}
	}
	if !p.endsByItself() && !p.stopBefore(len(span)) {
		return nil
	}
	return p.edits
}

// stopBefore makes the replay stop where the run was before entry i, and reports whether that is possible.
func (p *spanPlanner) stopBefore(i int) bool {
	if p.isPaused {
		return true
	}
	previous := p.span[i-1]
	p.edits[i-1].advances = true
	p.edits[i-1].until = previous.now
	if previous.isIdle {
		p.resumedAt = i
		return true
	}
	point, isAtPoint := firstArrivalAtPoint(p.span[p.resumedAt:i])
	// BREAK CLEAR would remove the user's breakpoints too.
	if !isAtPoint || previous.hasBreakpoints {
		return false
	}
	p.edits[p.resumedAt].breakpoint = &point
	p.isPaused = true
	return true
}

// firstArrivalAtPoint returns the crash point at which entries end. It reports false if there is none, or if they have
// reached it before, since a breakpoint would stop there.
func firstArrivalAtPoint(entries []observedEntry) (point lang.Break, exists bool) {
	var reached []lang.Break
	for _, e := range entries {
		reached = append(reached, e.reached...)
		if e.isWritten {
			exists = e.endsAtPoint
		}
	}
	if !exists {
		return point, false
	}
	last := len(reached) - 1
	return reached[last], slices.Index(reached, reached[last]) == last
}

// endsByItself reports whether the span ends where its last statement or RUN does, without a step of the clock.
func (p *spanPlanner) endsByItself() bool {
	isOfClock := func(e observedEntry) bool {
		_, is := e.node.(lang.StepTimer)
		return is
	}
	last := p.span[len(p.span)-1]
	return last.isAuto && !last.isIdle && p.resumedAt > 0 && !slices.ContainsFunc(p.span[p.resumedAt:], isOfClock)
}

// writeEntry writes entry i of the journal, which is e, with its edit.
func (w *scriptWriter) writeEntry(i int, e *journal.Entry) {
	edit := w.edits[i]
	insert := func(node lang.Stmt) { w.runAndWrite(lang.Statement{Node: node, Format: e.Statement.Format}) }
	if edit.resumes {
		insert(lang.BreakClear{})
	}
	if edit.breakpoint != nil {
		insert(*edit.breakpoint)
	}
	if edit.resumes {
		insert(lang.Run{})
	}
	numBefore := w.statements
	// On its own, the script would run a statement that an exercise has refused.
	if !edit.omitsEntry && w.source.checkPractice(e.Statement.Node, i) == nil {
		for _, st := range w.equivalent(e) {
			w.runAndWrite(st)
		}
	}
	if cluster := w.scratch.cluster; edit.advances && mustAdvance(cluster, edit.until) {
		insert(lang.Advance{By: lang.D(time.Duration(edit.until - cluster.Now()))})
	}
	if w.isObserved && w.edits == nil {
		w.observer.addEntry(observedEntry{
			index: i, node: e.Statement.Node, isRecorded: w.source.isRecordedStep(e), isWritten: w.statements > numBefore,
		}, w.scratch)
	}
}

// mustAdvance reports whether a cluster that is not at a breakpoint has time or events left up to a virtual time.
func mustAdvance(cluster *engine.Cluster, until int64) bool {
	hasEventsLeft := cluster.Now() == until && cluster.NextEventAt() <= until
	return !cluster.Paused() && (cluster.Now() < until || hasEventsLeft)
}

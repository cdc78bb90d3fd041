package drive

import (
	"slices"

	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/session"
)

// A saved run of the dashboard has statements that the user has not typed. They record when the user has intervened,
// in one of two forms:
//
//	AUTO OFF; COMMIT; STEP POINT; STEP POINT; KILL n1; STEP POINT; AUTO ON
//	BREAK n1 decision.logged; COMMIT; KILL n1; BREAK CLEAR; RUN
//
// These recorded statements run on the key press of a typed one, and show no result. Any other ADVANCE, RUN or BREAK
// is a step, because the user may have typed it.

// recordedRole says on whose key press a statement runs.
type recordedRole uint8

const (
	notRecorded  recordedRole = iota
	withNext                  // the AUTO OFF or BREAK before a typed statement
	withPrevious              // any other recorded statement
)

// findRecorded sets s.roles.
func (s *Script) findRecorded() {
	if !s.isSaved() || s.byParagraph {
		return
	}
	// Captions may have been added anywhere, so the patterns ignore them.
	var indexes []int
	var nodes []lang.Stmt
	for i, st := range s.stmts {
		if !isNarration(st.Node) {
			indexes = append(indexes, i)
			nodes = append(nodes, st.Node)
		}
	}
	roles := make([]recordedRole, len(nodes))
	markSteps(nodes, roles)
	markBreakpoints(nodes, roles)
	s.roles = make([]recordedRole, len(s.stmts))
	for i, role := range roles {
		s.roles[indexes[i]] = role
	}
}

// isPlaybackStep reports whether st is one of the steps in which the dashboard plays a line or the clock.
func isPlaybackStep(st lang.Stmt) bool { return isA[lang.StepPoint](st) || isA[lang.StepTimer](st) }

// markSteps marks STEP POINT, STEP TIMER, an ADVANCE between two of them, and the AUTO around them.
func markSteps(nodes []lang.Stmt, roles []recordedRole) {
	const none = -1
	autoOff := none
	isStepAt := func(i int) bool { return 0 <= i && i < len(nodes) && isPlaybackStep(nodes[i]) }
	for i, node := range nodes {
		auto, isAuto := node.(lang.Auto)
		switch {
		case isAuto && !auto.On:
			autoOff = i
		case isAuto:
			if autoOff != none && roles[autoOff] != notRecorded {
				roles[i] = withPrevious
			}
			autoOff = none
		case isStepAt(i):
			roles[i] = withPrevious
			if autoOff != none && isStepAt(autoOff+1) {
				roles[autoOff] = withPrevious
			} else if autoOff != none {
				roles[autoOff] = withNext
			}
		case isA[lang.Advance](node) && isStepAt(i-1) && isStepAt(i+1):
			roles[i] = withPrevious
		}
	}
}

// markBreakpoints marks each BREAK node point whose pause ends with BREAK CLEAR and RUN, and those two. The BREAK of
// the next pause may be between them.
func markBreakpoints(nodes []lang.Stmt, roles []recordedRole) {
	isControl := func(st lang.Stmt) bool { return categoryOf(st) == lang.GroupTime && !isA[lang.Advance](st) }
	for i, node := range nodes {
		if breakpoint, isBreak := node.(lang.Break); !isBreak || !breakpoint.HasNode {
			continue
		}
		// The statement at i+1 runs up to the breakpoint, and may be RUN.
		rest := nodes[min(i+2, len(nodes)):]
		numTyped := slices.IndexFunc(rest, isControl)
		if numTyped < 0 || !isA[lang.BreakClear](rest[numTyped]) {
			continue
		}
		clearAt := i + 2 + numTyped
		runAt := clearAt + 1
		if runAt < len(nodes) && isA[lang.Break](nodes[runAt]) {
			runAt++
		}
		if runAt == len(nodes) || nodes[runAt] != (lang.Run{}) {
			continue
		}
		if roles[i] == notRecorded {
			roles[i] = withNext
		}
		for k := clearAt; k <= runAt; k++ {
			roles[k] = withPrevious
		}
	}
}

// roleOf returns the role of statement i, which need not exist.
func (s *Script) roleOf(i int) recordedRole {
	if i >= len(s.roles) {
		return notRecorded
	}
	return s.roles[i]
}

// endsRecordedPause reports whether statement i is a recorded RUN that ends its step, even in a script with
// captions. Before format 8 such a RUN shared the step of the next statement, and links have those step numbers.
func (s *Script) endsRecordedPause(i int) bool {
	const firstFormat saveformat.Number = 8
	// The first statement has the format of the header.
	return s.roleOf(i) == withPrevious && isA[lang.Run](s.stmts[i].Node) && s.stmts[0].Format >= firstFormat
}

// continuesKeyPress reports whether the statements from index i to the end of their step are recorded ones that
// run on the key press before them.
func (s *Script) continuesKeyPress(i int) bool {
	if s.roles == nil || i == 0 || isPause(s.stmts[i-1]) {
		return false
	}
	// A caption can separate an EXPECT from its statement.
	for i < len(s.stmts) && isA[lang.Expect](s.stmts[i].Node) {
		i++
	}
	if s.roleOf(i) != withPrevious {
		return false
	}
	for end := s.stepEnd(i); i < end; i++ {
		node := s.stmts[i].Node
		if s.roleOf(i) != withPrevious && !isA[lang.Expect](node) && !isPause(s.stmts[i]) {
			return false
		}
	}
	return true
}

// isRecordedResult reports whether r is the success of a recorded statement.
func (s *Script) isRecordedResult(r *session.Result) bool {
	if s.roles == nil || r.File != s.Name || r.Error != nil {
		return false
	}
	byLine := func(st lang.Statement, line int) int { return st.Pos.Line - line }
	i, _ := slices.BinarySearchFunc(s.stmts, r.Line, byLine)
	for ; i < len(s.stmts) && s.stmts[i].Pos.Line == r.Line; i++ {
		if s.roles[i] != notRecorded && lang.RowOf(s.stmts[i].Node) == lang.RowOf(r.Stmt) {
			return true
		}
	}
	return false
}

// IsInRecordedSteps reports whether Step has stopped before a recorded step of a saved run.
func (d *Driver) IsInRecordedSteps() bool { return d.script.continuesKeyPress(d.nextStmt) }

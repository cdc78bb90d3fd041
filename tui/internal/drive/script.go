package drive

import (
	"slices"
	"strings"

	"conclave/engine/protocol/nodename"
	"conclave/repl/course/lesson"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/textfile"
)

// Script is a parsed script together with its source lines.
type Script struct {
	// NodeNames has the names of the nodes before the first statement.
	NodeNames nodename.Table

	Name string // the file name in results
	Dir  string // base directory for SOURCE; "" means the directory of Name
	// IsLesson means that the script's settings end at the user's next RESET or CLUSTER.
	IsLesson bool

	lines []string
	stmts []lang.Statement

	source         []byte
	minKey, maxKey string // the smallest and largest key that it uses, or "" if unknown
	hasCaptions    bool
	byParagraph    bool  // each paragraph of the script is a step
	starts         []int // the index of the first statement of each step
	// roles has an element for each statement of a saved run, and is nil for any other script.
	roles []recordedRole
}

// Parse parses a script. If there are syntax errors, it returns all of them and no script.
func Parse(name string, src []byte) (*Script, []*lang.Error) { return ParseFor(name, src, "") }

// ParseFor is Parse for a script that starts on a cluster whose nodes have the given names.
func ParseFor(name string, src []byte, names nodename.Table) (*Script, []*lang.Error) {
	src = textfile.Decode(src)
	stmts, errs := lang.ParseFileFor(name, src, names)
	if len(errs) > 0 {
		return nil, errs
	}
	text := strings.TrimSuffix(string(src), "\n")
	s := &Script{Name: name, NodeNames: names, stmts: stmts, source: src}
	s.minKey, s.maxKey = minMaxKeys(stmts)
	s.hasCaptions = slices.ContainsFunc(stmts, isCaptionLine)
	if text == "" {
		return s, nil
	}
	s.lines = strings.Split(text, "\n")
	for i, line := range s.lines {
		s.lines[i] = lang.Escape(strings.ReplaceAll(strings.TrimSuffix(line, "\r"), "\t", " "))
	}
	s.findSteps()
	s.hideAnswers()
	return s, nil
}

// openingCluster returns the CLUSTER with which the script begins, so that step 0 can show its nodes. The
// statement still runs in its own step. Captions may precede it. So may settings, unless it has replicas, on
// which a SET can fail.
func (s *Script) openingCluster() (cluster lang.Cluster, ok bool) {
	hasSet := false
	for _, st := range s.stmts {
		switch node := st.Node.(type) {
		case lang.Cluster:
			return node, !(hasSet && node.HasReplicas)
		case lang.Set:
			hasSet = true
		default:
			if !isNarration(node) {
				return cluster, false
			}
		}
	}
	return cluster, false
}

func (s *Script) place() session.Place {
	return session.Place{File: s.Name, Dir: s.Dir, IsLesson: s.IsLesson}
}

// stmtGroup holds the indexes of a statement group. A SAY without text only clears the caption, and
// so joins the statement after it:
//
//	SAY '';  COMMIT;  EXPECT OK;  PAUSE;  ...        SAY 'a';  SAY 'b';  PAUSE;  ...
//	from     stmt                         to         from                        stmt, to
type stmtGroup struct{ from, stmt, to int }

func (g stmtGroup) isCaption() bool { return g.stmt == g.to }

// groupAt returns the group that starts at statement from, which must exist.
func (s *Script) groupAt(from int) stmtGroup {
	end := len(s.stmts)
	if s.byParagraph {
		end = s.stepEnd(from)
	}
	g := stmtGroup{from: from, stmt: s.captionEnd(from, end)}
	hasNoStatement := g.stmt == end || isPause(s.stmts[g.stmt])
	if hasNoStatement || slices.ContainsFunc(s.stmts[g.from:g.stmt], isCaptionLine) {
		g.to = s.skipPauses(g.stmt, end)
		// A caption has no statement; see isCaption.
		g.stmt = g.to
		return g
	}
	g.to = g.stmt + 1
	for g.to < end && isA[lang.Expect](s.stmts[g.to].Node) {
		g.to++
	}
	g.to = s.skipPauses(g.to, end)
	return g
}

// captionEnd returns the index after the caption that starts at index at: any empty SAYs, and then
// those with text.
func (s *Script) captionEnd(at, end int) int {
	for at < end && isA[lang.Say](s.stmts[at].Node) && !isCaptionLine(s.stmts[at]) {
		at++
	}
	for at < end && isCaptionLine(s.stmts[at]) {
		at++
	}
	return at
}

// isCaptionLine reports whether st is a SAY with text.
func isCaptionLine(st lang.Statement) bool {
	say, isSay := st.Node.(lang.Say)
	return isSay && say.Text != ""
}

// skipPauses returns the index after the PAUSEs that start at index at. It also skips an ASK, but
// nothing after it, because Question expects the ASK to be the last statement that has run.
func (s *Script) skipPauses(at, end int) int {
	// An ASK counts as a pause.
	for ; at < end && isPause(s.stmts[at]); at++ {
		if isAsk(s.stmts[at]) {
			return at + 1
		}
	}
	return at
}

// Statements returns the script's statements in order.
func (s *Script) Statements() []lang.Statement { return s.stmts }

// Question returns the ASK (a lesson's question) at which the script has stopped, and its index in
// Statements. Both are valid only if ok is true.
func (d *Driver) Question() (q lang.Ask, index int, ok bool) {
	if d.isAtPauseStmt && d.nextStmt > 0 {
		q, ok = d.script.stmts[d.nextStmt-1].Node.(lang.Ask)
	}
	return q, d.nextStmt - 1, ok
}

// Script returns the driver's script, which has no statements if there is none.
func (d *Driver) Script() *Script { return d.script }

// Source returns the text that the script was parsed from.
func (s *Script) Source() []byte { return s.source }

// hideAnswers shortens each line with an ASK, which holds the right answer, so that the script
// panel does not show it.
func (s *Script) hideAnswers() {
	for _, st := range s.stmts {
		if isAsk(st) {
			// Lines and columns count from 1.
			line := []rune(s.lines[st.Pos.Line-1])
			s.lines[st.Pos.Line-1] = string(line[:min(st.Pos.Col-1, len(line))]) + "ASK …"
		}
	}
}

func (s *Script) findSteps() {
	s.byParagraph = lesson.HasParagraphSteps(s.lines)
	s.findRecorded()
	if s.byParagraph {
		for i, st := range s.stmts {
			if i == 0 || isPause(s.stmts[i-1]) || s.followsBlankLine(st, s.stmts[i-1]) {
				s.starts = append(s.starts, i)
			}
		}
		return
	}
	for at, isJoined := 0, false; at < len(s.stmts); {
		if !isJoined {
			s.starts = append(s.starts, at)
		}
		g := s.groupAt(at)
		at, isJoined = g.to, s.joinsNext(g)
	}
}

// followsBlankLine reports whether a blank line precedes st and the comments above it.
func (s *Script) followsBlankLine(st, previous lang.Statement) bool {
	// n is a line number, counted from 1.
	for n := st.Pos.Line - 1; n > previous.Pos.Line; n-- {
		line := strings.TrimSpace(s.lines[n-1])
		if !strings.HasPrefix(line, "#") && !strings.HasPrefix(line, "--") {
			return line == ""
		}
	}
	return false
}

// stepsBefore returns the number of steps that start before statement i.
func (s *Script) stepsBefore(i int) int {
	n, _ := slices.BinarySearch(s.starts, i)
	return n
}

// stmtAfterSteps returns the index of the statement that follows the first n steps.
func (s *Script) stmtAfterSteps(n int) int {
	if n < len(s.starts) {
		return s.starts[n]
	}
	return len(s.stmts)
}

// stepNumber returns the number of the step that contains statement i, counted from 1.
func (s *Script) stepNumber(i int) int { return s.stepsBefore(i + 1) }

// stepBegin and stepEnd return the bounds of the step that contains statement i. The end is
// exclusive.
func (s *Script) stepBegin(i int) int { return s.stmtAfterSteps(s.stepNumber(i) - 1) }
func (s *Script) stepEnd(i int) int   { return s.stmtAfterSteps(s.stepNumber(i)) }

// startsCaption reports whether the SAY at index i, in group g, replaces the caption instead of
// adding a line. In a paragraph, only the first SAY with text does. Elsewhere, the group's first
// SAY does, and so does an empty one.
func (s *Script) startsCaption(i int, g stmtGroup) bool {
	isEmpty := !isCaptionLine(s.stmts[i])
	if s.byParagraph {
		return !isEmpty && !slices.ContainsFunc(s.stmts[s.stepBegin(i):i], isCaptionLine)
	}
	return i == g.from || isEmpty
}

// In a script with captions but without paragraph steps, one key press can still run several
// groups. A setup statement runs together with the group after it, because it only prepares that
// group. Consecutive tables appear together, because a caption that follows explains them all.

// isSetup reports whether statement i only controls when events run, or switches the session (USE).
func (s *Script) isSetup(i int) bool {
	switch s.stmts[i].Node.(type) {
	case lang.Auto, lang.Break, lang.BreakClear, lang.Run, lang.Use:
		// Without captions, each statement is a step of its own.
		return s.hasCaptions && !s.endsRecordedPause(i)
	}
	return false
}

// joinsNext reports whether the group after g runs on the same key press.
func (s *Script) joinsNext(g stmtGroup) bool {
	if s.byParagraph {
		return g.to < s.stepEnd(g.from)
	}
	if g.isCaption() || g.to == len(s.stmts) || isPause(s.stmts[g.to-1]) {
		return false
	}
	st, next := s.stmts[g.stmt], s.stmts[g.to]
	// RAFT only opens the Raft view, so the caption after it appears on the same key press.
	isCaptionedRaft := isA[lang.Raft](st.Node) && isCaptionLine(s.stmts[g.to])
	areAdjacentTables := s.hasCaptions && isTable(st) && isTable(next)
	return isCaptionedRaft || s.isSetup(g.stmt) || areAdjacentTables
}

// configures reports whether g is a CLUSTER, SET, INVARIANT or RESET that is a step of its own.
func (s *Script) configures(g stmtGroup) bool {
	if s.byParagraph || g.isCaption() {
		return false
	}
	switch s.stmts[g.stmt].Node.(type) {
	case lang.Cluster, lang.Set, lang.Invariant, lang.Reset:
		return g.to < len(s.stmts) && !isPause(s.stmts[g.to-1])
	}
	return false
}

// runsWithNextStep reports whether g is in a step whose key press also runs the next step. The step keeps its
// number, because --step and stored links refer to those numbers.
func (s *Script) runsWithNextStep(g stmtGroup, isCaptionStale bool) bool {
	preparesNext := !g.isCaption() && s.roleOf(g.stmt) == withNext && !isPause(s.stmts[g.to-1])
	return s.configures(g) || s.isInvisibleStep(g.from, isCaptionStale) || preparesNext || s.continuesKeyPress(g.to)
}

// isInvisibleStep reports whether the step of statement i has only hidden statements and expectations, and
// is not the last step. While the captions are stale, SAY and PAUSE show nothing either.
func (s *Script) isInvisibleStep(i int, isCaptionStale bool) bool {
	isShown := func(st lang.Statement) bool {
		switch st.Node.(type) {
		case lang.Say, lang.Pause:
			return !isCaptionStale
		case lang.Expect:
			return false
		}
		return !s.isHidden(st)
	}
	end := s.stepEnd(i)
	return end < len(s.stmts) && !slices.ContainsFunc(s.stmts[s.stepBegin(i):end], isShown)
}

// keyPressEnd returns the index after the statements that one key press runs, if it starts at statement i,
// in a run that the user has not changed.
func (s *Script) keyPressEnd(i int) int {
	const isCaptionStale = false
	for i < len(s.stmts) {
		g := s.groupAt(i)
		i = g.to
		if !s.joinsNext(g) && !s.runsWithNextStep(g, isCaptionStale) {
			break
		}
	}
	return i
}

// isTable reports whether st shows a table that is usually short.
func isTable(st lang.Statement) bool {
	switch st.Node.(type) {
	case lang.Wal, lang.Locks, lang.Versions, lang.Changes, lang.Whens:
		return true
	}
	return false
}

// upcoming returns the text of the first statement from index i to the end of its step, or "". It
// skips SAY, PAUSE, ASK, EXPECT, hidden statements, and a setup statement that does not end the
// step. It first skips the invisible steps and the recorded statements, which the same key press runs.
func (s *Script) upcoming(i int, isCaptionStale bool) string {
	for {
		if s.roleOf(i) != notRecorded {
			i = s.groupAt(i).to
		} else if s.isInvisibleStep(i, isCaptionStale) {
			i = s.stepEnd(i)
		} else {
			break
		}
	}
	for end := s.stepEnd(i); i < end; i++ {
		st := s.stmts[i]
		isLeadingSetup := s.isSetup(i) && i != end-1
		if !isNarration(st.Node) && !s.isHidden(st) && !isLeadingSetup {
			return statementText(st)
		}
	}
	return ""
}

// isHidden reports whether a statement of the script is on a hidden line. The dashboard shows no
// result of it, and at the start of a step none of its events either.
func (s *Script) isHidden(st lang.Statement) bool {
	return !isNarration(st.Node) && s.isLineHidden(st.Pos.Line)
}

// isLineHidden reports whether a line, counted from 1, is hidden.
func (s *Script) isLineHidden(line int) bool {
	return s.byParagraph && lesson.IsHidden(s.lines[line-1])
}

package explore

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// Report is the result of a search. Choices counts transitions, and Ends counts terminal states.
type Report struct {
	States, Choices, Ends int
	// Whole reports whether the search was exhaustive. Why says what has stopped it early, or is "". A search
	// with a budget of delays is never exhaustive.
	Whole bool
	Why   string
	// Orders is the number of paths to a terminal state that the reductions have left, or 0 if the
	// state graph has a cycle.
	Orders float64
	// Wrong describes the invariant violation, or is "" if none was found. Script is the
	// counterexample, and Length its number of transitions.
	Wrong  string
	Length int
	Script string
	// Unfired describes a KILL ... AT of the script that fires in no order, or is "". It fails the search.
	Unfired string

	covered  Progress
	stopped  bool
	program  *Program
	limits   faultCounts
	schedule schedule
	// previews is nil unless the results include those of previews.
	previews *previews
	// unfiredInBudget is like Unfired for a search with a budget of delays, in which it is no failure.
	unfiredInBudget []armedPoint
	together        *togetherTable // nil without Options.Together
	expect          bool
	answers         answerSets
	outcomes        map[string]outcome
	blocked         int
	blockedWhy      string // the WHY text of one blocked terminal state
	blockedAt       int    // transitions to that state

	examples []example // those of the listed results, of the combinations, and of a blocked state
	// hasInterruptedExamples means that Options.Stop has ended the search for the examples.
	hasInterruptedExamples bool

	verdictLimits []verdict.Limit
}

// report summarizes the search.
func (s *search) report() *Report {
	r := &Report{
		States: len(s.states), Choices: len(s.edges), Ends: len(s.terminals), program: s.program,
		limits: s.limits, stopped: s.stopped, Wrong: s.program.withMissingRule(s.violation),
		covered: s.progress(), schedule: s.schedule,
	}
	switch {
	case s.full && !s.isOutOfStates():
		r.Why = fmt.Sprintf("the memory limit of %v was reached at %s", s.options.Memory,
			phrase.Count(len(s.states), "state"))
	case s.full:
		r.Why = fmt.Sprintf("the limit of %s was reached", phrase.Count(s.options.States, "state"))
	case s.stopped:
		r.Why = "it was interrupted"
	case s.violation != "":
		r.Why = "it stopped at the first violation"
	}
	switch {
	case r.Why == "" && s.schedule.isBounded:
		r.unfiredInBudget = s.unfinished.armed
	case r.Why == "":
		r.Whole = true
		r.Unfired = s.unfinished.unfired()
	case s.violation == "" && s.previews.numStarted > 0:
		r.previews = s.previews
		s.merge(&s.previews.results)
	}
	r.expect, r.answers, r.outcomes = s.expect, s.answers, s.outcomes
	r.answers.sort()
	r.examples = s.listExamples()
	if s.together {
		r.together = s.program.newTogetherTable(s.combinations)
		for _, row := range r.together.rows {
			r.examples = append(r.examples, row.example)
		}
	}
	r.verdictLimits = s.verdictLimits()
	if paths, finite := s.countPaths(); finite {
		for _, e := range s.terminals {
			r.Orders += paths[e.state]
		}
	}
	if e := s.firstBlocked; s.numBlocked > 0 {
		r.blocked = s.numBlocked
		r.blockedAt = len(e.path) - 1
		r.blockedWhy = s.program.replay(e.runOptions, e.path).explainWait()
		r.examples = append(r.examples, e)
	}
	if s.violation != "" {
		path := s.path(s.violatingState)
		r.Length = len(path) - 1
		r.Script = s.script(path)
	}
	return r
}

// countPaths counts the paths to each state, in topological order. finite is false if the state
// graph has a cycle.
func (s *search) countPaths() (paths []float64, finite bool) {
	n := len(s.states)
	inDegree, paths := make([]int32, n), make([]float64, n)
	first := make([]int, n+1) // s.edges is sorted by source state
	for _, e := range s.edges {
		inDegree[e.to]++
		first[e.from+1]++
	}
	for i := range n {
		first[i+1] += first[i]
	}
	var ready []int32
	for i := range s.states {
		if s.states[i].parent < 0 && inDegree[i] == 0 {
			ready, paths[i] = append(ready, int32(i)), 1
		}
	}
	for done := 0; done < len(ready); done++ {
		from := ready[done]
		for _, e := range s.edges[first[from]:first[from+1]] {
			to := e.to
			paths[to] += paths[from]
			inDegree[to]--
			if inDegree[to] == 0 {
				ready = append(ready, to)
			}
		}
	}
	return paths, len(ready) == n
}

// allLimits returns the limits of the verdict, with that of a search that has ended early. The text of the
// report describes such an end apart from the warnings.
func (r *Report) allLimits() []verdict.Limit {
	if r.Why == "" || r.Wrong != "" {
		return r.verdictLimits
	}
	return append([]verdict.Limit{verdict.IncompleteSearch{Reason: r.Why}}, r.verdictLimits...)
}

// Text returns the report as text.
func (r *Report) Text() string {
	var b strings.Builder
	b.WriteString(r.textWithoutLimits())
	for _, limit := range r.verdictLimits {
		for _, line := range wrapIndented(lang.Escape(verdict.Line(limit)), reportWidth) {
			b.WriteString(line + "\n")
		}
	}
	return b.String()
}

func (r *Report) textWithoutLimits() string {
	var b strings.Builder
	line := lineWriter(&b)
	faults := r.limits.String()
	if r.program.contains(killsNode) {
		faults += " besides the script's KILL"
	}
	if r.schedule.isBounded {
		line("%s: %s, with %s, and %v.", lang.Escape(r.program.Name), r.program.sessions(), faults, r.schedule)
	} else {
		line("%s: %s, in every interleaving, with %s.", lang.Escape(r.program.Name), r.program.sessions(), faults)
	}
	if cfg, _ := r.program.clusterConfig(); cfg.Replicas > 1 {
		line("Syncs and Raft messages are not reordered or lost, but a " +
			"crash may come between them, and any replica may be the first candidate.")
	}
	if r.program.dropsValues {
		line("The values in a schedule are not computed here: such a write stores the name of its transaction.")
	}
	if len(r.program.ignored) > 0 {
		line("Ignored, because the model checker orders the events: %s.", r.program.ignoredKeywords())
	}
	if text := r.program.expectations.summary(r.expect); text != "" {
		line("%s", text)
	}
	line("")
	line("%s, %s, %s", phrase.Count(r.States, "state"), phrase.Count(r.Choices, "transition"),
		phrase.Count(r.Ends, "terminal state"))
	r.writeResults(line)
	r.writeCommitPairs(line)
	r.writeTogether(line)
	if r.blocked > 0 {
		line("")
		line("%s blocked. For example, after %s:",
			phrase.Count(r.blocked, "terminal state is", "terminal states are"),
			phrase.Count(r.blockedAt, "transition"))
		for l := range strings.SplitSeq(strings.TrimSpace(r.blockedWhy), "\n") {
			line("  %s", l)
		}
	}
	line("")
	r.writeVerdict(&b, line)
	r.writeUnneededRule(line)
	return b.String()
}

// lineWriter returns a function that formats a line, wraps it, and writes it to b.
func lineWriter(b *strings.Builder) func(format string, args ...any) {
	return func(format string, args ...any) {
		for _, l := range wrapIndented(fmt.Sprintf(format, args...), reportWidth) {
			b.WriteString(l + "\n")
		}
	}
}

// previewText returns the results of a preview, for a reader who waits for the full search.
func (r *Report) previewText() string {
	var b strings.Builder
	line := lineWriter(&b)
	line("A quick search with %v has found no violation.", r.schedule)
	r.writeResults(line)
	r.writeCommitPairs(line)
	r.writeTogether(line)
	line("")
	if r.blocked > 0 {
		line("A run can end blocked.")
	}
	line("The full search goes on, and may find more.")
	line("")
	return b.String()
}

// scope returns the words that qualify a list of results, or "" if the list is complete.
func (r *Report) scope() string {
	switch {
	case r.Whole:
		return ""
	case r.Why == "":
		return " found with " + r.schedule.String()
	}
	return " found so far"
}

// writeTogether lists the combinations of results. Without Options.Together it points to that option, if a
// reader could take the results of several reads for independent.
func (r *Report) writeTogether(line func(string, ...any)) {
	switch {
	case r.together == nil:
		if r.Wrong == "" && r.numVaryingReads() > 1 {
			line("To see which results one run can have together, add --together or TOGETHER.")
		}
	case len(r.together.rows) == 0:
		line("")
		line("No run has reached its end, so no results are listed together.")
	case len(r.together.rows) == 1:
		line("")
		line("All runs%s have the same reads, outcomes and final values.", r.scope())
	default:
		line("")
		line("Combinations of results in one run%s:", r.scope())
		for _, l := range r.together.lines() {
			line("%s", l)
		}
	}
}

func (r *Report) numVaryingReads() (n int) {
	for i, t := range r.program.threads {
		for k := range t.stmts {
			if t.stmts[k].isRead() && len(r.answers[i][k]) > 1 {
				n++
			}
		}
	}
	return n
}

// writeResults lists the results of each COMMIT, and of each other statement whose result varies.
func (r *Report) writeResults(line func(string, ...any)) {
	var rows [][2]string
	for i, t := range r.program.threads {
		for k := range t.stmts {
			if r.answers.isListed(r.program, i, k) {
				rows = append(rows, [2]string{r.program.label(i, k), lang.Escape(joinAnswers(r.answers[i][k]))})
			}
		}
	}
	if len(rows) == 0 {
		return
	}
	line("")
	line("Possible results%s:", r.scope())
	width := 0
	for _, row := range rows {
		width = max(width, len(row[0]))
	}
	for _, row := range rows {
		for i, l := range wrapIndented(row[1], reportWidth-width-4) {
			if i > 0 {
				row[0] = ""
			}
			line("  %-*s  %s", width, row[0], l)
		}
	}
}

// joinAnswers lists the alternative results of a statement. Commas also separate the rows of one SELECT.
func joinAnswers(answers []string) string {
	if slices.ContainsFunc(answers, func(a string) bool { return strings.Contains(a, ", ") }) {
		return strings.Join(answers, " | ")
	}
	return strings.Join(answers, ", ")
}

// writeCommitPairs says, for each pair of COMMITs in different sessions, how many of the two can commit. It leaves
// out a COMMIT whose result does not always tell that.
func (r *Report) writeCommitPairs(line func(string, ...any)) {
	type commit struct{ thread, at int }
	var commits []commit
	for i, t := range r.program.threads {
		for k := range t.stmts {
			_, isCommit := t.stmts[k].Node.(lang.Commit)
			isUnknown := func(answer string) bool { return answer == errcode.OutcomeUnknown || answer == waits }
			if isCommit && !slices.ContainsFunc(r.answers[i][k], isUnknown) {
				commits = append(commits, commit{i, k})
			}
		}
	}
	commitsIn := func(o outcome, c commit) int {
		if c.at < len(o[c.thread]) && o[c.thread][c.at] == committed {
			return 1
		}
		return 0
	}
	for i, a := range commits {
		for _, b := range commits[i+1:] {
			var possible [3]bool // indexed by how many of the two commit
			for _, o := range r.outcomes {
				possible[commitsIn(o, a)+commitsIn(o, b)] = true
			}
			if a.thread == b.thread || !possible[1] && !possible[2] {
				continue
			}
			text := describePair(possible)
			if r.schedule.isBounded || r.previews != nil {
				text = describeFoundPair(possible)
			}
			line("  %s and %s: %s", r.program.label(a.thread, a.at), r.program.label(b.thread, b.at), text)
		}
	}
}

// describePair words how many of two transactions can commit. possible is indexed by that number.
func describePair(possible [3]bool) string {
	switch possible {
	case [3]bool{2: true}:
		return "both always commit"
	case [3]bool{1: true}:
		return "never both, always one"
	case [3]bool{0: true, 1: true}:
		return "never both, possibly neither"
	case [3]bool{1: true, 2: true}:
		return "both may commit, always at least one"
	}
	return describeFoundPair(possible)
}

// describeFoundPair is like describePair, but does not call anything impossible.
func describeFoundPair(found [3]bool) string {
	var list []string
	for numCommits, text := range []string{"neither", "one", "both"} {
		if found[numCommits] {
			list = append(list, text)
		}
	}
	slices.Reverse(list)
	return strings.Join(list, " or ") + " may commit"
}

// writeVerdict writes the last paragraph of the report.
func (r *Report) writeVerdict(b *strings.Builder, line func(string, ...any)) {
	switch {
	case r.Wrong != "":
		line("VIOLATION after %s: %s.", phrase.Count(r.Length, "transition"),
			lang.Escape(strings.TrimSuffix(r.Wrong, ".")))
		line("Counterexample:")
		line("")
		for l := range strings.SplitSeq(strings.TrimSpace(r.Script), "\n") {
			b.WriteString("  " + l + "\n")
		}
	case r.Unfired != "":
		line("FAILED: %s. Move or remove that crash point.", r.Unfired)
	case r.Whole && verdict.Judge(false, r.verdictLimits) == verdict.None:
		line("No verdict: every order was tried, but not every order could be checked.")
	case r.Whole:
		unless := "a node is down"
		if r.program.hasOwnFaults() {
			unless += " or the script has partitioned the network or damaged a disk"
		}
		if r.program.contains(func(st lang.Stmt) bool { return lang.Keyword(st) == "PREPARE" }) {
			unless += " or a transaction prepared by name is undecided"
		}
		line("Exhaustive. In every state each transaction is atomic, the results reported to "+
			"clients are true, and reads satisfy the requested isolation level. "+
			"In every terminal state nothing is in doubt, unless %s.", unless)
		if r.expect && r.program.expectations.checkable > 0 {
			line("The required expectations hold in every order.")
		}
	case r.Why == "":
		r.writeBoundedVerdict(line)
	default:
		r.writeCoverage(line)
	}
}

// writeBoundedVerdict ends the report of a search that has used up its budget of delays.
func (r *Report) writeBoundedVerdict(line func(string, ...any)) {
	if verdict.Judge(false, r.verdictLimits) == verdict.None {
		line("No verdict: not every order that was tried could be checked.")
		return
	}
	exception := ""
	if r.schedule.maxDelays > 0 {
		exception = ", except for those delays"
	}
	line("No violation was found with %v. That is no proof: the oldest message or sync always went first%s. "+
		"Another order may have other results, or a violation.", r.schedule, exception)
	for _, p := range r.unfiredInBudget {
		line("In no order that was tried did %s crash at %s as the script asks.", p.node, p.point)
	}
}

// writeCoverage ends the report of a search that was interrupted, or has reached a limit.
func (r *Report) writeCoverage(line func(string, ...any)) {
	line("Not exhaustive: %s. No violation was found in the states visited.", r.Why)
	prefix := phrase.Count(r.covered.Depth, "transition")
	if r.covered.Depth == 1 {
		prefix = "transition"
	}
	if r.schedule.isBounded {
		prefix += ", with " + r.schedule.String()
	}
	line("Covered: every interleaving of at least the first %s. Not expanded: %s.",
		prefix, phrase.Count(r.covered.Left, "state"))
	if p := r.previews; p != nil {
		search := "a search"
		if p.isCutShort {
			search = "an unfinished search"
		}
		line("The results include those of %s with %v (%s more).", search, p.last,
			phrase.Count(p.numStates, "state"))
	}
	if !r.stopped {
		line("To go further, give conclave explore a larger --memory or --states. To try fewer orders, give it " +
			"a small --delays. To accept this search, give it --allow-incomplete.")
	}
}

// String describes the fault budget.
func (f faultCounts) String() string {
	some := func(n int, one, many string) string {
		if n == 0 {
			return "no " + one
		}
		return fmt.Sprintf("up to %d %s", n, phrase.Form(n, one, many))
	}
	list := []string{some(f.crashes, "crash", "crashes")}
	if f.drops > 0 {
		list = append(list, some(f.drops, "lost message", "lost messages"))
	}
	if f.dups > 0 {
		list = append(list, some(f.dups, "duplicated message", "duplicated messages"))
	}
	return strings.Join(list, ", ")
}

// sessions lists the session names, as in "alice and carol".
func (p *Program) sessions() string {
	var names []string
	for _, t := range p.threads {
		names = append(names, t.session)
	}
	return phrase.And(names)
}

func (p *Program) ignoredKeywords() string {
	var words []string
	for _, st := range p.ignored {
		if w := lang.Keyword(st.Node); !slices.Contains(words, w) {
			words = append(words, w)
		}
	}
	return strings.Join(words, ", ")
}

// label names a statement, as in "alice COMMIT".
func (p *Program) label(thread, at int) string {
	return p.threads[thread].session + " " + p.statementLabel(thread, at)
}

// statementLabel returns the text of a statement, with its line number if the session has the same
// statement twice.
func (p *Program) statementLabel(thread, at int) string {
	t := p.threads[thread]
	text := t.stmts[at].Canonical()
	same := 0
	for _, st := range t.stmts {
		if st.Canonical() == text {
			same++
		}
	}
	label := lang.Escape(text)
	if same > 1 {
		label += fmt.Sprintf(" (line %d)", t.stmts[at].Pos.Line)
	}
	return label
}

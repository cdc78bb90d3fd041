package explore

import (
	"fmt"
	"slices"
	"strings"

	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// Report is the result of a search. Choices counts transitions, and Ends counts terminal states.
type Report struct {
	States, Choices, Ends int
	// Whole reports whether the search was exhaustive. If not, Why says what stopped it.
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

	covered    Progress
	stopped    bool
	program    *Program
	limits     faultCounts
	expect     bool
	answers    answerSets
	outcomes   map[string]outcome
	blocked    int
	blockedWhy string // the WHY text of one blocked terminal state
	blockedAt  int    // transitions to that state

	examples []example // those of the listed results, and then that of a blocked state
	// hasInterruptedExamples means that Options.Stop has ended the search for the examples.
	hasInterruptedExamples bool

	verdictLimits []verdict.Limit
}

// report summarizes the search.
func (s *search) report() *Report {
	r := &Report{
		States: len(s.states), Choices: len(s.edges), Ends: len(s.terminals), program: s.program,
		limits: s.limits, stopped: s.stopped, Wrong: s.violation, covered: s.progress(),
		Whole: s.violation == "" && !s.full && !s.stopped,
	}
	switch {
	case s.full && len(s.states) < s.options.States:
		r.Why = fmt.Sprintf("the memory limit of %v was reached at %s", s.options.Memory,
			phrase.Count(len(s.states), "state"))
	case s.full:
		r.Why = fmt.Sprintf("the limit of %s was reached", phrase.Count(s.options.States, "state"))
	case s.stopped:
		r.Why = "it was interrupted"
	case s.violation != "":
		r.Why = "it stopped at the first violation"
	}
	if r.Whole {
		r.Unfired = s.unfinished.unfired()
	}
	r.expect, r.answers, r.outcomes = s.expect, s.answers, s.outcomes
	r.answers.sort()
	r.examples = s.listExamples()
	r.verdictLimits = s.verdictLimits()
	if paths, finite := s.countPaths(); finite {
		for _, e := range s.terminals {
			r.Orders += paths[e.state]
		}
	}
	s.countBlocked(r)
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

// countBlocked counts the terminal states in which something is in doubt or waiting, and explains
// the first.
func (s *search) countBlocked(r *Report) {
	for _, e := range s.terminals {
		if !e.blocked {
			continue
		}
		r.blocked++
		if r.blocked == 1 {
			path := s.path(e.state)
			r.blockedAt = len(path) - 1
			r.blockedWhy = s.replay(path).explainWait()
			r.examples = append(r.examples, s.newExample(goal{isBlocked: true}, witness{state: e.state}))
		}
	}
}

// allLimits returns the limits of the verdict, with that of a search that has ended early. The text of the
// report describes such an end apart from the warnings.
func (r *Report) allLimits() []verdict.Limit {
	if r.Whole || r.Wrong != "" {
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
	line := func(format string, args ...any) {
		for _, l := range wrapIndented(fmt.Sprintf(format, args...), reportWidth) {
			b.WriteString(l + "\n")
		}
	}
	faults := r.limits.String()
	if r.program.contains(killsNode) {
		faults += " besides the script's KILL"
	}
	line("%s: %s, in every interleaving, with %s.",
		lang.Escape(r.program.Name), r.program.sessions(), faults)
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
	if r.blocked > 0 {
		line("")
		line("%s blocked. For example, after %s:",
			phrase.Count(r.blocked, "terminal state is", "terminal states are"),
			phrase.Count(r.blockedAt, "transition"))
		for _, l := range strings.Split(strings.TrimSpace(r.blockedWhy), "\n") {
			line("  %s", l)
		}
	}
	line("")
	r.writeVerdict(&b, line)
	return b.String()
}

// writeResults lists the results of each COMMIT, and of each other statement whose result varies.
func (r *Report) writeResults(line func(string, ...any)) {
	var rows [][2]string
	for i, t := range r.program.threads {
		for k := range t.stmts {
			if r.answers.isListed(r.program, i, k) {
				rows = append(rows,
					[2]string{r.program.label(i, k), lang.Escape(strings.Join(r.answers[i][k], ", "))})
			}
		}
	}
	if len(rows) == 0 {
		return
	}
	line("")
	if r.Whole {
		line("Possible results:")
	} else {
		line("Possible results found so far:")
	}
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

// writeCommitPairs says, for each pair of COMMITs in different sessions, whether both can commit
// and whether both can fail.
func (r *Report) writeCommitPairs(line func(string, ...any)) {
	type commit struct{ thread, at int }
	var commits []commit
	for i, t := range r.program.threads {
		for k := range t.stmts {
			if _, is := t.stmts[k].Node.(lang.Commit); is {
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
			line("  %s and %s: %s", r.program.label(a.thread, a.at),
				r.program.label(b.thread, b.at), describePair(possible))
		}
	}
}

// describePair words how many of two transactions can commit. possible is indexed by that number.
func describePair(possible [3]bool) string {
	if !possible[0] && !possible[1] {
		return "both always commit"
	}
	both, neither := "never both", "always one"
	if possible[2] {
		both = "both may commit"
	}
	if possible[0] {
		neither = "possibly neither"
	}
	return both + ", " + neither
}

// writeVerdict writes the last paragraph of the report.
func (r *Report) writeVerdict(b *strings.Builder, line func(string, ...any)) {
	switch {
	case r.Wrong != "":
		line("VIOLATION after %s: %s.", phrase.Count(r.Length, "transition"),
			lang.Escape(strings.TrimSuffix(r.Wrong, ".")))
		line("Counterexample:")
		line("")
		for _, l := range strings.Split(strings.TrimSpace(r.Script), "\n") {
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
	default:
		line("Not exhaustive: %s. No violation was found in the states visited.", r.Why)
		prefix := phrase.Count(r.covered.Depth, "transition")
		if r.covered.Depth == 1 {
			prefix = "transition"
		}
		line("Covered: every interleaving of at least the first %s. Not expanded: %s.",
			prefix, phrase.Count(r.covered.Left, "state"))
		if !r.stopped {
			line("To go further, give conclave explore a larger --memory or --states. " +
				"To accept this search, give it --allow-incomplete.")
		}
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

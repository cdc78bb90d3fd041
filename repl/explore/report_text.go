package explore

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/explain/verdict"
	"conclave/repl"
	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/util/text/phrase"
)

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
	if r.Wrong != "" {
		r.writeViolation(&b, line)
	} else {
		r.writeSearch(line)
		r.writeResults(line)
		r.writeCommitPairs(line)
		r.writeTogether(line)
		r.writeBlocked(line)
		line("")
		r.writeVerdict(line)
		r.writeUnneededRule(line)
	}
	return b.String()
}

// writeViolation writes the report of a search that has found a violation. The verdict and its account come
// first, because a dashboard shows only the start of a long result.
func (r *Report) writeViolation(b *strings.Builder, line func(string, ...any)) {
	c := r.counterexample
	line("VIOLATION after %s: %s.", phrase.Count(c.length, "transition"), lang.Escape(strings.TrimSuffix(r.Wrong, ".")))
	if c.account != "" {
		b.WriteString(repl.Paragraphs(c.account, reportWidth))
	}
	line("")
	script := c.lines
	shorter := slices.DeleteFunc(slices.Clone(script), func(l scriptLine) bool { return l.isDelivery })
	if numDeliveries := len(script) - len(shorter); numDeliveries > maxPrintedDeliveries {
		script = shorter
		line("Counterexample, without its %d lines of DELIVER:", numDeliveries)
	} else {
		line("Counterexample:")
	}
	for l := range strings.SplitSeq(script.String(), "\n") {
		b.WriteString("  " + l + "\n")
	}
	line("")
	r.writeSearch(line)
	r.writeTogether(line)
	line("")
	line("To play the counterexample, type DASHBOARD COUNTEREXAMPLE after EXPLORE.%s",
		inShellOr(" Or save it with conclave explore -o FILE, for conclave dash or conclave diagram.", ""))
}

// maxPrintedDeliveries is the most lines of DELIVER that a report prints. Report.Script has all of them.
const maxPrintedDeliveries = 8

// inShellOr returns advice that names a command line, or on the web site, which has no shell, the other advice.
func inShellOr(inShell, onSite string) string {
	if webpage.Current != nil {
		return onSite
	}
	return inShell
}

// spellOption names an option of the search as its reader can give it. At the prompt, a flag would begin a comment.
func (p *Program) spellOption(flag, words string) string {
	if p.isStatement {
		return words
	}
	return inShellOr(flag+" in a shell, or "+words+" at the prompt", words)
}

// writeSearch says what was searched, and how large the search was.
func (r *Report) writeSearch(line func(string, ...any)) {
	faults := r.limits.String()
	if r.program.hasTrait(trait.CrashesNode) {
		faults += " besides the script's KILL"
	}
	subject := lang.Escape(cmp.Or(r.program.Name, "Your run")) + ": " + r.program.sessions()
	if r.schedule.isBounded {
		line("%s, with %s, and %v.", subject, faults, r.schedule)
	} else {
		line("%s, in every interleaving, with %s.", subject, faults)
	}
	if cfg, _ := r.program.clusterConfig(); cfg.Replicas > 1 {
		line("Syncs and Raft messages are not reordered or lost, but a " +
			"crash may come between them, and any replica may be the first candidate.")
	}
	for _, problem := range r.problems {
		line("In at least one run, %s.", lang.Escape(problem))
	}
	if added := r.program.addedToSetup; added != nil {
		line("Taken for set-up, and run once without added faults: %s.", lang.Escape(quoteAll(added)))
	}
	if n := r.program.numUndone; n > 0 {
		line("Left out: %s that BACK undoes.", phrase.Count(n, "statement"))
	}
	if len(r.program.ignored) > 0 {
		line("Ignored, because the model checker orders the events: %s.", r.program.ignoredKeywords())
	}
	if r.limits.drops == 0 && slices.ContainsFunc(r.program.ignored, isDrop) {
		line("So that DROP loses no message here. To try the loss of each message, allow one: %s.",
			r.program.spellOption("--drops 1", "DROPS 1"))
	}
	if r.limits.crashes == 0 && r.program.hidesCrashInStatement() {
		line("So a KILL comes only after its session's earlier statements, such as COMMIT, have completed. "+
			"To try a crash during them, allow one: %s.", r.program.spellOption("--crashes 1", "CRASHES 1"))
	}
	// In the user's own run, the expectations are only the results that SAVE has added.
	hasOwnExpectations := !r.program.isTyped() || r.expect
	option := r.program.spellOption("--expect", "EXPLORE file EXPECT")
	if text := r.program.expectations.summary(r.expect, option); text != "" && hasOwnExpectations {
		line("%s", text)
	}
	if r.program.isTyped() && r.expect {
		line("Those are the results that your statements have had. To require others, explore a file.")
	}
	line("")
	line("%s, %s, %s", phrase.Count(r.States, "state"), phrase.Count(r.Choices, "transition"),
		phrase.Count(r.Ends, "terminal state"))
}

func isPrepare(st lang.Stmt) bool {
	_, is := st.(lang.Prepare)
	return is
}

func isDrop(st lang.Statement) bool {
	_, is := st.Node.(lang.Drop)
	return is
}

// writeBlocked counts the blocked terminal states, and explains one.
func (r *Report) writeBlocked(line func(string, ...any)) {
	if r.blocked > 0 {
		line("")
		line("%s blocked. For example, after %s:",
			phrase.Count(r.blocked, "terminal state is", "terminal states are"),
			phrase.Count(r.blockedAt, "transition"))
		for l := range strings.SplitSeq(strings.TrimSpace(r.blockedWhy), "\n") {
			line("  %s", l)
		}
	}
}

// lineWriter returns a function that formats a line, wraps it, and writes it to b.
func lineWriter(b *strings.Builder) func(format string, args ...any) {
	return func(format string, args ...any) {
		for _, l := range wrapIndented(fmt.Sprintf(format, args...), reportWidth) {
			b.WriteString(l + "\n")
		}
	}
}

// previewText returns the results of a preview, for a reader who waits for the full search, and the advice on that.
func (r *Report) previewText(advice string) string {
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
	line("%s", advice)
	line("")
	return b.String()
}

// writeVerdict writes the last paragraph of a report without a violation.
func (r *Report) writeVerdict(line func(string, ...any)) {
	switch {
	case r.Unfired != "":
		line("FAILED: %s. Move or remove that crash point.", r.Unfired)
	case r.Whole && verdict.Judge(false, r.verdictLimits) == verdict.None:
		line("No verdict: every order was tried, but not every order could be checked.")
	case r.Whole:
		unless := "a node is down"
		if r.program.hasOwnFaults() {
			unless += " or the script has partitioned the network or damaged a disk"
		}
		if r.program.contains(isPrepare) {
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
	if r.advice != "" {
		line("%s", r.advice)
	}
	if r.smallerSearch != "" {
		line("%s", r.smallerSearch)
	}
	if !r.stopped {
		line("%s", inShellOr("To go further, give conclave explore a larger --memory or --states. To try fewer "+
			"orders, give it a small --delays. To accept this search, give it --allow-incomplete.",
			"To try fewer orders, add DELAYS 0 or DELAYS 1."))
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

// statementLabel returns the text of a statement. If the session has the same statement twice, it adds the line
// number or, in a typed run, which of them it is.
func (p *Program) statementLabel(thread, at int) string {
	t := p.threads[thread]
	text := t.stmts[at].Canonical()
	var same []int
	for i := range t.stmts {
		if t.stmts[i].Canonical() == text {
			same = append(same, i)
		}
	}
	label := lang.Escape(text)
	switch {
	case len(same) == 1:
		return label
	case p.isTyped():
		return fmt.Sprintf("%s (%d of %d)", label, slices.Index(same, at)+1, len(same))
	}
	return fmt.Sprintf("%s (line %d)", label, t.stmts[at].Pos.Line)
}

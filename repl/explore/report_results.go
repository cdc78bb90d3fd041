package explore

import (
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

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
		hasValues := len(r.program.played) > 0
		if r.Wrong == "" && (hasValues || r.numVaryingReads() > 1) {
			line("To see which results one run can have together, add %s.", r.program.spellOption("--together", "TOGETHER"))
		}
		return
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
	if keys := r.together.unavailableKeys(); keys != nil {
		line("UNAVAILABLE at the end of each of these runs: %s.", phrase.Cut(phrase.And(keys), 2*reportWidth))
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

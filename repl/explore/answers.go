package explore

import (
	"cmp"
	"slices"

	"conclave/engine/errcode"
	"conclave/explain/verdict"
	"conclave/repl/lang"
)

// The report lists the possible results of each statement. They are collected from the transitions
// that produce them, and not from the terminal states, because a reduced search merges states that
// differ only in past results.

// answer is one possible result of a statement.
type answer struct {
	thread, index int // the statement is program.threads[thread].stmts[index]
	text          string
}

// newAnswer is an answer that the search has not recorded yet.
type newAnswer struct {
	answer
	err verdict.StatementError // zero unless the answer is an error
}

// What the report shows for a statement that has no result.
const (
	cancelled = "cancelled" // a ROLLBACK or KILL ended it
	waits     = "waits"     // it is waiting in a terminal state
	notRun    = "not run"   // an earlier statement of its session is
)

func lacksResult(text string) bool { return text == cancelled || text == waits || text == notRun }

// resultSets holds what a search has found to be possible.
type resultSets struct {
	outcomes map[string]outcome // the distinct ones, by their text
	answers  answerSets
	errors   map[answer]verdict.StatementError // for the answers that are errors
	// problems is the union of runner.problems over the states.
	problems map[string]bool
	// firstRuns has the first run that was found for each answer.
	firstRuns map[answer]example
	// combinations has the first run for each combination, by its key. It is empty without Options.Together.
	combinations map[string]example
	numBlocked   int     // the terminal states in which something is in doubt or waiting
	firstBlocked example // a run to the first of them
}

func newResultSets(p *Program) resultSets {
	return resultSets{
		outcomes: map[string]outcome{}, answers: newAnswerSets(p), errors: map[answer]verdict.StatementError{},
		firstRuns: map[answer]example{}, combinations: map[string]example{}, problems: map[string]bool{},
	}
}

// merge adds the results of another search of the program.
func (r *resultSets) merge(other *resultSets) {
	for a := range other.firstRuns {
		if _, isKnown := r.firstRuns[a]; !isKnown {
			r.answers[a.thread][a.index] = append(r.answers[a.thread][a.index], a.text)
		}
	}
	r.answers.sort()
	addMissing(r.firstRuns, other.firstRuns)
	addMissing(r.outcomes, other.outcomes)
	addMissing(r.errors, other.errors)
	addMissing(r.problems, other.problems)
	addMissing(r.combinations, other.combinations)
	if r.numBlocked == 0 {
		r.firstBlocked = other.firstBlocked
	}
	// The searches may have found the same states, so their numbers do not add up.
	r.numBlocked = max(r.numBlocked, other.numBlocked)
}

func addMissing[K comparable, V any](to, from map[K]V) {
	for key, value := range from {
		if _, isKnown := to[key]; !isKnown {
			to[key] = value
		}
	}
}

// answerSets holds the possible results by thread and statement.
type answerSets [][][]string

func newAnswerSets(p *Program) answerSets {
	sets := make(answerSets, len(p.threads))
	for i, t := range p.threads {
		sets[i] = make([][]string, len(t.stmts))
	}
	return sets
}

// isListed reports whether the report lists the results of a statement: it is a COMMIT, or they vary.
func (sets answerSets) isListed(p *Program, thread, index int) bool {
	_, commits := p.threads[thread].stmts[index].Node.(lang.Commit)
	numAnswers := len(sets[thread][index])
	return numAnswers > 1 || (commits && numAnswers > 0)
}

// addAnswer records a result and where it was first found. Of the errors with one code, it keeps
// the first that has a cause.
func (s *search) addAnswer(a newAnswer, w witness) {
	if _, isKnown := s.firstRuns[a.answer]; !isKnown {
		s.firstRuns[a.answer] = s.newExample(goal{answer: a.answer}, w)
		s.reach(goal{answer: a.answer}, w)
		s.answers[a.thread][a.index] = append(s.answers[a.thread][a.index], a.text)
	}
	if a.err.Code != "" && s.errors[a.answer].Cause == "" {
		s.errors[a.answer] = a.err
	}
}

// missing returns the runner's results that are not in the sets yet, or whose error lacks its cause there.
func (r *resultSets) missing(run *runner) (list []newAnswer) {
	for i := range run.threads {
		for k, text := range run.threads[i].results {
			a := answer{i, k, text}
			isNew := text != "" && !slices.Contains(r.answers[i][k], text)
			lacksCause := text == errcode.Unavailable && !run.hasEarlyTimeout && r.errors[a].Cause == ""
			if !isNew && !lacksCause {
				continue
			}
			err := run.threads[i].errorOf(k)
			if text == errcode.Unavailable && run.hasEarlyTimeout {
				err.Cause = ""
			}
			list = append(list, newAnswer{a, err})
		}
	}
	return list
}

// addUnanswered adds the statements that have no result in a terminal state.
func (s *search) addUnanswered(state int32, o outcome) {
	add := func(a answer) { s.addAnswer(newAnswer{answer: a}, witness{state: state}) }
	for i, results := range o {
		if n := len(results); n > 0 && results[n-1] == waits {
			add(answer{i, n - 1, waits})
		}
		for k := len(results); k < len(s.answers[i]); k++ {
			add(answer{i, k, notRun})
		}
	}
}

// sort orders each set, so that the order in which the search found the results is not visible.
func (sets answerSets) sort() {
	for _, thread := range sets {
		for _, set := range thread {
			slices.SortFunc(set, compareAnswers)
		}
	}
}

var errorCodes = lang.Codes()

// compareAnswers orders results alphabetically, but with errors after the other results, and the lack of a
// result last.
func compareAnswers(a, b string) int {
	class := func(text string) int {
		switch {
		case slices.Contains(errorCodes, text):
			return 1
		case lacksResult(text):
			return 2
		}
		return 0
	}
	return cmp.Or(cmp.Compare(class(a), class(b)), cmp.Compare(a, b))
}

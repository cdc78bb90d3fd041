package session

// promptResults is what the plain prompt hands to the dashboard.
type promptResults struct {
	results     []Result
	journalLens []int
}

// SetPromptResults stores the latest results of the plain prompt, oldest first, for the dashboard that it is
// about to open on these sessions.
func (t Tooling) SetPromptResults(results []Result) { t.sessions.promptResults.results = results }

// PromptResults returns what SetPromptResults has stored.
func (t Tooling) PromptResults() []Result { return t.sessions.promptResults.results }

// SetPromptJournalLens stores the length of the journal after each of those results, from which the dashboard
// learns which of them a BACK has undone.
func (t Tooling) SetPromptJournalLens(lengths []int) { t.sessions.promptResults.journalLens = lengths }

// PromptJournalLens returns what SetPromptJournalLens has stored.
func (t Tooling) PromptJournalLens() []int { return t.sessions.promptResults.journalLens }

package session

// promptResults is what the plain prompt hands to the dashboard.
type promptResults struct {
	results     []Result
	journalLens []int
}

// SetPromptResults stores the latest results of the plain prompt, oldest first, for the dashboard that it is
// about to open on these sessions.
func (hooks) SetPromptResults(s *Sessions, results []Result) { s.promptResults.results = results }

// PromptResults returns what SetPromptResults has stored.
func (hooks) PromptResults(s *Sessions) []Result { return s.promptResults.results }

// SetPromptJournalLens stores the length of the journal after each of those results, from which the dashboard
// learns which of them a BACK has undone.
func (hooks) SetPromptJournalLens(s *Sessions, lengths []int) { s.promptResults.journalLens = lengths }

// PromptJournalLens returns what SetPromptJournalLens has stored.
func (hooks) PromptJournalLens(s *Sessions) []int { return s.promptResults.journalLens }

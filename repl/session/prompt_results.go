package session

// SetPromptResults stores the latest results of the plain prompt, oldest first, for the dashboard that it is
// about to open on these sessions.
func (hooks) SetPromptResults(s *Sessions, results []Result) { s.promptResults = results }

// PromptResults returns what SetPromptResults has stored.
func (hooks) PromptResults(s *Sessions) []Result { return s.promptResults }

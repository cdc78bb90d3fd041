package tooling

// Sequel says what follows a script on the same sessions.
type Sequel uint8

// The sequels of a script.
const (
	// ScriptFollows means more statements, which may expect an open error, or the end of the run.
	ScriptFollows Sequel = iota
	// UserFollows means the prompt or the dashboard.
	UserFollows
)

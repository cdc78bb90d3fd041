package tooling

// Sequel says what follows a script on the same sessions.
type Sequel uint8

// The sequels of a script.
const (
	ScriptFollows Sequel = iota // more statements, which may expect an open error, or else the end of the run
	UserFollows                 // the prompt or the dashboard
)

package console

import (
	"fmt"
	"time"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/remote"
)

// commandTimeLimit is how long a command, such as a huge ADVANCE, may hold the mutex.
const commandTimeLimit = 2 * time.Second

// runWithTimeLimit calls run, and interrupts its statement after commandTimeLimit. It reports whether it has.
func (c *console) runWithTimeLimit(run func()) (hasReachedLimit bool) {
	timer := time.AfterFunc(commandTimeLimit, c.sessions.Interrupt)
	// After a panic, the timer must not interrupt the statement of another client.
	defer timer.Stop()
	run()
	return !timer.Stop()
}

func timeLimitMessage() string {
	return fmt.Sprintf("the server has interrupted this statement, because it allows only %v of real time. "+
		"The local prompt and scripts have no such limit.", commandTimeLimit)
}

// reportTimeLimit follows the result of a statement that has reached the limit. It reports whether the statement
// counts as failed, although its result may be ok: later statements would run at an earlier time than intended.
func (o *terminalOutput) reportTimeLimit(st lang.Stmt) (hasFailed bool) {
	reply := remote.Reply{Note: timeLimitMessage()}
	switch st.(type) {
	case lang.Advance, lang.Run, lang.Step:
		reply.Failure = &remote.Failure{Code: errcode.Limit, Message: reply.Note}
	}
	o.unsent = append(o.unsent, reply)
	return reply.Failure != nil
}

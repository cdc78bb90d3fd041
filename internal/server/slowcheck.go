package server

import (
	"fmt"
	"io"
	"time"
)

// quietCheckTime is how long the last check of the history may take without a word.
const quietCheckTime = 2 * time.Second

// announceSlowCheck explains the wait if the last check outlasts quietCheckTime. The caller must have
// stopped catching signals, and must call done when the check has ended. Nothing is written after that.
func announceSlowCheck(w io.Writer, opts Options) (done func()) {
	if opts.Check == "" {
		return func() {}
	}
	key := "another Ctrl-C"
	if len(opts.Command) > 0 || opts.Dash { // these end without a first one
		key = "Ctrl-C"
	}
	written := make(chan struct{})
	timer := time.AfterFunc(quietCheckTime, func() {
		fmt.Fprintf(w, "conclave: checking the history at level %s; %s quits without a verdict\n", opts.Check, key)
		close(written)
	})
	return func() {
		if !timer.Stop() {
			<-written
		}
	}
}

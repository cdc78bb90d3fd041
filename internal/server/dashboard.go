package server

import (
	"errors"
	"os"

	"conclave/internal/server/console"
	"conclave/repl"
	"conclave/repl/session/live"
)

// showDashboard shows the cluster until the user quits or a signal arrives, and returns the exit
// code.
func (in *instance) showDashboard(o *repl.Options, signals <-chan os.Signal) int {
	err := errors.New("this program has no dashboard")
	if o.Dashboard != nil {
		served := &live.Server{Cluster: console.Live(in.db), Stdin: o.Stdin, Signals: signals}
		invite := func() (url string, lines []string) {
			v := in.invitation()
			return v.endpoint.URL(), v.lines("This machine is on no network. Join one, and open ? again.")
		}
		live.SetAccess(served, live.Access{HasPassword: in.endpoint.Password != "", Invite: invite})
		err = o.Dashboard(&repl.Screen{Out: o.Stdout, Colour: o.Colour, LookupEnv: o.LookupEnv, Served: served})
	}
	if err != nil {
		printError(o, err)
		return exitUsage
	}
	return 0
}

package server

import (
	"errors"
	"os"

	"conclave/internal/server/console"
	"conclave/internal/sessionapi/live"
	"conclave/repl"
)

// showDashboard shows the cluster until the user quits or a signal arrives, and returns the exit
// code.
func (in *instance) showDashboard(o *repl.Options, signals <-chan os.Signal) int {
	err := errors.New("this program has no dashboard")
	if o.Dashboard != nil {
		served := &live.Server{
			Cluster: console.Live(in.db), URL: in.invitation.endpoint.URL(), Stdin: o.Stdin, Signals: signals,
		}
		live.SetInvitation(served, in.invitation.lines())
		err = o.Dashboard(&repl.Screen{Out: o.Stdout, Colour: o.Colour, LookupEnv: o.LookupEnv, Served: served})
	}
	if err != nil {
		printError(o, err)
		return exitUsage
	}
	return 0
}

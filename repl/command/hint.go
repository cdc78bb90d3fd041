package command

import (
	"cmp"
	"fmt"

	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// hintedConfig returns the configuration for a command that runs a script, perhaps several times. printHint
// prints the first hint on the placement of the script's keys, if there is one, to standard error.
func hintedConfig(o *repl.Options) (config session.Config, printHint func()) {
	var first string
	config = o.Config()
	config.Tooling.HandleHint = func(hint string) { first = cmp.Or(first, hint) }
	return config, func() {
		if first != "" {
			fmt.Fprintln(o.Stderr, "conclave: "+lang.Escape(first))
		}
	}
}

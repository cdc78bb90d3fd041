package cli

import (
	"context"
	"errors"
	"flag"
	"os/exec"
	"os/signal"
	"syscall"
	"time"

	"conclave-stores/internal/certify"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/util/osfile/signals"
)

// certifyCommand returns the command `conclave-stores certify`.
func certifyCommand() *command.Command {
	var config certify.Config
	return &command.Command{
		Name:    "certify",
		Summary: "test a participant of two-phase commit against its rules",
		Usage:   []string{"certify -- COMMAND [ARGUMENT ...]"},
		Help: `Starts COMMAND in the current folder, with PORT set to a free port. It must serve
TransactionService (transaction.proto) in plain text on 127.0.0.1:$PORT. certify
calls it, kills it with SIGKILL, starts it again, and prints each rule that it
breaks with the calls that show it. docs/reference/participants.md explains the rules.`,
		Tail: "Exit code: 0 all rules hold, 1 a rule is broken or nothing listens, 2 bad usage",
		Flags: func(_ *repl.Options, f *flag.FlagSet) {
			config = certify.Config{CallTimeout: defaultCallTimeout, StartTimeout: time.Minute}
			f.StringVar(&config.Operation, "operation", "reserve",
				"an operation `NAME` that gets a yes vote (default reserve)")
			f.Func("payload", "its payload `TEXT` (default: a new item each time)", func(v string) error {
				config.Payload = &v
				return nil
			})
			f.Func("call-timeout", "allow each call `TIME` (default 5s)",
				setDuration(&config.CallTimeout))
			f.Func("start-timeout", "allow each start `TIME` (default 1m)",
				setDuration(&config.StartTimeout))
		},
		Run: func(o *repl.Options, args []string) int {
			if len(args) == 0 {
				return command.Usage(o, "certify", "certify takes the command that starts a participant: "+
					"certify -- python3 participant.py")
			}
			if _, err := exec.LookPath(args[0]); err != nil {
				return command.Usage(o, "certify", "cannot run %s: %v", args[0], errors.Unwrap(err))
			}
			config.Command = args
			return runCertify(o, config)
		},
	}
}

func runCertify(o *repl.Options, config certify.Config) int {
	// The participant has its own process group, so these signals do not reach it. certify must
	// survive them, and a closed pipe, to kill it.
	ctx, stop := signal.NotifyContext(context.Background(), signals.Terminating()...)
	defer stop()
	signal.Ignore(syscall.SIGPIPE)
	passed, err := certify.Run(ctx, config, o.Stdout)
	switch {
	case ctx.Err() != nil:
		printError(o, "interrupted")
		return exitInterrupted
	case err != nil:
		printError(o, err.Error())
		return exitFailed
	case !passed:
		return exitFailed
	}
	return 0
}

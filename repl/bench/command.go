package bench

import (
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"time"

	"conclave/engine"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/repl/lang"
	"conclave/util/text/ascii"
	"conclave/util/text/phrase"
	"conclave/util/text/progress"
)

// Command returns the command `conclave bench`.
func Command() *command.Command { return On(100_000, nil) }

// On returns the command with the given default number of keys, measuring the Store that open
// returns. If open is nil it measures a simulated cluster.
func On(keys int, open func() (Store, error)) *command.Command {
	b := &benchCmd{open: open}
	return &command.Command{
		Name:    "bench",
		Summary: "measure throughput and latency in wall time",
		Usage:   []string{"bench [--workload NAME] [--nodes N] [--clients N] [--time 5s]"},
		Help: "Clients run one kind of transaction as fast as they can. The report shows\n" +
			"throughput, latency, retries after conflicts, and the messages, log records\n" +
			"and syncs per transaction. The workloads:\n\n" + listWorkloads(),
		Tail: "After the run all keys are read back; the exit code is 1 if money was lost.",
		Flags: func(_ *repl.Options, f *flag.FlagSet) {
			f.StringVar(&b.name, "workload", "transfer", "run `NAME` (transfer)")
			f.IntVar(&b.nodes, "nodes", 3, "`N` nodes, from 1 to 99 (3)")
			if open == nil {
				f.IntVar(&b.replicas, "replicas", 1, "`N` replicas of each range: 1, 3, 5, ... (1)")
			}
			f.IntVar(&b.clients, "clients", 1, "`N` concurrent clients (1)")
			f.IntVar(&b.keys, "keys", keys, fmt.Sprintf("`N` keys (%d)", keys))
			f.Uint64Var(&b.seed, "seed", 1, "random seed `N` for the clients (1)")
			f.DurationVar(&b.time, "time", 5*time.Second, "run for this `TIME`: 500ms, 5s, 1m (5s)")
			f.BoolVar(&b.asJSON, "json", false, "print one line of JSON, with durations in nanoseconds")
		},
		Run: b.run,
	}
}

func listWorkloads() string {
	var s strings.Builder
	for _, w := range workloads {
		fmt.Fprintf(&s, "  %-9s %s\n", w.name, w.description)
	}
	return strings.TrimRight(s.String(), "\n")
}

// benchCmd holds the flags of `conclave bench`.
type benchCmd struct {
	config
	name   string
	asJSON bool
	open   func() (Store, error)
}

// Exit codes, the same as in package repl.
const (
	exitFailed      = 1
	exitInterrupted = 130
)

func (b *benchCmd) run(o *repl.Options, args []string) int {
	if len(args) > 0 {
		return command.Usage(o, "bench", "bench takes no arguments, got %s", args[0])
	}
	if err := b.validate(); err != nil {
		return command.Usage(o, "bench", "%v", err)
	}
	if b.open != nil {
		var err error
		b.store, err = b.open()
		if err != nil {
			return reportError(o, err)
		}
	}
	showProgress := progress.New(o.Stderr).Show
	r, err := newRun(b.config, func(keys int) {
		if keys > 0 {
			showProgress(fmt.Sprintf("%s of %s keys", phrase.Number(keys), phrase.Number(b.keys)))
		}
	})
	if err != nil {
		showProgress("")
		return reportError(o, err)
	}
	code := 0
	out, err := r.measure(func() {
		if !b.wait(r, showProgress) {
			code = exitInterrupted
		}
	})
	text := ascii.ReplaceIfOn(o.LookupEnv, out.text())
	if b.asJSON {
		text = out.json()
	}
	if printed := o.Print(text); printed != 0 {
		return printed
	}
	if err != nil {
		return reportError(o, err)
	}
	return code
}

func reportError(o *repl.Options, err error) int {
	for line := range strings.SplitSeq(err.Error(), "\n") {
		fmt.Fprintf(o.Stderr, "conclave: %s\n", lang.Escape(line))
	}
	return exitFailed
}

// validate looks up the workload and checks the ranges of the flags.
func (b *benchCmd) validate() (err error) {
	b.workload, err = findWorkload(b.name)
	if err != nil {
		return err
	}
	switch {
	case b.nodes < 1 || b.nodes > engine.MaxNodes:
		return fmt.Errorf("a cluster has 1 to %d nodes, not %d", engine.MaxNodes, b.nodes)
	case b.clients < 1 || b.clients > 10_000:
		return fmt.Errorf("--clients takes 1 to 10000, not %d", b.clients)
	case b.replicas != 0 && (b.replicas%2 != 1 || b.replicas > b.nodes):
		return fmt.Errorf("--replicas takes an odd number from 1 to %d, not %d", b.nodes, b.replicas)
	case b.keys < max(200, b.nodes) || b.keys > 10_000_000:
		return fmt.Errorf("--keys takes 200 to 10000000, not %d", b.keys)
	case b.time <= 0:
		return fmt.Errorf("--time must be positive, not %v", b.time)
	}
	return nil
}

// wait shows progress until the time is up. It returns false if Ctrl-C ended the run early.
func (b *benchCmd) wait(r *run, showProgress func(string)) bool {
	interrupt := make(chan os.Signal, 1)
	signal.Notify(interrupt, os.Interrupt)
	defer signal.Stop(interrupt)
	deadline := time.NewTimer(b.time)
	defer deadline.Stop()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	defer showProgress("")
	for {
		select {
		case <-deadline.C:
			return true
		case <-interrupt:
			return false
		case <-tick.C:
			if r.stop.Load() {
				return true // a client has failed
			}
			showProgress(r.progress())
		}
	}
}

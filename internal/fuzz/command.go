package fuzz

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"time"

	"conclave/repl"
	"conclave/repl/command"
	"conclave/repl/lang"
	"conclave/util/gctuning"
	"conclave/util/osfile/userfile"
	"conclave/util/text/phrase"
	"conclave/util/text/progress"
	"conclave/util/text/shellword"
)

// Command returns the `conclave fuzz` subcommand.
func Command() *command.Command {
	f := &fuzzCommand{}
	return &command.Command{
		Name:    "fuzz",
		Summary: "simulation tests with random clusters, clients and faults",
		Usage: []string{
			"fuzz [--seeds N] [--from N] [--time 5m] [--jobs N] [--out FILE]",
			"fuzz --subject NAME ...",
		},
		Help: `Each seed generates a cluster of 1 to 7 nodes, clients at every isolation level,
and faults: crashes at any point, partitions, lost, duplicated and delayed
messages, disk failures, flipped bits, splits. Every result is checked while the
faults last. Then all faults are healed, and nothing may remain in doubt.
Each seed is run twice, and both runs must have the same trace.

Each seed runs the general scenario and one of the others in turn. --subject
runs a single scenario:
` + strings.Join(phrase.Wrap(scenarioNames(), 78), "\n") + `.

The first invariant violation ends the test. The command that reproduces it is
printed, and a minimal failing script is written to a file, which the prompt
and the dashboard can run.`,
		Tail: "The exit code is 1 if an invariant was violated.",
		Flags: func(_ *repl.Options, flags *flag.FlagSet) {
			flags.Uint64Var(&f.seeds, "seeds", 0, "run `N` seeds (1000; with --time, no limit)")
			flags.Uint64Var(&f.from, "from", 1, "begin with seed `N` (1)")
			flags.DurationVar(&f.time, "time", 0, "stop after this `TIME`: 30s, 5m, 8h")
			flags.IntVar(&f.jobs, "jobs", 0, "run `N` seeds in parallel (one per core)")
			flags.StringVar(&f.scenario, "subject", "", "run only the scenario `NAME` (all)")
			flags.StringVar(&f.out, "out", "", "write the script of a failure to `FILE` (fuzz-SEED.kv)")
		},
		Run: func(o *repl.Options, args []string) int {
			if len(args) > 0 {
				return command.Usage(o, "fuzz", "fuzz takes no %s", args[0])
			}
			if err := userfile.CheckOutput("--out", f.out); err != nil {
				return command.Usage(o, "fuzz", "%v", err)
			}
			return f.run(o)
		},
	}
}

// fuzzCommand holds the flags of one invocation.
type fuzzCommand struct {
	seeds, from uint64
	time        time.Duration
	jobs        int
	out         string
	scenario    string
}

func (f *fuzzCommand) run(o *repl.Options) int {
	only := scenarioNamed(f.scenario)
	if only == nil && f.scenario != "" {
		return command.Usage(o, "fuzz", "unknown scenario %s: choose one of %s", f.scenario,
			scenarioNames())
	}
	switch {
	case f.seeds == 0 && f.time == 0:
		f.seeds = 1000
	case f.seeds == 0:
		f.seeds = 1 << 62
	}
	if f.jobs < 1 {
		f.jobs = runtime.GOMAXPROCS(0)
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, os.Interrupt)
	defer signal.Stop(stop)
	defer gctuning.Use(gctuning.Simulation)()
	c := newCampaign(f.from, f.seeds, f.jobs)
	c.interrupt, c.only = stop, only
	if f.time > 0 {
		c.deadline = time.After(f.time)
	}
	line := progress.New(o.Stderr)
	c.progress = line.Show
	c.run()
	line.Clear()
	if c.failure != nil {
		f.reportFailure(o, c.failure)
	}
	fmt.Fprint(o.Stdout, c.summary())
	fmt.Fprintf(o.Stderr, "%s: %s\n", c.took.Round(100*time.Millisecond), c.throughput(c.took))
	switch {
	case c.failure != nil:
		return 1
	case c.interrupted:
		// 128 + SIGINT, as shells report an interrupted command.
		return 130
	}
	return 0
}

// reportFailure prints a seed's violation and writes the shrunk script that reproduces it.
func (f *fuzzCommand) reportFailure(o *repl.Options, res *seedResult) {
	repeat := fmt.Sprintf("conclave fuzz --from %d --seeds 1", res.seed)
	if res.sim.scenario != general {
		repeat += " --subject " + res.sim.scenario.name
	}
	found := res.sim.bestViolation()
	fmt.Fprintf(o.Stdout, "FAIL %s\n     %s: %s\n", repeat, found.kind, lang.Escape(found.message))
	fmt.Fprintf(o.Stderr, "%s", res.sim.stack) // set after a panic; contains no keys or values
	if res.nondeterministic || found.kind == "livelock" {
		return // no terminating script reproduces these
	}
	lines, runs := shrink(res.sim, found.symptom)
	name := cmp.Or(f.out, fmt.Sprintf("fuzz-%d.kv", res.seed))
	text, isVisible := formatFailure(res.sim.scenario, lines, found.symptom, repeat)
	if err := userfile.WriteOutput(name, []byte(text), o.Stderr); err != nil {
		fmt.Fprintf(o.Stderr, "conclave: %s\n", lang.Escape(err.Error()))
		return
	}
	shown := "conclave " + shellword.Quote(name)
	if !shellword.CanPaste(shown) {
		shown = name
	}
	fmt.Fprintf(o.Stdout, "     shrunk to %d of %d lines in %d runs: %s\n\n",
		len(lines), len(res.sim.lines), runs, lang.Escape(shown))
	if !isVisible {
		fmt.Fprintf(o.Stdout,
			"     %s passes at the prompt: only the command above detects the violation.\n\n",
			lang.Escape(name))
	}
}

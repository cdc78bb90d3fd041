package fuzz

import (
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"github.com/charmbracelet/x/term"

	"conclave/repl"
	"conclave/repl/command"
	"conclave/repl/lang"
	"conclave/repl/phrase"
)

// Command is `conclave fuzz`.
func Command() *command.Command {
	f := &fuzzing{}
	return &command.Command{
		Name:    "fuzz",
		Summary: "random clusters, clients and faults: is every promise kept?",
		Usage: []string{
			"fuzz [--seeds N] [--from N] [--time 5m] [--jobs N] [--out FILE]",
			"fuzz --subject NAME ...",
		},
		Help: `Each seed makes up a cluster of 1 to 7 nodes, clients at every isolation level,
and faults: crashes at any point, partitions, lost, doubled and late messages,
bad disks, flipped bits, splits. While the faults last, all that clients see and
are told is checked. Then everything heals, and nothing may be left in doubt.
Each seed is played twice, and both runs must have the same trace.

Besides this general play each seed has one about a special subject. Subjects
take turns, and --subject plays one alone:
` + strings.Join(phrase.Wrap(subjectNames(), 78), "\n") + `.

The first broken promise ends the run. The command that repeats it is printed,
and the shortest script that still fails is written to a file, which the prompt
and the dashboard can play.`,
		Tail: "The exit code is 1 if a promise was broken.",
		Flags: func(_ *repl.Options, flags *flag.FlagSet) {
			flags.Uint64Var(&f.seeds, "seeds", 0, "play `N` seeds (1000; with --time, no limit)")
			flags.Uint64Var(&f.from, "from", 1, "begin with seed `N` (1)")
			flags.DurationVar(&f.time, "time", 0, "stop after this `TIME`: 30s, 5m, 8h")
			flags.IntVar(&f.jobs, "jobs", 0, "play `N` seeds at the same time (one per core)")
			flags.StringVar(&f.subject, "subject", "", "play only the subject `NAME` (all)")
			flags.StringVar(&f.out, "out", "", "write the script of a failure to `FILE` (fuzz-SEED.kv)")
		},
		Run: func(o *repl.Options, args []string) int {
			if len(args) > 0 {
				return command.Usage(o, "fuzz", "fuzz takes no %s", args[0])
			}
			return f.run(o)
		},
	}
}

// fuzzing is one call of the command.
type fuzzing struct {
	seeds, from uint64
	time        time.Duration
	jobs        int
	out         string
	subject     string
}

func (f *fuzzing) run(o *repl.Options) int {
	only := subjectNamed(f.subject)
	if only == nil && f.subject != "" {
		return command.Usage(o, "fuzz", "there is no subject %s: choose one of %s", f.subject,
			subjectNames())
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
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // a play needs little, and leaves much behind
	c := newCampaign(f.from, f.seeds, f.jobs)
	c.interrupt, c.only = stop, only
	if f.time > 0 {
		c.deadline = time.After(f.time)
	}
	if term.IsTerminal(o.Stderr.Fd()) {
		c.progress = func(line string) { fmt.Fprintf(o.Stderr, "\r\x1b[K%s", line) }
	}
	c.run()
	if c.progress != nil {
		c.progress("")
	}
	if c.failure != nil {
		f.tell(o, c.failure)
	}
	fmt.Fprint(o.Stdout, c.summary())
	fmt.Fprintf(o.Stderr, "%s: %s\n", c.took.Round(100*time.Millisecond), c.pace(c.took))
	switch {
	case c.failure != nil:
		return 1
	case c.interrupted:
		return 130
	}
	return 0
}

// tell says what a seed has failed in, and writes the shortest script that does.
func (f *fuzzing) tell(o *repl.Options, p *performance) {
	repeat := fmt.Sprintf("conclave fuzz --from %d --seeds 1", p.seed)
	if p.play.subject != general {
		repeat += " --subject " + p.play.subject.name
	}
	found := p.play.best()
	fmt.Fprintf(o.Stdout, "FAIL %s\n     %s: %s\n", repeat, found.kind, lang.Escape(found.says))
	fmt.Fprintf(o.Stderr, "%s", p.play.stack) // of a panic; no key or value stands in it
	if p.differs || found.kind == "endless" {
		return // no script shows it, or none that ends
	}
	lines, plays := shrink(p.play, found.kind)
	name := f.out
	if name == "" {
		name = fmt.Sprintf("fuzz-%d.kv", p.seed)
	}
	head := []string{found.kind + ": " + lang.Escape(found.says), repeat}
	text := script(head, lines, found.kind)
	if !fails(text) {
		head = append(head, "",
			"No statement can show it: played at the prompt this script passes. That line shows it.")
		text = script(head, lines, found.kind)
	}
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		fmt.Fprintf(o.Stderr, "conclave: %s\n", lang.Escape(err.Error()))
		return
	}
	fmt.Fprintf(o.Stdout, "     %d lines of %d fail in the same way (%d plays): conclave %s\n\n",
		len(lines), len(p.play.lines), plays, lang.Escape(name))
	if len(head) > 2 {
		fmt.Fprintf(o.Stdout, "     No statement can show it, only the line above: %s passes.\n\n",
			lang.Escape(name))
	}
}

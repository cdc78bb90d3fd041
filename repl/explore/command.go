package explore

import (
	"cmp"
	"flag"
	"fmt"
	"math"
	"os"
	"runtime"
	"time"

	"conclave/explain/verdict"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/repl/lang"
	"conclave/repl/lang/warning"
	"conclave/repl/scriptrun"
	"conclave/repl/session"
	"conclave/util/gctuning"
	"conclave/util/osfile/signals"
	"conclave/util/osfile/userfile"
	"conclave/util/text/phrase"
	"conclave/util/text/progress"
)

// Command returns the `conclave explore` subcommand.
func Command() *command.Command {
	e := &exploreCommand{}
	return &command.Command{
		Name:    "explore",
		Summary: "model-check a small script in every interleaving",
		Usage: []string{
			"explore FILE|LESSON [--crashes N] [--drops N] [--dups N] [--delays N]",
			"explore ... [--together] [--expect] [--examples DIR] [--states N]",
		},
		Help: `Runs a script in every order of its sessions' statements, messages, syncs and
timers, with the faults that you allow at every possible point. Its set-up (HELP
set-up) runs once. The invariants are checked in every state, and the possible
results are listed. A violation is printed as a short script. The scripts of
--examples have the fewest faults, need no flags, and play in conclave dash.

--delays tries few orders of messages: that is quick, but no proof. Without it,
a terminal shows the results of --delays 0, then 1, while a long search runs.

--expect skips the expectations of WAITING and of inspection statements. At a
limit or Ctrl-C there is no verdict. Reports are alike on any number of cores.`,
		Tail: "The exit code is 1 for a violation, a crash point that never fires or an example\n" +
			"that could not be written, 2 if there is no verdict, and 130 if interrupted.",
		Cluster: true,
		Flags: func(o *repl.Options, f *flag.FlagSet) {
			f.IntVar(&e.options.Crashes, "crashes", 0, "with up to `N` crashes")
			f.IntVar(&e.options.Drops, "drops", 0, "with up to `N` lost messages")
			f.IntVar(&e.options.Dups, "dups", 0, "with up to `N` duplicated messages")
			f.IntVar(&e.options.Delays, "delays", unset, "let up to `N` events overtake a message or sync (any)")
			f.BoolVar(&e.options.Together, "together", false, "list the results that one run can have together")
			f.BoolVar(&o.JSON, "json", false, "print the report as one JSON object")
			f.IntVar(&e.options.States, "states", unset,
				"keep at most `N` states; a million take about 200 MB")
			f.StringVar(&e.memory, "memory", "", "keep as many states as fit into `SIZE`: 500MB, 4GB")
			f.IntVar(&e.options.Jobs, "jobs", 0, "search on `N` cores (all)")
			f.BoolVar(&e.options.Expect, "expect", false,
				"require the expectations (=>) to hold in every order")
			f.BoolVar(&e.options.NoReduction, "no-reduction", false,
				"use only the basic reductions: slower, same results")
			f.BoolVar(&e.allowsIncomplete, "allow-incomplete", false, "a search that reaches its limit passes")
			f.StringVar(&e.examples, "examples", "", "write a script for each result to `DIR`, new or empty")
			f.StringVar(&e.out, "o", "", "write the counterexample script to `FILE`")
		},
		Run: e.run,
	}
}

// exploreCommand holds the flags of one invocation.
type exploreCommand struct {
	options  Options
	out      string
	memory   string
	examples string

	allowsIncomplete bool
}

func (e *exploreCommand) run(o *repl.Options, args []string) int {
	opts := e.options
	switch {
	case len(args) != 1:
		return command.Usage(o, "explore", "explore takes one script")
	case opts.Crashes < 0 || opts.Drops < 0 || opts.Dups < 0:
		return command.Usage(o, "explore", "the number of faults cannot be negative")
	case opts.Delays < 0 && opts.Delays != unset:
		return command.Usage(o, "explore", "--delays cannot be negative")
	case opts.States < 1 && opts.States != unset:
		return command.Usage(o, "explore", "--states must be at least 1")
	case opts.Jobs < 0 || opts.Jobs > maxJobs:
		return command.Usage(o, "explore", "--jobs must be 1 to %d", maxJobs)
	}
	if e.memory != "" {
		if err := opts.Memory.Set(e.memory); err != nil {
			return command.Usage(o, "explore", "--memory takes %v, not %s", err, e.memory)
		}
		// Without a limit, the garbage collector lets the heap grow to twice the live data.
		overhead := Size(2+cmp.Or(opts.Jobs, runtime.GOMAXPROCS(0))) * workerBytes
		defer gctuning.LimitMemory(int64(opts.Memory + overhead))()
	}
	defer gctuning.Use(gctuning.Search)()
	opts.States = max(opts.States, 0)
	opts.HasDelays = opts.Delays != unset
	opts.Delays = max(opts.Delays, 0)
	opts.Examples = e.examples != ""
	if err := userfile.CheckOutput("-o", e.out, scriptrun.InputFiles(args[0])...); err != nil {
		return command.Usage(o, "explore", "%v", err)
	}
	name, src, err := o.ReadScript(args[0])
	if err != nil {
		return command.Usage(o, "explore", "%v", err)
	}
	p, errs := ReadFor(name, src, o.NodeNames)
	for _, err := range errs {
		fmt.Fprintln(o.Stderr, lang.Escape(err.Error()))
	}
	if len(errs) > 0 {
		return 2
	}
	if e.examples != "" {
		if err := createExampleDir(e.examples); err != nil {
			return command.Usage(o, "explore", "%v", err)
		}
	}
	p.On(o.Config())
	r, err := p.runInteractive(opts, o.Stderr)
	if err != nil {
		fmt.Fprintln(o.Stderr, lang.Escape(err.Error()))
		return 1
	}
	return e.output(o, r, statementOf(args[0], opts))
}

// statementOf returns the EXPLORE statement that makes the same search.
func statementOf(file string, o Options) lang.Explore {
	return lang.Explore{
		File: file, Expect: o.Expect, Together: o.Together,
		HasCrashes: o.Crashes > 0, Crashes: lang.N(int64(o.Crashes)),
		HasDrops: o.Drops > 0, Drops: lang.N(int64(o.Drops)),
		HasDups: o.Dups > 0, Dups: lang.N(int64(o.Dups)),
		HasDelays: o.HasDelays, Delays: lang.N(int64(o.Delays)),
	}
}

// output prints the report, writes the files that the flags ask for, and returns the exit code.
func (e *exploreCommand) output(o *repl.Options, r *Report, st lang.Explore) int {
	if e.out != "" && r.Script == "" {
		fmt.Fprintf(o.Stderr, "conclave: no violation was found, so %s was not written.\n"+
			"--examples DIR writes a script for each possible result.\n", lang.Escape(e.out))
	} else if e.out != "" {
		if err := userfile.WriteOutput(e.out, []byte(r.Script), o.Stderr); err != nil {
			fmt.Fprintf(o.Stderr, "conclave: %s\n", lang.Escape(err.Error()))
		}
	}
	paragraph, isComplete := "", true
	if e.examples != "" {
		paragraph, isComplete = r.writeExamples(e.examples, o.Stderr)
	}
	limits := r.allLimits()
	if e.allowsIncomplete && !r.stopped {
		limits = r.verdictLimits
	}
	text := r.Text() + paragraph
	if o.JSON {
		text = formatJSON(st, r.explored(r.textWithoutLimits()+paragraph, limits), limits)
	}
	code := o.Print(text)
	switch {
	case r.Wrong != "" || r.Unfired != "" || !isComplete:
		return max(code, 1)
	case r.stopped, r.hasInterruptedExamples:
		return 130
	}
	return max(code, verdict.Judge(false, limits).ExitCode())
}

// formatJSON returns the line that --json prints for the statement.
func formatJSON(st lang.Explore, found session.Explored, limits []verdict.Limit) string {
	res := &session.Result{
		File: st.File, Statement: lang.Canonical(st), Stmt: st, Status: session.OK,
		Text: found.Text, Together: found.Together, Error: found.Verdict(),
	}
	if res.Error != nil {
		res.Status = session.Failed
	}
	for _, limit := range verdict.WithoutGaps(limits) {
		res.Warnings = append(res.Warnings, warning.ForLimit(limit))
	}
	return string(repl.JSON{}.Append(nil, res))
}

const (
	maxJobs = 1024
	unset   = math.MinInt // the flag was not given
)

// runInteractive runs a search that Ctrl-C interrupts, with a progress line if stderr is a
// terminal.
func (p *Program) runInteractive(opts Options, stderr *os.File) (*Report, error) {
	stop := make(chan os.Signal, 1)
	signals.NotifyInterrupt(stop)
	defer signals.Stop(stop)
	opts.Stop = func() bool {
		signals.Poll()
		return len(stop) > 0
	}
	line := progress.New(stderr)
	if !line.IsShown() {
		return p.Run(opts)
	}
	return p.runWithProgress(opts, watcher{showLine: line.Show, showPreview: line.Print})
}

// previewDelay is how long a search must have run before a preview is shown. The report of a shorter search
// would follow its preview at once.
const previewDelay = 700 * time.Millisecond

// progressInterval is the least time between two reports of progress.
const progressInterval = 200 * time.Millisecond

// watcher shows a running search. Each of its functions may be nil.
type watcher struct {
	// showLine receives a line of progress, and at the end an empty one.
	showLine    func(string)
	showStates  func(int)
	showPreview func(string)
}

// showProgress shows how far a search has got in the given time.
func (w watcher) showProgress(p Progress, elapsed time.Duration) {
	if w.showStates != nil {
		w.showStates(p.States)
	}
	if w.showLine != nil {
		// Ahead counts the states found by lookahead, and Left those not yet expanded.
		rate := float64(p.States+p.Ahead) / elapsed.Seconds()
		w.showLine(fmt.Sprintf("%s (Ctrl-C stops), %s a second, depth %d, at least %s left, %v",
			phrase.Count(p.States, "state"), phrase.Number(int(rate)),
			p.Depth, phrase.Number(p.Left), p.Memory))
	}
}

// runWithProgress runs a search, and passes its progress and its previews to w.
func (p *Program) runWithProgress(o Options, w watcher) (*Report, error) {
	if w.showLine != nil {
		defer w.showLine("")
	}
	began, preview := time.Now(), ""
	showIfDue := func() {
		if preview != "" && time.Since(began) >= previewDelay {
			w.showPreview(preview)
			preview = ""
		}
	}
	if w.showPreview != nil {
		o.Preview = func(text string) {
			preview = text
			showIfDue()
		}
	}
	lastShown := began
	o.Progress = func(progress Progress) {
		showIfDue()
		if time.Since(lastShown) >= progressInterval {
			lastShown = time.Now()
			w.showProgress(progress, lastShown.Sub(began))
		}
	}
	return p.Run(o)
}

// Statement implements the EXPLORE statement. Without a file, src has the statements that the user has typed.
func Statement(
	st lang.Explore, src []byte, config session.Config, stop func() bool,
) (e session.Explored) {
	p, errs := ReadFor(st.File, src, config.Names)
	if len(errs) > 0 {
		e.Errors = errs
		return e
	}
	p.On(config)
	p.isStatement = true
	defer config.Tooling.UseGCPolicy(gctuning.Search)()
	w := watcher{showLine: config.Progress, showPreview: config.Tooling.HandlePreview}
	if handle := config.Tooling.HandleSearch; handle != nil {
		w.showStates = func(n int) { handle(st, n) }
	}
	r, err := p.runWithProgress(Options{
		Crashes: int(st.Crashes.V), Drops: int(st.Drops.V), Dups: int(st.Dups.V), Stop: stop,
		HasDelays: st.HasDelays, Delays: int(st.Delays.V), Expect: st.Expect, Together: st.Together,
	}, w)
	if err != nil {
		e.Errors = []error{err}
		return e
	}
	limits := r.allLimits()
	handle := config.Tooling.HandleLimit
	if handle == nil {
		return r.explored(r.Text(), limits)
	}
	for _, limit := range verdict.WithoutGaps(limits) {
		handle(limit)
	}
	return r.explored(r.textWithoutLimits(), limits)
}

// explored returns the report as the result of a statement, with the verdict that the limits leave.
func (r *Report) explored(text string, limits []verdict.Limit) session.Explored {
	e := session.Explored{Text: text, Wrong: r.Wrong, Counterexample: r.Script, Unfired: r.Unfired}
	if verdict.Judge(r.Wrong != "", limits) == verdict.None {
		e.NoVerdict = verdict.Explain(limits)
	}
	if r.together != nil {
		e.Together = r.together.combinations()
	}
	return e
}

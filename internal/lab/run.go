package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"

	"conclave/internal/lab/check"
	"conclave/internal/lab/process"
	"conclave/internal/lab/report"
	"conclave/internal/lab/wire"
	"conclave/repl"
	"conclave/repl/grade/class"
	"conclave/util/osfile/signals"
	"conclave/util/osfile/userfile"
	"conclave/util/text/ascii"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
	"conclave/util/text/progress"
)

// exitCode is the cause of a check that ends early, after a signal or a failed write.
type exitCode int

func (c exitCode) Error() string { return fmt.Sprint("exit code ", int(c)) }

// runner runs a command through the chosen stages.
type runner struct {
	*options
	out    *repl.Options
	words  []string
	stages []check.Stage
	line   *progress.Line
	cancel context.CancelCauseFunc
	files  *class.Reader // of --class

	hasExplainedWait bool // once is enough for a whole class
}

// check checks a program or a class, and returns the exit code.
func (opts *options) check(o *repl.Options, words []string) int {
	ctx, cancel := context.WithCancelCause(context.Background())
	defer cancel(nil)
	received := make(chan os.Signal, 1)
	signals.NotifyFatal(received)
	defer signals.Stop(received)
	go func() {
		select {
		case s := <-received:
			cancel(exitCode(128 + s.(syscall.Signal)))
		case <-ctx.Done():
		}
	}()

	r := &runner{
		options: opts, out: o, words: words, stages: opts.chosenStages(), line: progress.New(o.Stderr), cancel: cancel,
	}
	run := r.checkProgram
	if opts.class != "" {
		r.line = progress.NewLogged(o.Stderr)
		run = r.gradeClass
	}
	code := run(ctx)
	if early, ok := errors.AsType[exitCode](context.Cause(ctx)); ok {
		return int(early)
	}
	return code
}

func (r *runner) show(text string) {
	if code := r.out.Print(text); code != 0 {
		r.cancel(exitCode(code))
	}
}

func (r *runner) checkProgram(ctx context.Context) int {
	r.line.Prefix = "      " // where the verdict will be
	results := r.runStages(ctx, "")
	if ctx.Err() != nil {
		return exitFailed
	}
	r.showEnd(results)
	if err := r.writeFiles(r.out, results); err != nil {
		return printError(r.out, err)
	}
	return exitCodeOf(results)
}

func exitCodeOf(results []check.Result) int {
	switch failed := report.FirstFailure(results); {
	case failed < 0:
		return 0
	case results[failed].Failure.CannotRun:
		return exitCannotRun
	}
	return exitFailed
}

// runStages runs the stages on the program in a folder, and shows their headlines. It stops at the
// first failure unless a grade is wanted, and returns nil if the context is cancelled.
func (r *runner) runStages(ctx context.Context, folder string) (results []check.Result) {
	timeout := cmp.Or(r.timeout, defaultTimeout)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	program := process.New(r.words)
	program.Dir = folder
	program.MaxMemory = cmp.Or(r.memory, program.MaxMemory)
	program.OnSlowStart = func() { r.explainWait(program) }
	checker := &check.Checker{Start: func(seed int) wire.Process { return program.Start(ctx, seed) }}
	defer checker.Close()
	checker.Progress = func(s check.Stage, states int) {
		r.line.Show(fmt.Sprintf("%d %-31s  %16s", s.Number, s.Name, phrase.Count(states, "state")))
	}
	for _, stage := range r.stages {
		result, err := runStage(ctx, checker, program, stage)
		r.line.Clear()
		if errors.Is(err, context.DeadlineExceeded) {
			result.Failure = &check.Failure{
				Rule: check.TimeLimit, Summary: fmt.Sprintf("the limit of %v was reached before this stage ended", timeout),
				Advice: "A handler must not wait or sleep. If the program is only slow, raise --timeout.", IsLimit: true,
			}
		} else if err != nil {
			return nil
		}
		results = append(results, result)
		if result.Failure != nil && !r.isGrading() {
			break
		}
		if !r.isJSON && r.class == "" {
			r.show(report.Headline(result))
		}
	}
	return results
}

// explainWait gives the likely cause of a program's silence, long before its time to start has passed.
func (r *runner) explainWait(p *process.Program) {
	if r.hasExplainedWait {
		return
	}
	r.hasExplainedWait = true
	r.line.Clear()
	hint := fmt.Sprintf("conclave: %sno answer after %v. The program may take %s to start. If it is not "+
		"compiling, its output is probably not flushed. %s", strings.TrimLeft(r.line.Prefix, " "), p.StepTime,
		phrase.Count(int(p.StartTime.Minutes()), "minute"), process.FlushAdvice)
	fmt.Fprintln(r.out.Stderr, strings.Join(phrase.Wrap(hint, 80), "\n"))
}

// runStage runs a stage. A joined line may be an effect, or debug output that quotes one, so the stage
// passes if it does under either reading.
func runStage(ctx context.Context, c *check.Checker, p *process.Program, stage check.Stage) (check.Result, error) {
	result, err := c.Run(ctx, stage)
	if err != nil || result.Failure == nil || !p.HasJoinedLines.Load() || p.SplitsJoinedLines.Load() {
		return result, err
	}
	restart := func(splits bool) {
		c.Close()
		*c = check.Checker{Start: c.Start, Progress: c.Progress}
		p.SplitsJoinedLines.Store(splits)
	}
	restart(true)
	if second, err := c.Run(ctx, stage); err != nil || second.Failure == nil {
		return second, err
	}
	restart(false)
	return result, nil
}

// showEnd prints what follows the headlines: the first failure, or the summary.
func (r *runner) showEnd(results []check.Result) {
	switch failed := report.FirstFailure(results); {
	case r.isJSON:
		r.show(report.JSON(results))
	case failed < 0:
		r.show(report.Summary(results))
	case results[failed].Failure.CannotRun:
		fmt.Fprint(r.out.Stderr, report.Stage(results[failed]))
	case r.isGrading():
		r.show("\n" + r.describeStage(results[failed]))
	default:
		r.show(r.describeStage(results[failed]))
	}
}

// describeStage returns the report of a stage, in the form that the environment asks for.
func (r *runner) describeStage(result check.Result) string {
	if linear.IsRequested(r.out.LookupEnv) {
		return report.LinearStage(result)
	}
	return ascii.ReplaceIfOn(r.out.LookupEnv, report.Stage(result))
}

func (opts *options) writeFiles(o *repl.Options, results []check.Result) error {
	if opts.junit != "" {
		if err := userfile.WriteOutput(opts.junit, report.JUnit(results), o.Stderr); err != nil {
			return fmt.Errorf("cannot write the JUnit report: %w", err)
		}
	}
	if opts.svg == "" {
		return nil
	}
	for _, r := range results {
		if picture := report.SVG(r); picture != "" {
			if err := userfile.WriteOutput(opts.svg, []byte(picture), o.Stderr); err != nil {
				return fmt.Errorf("cannot write the picture: %w", err)
			}
			return nil
		}
	}
	fmt.Fprintln(o.Stderr, "conclave: there is no failing run, so --svg has written nothing")
	return nil
}

package race

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/charmbracelet/x/term"

	"conclave/internal/race/report"
	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/terminal"
	"conclave/util/draw/palette"
	"conclave/util/osfile/signals"
	"conclave/util/osfile/tty"
	"conclave/util/osfile/userfile"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
	"conclave/util/text/progress"
	"conclave/util/text/shellword"
)

// exitInterrupted is the exit code after a signal. The others are those of the verdict.
const exitInterrupted = 130

// Run runs the searches, prints the report, and returns the exit code. Prepare must have succeeded.
func Run(o *repl.Options, opts Options) int {
	result := &report.Result{Policy: opts.Policy, IsSuite: opts.Suite != "" && opts.Replay == nil}
	// Signals stay caught until all is cleaned up. The commands are in sessions of their own.
	ctx, stop := signal.NotifyContext(context.Background(), append(signals.Terminating(), syscall.SIGQUIT)...)
	defer stop()
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	line := progress.NewLogged(o.Stderr)
	err := explore(ctx, o, &opts, line, result)
	line.Clear()
	if err != nil {
		result.Failure = err.Error()
	}
	if ctx.Err() != nil {
		result.IsInterrupted, result.Notes = true, append(result.Notes, "The search was interrupted.")
	}
	if opts.InvariantsOnly {
		result.Notes = append(result.Notes, "Rows and answers were not compared: only --invariant was checked.")
	}
	result.MatchAcceptedIDs()
	if opts.JUnit != "" {
		if err := userfile.WriteOutput(session.AtHome(opts.JUnit), result.JUnit(), o.Stderr); err != nil {
			result.Failure = strings.TrimSpace(result.Failure + "\n--junit: " + err.Error())
		}
	}
	code := result.Verdict().ExitCode()
	if result.IsInterrupted {
		code = exitInterrupted
	}
	return max(code, printReport(o, &opts, result))
}

// explore sets up the environment, searches, and cleans up.
func explore(ctx context.Context, o *repl.Options, opts *Options, progress *progress.Line,
	result *report.Result) error {
	e, err := openEnvironment(ctx, opts, o.Config(), progress)
	if err != nil {
		return err
	}
	result.Notes = append(result.Notes, e.initNotes...)
	if err = e.prepare(ctx); err == nil {
		result.Limits, err = e.db.SettingLimits(ctx)
	}
	result.Limits = slices.Concat(e.db.InitLimits, result.Limits)
	switch {
	case err != nil:
	case result.IsSuite:
		err = runSuite(ctx, e, result)
	default:
		commands, names := opts.Commands, opts.Names
		if len(commands) == 1 {
			commands, names = slices.Repeat(commands, 2), slices.Repeat(names, 2)
		}
		r := opts.newReport(commands, append([]string(nil), names...))
		r.NeedsWrite = opts.needsWrite()
		result.Reports = []*report.Report{r}
		_, err = e.search(ctx, r)
	}
	if err == nil {
		noteUntestedCommands(opts, result.Reports)
		err = e.verifyRestored(ctx, true)
	}
	if opts.Save != "" && ctx.Err() == nil && result.Reports != nil {
		err = errors.Join(err, save(o, e, result))
	}
	if ctx.Err() != nil {
		err = nil // it is only a consequence
	}
	return errors.Join(err, e.close())
}

// noteUntestedCommands makes the search incomplete for each command that has failed in all its serial runs
// without changing a table, as one that lacks its login does. A command that refuses a request only in
// some orders is tested, and so is one of --expect-failure. The note goes to the first report that has the command.
func noteUntestedCommands(opts *Options, reports []*report.Report) {
	hasWorked := map[string]bool{}
	for _, r := range reports {
		for _, s := range r.Serial {
			if s.Answer.Code == 0 || s.Tables != nil || opts.expectsFailure(r.Commands[s.Command]) {
				hasWorked[r.Title(s.Command)] = true
			}
		}
	}
	isSeen := map[string]bool{}
	for _, r := range reports {
		for _, s := range r.Serial {
			title := r.Title(s.Command)
			if !hasWorked[title] && !isSeen[title] && r.Failure == "" {
				r.Untested = append(r.Untested, title)
				r.Notes = append(r.Notes, "The command "+shellword.Quote(title)+" fails in every serial run, "+
					"and changes no table, so it is not tested. Check its login and its data. If it is meant to fail, "+
					"pass --expect-failure "+shellword.Quote(r.Label(s.Command))+".")
			}
			isSeen[title] = true
		}
	}
}

// save writes the first finding as a script.
func save(o *repl.Options, e *environment, r *report.Result) error {
	first := r.First()
	if first == nil {
		r.Notes = append(r.Notes, "There is no finding, so "+e.opts.Save+" is not written.")
		return nil
	}
	config := o.Config()
	config.BackedUp = userfile.Reporter(o.Stderr)
	if err := first.Save(e.opts.Save, config, e.db.InitialKeys(), e.db.Initial); err != nil {
		return fmt.Errorf("--save: %w", err)
	}
	if command := "conclave dash " + shellword.Quote(e.opts.Save); shellword.CanPaste(command) {
		r.Notes = append(r.Notes, "To watch the first finding: "+command)
	}
	return nil
}

// printReport writes the report to standard output, and a failure to standard error.
func printReport(o *repl.Options, opts *Options, r *report.Result) (code int) {
	width, isTerminal := 80, term.IsTerminal(o.Stdout.Fd())
	if isTerminal {
		columns, _ := terminal.Size(o.Stdout)
		width = min(max(columns, 40), 120)
	}
	switch {
	case opts.JSON:
		code = o.Print(r.JSON())
	case r.Failure == "" || r.First() != nil:
		var colours *palette.Palette
		if tty.UsesColour(string(o.Colour), isTerminal, o.LookupEnv) {
			colours = palette.For(o.LookupEnv)
		}
		if linear.IsRequested(o.LookupEnv) {
			code = o.Print(r.LinearText(width))
		} else {
			code = o.Print(r.Text(width, colours))
		}
	}
	prefix := "conclave: "
	for line := range strings.Lines(r.Failures()) {
		lines := []string{prefix + lang.Escape(strings.TrimRight(strings.ReplaceAll(line, "\t", " "), "\r\n"))}
		if term.IsTerminal(o.Stderr.Fd()) && !strings.HasPrefix(line, " ") {
			lines = phrase.Wrap(lines[0], width)
		}
		fmt.Fprintln(o.Stderr, strings.Join(lines, "\n"))
		prefix = ""
	}
	return code
}

package command

import (
	"errors"
	"flag"
	"fmt"
	"path/filepath"
	"strings"

	"conclave/repl"
	"conclave/repl/course/lesson"
	"conclave/repl/internal/handout"
	"conclave/repl/lang"
	"conclave/repl/scriptrun"
	"conclave/repl/session"
	"conclave/util/osfile/userfile"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// diagramFlags holds the flags of `conclave diagram`.
type diagramFlags struct {
	file                string
	txn                 uint64
	timelines, messages bool
}

// formatLinear is the format of standard output for a screen reader. The other formats are file extensions.
const formatLinear = "linear"

// Diagram returns the command `conclave diagram`.
func Diagram() *Command {
	var d diagramFlags
	return &Command{
		Name:    "diagram",
		Summary: "draw a script's transactions and elections as diagrams",
		Usage: []string{
			"diagram FILE|LESSON [-o FILE] [--txn T4]",
			"diagram lesson LESSON [-o FILE] [--txn T4]",
		},
		Help: `Runs a script and draws a sequence diagram for each transaction: its messages,
its log records and its commit point. With -o, the file extension selects the
format: .svg for slides and print, .mmd (Mermaid) for web pages, or .txt.
Without -o, text is printed.

Each Raft election is drawn too, with the log changes that follow it.
A read-only transaction is drawn if it waits, fails, overlaps a write or is
part of an anomaly, or if --txn names it.

For a script with a TIMELINE statement, such as an isolation lesson, it draws
timelines instead: each group of overlapping transactions side by side, with
the cycle of an anomaly. Timelines are .svg or .txt.`,
		Cluster: true,
		Flags: func(_ *repl.Options, f *flag.FlagSet) {
			d = diagramFlags{}
			f.BoolVar(&d.timelines, "timelines", false, "draw timelines, for any script")
			f.BoolVar(&d.messages, "messages", false, "draw sequence diagrams, for any script")
			f.StringVar(&d.file, "o", "", "write the diagrams to `FILE`: .svg, .mmd or .txt")
			f.Func("txn", "draw only one transaction, such as `T4`", func(v string) error {
				var ok bool
				if d.txn, ok = phrase.ParseTxn(v); !ok {
					return errors.New("takes a transaction such as T4")
				}
				return nil
			})
		},
		Run: d.run,
	}
}

// run runs `conclave diagram`.
func (d *diagramFlags) run(o *repl.Options, args []string) int {
	file := d.file
	format := strings.TrimPrefix(strings.ToLower(filepath.Ext(file)), ".")
	namesScript := len(args) == 1 && args[0] != "lesson"
	namesLesson := len(args) == 2 && args[0] == "lesson"
	needsMessages := d.messages || d.txn != 0 || format == "mmd"
	switch {
	case !namesScript && !namesLesson:
		return Usage(o, "diagram", "diagram takes one script: FILE, LESSON or lesson LESSON")
	case d.timelines && needsMessages:
		return Usage(o, "diagram", "--timelines excludes --messages, --txn and an .mmd file")
	case file == "" && linear.IsRequested(o.LookupEnv):
		format = formatLinear
	case file == "":
		format = "txt"
	case format != "svg" && format != "mmd" && format != "txt":
		return Usage(o, "diagram", "%s is not an .svg, .mmd or .txt file", file)
	}
	if err := userfile.CheckReport("-o", file, scriptrun.InputFiles(args...)...); err != nil {
		return Usage(o, "diagram", "%v", err)
	}
	if name := args[len(args)-1]; o.NamesLesson(name) {
		o.IgnoreClusterFlags(name)
	}
	script, err := loadScript(o, args)
	if err != nil {
		return Usage(o, "diagram", "%v", err)
	}
	config, printHint := hintedConfig(o)
	defer printHint()
	config.Tooling.HandleWarning = func(line string) {
		fmt.Fprintln(o.Stderr, lang.Escape(line))
	}
	config.Tooling.PassesErrors = true
	text, failures, err := d.draw(script, config, format)
	if err != nil {
		return Usage(o, "diagram", "%v", err)
	}
	for _, f := range failures {
		fmt.Fprintln(o.Stderr, lang.Escape(fmt.Sprintf("%s:%d: %s: %s", f.File, f.Line, f.Code, f.Message)))
	}
	if text == "" {
		reason := "no matching transaction to draw"
		if d.drawsTimelines(script, format) {
			reason += ": timelines need transactions that overlap; try --messages"
		}
		fmt.Fprintln(o.Stderr, "conclave: "+reason)
		return 1
	}
	if file == "" {
		return max(o.Print(text), min(len(failures), 1))
	}
	return max(writeFile(o, file, text), min(len(failures), 1))
}

// writeFile writes the file of a flag -o, and returns the exit code.
func writeFile(o *repl.Options, file, text string) int {
	if err := userfile.WriteOutput(file, []byte(text), o.Stderr); err != nil {
		fmt.Fprintf(o.Stderr, "conclave: %s\n", lang.Escape(err.Error()))
		return 1
	}
	return 0
}

// draw runs a script and returns its handout, or "" if there is nothing to draw.
func (d *diagramFlags) draw(
	s handout.Script, config session.Config, format string,
) (string, []session.Failure, error) {
	if d.drawsTimelines(s, format) {
		return drawTimelines(s, config, format)
	}
	h, failures, err := handout.Of(s, config, d.txn)
	if err != nil || len(h.Pages) == 0 {
		return "", failures, err
	}
	if format == formatLinear {
		return h.Sentences(), failures, nil
	}
	text, _ := h.Render(format)
	return text, failures, nil
}

// loadScript reads and parses the file or lesson that args name.
func loadScript(o *repl.Options, args []string) (s handout.Script, err error) {
	var src []byte
	if len(args) == 2 {
		l, err := lesson.Open(o.Lessons, args[1], session.ReadScript)
		if err != nil {
			return s, err
		}
		s.File, src = l.File(), l.Source
	} else if s.File, src, err = o.ReadScript(args[0]); err != nil {
		return s, err
	}
	s.Title = s.File
	if l := lesson.Of(s.File, src); l.Number > 0 {
		s.Title = fmt.Sprintf("Lesson %d: %s", l.Number, strings.TrimSuffix(l.Title, "."))
	}
	s.Title = lang.Escape(s.Title)
	stmts, syntaxErrs := lang.ParseFileFor(s.File, src, o.NodeNames)
	if len(syntaxErrs) > 0 {
		return s, syntaxErrs[0]
	}
	s.Stmts = stmts
	return s, nil
}

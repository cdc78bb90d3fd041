package command

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/charmbracelet/x/term"

	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/schedule/pasted"
	"conclave/repl/session"
	"conclave/util/osfile/userfile"
	"conclave/util/text/phrase"
	"conclave/util/text/textfile"
)

// Schedule returns the command `conclave schedule`.
func Schedule() *Command {
	var isolation, mode, file string
	return &Command{
		Name:    "schedule",
		Summary: "classify a textbook schedule and explain why",
		Usage:   []string{"schedule [FLAGS] 'STEPS'", "schedule [FLAGS] < FILE"},
		Help: `Reports whether a schedule is serial, conflict-serializable, view-serializable,
recoverable, cascadeless, strict, and possible under two-phase locking and its
strict kind, and why. Then it shows the precedence graph and runs the steps on
a cluster.

  conclave schedule 'r1(A) w2(A) r2(B) c2 w1(B) c1'
  conclave schedule < exercise.txt

r1(A) is a read of A by T1; w is a write, c a commit and a an abort. S1(A) and
X1(A) are locks and U1(A) is an unlock, which are judged too. A transaction
with no c or a commits right after its last step, but is still active if the
schedule ends with "...". Other notations work too:
'S1: T1:R(X), T2:Commit.', 'r1[x=50]...c1' and 'r_{1}(X)'.

Standard input, or an argument of several lines, is a whole exercise, with
lists or tables of steps. The command prints the schedules that it has read
and the text that it has not, and then judges each schedule. It refuses a step
that is misspelt, left over or ambiguous. For several schedules, --svg g.svg
writes g-S1.svg, g-S2.svg and so on.`,
		Tail:    "The exit code is 0 for any classification, and 2 for a syntax error or a\nrefused exercise.",
		Cluster: true,
		Flags: func(o *repl.Options, f *flag.FlagSet) {
			f.StringVar(&isolation, "isolation", "snapshot", "run the steps at this isolation `LEVEL`")
			f.StringVar(&mode, "mode", "optimistic", "`MODE`: optimistic, pessimistic or locking")
			f.StringVar(&file, "svg", "", "write the precedence graph to `FILE`")
			f.BoolVar(&o.JSON, "json", false, "print a JSON object for each schedule")
		},
		Run: func(o *repl.Options, args []string) int {
			text := strings.Join(args, " ")
			if steps, to, hasFile := strings.Cut(text, " TO "); hasFile && file == "" && !strings.Contains(strings.TrimSpace(to), "\n") {
				text, file = steps, strings.TrimSpace(to)
			}
			if err := userfile.CheckReport("--svg", file); err != nil {
				return Usage(o, "schedule", "%v", err)
			}
			ex, err := readSchedules(o.Stdin, text, len(args) == 0 || text == "-")
			if err != nil {
				return Usage(o, "schedule", "%v", err)
			}
			settings, errs := lang.ParseLine(
				"SET isolation "+lang.Quote(isolation)+"; SET mode "+lang.Quote(mode), 1)
			if len(errs) > 0 {
				return Usage(o, "schedule", "%s", errs[0].Message)
			}
			return ex.judge(o, settings, file)
		},
	}
}

// scheduleInput is what `conclave schedule` has read.
type scheduleInput struct {
	pasted.Exercise
	isExercise bool // and not the steps of one SCHEDULE statement
}

// readSchedules reads standard input, or else text. Text that the SCHEDULE statement would accept has the same
// meaning here, unless it is a table.
func readSchedules(stdin *os.File, text string, isStdin bool) (in scheduleInput, err error) {
	if isStdin {
		if text, err = readExercise(stdin); err != nil {
			return in, err
		}
	}
	st, syntaxErr := lang.ParseSchedule(text, lang.Pos{Line: 1, Col: 1})
	var statement scheduleInput
	statement.Schedules = []pasted.Schedule{{Line: 1, Stmt: st}}
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
	if isStdin || strings.Contains(strings.TrimSpace(text), "\n") {
		in.isExercise = true
		in.Exercise, err = pasted.Read(text)
		if isStdin || syntaxErr != nil {
			return in, err
		}
		isReordered := len(in.Schedules) == 1 &&
			!slices.Equal(in.Schedules[0].Stmt.(lang.Schedule).StepsWithBegins(), st.StepsWithBegins())
		if isReordered {
			return in, nil
		}
		statement.Notes = []string{"the lines are joined into one schedule: " + formatSteps(st)}
		if len(in.Schedules) != 1 {
			statement.Notes = append(statement.Notes, "that may not be what they mean: to read them as an exercise, "+
				"put them in a file and run conclave schedule < FILE")
		}
	}
	if syntaxErr == nil {
		return statement, nil
	}
	if info, err := os.Stat(text); err == nil && !info.IsDir() {
		return in, fmt.Errorf("%s is a file: run conclave schedule < %[1]s", text)
	}
	return in, errors.New("SYNTAX: " + syntaxErr.Message)
}

// readExercise returns the text of a file that is in UTF-8 or UTF-16.
func readExercise(f *os.File) (string, error) {
	const maxRead = 1 << 20 // more than the reader accepts
	if term.IsTerminal(f.Fd()) {
		return "", errors.New("SYNTAX: expected steps, as in r1(A) w2(A) c1 a2, or an exercise on standard input")
	}
	data, err := io.ReadAll(io.LimitReader(f, maxRead))
	if err != nil {
		return "", err
	}
	data = textfile.Decode(data)
	if bad := textfile.Check(data); bad != nil {
		return "", bad
	}
	return string(data), nil
}

func formatSteps(st lang.Stmt) string {
	return strings.TrimPrefix(lang.CanonicalFor(st, ""), "SCHEDULE ")
}

// describe returns the lines that say what was read, and what was not.
func (in scheduleInput) describe() (text string) {
	for _, s := range in.Schedules {
		if in.isExercise {
			text += fmt.Sprintf("%s, from line %d: %s\n", s.Label, s.Line, formatSteps(s.Stmt))
		}
	}
	for _, note := range in.Notes {
		text += "note: " + lang.Escape(note) + "\n"
	}
	if len(in.Unread) > 0 {
		text += "not read as steps:\n"
	}
	for _, u := range in.Unread {
		const width = 79
		text += phrase.Hang(fmt.Sprintf("  line %d: ", u.Line), lang.Escape(u.Text), width) + "\n"
	}
	if len(in.Unread) > 0 {
		text += "The verdicts ignore that text. If it says when a transaction ends, add c1 or\n" +
			"a1 to the steps. If it says that one is still active, end the steps with ...\n"
	}
	return text
}

// judge prints what was read and the result of each schedule, and returns the exit code. file is that of --svg.
func (in scheduleInput) judge(o *repl.Options, settings []lang.Statement, file string) int {
	isReport := in.isExercise && !o.JSON
	if !isReport {
		fmt.Fprint(o.Stderr, in.describe())
	} else if code := o.Print(in.describe()); code != 0 {
		return code
	}
	for _, s := range in.Schedules {
		st := s.Stmt.(lang.Schedule)
		st.File = file
		heading := "\n"
		if len(in.Schedules) > 1 {
			heading = fmt.Sprintf("\n== %s: %s\n", s.Label, formatSteps(s.Stmt))
			if ext := filepath.Ext(file); file != "" {
				st.File = strings.TrimSuffix(file, ext) + "-" + s.Label + ext
			}
		}
		r, code := runLast(o, append(settings, lang.Statement{Node: st}), s.Line)
		if code == 0 && isReport {
			code = o.Print(heading)
		}
		if code != 0 {
			return code
		}
		if in.isExercise && o.JSON {
			r.Session = s.Label
		}
		if code := printResult(o, &r); code != 0 {
			return code
		}
	}
	return 0
}

// runLast runs stmts on a new cluster, and returns the result of the last one, or else an exit code other than 0.
func runLast(o *repl.Options, stmts []lang.Statement, line int) (r session.Result, code int) {
	config := o.Config()
	if o.JSON { // it has no notes
		config.BackedUp = userfile.Reporter(o.Stderr)
	}
	s, err := session.New(config)
	if err != nil {
		return r, Usage(o, "schedule", "%v", err)
	}
	for _, st := range stmts {
		if r = s.Execute(st, session.Place{File: "-", Line: line})[0]; r.Error != nil {
			fmt.Fprintf(o.Stderr, "conclave: %s\n", lang.Escape(r.Error.Error()))
			return r, 1
		}
	}
	return r, 0
}

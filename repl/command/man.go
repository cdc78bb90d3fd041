package command

import (
	"flag"
	"fmt"
	"strings"

	"conclave/repl"
	"conclave/repl/course/lesson"
	"conclave/repl/lang"
	"conclave/util/text/version"
)

// manCommand returns the command `conclave man`.
func (t *Table) manCommand() *Command {
	return &Command{
		Name:    "man",
		Summary: "print the manual page",
		Usage:   []string{"man"},
		Help: `Prints the manual page in roff format. To read or install it:

  conclave man | man -l -
  conclave man > ~/.local/share/man/man1/conclave.1`,
		Run: func(o *repl.Options, _ []string) int { return o.Print(t.man(o)) },
	}
}

// manPage builds a manual page with the portable man macros.
type manPage struct{ strings.Builder }

// man returns the manual page.
func (t *Table) man(o *repl.Options) string {
	p := &manPage{}
	p.WriteString(".TH CONCLAVE 1 \"\" \"conclave " + version.Name + "\" \"\"\n")
	p.section("NAME")
	p.prose("conclave - a whole transactional cluster in one process")
	root := (*t)[0]
	head, rest, _ := strings.Cut(strings.Trim(root.Help, "\n"), "\n")
	p.section("SYNOPSIS")
	p.block(synopsis(rest))
	p.section("DESCRIPTION")
	p.prose("Conclave is " + strings.TrimPrefix(head, "conclave: ") +
		" Each node has its own multi-version store and write-ahead log, and the nodes commit " +
		"transactions with two-phase commit. The network, disks, clock and crashes are simulated, so " +
		"the same seed and statements always produce the same run. Use it to observe transactions " +
		"and inject faults.\n\nAt the prompt, HELP describes the language and LESSON lists the lessons.")
	p.section("OPTIONS")
	known := map[string]bool{}
	p.flags(root, known)
	p.section("COMMANDS")
	p.prose("Every command also takes --color and --help. Commands that create a cluster " +
		"take --nodes, --replicas, --seed, --sites and --split.")
	for _, c := range (*t)[1:] {
		p.command(c, known)
	}
	p.section("LANGUAGE")
	statements, _ := lang.Help("STATEMENTS")
	p.block(statements)
	p.section("LESSONS")
	for _, l := range lesson.Course(o.Lessons) {
		p.item(fmt.Sprintf("%d  %s", l.Number, l.Name), l.Title)
	}
	p.section("ENVIRONMENT")
	p.item("CONCLAVE_HISTORY", "the prompt's history file; if empty, history is not saved")
	p.item("CONCLAVE_EDITOR_MODE", "vi selects vi keys at the prompt; the default is Emacs keys")
	p.item("CONCLAVE_ACCESSIBLE", "1 prints pictures and tables as sentences, for a screen reader")
	p.item("CONCLAVE_ASCII", "1 draws pictures and the dashboard in ASCII; 0 never does")
	p.item("CONCLAVE_PASSWORD, CONCLAVE_ADMIN_PASSWORD", "the passwords of serve and connect")
	p.item("GOGC, GOMEMLIMIT", "tune Go's garbage collector, as in GOGC=50 or GOMEMLIMIT=1GiB")
	p.item("XDG_STATE_HOME",
		"holds the default history file, conclave/history; default ~/.local/state")
	p.item("NO_COLOR, TERM=dumb", "turn off colour")
	p.section("EXIT STATUS")
	p.item("0", "success")
	p.item("1", "a statement or an expectation failed")
	p.item("2", "usage error, syntax error, or missing file")
	p.item("130", "interrupted")
	p.item("141", "the output pipe was closed")
	return p.String()
}

// synopsis returns the indented lines at the start of the root command's help.
func synopsis(help string) string {
	var out []string
	for line := range strings.SplitSeq(strings.TrimLeft(help, "\n"), "\n") {
		if !strings.HasPrefix(line, "  ") {
			break
		}
		out = append(out, line)
	}
	return strings.Join(out, "\n")
}

func (p *manPage) section(name string) { p.WriteString(".SH " + name + "\n") }

// prose writes filled paragraphs. Indented paragraphs are written verbatim.
func (p *manPage) prose(text string) {
	for par := range strings.SplitSeq(strings.Trim(text, "\n"), "\n\n") {
		if strings.HasPrefix(par, " ") {
			p.block(par)
			continue
		}
		p.WriteString(".PP\n" + escapeRoff(par) + "\n")
	}
}

// block writes lines verbatim and without a margin, since they may be 80 columns wide.
func (p *manPage) block(text string) {
	p.WriteString(".PP\n.in 0\n.nf\n" + escapeRoff(strings.Trim(text, "\n")) + "\n.fi\n.in\n")
}

func (p *manPage) item(what, text string) {
	p.WriteString(".TP\n.B " + escapeRoff(what) + "\n" + escapeRoff(text) + "\n")
}

// flags writes the flags of c. It records the root command's flags in known, and omits them for the
// other commands.
func (p *manPage) flags(c *Command, known map[string]bool) {
	c.flags(&repl.Options{}).VisitAll(func(f *flag.Flag) {
		value, usage := flagHelp(f)
		switch name := strings.TrimSpace(spelling(f.Name) + " " + value); {
		case c.Name == "":
			known[name+usage] = true
			fallthrough
		case !known[name+usage]:
			p.item(name, usage)
		}
	})
}

func (p *manPage) command(c *Command, known map[string]bool) {
	fmt.Fprintf(p, ".SS conclave %s\n", c.Name)
	for _, u := range c.Usage {
		p.WriteString(".PP\n.B " + escapeRoff("conclave "+u) + "\n")
	}
	p.prose(c.Help)
	p.flags(c, known)
	p.prose(c.Tail)
}

// escapeRoff escapes text so that roff prints it literally.
func escapeRoff(text string) string {
	lines := strings.Split(strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, "`", `\(ga`,
		"^", `\(ha`, "~", `\(ti`).Replace(text), "\n")
	for i, line := range lines {
		if strings.HasPrefix(line, ".") {
			lines[i] = `\&` + line
		}
	}
	return strings.Join(lines, "\n")
}

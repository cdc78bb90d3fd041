package race

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/internal/race/report"
	"conclave/internal/race/search"
	"conclave/internal/server/fault"
	"conclave/repl/session"
	"conclave/util/osfile/userfile"
	"conclave/util/text/lazy"
	"conclave/util/text/shellword"
)

// Options holds the command line of `conclave race`.
type Options struct {
	Commands    []string // shell commands; a single one races with itself
	Init, Setup []string
	App, Ready  string
	Upstream    *string // nil for the embedded cluster
	Only        string  // "races", "faults" or ""
	Invariants  []string
	Ignore      []string
	Replay      *search.Schedule // or nil
	Save        string
	JUnit       string
	JSON        bool

	// The limits are zero if they are not given.
	Timeout     time.Duration // for one run of a command
	TimeLimit   time.Duration // for one search
	RunLimit    int           // for one search
	Preemptions *int

	InvariantsOnly bool
	// ExpectFailure has the commands that are meant to fail. Prepare replaces each name or letter with its command.
	ExpectFailure []string
	report.Policy

	Suite string   // the file; until Prepare has read it, Commands holds names
	Names []string // of the Commands of a suite
	Dir   string   // in which shell commands run, or "" for the current folder

	flags []string // what a replay must repeat of the command line
}

// Prepare reads the file of a suite, sets the defaults, and returns what is wrong with the options.
func (opts *Options) Prepare() error {
	opts.flags = opts.replayFlags()
	if opts.Suite != "" {
		if err := opts.loadSuite(); err != nil {
			return err
		}
	}
	opts.setDefaults()
	count := max(len(opts.Commands), 2)
	switch replay := opts.Replay; {
	case len(opts.Commands) == 0 || slices.Contains(opts.Commands, ""):
		return errors.New("race needs a command, as one quoted argument: conclave race --init schema.sql 'python withdraw.py 60'")
	case count > search.MaxCommands && opts.Suite != "" && replay != nil:
		return errors.New("--replay needs the names of the commands, as the report gives them")
	case opts.InvariantsOnly && len(opts.Invariants) == 0:
		return errors.New("--invariants-only needs an --invariant")
	case count > search.MaxCommands && opts.Suite == "":
		return errors.New("race takes at most three commands. " + opts.adviseOnQuotes())
	case opts.Ready != "" && opts.App == "":
		return errors.New("--ready needs --app")
	case opts.Save != "" && opts.Upstream != nil:
		return errors.New("--save does not work with --upstream: it needs the embedded cluster")
	case replay == nil:
	case slices.ContainsFunc(replay.Segments, func(s search.Segment) bool { return s.Command >= count }):
		return fmt.Errorf("--replay %v names a command after %s, which is the last",
			replay, search.Name(count-1))
	case replay.Fault != "" && !slices.Contains(faultKinds, fault.Kind(replay.Fault)):
		return fmt.Errorf("--replay: there is no fault %s", replay.Fault)
	}
	return cmp.Or(opts.resolveExpectedFailures(), opts.checkOutputs())
}

// mayBeOneCommand reports whether the commands may be the words of a single one, as `serve` takes them after --.
func (opts *Options) mayBeOneCommand() bool {
	return opts.Suite == "" && len(opts.Commands) > 1 && !strings.Contains(opts.Commands[0], " ")
}

// adviseOnQuotes says how to pass a command that has arguments.
func (opts *Options) adviseOnQuotes() string {
	const rule = "Each command is one quoted argument"
	if !opts.mayBeOneCommand() {
		return rule + "."
	}
	var words []string
	for _, word := range opts.Commands {
		words = append(words, shellword.Quote(word))
	}
	return fmt.Sprintf("%s: if these %d arguments are one command, write %s.", rule, len(words),
		shellword.Quote(strings.Join(words, " ")))
}

// resolveExpectedFailures replaces the letters in ExpectFailure with their commands. loadSuite has replaced names.
func (opts *Options) resolveExpectedFailures() error {
	if opts.Suite != "" {
		return nil
	}
	opts.ExpectFailure = slices.Clone(opts.ExpectFailure)
	for i, name := range opts.ExpectFailure {
		for command, line := range opts.Commands {
			if strings.EqualFold(name, search.Name(command)) {
				opts.ExpectFailure[i] = line
			}
		}
		if !slices.Contains(opts.Commands, opts.ExpectFailure[i]) {
			return fmt.Errorf("--expect-failure %s names no command: give its whole text, or A for the first one",
				shellword.Quote(name))
		}
	}
	return nil
}

// expectsFailure reports whether a command is meant to fail.
func (opts *Options) expectsFailure(line string) bool {
	return slices.Contains(opts.ExpectFailure, line)
}

// needsWrite reports whether there is no verdict if no command writes. A request that is meant to fail need not.
func (opts *Options) needsWrite() bool {
	return slices.ContainsFunc(opts.Commands, func(line string) bool { return !opts.expectsFailure(line) })
}

// checkOutputs returns an error if a flag would overwrite a file that the search needs.
func (opts *Options) checkOutputs() error {
	commands := slices.Concat(opts.Commands, opts.Setup, []string{opts.App, opts.Ready})
	inputs := userfile.NamedIn(opts.Dir, commands...)
	for _, file := range append([]string{opts.Suite}, opts.Init...) {
		inputs = append(inputs, session.AtHome(file))
	}
	return cmp.Or(userfile.CheckReport("--junit", session.AtHome(opts.JUnit), inputs...),
		userfile.CheckOutput("--save", session.AtHome(opts.Save), inputs...))
}

// setDefaults fills in the limits that neither the command line nor a suite has set.
func (opts *Options) setDefaults() {
	preemptions := 2
	opts.Preemptions = cmp.Or(opts.Preemptions, &preemptions)
	opts.Timeout = cmp.Or(opts.Timeout, 30*time.Second)
	// A limit in runs is for a verdict that does not depend on the machine's speed.
	if opts.RunLimit == 0 {
		opts.TimeLimit = cmp.Or(opts.TimeLimit, time.Minute)
	}
}

// newReport returns the empty report of a search. names is nil outside a suite.
func (opts *Options) newReport(commands, names []string) *report.Report {
	r := &report.Report{Commands: commands, Names: names, Preemptions: *opts.Preemptions, Replay: opts.Replay}
	arguments := r.Titles()
	if len(arguments) == 2 && arguments[0] == arguments[1] {
		arguments = arguments[:1]
	}
	r.Invocation = slices.Clone(opts.flags)
	for _, argument := range arguments {
		r.Invocation = append(r.Invocation, shellword.Quote(argument))
	}
	hasRaces, hasFaults := opts.Only != "faults", opts.Only != "races"
	if opts.Replay != nil {
		hasFaults = runsOneCommand(*opts.Replay)
		hasRaces = !hasFaults
	}
	if hasRaces {
		r.Races = new(report.Search)
	}
	if hasFaults {
		r.Faults = new(report.Search)
	}
	return r
}

// replayFlags returns the flags that a replay and the search after it need besides --replay, quoted for a shell.
// A flag and its value are one element.
func (opts *Options) replayFlags() (words []string) {
	add := func(flag string, values ...string) {
		for _, value := range values {
			if value != "" {
				words = append(words, flag+" "+shellword.Quote(value))
			}
		}
	}
	add("--suite", opts.Suite)
	if opts.Upstream != nil {
		add("--upstream", withoutPassword(*opts.Upstream))
	}
	add("--init", opts.Init...)
	add("--setup", opts.Setup...)
	add("--app", opts.App)
	add("--ready", opts.Ready)
	add("--invariant", opts.Invariants...)
	add("--ignore", opts.Ignore...)
	add("--expect-failure", opts.ExpectFailure...)
	if opts.Timeout != 0 {
		add("--timeout", opts.Timeout.String())
	}
	if opts.TimeLimit != 0 {
		add("--time-limit", opts.TimeLimit.String())
	}
	if opts.RunLimit != 0 {
		add("--run-limit", strconv.Itoa(opts.RunLimit))
	}
	if opts.Preemptions != nil {
		add("--preemptions", strconv.Itoa(*opts.Preemptions))
	}
	add("--accept", opts.Accept...)
	if opts.AllowsIncomplete {
		words = append(words, "--allow-incomplete")
	}
	if opts.Strict {
		words = append(words, "--strict")
	}
	add("--fail-on", opts.FailOn...)
	if opts.InvariantsOnly {
		words = append(words, "--invariants-only")
	}
	return words
}

var passwordKeyword = lazy.Regexp(`\w*password\s*=\s*('(\\.|[^'\\])*'|(\\.|\S)*)`)

// withoutPassword removes the password from a connection URL or from libpq's keywords.
func withoutPassword(text string) string {
	if !strings.HasPrefix(text, "postgres://") && !strings.HasPrefix(text, "postgresql://") {
		return strings.TrimSpace(passwordKeyword().ReplaceAllString(text, ""))
	}
	u, err := url.Parse(text)
	if err != nil {
		return "URL"
	}
	if u.User != nil {
		u.User = url.User(u.User.Username())
	}
	if query := u.Query(); query.Has("password") || query.Has("sslpassword") {
		query.Del("password")
		query.Del("sslpassword")
		u.RawQuery = query.Encode()
	}
	return u.String()
}

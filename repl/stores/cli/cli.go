// Package cli is the command line of conclave-stores: conclave's commands with the flags --store
// and --participant, and its own commands compare, bench and certify.
package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/charmbracelet/x/term"

	"conclave-stores/driver"
	"conclave-stores/etcd"
	"conclave-stores/postgres"
	"conclave-stores/remote"
	"conclave/engine"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// Exit codes, the same as conclave's.
const (
	exitFailed      = 1
	exitUsage       = 2
	exitInterrupted = 130
)

const help = `conclave-stores: conclave's statements on PostgreSQL, etcd and gRPC services.

  conclave-stores --store URL               a prompt
  conclave-stores --store URL FILE ...      run scripts; also -e and < FILE
  conclave-stores compare FILE --with URL   show where the results differ
  conclave-stores --participant NAME=ADDR   let ENLIST use a gRPC service

  postgres://user@host:5432/db[/SCHEMA]     PGPASSWORD and ~/.pgpass work
  etcd://host1:2379,host2:2379[/PREFIX]     etcds:// uses TLS
  127.0.0.1:7001 or grpcs://host:7001       a participant; TLS unless loopback

Committed data stays in the database, in the schema or prefix conclave
unless you name another. Without --store, conclave's own engine runs.`

// strayURL matches a URL given as an argument or as the value of a flag.
var strayURL = regexp.MustCompile(`^[\w=-]+://`)

// Run runs the command line and returns the exit code.
func Run(o *repl.Options, args []string) int {
	o.Program = "conclave-stores"
	for i, arg := range args { // reject a misplaced URL here: later errors would print its password
		if arg == "--" && slices.Contains(args[:i], "certify") {
			break // the rest is another program's command line
		}
		flag, _, _ := strings.Cut(arg, "=")
		if !strings.HasPrefix(arg, "-") && i > 0 {
			flag = args[i-1]
		}
		if strayURL.MatchString(arg) && flag != "--store" && flag != "--with" &&
			flag != "--participant" {
			return command.Usage(o, "", "a URL goes after --store, or after --with of compare")
		}
	}
	s := new(store)
	defer s.close()
	code := command.Of(o.Program, s.scripts(), s.compare(), s.bench(), certifyCommand(),
		s.onScratch(command.Test()), s.onUserKeys(command.Lesson())).Run(o, args)
	if s.code != 0 {
		return s.code
	}
	return code
}

// Open connects to the database at a URL.
func Open(ctx context.Context, url string) (driver.DB, error) {
	a, err := driver.ParseAddress(url)
	if err != nil {
		return nil, err
	}
	switch a.Scheme {
	case "postgres", "postgresql":
		return postgres.Open(ctx, a)
	case "etcd", "etcds":
		return etcd.Open(ctx, a)
	}
	return nil, fmt.Errorf("there is no store %s://: use postgres:// or etcd://", a.Scheme)
}

// store is the database named on the command line. It is opened on first use, so a script that does
// not parse changes nothing.
type store struct {
	url          string
	hasURL, wipe bool
	db, scratch  driver.DB
	code         int // the exit code, if the database could not be used

	participants participants
}

func (s *store) setURL(url string) error {
	s.url, s.hasURL = url, true
	return nil
}

// recordFailure sets the exit code for err: a failure if the server is unavailable, and a usage
// error otherwise.
func (s *store) recordFailure(err error) error {
	if engineErr, ok := errors.AsType[*engine.Error](err); ok {
		s.code = exitFailed
		return errors.New("UNAVAILABLE: " + engineErr.Message)
	} else if err != nil {
		s.code = exitUsage
	}
	return err
}

func (s *store) open() (err error) {
	if s.db == nil {
		s.db, err = Open(context.Background(), s.url)
	}
	return s.recordFailure(err)
}

// newScratch returns a new, empty keyspace next to the user's, and deletes the previous one.
func (s *store) newScratch() (_ driver.DB, err error) {
	if err := s.open(); err != nil {
		return nil, err
	}
	if s.scratch != nil {
		s.scratch.Close()
	}
	s.scratch, err = s.db.Scratch(context.Background())
	return s.scratch, s.recordFailure(err)
}

func (s *store) connectScratch() (session.Server, error) {
	db, err := s.newScratch()
	return remote.New(db), err
}

func (s *store) close() {
	s.participants.close()
	for _, db := range []driver.DB{s.scratch, s.db} {
		if db != nil {
			db.Close()
		}
	}
}

// withStoreFlag adds --store and the flags for participants to a command. If --store is given,
// configure is called before the command runs.
func (s *store) withStoreFlag(c *command.Command, configure func(*repl.Options)) *command.Command {
	base := *c
	c.Flags = func(o *repl.Options, f *flag.FlagSet) {
		f.Func("store", "use the database at `URL`", s.setURL)
		s.participants.declareFlags(f)
		if base.Flags != nil {
			base.Flags(o, f)
		}
	}
	c.Run = func(o *repl.Options, args []string) int {
		switch {
		case s.hasURL && o.Nodes+o.Replicas+len(o.Sites) != 0:
			return command.Usage(o, c.Name, "--store cannot be combined with --nodes, "+
				"--replicas, --sites or --split")
		case s.hasURL && o.Data != "":
			return command.Usage(o, c.Name, "--store cannot be combined with --data")
		case s.hasURL:
			configure(o)
		case s.wipe:
			return command.Usage(o, c.Name, "--wipe needs --store URL")
		}
		if err := s.enableEnlist(o); err != nil {
			return command.Usage(o, c.Name, "%v", err)
		}
		return base.Run(o, args)
	}
	return c
}

// onScratch makes each script of a command run in an empty keyspace.
func (s *store) onScratch(c *command.Command) *command.Command {
	c.Help += "\n\nWith --store each runs on an empty set of keys, which is deleted afterwards."
	return s.withStoreFlag(c, func(o *repl.Options) { o.Connect = s.connectScratch })
}

// onUserKeys makes a command run in the user's keyspace.
func (s *store) onUserKeys(c *command.Command) *command.Command {
	return s.withStoreFlag(c, func(o *repl.Options) {
		o.Connect = func() (session.Server, error) {
			if err := s.open(); err != nil {
				return nil, err
			}
			if s.wipe {
				n, err := s.db.Wipe(context.Background())
				s.wipe = false
				if err != nil {
					return nil, s.recordFailure(err)
				}
				printError(o, fmt.Sprintf("%s deleted from %s", phrase.Count(n, "key"), s.db.Where()))
			}
			s.warnIfNotDurable(o)
			return remote.New(s.db), nil
		}
	})
}

// scripts returns the default command.
func (s *store) scripts() *command.Command {
	c := command.Scripts()
	base := *c
	c.Help = help
	c.Flags = func(o *repl.Options, f *flag.FlagSet) {
		f.BoolVar(&s.wipe, "wipe", false, "first delete all keys of the schema or prefix")
		base.Flags(o, f)
	}
	c.Run = func(o *repl.Options, args []string) int {
		if s.wipe && len(args)+len(o.Exprs) == 0 && term.IsTerminal(o.Stdin.Fd()) {
			o.Exprs = []string{""} // --wipe alone does not open a prompt
		}
		return base.Run(o, args)
	}
	return s.onUserKeys(c)
}

func printError(o *repl.Options, sentence string) {
	fmt.Fprintln(o.Stderr, "conclave: "+lang.Escape(sentence))
}

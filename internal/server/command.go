package server

import (
	"errors"
	"flag"
	"strconv"
	"strings"

	"conclave/internal/server/database"
	"conclave/internal/server/fault"
	"conclave/repl"
	"conclave/repl/command"
	"conclave/util/text/flagvalue"
)

// Command returns the command `conclave serve`.
func Command() *command.Command {
	opts := new(Options)
	return &command.Command{
		Name:    "serve",
		Summary: "serve a cluster to PostgreSQL clients, and inject faults",
		Usage:   []string{"serve [-- PROGRAM ...]"},
		Help: `Serves a cluster over the PostgreSQL protocol, or with --upstream relays to
your own server, and prints its URL. A PROGRAM runs with DATABASE_URL and the
PG* variables set. The exit code is the program's, or 1 for a possible duplicate
or an unfired fault, or 2 for a retry that cannot be checked. To test retries:
  conclave serve --upstream postgres://localhost/shop_test \
      --fault 'disconnect-committed 10%' -- pytest
A FAULT is a kind, then ONCE (the default), EVERY n or n%, and then optionally
MATCHING 'text'. The kinds: conflict, conflict-statement, deadlock, crash,
unknown-committed, unknown-aborted, disconnect-committed, disconnect-aborted.
From a PostgreSQL client, a write such as PUT commits by itself, even after
BEGIN. For transactions on keys, use conclave connect.`,
		Tail: `An address other than loopback needs CONCLAVE_PASSWORD. Statements that affect
other users then need the user admin, with CONCLAVE_ADMIN_PASSWORD.`,
		Cluster: true,
		Data:    true,
		Flags:   func(_ *repl.Options, f *flag.FlagSet) { defineFlags(opts, f) },
		Run: func(o *repl.Options, args []string) int {
			opts.Command = args
			if len(args) > 0 && strings.Contains(args[0], "://") { // not quoted: it may have a password
				return command.Usage(o, "serve", "a URL is not a program: write --upstream before it")
			}
			if opts.Dash && len(args) > 0 {
				return command.Usage(o, "serve", "--dash and a program cannot share the terminal")
			}
			return Run(o, *opts)
		},
	}
}

func defineFlags(opts *Options, f *flag.FlagSet) {
	*opts = Options{}
	f.StringVar(&opts.Listen, "listen", "",
		"listen on `ADDR` ("+DefaultAddress+"); port 0 picks a free one")
	f.Func("upstream", "relay to the PostgreSQL server at `URL`", func(v string) error {
		opts.Upstream = &v // an error here would print the password
		return nil
	})
	f.Func("setup", "run a shell `COMMAND` before arming faults; repeatable", flagvalue.List(&opts.Setup))
	f.BoolFunc("strict", "exit with 1 or 2 as above; the default with a PROGRAM", func(v string) error {
		isStrict, err := strconv.ParseBool(v)
		opts.Strict = &isStrict
		return err
	})
	f.Func("init", "run a .sql or .kv `FILE` first; repeatable", flagvalue.List(&opts.Init))
	f.Func("fault", "arm a `FAULT`, such as 'conflict 10%'; repeatable", func(v string) error {
		parsed, err := fault.Parse(v)
		opts.Faults = append(opts.Faults, parsed)
		return err
	})
	f.Func("ignore", "allow duplicates in `TABLE` or table.column; repeatable", flagvalue.List(&opts.Ignore))
	f.Func("check", "exit with 1 if the history violates `LEVEL`", func(v string) error {
		var ok bool
		opts.Check, ok = database.ParseLevel(v)
		if !ok {
			return errors.New("takes own, read-committed, snapshot or serializable")
		}
		return nil
	})
	f.Func("memory", "let all connections together hold `SIZE` (1GB)", func(v string) (err error) {
		opts.Memory, err = ParseSize(v)
		return err
	})
	f.StringVar(&opts.Backups, "backups", "", "let the statement BACKUP write a new folder in `DIR`")
	f.BoolVar(&opts.AllowKeyWrites, "allow-key-writes", false, "with a password, let every user write and lock keys")
	f.BoolVar(&opts.Dash, "dash", false, "show the cluster on the dashboard")
	f.StringVar(&opts.TLSCert, "tls-cert", "", "`FILE` with the TLS certificate, in PEM")
	f.StringVar(&opts.TLSKey, "tls-key", "", "`FILE` with its private key")
}

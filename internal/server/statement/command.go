package statement

import (
	"slices"
	"strings"

	"conclave/util/text/lazy"
)

// command is a command of psql, such as \connect shop.
type command struct {
	name string
	args []string // as they are written, with their quotes
}

var (
	// commandText matches a command. It ends with its line, at the next command, or with the separator \\.
	commandText = lazy.Regexp(`^(\\[^\s\\]*)((?:'(?:[^'\\\n]|\\.)*'|"[^"\n]*"|[^\\\n])*)(?:\\\\)?`)
	argument    = lazy.Regexp(`(?:'(?:[^'\\]|\\.)*'|"[^"]*"|\S)+`)
)

// readCommand returns the command with which text starts, and its length.
func readCommand(text string) (_ command, n int) {
	match := commandText().FindStringSubmatch(text)
	return command{name: match[1], args: argument().FindAllString(match[2], -1)}, len(match[0])
}

// harmlessCommands are the commands of psql that change no data.
var harmlessCommands = strings.Fields(`\restrict \unrestrict \set \unset \echo \qecho
\warn \timing \pset \encoding \x \t \a \conninfo \d \dt \di \ds \dn \l`)

func (c command) isConnect() bool { return c.name == `\c` || c.name == `\connect` }

// disablesAutocommit reports whether psql may begin a transaction before the statements that follow c.
func (c command) disablesAutocommit() bool {
	if len(c.args) == 0 || unquote(c.args[0]) != "AUTOCOMMIT" {
		return false
	}
	value := strings.ToLower(unquote(strings.Join(c.args[1:], "")))
	isOn := slices.Contains([]string{"", "on", "true", "yes", "1"}, value)
	return c.name == `\unset` || (c.name == `\set` && !isOn)
}

var (
	// onlyDatabase matches a connection string that has only dbname, as pg_dump writes for an unusual name.
	onlyDatabase = lazy.Regexp(`^dbname=(?:'((?:[^'\\]|\\.)+)'|([^\s'\\]+))$`)
	escaped      = lazy.Regexp(`\\(.)`)
)

// database returns the database that a \connect names, or "" for the current one. It returns false if the command may
// name another server, or uses a variable. The user is ignored, as the owners of objects are.
func (c command) database() (name string, ok bool) {
	args := c.args
	if len(args) > 0 && args[0] == "-reuse-previous=on" {
		args = args[1:]
	}
	if len(args) == 0 {
		return "", true
	}
	hasServer := slices.ContainsFunc(args[min(2, len(args)):], func(arg string) bool { return arg != "-" })
	first := strings.TrimRight(args[0], ";")
	name = unquote(first)
	match := onlyDatabase().FindStringSubmatch(name)
	switch {
	case hasServer, strings.IndexAny(first, ":`") == 0:
		return "", false
	case first == "-":
		return "", true
	case match != nil:
		return escaped().ReplaceAllString(match[1]+match[2], "$1"), true
	}
	return name, !strings.Contains(name, "=") && !strings.Contains(name, "://")
}

// unquote removes the quotes around an argument. Within them, a doubled quote stands for one.
func unquote(arg string) string {
	for _, quote := range []string{`"`, `'`} {
		if len(arg) > 1 && strings.HasPrefix(arg, quote) && strings.HasSuffix(arg, quote) {
			return strings.ReplaceAll(arg[1:len(arg)-1], quote+quote, quote)
		}
	}
	return arg
}

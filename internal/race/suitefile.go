package race

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"conclave/repl/session"
	"conclave/util/text/phrase"
	"conclave/util/text/textfile"
)

// suiteFile is the contents of the file of --suite.
type suiteFile struct {
	opts         Options
	flags        *flag.FlagSet // they set opts
	names, lines []string      // of the commands, in the order of the file
}

// setter takes the value of a key. The decoder adds the key's line to its error.
type setter func(value any) error

// UnmarshalTOML implements toml.Unmarshaler.
func (s setter) UnmarshalTOML(value any) error { return s(value) }

// loadSuite adds the file of --suite to the options of the command line, which take precedence. It
// replaces the names in Commands, or their absence, with the commands of the file.
func (opts *Options) loadSuite() error {
	path := session.AtHome(opts.Suite)
	file, err := readSuite(path)
	var parseErr toml.ParseError
	var pathErr *fs.PathError
	switch {
	case errors.As(err, &parseErr):
		message := parseErr.Message
		if strings.Contains(message, "escape") || strings.Contains(message, "hexadecimal") {
			message += `. Put a text with backslashes in single quotes, as in 'bin\server.exe'`
		}
		return fmt.Errorf("%s:%d: %s", opts.Suite, parseErr.Position.Line, message)
	case errors.As(err, &pathErr):
		return fmt.Errorf("cannot read %s: %w", opts.Suite, pathErr.Err)
	case err != nil:
		return fmt.Errorf("%s: %w", opts.Suite, err)
	case file.names == nil:
		return fmt.Errorf(`%s has no commands. Add a table [commands], with lines such as book = "curl ..."`,
			opts.Suite)
	}
	opts.Names, opts.Commands = opts.Commands, nil
	if len(opts.Names) == 0 {
		opts.Names = file.names
	}
	if opts.Commands, err = file.linesOf(opts.Names); err != nil {
		return fmt.Errorf("%s %w", opts.Suite, err)
	}
	if opts.ExpectFailure, err = file.linesOf(append(file.opts.ExpectFailure, opts.ExpectFailure...)); err != nil {
		return fmt.Errorf("expect-failure: %s %w", opts.Suite, err)
	}
	opts.Dir = filepath.Dir(path)
	opts.merge(&file.opts)
	return nil
}

// linesOf returns the commands with some names.
func (f *suiteFile) linesOf(names []string) (lines []string, err error) {
	for _, name := range names {
		i := slices.Index(f.names, name)
		if i < 0 {
			return nil, fmt.Errorf("has no command %s. It has %s", name, phrase.And(f.names))
		}
		lines = append(lines, f.lines[i])
	}
	return lines, nil
}

func readSuite(path string) (*suiteFile, error) {
	src, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	src = textfile.Decode(src)
	if bad := textfile.Check(src); bad != nil {
		return nil, bad
	}
	var values map[string]toml.Primitive
	meta, err := toml.Decode(string(src), &values)
	if err != nil {
		return nil, err
	}
	file := &suiteFile{flags: flag.NewFlagSet("", flag.ContinueOnError)}
	declareFlags(&file.opts, file.flags)
	decode := func(p toml.Primitive, key string, set func(key string, value any) error) error {
		s := setter(func(value any) error { return set(key, value) })
		return meta.PrimitiveDecode(p, &s)
	}
	var commands map[string]toml.Primitive
	for _, key := range meta.Keys() {
		switch {
		case key[0] != "commands", len(key) == 1 && meta.Type("commands") != "Hash":
			err = decode(values[key[0]], key[0], file.setFlag)
		case len(key) > 1:
			if err = meta.PrimitiveDecode(values["commands"], &commands); err == nil {
				err = decode(commands[key[1]], key[1], file.addCommand)
			}
		}
		if err != nil {
			return nil, err
		}
	}
	return file, nil
}

// repeatable lists the flags that take a list in a suite.
var repeatable = []string{"init", "setup", "invariant", "ignore", "accept", "expect-failure", "fail-on"}

func (f *suiteFile) setFlag(key string, value any) error {
	list, isList := value.([]any)
	switch {
	case key == "commands":
		return errors.New("commands must be a table: write [commands] on a line of its own")
	case f.flags.Lookup(key) == nil || key == "suite":
		return f.unknownKey(key)
	case isList && !slices.Contains(repeatable, key):
		return fmt.Errorf("%s takes one value, not a list", key)
	case !isList:
		list = []any{value}
	}
	for _, v := range list {
		_, isText := v.(string)
		_, isBool := v.(bool)
		_, wantsBool := f.flags.Lookup(key).Value.(interface{ IsBoolFlag() bool })
		wantsNumber := key == "preemptions" || key == "run-limit"
		switch {
		case wantsBool && !isBool:
			return fmt.Errorf("%s takes true or false", key)
		case !wantsBool && !isText && !wantsNumber:
			examples := map[string]string{"timeout": "30s", "time-limit": "1m", "only": "races"}
			return fmt.Errorf(`%s takes a text in quotes, such as "%s"`, key, cmp.Or(examples[key], "..."))
		}
		if err := f.flags.Set(key, fmt.Sprint(v)); err != nil {
			return fmt.Errorf("%s %w, not %v", key, err, v)
		}
	}
	return nil
}

func (f *suiteFile) unknownKey(key string) error {
	known := map[string]bool{"commands": true}
	f.flags.VisitAll(func(each *flag.Flag) { known[each.Name] = true })
	delete(known, "suite")
	if near := phrase.Nearest(strings.ToLower(key), slices.Sorted(maps.Keys(known))); near != "" {
		return fmt.Errorf("unknown key %s: did you mean %s?", key, near)
	}
	return fmt.Errorf("unknown key %s. The keys are the flags of conclave race, and a command belongs "+
		"below [commands]", key)
}

func (f *suiteFile) addCommand(name string, value any) error {
	line, _ := value.(string)
	switch {
	// TOML puts a key that is written at the end of the file into the last table.
	case slices.Contains(repeatable, name) && line == "", name == "app", name == "ready",
		name == "upstream", name == "invariant", name == "timeout", name == "time-limit", name == "run-limit",
		name == "expect-failure":
		return fmt.Errorf("%s is a setting: move it above [commands]", name)
	case strings.TrimSpace(line) == "":
		return fmt.Errorf(`the command %s must be a text in quotes, such as "curl -fs localhost:3000"`, name)
	}
	f.names, f.lines = append(f.names, name), append(f.lines, line)
	return nil
}

// merge adds the options of a suite. Its paths are relative to Dir.
func (opts *Options) merge(file *Options) {
	inDir := func(path string) string {
		if path = session.AtHome(path); path == "" || filepath.IsAbs(path) {
			return path
		}
		return filepath.Join(opts.Dir, filepath.FromSlash(strings.ReplaceAll(path, `\`, "/")))
	}
	for i, path := range file.Init {
		file.Init[i] = inDir(path)
	}
	opts.Init, opts.Setup = append(file.Init, opts.Init...), append(file.Setup, opts.Setup...)
	opts.Invariants = append(file.Invariants, opts.Invariants...)
	opts.Ignore, opts.Accept = append(file.Ignore, opts.Ignore...), append(file.Accept, opts.Accept...)
	opts.FailOn = append(file.FailOn, opts.FailOn...)
	opts.App, opts.Ready = cmp.Or(opts.App, file.App), cmp.Or(opts.Ready, file.Ready)
	opts.Upstream, opts.Only = cmp.Or(opts.Upstream, file.Upstream), cmp.Or(opts.Only, file.Only)
	opts.Replay, opts.Preemptions = cmp.Or(opts.Replay, file.Replay), cmp.Or(opts.Preemptions, file.Preemptions)
	opts.Save, opts.JUnit = cmp.Or(opts.Save, inDir(file.Save)), cmp.Or(opts.JUnit, inDir(file.JUnit))
	opts.Timeout, opts.TimeLimit = cmp.Or(opts.Timeout, file.Timeout), cmp.Or(opts.TimeLimit, file.TimeLimit)
	opts.RunLimit = cmp.Or(opts.RunLimit, file.RunLimit)
	opts.Strict, opts.JSON = opts.Strict || file.Strict, opts.JSON || file.JSON
	opts.InvariantsOnly = opts.InvariantsOnly || file.InvariantsOnly
	opts.AllowsIncomplete = opts.AllowsIncomplete || file.AllowsIncomplete
}

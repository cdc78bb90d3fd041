package command

import (
	"flag"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"conclave/repl"
	"conclave/repl/course/lesson"
	"conclave/repl/course/syllabus"
	"conclave/repl/grade"
	"conclave/util/osfile/paths"
	"conclave/util/text/kvtext"
)

// completer finds the candidates for the last word of a command line. It derives them from the
// placeholders in the command's synopses and in the help of its flags.
type completer struct {
	commands []string
	lessons  []lesson.Lesson
	// isAfterDashes is true if the argument -- precedes the word.
	isAfterDashes bool
}

// pathEndings has the placeholders that stand for a path, each with the usual endings of that path.
// A folder's path ends with a slash, and the empty ending matches every path.
var pathEndings = map[string][]string{
	"FILE":    {"/", ".kv", ".sql"},
	"RUBRIC":  {"/", ".kv"},
	"HISTORY": {"/", ".jsonl", ".json", ".edn", ".txt"},
	"FOLDER":  {"/"},
	"PATH":    {""},
	"PROGRAM": {""},
}

// register tells cmd how to complete the arguments and the flag values of command.
func (c completer) register(cmd *cobra.Command, command *Command) {
	cmd.ValidArgsFunction = func(_ *cobra.Command, args []string, typed string) (
		[]string, cobra.ShellCompDirective) {
		if command.Name != "" {
			return c.completeArgument(command, args, typed)
		}
		placeholders := []string{"LESSON", "FILE"}
		if len(args) == 0 && cmd.Flags().NFlag() > 0 { // cobra offers no commands after a flag
			placeholders = append(placeholders, "COMMAND")
		}
		return c.candidates(placeholders, typed)
	}
	command.flags(&repl.Options{}).VisitAll(func(f *flag.Flag) {
		// Registration fails only for an unknown or already registered flag.
		_ = cmd.RegisterFlagCompletionFunc(f.Name, func(_ *cobra.Command, _ []string, typed string) (
			[]string, cobra.ShellCompDirective) {
			return c.completeFlagValue(f, typed)
		})
	})
}

// completeArgument returns the candidates for the positional argument that follows args.
func (c completer) completeArgument(command *Command, args []string, typed string) (
	[]string, cobra.ShellCompDirective) {
	var placeholders []string
	for _, usage := range command.Usage {
		if c.isAfterDashes && strings.Contains(usage, "-- PROGRAM") {
			return nil, cobra.ShellCompDirectiveDefault
		}
		placeholders = append(placeholders, usageWords(usage)...)
	}
	placeholders = slices.DeleteFunc(placeholders, func(p string) bool {
		return isLiteral(p) && slices.Contains(args, p)
	})
	return c.candidates(placeholders, typed)
}

// completeFlagValue returns the candidates for the value of f. The file of a flag can have any
// format, and its COMMAND is one of the shell, so the shell completes those.
func (c completer) completeFlagValue(f *flag.Flag, typed string) ([]string, cobra.ShellCompDirective) {
	placeholder, _ := flagHelp(f)
	switch placeholder {
	case "FILE", "DIR", "FOLDER", "COMMAND":
		return nil, cobra.ShellCompDirectiveDefault
	}
	return c.candidates([]string{placeholder}, typed)
}

// candidates expands placeholders into the words that start with typed. Commands also take files
// with unusual endings, so if a path may follow and nothing matches, the shell offers every file.
func (c completer) candidates(placeholders []string, typed string) ([]string, cobra.ShellCompDirective) {
	var words, endings []string
	for _, p := range placeholders {
		words = append(words, c.names(p)...)
		endings = append(endings, pathEndings[p]...)
	}
	words = slices.DeleteFunc(words, func(w string) bool { return !strings.HasPrefix(w, typed) })
	if len(endings) > 0 {
		if filepath.IsAbs(typed) || strings.HasPrefix(typed, "~") {
			return nil, cobra.ShellCompDirectiveDefault // only the shell knows whether ~ was typed
		}
		words = append(words, listPaths(typed, endings)...)
		if len(words) == 0 {
			return nil, cobra.ShellCompDirectiveDefault
		}
	}
	slices.Sort(words)
	words = slices.Compact(words)
	directive := cobra.ShellCompDirectiveNoFileComp
	if len(words) == 1 && strings.HasSuffix(words[0], "/") {
		directive |= cobra.ShellCompDirectiveNoSpace
	}
	return words, directive
}

// names returns the words, other than paths, for which a placeholder stands.
func (c completer) names(placeholder string) (names []string) {
	switch placeholder {
	case "COMMAND":
		return c.commands
	case "LESSON":
		return lesson.Names(c.lessons)
	case "COURSE":
		for _, course := range syllabus.Courses(c.lessons) {
			names = append(names, strings.ToLower(course.Name))
		}
		return names
	case "EXERCISE", "RUBRIC":
		for _, e := range (grade.BuiltIn{}).List() {
			names = append(names, e.Name)
		}
		return names
	case "WHEN":
		return []string{string(repl.ColourAuto), string(repl.ColourAlways), string(repl.ColourNever)}
	}
	if isLiteral(placeholder) {
		return []string{placeholder}
	}
	return nil
}

// isLiteral reports whether a word of a synopsis is typed as it is, like bash or 2pc.
func isLiteral(word string) bool {
	return word != "" && strings.Trim(word, "abcdefghijklmnopqrstuvwxyz0123456789") == ""
}

// listPaths returns the paths that start with typed, and have one of the endings in any case.
// cobra's own filter by extension cannot be combined with other candidates. Its response cannot
// quote control characters, so a name that has some is left to the shell.
func listPaths(typed string, endings []string) (matches []string) {
	for _, path := range paths.Complete(typed, filepath.Clean) {
		hasEnding := func(ending string) bool { return strings.HasSuffix(strings.ToLower(path), ending) }
		if slices.ContainsFunc(endings, hasEnding) && kvtext.IsSafe(path) {
			matches = append(matches, path)
		}
	}
	return matches
}

// usageWords returns the words of a usage line after the command's name, except flags and their
// values.
func usageWords(usage string) (words []string) {
	isValue := false
	for _, w := range strings.Fields(usage)[1:] {
		bare := strings.Trim(w, "[].")
		isFlag := strings.HasPrefix(bare, "-")
		if !isFlag && !isValue {
			words = append(words, strings.Split(bare, "|")...)
		}
		isValue = isFlag && !strings.HasSuffix(w, "]")
	}
	return words
}

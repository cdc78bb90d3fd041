package command

import (
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"conclave/repl"
	"conclave/repl/course/lesson"
)

// bashFallback replaces a function of cobra's bash script that needs the bash-completion package.
// The script calls it only if that package is not loaded. It rejoins --flag=value, which bash splits
// into three words.
const bashFallback = `
__conclave_init_completion() {
    local word previous=
    COMPREPLY=() words=() cword=-1
    for word in "${COMP_WORDS[@]:0:COMP_CWORD+1}"; do
        [[ $word == = || $previous == = ]] || cword=$((cword + 1))
        words[cword]+=$word
        previous=$word
    done
    cur=${words[cword]} prev=${words[cword-1]}
}
`

// completionCommand returns the command `conclave completion`.
func (t *Table) completionCommand() *Command {
	return &Command{
		Name:    "completion",
		Summary: "print a completion script for bash, zsh or fish",
		Usage:   []string{"completion bash|zsh|fish"},
		Help: `Prints a completion script. Load it by hand or from the shell's startup file:

  bash   source <(conclave completion bash)
  zsh    source <(conclave completion zsh)     after compinit, in ~/.zshrc
  fish   conclave completion fish | source`,
		complete: Table.complete,
		Run: func(o *repl.Options, args []string) int {
			// Writing to a strings.Builder cannot fail.
			var script strings.Builder
			switch root := t.cobraTree(); strings.Join(args, " ") {
			case "bash":
				_ = root.GenBashCompletionV2(&script, true)
				script.WriteString(bashFallback)
			case "zsh":
				_ = root.GenZshCompletion(&script)
			case "fish":
				_ = root.GenFishCompletion(&script, true)
			default:
				return Usage(o, "completion", "completion takes bash, zsh or fish")
			}
			request := " " + cobra.ShellCompRequestCmd + " "
			return o.Print(strings.ReplaceAll(script.String(), request, " completion"+request))
		},
	}
}

// isCompletionRequest reports whether args come from a completion script. The scripts call
// `conclave completion __complete WORDS` rather than cobra's usual `conclave __complete WORDS`,
// which would run a script file of that name.
func (t Table) isCompletionRequest(args []string) bool {
	return len(args) > 2 && args[0] == "completion" && args[1] == cobra.ShellCompRequestCmd &&
		t.lookup("completion") != nil && t.lookup("completion").complete != nil
}

// longOneLetterFlag matches completions such as --e. cobra requires a long name for every flag, but
// only -e is accepted.
var longOneLetterFlag = regexp.MustCompile(`(?m)^--.\t.*\n`)

// complete prints cobra's response to a completion request.
func (t Table) complete(o *repl.Options, request []string) int {
	root := t.cobraTree()
	c := completer{
		commands: t.names(), lessons: lesson.Course(o.Lessons),
		isAfterDashes: slices.Contains(request[:len(request)-1], "--"),
	}
	c.register(root, t[0])
	for _, cmd := range root.Commands() {
		c.register(cmd, t.lookup(cmd.Name()))
	}
	var response strings.Builder
	root.SetOut(&response)
	root.SetErr(io.Discard)
	root.SetArgs(request)
	if err := root.Execute(); err != nil {
		return Usage(o, "completion", "%v", err)
	}
	return o.Print(longOneLetterFlag.ReplaceAllString(response.String(), ""))
}

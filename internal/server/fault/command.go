package fault

import (
	"errors"
	"slices"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/sqlerr"
)

// help is the answer to HELP FAULT.
const help = `FAULT kind [ONCE | EVERY n | n%]  arms a fault for transactions that change rows
  [MATCHING 'text']               only those with a statement that contains the text
FAULT CLEAR                       disarms all faults
FAULTS                            lists the injected faults, with their true outcomes

conflict, conflict-statement              40001 at COMMIT, or at a write
deadlock                                  40P01 at a write
unknown-committed, unknown-aborted        40003 at COMMIT
disconnect-committed, disconnect-aborted  the connection closes at COMMIT
crash                                     a node crashes during the commit, for a second`

// ErrNoCluster is the reason why a proxy refuses the kind Crash.
var ErrNoCluster = errors.New("the fault crash needs the embedded cluster: " +
	"conclave cannot crash a node of the --upstream server")

// Command is FAULT, FAULT CLEAR, FAULTS or HELP FAULT.
type Command struct {
	Word string // "FAULT", "FAULTS" or "HELP FAULT"
	args string // of FAULT
}

// ParseCommand parses a statement without the prefix CONCLAVE and without a semicolon. It returns
// nil and no error if the statement is not a Command.
func ParseCommand(text string) (*Command, *sqlerr.Error) {
	scanner := parse.NewScanner(text, false)
	first, _ := scanner.Next()
	if !first.IsWord("FAULT") && !first.IsWord("FAULTS") && !first.IsWord("HELP") {
		return nil, nil
	}
	args := text[scanner.Offset():]
	words, rest := scanWords(args)
	switch topic := strings.Join(words, " "); {
	case first.IsWord("FAULT"):
		if len(words) == 0 && len(rest) == 1 && rest[0].Class == parse.String { // FAULT 'conflict 5%'
			args = rest[0].Text
		}
		return &Command{Word: "FAULT", args: args}, nil
	case first.IsWord("FAULTS"):
		if len(words)+len(rest) > 0 {
			return nil, sqlerr.New(sqlerr.SyntaxError, "FAULTS takes no argument")
		}
		return &Command{Word: "FAULTS"}, nil
	case rest == nil && (topic == "fault" || topic == "faults"):
		return &Command{Word: "HELP FAULT"}, nil
	}
	return nil, nil
}

// Columns returns the names of the columns of the command's answer. All have the type text.
func (cmd *Command) Columns() []string {
	if cmd.Word == "FAULTS" {
		return []string{"txn", "kind", "outcome", "statement"}
	}
	return []string{"result"}
}

// Run runs a command, and returns the rows of its answer.
func (in *Injector) Run(cmd *Command) (rows [][]string, err *sqlerr.Error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	switch cmd.Word {
	case "FAULT":
		return in.arm(cmd.args)
	case "FAULTS":
		for _, hit := range in.injected {
			t := hit.txn
			rows = append(rows, []string{t.name(), string(hit.kind), string(t.outcome), t.firstWrite()})
		}
		return rows, nil
	}
	for line := range strings.SplitSeq(help, "\n") {
		rows = append(rows, []string{line})
	}
	return rows, nil
}

// arm runs FAULT.
func (in *Injector) arm(args string) ([][]string, *sqlerr.Error) {
	if words, rest := scanWords(args); slices.Equal(words, []string{"clear"}) && rest == nil {
		in.armed = nil
		return [][]string{{"no fault is armed"}}, nil
	}
	f, err := Parse(args)
	switch {
	case err != nil:
		return nil, sqlerr.New(sqlerr.SyntaxError, "FAULT %v", err)
	case f.kind == Crash && in.hasNoCluster:
		return nil, sqlerr.New(sqlerr.FeatureNotSupported, "%v", ErrNoCluster)
	case len(in.armed) >= maxArmed:
		return nil, sqlerr.New(sqlerr.ProgramLimitExceeded, "%d faults are armed", maxArmed).
			Advise("FAULT CLEAR disarms them.")
	}
	in.armed = append(in.armed, in.newArmed(f))
	return [][]string{{"armed: " + f.String()}}, nil
}

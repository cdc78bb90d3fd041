package console

import (
	"fmt"
	"strings"

	"conclave/engine/protocol/nodename"
)

type example struct{ statement, meaning string }

// examples returns the candidates for the first page of a terminal's HELP. node is the name of a node.
func examples(node string) []example {
	return []example{
		{"PUT bob 10", "write a key; DELETE bob removes it"},
		{"GET bob", "read a key; SCAN lists them all"},
		{"BEGIN", "start a transaction; COMMIT or ROLLBACK ends it"},
		{"LOCK bob", "lock a key until the transaction ends; Ctrl-C ends a wait"},
		{"LOCKS", "list the locks; TXNS lists the open transactions"},
		{"KILL " + node, "crash a node; RECOVER " + node + " restarts it"},
		{"KILL ann", "end the terminal ann, and roll back its transaction"},
		{"DIAGRAM", "draw the messages of your last transaction"},
		{"WHY", "explain a wait or an outcome"},
		{"QUIT", "exit"},
	}
}

const helpOnHelp = `
HELP PUT          a statement, with an example
HELP in-doubt     a technical term; HELP WORDS lists them
HELP ERRORS       a topic, as are PLACEMENT, POINTS, SETTINGS and ANOMALIES
HELP json         any other word: a search of all topics

HELP INDEX lists all words, also those of the local prompt.
HELP conclave-connect says what a terminal lacks.`

// overview returns the first page of HELP, with only the statements that the user may type.
func overview(names nodename.Table, mayType func(line string) bool) string {
	var page strings.Builder
	for _, e := range examples(names.Name(2)) {
		if mayType(e.statement) {
			fmt.Fprintf(&page, "%-18s%s\n", e.statement, e.meaning)
		}
	}
	return page.String() + helpOnHelp
}

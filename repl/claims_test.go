package repl

import (
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// commitSettings returns a statement for each setting that changes how a transaction commits.
func commitSettings() []string {
	list := []string{"CLUSTER REPLICAS 3", "SET one-phase off", "SET prepare ordered", "PLACE ORACLE ON n2"}
	for _, name := range protocol.Names() {
		list = append(list, "SET protocol "+name)
	}
	for _, name := range lang.SettingValues("timestamps") {
		list = append(list, "SET timestamps "+name)
	}
	return list
}

// printLastLine runs lines on a new cluster. It returns the text for the last one, unwrapped, and its events.
func printLastLine(t *testing.T, lines ...string) (text string, events []engine.TraceView) {
	s, err := session.New(session.Config{Policy: session.KeepGoing})
	if err != nil {
		t.Fatal(err)
	}
	var printed []byte
	for _, line := range lines {
		printed = nil
		before := len(s.Cluster().Trace(0))
		stmts, errs := lang.ParseFile("x.kv", []byte(line))
		if len(errs) > 0 {
			t.Fatal(errs[0])
		}
		for _, st := range stmts {
			for _, r := range s.Execute(st, session.Place{}) {
				printed = new(Text).Append(printed, &r)
			}
		}
		events = s.Cluster().Trace(0)[before:]
	}
	return strings.Join(strings.Fields(string(printed)), " "), events
}

func TestAFailedCommitMentionsVotesOnlyIfOneArrived(t *testing.T) {
	isReply := func(e engine.TraceView) bool { return e.EventKind() == engine.TraceReply }
	isVote := func(e engine.TraceView) bool {
		return e.EventKind() == engine.TraceDeliver && e.MessageType() == view.MsgVote
	}
	for _, setting := range commitSettings() {
		for _, writes := range []string{"PUT zoe 1", "MSET bob 1 zoe 1"} {
			for _, fault := range []string{"b: PUT zoe 2", "VOTE n3 NO", "DISK n3 FULL", "KILL n3", "PARTITION n3"} {
				text, events := printLastLine(t, setting, "BEGIN", writes, fault, "COMMIT")
				if strings.HasPrefix(text, "committed") {
					continue
				}
				hasVote := slices.ContainsFunc(events[:slices.IndexFunc(events, isReply)], isVote)
				namesNoVote := strings.Contains(text, "voted no") || strings.Contains(text, "cannot prepare")
				if strings.Contains(text, "Votes received") != hasVote || (namesNoVote && !hasVote) {
					t.Errorf("%s; %s; %s: a vote has arrived: %v, but COMMIT says: %s", setting, writes, fault, hasVote, text)
				}
			}
		}
	}
}

func TestExplainPredictsThePhasesOfTheCommit(t *testing.T) {
	const insert = "INSERT INTO t VALUES (1);"
	for _, setting := range commitSettings() {
		text, _ := printLastLine(t, setting, "CREATE TABLE t (id INT PRIMARY KEY);", "EXPLAIN "+insert+insert)
		_, plan, _ := strings.Cut(text, "Commit In ")
		phases, rest, _ := strings.Cut(plan, ":")
		if !strings.Contains(rest, " in "+phases) {
			t.Errorf("%s: %s", setting, text)
		}
	}
}

package session

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/internal/admin"
	"conclave/util/text/phrase"
)

// This file advises a script whose RECOVER finds its node up, because a crash point has not fired. To expect the
// NODE_UP would not help: a script that ends with an armed crash point fails.

// crashRemedy says why a crash point has not fired, and how to change the script so that its node crashes.
type crashRemedy struct {
	cause string
	// edits must all be made. Each ends with a statement, so that no punctuation is copied with that.
	edits []string
}

// crashRemedyFor returns the remedy for r if r is a RECOVER that has found a node up with an armed crash point.
// Otherwise it returns nil.
func (s *Sessions) crashRemedyFor(r *Result) *crashRemedy {
	st, isRecover := r.Stmt.(lang.Recover)
	if !isRecover || r.Error.Code != errcode.NodeUp {
		return nil
	}
	var recovered []string
	for _, id := range st.Nodes() {
		recovered = append(recovered, id.Name(s.names()))
	}
	missed, exists := s.admin.MissedCrashOf(recovered)
	if !exists {
		return nil
	}
	if advice, helps := s.placementAdviceFor(missed); helps {
		return &crashRemedy{cause: advice.Cause(), edits: []string{advice.Edit()}}
	}
	return &crashRemedy{
		cause: causeOfMiss(missed),
		edits: editsForMiss(missed, recovered, Place{File: r.File, Line: r.Line}),
	}
}

func causeOfMiss(m admin.MissedCrash) string {
	switch {
	case m.NumReached > 0:
		return fmt.Sprintf("%s has reached %s only %s", m.Node, m.Point, phrase.Count(m.NumReached, "time"))
	case m.Commit.Reason == "":
		return fmt.Sprintf("%s has not reached %s since line %d", m.Node, m.Point, m.Place.Line)
	case m.Commit.Setting != "":
		// No node has reached the point, so the reason is not about this node.
		return m.Commit.Reason
	}
	return fmt.Sprintf("%s has not reached %s: %s", m.Node, m.Point, m.Commit.Reason)
}

// editsForMiss returns the edits after which the crash m happens. The failed RECOVER is at recoverAt, and names the
// nodes recovered.
//
// A commit reaches a point on a node if its protocol has the point, and the node has the point's role. So the edits
// add a setting, or choose another node, or both. If neither helps, the node must crash without a crash point.
func editsForMiss(m admin.MissedCrash, recovered []string, recoverAt Place) (edits []string) {
	// The failure has named the file of the RECOVER, and a small dashboard has no room to repeat it.
	lineOf := func(at Place) string {
		if at.File == recoverAt.File {
			at.File = ""
		}
		return describePlace(at)
	}
	write := func(at Place, statement string) string { return "in " + lineOf(at) + ", write " + statement }
	if m.NumReached > 0 {
		return []string{write(m.Place, killStatement(m.KillNodes, m.Point, m.NumReached))}
	}
	switch {
	case m.Commit.NeedsNewCluster:
		edits = append(edits, "before the first transaction, add "+m.Commit.Setting)
	case m.Commit.Setting != "":
		edits = append(edits, "before the transaction of "+lineOf(m.Commit.Place)+", add "+m.Commit.Setting)
	}
	if m.OtherNode != "" {
		withOtherNode := func(nodes []string) []string {
			nodes = slices.Clone(nodes)
			nodes[slices.Index(nodes, m.Node)] = m.OtherNode
			return nodes
		}
		edits = append(edits,
			write(m.Place, killStatement(withOtherNode(m.KillNodes), m.Point, m.NumNeeded)),
			write(recoverAt, "RECOVER "+strings.Join(withOtherNode(recovered), " ")))
	}
	if edits != nil {
		return edits
	}
	return []string{fmt.Sprintf(
		"move %s before a statement in which %s reaches that point or, to crash at once, write %s",
		lineOf(m.Place), m.Node, "KILL "+strings.Join(m.KillNodes, " "))}
}

// killStatement returns the KILL that crashes each of nodes when it reaches point for the count-th time.
func killStatement(nodes []string, point string, count int) string {
	statement := "KILL " + strings.Join(nodes, " ") + " AT " + point
	if count > 1 {
		statement += fmt.Sprintf(" %d", count)
	}
	return statement
}

// stopAdvice is the stopAdvice for a failure that has this remedy. count may be "".
func (r *crashRemedy) stopAdvice(count string) []string {
	lines := []string{strings.TrimSpace(count + " The crash never happened, because " + r.cause + ". To go on,")}
	for _, edit := range r.edits {
		lines = append(lines, "  "+edit)
	}
	return lines
}

package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
	"conclave/repl/session/live"
	"conclave/tui/internal/drive"
)

// This file runs RESET and the KILL of a terminal on the dashboard of a server. The server runs them, and not the
// driver, so each has a notice as its result.

// resetDone reports the end of a RESET. err is nil if it has succeeded.
type resetDone struct{ err error }

func (r resetDone) notice() string {
	if r.err != nil {
		return lang.Escape(r.err.Error())
	}
	return "RESET: the cluster is as it was at the start, for every client"
}

// resolveNode returns st with node2 as a node, even if a terminal has that name.
func resolveNode(st lang.Statement) lang.Statement {
	if node, isNode := lang.ResolveNode(st.Node, func(string) bool { return false }); isNode {
		resolved := lang.Statement{Pos: st.Pos, Node: node}
		resolved.SetNames(st.Names())
		return resolved
	}
	return st
}

func withNodesResolved(stmts []lang.Statement) (resolved []lang.Statement) {
	for _, st := range stmts {
		resolved = append(resolved, resolveNode(st))
	}
	return resolved
}

func killsTerminal(st lang.Statement) bool {
	_, isKill := resolveNode(st).Node.(lang.KillClient)
	return isKill
}

func isReset(st lang.Statement) bool {
	_, is := st.Node.(lang.Reset)
	return is
}

func isAdminStatement(st lang.Statement) bool { return killsTerminal(st) || isReset(st) }

// runAdminLine runs a line that has a RESET or the KILL of a terminal.
func (s *servedModel) runAdminLine(stmts []lang.Statement) tea.Cmd {
	cluster := s.server.Cluster
	hasOnlyKills := !slices.ContainsFunc(stmts, func(st lang.Statement) bool { return !killsTerminal(st) })
	switch {
	case hasOnlyKills:
		return s.dash.submitEvenIfQueueFull(func(*drive.Driver) error { return noticeOf(killTerminals(cluster, stmts)) })
	case len(stmts) == 1:
		// A command runs outside Update, and so without the server's lock.
		return func() tea.Msg { return resetDone{cluster.Reset()} }
	default:
		s.dash.notice = "nothing was run: type RESET, or the KILL of a terminal, on a line of its own"
	}
	return nil
}

// killTerminals runs statements that end terminals, up to the first error, and returns their results.
func killTerminals(cluster live.Cluster, stmts []lang.Statement) string {
	var results []string
	for _, st := range stmts {
		told, err := cluster.KillTerminal(st.Node.(lang.KillClient).Session)
		if err != nil {
			results = append(results, err.Error())
			break
		}
		results = append(results, told)
	}
	return strings.Join(results, "; ")
}

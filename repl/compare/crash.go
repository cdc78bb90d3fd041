package compare

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/crashpoint"
	"conclave/engine/errcode"
	"conclave/engine/protocol"
	"conclave/explain/txntrace"
	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// This file builds the crash table. Its rows are the points at which a coordinator can crash during
// a commit, and its columns are configurations, such as commit protocols. Each cell is one run of
// crashScript.

// crashScript produces one cell of the crash table. n1 is the coordinator and hosts neither key.
// The first GETs show which readers wait. Only the last ones show the outcome, because a site may commit
// after it has answered a GET.
const crashScript = `PUT kim old; PUT zoe old
client: BEGIN ON n1; PUT kim new; PUT zoe new
KILL n1 AT %s
client: COMMIT
kim: GET kim
zoe: GET zoe
%s
RECOVER n1
last: GET kim; GET zoe`

// crashPoints lists the coordinator's crash points (the protocol steps at which KILL can crash it)
// in order, each with what has happened by then.
var crashPoints = [][2]string{
	{"prepare.send", "no PREPARE is sent"},
	{"prepare.sent", "one PREPARE is sent"},
	{"prepare.sent 2", "both PREPAREs are sent"},
	{"votes.in", "both have voted yes"},
	{"commit.wait", "commit_ts has not passed yet"},
	{"precommit.send", "no PRECOMMIT is sent"},
	{"precommit.sent", "one PRECOMMIT is sent"},
	{"precommits.in", "both are PRECOMMITTED"},
	{"decision.appended", "COMMIT is not durable yet"},
	{"decision.logged", "COMMIT is durable"},
	{"client.told", "only the client knows"},
	{"decision.sent.first", "one COMMIT is sent"},
	{"decision.sent", "both COMMITs are sent"},
	{"acks.in", "both have acknowledged"},
}

// cell is the result of a crash at one point under one configuration.
type cell struct {
	reached     bool     // the protocol has that crash point
	client      string   // the result of the client's COMMIT
	blockedKeys []string // the keys whose readers block until the coordinator recovers
	numUpdated  int      // the number of keys that end up with the new value
	isLost      bool     // the transaction is a lost commit
	failed      string   // the result of a reader that got no value
	untilTTL    bool     // the readers wait only until a Percolator lock expires
}

func crashAt(point, name string, seed uint64) (c cell) {
	wait := ""
	if id, _ := protocol.Lookup(name); id.Describe().ResolvesLazily {
		wait = "ADVANCE 3s" // lock-ttl
	}
	stmts, _ := lang.ParseFile("", fmt.Appendf(nil, crashScript, point, wait))
	r := runScript(name, session.Script{Stmts: stmts}, session.Config{Seed: seed},
		func() bool { return false })
	c.reached = len(r.unfired) == 0
	isUpdated := map[string]bool{}
	for _, resp := range r.responses {
		get, isGet := resp.stmt.(lang.Get)
		_, isCommit := resp.stmt.(lang.Commit)
		switch {
		case isCommit && resp.outcome == errcode.OutcomeUnknown:
			c.client = "unknown"
		case isCommit:
			c.client = cmp.Or(resp.outcome, resp.text)
		case !isGet:
		case resp.value == "old", resp.value == "new":
			isUpdated[get.Key] = resp.value == "new"
		default:
			c.failed = resp.statement + " " + resp.text
		}
		c.isLost = c.isLost || resp.splitKind == txntrace.LostCommit
		c.untilTTL = c.untilTTL || resp.untilTTL
		if isGet && resp.blocked {
			c.blockedKeys = append(c.blockedKeys, get.Key)
		}
	}
	for _, isNew := range isUpdated {
		if isNew {
			c.numUpdated++
		}
	}
	return c
}

// finalOutcome returns the transaction's outcome after the coordinator has recovered.
func (c cell) finalOutcome() string {
	switch {
	case c.failed != "":
		return c.failed
	case c.isLost:
		return txntrace.LostCommit.String()
	}
	return [...]string{"aborted", "half done", "committed"}[c.numUpdated]
}

// isDamaged reports whether the crash has done more harm than to make readers wait.
func (c cell) isDamaged() bool { return c.failed != "" || c.isLost || c.numUpdated == 1 }

// observed returns the short value of the cell. Damage takes precedence over blocking.
func (c cell) observed() string {
	switch {
	case !c.reached:
		return "-"
	case c.untilTTL:
		return c.finalOutcome() + " after ttl"
	case len(c.blockedKeys) > 0 && !c.isDamaged():
		return "blocked"
	}
	return c.finalOutcome()
}

// gridField returns the cell as a box of the SVG table. Its Tone selects the colour.
func (c cell) gridField() diagram.Field {
	result := "client gets: " + c.client
	box := diagram.Field{Head: c.observed(), Lines: []string{"no reader waits", result}}
	isBlocked := len(c.blockedKeys) > 0
	if isBlocked {
		box.Lines[0] = "readers of " + phrase.And(c.blockedKeys) + " wait"
	}
	switch {
	case !c.reached:
		return diagram.Field{Tone: diagram.Dim, Lines: []string{"no such point"}}
	case c.isDamaged():
		box.Tone = diagram.Bad
	case isBlocked && !c.untilTTL:
		box.Tone = diagram.Doubt
		box.Head = "blocked, then " + c.finalOutcome()
	case c.numUpdated == 2:
		box.Tone = diagram.Good
	}
	return box
}

// CrashTable holds the outcome of a transfer whose coordinator crashes, by crash point and
// configuration.
type CrashTable struct {
	names []string
	rows  []crashRow
}

// crashRow has a cell for each configuration.
type crashRow struct {
	point, state string // as in crashPoints
	cells        []cell
}

// Crashes builds the crash table, with one run for each cell.
func Crashes(names []string, seed uint64) *CrashTable {
	t := &CrashTable{names: lang.CompareConfigs(names, nil)}
	for _, point := range crashPoints {
		row := crashRow{point: point[0], state: point[1]}
		for _, name := range t.names {
			row.cells = append(row.cells, crashAt(row.point, name, seed))
		}
		// A table of commit protocols has no row that only a timestamp source could fill.
		needsTrueTime := crashpoint.Lookup(row.point).Describe().Protocol == crashpoint.TrueTime
		if !needsTrueTime || slices.ContainsFunc(row.cells, func(c cell) bool { return c.reached }) {
			t.rows = append(t.rows, row)
		}
	}
	return t
}

// legend explains the table.
func (t *CrashTable) legend() []string {
	lines := []string{
		"n1 coordinates a write to kim on n2 and zoe on n3, and crashes at the point. " +
			"Each cell has the outcome, unless the next GETs of the keys are blocked.",
		"Blocked: the readers wait until n1 recovers. " +
			"Half done: a partial commit, in which only one key gets its new value.",
	}
	hasLostCommit := func(r crashRow) bool { return slices.ContainsFunc(r.cells, func(c cell) bool { return c.isLost }) }
	if slices.ContainsFunc(t.rows, hasLostCommit) {
		lines = append(lines, "Lost commit: n1 has committed, but neither key gets its new value. "+
			"Unlike blocking, that is permanent.")
	}
	if slices.Contains(t.names, protocol.Percolator.String()) {
		lines = append(lines, "After ttl: the readers wait until a lock is older than lock-ttl.")
	}
	return lines
}

// Rows returns the table with one short value per cell, and its legend.
func (t *CrashTable) Rows() (*result.Table, string) {
	rows := result.NewTable(append([]string{"point"}, t.names...)...)
	for _, r := range t.rows {
		row := []any{r.point}
		for _, c := range r.cells {
			row = append(row, c.observed())
		}
		rows.Add(row...)
	}
	return rows, strings.Join(t.legend(), " ") + " A dash: the protocol has no such point."
}

// SVG returns the table as an SVG document that also shows which readers wait and the client's
// result.
func (t *CrashTable) SVG() string {
	g := diagram.Grid{
		Title: "Outcome of a transaction whose coordinator crashes", Notes: t.legend(),
		Columns: append([]string{"n1 crashes at"}, t.names...),
	}
	for _, r := range t.rows {
		row := []diagram.Field{{Head: r.point, Lines: []string{r.state}}}
		for _, c := range r.cells {
			row = append(row, c.gridField())
		}
		g.Rows = append(g.Rows, row)
	}
	return g.SVG()
}

package drive

import (
	"strings"

	"conclave/repl/lang"
	"conclave/tui/internal/player"
)

// Outline implements player.Seeker.
func (p linePlayer) Outline() []player.OutlineEntry {
	s := p.d.script
	outline := make([]player.OutlineEntry, len(s.stmts))
	for i, st := range s.stmts {
		outline[i] = player.OutlineEntry{
			Session:  st.Session,
			Text:     st.Canonical(),
			Line:     strings.TrimSpace(s.lines[st.Pos.Line-1]),
			Step:     s.stepNumber(i),
			IsHidden: s.isHidden(st),
		}
	}
	return outline
}

// Position implements player.Seeker.
func (p linePlayer) Position() player.Position {
	d := p.d
	if !d.active.is(scriptStmt) {
		return player.Position{Stmt: d.nextStmt - 1}
	}
	return player.Position{Stmt: d.nextStmt, IsInside: true, NumEvents: d.nextSeq() - d.latestStmtStart}
}

// SeekEvent implements player.Seeker. If the statement has too few events, it stops after the statement.
func (p linePlayer) SeekEvent(target player.Position) {
	for !p.d.interrupted.Load() {
		at := p.Position()
		hasEventsLeft := at.IsInside && at.Stmt == target.Stmt && at.NumEvents < target.NumEvents
		if hasArrived := at.Stmt >= target.Stmt && !hasEventsLeft; hasArrived || !p.d.Step() {
			return
		}
	}
}

// IsOffScript implements player.Seeker.
func (p linePlayer) IsOffScript() bool { return p.d.intervened }

// HasScriptQuit implements player.Seeker.
func (p linePlayer) HasScriptQuit() bool {
	return p.d.sess.Quit() && !isA[lang.Quit](p.d.lastTyped.st.Node)
}

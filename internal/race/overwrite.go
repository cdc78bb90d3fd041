package race

import (
	"slices"
	"strings"

	"conclave/internal/race/gate"
	"conclave/internal/race/outcome"
	"conclave/internal/race/report"
	"conclave/internal/race/search"
	"conclave/internal/sql/types"
)

// columnUse is what one command has done with a column so far.
type columnUse struct {
	hasRead    bool
	holdsLock  bool     // of its latest read
	missed     []string // the conditions of the writes that others have committed since that read
	written    []string // the conditions of the writes of its open transaction
	overwrites bool     // one of those has followed a missed write
	hitsMissed bool     // and has had the same condition
	rows       int      // the most that one of its statements has written
}

// overwriter returns a command that has read a column and then overwritten it, although another has
// written it in between.
func overwriter(r *run, o outcome.Opaque) (command int, found bool) {
	var uses [search.MaxCommands]columnUse
	isSameRow := false
	for _, event := range r.events {
		if event.Kind == report.Waits {
			continue
		}
		request, own := event.Request, &uses[event.Request.Command]
		for _, st := range request.Statements {
			own.add(request, st, o)
		}
		if request.Commits() {
			for i := range uses {
				if other := &uses[i]; other != own && other.hasRead && !other.holdsLock {
					other.missed = append(other.missed, own.written...)
				}
			}
			if own.overwrites {
				command, found, isSameRow = request.Command, true, isSameRow || own.hitsMissed
			}
		}
		if !request.InTxn {
			own.holdsLock, own.written, own.overwrites, own.hitsMissed = false, nil, false, false
		}
	}
	total := 0
	for _, use := range uses {
		total += use.rows
	}
	return command, found && (isSameRow || total > o.Rows) // otherwise they have written different rows
}

func (u *columnUse) add(request *gate.Request, st *gate.Statement, o outcome.Opaque) {
	rows, _ := st.Changed()
	sql := st.SQL(types.Value.Literal)
	a, assigns := assignmentOf(sql, o.Column)
	if rows > 0 && st.HasName(o.BareName()) && (assigns || strings.HasPrefix(st.Tag, "DELETE")) {
		_, condition, _ := strings.Cut(strings.ToLower(sql[a.End:]), "where")
		condition, _, _ = strings.Cut(condition, "returning")
		// A time that is read from the clock does not depend on the value that it replaces.
		mayDependOnRead := !o.IsTime || outcome.MayExtendTime(sql[a.Start:a.End], request.ArrivedAt)
		if u.missed != nil && !a.IsRelative && mayDependOnRead {
			u.overwrites = true
			u.hitsMissed = u.hitsMissed || condition != "" && !st.HasName("select") && slices.Contains(u.missed, condition)
		}
		u.written, u.rows = append(u.written, condition), max(u.rows, rows)
	}
	if returnsColumn(st, o) {
		u.hasRead, u.missed = true, nil
		u.holdsLock = rows > 0 || st.HasLockingClause() && !st.HasName("of")
	}
}

func assignmentOf(sql, column string) (gate.Assignment, bool) {
	for _, a := range gate.Assignments(sql) {
		if a.Column == column {
			return a, true
		}
	}
	return gate.Assignment{}, false
}

// returnsColumn reports whether the result of a statement may depend on the value of a column.
func returnsColumn(st *gate.Statement, o outcome.Opaque) bool {
	switch {
	case !st.HasName(o.BareName()):
		return st.IsRead() && st.IsIndirect
	case slices.ContainsFunc(st.Columns(), report.IsAliasOf(o.Column)):
		return true
	case !st.IsRead():
		return false
	}
	names := slices.Collect(st.Names())
	selected := names[:max(slices.Index(names, "from"), 0)]
	return slices.Contains(selected, o.Column) || st.Columns() == nil && strings.Contains(st.Text, "*")
}

// countUpdates returns how many committed statements have set a column, maybe from its previous value.
func countUpdates(r *run, o outcome.Opaque) (n int) {
	hasRead := false
	for _, st := range report.Statements(r.events) {
		hasRead = hasRead || returnsColumn(st, o) && !o.IsTime
	}
	for _, st := range r.committed() {
		rows, isCounted := st.Changed()
		a, assigns := assignmentOf(st.Text, o.Column)
		if assigns && st.HasName(o.BareName()) && (rows > 0 || !isCounted) && (a.IsRelative || hasRead) {
			n++
		}
	}
	return n
}

package race

import (
	"fmt"
	"slices"
	"strings"

	"conclave/internal/race/gate"
	"conclave/internal/race/outcome"
	"conclave/internal/race/report"
	"conclave/internal/race/search"
	"conclave/internal/server/statement"
	"conclave/sql/types"
	"conclave/util/text/lazy"
)

// columnUse is what one command has done with a column so far.
type columnUse struct {
	outcome.Opaque
	hasRead    bool
	holdsLock  bool     // of its latest read
	missed     []string // the conditions of the writes that others have committed since that read
	written    []string // the conditions of the writes of its open transaction
	overwrites bool     // one of those has followed a missed write
	hitsMissed bool     // and has had the same condition
	rows       int      // the most that one of its statements has written
}

// otherLocks lists the words, other than gate.RowLocks, with which a part can wait for a lock.
var otherLocks = []string{"set", "delete", "conflict", "lock", "pg_advisory_lock", "pg_advisory_xact_lock"}

// overwriter returns a command that has read a column and then overwritten it, although another has done so
// in between.
func overwriter(r *run, o outcome.Opaque) (command int, found bool) {
	uses := slices.Repeat([]columnUse{{Opaque: o}}, search.MaxCommands)
	isSameRow := false
	for _, event := range r.events {
		request := event.Request
		own := &uses[request.Command]
		for _, st := range request.Statements {
			own.add(r, event, st)
		}
		if event.Kind == report.Waits {
			continue
		}
		if request.Commits() {
			for i := range uses {
				if other := &uses[i]; other != own && other.hasRead && !other.holdsLock {
					other.missed = append(other.missed, own.written...)
				}
			}
			if own.overwrites {
				command, found = request.Command, true
				isSameRow = isSameRow || own.hitsMissed
			}
		}
		if !request.InTxn {
			own.holdsLock = false
			own.written = nil
			own.overwrites = false
			own.hitsMissed = false
		}
	}
	total := 0
	for _, use := range uses {
		total += use.rows
	}
	return command, found && (isSameRow || total > o.Rows) // otherwise they have written different rows
}

// add follows the parts of a statement. If a write has to wait, its reads before the first lock are already
// done. That is harmless if it checks the row again, or has read another row.
func (u *columnUse) add(r *run, event report.Event, st *gate.Statement) {
	isBeforeWait := st.Writes() && !slices.ContainsFunc(st.Parts, gate.Part.Rechecks) && !u.usesTwoRows(st)
	for _, p := range st.Parts {
		isBeforeWait = isBeforeWait && !p.Has(gate.RowLocks...)
		readsNow := event.Kind == report.Runs || isBeforeWait == (event.Kind == report.Waits)
		if readsNow && selectsColumn(p, u.Opaque) {
			u.addRead(p.Has(gate.RowLocks...) && !p.Has("of"))
		}
		if event.Kind != report.Waits && p.Target == u.BareName() && st.Changed() > 0 {
			u.addWrite(event.Request, st, p, r.writesBack(st, u.Opaque))
		}
		isBeforeWait = isBeforeWait && !p.Has(otherLocks...)
	}
	if event.Kind != report.Waits && returnsColumn(st, u.Opaque) {
		u.addRead(st.Changed() > 0 || (st.Has(gate.RowLocks...) && !st.Has("of")))
	}
}

func (u *columnUse) addRead(holdsLock bool) {
	u.hasRead = true
	u.holdsLock = holdsLock
	u.missed = nil
}

// selectsColumn reports whether a part reads a column or, if the value is in JSON, its field.
func selectsColumn(p gate.Part, o outcome.Opaque) bool {
	readsOtherField := o.Field != "" && p.Has("->", "->>", "#>", "#>>") && !strings.Contains(p.Text, o.Field)
	return p.Selects(o.BareName(), o.Column) && !readsOtherField
}

var equality = lazy.Regexp(`(\w+)"?\s*=\s*('[^']*'|[\w.]+)`)

// usesTwoRows reports whether a statement looks up exactly two rows, by different values of the primary key.
func (u *columnUse) usesTwoRows(st *gate.Statement) bool {
	var keys []string
	for _, p := range st.Parts {
		for _, m := range equality().FindAllStringSubmatch(p.Text, -1) {
			if u.Key != nil && m[1] == u.Columns[u.Key[0]].Name && !strings.Contains(m[2], ".") {
				keys = append(keys, m[2])
			}
		}
	}
	return len(keys) == 2 && keys[0] != keys[1]
}

func (u *columnUse) addWrite(request *gate.Request, st *gate.Statement, p gate.Part, isUnchanged bool) {
	a, assigns := p.Assignment(u.Column, u.Field)
	if !assigns && p.Verb != "delete" {
		return
	}
	// A time that is read from the clock does not depend on the value that it replaces.
	mayDependOnRead := !u.IsTime || outcome.MayExtendTime(a.Text, request.ArrivedAt)
	condition := st.Condition(p)
	if u.missed != nil && !a.IsRelative && mayDependOnRead {
		u.overwrites = true
		hasSameCondition := condition != "" && p.Sources == nil && slices.Contains(u.missed, condition)
		u.hitsMissed = u.hitsMissed || hasSameCondition
	}
	if !isUnchanged || u.missed != nil {
		u.written = append(u.written, condition)
		u.rows = max(u.rows, st.Changed())
	}
}

// writesBack reports whether a statement has a final value of a column that an earlier one has already
// sent or returned. An ORM does that if it saves all columns of a row.
func (r *run) writesBack(st *gate.Statement, o outcome.Opaque) bool {
	sql := st.SQL(types.Value.Literal)
	i := slices.IndexFunc(o.Values, func(v string) bool { return len(v) >= outcome.MinUniqueLength && strings.Contains(sql, v) })
	for _, first := range report.Statements(r.events) {
		if i >= 0 && strings.Contains(fmt.Sprint(first.SQL(types.Value.Literal), first.Rows), o.Values[i]) {
			return first != st
		}
	}
	return false
}

// returnsColumn reports whether the result of a statement has the present value of a column.
func returnsColumn(st *gate.Statement, o outcome.Opaque) bool {
	isRowAsJSON := func(v types.Value) bool { return strings.Contains(v.String(), `"`+o.Column+`":`) }
	isReturned := slices.ContainsFunc(st.Columns(), report.IsAliasOf(o.Column)) ||
		slices.ContainsFunc(slices.Concat(st.Rows...), isRowAsJSON)
	return st.Has(o.BareName()) && isReturned && (!st.Has("insert") || st.Has("set"))
}

// countUpdates returns how many committed statements have set a column, maybe from its previous value. It
// leaves out a routine that may have skipped its write.
func countUpdates(r *run, o outcome.Opaque) (n int) {
	hasRead := false
	for _, st := range report.Statements(r.events) {
		selects := slices.ContainsFunc(st.Parts, func(p gate.Part) bool { return p.Selects(o.BareName(), o.Column) })
		readsValue := (selects || returnsColumn(st, o)) && !o.IsTime
		hasRead = hasRead || readsValue
	}
	for _, st := range r.committed() {
		if !st.WritesTo(o.BareName()) {
			continue
		}
		for _, p := range st.Parts {
			a, assigns := p.Assignment(o.Column, o.Field)
			maySkip := st.Kind != statement.Write && (p.Rechecks() || st.Has("if", "exception", "exists", "do nothing"))
			hasChanged := (st.Changed() > 0 || st.Err != nil) && !maySkip // a fault hides the result
			setsColumn := assigns && p.Has(o.BareName()) && hasChanged
			if !setsColumn {
				continue
			}
			mayUseOldValue := a.IsRelative || (hasRead && !r.writesBack(st, o))
			if mayUseOldValue {
				n++
			}
		}
	}
	return n
}

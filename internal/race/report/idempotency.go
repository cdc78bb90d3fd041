package report

import (
	"slices"

	"conclave/internal/race/outcome"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/phrase"
)

// adviseOnRepeatedWrite returns the advice for a retry that has written again. A program that has an idempotency key
// needs to hear what is wrong with it: the key is made inside the retry loop, or it does not guard every write.
func (f *Finding) adviseOnRepeatedWrite() string {
	columns, keyTable := f.renewedColumns(), f.keyTable()
	// Beside a key that works, a new value in the only table that differs is the ID of an entry in a log.
	isKeyRenewed := columns != nil && (keyTable == "" || len(f.Difference.Tables) > 1)
	switch {
	case isKeyRenewed:
		return "The value of " + phrase.And(columns) + " differs between the attempts, so the retry looks like a new " +
			"request. Make the idempotency key once, before the first attempt, and keep it under a unique index."
	case keyTable != "":
		return "The request has only one row in " + keyTable + ", but that does not guard the repeated write. If the " +
			"row identifies the request, make that write in the transaction that inserts the row, and only if the row is new."
	case f.skipsGuardedWrite():
		return "The condition of one write keeps the retry from repeating it, but does not guard the other writes. " +
			"Make those in the same transaction, and only if that write has changed a row."
	}
	return fixIdempotency
}

// skipsGuardedWrite reports whether an UPDATE that has changed rows up to the fault changes none after it, as one does
// that keeps the request's key in the row: SET last_key = $1 WHERE last_key <> $1.
func (f *Finding) skipsGuardedWrite() bool {
	hasChangedRows, isAfterFault := map[string]bool{}, false
	for _, e := range f.Events {
		for _, st := range e.Request.Statements {
			if !isAfterFault && st.Has("set") && st.Changed() > 0 {
				hasChangedRows[st.Shape()] = true
			} else if isAfterFault && hasChangedRows[st.Shape()] && st.Err == nil && st.Changed() == 0 {
				return true
			}
		}
		isAfterFault = isAfterFault || e.Fault != ""
	}
	return false
}

// keyTable returns a table that can hold the program's idempotency key, or "". The run has inserted into it, has left no
// extra row there, and cannot insert the same row twice: it chooses the primary key, or checks whether the row exists.
func (f *Finding) keyTable() string {
	for _, change := range f.Changes {
		hasExtraRow := slices.ContainsFunc(f.Difference.Tables, func(t outcome.TableDifference) bool {
			return t.Name == change.Name && len(t.Got) > len(t.Want)
		})
		isGenerated := func(column int) bool { return change.Columns[column].IsSequence || f.varies(change.Table, column) }
		isInserted := false
		isGuarded := change.Key != nil && !slices.ContainsFunc(change.Key, isGenerated)
		for _, st := range Statements(f.Events) {
			isOnlyWrite := len(f.Changes) == 1 && st.Has("do update") // so this upsert is the repeated write
			if st.InsertsInto(change.BareName()) && !isOnlyWrite {
				isInserted = true
				isGuarded = isGuarded || st.Has("on conflict", "not exists") || (st.Err != nil && st.Err.Code == sqlerr.UniqueViolation)
			} else if st.IsRead() && st.Has(change.BareName()) && st.Has("where") && !isInserted {
				isGuarded = true
			}
		}
		if isInserted && isGuarded && !hasExtraRow {
			return change.Name
		}
	}
	return ""
}

// varies reports whether a column differs between serial runs.
func (f *Finding) varies(t *outcome.Table, column int) bool {
	return slices.Contains(f.in.Ignored[outcome.Varying], t.Name+"."+t.Columns[column].Name)
}

// repeatedTarget returns the only column, or else the only table, that differs after a retry, as --ignore takes it.
// It returns "" for any other finding.
func (f *Finding) repeatedTarget() string {
	if f.Kind == Overwrite && f.Schedule.Fault != "" {
		return f.Opaque.Name + "." + f.Opaque.Column
	}
	isRetry := f.Kind == Fault && !f.IsLost && (f.IsRetried || f.repeatsWrite())
	if !isRetry || len(f.Difference.Tables) != 1 {
		return ""
	}
	if names := f.Difference.Names(); len(names) == 1 {
		return names[0]
	}
	return f.Difference.Tables[0].Name
}

// renewedColumns returns the columns into which the program has inserted one random value before the fault, and
// another after it.
func (f *Finding) renewedColumns() (names []string) {
	for _, change := range f.Changes {
		before, after := f.insertedConstants(change.BareName())
		for i, column := range change.Columns {
			name := change.Name + "." + column.Name
			if column.IsSequence || !f.varies(change.Table, i) {
				continue
			}
			isOfFirstAttempt := func(row outcome.Row) bool { return before[row[i]] && !after[row[i]] }
			isOfRetry := func(row outcome.Row) bool { return after[row[i]] && !before[row[i]] }
			if slices.ContainsFunc(change.Added, isOfFirstAttempt) && slices.ContainsFunc(change.Added, isOfRetry) {
				names = append(names, name)
			}
		}
	}
	return names
}

// insertedConstants returns the constants and parameters of the statements that insert into a table, up to the fault
// and after it.
func (f *Finding) insertedConstants(table string) (before, after map[string]bool) {
	before, after = map[string]bool{}, map[string]bool{}
	constants := before
	for _, e := range f.Events {
		for _, st := range e.Request.Statements {
			if !st.InsertsInto(table) {
				continue
			}
			for t := range parse.Scan(st.SQL(types.Value.Literal), false) {
				if t.Class == parse.String || t.Class == parse.Number {
					constants[t.Text] = true
				}
			}
		}
		if e.Fault != "" {
			constants = after
		}
	}
	return before, after
}

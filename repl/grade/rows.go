package grade

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/result"
	"conclave/repl/saga"
)

// This file has the expectations of a task on the rows of a table.

func oneOf(noun string, values ...string) *vocabulary { return &vocabulary{noun: noun, values: values} }

// tableVocabulary returns the vocabulary of a column of the table that st returns, or nil.
func tableVocabulary(st lang.Stmt, column string) *vocabulary {
	switch st.(type) {
	case lang.Nodes, lang.Txns, lang.Locks, lang.Versions, lang.Wal, lang.Ranges, lang.Routes, lang.Messages, lang.Trace,
		lang.Replicas, lang.Raft, lang.Prepared, lang.Status, lang.Clocks, lang.History, lang.Changes, lang.Sagas, lang.Whens:
	default:
		return nil
	}
	if v := ownColumns[lang.Keyword(st)+" "+column]; v != nil {
		return v
	}
	switch column {
	case "node", "coordinator", "target":
		return nodes
	case "txn":
		return txns
	case "range":
		return &vocabulary{noun: "range", read: numbered("r"), advice: "write a name such as r1"}
	case "ranges", "indoubt", "lsn", "epoch", "term", "steps":
		return numbers
	case "synced", "forced", "stale":
		return oneOf("value", "true", "false", "yes", "no")
	case "role":
		return oneOf("role", view.RoleLeader, view.RoleFollower, view.RoleCandidate, view.RolePreCandidate,
			view.RoleLearner, view.RoleDown)
	case "type", "record":
		return recordTypes()
	case "kind":
		return &vocabulary{noun: "kind", values: lang.MessageKinds(), read: readRaftMessage, advice: messageKinds().advice}
	case "event":
		return &vocabulary{noun: "event", values: withCrashPoints(engine.TraceEventNames()), advice: "HELP EVENTS lists them"}
	}
	return nil
}

// ownColumns has the vocabularies of the columns whose names mean something else in other tables.
var ownColumns = map[string]*vocabulary{
	"NODES state": oneOf("state", view.NodeUp, view.NodeDown, view.NodeRecovering, view.NodeDraining, view.NodeRemoved),
	"TXNS state": oneOf("state",
		view.TxnActive, view.TxnWaiting, view.TxnFailed, view.TxnCommitting, view.TxnInDoubt, view.TxnEnded),
	"TXNS mode": oneOf("mode", view.ModeOptimistic, view.ModePessimistic, view.ModeLocking),
	"TXNS isolation": {
		noun:   "isolation level",
		values: []string{string(lang.ReadCommitted), string(lang.Snapshot), string(lang.Serializable)},
		read:   aliases(map[string]string{"read-uncommitted": string(lang.ReadCommitted), "repeatable-read": string(lang.Snapshot)}),
	},
	"LOCKS mode":      oneOf("mode", view.LockExclusive, view.LockShared, view.LockIntent, view.LockReadIntent),
	"MESSAGES from":   nodes,
	"MESSAGES to":     nodes,
	"HISTORY op":      oneOf("op", "read", "write"),
	"HISTORY outcome": outcomes,
	"SAGAS state":     oneOf("state", string(saga.Open), string(saga.Undoing), string(saga.Stuck), string(saga.Done), string(saga.Undone)),
	"SAGAS expiry":    oneOf("expiry", "scheduled", "overdue", "expired", "disabled"),
	"WHENS state":     oneOf("state", "running", "waiting", "stopped"),
}

// readRaftMessage returns the kind of message that the Raft paper calls name, or "".
func readRaftMessage(name string) string {
	for _, m := range protocol.RaftMessages {
		if strings.EqualFold(m.Name, name) {
			return m.Kind
		}
	}
	return ""
}

// listColumns are the columns whose cells match each of their items.
var listColumns = []string{"after", "armed", "copies", "waiters"}

// spellRows spells the constants of a task's expectations on tables, in place. It refuses one that no row can meet.
func (r *Rubric) spellRows(t Task) error {
	var last lang.Statement // whose result an expectation of its session tests
	for _, st := range t.stmts {
		expect, isExpect := st.Node.(lang.Expect)
		kind := r.kinds[st.Pos.Line]
		switch {
		case !isExpect && !lang.RowOf(st.Node).Does.Has(trait.KeepsLastResult):
			last = st
		case !isExpect, kind == kindEvent, kind == kindNoEvent:
		case kind == kindNoRow || st.Session == last.Session:
			for _, alternative := range expect.Alternatives {
				pairs, _ := alternative.(lang.ExpectPairs)
				err := spellRow(pairs, last.Node)
				if kind == kindNoRow {
					err = cmp.Or(err, checkRowConflict(pairs))
				}
				if err := r.refuse(st.Pos.Line, err); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// spellRow spells the constants of one alternative, for the table of st.
func spellRow(pairs lang.ExpectPairs, st lang.Stmt) error {
	for i, pair := range pairs {
		column := strings.TrimSuffix(strings.ToLower(pair.Key), "!")
		v := tableVocabulary(st, column)
		isEmptyCell := slices.Contains([]string{"", "NULL", "NIL"}, strings.ToUpper(pair.Value))
		if v == nil || isEmptyCell || (column == "txn" && strings.HasPrefix(pair.Value, "$")) {
			continue
		}
		spelled := v.spell(pair.Value)
		if spelled == "" {
			return v.refuse("row of "+lang.Keyword(st), column, pair.Value)
		}
		pairs[i].Value = spelled
	}
	return nil
}

// checkRowConflict returns an error if two pairs of a NO ROW exclude each other.
func checkRowConflict(pairs lang.ExpectPairs) error {
	for i, a := range pairs {
		for _, b := range pairs[:i] {
			column, isUnequal := strings.CutSuffix(strings.ToLower(a.Key), "!")
			other, isOtherUnequal := strings.CutSuffix(strings.ToLower(b.Key), "!")
			both := fmt.Sprintf("%s=%s and %s=%s", b.Key, lang.Quote(b.Value), a.Key, lang.Quote(a.Value))
			switch {
			case column != other || (isUnequal && isOtherUnequal):
			case isUnequal != isOtherUnequal && a.Value == b.Value:
				return fmt.Errorf("no row has %s at once", both)
			case isUnequal == isOtherUnequal && a.Value != b.Value && !slices.Contains(listColumns, column):
				return fmt.Errorf("no row has %s at once: for either, write each alternative in full, as in %s=%s | %[2]s=%[4]s",
					both, a.Key, lang.Quote(b.Value), lang.Quote(a.Value))
			}
		}
	}
	return nil
}

// findRow applies a NO ROW to the result last, and returns why it does not hold, or "".
func findRow(expect lang.Expect, last *result.Result) (failure string) {
	if last.Rows == nil {
		return last.Statement + " returned no table"
	}
	columns := last.Rows.Columns
	for _, alternative := range expect.Alternatives {
		rows := slices.Clone(last.Rows.Rows)
		for _, pair := range alternative.(lang.ExpectPairs) { // parsePattern has checked the type
			name, isUnequal := strings.CutSuffix(strings.ToLower(pair.Key), "!")
			if !slices.ContainsFunc(columns, func(c result.Column) bool { return c.Name == name }) {
				return last.Statement + " has no column " + name
			}
			rows = slices.DeleteFunc(rows, func(row []result.Cell) bool {
				one := result.Result{Rows: &result.Table{Columns: columns, Rows: [][]result.Cell{row}}, Names: last.Names}
				return one.Fits(lang.ExpectPairs{{Key: name, Value: pair.Value}}) == isUnequal
			})
		}
		if len(rows) > 0 {
			return last.Statement + " has such a row"
		}
	}
	return ""
}

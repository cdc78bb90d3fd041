package session

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
	"conclave/repl/session/internal/stmt"
	sqlparse "conclave/sql/parse"
	"conclave/util/text/synonym"
)

// This file says what a statement writes, or was meant to do if it did not parse.

// OpsOf returns the operations of a key-value statement. Those of a DO include its compensation.
func OpsOf(st lang.Stmt) (ops []engine.Op) {
	switch st := st.(type) {
	case lang.MSet:
		for _, p := range st.Pairs {
			ops = append(ops, engine.Op{Kind: engine.OpPut, Key: p.Key, Value: p.Value})
		}
	case lang.MGet:
		for _, key := range st.Keys {
			ops = append(ops, engine.Op{Kind: engine.OpGet, Key: key})
		}
	case lang.Exists:
		return OpsOf(lang.MGet(st))
	case lang.Do:
		for _, write := range slices.Concat(st.Writes, st.Undo) {
			ops = append(ops, OpsOf(write)...)
		}
	}
	if op, isOp := stmt.OpOf(st); isOp {
		return []engine.Op{op}
	}
	return ops
}

// AccessOf returns the operations of a statement on the keys and spans that it names, also if AFTER
// schedules it. mayAccessAny means that it can access other keys too.
func AccessOf(st lang.Stmt) (ops []engine.Op, mayAccessAny bool) {
	isKeyless := func(op engine.Op) bool { return !operation.AccessesKeys(op.Kind) }
	return slices.DeleteFunc(OpsOf(lang.Unscheduled(st)), isKeyless), lang.MayAccessAnyKey(st)
}

// writeOf describes st, whose canonical text is given, and reports whether it is a write.
func writeOf(st lang.Stmt, text string) (w warning.Write, isWrite bool) {
	w.Text = text
	_, w.IsImport = st.(lang.Import)
	for _, op := range OpsOf(st) {
		w.Keys = append(w.Keys, op.Key)
		w.Overwrites = !operation.Of(op.Kind).Reads || operation.Of(op.Kind).Has(operation.FieldNew)
	}
	if tree := lang.TreeOf(st); tree != nil {
		w.Table = tree.Table.Is
		w.ChangesSchema = sqlparse.ChangesSchema(tree.Kind)
		w.Verb, _, _ = strings.Cut(text, " ")
		_, isInsert := st.(lang.Insert)
		// The result of an EXECUTE has its own text, and the tree of the prepared statement.
		w.Inserts = isInsert || tree.Text != text
	}
	return w, lang.RowOf(st).Does.Has(trait.Writes)
}

// missingWriteOf describes a statement that has had no effect. It returns nil unless that is a
// write, or would have undone writes.
func missingWriteOf(st lang.Stmt, text string, cause warning.Cause) *warning.MissingWrite {
	if bad, isInvalid := st.(lang.Invalid); isInvalid {
		return invalidWriteOf(bad.Err)
	}
	if _, rollsBack := st.(lang.RollbackTo); rollsBack {
		return &warning.MissingWrite{Typed: text, Cause: cause, IsRollback: true}
	}
	w, isWrite := writeOf(st, text)
	if !isWrite {
		return nil
	}
	return &warning.MissingWrite{Write: w, Typed: text, Cause: cause}
}

func invalidWriteOf(e *lang.Error) *warning.MissingWrite {
	missing := &warning.MissingWrite{Typed: e.Text, Cause: warning.Invalid}
	if intendedKeyword(e) == "ROLLBACK" && e.Txn == 0 {
		missing.IsRollback = true
		return missing
	}
	meant, _ := lang.ParseLine(e.Meant, 1)
	for _, st := range meant {
		if w, isWrite := writeOf(st.Node, st.Canonical()); isWrite {
			w.Keys = append(missing.Keys, w.Keys...)
			missing.Write = w
		}
	}
	switch {
	case missing.Text != "":
		return missing
	case meant != nil || !mayBeWrite(e):
		return nil
	}
	missing.Text = e.Text
	missing.Verb = intendedKeyword(e)
	missing.Inserts = missing.Verb == "INSERT"
	return missing
}

// mayBeWrite reports whether a statement that did not parse may have been meant as a write.
func mayBeWrite(e *lang.Error) bool {
	words := strings.Fields(strings.ToUpper(e.Text))
	if len(words) == 0 {
		return false
	}
	endsInNumber := strings.ContainsAny(e.Text[len(e.Text)-1:], "0123456789")
	if operation.Named(intendedKeyword(e)).Writes() {
		return true
	}
	switch intendedKeyword(e) {
	case "DEL", "MSET", "IMPORT", "INSERT", "UPDATE", "CREATE", "ALTER", "TRUNCATE", "EXECUTE":
		return true
	case "WITH", "DROP": // DROP also loses messages
		return slices.ContainsFunc(words, func(word string) bool {
			return slices.Contains([]string{"INSERT", "UPDATE", "DELETE", "TABLE", "INDEX"}, word)
		})
	case "ADD", "REMOVE": // these also take nodes
		return len(words) > 1 && lang.Nearest(words[1], []string{"NODE"}) == "" && words[1][0] != 'N'
	case "SET":
		return len(words) > 1 && lang.Nearest(words[1], append(lang.SettingNames(),
			"TRANSACTION", "SESSION", "LOCAL", "CONSTRAINTS", "AUTOCOMMIT")) == "" && !e.InSQL
	}
	// An unknown word begins a write if data follows, as in CREDIT zoe 7 and zoe += 7.
	isKnown := slices.Contains(lang.Keywords(), words[0])
	hasData := (len(words) > 2 && endsInNumber) || strings.Contains(e.Text, "=")
	resemblesWrite := slices.ContainsFunc([]string{"PUT", "INCR", "DECR", "SET"}, func(keyword string) bool {
		return strings.HasPrefix(words[0], keyword)
	})
	return !isKnown && intendedKeyword(e) != "SELECT" && (hasData || resemblesWrite)
}

// intendedKeyword returns the keyword with which a statement that did not parse was meant to begin, or "".
func intendedKeyword(e *lang.Error) string {
	word, _, _ := strings.Cut(cmp.Or(e.Meant, e.Text), " ")
	word = strings.ToUpper(word)
	if e.Meant != "" || slices.Contains(lang.Keywords(), word) {
		return word
	}
	if names := synonym.Names(synonym.Statement, word); names != nil {
		return names[0]
	}
	return lang.Nearest(word, lang.Keywords())
}

package session

import (
	"cmp"
	"slices"

	"conclave/engine/view"
	"conclave/internal/engineapi/enginehook"
	"conclave/repl/internal/trait"
	"conclave/repl/internal/warning"
	"conclave/repl/lang"
	"conclave/repl/session/internal/stmt"
)

// This file supplies the warnings that depend on the stored keys and values.

// maxChecked is the number of piped statements that get every check. Only those of transactions count.
const maxChecked = 50

// isHandWritten reports whether a statement is entered at a terminal, or is among the first of standard input
// or of -e. Only those get the checks that would slow a long, generated script.
func (s *Sessions) isHandWritten(at Place) bool {
	isEarly := s.clients.numChecked < maxChecked
	return (s.config.Screen || isEarly) && !at.IsInFile()
}

// similarKeyWarning compares a write with the keys that exist. All nodes must be up, so that those are known.
func similarKeyWarning(s *Sessions, call *callState) warning.Warning {
	const maxCompared = 200
	c, st := call.client, call.Result.Stmt
	if mset, isMSet := st.(lang.MSet); isMSet {
		var args []string
		for _, pair := range mset.Pairs {
			args = append(args, pair.Key, pair.Value)
		}
		return warning.ForPairs(args, s.fixer(c, call.entry))
	}
	op, isOp := stmt.OpOf(st)
	if !isOp || op.Key == "" || len(op.Key) > lang.MaxKey || !lang.RowOf(st).Does.Has(trait.Writes) {
		return warning.Warning{}
	}
	valueOf := func(key string) string { return s.peek(c, key) }
	if w := warning.ForReference(op.Key, op.Value, valueOf); w.Code != "" || valueOf(op.Key) != "" {
		return w
	}
	existing := s.cluster.Keys("", maxCompared)
	if slices.Contains(existing, op.Key) { // its value is empty, or the transaction has deleted it
		return warning.Warning{}
	}
	fixer := s.fixer(c, call.entry)
	switch st := st.(type) {
	case lang.Delete:
		return warning.ForDeletedKey(st.Key, existing, fixer)
	case lang.Incr:
		withKey := func(key string) string { return lang.Canonical(lang.Incr{Key: key, HasBy: st.HasBy, By: st.By}) }
		return warning.ForNewKey(st.Key, existing, true, withKey, fixer)
	case lang.Put:
		if isSetup := s.line.isFollowed && c.Txn == nil; isSetup {
			existing = nil // a line such as PUT x 1; PUT X 2 is meant to create keys
		}
		withKey := func(key string) string { return lang.Canonical(lang.Put{Key: key, Value: st.Value}) }
		return cmp.Or(warning.ForSwappedPut(st.Key, st.Value, valueOf, fixer),
			warning.ForNewKey(st.Key, existing, false, withKey, fixer))
	}
	return warning.Warning{}
}

// warnOfOwnID warns of PUT T1 k, which lacks a value if T1 is meant as the open transaction.
func (call *callState) warnOfOwnID(s *Sessions, key string) {
	if key != "" && key == call.Result.Txn && !call.isSaved && s.peek(call.client, key) == "" {
		call.Warn(warning.OtherReading(key, "a key", "transaction", "a key and a value must follow an ID"))
	}
}

// arithmeticWarning checks a PUT or an INCR whose last word has an operator.
func arithmeticWarning(s *Sessions, call *callState) warning.Warning {
	c := call.client
	valueOf := func(key string) string { return s.peek(c, key) }
	switch st := call.Result.Stmt.(type) {
	case lang.Put:
		e, _ := warning.ParseExpression(st.Value)
		if !e.MayBeName(st.Key) || s.isHandWritten(call.Place) {
			return warning.ForPutValue(st.Key, st.Value, e, valueOf, s.fixer(c, call.entry))
		}
	case lang.Incr:
		e, _ := warning.ParseExpression(st.Key)
		if st.HasBy || (e.MayBeName(st.Key) && !s.isHandWritten(call.Place)) {
			break
		}
		// Beside page-1, the key page-2 is intended.
		if s.cluster != nil && len(s.cluster.Keys(e.Left+string(e.Operator), 1)) == 0 {
			return warning.ForIncrKey(st.Key, e, valueOf, s.fixer(c, call.entry))
		}
	}
	return warning.Warning{}
}

// peek returns the value that session c has buffered for a key, or else its latest value, or "". It runs
// no event, so it returns "" on an external store.
func (s *Sessions) peek(c *client, key string) string {
	if s.cluster == nil || key == "" {
		return ""
	}
	if write, exists := c.firstBufferedWrite(key); exists && write.Key == key {
		return write.Value
	}
	if versions := s.cluster.VersionViews(key); len(versions) > 0 {
		return versions[len(versions)-1].Value
	}
	return ""
}

// firstBufferedWrite returns the write of the open transaction with the smallest key at or after from.
func (c *client) firstBufferedWrite(from string) (_ view.Write, exists bool) {
	txn, isSimulated := c.Txn.(clusterTxn)
	if !isSimulated {
		return view.Write{}, false
	}
	return enginehook.Engine.FirstBufferedWrite(txn.Txn, from)
}

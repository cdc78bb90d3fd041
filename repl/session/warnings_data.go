package session

import (
	"conclave/engine/operation"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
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

// checkHandWritten adds the warnings of those checks.
func (call *callState) checkHandWritten(s *Sessions, st lang.Stmt) {
	const maxCompared = 200
	if tree := lang.TreeOf(st); tree != nil && lang.RowOf(st).Does.Has(trait.Writes) {
		call.Warn(warning.ForCondition(tree.Where))
	}
	if mset, isMSet := st.(lang.MSet); isMSet {
		var args []string
		for _, pair := range mset.Pairs {
			args = append(args, pair.Key, pair.Value)
		}
		call.Warn(warning.ForPairs(args))
	}
	// While a node is down, its keys seem to be absent.
	if s.cluster == nil || !call.before.AllUp {
		return
	}
	valueOf := func(key string) string { return s.peek(call.client, key) }
	isSeen := map[string]bool{}
	for _, op := range OpsOf(st) {
		isValidKey := op.Key != "" && len(op.Key) <= lang.MaxKey
		isIncrement := operation.Of(op.Kind).Has(operation.FieldBy) && isValidKey
		if isIncrement && !isSeen[op.Key] && valueOf(op.Key) == "" {
			call.Warn(warning.ForNewCounter(op.Key, s.cluster.Keys("", maxCompared), valueOf))
		}
		isSeen[op.Key] = true
	}
}

// warnOfOwnID warns of PUT T1 k, which lacks a value if T1 is meant as the open transaction.
func (call *callState) warnOfOwnID(s *Sessions, key string) {
	if key != "" && key == call.Result.Txn && !call.isSaved && s.peek(call.client, key) == "" {
		call.Warn(warning.OtherReading(key, "a key", "transaction", "a key and a value must follow an ID"))
	}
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
	return txn.Txn.FirstBufferedWrite(from)
}

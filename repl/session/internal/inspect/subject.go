package inspect

import (
	"slices"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/repl/lang"
	"conclave/util/text/keyfit"
)

// TxnAt returns the transaction that WHY explains for the name of a node or else of a key, or 0. relation
// says why, and can follow the transaction's name.
// The name may also be that of a prepared transaction, or a commit timestamp such as @2.
func TxnAt(c *engine.Cluster, name string) (txn uint64, relation string) {
	names := c.Tooling().Names()
	if node := names.Name(names.Number(strings.ToLower(name))); slices.Contains(c.NodeNames(), node) {
		return txnOnNode(c, node)
	}
	if txn, relation = txnOfKey(c, name); txn != 0 {
		return txn, relation
	}
	if txn = txnPreparedAs(c, name); txn != 0 {
		return txn, "is prepared as " + lang.Quote(name)
	}
	if text, isTimestamp := strings.CutPrefix(name, "@"); isTimestamp {
		return txnOfTimestamp(c, text), "has the commit timestamp " + name
	}
	return 0, ""
}

// txnPreparedAs returns the transaction that is prepared under a name, or 0.
func txnPreparedAs(c *engine.Cluster, name string) uint64 {
	for _, p := range c.Prepared() {
		if p.Name == name {
			return p.Txn
		}
	}
	// That list lacks the transactions of a coordinator that is down.
	for _, v := range c.Trace(0) {
		if v.Statement() != "PREPARE" {
			continue
		}
		if p, isPrepared := c.PreparedByID(v.Txn); isPrepared && p.Name == name {
			return p.Txn
		}
	}
	return 0
}

// txnOfTimestamp returns the latest transaction in the trace with a printed commit timestamp, or 0.
func txnOfTimestamp(c *engine.Cluster, text string) uint64 {
	ts, isClock := timestamp.ParseClock(text)
	if !isClock {
		ts, _ = strconv.ParseUint(text, 10, 64)
	}
	for _, v := range slices.Backward(c.Trace(0)) {
		if ts != 0 && v.Txn != 0 && v.Payload.CommitTS == ts {
			return v.Txn
		}
	}
	return 0
}

// txnOnNode returns the transaction that is stuck on a node or because of it, or else its latest.
func txnOnNode(c *engine.Cluster, node string) (txn uint64, relation string) {
	doubts := c.InDoubt()
	for _, d := range doubts {
		if d.Node == node {
			return d.Txn, "is in doubt on " + node
		}
	}
	for _, w := range c.Waits() {
		if w.Node == node {
			return w.Txn, "waits on " + node
		}
	}
	isDown := !slices.Contains(c.LiveNodes(), node)
	for _, d := range doubts {
		if d.Coordinator == node || (isDown && slices.Contains(d.Others, node)) {
			return d.Txn, "is in doubt, and involves " + node
		}
	}
	for _, v := range slices.Backward(c.Trace(0)) {
		if v.Txn != 0 && (v.Node == node || v.Peer == node) {
			relation = "is the latest transaction on " + node
			if isDown {
				relation += ", which is down"
			}
			return v.Txn, relation
		}
	}
	return 0, ""
}

// txnOfKey returns the transaction that holds a key, or else last wrote it.
func txnOfKey(c *engine.Cluster, key string) (txn uint64, relation string) {
	quoted := keyfit.Alone(lang.Quote(key))
	locks, _ := c.LockViews("")
	for _, l := range locks {
		if l.Key == key {
			return l.Txn, "holds " + quoted
		}
	}
	if version, found := c.NewestVersion(key); found && version.Txn != 0 {
		return version.Txn, "last wrote " + quoted
	}
	// The key's node is down, or no write has committed. A logged write counts before one that was only asked for.
	isOfKey := func(w view.Write) bool { return w.Key == key }
	for _, v := range slices.Backward(c.Trace(0)) {
		hasWrite := slices.ContainsFunc(view.Items(v.Payload.Writes), isOfKey)
		if hasWrite && v.EventKind() == engine.TraceAppend {
			return v.Txn, "last logged a write of " + quoted
		}
		if txn == 0 && (hasWrite || txntrace.IsWriteOf(&v, key)) {
			txn = v.Txn
		}
	}
	return txn, "last asked to write " + quoted
}

package check

import (
	"slices"

	"conclave/engine"
)

// checkNative checks a history in conclave's own format. Anomalies that may be an artifact of a
// guessed version order are returned as suspected rather than found.
func checkNative(h *engine.History, level engine.Level) (found, suspected []engine.Anomaly) {
	guessed := assumeOrder(h)
	if found = engine.CheckHistory(h, level); !guessed || len(found) == 0 {
		return found, nil
	}
	h.Installs = nil
	return engine.CheckHistory(h, level), found
}

// assumeOrder fills h.Installs, the version order, if the history has neither install lines nor
// commit timestamps; without an order, no cycle could be found. Transactions keep their order in
// h.Txns, except that each follows those it read from. The order is a guess if a transaction
// overwrites a version that it did not read.
func assumeOrder(h *engine.History) (guessed bool) {
	if len(h.Installs)+len(h.State) > 0 ||
		slices.ContainsFunc(h.Txns, func(t engine.HistoryTxn) bool { return t.Commit != 0 }) {
		return false
	}
	// By key: the latest writer so far, and the result of readFrom for that writer.
	writer, source := map[string]uint64{}, map[string]int64{}
	for _, t := range sortByReadsFrom(h.Txns) {
		for _, op := range slices.Backward(t.Ops) {
			deletes := op.Kind == engine.HistoryDelete
			if !deletes && op.Kind != engine.HistoryWrite || writer[op.Key] == t.ID {
				continue
			}
			// The order is known if t is the first writer or read the previous writer's version. It
			// does not matter if t and the previous writer read the same version: an update is lost
			// in either order.
			from, previous := readFrom(t, op.Key), int64(writer[op.Key])
			guessed = guessed || previous != 0 && from != previous && (from < 0 || from != source[op.Key])
			writer[op.Key], source[op.Key] = t.ID, from
			h.Installs = append(h.Installs, engine.Install{Item: engine.HistoryItem{
				Key: op.Key, Value: op.Value, None: deletes, Version: engine.HistoryVersion{Txn: t.ID},
			}})
		}
	}
	return guessed
}

// readFrom returns the writer of the first version of key that t read: 0 if the key had no version,
// and -1 if t did not read it.
func readFrom(t *engine.HistoryTxn, key string) int64 {
	for i := range t.Ops {
		if op := &t.Ops[i]; op.Kind == engine.HistoryRead && op.Key == key {
			return int64(op.From.Txn)
		}
	}
	return -1
}

// sortByReadsFrom returns the committed transactions, each after those it read from.
func sortByReadsFrom(txns []engine.HistoryTxn) (order []*engine.HistoryTxn) {
	unvisited := map[uint64]*engine.HistoryTxn{}
	for i := range txns {
		unvisited[txns[i].ID] = &txns[i]
	}
	var visit func(id uint64)
	visit = func(id uint64) {
		t := unvisited[id]
		delete(unvisited, id)
		if t == nil || t.Answer != engine.HistoryCommitted {
			return
		}
		for i := range t.Ops {
			visit(t.Ops[i].From.Txn)
			for _, found := range t.Ops[i].Found {
				visit(found.Txn)
			}
		}
		order = append(order, t)
	}
	for i := range txns {
		visit(txns[i].ID)
	}
	return order
}

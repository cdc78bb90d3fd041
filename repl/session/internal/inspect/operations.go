package inspect

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// History lists the reads and writes of all transactions, or those of one key. A scan is listed as
// a read of each key that it returned.
func (in *Inspector) History(x *stmt.Call, st lang.History) *result.Error {
	h, err := in.history()
	if err != nil {
		return err
	}
	writers := committedWriters(h)
	t := x.Table("txn", "session", "op", "key:d", "value:d", "stale:b", "outcome")
	for i := range h.Txns {
		txn := &h.Txns[i]
		add := func(op string, item engine.HistoryItem, stale any) {
			var value any = item.Value
			if item.None {
				value = result.Cell{State: result.Null}
			}
			if !st.HasKey || st.Key == item.Key {
				t.Add(phrase.Txn(txn.ID), stmt.OrAbsent(in.Owner(txn.ID)), op, item.Key, value, stale,
					txn.Answer.String())
			}
		}
		for _, op := range txn.Ops {
			item := engine.HistoryItem{Key: op.Key, Value: op.Value, None: op.None, Version: op.From}
			switch op.Kind {
			case engine.HistoryRead:
				add("read", item, isStale(item, txn, writers))
			case engine.HistoryScan:
				for _, found := range op.Found {
					add("read", found, isStale(found, txn, writers))
				}
			default:
				item.None = op.Kind == engine.HistoryDelete
				add("write", item, nil)
			}
		}
	}
	if txns, first, partial := in.Records.HistorySpan(); partial {
		x.Note(partialNote(txns, first))
	}
	return nil
}

// committedWriters returns, for each key, the transactions that wrote it and were reported as
// committed, by commit timestamp.
func committedWriters(h *engine.History) map[string][]*engine.HistoryTxn {
	writers := map[string][]*engine.HistoryTxn{}
	for i := range h.Txns {
		txn := &h.Txns[i]
		for _, op := range txn.Ops {
			isWrite := op.Kind == engine.HistoryWrite || op.Kind == engine.HistoryDelete
			if isWrite && txn.Answer == engine.HistoryCommitted {
				writers[op.Key] = append(writers[op.Key], txn)
			}
		}
	}
	for _, list := range writers {
		slices.SortFunc(list, func(a, b *engine.HistoryTxn) int { return cmp.Compare(a.Commit, b.Commit) })
	}
	return writers
}

// isStale reports whether another transaction overwrote the version that reader saw, and ended
// before reader did.
func isStale(read engine.HistoryItem, reader *engine.HistoryTxn,
	writers map[string][]*engine.HistoryTxn) bool {
	list := writers[read.Key]
	next, _ := slices.BinarySearchFunc(list, read.TS+1,
		func(w *engine.HistoryTxn, ts uint64) int { return cmp.Compare(w.Commit, ts) })
	return read.Txn != reader.ID && next < len(list) && list[next] != reader &&
		(reader.Ended == 0 || list[next].Ended < reader.Ended)
}

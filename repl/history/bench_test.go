package history_test

import (
	"bytes"
	"fmt"
	"testing"

	"conclave/engine"
	"conclave/repl/history"
)

// BenchmarkRead reads back 10,000 transactions of two reads and two writes.
func BenchmarkRead(b *testing.B) {
	h := &engine.History{}
	for id := uint64(1); id <= 10_000; id++ {
		s := engine.HistoryTxn{
			ID: id, Level: engine.CheckSnapshot, Answer: engine.HistoryCommitted, Commit: id,
		}
		for _, key := range []string{"ann", "zoe"} {
			s.Ops = append(s.Ops,
				engine.HistoryOp{Kind: engine.HistoryRead, Key: key, None: true},
				engine.HistoryOp{Kind: engine.HistoryWrite, Key: key, Value: fmt.Sprint(id)})
		}
		h.Txns = append(h.Txns, s)
	}
	text := history.Append(nil, h)
	b.SetBytes(int64(len(text)))
	for b.Loop() {
		if _, err := history.Read(bytes.NewReader(text)); err != nil {
			b.Fatal(err)
		}
	}
}

package history

import (
	"fmt"
	"strings"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// formatOps writes operations as r(k), w(k), d(k) and s[a,z)bc. A + stands for a zero byte.
func formatOps(ops []check.Op) string {
	var words []string
	for _, op := range ops {
		word := fmt.Sprintf("%c(%s)", " rwds"[op.Kind], op.Key)
		if op.Kind == check.Scan {
			word = fmt.Sprintf("s[%s,%s)", op.Range.Lo, op.Range.Hi)
		}
		for _, item := range op.Found {
			word += item.Key
		}
		if op.At != 0 {
			word += fmt.Sprint("@", op.At)
		}
		words = append(words, word)
	}
	return strings.ReplaceAll(strings.Join(words, " "), "\x00", "+")
}

func TestWhatAnOperationRecords(t *testing.T) {
	pairs := txn.Reply{Pairs: []msg.Pair{{Key: "b"}, {Key: "c"}}}
	fails := func(code msg.Code) txn.Reply { return txn.Reply{Failure: msg.Reason{Code: code}} }
	deletes := txn.Reply{Version: base.Version{Value: base.Value{Tombstone: true}}}
	for _, test := range []struct {
		rule  string
		op    txn.Op
		reply txn.Reply
		want  string
	}{
		{"a failed read saw nothing", txn.Op{Kind: view.OpGet}, fails(msg.Locked), ""},
		{"a skipped key is not read", txn.Op{Kind: view.OpGet, IfLocked: view.SkipLocked}, txn.Reply{},
			""},
		{"a key that is not skipped is read", txn.Op{Kind: view.OpGet, IfLocked: view.SkipLocked},
			txn.Reply{Found: true}, "r(a)@5"},
		{"NOWAIT reads a missing key", txn.Op{Kind: view.OpGet, IfLocked: view.NoWait}, txn.Reply{},
			"r(a)@5"},
		{"a skipping scan reads only its pairs", txn.Op{Kind: view.OpScan, IfLocked: view.SkipLocked},
			pairs, "r(b)@5 r(c)@5"},
		{"a scan ends at its limit", txn.Op{Kind: view.OpScan, To: "z", Limit: 2}, pairs, "s[a,c+)bc@5"},
		{"a scan below its limit is whole", txn.Op{Kind: view.OpScan, To: "z", Limit: 3}, pairs,
			"s[a,z)bc@5"},
		{"INCR depends on its read", txn.Op{Kind: view.OpIncr}, txn.Reply{Found: true}, "r(a)@5 w(a)@5"},
		{"CPUT can delete", txn.Op{Kind: view.OpCPut}, deletes, "r(a)@5 d(a)@5"},
		{"a failed INCR reads", txn.Op{Kind: view.OpIncr}, fails(msg.NotInteger), "r(a)@5"},
		{"a failed CPUT reads", txn.Op{Kind: view.OpCPut}, fails(msg.ConditionFailed), "r(a)@5"},
	} {
		log := newStore().Begin(&txn.Txn{ID: 1})
		test.op.Key = "a"
		log.RecordOp(&test.op, &test.reply, 5)
		if got := formatOps(log.txn().Ops); got != test.want {
			t.Errorf("%s: got %q, want %q", test.rule, got, test.want)
		}
	}
}

func TestHistoryAfterRollbackTo(t *testing.T) {
	kinds := map[string]view.OpKind{
		"get": view.OpGet, "put": view.OpPut, "delete": view.OpDelete, "scan": view.OpScan,
		"save": view.OpSavepoint, "undo": view.OpRollbackTo, "release": view.OpRelease,
	}
	reply := txn.Reply{Pairs: []msg.Pair{{Key: "b"}, {Key: "c"}, {Key: "e"}}}
	for _, test := range []struct{ rule, script, want string }{
		{"reads of undone writes go", "put a, save s, get b, put b, get b, get a, undo s",
			"w(a) r(b)@5 r(a)@5"},
		{"RELEASE keeps the writes", "save s, put a, release s", "w(a)"},
		{"a savepoint can be used again", "save s, get a, put b, undo s, put c, get b, undo s",
			"r(a)@5 r(b)@5"},
		{"an outer savepoint undoes more", "save s, put a, save t, get a, undo t, undo s", ""},
		{"a scan loses the undone keys", "save s, delete d, put c, put a, scan b, undo s",
			"s[b,c)b@5 s[c+,d)@5 s[d+,)e@5"},
		{"a scan has no empty piece", "save s, put b, scan b, put c, undo s", "s[b+,)ce@5"},
	} {
		log := newStore().Begin(&txn.Txn{ID: 1})
		for statement := range strings.SplitSeq(test.script, ", ") {
			name, key, _ := strings.Cut(statement, " ")
			log.RecordOp(&txn.Op{Kind: kinds[name], Key: key}, &reply, 5)
		}
		if got := formatOps(log.txn().Ops); got != test.want {
			t.Errorf("%s: got %q, want %q", test.rule, got, test.want)
		}
	}
}

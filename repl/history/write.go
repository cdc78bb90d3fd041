package history

import (
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// Append appends a history in the JSON format, one object per line.
func Append(dst []byte, h *engine.History) []byte {
	h = engine.UsedReads(h)
	o := object{dst}
	if h.Partial {
		o.begin().flag("partial", true).end()
	}
	for i := range h.Txns {
		o.txn(&h.Txns[i])
	}
	for i := range h.Installs {
		v := &h.Installs[i]
		o.begin().data("install", v.Key).text("node", v.Node).item(&v.Item, "txn").end()
	}
	for _, d := range h.Decisions {
		o.begin().txnName("decision", d.Txn).text("node", d.Node)
		o.flag("commit", d.Commit).flag("guess", d.Guess).end()
	}
	for i := range h.State {
		o.state(&h.State[i])
	}
	return o.dst
}

// object appends JSON objects to dst. A method with a key parameter appends one member, and the
// methods return o so that calls chain. number, flag and txnName omit a zero value.
type object struct{ dst []byte }

func (o *object) begin() *object {
	o.dst = append(o.dst, '{')
	return o
}

func (o *object) end() { o.dst = append(o.dst, "}\n"...) }

func (o *object) raw(s string) *object {
	o.dst = append(o.dst, s...)
	return o
}

// next appends a comma, unless an object or an array has just begun.
func (o *object) next() *object {
	if last := o.dst[len(o.dst)-1]; last != '{' && last != '[' {
		o.dst = append(o.dst, ',')
	}
	return o
}

func (o *object) key(key string) *object {
	o.next()
	o.dst = append(append(append(o.dst, '"'), key...), `":`...)
	return o
}

func (o *object) quoted(s string) *object {
	o.dst = lang.AppendJSON(o.dst, s, false)
	return o
}

func (o *object) text(key, s string) *object { return o.key(key).quoted(s) }

// data appends a user's key or value.
func (o *object) data(key, s string) *object { return o.text(key, escape(s)) }

// escape doubles each backslash. lang.AppendJSON adds the format's other escape, \xff.
func escape(s string) string { return strings.ReplaceAll(s, `\`, `\\`) }

func (o *object) value(s string, none bool) *object {
	if none {
		return o.key("value").raw("null")
	}
	return o.data("value", s)
}

func (o *object) number(key string, n uint64) *object {
	if n != 0 {
		o.key(key)
		o.dst = strconv.AppendUint(o.dst, n, 10)
	}
	return o
}

func (o *object) flag(key string, is bool) *object {
	if is {
		o.key(key).raw("true")
	}
	return o
}

func (o *object) txnName(key string, txn uint64) *object {
	if txn != 0 {
		o.text(key, phrase.Txn(txn))
	}
	return o
}

// item appends the members of a version that follow its key. writer is the name of the member that
// holds the writing transaction: "txn" or "from".
func (o *object) item(v *engine.HistoryItem, writer string) *object {
	return o.value(v.Value, v.None).txnName(writer, v.Txn).number("ts", v.TS)
}

func (o *object) txn(t *engine.HistoryTxn) {
	o.begin().txnName("txn", t.ID).text("level", t.Level.String()).number("start", t.Start)
	o.text("answer", t.Answer.String()).number("commit", t.Commit)
	o.number("began", t.Began).number("ended", t.Ended).flag("asof", t.AsOf)
	o.key("ops").raw("[")
	for i := range t.Ops {
		o.next().op(&t.Ops[i])
	}
	o.raw("]").end()
}

func (o *object) op(op *engine.HistoryOp) {
	o.begin()
	switch op.Kind {
	case engine.HistoryRead:
		o.data("read", op.Key).value(op.Value, op.None).txnName("from", op.From.Txn).number("ts",
			op.From.TS)
	case engine.HistoryWrite, engine.HistoryDelete:
		o.data("write", op.Key).value(op.Value, op.Kind == engine.HistoryDelete)
	case engine.HistoryScan:
		o.bounds("scan", op.Range)
	}
	o.number("at", op.At)
	if op.Kind == engine.HistoryScan {
		o.key("found").raw("[")
		for i := range op.Found {
			o.next().begin().data("key", op.Found[i].Key).item(&op.Found[i], "from").raw("}")
		}
		o.raw("]")
	}
	o.raw("}")
}

func (o *object) bounds(key string, r *engine.HistoryRange) *object {
	return o.key(key).raw("[").quoted(escape(r.Lo)).next().quoted(escape(r.Hi)).raw("]")
}

func (o *object) state(r *engine.HistoryRange) {
	o.begin().bounds("range", r).text("node", r.Node).flag("down", r.Down).number("cut", r.Cut)
	if len(r.InDoubt) > 0 {
		o.key("indoubt").raw("[")
		for _, id := range r.InDoubt {
			o.next().quoted(phrase.Txn(id))
		}
		o.raw("]")
	}
	o.end()
	for i := range r.Versions {
		o.begin().data("version", r.Versions[i].Key).item(&r.Versions[i], "txn").end()
	}
}

package repl

import (
	"strconv"

	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/result"
	"conclave/repl/result/walrows"
	"conclave/repl/schedule"
	"conclave/repl/session"
	"conclave/sql/importer"
	"conclave/util/text/phrase"
)

// JSON prints each result as one line holding a JSON object. It does not use encoding/json: key
// order, omitted keys and escapes are part of the format, and reflection is too slow for millions
// of lines.
type JSON struct{}

// Append appends the line for r to dst.
func (JSON) Append(dst []byte, r *session.Result) []byte {
	o := jsonWriter{dst: append(dst, '{')}
	o.str("file", r.File)
	o.key("line").int(int64(r.Line))
	o.strOmitEmpty("session", r.Session)
	o.strOmitEmpty("txn", r.Txn)
	o.str("statement", r.Statement)
	if r.By == play.By {
		o.strOmitEmpty("step", r.Subject)
	}
	o.str("status", string(r.Status))
	if r.Resumed {
		o.key("resumed").raw("true")
	}
	if r.HasValue {
		o.key("value").optional(r.Value)
	}
	o.pairs(r.Pairs)
	o.strOmitEmpty("outcome", r.Outcome)
	if r.CommitTS != 0 {
		o.key("commit_ts").uint(r.CommitTS)
	}
	if r.HasPhases {
		o.key("phases").int(int64(r.Phases))
	}
	o.participants(r.Participants)
	o.waitsFor(r.WaitsFor)
	o.strOmitEmpty("node", r.Node)
	o.table(r.Rows)
	if t := r.Total; t != nil {
		o.key("total").row(t, t.Rows[0])
	}
	o.strOmitEmpty("text", r.Text)
	if a := r.Account; a != nil {
		o.str("summary", a.Summary)
		o.key("steps").strings(a.Steps)
		o.strOmitEmpty("rule", a.Rule)
	}
	o.twoPhase(r)
	o.anomalies(r.Anomalies)
	o.together(r.Together)
	o.imported(r)
	if e := r.Error; e != nil {
		o.key("error").open('{')
		o.str("code", e.Code)
		o.strOmitEmpty("sqlstate", e.State)
		o.str("message", e.Message)
		o.strOmitEmpty("fix", e.Fix)
		o.close('}')
	}
	o.warnings(r.Warnings)
	if !r.Real {
		o.str("time", r.Time.String())
	}
	return append(o.dst, "}\n"...)
}

func (o *jsonWriter) warnings(list []result.Warning) {
	if len(list) == 0 {
		return
	}
	o.key("warnings").open('[')
	for _, w := range list {
		o.item().open('{')
		o.warningFields(w)
		o.close('}')
	}
	o.close(']')
}

func (o *jsonWriter) warningFields(w result.Warning) {
	o.str("code", w.Code)
	o.str("message", w.Message)
	o.strOmitEmpty("fix", w.Fix)
}

func (o *jsonWriter) twoPhase(r *session.Result) {
	if v := r.TwoPhase; v != nil {
		o.verdict(*v)
	}
	if r.GivenLocks != nil {
		o.key("given_locks").open('{')
		for _, v := range r.GivenLocks {
			o.verdict(v)
		}
		o.close('}')
	}
}

func (o *jsonWriter) verdict(v schedule.Verdict) {
	o.key(v.Property).open('{')
	o.str("holds", v.Holds)
	o.str("because", v.Because)
	o.close('}')
}

func (o *jsonWriter) pairs(pairs []session.Pair) {
	if pairs == nil {
		return
	}
	o.key("pairs").open('[')
	for _, p := range pairs {
		o.item().open('[')
		o.item().data(p.Key)
		o.item().data(p.Value)
		o.close(']')
	}
	o.close(']')
}

func (o *jsonWriter) imported(r *session.Result) {
	switch {
	case r.Status != session.OK:
	case r.Imported != nil:
		o.key("keys").int(int64(len(r.Imported.Pairs)))
		o.leftOut(r.Imported.Left) // the skipped rows
	case r.ImportedInto != nil:
		o.leftOut(r.ImportedInto.Left)
		o.key("retyped").open('[')
		for _, c := range r.ImportedInto.Retyped {
			o.item().open('{')
			o.str("column", c.Column)
			o.str("type", "TEXT")
			o.key("line").int(int64(c.Line))
			o.str("value", c.Value)
			o.close('}')
		}
		o.close(']')
	}
}

func (o *jsonWriter) leftOut(lines []importer.Skipped) {
	o.key("left_out").open('[')
	for _, l := range lines {
		o.item().open('{')
		o.key("line").int(int64(l.Line))
		o.str("why", l.Why)
		o.close('}')
	}
	o.close(']')
}

func (o *jsonWriter) participants(participants []result.Participant) {
	if len(participants) == 0 {
		return
	}
	o.key("participants").open('[')
	for _, p := range participants {
		o.item().open('{')
		o.str("node", p.Node)
		o.str("vote", p.Vote)
		o.close('}')
	}
	o.close(']')
}

func (o *jsonWriter) waitsFor(w *result.WaitsFor) {
	if w == nil {
		return
	}
	o.key("waits_for").open('{')
	if w.Key != "" {
		o.key("key").data(w.Key)
	}
	o.strOmitEmpty("txn", phrase.Txn(w.Txn))
	o.str("reason", w.Reason)
	o.close('}')
}

func (o *jsonWriter) table(t *result.Table) {
	if t == nil {
		return
	}
	o.key("rows").open('[')
	for _, row := range t.Rows {
		o.item().row(t, row)
	}
	o.close(']')
}

func (o *jsonWriter) row(t *result.Table, row []result.Cell) {
	o.open('{')
	for c, cell := range row {
		if cell.State != result.Absent {
			o.item().text(t.Columns[c].Name)
			o.raw(":")
			o.cell(t.Columns[c], cell)
		}
	}
	if r := t.RecordOf(row); r != nil && r.Payload.NumWrites > 0 {
		o.key("writes").raw(string(walrows.AppendWrites(nil, &r.Payload)))
		if n := walrows.NumOmitted(&r.Payload); n > 0 {
			o.key("more_writes").int(int64(n))
		}
	}
	o.close('}')
}

func (o *jsonWriter) cell(col result.Column, c result.Cell) {
	switch {
	case c.State == result.Null:
		o.raw("null")
	case col.Kind == result.Number:
		o.int(c.N)
	case col.Kind == result.Decimal:
		o.raw(c.S)
	case col.Kind == result.Numbers:
		o.raw("[" + c.S + "]")
	case col.Kind == result.Bool:
		o.raw(strconv.FormatBool(c.B))
	case col.Kind == result.List:
		o.strings(c.L)
	case col.Data:
		o.data(c.S)
	default:
		o.text(c.S)
	}
}

func (o *jsonWriter) anomalies(found []result.Anomaly) {
	if found == nil {
		return
	}
	o.key("anomalies").open('[')
	for _, a := range found {
		o.item().open('{')
		o.str("name", a.Name)
		o.key("txns").strings(a.Txns)
		o.key("cycle").strings(a.Cycle)
		if v := a.Source.Raft; v != nil {
			o.raftViolation(v)
		}
		o.close('}')
	}
	o.close(']')
}

func (o *jsonWriter) raftViolation(v *view.RaftViolation) {
	o.str("range", v.Range)
	o.key("nodes").strings(v.Nodes[:])
	o.key("terms").open('[')
	for _, term := range v.Terms {
		o.item().uint(term)
	}
	o.close(']')
	if v.Index != 0 {
		o.key("index").uint(v.Index)
	}
}

func (o *jsonWriter) together(list []result.Combination) {
	if list == nil {
		return
	}
	o.key("together").open('[')
	for _, c := range list {
		o.item().open('{')
		o.key("results").object(c.Results)
		o.key("final").object(c.Final)
		o.close('}')
	}
	o.close(']')
}

func (o *jsonWriter) object(members []result.Pair) {
	o.open('{')
	for _, m := range members {
		o.item().data(m.Key)
		o.raw(":")
		o.data(m.Value)
	}
	o.close('}')
}

// jsonWriter appends JSON to a buffer.
type jsonWriter struct{ dst []byte }

// item starts an element, adding a comma unless it is the first in its array or object.
func (o *jsonWriter) item() *jsonWriter {
	if last := o.dst[len(o.dst)-1]; last != '[' && last != '{' {
		o.dst = append(o.dst, ',')
	}
	return o
}

// key starts an object member. name must not need escaping.
func (o *jsonWriter) key(name string) *jsonWriter {
	o.item()
	o.dst = append(append(append(o.dst, '"'), name...), `":`...)
	return o
}

func (o *jsonWriter) open(bracket byte)  { o.dst = append(o.dst, bracket) }
func (o *jsonWriter) close(bracket byte) { o.dst = append(o.dst, bracket) }
func (o *jsonWriter) raw(s string)       { o.dst = append(o.dst, s...) }
func (o *jsonWriter) int(n int64)        { o.dst = strconv.AppendInt(o.dst, n, 10) }
func (o *jsonWriter) uint(n uint64)      { o.dst = strconv.AppendUint(o.dst, n, 10) }
func (o *jsonWriter) text(s string)      { o.dst = lang.AppendJSON(o.dst, s, false) }
func (o *jsonWriter) data(s string)      { o.dst = lang.AppendJSON(o.dst, s, true) }

func (o *jsonWriter) str(name, s string) { o.key(name).text(s) }

func (o *jsonWriter) strOmitEmpty(name, s string) {
	if s != "" {
		o.str(name, s)
	}
}

func (o *jsonWriter) optional(v result.Optional) {
	if v.Null {
		o.raw("null")
		return
	}
	o.data(v.S)
}

func (o *jsonWriter) strings(list []string) {
	o.open('[')
	for _, s := range list {
		o.item().text(s)
	}
	o.close(']')
}

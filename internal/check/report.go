package check

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"conclave/explain/verdict"
	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// report is the result of checking one history. It is also the JSON output.
type report struct {
	File      text      `json:"file"`
	Valid     any       `json:"valid"` // true, false or "unknown"
	Level     string    `json:"level"`
	Count     int       `json:"transactions"`
	Anomalies []anomaly `json:"anomalies"`
	Unknown   []string  `json:"unknown,omitempty"`

	Warnings []warning `json:"warnings,omitempty"`

	limits       []verdict.Limit
	undecidable  bool // no read reveals an order, so the result is unknown
	isIncomplete bool // some reads of a Jepsen history were left out; Unknown says which
	isJepsen     bool
}

// warning is a verdict.Warning whose message may hold arbitrary bytes.
type warning struct {
	Code    string `json:"code"`
	Message text   `json:"message"`
}

type anomaly struct {
	Name  string     `json:"name"`
	Txns  []string   `json:"txns"`
	Cycle []text     `json:"cycle"`
	Words []text     `json:"words"`
	Where []location `json:"where,omitempty"`

	description linear.Piece // for the text output
}

func newAnomaly(a *result.Anomaly, summary string) anomaly {
	return anomaly{
		Name: a.Name, Cycle: texts(a.Cycle), Words: texts(a.Words),
		description: repl.AnomalyPiece(a, summary),
	}
}

// location identifies a transaction in its file.
type location struct {
	Txn     string `json:"txn"`
	Line    int    `json:"line"`
	Process text   `json:"process"`
	Ops     text   `json:"ops"`
}

// text is a string that may hold arbitrary bytes from the input file.
type text string

// MarshalJSON escapes t in the same way as the rest of conclave's JSON output.
func (t text) MarshalJSON() ([]byte, error) { return lang.AppendJSON(nil, string(t), false), nil }

func texts(list []string) (all []text) {
	for _, s := range list {
		all = append(all, text(s))
	}
	return all
}

func (r *report) verdict() verdict.Verdict {
	judged := verdict.Judge(len(r.Anomalies) > 0, r.limits)
	if r.undecidable || r.isIncomplete {
		return max(judged, verdict.None)
	}
	return judged
}

// json returns the report as one line of JSON. It first sets Valid from the verdict, and Warnings
// from the limits.
func (r *report) json() []byte {
	r.Valid = [...]any{verdict.Pass: true, verdict.Fail: false, verdict.None: "unknown"}[r.verdict()]
	if r.Anomalies == nil {
		r.Anomalies = []anomaly{}
	}
	for _, limit := range r.limits {
		r.Warnings = append(r.Warnings, warning{limit.Code(), text(limit.Message())})
	}
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(r); err != nil {
		panic(err) // every field can be encoded
	}
	return b.Bytes()
}

// text returns the report for people, in the form that the environment asks for.
func (r *report) text(lookup func(string) (string, bool)) string {
	var b strings.Builder
	name, txns := lang.Escape(string(r.File)), phrase.Count(r.Count, "transaction")
	if r.isJepsen {
		txns += ", checked against " + r.Level
	}
	switch {
	case r.verdict() == verdict.Pass:
		fmt.Fprintf(&b, "ok %s: no anomaly in %s\n", name, txns)
	case r.verdict() == verdict.Fail:
		fmt.Fprintf(&b, "ANOMALY %s: in %s\n", name, txns)
	case r.undecidable:
		fmt.Fprintf(&b, "UNKNOWN %s: in %s, no read shows an order\n", name, txns)
	default:
		fmt.Fprintf(&b, "UNKNOWN %s: no verdict on %s\n", name, txns)
	}
	for _, a := range r.Anomalies {
		b.WriteString(linear.Pieces{a.description}.Format(lookup))
		for _, w := range a.Where {
			line := fmt.Sprintf("%s is line %d, process %s: %s", w.Txn, w.Line, w.Process, w.Ops)
			// 73 columns and an indent of 6 make the 79 of the other lines.
			b.WriteString("    " + strings.Join(phrase.Wrap(lang.Escape(line), 73), "\n      ") + "\n")
		}
	}
	for _, u := range r.Unknown {
		b.WriteString(strings.Join(phrase.Wrap("unknown: "+u, 79), "\n         ") + "\n")
	}
	for _, limit := range r.limits {
		b.WriteString(lang.Escape(verdict.Line(limit)) + "\n")
	}
	return b.String()
}

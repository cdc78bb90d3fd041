package check

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"os"
	"slices"
	"strings"

	"conclave/engine"
	anomalykind "conclave/engine/protocol/anomaly"
	"conclave/explain/verdict"
	"conclave/internal/check/jepsen"
	"conclave/repl"
	"conclave/repl/history"
	"conclave/repl/result"
	"conclave/util/osfile/paths"
	"conclave/util/text/phrase"
	"conclave/util/text/textfile"
)

// levels maps the values of --level to levels for conclave's own history format.
var levels = map[string]engine.Level{
	"": engine.CheckOwn, "own": engine.CheckOwn, "read-committed": engine.CheckReadCommitted,
	"snapshot": engine.CheckSnapshot, "serializable": engine.CheckSerializable,
	"strict-serializable": engine.CheckStrictSerializable,
}

// levelAliases maps other names that Elle has for a level, in lower case, to the usual one.
var levelAliases = map[string]string{
	"pl-1": "read-uncommitted", "pl-2": "read-committed", "pl-2.99": "repeatable-read",
	"snapshot-isolation": "snapshot", "pl-si": "snapshot",
	"conflict-serializable": "serializable", "pl-3": "serializable",
	"strong-serializable": "strict-serializable", "pl-ss": "strict-serializable",
	"strong-session-pl-1": "strong-session-read-uncommitted",
	"strong-session-pl-2": "strong-session-read-committed",
	"strong-pl-1":         "strong-read-uncommitted", "strong-pl-2": "strong-read-committed",
}

// canonicalLevel returns the usual name for a value of --level, which may be written as a keyword.
func canonicalLevel(name string) string {
	name = strings.ToLower(strings.TrimPrefix(name, ":"))
	return cmp.Or(levelAliases[name], name)
}

// jepsenLevel returns the jepsen.Level with a canonical name, or -1 if there is none.
func jepsenLevel(name string) int {
	if name == "" {
		return int(jepsen.StrictSerializable)
	}
	return slices.Index(jepsen.Levels, name)
}

// checkFile reads a history in any format and checks it.
func checkFile(o *repl.Options, name, level string) (*report, error) {
	in := o.Stdin
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return nil, paths.Cause(err)
		}
		defer f.Close()
		in = f
	}
	buffered := bufio.NewReaderSize(textfile.NewReader(in), 1<<16)
	if f := detectFormat(buffered); f != native {
		return checkJepsen(buffered, f, level)
	}
	checkLevel, known := levels[level]
	if !known {
		return nil, errors.New("only Jepsen histories can be checked against " + level)
	}
	h, err := history.Read(buffered)
	if err != nil {
		return nil, paths.Cause(err)
	}
	hasTimes := func(t engine.HistoryTxn) bool { return t.Ended != 0 }
	if checkLevel.IsStrict() && !slices.ContainsFunc(h.Txns, hasTimes) {
		return nil, errors.New(level + ` needs the "began" and "ended" of the transactions`)
	}
	anomalies, suspected := checkNative(h, checkLevel)
	rep := &report{Level: checkLevel.String(), Count: len(h.Txns), limits: verdict.LimitsOfHistory(h)}
	rep.limits = append(rep.limits, verdict.LimitsOfSearch(engine.AnomalySearch{Anomalies: anomalies})...)
	if len(anomalies) == 0 && len(suspected) > 0 {
		rep.limits = append(rep.limits, verdict.UnknownVersionOrder{Anomaly: suspected[0].Name})
	}
	hasOps := func(t engine.HistoryTxn) bool { return len(t.Ops) > 0 }
	if !slices.ContainsFunc(h.Txns, hasOps) {
		rep.limits = append(rep.limits, verdict.NoOperations{})
	}
	for _, a := range anomalies {
		textbook := verdict.AnomalyName(&a)
		shown := &result.Anomaly{Name: a.Name, Cycle: a.Cycle, Words: a.Words, TextbookName: textbook, Source: a}
		result.WordEdges(shown, phrase.Txn)
		found := newAnomaly(shown, anomalykind.Lookup(a.Name).SummaryAfter(textbook))
		for _, t := range a.Txns {
			found.Txns = append(found.Txns, phrase.Txn(t))
		}
		rep.Anomalies = append(rep.Anomalies, found)
	}
	return rep, nil
}

func checkJepsen(in io.Reader, f format, level string) (*report, error) {
	checkLevel := jepsenLevel(level)
	if checkLevel < 0 {
		return nil, errors.New("a Jepsen history does not record isolation levels: pass one, " +
			"such as --level serializable")
	}
	h, err := readJepsen(in, f)
	if err != nil {
		return nil, paths.Cause(err)
	}
	found := h.Judge(jepsen.Level(checkLevel))
	rep := &report{
		Level: jepsen.Levels[checkLevel], Count: h.Txns(), Unknown: found.Unknown,
		undecidable: found.Blind, isIncomplete: found.IsIncomplete, isJepsen: true,
	}
	if !h.HasCommittedOp() {
		rep.limits = append(rep.limits, verdict.NothingCommitted{})
	}
	for _, a := range found.Found {
		textbook := cmp.Or(a.TextbookName, verdict.CycleName(a.Name, nil))
		summary := jepsen.Summary(a.Name)
		if textbook != "" {
			summary = jepsen.Definition(a.Name)
		}
		converted := newAnomaly(
			&result.Anomaly{Name: a.Name, Cycle: a.Cycle, LinearCycle: a.LinearCycle, Words: a.Words, TextbookName: textbook},
			summary)
		for _, t := range a.Txns {
			converted.Txns = append(converted.Txns, t.Name)
			converted.Where = append(converted.Where, location{t.Name, t.Line, text(t.Process), text(t.Ops)})
		}
		rep.Anomalies = append(rep.Anomalies, converted)
	}
	return rep, nil
}

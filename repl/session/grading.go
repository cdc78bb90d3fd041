package session

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/sheet"
	"conclave/sql/schema"
	"conclave/util/text/csvfile"
)

// This file tells the grader what neither the trace nor the results show.

// RowRead is a key of a row that a SQL statement has scanned and selected. It is no part of the supported API.
type RowRead struct {
	// Cluster is the one on which the statement runs. EXPLORE and COMPARE have clusters of their own.
	Cluster    *engine.Cluster
	Txn        uint64
	Key, Value string
}

// ObserveRowReads makes each later SQL statement call observe, as soon as it selects a row.
func (t Tooling) ObserveRowReads(observe func(RowRead)) { t.sessions.config.observeRowRead = observe }

// ObserveRow implements exec.RowObserver.
func (q *query) ObserveRow(key, value string) {
	s := q.chain.sessions
	s.config.observeRowRead(RowRead{Cluster: s.cluster, Txn: q.Txn.ID, Key: key, Value: value})
}

// SetDefaultFormat makes each later statement whose script names no format follow the rules of the given one.
func (t Tooling) SetDefaultFormat(format saveformat.Number) { t.sessions.config.defaultFormat = format }

// HasOtherRows reports whether file is readable, and gives other rows than SAVE has written into st, an IMPORT with
// DATA. The named session must just have run st. SAVE omits the options with which the file was read, so rows that
// only HEADER, DATES, DECIMAL or PREFIX would change count as the same.
func (t Tooling) HasOtherRows(session string, st lang.Import, file []byte) (isDifferent bool) {
	s := t.sessions
	for _, reading := range readingsOf(st) {
		var isSame, isRead bool
		if st.Table == "" {
			isSame, isRead = comparePairs(st, reading, s.format, file)
		} else {
			isSame, isRead = s.compareRows(s.clients.find(session), st, reading, file)
		}
		if isSame {
			return false
		}
		isDifferent = isDifferent || isRead
	}
	return isDifferent
}

// readingsOf returns the statements for which SAVE may have written st, the one without options first.
func readingsOf(st lang.Import) []lang.Import {
	plain := lang.Import{File: st.File, Table: st.Table}
	readings := []lang.Import{plain}
	for _, header := range []lang.OnOff{"on", "off"} {
		reading := plain
		reading.Header = header
		readings = append(readings, reading)
		if st.Table == "" {
			continue
		}
		for _, reading.Dates = range []lang.DateOrder{"mdy", "dmy"} {
			for _, reading.Decimal = range []lang.DecimalMark{"point", "comma"} {
				readings = append(readings, reading)
			}
		}
	}
	return readings
}

// comparePairs reports whether an IMPORT of keys reads from file what saved has, apart from a prefix of all keys.
func comparePairs(saved, reading lang.Import, format saveformat.Number, file []byte) (isSame, isRead bool) {
	then, savedErr := readPairs(saved, format, []byte(saved.Data))
	now, err := readPairs(reading, format, file)
	if savedErr != nil || err != nil {
		return false, false
	}
	prefix := ""
	if len(then.Pairs) > 0 && len(now.Pairs) > 0 {
		prefix = strings.TrimSuffix(then.Pairs[0].Key, now.Pairs[0].Key)
	}
	isSamePair := func(a, b sheet.Pair) bool { return a.Key == prefix+b.Key && a.Value == b.Value }
	return slices.EqualFunc(then.Pairs, now.Pairs, isSamePair), true
}

// compareRows reports whether an IMPORT INTO in session c reads from file what saved has.
func (s *Sessions) compareRows(c *client, saved, reading lang.Import, file []byte) (isSame, isRead bool) {
	parsed, err := readTableFile(reading, s.format, file, c.conn.Env.Zone)
	if err != nil {
		return false, false
	}
	name := tableName(s.catalog, c, saved.Table)
	var table *schema.Table
	if createsTable := saved.Definition != ""; !createsTable {
		table = s.catalog.Look(&c.conn.Txn, name)
	}
	canonical := parsed.Canonical(name, table)
	if canonical.Refusal != nil {
		return false, false
	}
	return csvfile.Format(canonical.Lines) == saved.Data, true
}

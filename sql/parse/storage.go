package parse

import (
	"slices"
	"strconv"
	"strings"

	"conclave/sql/params"
	"conclave/sql/sqlerr"
	"conclave/util/text/lazy"
)

// Storage says how PostgreSQL would store a table. It only shows in the catalog.
type Storage struct {
	IsUnlogged bool
	Parameters []string // each as name=value
}

// StorageOf returns the storage clauses of CREATE TABLE.
func StorageOf(st *Statement) Storage { return st.storage }

var (
	boolParameter = lazy.Regexp(`^(autovacuum_enabled|vacuum_truncate|user_catalog_table|oids|` +
		`deduplicate_items|fastupdate|autosummarize)$`)
	choiceParameter = lazy.Regexp(`^(vacuum_index_cleanup|buffering)$`)
	numberParameter = lazy.Regexp(`^(fillfactor|toast_tuple_target|parallel_workers|gin_pending_list_limit|` +
		`pages_per_range|log_autovacuum_min_duration|vacuum_cleanup_index_scale_factor|` +
		`autovacuum_(vacuum|analyze|(multixact_)?freeze)_\w+)$`)
)

// storageParameters parses an optional WITH (...). Only those of a client are checked.
func (p *parser) storageParameters() (list []string) {
	if !p.acceptPhrase("WITH", "(") {
		return nil
	}
	for p.err == nil && !p.accept(")") {
		text := ""
		for p.err == nil && !p.peekIs(")") && !p.acceptSilently(",") {
			text += strings.ToLower(p.tok.text)
			p.takeAny()
		}
		if !strings.Contains(text, "=") {
			text += "=true"
		}
		name, _, _ := strings.Cut(text, "=")
		isRepeated := slices.ContainsFunc(list, func(other string) bool { return strings.HasPrefix(other, name+"=") })
		if p.isWire && (isRepeated || !isValidParameter(text)) {
			p.failAs(sqlerr.InvalidParameter, p.tok.pos, "the storage parameter %.80s is invalid", text)
		}
		if !strings.HasPrefix(text, "toast.") && !strings.HasPrefix(text, "oids=") {
			list = append(list, text)
		}
	}
	return list
}

func isValidParameter(text string) bool {
	name, value, _ := strings.Cut(strings.TrimPrefix(text, "toast."), "=")
	n, err := strconv.ParseFloat(value, 64)
	switch _, isBool := params.CheckBool(value); {
	case boolParameter().MatchString(name):
		return isBool
	case choiceParameter().MatchString(name):
		return isBool || value == "auto"
	case err != nil || !numberParameter().MatchString(name):
		return false
	case name == "fillfactor":
		return 9.5 <= n && n <= 100.5
	case strings.HasSuffix(name, "_scale_factor"):
		return 0 <= n && n <= 100
	}
	return n >= -1
}

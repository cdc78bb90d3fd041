package parse

import (
	"cmp"
	"slices"
	"strings"
)

// unsupportedObjects names the features behind the words that can follow CREATE, ALTER or DROP.
var unsupportedObjects = map[string]string{
	"VIEW": "views", "MATERIALIZED": "views", "TRIGGER": "triggers", "FUNCTION": "functions",
	"PROCEDURE": "procedures",
	"ROLE":      "roles", "USER": "roles", "TEMP": "temporary tables", "TEMPORARY": "temporary tables",
	"RULE":   "rules",
	"DOMAIN": "domains", "EXTENSION": "extensions",
	"POLICY": "row security policies",
}

// rareObjects is like unsupportedObjects, for words that a script's DROP takes as a key.
var rareObjects = map[string]string{
	"AGGREGATE": "functions", "ROUTINE": "functions", "OPERATOR": "user-defined operators",
	"CAST": "user-defined casts", "COLLATION": "collations other than C", "GROUP": "roles",
	"OWNED": "roles", "DEFAULT": "privileges", "CONVERSION": "encodings other than UTF-8",
	"TEXT": "text search", "LANGUAGE": "procedural code", "TRANSFORM": "procedural code",
	"FOREIGN": "foreign tables", "SERVER": "foreign tables", "ACCESS": "access methods",
	"STATISTICS": "statistics", "EVENT": "triggers", "RECURSIVE": "views", "SYSTEM": "ALTER SYSTEM",
	"PUBLICATION": "logical replication", "SUBSCRIPTION": "logical replication",
	"GLOBAL": "temporary tables", "LOCAL": "temporary tables", "LARGE": "large objects",
}

// unsupported names the features behind words that the parser does not expect.
var unsupported = map[string]string{
	"OVER": "window functions", "WINDOW": "window functions", "WITHIN": "ordered-set aggregates",
	"SIMILAR": "SIMILAR TO", "TABLESAMPLE": "TABLESAMPLE", "PARTITION": "partitioned tables",
	"INHERITS": "table inheritance",
	"OWNER":    "roles",
	"MERGE":    "MERGE: write INSERT ... ON CONFLICT",
	"CALL":     "procedures", "DO": "procedural code", "GRANT": "privileges", "REVOKE": "privileges",
	"LISTEN": "notifications", "NOTIFY": "notifications",
	"OVERLAPS": "OVERLAPS", "TABLESPACE": "tablespaces", "REINDEX": "REINDEX",
	"DUPLICATE": "ON DUPLICATE KEY (write ON CONFLICT)", "REFRESH": "views",
	"REASSIGN": "roles", "#": "the operator #",
}

// unsupportedPairs is like unsupported, for a word together with the next one.
var unsupportedPairs = map[string]string{
	"NOT VALID": "constraints that are NOT VALID", "NULLS NOT": "NULLS NOT DISTINCT",
	"USING INDEX": "constraints USING INDEX",
	"NO INHERIT":  "table inheritance", "ON COMMIT": "temporary tables", "WITHOUT OIDS": "OIDs of rows",
	"SECURITY LABEL": "security labels", "IMPORT FOREIGN": "foreign tables",
}

// unsupportedOnWire is like unsupported, for words that are a syntax error in a script.
var unsupportedOnWire = map[string]string{
	"COMPRESSION": "COMPRESSION", "LOAD": "LOAD", "OPTION": "XML", "@": "text search",
}

const intervalRestrictions = "intervals that are restricted to some fields or digits"

// unsupportedFeature returns the name of the feature that starts at the next token, or "".
func (p *parser) unsupportedFeature() string {
	word := strings.ToUpper(p.tok.text)
	pair := word + " " + strings.ToUpper(p.peekSecond().text)
	if p.isWire && word == "&" && strings.HasSuffix(strings.ToLower(string(p.text)), " u") {
		return "Unicode escapes after U&"
	} else if p.isWire {
		return cmp.Or(unsupported[word], unsupportedPairs[pair], unsupportedOnWire[word])
	}
	return cmp.Or(unsupported[word], unsupportedPairs[pair])
}

// rejectContinuedString names the feature if a string continues the previous one, which is valid
// in PostgreSQL after a line break.
func (p *parser) rejectContinuedString() {
	if p.tok.class == String && p.tok.pos.Line > 1 && p.isWire && p.text[len(p.text)-1] == '\'' {
		p.rejectUnsupported("strings that continue on another line")
	}
}

// rejectLongerOperator fails if a client's operator continues after the next token, as <-> does.
func (p *parser) rejectLongerOperator(op Op) {
	mayContinue := p.tok.class == Sign && op != Cast && p.rest != ""
	if !p.isWire || !mayContinue {
		return
	}
	next := p.rest[0]
	continuesWithSign := strings.IndexByte("<>~@&|", next) >= 0 || (next == '=' && op != Eq)
	if continuesWithSign || strings.HasPrefix(p.rest, "->") {
		p.rejectUnsupported("this operator")
	}
}

// unsupportedTypes holds PostgreSQL types that fail as unsupported instead of as unknown.
var unsupportedTypes = strings.Fields(`money timetz xml cidr macaddr macaddr8 bit varbit enum
	point line lseg box path polygon circle tsvector tsquery jsonpath daterange tsrange tstzrange
	int4range int8range numrange datemultirange tsmultirange tstzmultirange int4multirange
	int8multirange nummultirange record unknown cstring tid xid xid8 cid pg_lsn pg_snapshot
	txid_snapshot int2vector oidvector aclitem refcursor nchar national`)

// isUnsupportedType also covers the internal names of array types, such as _int4.
func isUnsupportedType(name string) bool {
	elem, isArray := strings.CutPrefix(name, "_")
	_, isKnown := typeNames[elem]
	return isArray && isKnown || slices.Contains(unsupportedTypes, elem)
}

// statementAdvice has the advice for first words that start no statement.
var statementAdvice = map[string]string{
	"REPLACE": "conclave does not support REPLACE: write INSERT ... ON CONFLICT",
	"GRANT":   noPrivileges, "REVOKE": noPrivileges, "CALL": "conclave does not support procedures",
	"LISTEN": noNotifications, "NOTIFY": noNotifications,
	"REFRESH": "conclave does not support views", "REINDEX": "conclave does not support REINDEX",
	`\L`: noConnections, `\C`: noConnections, `\DN`: noConnections, `\DU`: noConnections,
	`\CONNINFO`: noConnections, `\X`: plainResults, `\PSET`: plainResults,
	`\I`: "SOURCE file runs a script", `\COPY`: "IMPORT file.csv INTO t fills a table",
}

const (
	noPrivileges    = "conclave does not support privileges: every session can do everything"
	noNotifications = "conclave does not support notifications"
	noConnections   = `the prompt uses the default database, without users: \dt lists its tables`
	plainResults    = "results are tables, or with --json one object per row"
)

// Instead returns the advice for an unsupported SQL statement that starts with word, or "".
func Instead(word string) string { return statementAdvice[strings.ToUpper(word)] }

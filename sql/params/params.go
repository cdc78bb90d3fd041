// Package params defines PostgreSQL's run-time parameters, which SET changes and SHOW reads: their
// names, their defaults, and the values that they accept. Package conn holds a connection's values.
package params

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/engine/errcode"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/lazy"
)

// Version is the version of PostgreSQL that conclave claims. Clients choose their SQL by it.
const Version = "15.0"

// MaxConnections is the number of connections that a server accepts.
const MaxConnections = 200

// Parameter describes a run-time parameter.
type Parameter struct {
	Name, Default string
	// Check returns the canonical form of a value, or false. It is nil if the value is fixed.
	Check      func(string) (string, bool)
	IsReported bool // changes are sent in ParameterStatus
}

// All lists the parameters.
var All = []Parameter{
	{"application_name", "", checkApplication, true},
	{"bytea_output", "hex", oneOf("hex"), false},
	{"client_encoding", "UTF8", CheckEncoding, true},
	{"client_min_messages", "notice",
		checkMessageLevel, false},
	{"DateStyle", "ISO, MDY", checkDateStyle, true},
	{"default_transaction_isolation", "read committed", CheckIsolation, false},
	{"default_transaction_read_only", "off", CheckBool, true},
	{"extra_float_digits", "1", oneOf("1", "2", "3"), false}, // all print the shortest exact form
	{"idle_in_transaction_session_timeout", "0", checkDuration, false},
	{"in_hot_standby", "off", nil, true},
	{"integer_datetimes", "on", nil, true},
	{"IntervalStyle", "postgres", oneOf("postgres", "iso_8601"), true},
	{"lc_collate", "C", nil, false},
	{"lc_ctype", "C", nil, false},
	{"lock_timeout", "0", checkDuration, false},
	{"max_connections", strconv.Itoa(MaxConnections), nil, false},
	{"max_identifier_length", "63", nil, false},
	{"max_index_keys", "32", nil, false},
	{"max_prepared_transactions", strconv.Itoa(MaxConnections), nil, false},
	{"search_path", `"$user", public`, checkSearchPath, false},
	{"server_encoding", "UTF8", nil, true},
	{"server_version", Version, nil, true},
	{"server_version_num", "150000", nil, false},
	{"session_replication_role", "origin", oneOf("origin", "replica", "local"), false},
	{"standard_conforming_strings", "on", checkOn, true},
	{"statement_timeout", "0", checkDuration, false},
	{"TimeZone", "UTC", checkZone, true},
	{"transaction_isolation", "", CheckIsolation, false},
	{"transaction_read_only", "", CheckBool, false},

	// These are accepted because clients and dumps set them. They change no result.
	{"check_function_bodies", "on", CheckBool, false},
	{"deadlock_timeout", "1s", checkPositiveDuration, false},
	{"default_table_access_method", "heap", oneOf("heap"), false},
	{"default_tablespace", "", oneOf("", "pg_default", "pg_global"), false},
	{"default_with_oids", "off", checkOff, false},
	{"default_transaction_deferrable", "off", CheckBool, false},
	{"enable_bitmapscan", "on", CheckBool, false},
	{"enable_indexscan", "on", CheckBool, false},
	{"enable_seqscan", "on", CheckBool, false},
	{"jit", "off", CheckBool, false},
	{"row_security", "on", CheckBool, false},
	{"synchronous_commit", "on", checkSynchronousCommit, false},
	{"work_mem", "4MB", checkWorkMem, false},
	{"xmloption", "content", oneOf("content", "document"), false},
}

// Find returns a parameter. Any name with a dot is accepted, as a custom parameter of the
// application.
func Find(name string) (Parameter, *sqlerr.Error) {
	for _, p := range All {
		if strings.EqualFold(p.Name, name) {
			return p, nil
		}
	}
	switch {
	case strings.HasPrefix(name, "plpgsql.") && !plpgsqlName().MatchString(name): // the prefix is reserved
		return Parameter{}, sqlerr.Unsupported("the parameter " + name)
	case customName().MatchString(name):
		return Parameter{Name: strings.ToLower(name), Check: anyValue}, nil
	case strings.Contains(name, "."):
		return Parameter{}, sqlerr.New(sqlerr.InvalidName, "invalid configuration parameter name %q", name)
	case isUnsupported(name):
		return Parameter{}, sqlerr.Unsupported("the parameter " + name).WithCode(errcode.NoSuchTable)
	}
	return Parameter{}, ErrUnknown(name)
}

// TakesOneValue reports whether a parameter exists, and its value is not a list.
func TakesOneValue(name string) bool {
	p, err := Find(name)
	return err == nil && p.Name != "search_path" && p.Name != "DateStyle"
}

var plpgsqlName = lazy.Regexp(`^plpgsql\.(check_asserts|extra_errors|extra_warnings|print_strict_params|variable_conflict)$`)

var customName = lazy.Regexp(`^[\pL_][\pL\d_$]*(\.[\pL_][\pL\d_$]*)+$`)

// ErrUnknown returns the error for a parameter that does not exist.
func ErrUnknown(name string) *sqlerr.Error {
	return sqlerr.New(sqlerr.UndefinedObject, "unrecognized configuration parameter %q", name)
}

func anyValue(s string) (string, bool) { return s, true }

func oneOf(values ...string) func(string) (string, bool) {
	return func(s string) (string, bool) {
		s = strings.ToLower(s)
		return s, slices.Contains(values, s)
	}
}

// checkApplication keeps 63 printable ASCII characters, as PostgreSQL does.
func checkApplication(s string) (string, bool) {
	name := []byte(s[:min(len(s), 63)])
	for i, b := range name {
		if b < ' ' || b > '~' {
			name[i] = '?'
		}
	}
	return string(name), true
}

// CheckEncoding accepts the names of the encodings that need no conversion.
func CheckEncoding(s string) (string, bool) {
	switch s = strings.ToUpper(strings.Trim(s, "'")); s {
	case "UTF8", "UTF-8", "UTF_8", "UNICODE":
		return "UTF8", true
	}
	return s, s == "SQL_ASCII"
}

func checkDateStyle(s string) (string, bool) {
	s = strings.ToUpper(strings.ReplaceAll(s, " ", ""))
	return "ISO, MDY", slices.Contains([]string{"ISO", "MDY", "US", "ISO,MDY", "ISO,US", "MDY,ISO"}, s)
}

func checkOn(s string) (string, bool) {
	s, ok := CheckBool(s)
	return s, ok && s == "on"
}

func checkOff(s string) (string, bool) {
	s, ok := CheckBool(s)
	return s, ok && s == "off"
}

func checkSynchronousCommit(s string) (string, bool) {
	if value, ok := CheckBool(s); ok {
		return value, true
	}
	return oneOf("local", "remote_write", "remote_apply")(s)
}

// SearchPath returns the schemas in a value of search_path, apart from pg_catalog. They are never
// nil. catalog is the position of that one, from 1, or 0.
func SearchPath(path, user string) (names []string, catalog int) {
	names = []string{}
	for _, name := range schemaName().FindAllString(path, -1) {
		if name[0] != '"' {
			name = strings.ToLower(name)
		}
		switch name = strings.Trim(name, `"`); name {
		case "$user":
			names = append(names, user)
		case "pg_catalog":
			catalog = cmp.Or(catalog, len(names)+1)
		case "":
		default:
			names = append(names, name)
		}
	}
	return names, catalog
}

var nameList = lazy.Regexp(`^\s*((("[^"]*")+|[^\s,"][^\s,]*)\s*(,\s*(("[^"]*")+|[^\s,"][^\s,]*)\s*)*)?$`)

var schemaName = lazy.Regexp(`("[^"]*")+|[^\s,]+`)

// checkSearchPath accepts any schemas that do not exist, because PostgreSQL skips those.
func checkSearchPath(s string) (string, bool) {
	names, catalog := SearchPath(s, "")
	createsTemporary := len(names) > 0 && names[0] == "pg_temp" && catalog != 1
	return s, nameList().MatchString(s) && !slices.Contains(names, "information_schema") && !createsTemporary
}

// CheckIsolation accepts the name of an isolation level.
var CheckIsolation = oneOf("read uncommitted", "read committed", "repeatable read", "serializable")

// CheckBool accepts the spellings of a boolean, and returns on or off.
func CheckBool(s string) (string, bool) {
	v, err := types.Parse(s, types.Of(types.Bool), nil)
	return OnOff(v.IsTrue()), err == nil
}

// OnOff returns the canonical form of a boolean value.
func OnOff(b bool) string {
	if b {
		return "on"
	}
	return "off"
}

// timeUnits lists the units of a timeout, largest first.
var timeUnits = []struct {
	name string
	size time.Duration
}{
	{"d", 24 * time.Hour}, {"h", time.Hour}, {"min", time.Minute}, {"s", time.Second},
	{"ms", time.Millisecond}, {"us", time.Microsecond}, {"", time.Millisecond},
}

// ParseDuration parses a timeout. As in PostgreSQL, a number without a unit is in milliseconds, and
// the maximum is MaxInt32 milliseconds.
func ParseDuration(s string) (time.Duration, bool) {
	for _, unit := range timeUnits {
		number, has := strings.CutSuffix(s, unit.name)
		n, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
		n *= float64(unit.size)
		if has && err == nil && n >= 0 && n <= math.MaxInt32*1e6 {
			return time.Duration(n).Round(time.Millisecond), true
		}
	}
	return 0, false
}

func checkDuration(s string) (string, bool) {
	d, ok := ParseDuration(s)
	for _, unit := range timeUnits {
		if d > 0 && d%unit.size == 0 {
			return strconv.Itoa(int(d/unit.size)) + unit.name, true
		}
	}
	return "0", ok
}

func checkPositiveDuration(s string) (string, bool) {
	s, ok := checkDuration(s)
	return s, ok && s != "0"
}

func checkMessageLevel(s string) (string, bool) {
	if strings.EqualFold(s, "debug") {
		return "debug2", true
	}
	return oneOf("debug5", "debug4", "debug3", "debug2", "debug1", "log", "info", "notice", "warning", "error")(s)
}

// checkWorkMem accepts an amount of memory, by default in kB, and returns it in the largest exact unit.
func checkWorkMem(s string) (string, bool) {
	units := []string{"B", "kB", "MB", "GB", "TB"}
	number := strings.TrimRight(strings.TrimSpace(s), "BkMGT")
	unit := slices.Index(units, cmp.Or(strings.TrimSpace(s)[len(number):], "kB"))
	n, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	kB := math.RoundToEven(math.Ldexp(n, 10*(unit-1)))
	if err != nil || unit < 0 || !(64 <= kB && kB <= math.MaxInt32) {
		return "", false
	}
	amount := int(kB)
	for unit = 1; amount%1024 == 0; unit++ {
		amount /= 1024
	}
	return strconv.Itoa(amount) + units[unit], true
}

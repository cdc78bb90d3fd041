package params

import (
	"regexp"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/sql/sqlerr"
	"conclave/util/text/lazy"
)

// This file tells what PostgreSQL accepts and conclave does not from what is invalid in both.

// unsupportedValues matches, by parameter, valid values that would change results.
var unsupportedValues = map[string]func() *regexp.Regexp{
	"bytea_output":    lazy.Regexp(`^escape$`),
	"client_encoding": lazy.Regexp(`^(latin|win|iso|euc|koi|sjis|shift|big5|gb|uhc|johab|mule)`),
	"DateStyle": lazy.Regexp(
		`^((iso|sql|postgres|german|ymd|dmy|mdy|us|(non)?euro(pean)?)[, ]*)+$`),
	"extra_float_digits":          lazy.Regexp(`^(0|-\d|-1[0-5])$`),
	"IntervalStyle":               lazy.Regexp(`^(postgres_verbose|sql_standard)$`),
	"search_path":                 lazy.Regexp(`information_schema|pg_temp`),
	"standard_conforming_strings": lazy.Regexp(`^(off|false|no|0)$`),
	"TimeZone":                    lazy.Regexp(`^[a-z]{3,}[-+]?[\d:]+[a-z]{3,}|^[-+]?(\d\d|1[0-5]\d|16[0-7])(\.\d*)?$`), // summer time, far offsets
}

// ErrValue returns the error for a value that p.Check has rejected.
func (p Parameter) ErrValue(value string) *sqlerr.Error {
	if valid := unsupportedValues[p.Name]; valid != nil && valid().MatchString(strings.ToLower(value)) {
		return sqlerr.Unsupported(p.Name + " = " + value).WithCode(errcode.Type)
	}
	return sqlerr.New(sqlerr.InvalidParameter, "invalid value for parameter %q: %q", p.Name, value)
}

// unsupportedNames has the starts of the names of PostgreSQL's other parameters.
var unsupportedNames = strings.Fields(`allow_ archive_ array_nulls autovacuum backslash_quote
	block_size checkpoint_ commit_ compute_query_id config_file constraint_exclusion cpu_ cursor_tuple data_ debug_
	default_statistics default_text_search default_toast effective_ enable_
	escape_string_warning force_parallel from_collapse fsync full_page geqo gin_ hash_mem hba_file
	hot_standby idle_session is_superuser jit_ join_collapse lc_ listen_addresses lo_compat log_
	maintenance_ max_ min_ parallel_ password_encryption plan_cache_mode port quote_all_identifiers
	random_page_cost restrict_ role seq_page_cost session_ shared_ ssl synchronize_seqscans
	synchronous_standby tcp_ temp_ timezone_abbreviations track_ transaction_deferrable
	transform_null_equals vacuum_ wal_ xml`)

func isUnsupported(name string) bool {
	return slices.ContainsFunc(unsupportedNames, func(start string) bool {
		return strings.HasPrefix(strings.ToLower(name), start)
	})
}

package builtin

import (
	"path"
	"slices"
	"strings"
	"sync"

	"conclave/sql/types"
)

// This file tells the functions that only PostgreSQL has from those that do not exist.

// unsupported has the starts of the names of well-known PostgreSQL functions that are not
// implemented.
var unsupported = strings.Fields(`pg_get_serial_sequence
	pg_notify pg_blocking_pids pg_export_snapshot pg_current_snapshot txid_ pg_backend_pid
	row_to_json json_ jsonb_ array_ regexp_ string_to_ justify_ date_bin make_timestamptz timeofday
	to_number to_tsvector to_tsquery width_bucket percentile_ corr covar_ regr_ bit_ uuid_generate_
	isfinite num_nulls num_nonnulls setseed trim_scale min_scale convert_ sha224 sha384 sha512
	factorial quote_nullable get_byte set_byte to_ascii gen_salt crypt digest`)

// IsUnsupported reports whether an unknown function is probably one of PostgreSQL's.
func IsUnsupported(name string) bool {
	return slices.ContainsFunc(unsupported, func(start string) bool {
		return strings.HasPrefix(name, start)
	})
}

// otherFunctions lists more of the functions in PostgreSQL's manual that are not implemented, as
// patterns of path.Match.
var otherFunctions = strings.Fields(`pg_* has_* ts_* *xml* xpath* inet_* lo_* enum_* range_*
	sinh cosh tanh asinh acosh atanh sind cosd tand cot cotd asind acosd atand atan2d scale
	normalize is_normalized unistr parse_ident convert get_bit set_bit trim_array mode rank
	dense_rank row_number percent_rank cume_dist ntile lag lead first_value last_value nth_value
	grouping overlaps isempty tsquery tsvector plainto_tsquery phraseto_tsquery websearch_to_tsquery
	setweight to_regproc to_regprocedure to_regoper to_regrole current_query getdatabaseencoding
	host masklen point box circle polygon int4range int8range numrange daterange tsrange tstzrange
	int2 int4 int8 float4 float8 numeric text varchar bpchar bool name oid time timestamp
	timestamptz interval booleq boolne texteq textcat int4pl int4mul float4send float8send
	abbrev broadcast cidr hostmask netmask network set_masklen money timetz *multirange *_subdiff
	hash* *_hash *_hash_extended *larger *smaller *_statefunc float[48]_* numeric_* int[248]inc* int8dec*
	brin_* gin_* bt*cmp xid8cmp amvalidate loread lowrite makeaclitem acl* similar_*escape textlen notlike
	row_security_active get_current_ts_config tsquery_* tsvector_* to_reg* regproc* regoper* regconfig
	regdictionary regcollation`)

// IsKnownToPostgres reports whether an unknown function is in otherFunctions.
func IsKnownToPostgres(name string) bool {
	return slices.ContainsFunc(otherFunctions, func(other string) bool {
		matches, _ := path.Match(other, name) // the patterns are valid
		return matches
	})
}

// unsupportedOverloads has the signatures that PostgreSQL has in addition to those defined here.
var unsupportedOverloads = sync.OnceValue(func() registry {
	r := registry{}
	for _, overload := range [][2]string{
		{"md5 bit_length", "bytea"}, {"~~ !~~ like_escape position btrim ltrim rtrim", "bytea bytea"},
		{"string_agg", "bytea any"}, {"substr substring", "bytea int4 [int4]"},
		{"overlay", "bytea bytea int4 [int4]"}, {"substring", "text text text"},
		{"regexp_replace", "text text text int4 [int4] [text]"},
		{"string_to_array string_to_table", "text text text"}, {"array_to_string", "array text text"},
		{"array_agg", "array"}, {"array_position", "array any int4"},
		{"generate_subscripts", "array int4 bool"}, {"gcd lcm", "numeric numeric"},
		{"to_char", "interval text"}, {"date_trunc", "text interval"},
		{"date_trunc", "text timestamptz text"}, {"timezone", "interval any"}, {"timezone", "text time"},
		{"-", "date time"}, {"+", "time date"}, {"-", "jsonb _text"}, {"- []", "jsonb int4"},
		{"+ -", "inet int8"}, {"+", "int8 inet"}, {"- & |", "inet inet"}, {"quote_literal", "any"},
	} {
		r.def(overload[0], overload[1]+" > any", nil)
	}
	return r
})

// HasUnsupportedOverload reports whether PostgreSQL would accept a call that fits no overload here.
func HasUnsupportedOverload(name string, args []types.Type) bool {
	return Choose(unsupportedOverloads()[name], args) != nil
}

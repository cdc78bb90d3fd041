//go:build unix

package difftest

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"math"
	"net"
	"net/netip"
	"testing"
	"time"
	"uuid"

	"github.com/jackc/pgx/v5"

	"conclave/repl/session"
)

// sampleArguments returns values of each Go type that a program may pass for a parameter.
func sampleArguments() []any {
	type (
		count int16
		label string
	)
	id := uuid.MustParse("0198c0de-1234-7abc-8def-0123456789ab")
	zone := time.FixedZone("", 2*60*60)
	at := time.Date(2030, time.May, 6, 0, 8, 9, 123456789, zone)
	return []any{
		nil, (*int)(nil), []byte(nil), []string(nil), sql.NullString{}, (*uuid.UUID)(nil),
		"", "1", "pen", "2024-03-04", "01:30:00", id.String(), "10.0.0.1", "{1}", "a\x00b", "\xff", label("1"), new("t"),
		0, 1, -5, 20240304, int8(1), uint8(1), count(7), int64(math.MinInt64), uint64(math.MaxUint64), new(1), time.March,
		2.0, 2.7, -0.1, 1e21, 1e-7, float32(0.1), true, false,
		[]byte{}, []byte("1"), []byte("a\x00b"), []byte("\xff"), json.RawMessage(`{"a": 1}`),
		at, &at, time.Time{}, time.Date(0, time.January, 1, 15, 4, 5, 0, time.UTC),
		90 * time.Second, -1500 * time.Nanosecond, 49 * time.Hour, new(time.Minute),
		id, &id, [16]byte(id), id[:],
		netip.MustParseAddr("10.0.0.1"), netip.MustParsePrefix("10.0.0.0/8"), net.IPv4(10, 0, 0, 1),
		[]int{1, 2}, []string{"a b", `"`}, []string{"\x00"}, map[string]int{"a": 1}, struct{ A int }{1}, make(chan int),
		sql.NullString{String: "1", Valid: true}, sql.NullInt64{Int64: 1, Valid: true},
		sql.NullTime{Time: at, Valid: true}, sql.Null[time.Duration]{V: time.Second, Valid: true},
	}
}

// isReinterpreted reports whether pgx makes a value of bytes that mean something else: it pads or cuts them to a UUID,
// and takes them for an array of numbers. ExecuteSQL refuses those.
func isReinterpreted(arg any, column string) bool {
	switch arg := arg.(type) {
	case []byte:
		return arg != nil && ((column == "UUID" && len(arg) != 16) || column == "BIGINT[]")
	case json.RawMessage:
		return column == "UUID" || column == "BIGINT[]"
	case net.IP:
		return column == "UUID"
	}
	return false
}

// rounded returns what SQL stores of a float in an integer column. pgx truncates it, and ExecuteSQL does not.
func rounded(arg any, column string) any {
	if f, isFloat := arg.(float64); isFloat && (column == "SMALLINT" || column == "BIGINT") {
		return math.RoundToEven(f)
	}
	return arg
}

// For each Go type and each type of column, ExecuteSQL stores what pgx stores through a server, or both fail.
func TestArgumentsAreConvertedAsByPgx(t *testing.T) {
	const refused = "an error"
	conn, err := pgx.Connect(t.Context(), startConclave(t))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	prompts := []*prompt{newPrompt(t, "conclave"), newPrompt(t, "postgres")}
	for i, column := range []string{
		"SMALLINT", "BIGINT", "FLOAT4", "FLOAT8", "NUMERIC", "BOOL", "TEXT", "VARCHAR(60)", "BYTEA", "JSON", "JSONB",
		"DATE", "TIME", "TIMESTAMP", "TIMESTAMPTZ", "INTERVAL", "UUID", "INET", "BIGINT[]", "TEXT[]",
	} {
		create := fmt.Sprintf("CREATE TABLE t%d (id INT PRIMARY KEY, v %s)", i, column)
		insert := fmt.Sprintf("INSERT INTO t%d VALUES ($1, $2) RETURNING coalesce(v::text, 'NULL')", i)
		mustRun(t, conn.PgConn(), create)
		for _, p := range prompts {
			p.mustRun(create)
		}
		for id, arg := range sampleArguments() {
			var want string
			serverErr := conn.QueryRow(t.Context(), insert, id, rounded(arg, column)).Scan(&want)
			if serverErr != nil || isReinterpreted(arg, column) {
				want = refused
			}
			for _, p := range prompts {
				got := refused
				r, _ := p.sessions.ExecuteSQL("", insert, id, arg)
				if r.Status == session.OK {
					got = r.Rows.Rows[0][0].S
				}
				if got != want {
					t.Errorf("%s: %T %#v as %s is %q (%v), and with pgx %q (%v)",
						p.dialect, arg, arg, column, got, r.Error, want, serverErr)
				}
			}
		}
	}
}

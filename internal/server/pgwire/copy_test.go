package pgwire

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"
)

// psycopg 3 takes each CopyData for one row, after it has removed the header from the first.
func TestBinaryCopySendsHeaderWithFirstRow(t *testing.T) {
	c := startServer(t, Config{}).connect()
	for sql, want := range map[string]string{
		"COPY accounts TO STDOUT BINARY":               "HdddcCZ",
		"COPY (SELECT 1 WHERE false) TO STDOUT BINARY": "HdcCZ",
		"COPY accounts TO STDOUT CSV HEADER":           "HdddcCZ",
	} {
		if got := c.exchange(&pgproto3.Query{String: sql}); got != want {
			t.Errorf("%s: got %s, want %s", sql, got, want)
		}
	}
}

func TestCopyForceOptions(t *testing.T) {
	c := startServer(t, Config{}).connect()
	c.script("CREATE TABLE t (a int PRIMARY KEY, b text, c text) => CREATE TABLE")
	for options, data := range map[string]string{
		"(FORMAT csv, FORCE_NOT_NULL (b), FORCE_NULL (c))": `1,,""`,
		"CSV FORCE NOT NULL b, c":                          `2,,`,
		"CSV FORCE NULL b":                                 `3,"",x`,
	} {
		_, err := c.PgConn().CopyFrom(c.ctx, strings.NewReader(data), "COPY t FROM STDIN "+options)
		if err != nil {
			t.Fatalf("%s: %v", options, err)
		}
	}
	for options, want := range map[string]string{
		"(FORMAT csv, NULL 'N', FORCE_QUOTE *)": `"1","",N "2","","" "3",N,"x" `,
		"(FORCE_QUOTE (a), FORMAT csv, HEADER)": `a,b,c "1","", "2","","" "3",,x `,
		"CSV FORCE QUOTE b, c NULL 'N'":         `1,"",N 2,"","" 3,N,"x" `,
	} {
		var out strings.Builder
		_, err := c.PgConn().CopyTo(c.ctx, &out, "COPY t TO STDOUT "+options)
		if got := strings.ReplaceAll(out.String(), "\n", " "); got != want {
			t.Errorf("%s: got %s and %v, want %s", options, got, err, want)
		}
	}
}

func TestInvalidCopy(t *testing.T) {
	startServer(t, Config{}).connect().script(`
		COPY (DELETE FROM accounts) TO STDOUT => 0A000
		COPY (DROP TABLE accounts) TO STDOUT => 42601
		SELECT count(*) FROM accounts => 2
		COPY accounts (id, id) TO STDOUT => 42701
		COPY accounts TO STDOUT (FORCE_QUOTE *) => 0A000
		COPY accounts FROM STDIN (HEADER MATCH) => 0A000
		COPY accounts TO STDOUT (QUOTE '"') => 0A000
		COPY accounts TO STDOUT (FORMAT binary, HEADER) => 0A000
		COPY accounts TO STDOUT (FORMAT csv, DELIMITER '"') => 22023
		COPY accounts TO STDOUT (FORMAT csv, FORCE_NULL (id)) => 0A000
		COPY accounts FROM STDIN (FORMAT csv, FORCE_QUOTE *) => 0A000
		COPY accounts TO STDOUT (FORMAT csv, FORCE_QUOTE (nothing)) => 42703`)
}

//go:build unix

package race

import (
	"fmt"
	"strings"
	"testing"
)

func TestRacingCreateIsNotedWithPostgres(t *testing.T) {
	startPostgres(t) // for psql
	const createTable = "CREATE TABLE IF NOT EXISTS fresh (id INT)"
	for _, c := range []struct {
		sql     string
		isNoted bool
	}{
		{createTable, true},
		{"SET client_min_messages = warning; " + createTable, true},
		{"CREATE TABLE IF NOT EXISTS fresh AS SELECT 1 AS n WHERE false", true},
		{"CREATE INDEX IF NOT EXISTS fresh ON accounts (balance)", true},
		{"CREATE SEQUENCE IF NOT EXISTS fresh", true},
		{"CREATE SCHEMA IF NOT EXISTS fresh", true},
		// These wait too, but not for a creator.
		{"CREATE TABLE IF NOT EXISTS accounts (id INT)", false},
		{"CREATE INDEX IF NOT EXISTS accounts_pkey ON accounts (balance)", false},
		{"SELECT pg_advisory_xact_lock(1); " + createTable, false},
	} {
		opts := races(fmt.Sprintf("sql 'BEGIN; %s; INSERT INTO log VALUES (1); COMMIT'", c.sql))
		opts.Strict = true
		r := race(t, quickly(opts))
		if isNoted := strings.Contains(fmt.Sprint(r.Notes), "23505"); r.Code != 0 || isNoted != c.isNoted {
			t.Errorf("%s: want a pass, and the note is %t: %+v", c.sql, c.isNoted, r)
		}
	}
}

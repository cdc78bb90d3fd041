//go:build unix

package difftest

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

// Drivers parse the messages of these SQLSTATEs, and look for these routines.
var (
	parsedStates  = strings.Fields("22001 23502 23503 23505 23514 25006 26000 42704 42P01")
	knownRoutines = strings.Fields("RevalidateCachedQuery FetchPreparedStatement transformAssignedExpr")
)

// describeError returns the fields of an error that must be those of PostgreSQL.
func describeError(e *pgconn.PgError) string {
	fields := []string{e.Code}
	add := func(name, value string) {
		if value != "" {
			fields = append(fields, name+": "+value)
		}
	}
	if slices.Contains(parsedStates, e.Code) {
		add("message", e.Message)
		add("detail", e.Detail)
	}
	if slices.Contains(knownRoutines, e.Routine) {
		add("routine", e.Routine)
	}
	if e.Position > 0 {
		add("position", fmt.Sprint(e.Position))
	}
	add("schema", e.SchemaName)
	add("table", e.TableName)
	add("column", e.ColumnName)
	add("constraint", e.ConstraintName)
	return strings.Join(fields, " | ")
}

// recordErrors runs the queries of errors/fields.sql, each of which ends with its line's semicolon.
// It uses a new database, whose name is part of conclave's stored names.
func recordErrors(t *testing.T, url string) recording {
	script, err := os.ReadFile("testdata/errors/fields.sql")
	if err != nil {
		t.Fatal(err)
	}
	mustRun(t, connect(t, url), "CREATE DATABASE shop")
	c := connect(t, url+"&dbname=shop")
	r := recording{name: "fields"}
	for text := range strings.SplitSeq(strings.TrimSpace(string(script)), ";\n") {
		if strings.Contains(text, "$1") {
			_, err = c.Prepare(t.Context(), "", text, nil)
		} else {
			err = c.Exec(t.Context(), text).Close()
		}
		mustRun(t, c, "ROLLBACK")
		var e *pgconn.PgError
		if !errors.As(err, &e) {
			r.add(text, "ok")
			continue
		}
		r.add(text, describeError(e))
		if all := fmt.Sprintln(e.Message, e.Detail, e.Hint); strings.Contains(all, "shop:") {
			t.Errorf("%s: the error has a stored name: %s", text, all)
		}
	}
	return r
}

func TestErrorFieldsOfPostgres(t *testing.T) {
	checkRecordings(t, "errors/fields.answers", recordErrors(t, startPostgres(t)))
}

func TestRecordedErrorFields(t *testing.T) {
	requireAnswers(t, recordErrors(t, startConclave(t)), readRecordings(t, "errors/fields.answers")[0])
}

package backend

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"conclave/internal/race/outcome"
)

// maxReloadedRows is the size up to which a table of PostgreSQL is read and reloaded whole after each
// run. That restores the physical order of its rows too, which a query without ORDER BY shows.
const maxReloadedRows = 1000

// The change log records the row changes of the larger tables with triggers, so that reading and
// undoing them costs in proportion to their number. It also covers the tables that those refer to,
// since these could not be truncated.

// createLog makes the log. An entry with the sign 1 is a new row version, one with -1 an old version,
// and one with 0 a TRUNCATE. There is no sequence, which would change the client's lastval(). The
// settings make a row's text the same for every client.
const createLog = `CREATE SCHEMA conclave_race;
CREATE UNLOGGED TABLE conclave_race.log (relation oid, sign int, location tid, content text);
CREATE FUNCTION conclave_race.record() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog SET DateStyle = ISO SET IntervalStyle = postgres SET TimeZone = UTC
SET extra_float_digits = 3 SET bytea_output = hex AS $$
BEGIN
  IF TG_OP = 'TRUNCATE' THEN
    INSERT INTO conclave_race.log VALUES (TG_RELID, 0);
  END IF;
  IF TG_OP IN ('UPDATE', 'DELETE') THEN
    INSERT INTO conclave_race.log VALUES (TG_RELID, -1, OLD.ctid, OLD::text);
  END IF;
  IF TG_OP IN ('UPDATE', 'INSERT') THEN
    INSERT INTO conclave_race.log VALUES (TG_RELID, 1, NEW.ctid, NEW::text);
  END IF;
  RETURN NULL;
END $$`

const createTriggers = `
CREATE TRIGGER conclave_rows AFTER INSERT OR UPDATE OR DELETE ON %[1]s
FOR EACH ROW EXECUTE FUNCTION conclave_race.record();
CREATE TRIGGER conclave_truncate AFTER TRUNCATE ON %[1]s EXECUTE FUNCTION conclave_race.record();
ALTER TABLE %[1]s ENABLE ALWAYS TRIGGER conclave_rows, ENABLE ALWAYS TRIGGER conclave_truncate;
ANALYZE %[1]s`

// intactQuery returns the tables whose triggers are as the transaction of createLog has left them.
const intactQuery = `SELECT tgrelid FROM pg_catalog.pg_trigger t JOIN pg_catalog.pg_proc p ON p.oid = tgfoid
WHERE p.oid = 'conclave_race.record'::regproc AND t.xmin = p.xmin GROUP BY 1 HAVING count(*) = 2`

// startLog chooses the tables, and creates the log and the triggers.
func (u *upstream) startLog(ctx context.Context, b *Backend) error {
	for _, t := range b.initial.tables {
		if len(b.Initial[t.Name].Rows) > maxReloadedRows && !t.isMaterialized() {
			u.logged = append(u.logged, t)
		}
	}
	if u.logged == nil {
		return nil
	}
	u.logged = closure(u.logged, func(t *table) []*table { return t.parents })
	statements := []string{createLog}
	for _, t := range u.logged {
		statements = append(statements, fmt.Sprintf(createTriggers, t.quoted))
	}
	return b.exec(ctx, statements...)
}

// netQuery returns the versions that a run has added to a table (n = 1), or removed from it (n = -1).
func netQuery(t *table) string {
	return fmt.Sprintf(`SELECT sum(sign) AS n, location, content::%s AS r FROM conclave_race.log
WHERE relation = %s GROUP BY location, content HAVING sum(sign) <> 0 OFFSET 0`, t.quoted, t.oid)
}

// changes returns the changes of the logged tables, by name. It leaves out those that were truncated,
// and those whose triggers a command has ever disabled or dropped.
func (u *upstream) changes(ctx context.Context, b *Backend) (map[string]outcome.Change, error) {
	if u.logged == nil {
		return nil, nil
	}
	results, err := b.query(ctx, "SELECT relation, bool_or(sign = 0) FROM conclave_race.log GROUP BY 1;"+intactQuery)
	if err != nil {
		return nil, err
	}
	changes := map[string]outcome.Change{}
	for _, t := range u.logged {
		isOfTable := func(row outcome.Row) bool { return row[0] == t.oid }
		switch i := slices.IndexFunc(results[0], isOfTable); {
		case !slices.ContainsFunc(results[1], isOfTable):
		case i < 0:
			changes[t.Name] = outcome.Change{Table: &t.Table}
		case results[0][i][1] != "t":
			versions, err := b.query(ctx, "SELECT n, (r).* FROM ("+netQuery(t)+") net ORDER BY r::text")
			if err != nil {
				return nil, err
			}
			bySign := map[string][]outcome.Row{}
			for _, row := range versions[0] {
				bySign[row[0]] = append(bySign[row[0]], row[1:])
			}
			changes[t.Name] = outcome.Diff(&t.Table, bySign["-1"], bySign["1"])
		}
	}
	return changes, nil
}

// undoLogged returns one statement that undoes the logged changes of some tables, so that foreign keys
// are checked when all are back. A row that has kept its key is updated, because deleting it could
// cascade. Each step counts the rows of the previous one, which makes them run in order.
func undoLogged(tables []*table) string {
	var steps []string
	for _, t := range tables {
		sameKey, assignments := []string{fmt.Sprint(t.Key != nil)}, []string(nil)
		for i, c := range t.Columns {
			if name := quoteName(c.Name); slices.Contains(t.Key, i) {
				sameKey = append(sameKey, fmt.Sprintf("t.%[1]s = (old.r).%[1]s", name))
			} else if slices.Contains(t.updatable, name) {
				assignments = append(assignments, fmt.Sprintf("%[1]s = (old.r).%[1]s", name))
			}
		}
		update := "SELECT FROM deleted{oid}"
		if assignments != nil {
			update = "UPDATE {table} t SET " + strings.Join(assignments, ", ") + ` FROM net{oid} old
  WHERE {isOld} AND (SELECT count(*) FROM deleted{oid}) >= 0 RETURNING 1`
		}
		steps = append(steps, strings.NewReplacer(
			"{oid}", t.oid, "{table}", t.only(), "{isOld}", "old.n < 0 AND "+strings.Join(sameKey, " AND "),
		).Replace(`net{oid} AS (`+netQuery(t)+`),
deleted{oid} AS (DELETE FROM {table} t
  WHERE ctid = ANY (ARRAY(SELECT location FROM net{oid} WHERE n > 0))
  AND NOT EXISTS (SELECT FROM net{oid} old WHERE {isOld}) RETURNING 1),
updated{oid} AS (`+update+`),
inserted{oid} AS (INSERT INTO `+t.quoted+` (`+strings.Join(t.stored, ", ")+`) OVERRIDING SYSTEM VALUE
  SELECT (old.r).`+strings.Join(t.stored, ", (old.r).")+` FROM net{oid} old WHERE old.n < 0
  AND NOT EXISTS (SELECT FROM {table} t WHERE {isOld}) AND (SELECT count(*) FROM updated{oid}) >= 0)`))
	}
	return "WITH " + strings.Join(steps, ",\n") + " SELECT"
}

package fault

import (
	"fmt"
	"strings"
	"testing"

	"conclave/explain/verdict"
	"conclave/sql/types"
)

// The harness reports no rows, as an upstream server does.
func TestRepeatedArithmetic(t *testing.T) {
	set := func(assignments string) string { return "UPDATE t SET " + assignments + " WHERE id = 1" }
	const total = "(SELECT coalesce(sum(x), 0) FROM queue)"
	const rateLimit = "n = CASE WHEN seen < now() - interval '1 minute' THEN 1 ELSE n + 1 END, seen = "
	args := []types.Value{types.OfInt(30), types.OfInt(0), {}}
	for want, scripts := range map[verdict.Verdict][]string{
		verdict.Fail: {set("n = n - 30"), set("n = n - fee, m = m + 1"), set(`times = times || '{"12:30"}'`)},
		verdict.None: {
			set("n = n - 30 - 1"), set("n = n - fee"), set("n = n - $1 * $1"), set("n = greatest(n - 30, 0)"),
			set("n = round(n * 1.05, 2)"), set("n = n ^ 2"), set("n = n - 0"), set("n = (SELECT n - 30)"),
			set("s = s || ',' || 'x'"), set("s = coalesce(s, '') || ',' || $1"), set("s = concat_ws(',', s, 'x')"),
			set("n = n - (SELECT price FROM items WHERE id = 1)"),
			set("n = CASE WHEN n IS NOT NULL THEN n ELSE 0 END - 30"),
			set("n = jsonb_set(n, '{k}', to_jsonb((n->>'k')::int + 1))"),
			"INSERT INTO t VALUES (1, 5) ON CONFLICT (id) DO UPDATE SET n = t.n + excluded.n",
			"INSERT INTO t VALUES (1, 'x') ON CONFLICT (id) DO UPDATE SET s = t.s || excluded.s",
			set("s = s || note"), set("s = note || s"), set("s = s || '' || 'x'"), set("s = s || to_char(n, '99')"),
			"WITH w AS (" + set("n = n - 30") + ") SELECT 1",
			// The emptied input makes the column NULL.
			set("n = n + (SELECT sum(x) FROM queue)") + "; DELETE FROM queue WHERE id > 0",
			set("n = n + pending, pending = NULL"), set("n = n + pending, pending = $3"),
			// The first attempt changes an input, but does not empty it.
			set("n = n - fee, fee = 1"), set("n = n - fee, fee = $1"), set("n = n - fee, other = 0"),
			set("n = n - fee") + "; UPDATE t SET fee = 0 WHERE id = 2",
			set("n = n - fee") + "; UPDATE u SET fee = 0",
			set("n = t.n - fee") + "; DELETE FROM t WHERE id = 2",
			set("n = n + "+total) + "; DELETE FROM other WHERE id = 1",
			set("n = CASE WHEN n >= 30 THEN n - 30 ELSE n END"),
			set("n = CASE WHEN due THEN n - fee ELSE n END, fee = 1"),
			// The column that the CASE tests gets a time, or no constant.
			set(rateLimit + "now()"), set(rateLimit + "'2030-01-01 10:00:00+00'"), set(rateLimit + "'2030-01-01'::date"),
			set(rateLimit + "'now'"), set(rateLimit + "other"),
			// An operand contains an object, but is none.
			set("doc = doc || jsonb_build_array(jsonb_build_object('a', 1))"), set(`doc = doc || '{"a": 1}' || '[1]'`),
			// Each attempt fills the input before it empties it.
			set("fee = 30") + "; " + set("n = n - fee, fee = 0"),
			"INSERT INTO queue VALUES (1); " + set("n = n + "+total) + "; DELETE FROM queue WHERE id = 1",
		},
		verdict.Pass: {
			set("n = greatest(n, now() - $1)"), set("n = COALESCE(n, -1)"), set("n = n - 'key'"), set("n = fee * 2"),
			set("n = CASE WHEN n < now() - interval '1 hour' THEN now() ELSE n END"),
			set("n = (SELECT sum(n * price) FROM items)"),
			set(`doc = doc || '{"a": 1}' || jsonb_build_object('b', 2)`), set("s = first || ' ' || last"),
			set(`doc = coalesce(doc, '{}') || CAST('{"a": 1}' AS jsonb)`), set(`doc = '{"a": 1}' || doc`), set("s = s || ''"),
			`INSERT INTO t (id, doc) VALUES (1, '{"a": 1}') ON CONFLICT (id) DO UPDATE SET doc = t.doc || excluded.doc`,
			set("n = n + (SELECT count(*) FROM queue)") + "; DELETE FROM queue WHERE id > 0",
			set("n = n + pending, pending = 0"), set("n = n + pending, pending = $2"),
			set("n = n + coalesce(t.pending, 0), pending = $3"), set("n = n + pending, pending = '0.00'::numeric"),
			set("n = n + coalesce(pending, 0)") + "; " + set("pending = NULL"),
			set("n = n + "+total) + "; DELETE FROM queue WHERE id > 0",
			set("n = n + "+total) + "; UPDATE queue SET x = 0",
			set("n = n + (SELECT n FROM t WHERE id = 2)") + "; UPDATE t SET n = 0 WHERE id = 2",
			"UPDATE t SET n = n + q.x FROM queue q WHERE t.id = 1; UPDATE queue SET x = 0",
			"WITH gone AS (DELETE FROM queue RETURNING x) " +
				set("n = n + (SELECT coalesce(sum(x), 0) FROM gone)"),
			set("n = CASE WHEN paid THEN n ELSE n - 30 END, paid = true"),
			set("n = CASE WHEN due IS NULL THEN n ELSE n - 30 END, due = NULL"),
			set("n = CASE WHEN request = $1 THEN n ELSE n - 30 END, request = $1"),
			set(`doc = jsonb_set(doc, '{a}', doc->'a' || '{"b": 1}')`), set(`doc = (doc - 'a') || jsonb_build_object('b', 2)`),
			set("n = n - CASE state WHEN 'new' THEN 30 ELSE 0 END, state = 'done'"),
		},
	} {
		for _, script := range scripts {
			h := newHarness(t, "unknown-committed")
			for range 2 {
				txn := h.begin()
				logScript(txn, script, args)
				txn.AtCommit(false)
				txn.End(Committed)
			}
			if got := h.Report(); got.Verdict != want {
				t.Errorf("%s: want the exit code %d, got:%s", script, want.ExitCode(), got.Warnings)
			}
		}
	}
}

// logScript logs statements, separated by semicolons, each of which has changed a row.
func logScript(txn *Txn, script string, args []types.Value) {
	for text := range strings.SplitSeq(script, "; ") {
		txn.Log(Statement{Text: text, Args: args, Effect: Write, Rows: 1})
	}
}

func TestReportWithoutAVerdict(t *testing.T) {
	h := newHarness(t, "unknown-committed")
	for i := range 4 {
		update := fmt.Sprint("UPDATE t SET n = n - fee WHERE id = ", i)
		if i > 0 {
			h.command("FAULT unknown-committed")
		}
		h.run(update)
		h.run(update)
	}
	wantParts(t, h.Report().Warnings, "no verdict: T1 committed", "T2 looks like its retry, and repeats arithmetic on t.n.",
		"conclave race --only faults", "pass --ignore t.n.", "and 1 more commit without a verdict", "!possible duplicate")
}

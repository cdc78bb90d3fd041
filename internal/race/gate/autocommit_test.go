package gate

import "testing"

func TestStatementsThatReadUnlockedRows(t *testing.T) {
	catalog := Catalog{
		Keys:     map[string][][]string{"t": {{"id"}, {"a", "b"}}, "u": nil, "checked": nil},
		Indirect: map[string]bool{"writer": true, "reader": true, "batch": true}, Writers: map[string]bool{"writer": true},
		Triggered: map[string]bool{"checked": true}, Committers: map[string]bool{"batch": true},
	}
	splitQuery("CREATE TABLE IF NOT EXISTS public.new (n int)")[0].noteNewTable(catalog)
	for want, statements := range map[bool][]string{
		true: {
			"UPDATE t SET n = 1 WHERE id = 1 AND (SELECT count(*) FROM t) > 1",
			"INSERT INTO t SELECT 1 WHERE NOT EXISTS (SELECT FROM t FOR UPDATE)",
			`INSERT INTO u VALUES ((SELECT max(n) FROM "public"."new"))`,
			"UPDATE t SET n = 1 FROM unnest($1) v, u WHERE id = v", "DELETE FROM t USING u WHERE id = 1",
			"WITH w AS (UPDATE t SET n = 1 WHERE id IN (SELECT id FROM u) RETURNING id) TABLE w",
			"UPDATE t SET n = 1 WHERE id = (SELECT id FROM t JOIN u ON true FOR UPDATE OF t SKIP LOCKED)",
			"MERGE INTO t USING (VALUES (1)) v ON id = 1 WHEN NOT MATCHED THEN INSERT VALUES (1)",
			"UPDATE t SET n = 1 WHERE n = 0 AND a = 1 RETURNING id",
			"SELECT writer()", "UPDATE t SET n = reader() WHERE id = 1", "INSERT INTO checked VALUES (1)",
			"CALL writer()", "DO $$ BEGIN INSERT INTO t SELECT max(committed) FROM t; END $$",
		},
		false: {
			"UPDATE t SET n = n + 1 WHERE id = 1 AND n > 0", "UPDATE t SET n = 1 WHERE n = 0 AND a = 1 AND b = 2",
			"UPDATE t SET n = 1, u = 2 WHERE a = 1", "UPDATE t SET n = extract(year FROM now())",
			"DELETE FROM ONLY t WHERE n = 1", "INSERT INTO t (id, u) VALUES (1, 2) ON CONFLICT (id) DO UPDATE SET u = 1",
			"INSERT INTO t SELECT * FROM unnest('t')",
			"UPDATE t SET n = 1 WHERE id = (SELECT id FROM t WHERE n = 0 LIMIT 1 FOR UPDATE SKIP LOCKED)",
			"WITH j AS (SELECT id FROM t FOR UPDATE SKIP LOCKED) UPDATE t SET n = 1 FROM j WHERE t.id = j.id",
			"SELECT reader()", "SELECT * FROM t, checked FOR UPDATE", "CALL batch(reader())", "CALL unknown()",
			"DO $$ BEGIN DELETE FROM t; Commit; END $$", "DO 'BEGIN CALL batch(); END'",
		},
	} {
		for _, sql := range statements {
			if splitQuery(sql)[0].readsUnlocked(catalog) != want {
				t.Errorf("%s: want %t", sql, want)
			}
		}
	}
}

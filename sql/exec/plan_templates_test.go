package exec_test

// These templates are for the small tables of plannedTables, which have more types and kinds of index.
// {ifc} stands for a condition on c, and {kc} for a sort key of it. A query that needs the primary
// key of c for its GROUP BY names the table itself.
const (
	typedConditions = "[c.f|NOT c.f|c.f IS NULL|c.u = 21|c.u IN (7, 21, NULL)|c.u > 90|c.x = 1|3 = c.x|" +
		"c.x IN (1, 3)|(c.x = 1 OR c.x = 4)|(c.x = 1 OR c.y = 1)|(c.x = 1 OR c.id + 0 = 2)|c.x + 1 = 2|" +
		"c.x = c.y|c.x IN (1, c.y)|c.x <> 1|4 < c.x|c.y < c.x|c.x > NULL|c.x IS NULL|" +
		"c.x = ANY ('{0,4}')|c.x > ANY ('{3,4}')|c.x = ANY (c.r)|c.y = 1|c.y IN (0, 3)|c.y >= 3|" +
		"c.id <= 5|c.id = 7|c.id IN (9, 3)|7 IN (c.id, c.u)|c.id > 9223372036854775807|c.t = 'p'|" +
		"c.t > 'p'|c.t < 'p q'|c.t LIKE 'p\\_%'|c.t LIKE 'p %'|c.t LIKE '%q'|c.t ILIKE 'p'|'p' LIKE c.t|" +
		"c.t LIKE c.t|c.j > '3'|c.j = '3'|(c.j > '3' OR c.j = '3')|c.h LIKE '3 %'|c.h = '3'|c.m = 1.5|" +
		"c.m > 2|c.m < 1|c.r = '{3}'|c.r > '{9}'|c.x IN (SELECT v FROM {d} d WHERE p = 1 " +
		"AND q < 2)|c.x IN (SELECT v FROM {d} d WHERE p = c.y AND q = 1)|(c.x > 3 OR c.x = 3 " +
		"AND c.id > 40)|(c.id > 9 AND c.x = 1 OR c.x < 1)|(c.x >= 4 OR c.x < 1)]"
	typedKey = "[c.id|c.u|c.x|c.x|c.y|c.y|c.t|c.h|c.m|c.r|c.j|c.f|-c.id] [||DESC] [|||NULLS FIRST|" +
		"NULLS LAST]"

	// This condition is always true, but the planner may not move it.
	volatile = "random() < 2"
)

var typedQueries = []string{
	// The choice of an index.
	"SELECT id FROM {c} c WHERE {ifc}",
	"SELECT id, 1 FROM {c} c WHERE {ifc} [|LIMIT 2]",
	"SELECT id, 2 FROM {c} c WHERE {ifc} [|FOR UPDATE]",
	"SELECT id FROM {c} c WHERE {ifc} AND {ifc}",
	"SELECT id FROM {c} c WHERE {ifc} OR {ifc} [|AND {ifc}]",
	"SELECT id FROM {c} c WHERE c.[x = 1|x IN (1, 3)|y = 1|y IN (0, 1)] AND {ifc} [|LIMIT 2]",
	"SELECT id FROM {c} c WHERE [x = ANY ('{1,3}')|x IN (1, 3)|x = 1] AND [y = ANY ('{1,3}')|" +
		"y IN (1, 3)|y = 1|y > 1]",
	"SELECT id FROM {c} c WHERE y = 1 AND t [=|<|<=|>|>=|LIKE] ['p'|'p q'|'p/'|NULL]",
	"SELECT id FROM {c} c WHERE [x|id] [=|>] [3|floor(random())::int + 3|(SELECT min(v) + 3 " +
		"FROM {d} d)] [|OR u = (SELECT 7 + min(v) FROM {d} d)]",
	"SELECT p, q FROM {d} d WHERE [p = 1|p IN (2, 1)|p > 1|v = 2] AND [q = 1|q IN (2, 1)|q > 6|v < 3] " +
		"[|LIMIT 2] [|FOR UPDATE]",
	"SELECT name, id FROM {b} b WHERE name [=|>|<=] 'x' AND [id < 20|a < 9|true] [|LIMIT 3]",
	"SELECT * FROM {e} e WHERE [v = 1|v > 2|id = 3|id > 15|z = 1] [|ORDER BY [v|id] [|DESC]] LIMIT 2 " +
		"[|FOR UPDATE SKIP LOCKED]",

	// Order and LIMIT.
	"SELECT id FROM {c} c ORDER BY {kc} LIMIT [1|30]",
	"SELECT id FROM {c} c ORDER BY {kc}, {kc} LIMIT [3|30]",
	"SELECT id FROM {c} c WHERE {ifc} ORDER BY {kc} [|, {kc}] LIMIT 3",
	"SELECT id FROM {c} c WHERE {ifc} ORDER BY [x|y|id] [|DESC] [|, [y|t|id]] LIMIT 3 " +
		"[|FOR UPDATE SKIP LOCKED]",
	"SELECT id FROM {c} c ORDER BY [x, y|x DESC, y DESC|y, t|y, t NULLS FIRST|y DESC, t DESC|x, y, id|" +
		"x, y, id, u|x, y DESC] LIMIT 9",
	"SELECT id FROM {c} c WHERE [x = 1|x IN (1, 3)|y IN (1, 2)] ORDER BY [x|y|t|x, y|y, t|y, -id|" +
		"y DESC, id DESC] LIMIT 5",
	"SELECT id FROM {c} c WHERE [x|y|id|t] [IS NULL|IS NOT NULL] ORDER BY {kc} LIMIT 5",
	"SELECT id FROM {c} c WHERE (x [>|>=|<] 3 OR [x = 3 AND id > 40|id > 40 AND x = 3|x = 3.0|y = 3|" +
		"x > 4]) ORDER BY x [|DESC], y LIMIT 2",
	"SELECT id FROM {c} c WHERE [true|id > 70|id IN (4, 2, 9)|x = 1] [|ORDER BY id] " +
		"LIMIT [0|2|floor(random())::int + 2|NULL] [|OFFSET [1|floor(random())::int]] [|FOR UPDATE]",
	"SELECT p, q FROM {d} d [|WHERE p = 1|WHERE p IN (1, 2)] ORDER BY [p|q|v|p, q|p, v|p, q, v|p DESC|" +
		"p DESC, q DESC|q DESC] LIMIT 3",
	"SELECT DISTINCT [x|y|id|t] FROM {c} c [|WHERE {ifc}] [|ORDER BY 1 [|DESC]] [|LIMIT 2]",
	"SELECT [x|y|id|x + 1] g, count(*) FROM {c} c [|WHERE {ifc}] GROUP BY g [|, f] ORDER BY [1|1 DESC|" +
		"2, 1|1, 2] [|LIMIT 2|LIMIT 2]",
	"SELECT [min|max|count]([id|x|m|t|r|x + 0]) [|FILTER (WHERE f)] [|, max(u)] FROM {c} c " +
		"[|WHERE {ifc}|WHERE " + volatile + "]",
	"SELECT max([id|x]) [|, generate_series(1, 2)] FROM {c} c [|GROUP BY y]",
	"SELECT id, generate_series(1, y) g FROM {c} c [|WHERE x = 1] ORDER BY [id|x|g DESC] LIMIT 4",
	"SELECT id, " + volatile + " v, x + 1 w FROM {c} c ORDER BY [id|w|v, w] LIMIT 2 [|OFFSET 2] " +
		"[|FOR UPDATE]",
	"SELECT (SELECT [x|id] FROM {d} d WHERE q = c.id) FROM {c} c WHERE id > 9 ORDER BY [1|u] LIMIT 2",
	"SELECT id FROM {b} b [|WHERE a = 9|WHERE a < 9] ORDER BY [a, name|a, name, id|a DESC, name DESC|" +
		"name, id|name, a] LIMIT 5",
	"SELECT id FROM {c} c [|WHERE y > 0] ORDER BY [y, t|t, y|t DESC, id|y DESC, t DESC NULLS LAST] " +
		"LIMIT [9|50]",
	"SELECT id, count(*) FROM c GROUP BY id ORDER BY [id|x|y DESC], 1 LIMIT 3",
	"SELECT id, count(*) FROM c GROUP BY id ORDER BY [id|u|u DESC] LIMIT 1",
	"SELECT count(*) FROM {c} c WHERE [x|u] IN (SELECT generate_series(1, [63|64|70])) " +
		"AND [y = 1|id < 70|t = 'p']",
	"SELECT id FROM {c} c WHERE [x > 3 OR x = 3::bigint|m > 2 OR m = 2.0|r > '{9}' OR r = '{9}'|" +
		"j > '3' OR j = '3'|x > 3 AND f OR x >= 5|x < 1 OR x > 4] ORDER BY [x|m|r|j], id LIMIT 3",
	"SELECT [1|max(id)|max(x) + 1] FROM {c} c [|WHERE starts_with(t, 'p')|WHERE f = (1 = ANY ('{1}'))|" +
		"WHERE f = (1 = ANY ('{2}'))|WHERE t ~ 'q'] HAVING true",
	"SELECT generate_series(1, generate_series(1, y)) FROM {c} c WHERE id < 4 [|LIMIT 4]",

	// Joins. A subquery in a condition halts the run at any point of a join.
	"SELECT count(*), sum(e.id), sum(d.q) FROM {e} e [|LEFT|FULL] JOIN {d} d ON " +
		"[e.v + 0|(SELECT x FROM c WHERE id = e.id)] = [d.v + 0|(SELECT y FROM c WHERE id = d.q)] " +
		"[|AND (SELECT f FROM c WHERE id = e.id + d.p)]",
	"SELECT count(*), sum(d.q) FROM (SELECT * FROM {e} e WHERE id < [0|3]) e FULL JOIN {d} d " +
		"ON e.v = [d.v|(SELECT y FROM c WHERE id = d.q)]",
	"SELECT count(*) FROM (SELECT FROM [{e} e, {d} d, {c} c|{e} e, {d} d, (SELECT * FROM {c} c) c|" +
		"(SELECT * FROM {c} c WHERE x > 0) c, {d} d, {e} e] WHERE c.x > 0 AND d.v = c.id AND e.id = d.q LIMIT 2) l",
	"SELECT c.id, q FROM {c} c [|LEFT|FULL] JOIN {d} d ON [c.id = d.v|d.v = c.u|c.x = d.p AND c.y = d.q|" +
		"c.id + 0 = d.v|c.id < d.v|c.id BETWEEN d.v AND d.q|c.id > d.p + 70|c.id + d.q = 9|c.id = d.v + " +
		"c.y|d.p + c.x = d.q|d.v = c.id + floor(random())] [|WHERE [d.p = 1|d.q = 1|d.p = 1 AND d.q = 2]]",
	"SELECT c.id, q FROM {c} c, {d} d WHERE c.id = d.v AND [true|c.id = 2|c.x = 1|" +
		"c.id + 0 > 3|" + volatile + "] AND [true|d.p = 1|d.q = 1|d.p = 1 AND d.q = 2] [|ORDER BY [c.id|" +
		"d.v|d.p|d.q], 1, 2] [|LIMIT 2]",
	"SELECT [count(*)|sum(q)|sum(q / 3::float)|string_agg(q::text, '')] FROM {c} c JOIN {d} d " +
		"ON c.[id|x] = d.v WHERE d.[p|q] = 1 [|LIMIT 1]",
	"SELECT c.id, p, q FROM {c} c [|LEFT] JOIN {d} d ON d.v = c.[id|u] [|WHERE c.x = 1] ORDER BY [d.v|" +
		"d.p|d.q|-d.v|c.x] [|DESC], 1, 2, 3 LIMIT 2",
	"SELECT c.id, g FROM {c} c, [generate_series(1, 3)|generate_series(c.y, 2)|LATERAL (SELECT c.y)|" +
		"(SELECT 3 WHERE " + volatile + ")] g (g) WHERE c.[id|x] = g [|AND c.y = 3]",
	"SELECT count(*), sum(c.id + d.q) FROM [{c} c, {d} d, {b} b|{b} b, {c} c, {d} d|{d} d, {b} b, {c} " +
		"c] WHERE c.[id|x] = d.v AND b.[a|id] = [c.u|d.q|d.q + c.y] [|AND [c.id = 3|d.p = 1|b.a = 9|" +
		"d.p = 1 AND d.q = 2|" + volatile + "]]",
	"SELECT count(*), sum(c.id) FROM {d} d, {d} f, {c} c, LATERAL (SELECT c.y + 1 l) l WHERE d.q = 1 " +
		"AND f.[p|v] = [l|d.v|d.p + l] AND c.[id|u] = [d.v|f.v|d.v + f.q]",
	"SELECT c.id, q FROM {c} c LEFT JOIN {d} d ON d.v = c.id [|AND c.f|AND d.p = 1|" +
		"AND " + volatile + "] WHERE [c.x = 1|d.p = 1|d.p IN (1, 2)|1 IN (d.p, c.y)|d.p IS NULL|" +
		"c.y = d.p|" + volatile + "] [|LIMIT 3]",
	"SELECT c.id, v FROM [{c} c|(SELECT * FROM {c} c) c|{c} c JOIN {b} b USING (id)] " +
		"JOIN [{d} d|(SELECT * FROM {d} d) d] ON d.v = [c.id|c.id + 0|c.x] ORDER BY [d.v|d.q], 1, d.p, " +
		"d.q LIMIT 2",
	"SELECT count(*) FROM (SELECT FROM [{c} c|(SELECT * FROM {c} c [|ORDER BY u]) c] [JOIN|" +
		"LEFT JOIN] {d} d ON d.v = c.id WHERE [c.x > 0|c.x > 0 AND d.p = 1|d.v > 1] LIMIT 2) l",
	"SELECT EXISTS (SELECT FROM {c} c JOIN {d} d ON d.v = c.id WHERE [d.p = 1|d.q = 1|d.p = 1 " +
		"AND d.q = 2|c.x = 1] [|FOR UPDATE])",
	"SELECT count(*) FROM {c} c JOIN {d} d ON [c.id = d.q|c.id > d.q|c.u < d.v|c.id BETWEEN d.p AND d.q|" +
		"c.id = d.q AND c.x < d.v|c.x = 1 AND c.y > d.v|c.id = ANY (ARRAY(SELECT d.q))|d.v = ANY (c.r)|" +
		"c.id + floor(random()) = d.q] [|AND d.p = 1|AND d.v + 0 = 2] [|AND c.id + 0 > 1]",
	"SELECT b.id FROM {b} b [|WHERE a > 0] ORDER BY a [|DESC] [|NULLS FIRST] LIMIT 9",

	// Subqueries.
	"WITH w AS (SELECT id FROM {c} c FOR UPDATE) SELECT (SELECT [min(id) FROM w|id FROM w LIMIT 1]) " +
		"[|WHERE false] UNION ALL SELECT (SELECT [min(id) FROM w|id FROM w LIMIT 1]) [|WHERE false]",
	"SELECT id FROM {c} c WHERE EXISTS (SELECT FROM {d} d WHERE p = 1 AND [|c.x = c.y AND] d.v = c.id " +
		"[|AND q < (SELECT 9)|AND EXISTS (SELECT 1)|AND " + volatile + "])",
	"SELECT id FROM (SELECT id, x FROM {c} c [|WHERE id > 3] [|ORDER BY [u|id]] [|FOR UPDATE]) s " +
		"[|WHERE x = id + 0|WHERE x IN (1, id - 3)] [|ORDER BY x, id] [|LIMIT 2]",
	"SELECT id FROM {c} c WHERE x = [1|(SELECT v FROM d WHERE p = 0 AND q = 1)] AND u > [9|(SELECT max(v) FROM e)]",
	"SELECT id FROM {c} c WHERE EXISTS (SELECT FROM {d} d WHERE p = 1 AND [c.f|c.id IN (d.v, d.q)|" +
		"c.id = ANY (c.r)|c.id + 0 = d.v|c.y = c.x|c.id <> d.v] [|AND d.v = c.id])",
	"SELECT id FROM {e} e WHERE EXISTS (SELECT FROM {d} d WHERE p = 1 AND d.v = e.[z|v|id])",
	"SELECT [EXISTS (SELECT|(SELECT count(*)] FROM {c} c WHERE EXISTS (SELECT FROM {d} d WHERE p = 1 " +
		"[|AND d.q = e.id] AND d.v = c.id)) FROM {e} e WHERE id < 4",
	"SELECT sum((SELECT id FROM {c} c WHERE [m + 0 = 1|h = '3'|t = 'p'] AND [x|u] = d.v [|AND y = d.p] " +
		"ORDER BY [id|u DESC] LIMIT 1)) FROM {d} d",
	"SELECT * FROM (SELECT id, x, count(*) n FROM c GROUP BY id [|, x] {o}) g WHERE [x = 1|id = 7|n = 1 " +
		"AND id < 3]",
	"SELECT (WITH w AS (SELECT id, x FROM {c} c {o}) SELECT count(*) FROM w WHERE [w.x = d.v|w.id = 3 " +
		"AND d.p = 1]) FROM {d} d WHERE q = 1",
	"SELECT (SELECT [max(id) + max(x)|min(id)|max(c.id + d.q)] FROM {c} c WHERE [x IN (d.v, 1) OR u = " +
		"d.q|y = 1]) FROM {d} d WHERE q < 3",
	"SELECT id FROM {c} c WHERE id < 9 + 0 * y AND EXISTS (SELECT [1 WHERE c.f|FROM {d} d " +
		"WHERE d.v = c.id AND p = 1 [|AND q = 2]]) [|ORDER BY x, id] [|LIMIT 1]",
	"SELECT [count(*)|min(id)] FROM (SELECT id FROM (SELECT id, x FROM {c} c WHERE id < 9 FOR UPDATE) l " +
		"[|WHERE x + 0 = 1] [|ORDER BY x] [|LIMIT 2]) s",
	"SELECT id FROM (SELECT id FROM {c} c WHERE [id = 3|id IN (3, 4)|id > 3] FOR UPDATE [|SKIP LOCKED]) " +
		"s [|LIMIT 1]",
	"SELECT * FROM (SELECT [id|x] FROM (SELECT id, x FROM {c} c [|ORDER BY u] FOR UPDATE) l " +
		"[|ORDER BY 1|GROUP BY 1] [|LIMIT 9]) s LIMIT 1",
	"SELECT id FROM {c} c WHERE [true|true|x = 1] AND EXISTS (SELECT FROM {d} d WHERE [d.v = c.id|" +
		"c.u = d.v|d.v = c.y + 0|d.v > c.id|d.q = c.m|c.x = c.y AND d.v = c.id] AND [p = 1|p = 1 " +
		"AND q = 2|q = 1|p > 2|p = (SELECT 1)]) [|LIMIT 1]",
	"SELECT id FROM {c} c WHERE EXISTS (SELECT [|count(*)] FROM [{d} d|{d} d|(VALUES (1, 2)) d (p, v)] " +
		"WHERE d.v = c.id AND p = 1 [|AND " + volatile + "])",
	"SELECT EXISTS (SELECT FROM {c} c [|, {d} d] WHERE [x > 1|y = 1|{ifc}] [|AND u > 9] " +
		"[|ORDER BY u] [|OFFSET 1] [|FOR UPDATE])",
	"SELECT EXISTS (SELECT FROM {c} c WHERE c.id [=|IN] (SELECT 1) OR EXISTS (SELECT FROM {d} d " +
		"WHERE d.v = c.id AND p = 1 [|AND q = 2]))",
	"SELECT * FROM (SELECT id, x, y + 1 z FROM {c} c [{o}|ORDER BY x {o}|LIMIT 50|OFFSET 1|" +
		"WHERE " + volatile + " {o}]) s WHERE [x = 1|x IN (1, 3)|z = 1|x = id|x = z|x IS NULL|" +
		"id = 1 + 1] [|LIMIT 2]",
	"SELECT id FROM (SELECT id, x FROM {c} c [|WHERE id > 3|WHERE id = 3] [|ORDER BY [id|x|u DESC]] " +
		"[|FOR UPDATE]) s [|ORDER BY x|GROUP BY id] LIMIT 2",
	"WITH w AS (SELECT id, x FROM {c} c [|ORDER BY u] [|FOR UPDATE]) SELECT [w.id|count(*)] FROM w " +
		"[|JOIN w v USING (id)] [|WHERE w.x = 1] [|LIMIT 2]",
	"SELECT id FROM {c} c WHERE id < 3 [UNION ALL|UNION|EXCEPT] SELECT v FROM {d} d WHERE p = 1 [|LIMIT 3]",
	"SELECT sum((SELECT count(*) FROM {c} c WHERE [x = d.v|x + 0 = d.v|m = 1 AND u + 0 = d.v|f " +
		"AND c.h::int = d.v|id > d.q|id = d.q|id BETWEEN d.q AND 30|(x = d.v OR u = d.q)|(x = d.v OR u " +
		"> d.q)|x = d.v AND y = d.p|x IN (d.v, d.q)])) FROM {d} d",
	"SELECT sum((SELECT id FROM {c} c WHERE [x = d.v|y = d.p|u > d.q|y = 1 AND m = d.v] " +
		"[|ORDER BY {kc}, id] LIMIT 1 [|FOR UPDATE])) FROM {d} d",
}

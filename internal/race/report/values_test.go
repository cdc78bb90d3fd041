package report

import (
	"strings"
	"testing"
)

func TestLongStatementsKeepDecisiveValues(t *testing.T) {
	const insert = `INSERT INTO "t" ("id","a","b","c","email") VALUES (DEFAULT,'x, (y)',NULL,7,'it''s') RETURNING "id"`
	const long = "a.rather.long.address@example.com"
	doc := func(n string) string {
		pad := strings.Repeat(`"pad",`, 20)
		return `{"first":[` + pad + `"x"],"n":` + n + `,"last":[` + pad + `"end"}`
	}
	for _, c := range []struct {
		decisive  decisive
		sql, want string
	}{
		{decisive{"email": nil}, insert, "INSERT INTO t (email, …) VALUES ('it''s', …) RETURNING id"},
		{nil, insert, "INSERT INTO t (a, c, email, …) VALUES ('x, (y)', 7, 'it''s', …) RETURNING id"},
		{nil, "INSERT INTO t (a, b, c, d, e) VALUES (1, 2, 3, 4, 5), (6, 7, 8, 9, 0)",
			"INSERT INTO t (a, b, c, d, e) VALUES (1, 2, 3, 4, 5), (6, 7, 8, 9, 0)"},
		{decisive{"stock": nil, "until": nil},
			`UPDATE "t" SET "a" = 1, "b" = f(1, 2), "stock" = 4, "c" = 'x', "until" = '2026-01-02 03:04:05.678' WHERE "t"."id" = 1`,
			"UPDATE t SET stock = 4, until = '2026-01-02 03:04:05.678', … WHERE id = 1"},
		{decisive{"doc": {doc("1"), doc("2")}}, "UPDATE t SET doc = '" + doc("1") + "'",
			`UPDATE t SET doc = '…","x"],"n":1,"last":["pad…","pad","pad","end"}'`},
		{decisive{"a": {long}}, "SELECT 1 FROM t WHERE a = '" + long + "'", "SELECT 1 FROM t WHERE a = '" + long + "'"},
		{decisive{"a": nil}, "INSERT INTO t (a) VALUES ('" + long + "')", "INSERT INTO t (a) VALUES ('" + long + "')"},
	} {
		if got := c.decisive.shorten(c.sql); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}

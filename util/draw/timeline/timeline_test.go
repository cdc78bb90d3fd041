package timeline

import (
	"encoding/xml"
	"math/rand/v2"
	"strings"
	"testing"

	"conclave/util/testutil/golden"
	"conclave/util/text/phrase"
)

const djangoSelect = `SELECT "shop_item"."id", "shop_item"."name", "shop_item"."stock", ` +
	`"shop_item"."price", "shop_item"."created_at", "shop_item"."updated_at" FROM "shop_item" ` +
	`WHERE "shop_item"."id" = 1 LIMIT 21`

func writeSkew() *Timeline {
	return &Timeline{
		Title: "Write skew", Actors: []string{"ann", "zoe"},
		Rows: []Row{
			{0, Begin, "BEGIN", "snapshot @5"}, {1, Begin, "BEGIN", "snapshot @6"},
			{0, Statement, "GET zoe", "50 @4"}, {1, Statement, "GET ann", "50 @2"},
			{0, Statement, "PUT ann -30", ""}, {1, Statement, "PUT zoe -30", ""},
			{0, Commit, "COMMIT", "@7"}, {1, Commit, "COMMIT", "@8"},
		},
		Notes: []string{"G2-item: write skew"},
		Edges: []Edge{
			{2, 5, "rw", "ann read zoe without zoe's write"}, {3, 4, "rw", "zoe read ann without ann's write"},
		},
	}
}

func orders(actors ...string) *Timeline {
	t := &Timeline{Actors: actors}
	update := ShortenSQL(`UPDATE "shop_item" SET "name" = 'Lamp', "stock" = 0, "updated_at" = ` +
		`'2024-05-01T10:00:00.123456+00:00'::timestamptz WHERE "shop_item"."id" = 1`)
	for i := range actors {
		t.Rows = append(t.Rows, Row{i, Begin, "BEGIN", ""},
			Row{i, Statement, ShortenSQL(djangoSelect), "(1, Lamp, 1, 9.90, …)"})
	}
	t.Rows = append(t.Rows, Row{0, Statement, update, "UPDATE 1"}, Row{1, Wait, update, "waits for A"},
		Row{0, Remark, "n2 crashes", ""}, Row{0, Commit, "COMMIT", ""},
		Row{1, Failure, "", "40001 could not serialize access due to concurrent update"},
		Row{1, Abort, "ROLLBACK", ""}, Row{0, Statement, "SELECT 1", "1"})
	return t
}

func TestPictures(t *testing.T) {
	golden.Hold(t, "testdata/text.golden", writeSkew().Text(80)+"\n"+orders("A", "B").Text(80)+"\n"+
		orders("A", "B", "C").Text(80)+"\n"+orders("A", "B", "C", "D", "E").Text(80))
	golden.Hold(t, "testdata/write-skew.svg", writeSkew().SVG())
}

func TestShortenSQL(t *testing.T) {
	for _, c := range [][2]string{
		{djangoSelect, "SELECT id, name, stock, price, … FROM shop_item WHERE id = 1 LIMIT 21"},
		{`SELECT "seats".* FROM "seats" WHERE "seats"."no" = $1 /*action='x'*/;`,
			"SELECT * FROM seats WHERE no = $1"},
		{`SELECT "public"."User"."id" AS "User_id", count(*) AS n FROM "public"."User"`,
			"SELECT id, count(*) AS n FROM User"},
		{`SELECT "a"."x" FROM "a" JOIN b ON "a"."y" = 1.5`, "SELECT a.x FROM a JOIN b ON a.y = 1.5"},
		{`INSERT INTO "t" ("a b", "from") VALUES ('"t"."x" -- y', 2) RETURNING "t"."id"`,
			`INSERT INTO t ("a b", from) VALUES ('"t"."x" -- y', 2) RETURNING id`},
		{"SELECT", "SELECT"}, {`SELECT a, 'open "`, `SELECT a, 'open "`},
	} {
		if got, want := ShortenSQL(c[0]), c[1]; got != want {
			t.Errorf("ShortenSQL(%s)\n got %s\nwant %s", c[0], got, want)
		}
	}
}

// Any data gives lines that fit and hold no control characters, and well-formed SVG.
func TestRandomData(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	words := []string{"a", "FROM", "日本語", "\x1b[2J", "<&\"", "\n", "\xff", strings.Repeat("x", 90), "."}
	text := func() (s string) {
		for range r.IntN(8) {
			s += words[r.IntN(len(words))] + " "[:r.IntN(2)]
		}
		return s
	}
	for range 150 {
		tl := &Timeline{Title: text(), Notes: []string{text()}}
		for range r.IntN(1 + r.IntN(40)) {
			tl.Actors = append(tl.Actors, text())
		}
		for range r.IntN(12) {
			row := Row{r.IntN(len(tl.Actors)+2) - 1, Kind(r.IntN(7)), ShortenSQL(text()), text()}
			tl.Rows = append(tl.Rows, row)
			tl.Edges = append(tl.Edges, Edge{r.IntN(12) - 1, r.IntN(12), text(), text()})
		}
		width := minWidth + r.IntN(90)
		for line := range strings.Lines(tl.Text(width)) {
			line = strings.TrimSuffix(line, "\n")
			if phrase.Width(line) > width || strings.ContainsAny(line, "\x1b\x00") {
				t.Fatalf("at width %d: %q", width, line)
			}
		}
		if err := xml.Unmarshal([]byte(tl.SVG()), new(struct{})); err != nil {
			t.Fatal(err)
		}
	}
}

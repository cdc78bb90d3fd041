package schema

import (
	"math/rand/v2"
	"testing"

	"conclave/engine"
	"conclave/sql/types"
)

// The texts and the names of the columns contain the labels of later columns.
func TestDecodeLeadingFindsTheUsedColumns(t *testing.T) {
	table := Described("t", `CREATE TABLE t (xa TEXT, "x a=" TEXT, c TEXT, k TEXT PRIMARY KEY, `+
		`d TEXT, e TEXT, a TEXT, f TEXT, g TEXT, h TEXT, "b c" TEXT, b TEXT)`)
	const keyColumn = 3
	texts := []string{"", "x", "y z", " a=1 b=2", `" a=3`, `\`, ` "b c"=4`, "é b=5"}
	r := rand.New(rand.NewPCG(1, 2))
	got := make(types.Row, len(table.Columns))
	for range 20_000 {
		want := make(types.Row, len(got))
		for c := range want {
			if c == keyColumn || r.IntN(2) == 0 {
				want[c] = types.OfText(texts[r.IntN(len(texts))])
			}
		}
		pair := engine.Pair{Key: table.RowKey(want), Value: table.EncodeValue(want)}
		used := r.Uint64()&r.Uint64()&r.Uint64() | 1<<keyColumn
		isUsed := func(c int) bool { return used>>c&1 != 0 }
		ok := DecodeKey(table, pair.Key, got) &&
			DecodeLeading(table, pair.Value, got, NumLeading(table, isUsed), ^used)
		for c := range want {
			if !ok || (isUsed(c) && got[c] != want[c]) {
				t.Fatalf("column %d of %s: got %v, %v", c, pair.Value, got[c], ok)
			}
		}
	}
}

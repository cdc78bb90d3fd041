package scene

import "testing"

func TestChangedColumns(t *testing.T) {
	const old = `a=1 b="x y" c=3`
	for value, want := range map[string]string{
		`a=1 b="x y" c=4`: `…c=4`,
		`a=2 b="x y" c=3`: `a=2 …`,
		`a=1 b="x z" c=3`: `…b="x z" …`,
		`a=2 b="x y" c=4`: `a=2 …c=4`,
		`a=2 b=z c=4`:     `a=2 b=z c=4`,
		old:               old,
		"no row":          "no row",
	} {
		if got := ChangedColumns(value, old); got != want {
			t.Errorf("%s: got %s, want %s", value, got, want)
		}
	}
}

func TestIsRow(t *testing.T) {
	for value, want := range map[string]bool{
		`a=1`:              true,
		`a="x \" y=1" b=2`: true,
		`…a=1 …`:           true,
		`a=1 and more`:     false,
		`"a=1"`:            false,
		`=`:                false,
		``:                 false,
	} {
		if got := IsRow(value); got != want {
			t.Errorf("%s: got %t", value, got)
		}
	}
}

func TestFirstColumns(t *testing.T) {
	const row = `name="Ann Lee" pay=1000`
	for w, want := range map[int]string{
		23: row,
		22: `name="Ann Lee" …`,
		16: `name="Ann Lee" …`,
		11: `name="Ann…"`,
		6:  `name…`,
	} {
		if got := FirstColumns(row, w); got != want {
			t.Errorf("in %d cells: got %s, want %s", w, got, want)
		}
	}
}

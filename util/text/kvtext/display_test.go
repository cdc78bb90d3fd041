package kvtext

import (
	"slices"
	"testing"
)

func TestReadable(t *testing.T) {
	for value, want := range map[string]string{
		`{"name":"Ann"}`:      `{"name":"Ann"}`,
		`["O'Brien", "a\nb"]`: `["O'Brien", "a\nb"]`,
		"[\"a\nb\"]":          `"[\"a\nb\"]"`,
		`say "hi"`:            `'say "hi"'`,
		`it's "x"`:            `"it's \"x\""`,
		`"NIL"`:               `'"NIL"'`,
		`""`:                  `'""'`,
		``:                    `""`,
		`a b\`:                `"a b\\"`,
	} {
		if got := Readable(Quote(value)); got != want {
			t.Errorf("%q is shown as %s, want %s", value, got, want)
		}
	}
}

func TestRequote(t *testing.T) {
	for text, want := range map[string]string{
		`PUT k "{\"a\": 1}"`:        `PUT k '{"a": 1}'`,
		`id=1 doc="[\"a\"]" n="x"`:  `id=1 doc='["a"]' n="x"`,
		`"[\"a\"]"  n1`:             `'["a"]'    n1`,
		`SELECT '{"a": "x\"y"}'`:    `SELECT '{"a": "x\"y"}'`,
		`a's value is "[\"b\"]", c`: `a's value is '["b"]', c`,
	} {
		if got := Requote(text); got != want {
			t.Errorf("%s is shown as %s, want %s", text, got, want)
		}
	}
}

func TestWords(t *testing.T) {
	got := slices.Collect(Words(`PUT "a \" b" 'c d' it's k="e f"`))
	if want := []string{`PUT`, `"a \" b"`, `'c d'`, `it's`, `k="e f"`}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

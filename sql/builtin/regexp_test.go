package builtin

import (
	"testing"

	"conclave/sql/types"
)

// regexpCase is a call of regexp_replace. want is its result, or a SQLSTATE.
type regexpCase struct{ text, pattern, replacement, flags, want string }

func (c regexpCase) run() string {
	got, err := regexpReplace(new(Context), []value{
		types.OfText(c.text), types.OfText(c.pattern), types.OfText(c.replacement), types.OfText(c.flags),
	})
	if err != nil {
		return err.State
	}
	return got.S
}

var regexpCases = []regexpCase{
	{"José!", `\W`, "", "g", "José"},
	{"Zoë 中文-1", `[^\w ]`, "", "g", "Zoë 中文1"},
	{"é1_ ", `[\W\d]`, "", "g", "é_"},
	{"Émile", `[[:upper:]]`, "", "g", "mile"},
	{"ÉCOLE", `é`, "e", "i", "eCOLE"},
	{"a\u2003\vb", `\s+`, " ", "g", "a b"},
	{"Mrs Smith", `^(Mr|Mrs)\s*(.*)$`, `\2`, "", "Smith"},
	{"Mrs. Smith", `^(Mr\.?|Mrs\.?|Dr\.?)\s*(.*)$`, `\2`, "", "Smith"},
	{"Mrs Smith", `^(?:Mr|Mrs)?\s*(\w+)`, `\1`, "", "Smith"},
	{"Doe, Jo", `^(.*),\s*(.*)$`, `\2 \1`, "", "Jo Doe"},
	{"12.5 kg", `(\d+(\.\d+)?)\s*(kg|g|lbs?)`, `\3 \1`, "", "kg 12.5"},
	{"jo.e@mail.example.com", `^([\w.+-]+)@(\w+(?:\.\w+)+)$`, `\2`, "", "mail.example.com"},
	{"jo@mail.example.com", `@((?:[a-z0-9-]+\.)+[a-z]{2,})`, ` \1`, "", "jo mail.example.com"},
	{"https://www.example.com/a", `^(?:https?://)?(?:www\.)?([^/]+)(/.*)?$`, `\1`, "", "example.com"},
	{"http://jo@www.example.com/a", `^(?:https?://)?(?:[^@/]+@)?(?:www\.)?([^:/]+).*`, `\1`, "", "example.com"},
	{"10.0.0.17", `^(\d{1,3}\.){3}(\d+)$`, `\1\2`, "", "0.17"},
	{"(555) 123-4567", `^(\+?1[ -]?)?\(?(\d{3})\)?[ -]?(\d{3})-(\d{4})$`, `\2\3\4`, "", "5551234567"},
	{"one two", `(^|\s)(\w)`, `\1[\2]`, "g", "[o]ne [t]wo"},
	{"a.tar.jpeg", `^(.+)\.(jpe?g|png)$`, `\1`, "", "a.tar"},
	{"<b>x</b>", `<(.*?)>`, `\1`, "g", "bx/b"},
	{"cat concat", `\ycat\y`, "dog", "g", "dog concat"},
	{"aaa", `(a+)*`, "x", "", "x"},
	{"José Jos Zoë", `\y(Jos|Zoë)\y`, `<\1>`, "g", "José <Jos> <Zoë>"},
	{"ab", `\w*\y`, `<\&>`, "g", "<ab><>"},
	{"the quick brown fox jumps over the lazy dog, абвгдеёжзийклмнопрстуфхцчшщъыьэюя αβγδε", `\y`, "", "", "0A000"},
	{"aaa", `(a+)+`, `\1`, "", "0A000"},
	{"ab", `((a)|b)*`, `\2`, "", "0A000"},
	{"a", `a{1`, "", "", "2201B"},
	{"a", `[\w-a]`, "", "", "2201B"},
}

func TestRegexpReplace(t *testing.T) {
	for _, c := range regexpCases {
		if got := c.run(); got != c.want {
			t.Errorf("%q in %q: got %q, want %q", c.pattern, c.text, got, c.want)
		}
	}
}

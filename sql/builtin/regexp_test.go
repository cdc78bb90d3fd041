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
	{"Mrs Smith", `^(Mr|Mrs)\s*(.*)$`, `\2`, "", "0A000"},
	{"Mrs Smith", `^(Mrs|Mr)\s*(.*)$`, `\2`, "", "Smith"},
	{"Mrs. Smith", `^(Mrs\.?|Mr\.?|Dr\.?)\s*(.*)$`, `\2`, "", "Smith"},
	{"Mrs Smith", `^(?:Mrs|Mr)?\s*(\w+)`, `\1`, "", "Smith"},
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
	{"José Jos Zoë", `\y(Jos|Zoë)\y`, `<\1>`, "g", "0A000"},
	{"José Jos Zoë", `(^|\W)(Zoë)(\W|$)`, `\1<\2>\3`, "g", "José Jos <Zoë>"},
	{"one two", `(^|\s)(\w+)`, `\1[\2]`, "g", "[one] [two]"},
	{"12.50", `(\d+)(\.\d+)?`, `\2 \1`, "", ".50 12"},
	{"2024-3-09", `(\d{4})-(\d{1,2})-(\d{1,2})`, `\3.\2.\1`, "", "09.3.2024"},
	{"2024-12-09", `^(\d{4})-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])$`, `\3.\2.\1`, "", "09.12.2024"},
	{"http://a.org:80/b?c#d", `^(https?)://([^/:]+)(:\d+)?(/[^?#]*)?(\?[^#]*)?(#.*)?$`, `\3\5`, "", ":80?c"},
	{"ΟΔΟΣ οδός Yıldız", `[ο-σ]|y`, "", "gi", "Δ δό ıldız"},
	{"aabb", `(?:(a*)(ab)?)(b*)`, `\3`, "", "0A000"},
	{"a\tb", `[\001-\037]`, "", "", "ab"},
	{"abc", `(ab|a)(c|bc)`, `\1,\2`, "", "ab,c"},
	{"one two", `(\w+\s)*\w+`, `\1`, "", "one "},
	{"12ab", `(\d+|[a-z]+)(.*)`, `\2`, "", "ab"},
	{"aab", `a{02}`, "", "", "b"},
	{"ab", `\w*\y`, `<\&>`, "g", "<ab><>"},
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

// Rows share a matcher only if their classes have the same characters.
func TestRegexpOnSeveralRows(t *testing.T) {
	c := new(Context)
	for _, row := range [][2]string{{"Jo!", "Jo"}, {"José!", "José"}, {"Zoë?", "Zoë"}, {"Al?", "Al"}} {
		got, err := regexpReplace(c, []value{types.OfText(row[0]), types.OfText(`[^\w]`), types.OfText("")})
		if err != nil || got.S != row[1] {
			t.Errorf("%q: got %q, %v, want %q", row[0], got.S, err, row[1])
		}
	}
}

package lang

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"conclave/util/testutil/fuzzseed"
	"conclave/util/text/kvtext"
)

// FuzzParseLine checks that the parser never panics, that each error is safe to print and
// positioned on the line, and that each statement round-trips through its canonical text.
func FuzzParseLine(tf *testing.F) {
	f := fuzzseed.New(tf)
	for _, r := range Rows() {
		f.Add(r.Example)
	}
	for _, line := range []string{"alice:GET x; bob: PUT 'a' \"\\x00\" => 'a b'=c # x",
		"SAY a; b", "GET \xff", "a: b: c", "EXPECT | => |", "KILL n99999999999999999999 AT x 1",
		"\ufeffGET a", "PUT a\"b\" c", "EXPECT \"a\"=>1 =\"\"", "alice:=> 1",
		"é: GET é; GET a => GET; PUT a  b; PUT a\tb; DEL x; GET \u200fa; PUT \"a\" b; x:PUT a b;",
		"CREATE TABLE  t(name TEXT PRIMARY KEY,n INT DEFAULT -1 CHECK(n<>0))",
		`a: select -n,'x'||"N" as b from t where not n in(1,2) order by 1 desc; => ROWS 1`,
	} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		if strings.ContainsAny(line, "\n") {
			return
		}
		stmts, errs := ParseLine(line, 1)
		for _, e := range errs {
			if Escape(e.Error()) != e.Error() || e.Message == "" {
				t.Fatalf("%q: %q", line, e.Error())
			}
			if e.Pos.Col < 1 || e.Pos.Col > utf8.RuneCountInString(line)+1 {
				t.Fatalf("%q: column %d", line, e.Pos.Col)
			}
		}
		bad := 0
		for _, s := range stmts {
			if _, is := s.Node.(Invalid); is {
				bad++
				continue
			}
			CheckLimits(s.Node)
			checkRoundTrip(t, s)
		}
		if bad != len(errs) {
			t.Fatalf("%q: %d errors, %d bad statements", line, len(errs), bad)
		}
	})
}

// FuzzEscape checks that Escape removes every unsafe character and leaves safe text unchanged unless it
// has an invisible character.
func FuzzEscape(tf *testing.F) {
	f := fuzzseed.New(tf)
	f.Add("a\x1b[0m\x7f\u0085\u202e\xff\n\t\\")
	f.Fuzz(func(t *testing.T, s string) {
		got := Escape(s)
		for i, r := range got {
			_, size := utf8.DecodeRuneInString(got[i:])
			if r < 0x20 || r >= 0x7f && r < 0xa0 || r == utf8.RuneError && size == 1 || kvtext.IsBidi(r) {
				t.Fatalf("Escape(%q) is %q", s, got)
			}
		}
		mayBeInvisible := strings.ContainsFunc(s, func(r rune) bool {
			return unicode.In(r, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point)
		})
		if Escape(got) != got || (kvtext.IsSafe(s) && !mayBeInvisible && got != s) {
			t.Fatalf("Escape(%q) is %q", s, got)
		}
		if kept := kvtext.EscapeUnsafe(s); kvtext.IsSafe(s) && kept != s {
			t.Fatalf("EscapeUnsafe(%q) is %q", s, kept)
		}
		stmts, errs := ParseLine("GET "+Quote(s), 1)
		if len(errs) > 0 || stmts[0].Node.(Get).Key != s {
			t.Fatalf("Quote(%q) is %s", s, Quote(s))
		}
	})
}

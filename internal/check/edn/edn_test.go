package edn

import (
	"bytes"
	"strings"
	"testing"
	"testing/iotest"

	"conclave/util/testutil/fuzzseed"
)

// tokens returns the text of all remaining tokens.
func tokens(r *Reader) (all []string, err error) {
	for {
		t, err := r.Next()
		if err != nil || t.Kind == End {
			return all, err
		}
		all = append(all, string(t.Text))
	}
}

func TestTokens(t *testing.T) {
	for text, want := range map[string]string{
		"":                                     "",
		" {:type :ok, :value [[:r x 1]]} ; no": "{|:type|:ok|:value|[|[|:r|x|1|]|]|}",
		"#jepsen.history.Op{:a nil}":           "#jepsen.history.Op|{|:a|nil|}",
		`"a ] \" b" #{1 -2 3.5N} \a \( \]`:     `"a ] \" b"|#{|1|-2|3.5N|}|\a|\(|\]`,
		"1 #_ {:a [1 2]} 2 #_#_ 3 4 5":         "1|2|5",
		"a;x\nb":                               "a|b",
		`#inst "2024"`:                         `#inst|"2024"`,
	} {
		for name, r := range map[string]*Reader{
			"at once":      NewReader(strings.NewReader(text)),
			"byte by byte": NewReader(iotest.OneByteReader(strings.NewReader(text))),
		} {
			got, err := tokens(r)
			if err != nil || strings.Join(got, "|") != want {
				t.Errorf("%s, %s: %q, %v", text, name, got, err)
			}
		}
	}
}

func TestErrorsNameTheLine(t *testing.T) {
	for text, want := range map[string]string{
		"[1\n2}":      "line 2: found }, but the bracket on line 1 needs ]",
		"\n)":         "line 2: unmatched )",
		"{:a\n[1 2]":  "line 2: unexpected end of file: the bracket on line 1 has no closing }",
		"1 \"abc\n\n": `line 1: unterminated string`,
		"[#_]":        "line 1: #_ is not followed by a form",
	} {
		if _, err := tokens(NewReader(strings.NewReader(text))); err == nil || err.Error() != want {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// FuzzReader checks that any input is tokenized or rejected, and that its tokens tokenize to
// themselves.
func FuzzReader(tf *testing.F) {
	f := fuzzseed.New(tf)
	f.Add([]byte(`{:type :ok, :f :txn, :value [[:r "x" #{1}]] #_ 5} ; no`))
	f.Add([]byte("#a #b [\\] \"\\\"\" ]\x00"))
	f.Fuzz(func(t *testing.T, text []byte) {
		first, err := tokens(NewReader(bytes.NewReader(text)))
		if err != nil {
			return
		}
		again := strings.Join(first, "\n") + "\n"
		second, err := tokens(NewReader(iotest.HalfReader(strings.NewReader(again))))
		if err != nil || strings.Join(second, "\n")+"\n" != again {
			t.Fatalf("%q was %q, %v", second, first, err)
		}
	})
}

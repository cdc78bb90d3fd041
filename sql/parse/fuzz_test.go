package parse

import (
	"os"
	"testing"

	"conclave/util/testutil/fuzzseed"
)

// FuzzParse checks that no text makes the parser panic, and that the canonical text of a statement
// is a fixed point. SAVE and the descriptors depend on that.
func FuzzParse(tf *testing.F) {
	f := fuzzseed.New(tf)
	corpus, err := os.ReadFile("../../internal/server/difftest/testdata/postgres.sql")
	if err != nil {
		f.Fatal(err)
	}
	for _, text := range Split(string(corpus)) {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		Split(text)
		Next(text)
		st, err := Parse(text, Pos{})
		if err != nil {
			return
		}
		if again, err := Parse(st.Text, Pos{}); err != nil || again.Text != st.Text {
			t.Errorf("%q has the canonical text %q, which gives %v", text, st.Text, err)
		}
	})
}

package builtin

import (
	"strings"
	"testing"

	"conclave/sql/types"
)

func TestSumOfNumerics(t *testing.T) {
	for terms, want := range map[string]string{
		"1.50 2.25 -0.05":                          "3.70",
		"1 0.000 2":                                "3.000",
		"1.5 -2 0.25 0.25":                         "0.00",
		"1 2.5 100000000000000000000 0.5":          "100000000000000000004.0",
		strings.Repeat("-999999999999999999 ", 20): "-19999999999999999980",
	} {
		var a Accumulator
		for term := range strings.FieldsSeq(terms) {
			args := []types.Value{{Type: types.Numeric, S: term}}
			if err := a.Add(nil, "sum", types.Numeric, args); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := a.Result(nil, "sum", types.Of(types.Numeric)); got.S != want {
			t.Errorf("%s: got %v, %v; want %s", terms, got, err, want)
		}
	}
}

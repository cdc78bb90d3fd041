package lang

import (
	"reflect"
	"testing"
)

func TestWritesOfLogsAreReadBack(t *testing.T) {
	words := []string{"x", "a b", "a,b", "a|b", "a=b", "a:b", ">", "#", ";", `"`, "/*", "--", "é", "NIL"}
	for _, key := range words {
		for _, value := range append(words, "") {
			one, two := Num{V: 1, Text: "1"}, Num{V: 2, Text: "2"}
			want := Logs{Terms: [][]Num{{one, two}, {one}}, Writes: []StagedWrite{{Entry: 1, Key: key, Value: value}}}
			text := Canonical(want)
			got, errs := ParseLine(text, 1)
			if len(got) != 1 || errs != nil || !reflect.DeepEqual(got[0].Node, want) {
				t.Errorf("%s is read as %+v, %v", text, got, errs)
			}
		}
	}
}

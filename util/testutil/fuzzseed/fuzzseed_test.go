package fuzzseed

import (
	"fmt"
	"reflect"
	"testing"
)

func TestInputsDependOnlyOnSeed(t *testing.T) {
	corpus := [][]any{
		{"PUT bob 1", []byte{1, 2, 3}, uint16(7), -1, true}, {"", []byte(nil), uint16(0), 0, false},
	}
	before := fmt.Sprint(corpus)
	inputs := generate(corpus, 1000, 1)
	if !reflect.DeepEqual(inputs, generate(corpus, 1000, 1)) || fmt.Sprint(corpus) != before {
		t.Error("the same seed gave other inputs, or the corpus has changed")
	}
	if reflect.DeepEqual(inputs, generate(corpus, 1000, 2)) {
		t.Error("another seed gave the same inputs")
	}
	distinct := map[string]bool{}
	for _, args := range inputs {
		distinct[fmt.Sprint(args)] = true
		for i := range args {
			if reflect.TypeOf(args[i]) != reflect.TypeOf(corpus[0][i]) {
				t.Fatalf("argument %d has the type %T", i, args[i])
			}
		}
	}
	if len(distinct) < 500 {
		t.Errorf("only %d of 1,000 inputs are distinct", len(distinct))
	}
}

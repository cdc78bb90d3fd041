package jepsen

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "conclave/engine/enginetest/steady"
)

// TestNoFalsePositives generates histories of a store that executes transactions serially, each at
// some moment between its invocation and completion. They must have no anomaly, even with aborts.
// With one stale reader, they often must.
func TestNoFalsePositives(t *testing.T) {
	bad := 0
	rapid.Check(t, func(t *rapid.T) {
		lists := rapid.Bool().Draw(t, "lists")
		for range 10 {
			if found := anomalies(t, generate(t, lists, -1)); len(found) > 0 {
				t.Fatalf("%v", found)
			}
			if len(anomalies(t, generate(t, lists, rapid.IntRange(0, 9).Draw(t, "stale")))) > 0 {
				bad++
			}
		}
	})
	if bad < 100 {
		t.Errorf("only %d stale reads were found", bad)
	}
}

func anomalies(t *rapid.T, text string) []Anomaly {
	h, err := Read(strings.NewReader(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return h.Judge(StrictSerializable).Found
}

// generate returns a history of ten transactions by three clients. Transaction number stale reads
// the initial state; -1 means that none does. About one in six aborts.
func generate(t *rapid.T, lists bool, stale int) string {
	var b strings.Builder
	state := map[int][]int{}
	emit := func(what string, process int, ops []string) {
		fmt.Fprintf(&b, "{:type :%s, :process %d, :value [%s]}\n", what, process, strings.Join(ops, " "))
	}
	type pendingTxn struct{ asked, ops []string }
	clients, begun := map[int]*pendingTxn{}, 0
	for begun < 10 || len(clients) > 0 {
		c := rapid.IntRange(0, 2).Draw(t, "client")
		if r := clients[c]; r != nil { // it completes
			emit("ok", c, r.ops)
			delete(clients, c)
			continue
		} else if begun == 10 {
			continue
		}
		r := &pendingTxn{}
		failed := rapid.IntRange(0, 5).Draw(t, "fails") == 0
		undo := map[int][]int{}
		for i := range rapid.IntRange(1, 3).Draw(t, "operations") {
			key := rapid.IntRange(0, 2).Draw(t, "key")
			if _, known := undo[key]; !known {
				undo[key] = slices.Clone(state[key])
			}
			if rapid.Bool().Draw(t, "writes") {
				value := 10*begun + i
				state[key] = append(state[key], value)
				word := map[bool]string{true: ":append", false: ":w"}[lists]
				r.asked = append(r.asked, fmt.Sprintf("[%s %d %d]", word, key, value))
				r.ops = append(r.ops, r.asked[i])
				continue
			}
			saw := "nil"
			if list := state[key]; len(list) > 0 && begun != stale {
				saw = fmt.Sprint(list[len(list)-1])
				if lists {
					saw = fmt.Sprint(list)
				}
			}
			r.asked = append(r.asked, fmt.Sprintf("[:r %d nil]", key))
			r.ops = append(r.ops, fmt.Sprintf("[:r %d %s]", key, saw))
		}
		begun++
		emit("invoke", c, r.asked)
		if clients[c] = r; failed {
			for key := range undo {
				state[key] = undo[key]
			}
			emit("fail", c, r.asked)
			delete(clients, c)
		}
	}
	return b.String()
}

package schedule

import (
	"encoding/xml"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/util/draw/cells"
	"conclave/util/draw/svg"
)

func mustParse(t *testing.T, text string) *Schedule {
	st, err := lang.ParseSchedule(text, lang.Pos{})
	if err != nil {
		t.Fatal(err)
	}
	return Of(st)
}

// Each class has a schedule that is in it but not in the next smaller class. holds has one letter
// (yes, no or unknown) for each entry of properties, and because is the expected witness of the
// verdict at index row.
func TestClassesAreDistinct(t *testing.T) {
	for _, c := range []struct {
		steps, holds string
		row          int
		because      string
	}{
		{"w2(A) r1(A)", "yyyyyyy", 1, "T2 T1"},
		{"r3(A) r2(A) r1(A) c1 c2 c3", "nyyyyyy", 1, "T1 T2 T3"},
		{"r1(A) r2(A) c1 c2", "nyyyyyy", 0, "r2(A)"},
		{"r1(A) w2(A) c1 c2", "nyyyyyn", 6, "w2(A)"},
		{"w1(A) w2(A) c1 c2", "nyyyynn", 5, "w2(A)"},
		{"w1(A) r2(A) c1 c2", "nyyynnn", 4, "r2(A)"},
		{"w1(A) r2(A) c2 c1", "nyynnnn", 3, "r2(A)"},
		{"w1(A) r2(A) a1 c2", "nyynnnn", 1, "T2"},
		{"w1(A) r2(A) a2 c1", "nyyynnn", 1, "T1"},
		{"w1(A) r2(A) c2", "yyyyyyy", 0, "T1 T2"},
		{"w1(A) r2(A) c2 ...", "nyynnnn", 3, "r2(A)"},
		{"w2(A) r1(A) c2 ...", "nyyynnn", 1, "T2 T1"},
		{"w1(A) r2(A) a1 ...", "nyyynnn", 4, "r2(A)"},
		{"w2(A) r1(A) ...", "nyyynnn", 4, "r1(A)"},
		{"w2(A)...r1(A)", "yyyyyyy", 0, "T2 T1"},
		{"S1(A) U1(A) X2(A) U2(A) X1(A)", "nnnyyyn", 1, "T1 -A-> T2 -A-> T1"},
		{"w1(A) a1 r2(A)", "yyyyyyy", 0, "T1 T2"},
		{"w1(A) w2(A) a2 r3(A) c3 c1", "nyynnnn", 3, "r3(A)"},
		{"r1(A) w2(A) w1(A) w3(A)", "nnyyyyn", 2, "T1 T2 T3"},
		{"r1(A) w2(A) r2(B) c2 w1(B) c1", "nnnyyyn", 1, "T1 -A-> T2 -B-> T1"},
		{"r1(A) w2(A) w1(A) c3 c4 c5 c6 c7 c8", "nnnyyyn", 2, "no order fits"},
		{"r1(A) w2(A) w1(A) c3 c4 c5 c6 c7 c8 c9", "nnuyyyn", 0, "w2(A)"},
	} {
		all, holds := mustParse(t, c.steps).Verdicts(), ""
		for _, v := range all {
			holds += v.Holds[:1]
		}
		if holds != c.holds || all[c.row].Because != c.because {
			t.Errorf("%s: %s, %q; want %s, %q", c.steps, holds, all[c.row].Because, c.holds, c.because)
		}
	}
}

// Both kinds of serializability are checked against their definitions by running every serial
// order.
func TestSerializabilityMatchesBruteForce(t *testing.T) {
	r, onlyView := rand.New(rand.NewPCG(1, 2)), 0
	for range 3000 {
		var steps []lang.Action
		for range 3 + r.IntN(7) {
			steps = append(steps, lang.Action{
				Kind: "rww"[r.IntN(3)], Txn: r.IntN(4), Item: string(rune('A' + r.IntN(2))),
			})
		}
		s := New(steps)
		sees, pairs := run(steps, nil)
		var byView, byConflict []string
		for _, order := range permutations(s.committed) {
			serialSees, serialPairs := run(steps, order)
			if maps.Equal(sees, serialSees) {
				byView = append(byView, names(order))
			}
			if maps.Equal(pairs, serialPairs) && byConflict == nil {
				byConflict = []string{names(order)}
			}
		}
		all := s.Verdicts()
		for i, want := range [][]string{byConflict, byView} {
			v := all[1+i]
			hasOrder := want != nil
			saysNo := v.Holds == "no"
			isWrongOrder := hasOrder && !slices.Contains(want, v.Because)
			if hasOrder == saysNo || isWrongOrder || strings.Contains(v.Reason, "%!") {
				t.Fatalf("%v: %+v, want one of %q", s, v, want)
			}
		}
		listed := s.describeViewOrders()
		mustList := byConflict == nil && len(byView) > 1
		if (mustList || listed != "") && !strings.Contains(listed, fmt.Sprintf(" %d view", len(byView))) {
			t.Fatalf("%v: %q, want %q", s, listed, byView)
		}
		if byConflict == nil && byView != nil {
			onlyView++
		}
	}
	if onlyView < 100 {
		t.Errorf("only %d schedules are view- but not conflict-serializable", onlyView)
	}
}

// run executes steps, serially if order is given. It returns the write that each read sees and each
// item ends with, and the ordered pairs of steps on one item that include a write.
func run(steps []lang.Action, order []int) (sees map[string]int, pairs map[[2]int]bool) {
	var indexes []int
	for i := range steps {
		indexes = append(indexes, i)
	}
	slices.SortStableFunc(indexes, func(a, b int) int {
		return slices.Index(order, steps[a].Txn) - slices.Index(order, steps[b].Txn)
	})
	sees, pairs = map[string]int{}, map[[2]int]bool{}
	for n, i := range indexes {
		if steps[i].Kind == 'w' {
			sees[steps[i].Item] = i + 1
		} else {
			sees[fmt.Sprint(i)] = sees[steps[i].Item]
		}
		for _, k := range indexes[:n] {
			if steps[k].Item == steps[i].Item && (steps[k].Kind == 'w' || steps[i].Kind == 'w') {
				pairs[[2]int{k, i}] = true
			}
		}
	}
	return sees, pairs
}

func permutations(txns []int) (all [][]int) {
	if len(txns) == 0 {
		return [][]int{nil}
	}
	for i, first := range txns {
		for _, rest := range permutations(slices.Concat(txns[:i], txns[i+1:])) {
			all = append(all, append([]int{first}, rest...))
		}
	}
	return all
}

func TestSVG(t *testing.T) {
	text, _ := mustParse(t, "r1(A') w2(A') r2(B) w1(B) r3(B) w4(B) a4").SVG()
	var got struct {
		Nodes []string   `xml:"circle"`
		Paths []struct { // each arrow, and then its head
			Colour string `xml:"stroke,attr"`
		} `xml:"path"`
	}
	err := xml.Unmarshal([]byte(text), &got)
	want := fmt.Sprintf("[{%s} {} {%[1]s} {} {%s} {}]", svg.Colour(cells.Bad), svg.Colour(cells.Plain))
	if err != nil || len(got.Nodes) != 3 || fmt.Sprint(got.Paths) != want {
		t.Errorf("%v: %+v", err, got)
	}
}

// 1,000 writers of one item have half a million conflicts. Target: under 300 MB of allocations.
func BenchmarkManyWriters(b *testing.B) {
	steps := make([]lang.Action, 1000)
	for i := range steps {
		steps[i] = lang.Action{Kind: 'w', Txn: i + 1, Item: "x"}
	}
	b.ReportAllocs()
	for b.Loop() {
		s := New(steps)
		s.Explain(append(s.Verdicts(), s.TwoPhase()))
		s.Graph()
	}
}
